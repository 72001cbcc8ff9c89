//! The demand by workload, and against the capacity: that of today's system, and that which the plan gives.

use super::monthly::{Look, MonthlyChart, Series};
use super::{Cell, Column, Content, Row, Slide};
use crate::review::limit::{self, Limit};
use crate::review::plan::Plan;
use crate::review::words::{self, load, times};
use crate::review::{bottlenecks, conditions, dates, findings};
use itertools::{Itertools, chain};
use media::chart::plot::Color;
use media::document::Document;
use media::style::Tone;
use media::units::{only_if, plural};
use media::words::capital;
use sorted::Ordered;
use study::review::Review;

const METHOD: &str = "Capacity is the highest steady load that meets all SLOs. It was found by simulating each system at \
    several loads. After a loss, and with the plan, it is accurate to about 5 %. Demand is the daily peak of each month.";

/// A chart by month, or a table if there is no forecast.
pub(crate) fn slide(record: &Review) -> Option<Slide> {
    let peak = record.headroom.as_ref()?.capacity.own_load;
    let planned = Limit::planned(record);
    let title = planned
        .as_ref()
        .map_or("no load meets the SLOs".to_owned(), |limit| {
            limit.lasts(record)
        });
    let all_up = Limit::all_up(record).filter(|all_up| {
        planned
            .as_ref()
            .is_some_and(|limit| limit.text() != all_up.text())
    });
    let limits = Vec::from_iter(chain(planned, all_up));
    let loads = dates::demand(record);
    let content = match &loads {
        Some(loads) => Content::Monthly(by_month(record, loads, &limits).into()),
        None => against_peak(peak, &limits),
    };
    // Older versions measured the capacity after a loss before autoscalers act.
    let scaled = match record.timeline.as_ref() {
        _ if !words::has_autoscalers(record) => "",
        Some(timeline) if timeline.capacity_running.is_some() => {
            ", before autoscalers react to the loss"
        }
        Some(_) => ", with autoscalers at their maximum",
        None => "; with everything up, autoscalers are at their maximum",
    };
    let mix = only_if(bottlenecks::is_mixed(record), " in each month's mix");
    let about = format!("capacity is the highest load that meets the SLOs{mix}{scaled}");
    let forecast = loads
        .and(dates::forecast(record))
        .map(|text| capital(&text) + ".");
    let sooner = limit::lacks_instances(record).and_then(|_| limit::transition(record));
    let notes = chain!(
        forecast,
        sooner,
        words::fatal_losses(record).into_iter().take(1)
    );
    Some(
        Slide::new("demand", capital(&title), about, content)
            .with_notes(notes)
            .with_method(METHOD)
            .shown_if(!limits.is_empty()),
    )
}

/// A line for each of several workloads. The smallest share one if the colours do not suffice.
pub(super) fn by_workload(record: &Review) -> Option<Slide> {
    let count = dates::demand(record)?.len();
    let workloads = &record.timeline.as_ref()?.workloads;
    let each = workloads
        .iter()
        .map(|it| (format!("`{}`", it.name), it.loads[..count].to_vec()));
    let mut all = Vec::from_iter(each.ordered_by(|a, b| highest(&b.1).total_cmp(&highest(&a.1))));
    let rises = all.iter().map(|(_, loads)| highest(loads) / loads[0]);
    let (least, most) = rises
        .clone()
        .minmax()
        .into_option()
        .filter(|_| all.len() > 1)?;
    let title = match &all[rises.position_max_by(f64::total_cmp)?] {
        _ if times(most) == times(1.0) => "No workload grows".to_owned(),
        _ if times(most) == times(least) => {
            format!("Every workload grows to {} its first month", times(most))
        }
        (name, loads) => format!(
            "Demand grows fastest for {name}, {}",
            conditions::course(loads)
        ),
    };
    if all.len() > Color::OWN.len() {
        let others = all.split_off(Color::OWN.len() - 1);
        let sums = (0..count).map(|month| others.iter().map(|(_, loads)| loads[month]).sum());
        all.push((
            plural(others.len() as u64, "other workload"),
            sums.collect(),
        ));
    }
    let series = all
        .into_iter()
        .zip(Color::OWN)
        .map(|((name, loads), color)| {
            Series::new(
                &format!("{name}, {}", conditions::course(&loads)),
                Look::Line,
                color,
                loads,
            )
        });
    let chart = MonthlyChart::new(record, "requests per second", series.collect());
    let about = "the peak demand of each workload, without the reserve";
    let method = "Each workload is held at its daily peak, and all peaks are taken to coincide.";
    Some(
        Slide::new(
            "demand_by_workload",
            title,
            about,
            Content::Monthly(chart.into()),
        )
        .with_method(method),
    )
}

fn highest(loads: &[f64]) -> f64 {
    loads.iter().copied().fold(0.0, f64::max)
}

/// Adds that chart to the report, and where each forecast comes from.
pub(in crate::review) fn write_workloads(record: &Review, doc: &mut Document) {
    if let Some(slide) = by_workload(record) {
        slide.write(doc);
    }
    let forecasts = Plan::of(record)
        .into_iter()
        .flat_map(|plan| conditions::forecasts(&plan));
    let lines = forecasts.map(|(name, text)| format!("demand of {name} {text}"));
    findings::list(&Vec::from_iter(lines), doc);
}

fn by_month(record: &Review, loads: &[f64], limits: &[Limit]) -> MonthlyChart {
    let plan = Plan::advised(record).filter(|plan| !plan.steps().is_empty());
    let staircase = plan.and_then(|plan| {
        let months = &plan.timeline.months[plan.months()];
        months.iter().find_map(|month| month.capacity)?;
        let name = format!(
            "capacity with the plan{}",
            words::planned_loss(record).replacen(" with", ",", 1)
        );
        let capacities = months
            .iter()
            .map(|month| month.capacity.unwrap_or(f64::NAN));
        Some(Series::new(
            &name,
            Look::Staircase,
            Color::Sky,
            capacities.collect(),
        ))
    });
    let is_running = |limit: &Limit| limit.scaled_out.is_some();
    let changes = |limit: &&Limit| bottlenecks::is_mixed(record) || is_running(limit);
    let today = record.timeline.as_ref().zip(limits.first().filter(changes));
    let today = today.map(|(timeline, limit)| {
        let each = timeline.months[..loads.len()]
            .iter()
            .map(|month| month.capacity_today.unwrap_or(f64::NAN));
        Series::new(
            &format!("today's capacity, {}", limit.case()),
            Look::Line,
            Color::Ochre,
            each.collect(),
        )
    });
    let levels = limits
        .iter()
        .zip([Color::Ochre, Color::Blue])
        .filter(|(limit, _)| !changes(limit))
        .map(|(limit, color)| {
            let scaled = only_if(is_running(&limits[0]), " and scaled out");
            let name = format!("capacity, {}{scaled}: {}", limit.case(), limit.text());
            Series::new(&name, Look::Level, color, vec![limit.load; loads.len()])
        });
    let margin = record.timeline.as_ref().map(|it| it.margin);
    let with_reserve = margin.filter(|margin| *margin > 0.0).map(|margin| {
        let name = format!(
            "peak demand with a {} reserve",
            words::whole_percent(margin)
        );
        let each = loads.iter().map(|load| load * (1.0 + margin));
        Series::new(&name, Look::Line, Color::Pink, each.collect())
    });
    let demand = Series::new("peak demand", Look::Line, Color::Black, loads.to_vec());
    MonthlyChart::new(
        record,
        "requests per second",
        chain!(staircase, today, levels, with_reserve, [demand]).collect(),
    )
}

fn against_peak(peak: f64, limits: &[Limit]) -> Content {
    let capacities = limits.iter().rev().map(|limit| {
        let tone = if limit.load < peak {
            Tone::Bad
        } else {
            Tone::Plain
        };
        let factor = format!(
            "{}{}",
            only_if(limit.is_open, "over "),
            times(limit.load / peak)
        );
        let values = [limit.text(), factor].map(|value| Cell::new(value, tone));
        Row::of(chain(
            [Cell::plain(format!("Capacity with {}", limit.case()))],
            values,
        ))
    });
    let demand =
        Row::of(["Peak demand today".to_owned(), load(peak), String::new()].map(Cell::plain));
    let columns = chain(
        [Column::text("")],
        ["load", "against today's peak"].map(Column::number),
    );
    Content::table(columns, chain([demand], capacities))
}
