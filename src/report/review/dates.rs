//! The demand by month, and the names of months: by the calendar, or by their number if the review has no start.

use super::words::{load, times};
use itertools::{Itertools, chain};
use media::units::{listed, three_digits};
use std::ops::Range;
use study::review::{Level, LoadRow, Review};
use study::{ForecastColumn, PlanTimeline};

pub(super) const YEAR: usize = 12;
/// No growth is steady for more months.
const MAX_MONTHS: f64 = 60.0;
/// The most columns of a forecast that one line names.
const NAMED_COLUMNS: usize = 4;

/// `Mar 2027`, or `month 14`.
pub(super) fn month(record: &Review, month: usize) -> String {
    record.start.map_or(format!("month {month}"), |start| {
        start.after(month as f64).name()
    })
}

/// `Jan 2027 to Dec 2027`.
pub(super) fn span(record: &Review, months: Range<usize>) -> String {
    [months.start, months.end - 1]
        .into_iter()
        .dedup()
        .map(|end| month(record, end))
        .join(" to ")
}

/// `in Mar 2027`: the first month whose demand is beyond a load that is reached after so many months.
pub fn when(record: &Review, months: f64) -> String {
    // A peak may come again, so the growth alone gives no date beyond the horizon.
    let seasonal = record
        .timeline
        .as_ref()
        .filter(|timeline| timeline.months.iter().any(|month| month.peak.is_some()));
    let horizon = seasonal.map(|timeline| timeline.budgeted() - 1);
    match months {
        ..=0.0 if record.start.is_none() => "now".to_owned(),
        // Folders without a timeline name the month in which the load is reached, and so must their reports.
        ..=MAX_MONTHS if record.plan.is_some() && record.timeline.is_none() => {
            format!("in {}", month(record, months as usize))
        }
        _ if let Some(last) = horizon.filter(|last| months > *last as f64) => {
            format!("after {}", month(record, last))
        }
        ..=MAX_MONTHS => format!("in {}", month(record, months.ceil() as usize)),
        _ => "in over 5 years".to_owned(),
    }
}

/// What a bottleneck lacks on its date.
pub(super) fn reserve(record: &Review) -> &'static str {
    match &record.timeline {
        Some(timeline) if timeline.margin > 0.0 => "the reserve",
        _ => "capacity",
    }
}

/// `the reserve runs out in Mar 2027`.
pub(super) fn runs_out(record: &Review, months: f64) -> String {
    let verb = if months > 0.0 {
        "runs out"
    } else {
        "is already lacking"
    };
    format!("{} {verb} {}", reserve(record), when(record, months))
}

/// The load of each month that is budgeted; `None` without a forecast.
pub(super) fn demand(record: &Review) -> Option<Vec<f64>> {
    if let Some(timeline) = &record.timeline {
        let loads = Vec::from_iter(
            timeline.months[..timeline.budgeted()]
                .iter()
                .map(|month| month.load),
        );
        return (timeline.is_dated && !loads.is_empty()).then_some(loads);
    }
    record.growth.as_ref()?;
    let grown = record
        .loads
        .iter()
        .find(|row| row.level == Level::Grown)?
        .load?;
    let peak = record.peak()?.load?;
    Some(
        (0..=YEAR)
            .map(|month| peak * (grown / peak).powf(month as f64 / YEAR as f64))
            .collect(),
    )
}

/// When the last load of a review applies: `in Jan 2028`.
pub(super) fn horizon(record: &Review) -> String {
    match (demand(record), record.loads.last().map(|row| row.level)) {
        (Some(loads), _) => {
            let count = record
                .timeline
                .as_ref()
                .map_or(loads.len(), |timeline| timeline.months.len());
            format!("in {}", month(record, count - 1))
        }
        (None, Some(Level::More)) => "at +50 % load".to_owned(),
        _ => "at the end of the forecast".to_owned(),
    }
}

/// The highest load that is planned for, and when it comes.
pub(super) fn busiest(record: &Review) -> Option<(f64, String)> {
    let Some(loads) = demand(record) else {
        return Some((record.loads.last()?.load?, horizon(record)));
    };
    let at = loads.iter().position_min_by(|a, b| b.total_cmp(a))?;
    Some((loads[at], format!("in {}", month(record, at))))
}

/// What the review assumes of the demand.
pub(super) fn forecast(record: &Review) -> Option<String> {
    let (highest, when) = busiest(record)?;
    let Some(loads) = demand(record) else {
        return (record.loads.last()?.level == Level::More).then(|| {
            format!(
                "without a forecast, it looks at today's peak and at 50 % more ({})",
                load(highest)
            )
        });
    };
    let growth = record.growth.as_ref().map(|_| {
        let mut each = growth_rates(record).map(|(name, rate)| match name {
            Some(name) => format!("{rate} for `{name}`"),
            None if growth_rates(record).count() > 1 => format!("{rate} for the others"),
            None => rate.to_owned(),
        });
        format!("growth of {}", each.join(", "))
    });
    let basis = listed(chain!(source(record), growth, peaks(record)), 3, ", ")
        .unwrap_or("by the forecast".to_owned());
    let (first, last) = (three_digits(loads[0]), loads.len() - 1);
    Some(if highest > loads[0] {
        format!(
            "peak demand rises from {first} to {} {when} ({basis})",
            load(highest)
        )
    } else if loads[last] < highest {
        format!(
            "peak demand falls from {first} to {} in {} ({basis})",
            load(loads[last]),
            month(record, last)
        )
    } else {
        format!(
            "peak demand does not rise above {} ({basis})",
            load(highest)
        )
    })
}

/// Each growth rate as it was given, with its workload if it names one.
pub(super) fn growth_rates(record: &Review) -> impl Iterator<Item = (Option<&str>, &str)> {
    let parts = record.growth.iter().flat_map(|text| text.split(','));
    parts.map(|part| match part.split_once('=') {
        Some((name, rate)) => (Some(name.trim()), rate.trim()),
        None => (None, part.trim()),
    })
}

/// `1.8× in Nov 2027`, for each seasonal peak.
pub(super) fn peaks(record: &Review) -> impl Iterator<Item = String> {
    let months = record.timeline.iter().flat_map(|it| &it.months).enumerate();
    months.filter_map(|(at, planned)| {
        Some(format!("{} in {}", times(planned.peak?), month(record, at)))
    })
}

/// `demand.xlsx, sheet “Plan”, column “peak” in req/s`, for some columns of the forecast. Folders of older versions have only
/// the headings of all columns, which stand in if there are none.
pub(super) fn place<'a>(
    timeline: &PlanTimeline,
    columns: impl IntoIterator<Item = &'a ForecastColumn>,
) -> Option<String> {
    let file = timeline.demand_file.as_ref()?.rsplit(['/', '\\']).next()?;
    let sheet = timeline
        .demand_sheet
        .as_ref()
        .map(|name| format!("sheet “{name}”"));
    let each = columns
        .into_iter()
        .map(|it| format!("“{}” in {}", it.name, it.unit));
    let headings = timeline
        .demand_column
        .as_ref()
        .map(|all| format!("“{all}”"));
    let columns = listed(each.unique(), NAMED_COLUMNS, ", ").or(headings);
    let columns = columns.map(|all| format!("column {all}"));
    Some(chain!([file.to_owned()], sheet, columns).join(", "))
}

/// All that was read of the forecast, and its months.
pub(super) fn source(record: &Review) -> Option<String> {
    let timeline = record.timeline.as_ref()?;
    let own = timeline.workloads.iter().flat_map(|it| &it.column);
    let place = place(timeline, chain(own, &timeline.demand_total))?;
    Some(format!(
        "{place}, {}",
        span(record, 0..timeline.months.len())
    ))
}

/// `peak today, 36 req/s`.
pub(super) fn level(record: &Review, row: &LoadRow) -> String {
    let name = match row.level {
        Level::Today => "today",
        Level::Mean => "mean",
        Level::Peak => "peak today",
        Level::Grown => &horizon(record),
        Level::More => "50 % more",
    };
    row.load
        .map_or(name.to_owned(), |rate| format!("{name}, {}", load(rate)))
}
