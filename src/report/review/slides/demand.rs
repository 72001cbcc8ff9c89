//! The demand against the capacity: with everything up, after a loss, and with the plan.

use super::{Cell, Column, Content, Row, Slide};
use crate::media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, values,
};
use crate::media::chart::round::round_log_range;
use crate::review::dates::{self, HORIZON};
use crate::review::words::{self, load, times};
use crate::style::Tone;
use crate::units::{joined, only_if};
use crate::words::capital;
use itertools::{Itertools, chain};
use study::review::{Headroom, Review};

/// The most months that the demand is drawn for.
const MAX_MONTHS: f64 = 60.0;
/// The demand gets a log scale if it rises to this multiple of the capacity, so that the crossing stays visible.
const LOG_SCALE_RATIO: f64 = 8.0;
const DEFINITION: &str = "capacity is the highest load that meets the SLOs";

struct Limit {
    name: String,
    capacity: f64,
    /// `over ` if it is only the highest load that was tried.
    over: &'static str,
    months: Option<f64>,
    color: Color,
}

fn limits(record: &Review, headroom: &Headroom) -> Vec<Limit> {
    let all_up = headroom.limit().map(|capacity| Limit {
        name: "capacity today".to_owned(),
        capacity,
        over: only_if(headroom.is_open(), "over "),
        months: headroom.months.filter(|_| !headroom.is_open()),
        color: Color::Blue,
    });
    // The first of each kind is the worst.
    let losses = headroom
        .after_loss
        .iter()
        .unique_by(|loss| loss.case.name());
    let losses = losses
        .filter(|loss| {
            loss.capacity > 0.0
                && record
                    .survive
                    .is_none_or(|asked| asked.name() == loss.case.name())
        })
        .zip([Color::Ochre, Color::Vermilion, Color::Pink]);
    let losses = losses.map(|(loss, color)| Limit {
        name: format!("today, {}", words::any_lost(loss.case.name())),
        capacity: loss.capacity,
        over: "",
        months: loss.months,
        color,
    });
    let planned = words::planned_capacities(record)
        .pop()
        .map(|(capacity, case)| Limit {
            name: format!("plan, {case}"),
            capacity,
            over: "",
            months: None,
            color: Color::Green,
        });
    chain!(all_up, losses, planned).collect()
}

/// `None` without a growth.
pub(crate) fn by_month(record: &Review) -> Option<Slide> {
    let (headroom, monthly) = (record.headroom.as_ref()?, dates::monthly_growth(record)?);
    let (peak, limit, left) = (
        headroom.capacity.own_load,
        headroom.limit()?,
        headroom.months?,
    );
    let end = (left.floor() + 1.0).clamp(HORIZON, MAX_MONTHS);
    let months = Vec::from_iter((0..=4 * end as u32).map(|quarter| f64::from(quarter) / 4.0));
    let rates = std::iter::successors(Some(peak), |rate| Some(rate * monthly.sqrt().sqrt()));
    let rates = Vec::from_iter(rates.take(months.len()));
    let (last, later) = (*rates.last()?, record.loads.last()?.load?);
    let mark = format!("demand {}: {}", dates::horizon(record), load(later));
    let name = if end > HORIZON { "demand" } else { &mark };
    let mut curves =
        vec![Curve::new(name, Color::Black, CurveKind::Strong, rates).at(months.clone())];
    if end > HORIZON {
        curves
            .push(Curve::new(mark, Color::Black, CurveKind::Cross, vec![later]).at(vec![HORIZON]));
    }
    let mut bands = Vec::<Band>::new();
    for one in limits(record, headroom) {
        let name = format!("{}: {}{}", one.name, one.over, load(one.capacity));
        curves.push(
            Curve::new(
                name,
                one.color,
                CurveKind::Line,
                vec![one.capacity; months.len()],
            )
            .at(months.clone()),
        );
        // The whole month is shaded: a line near its end would seem to be in the next one.
        if let Some(month) = one.months.filter(|month| *month > 0.0 && *month < end)
            && bands.iter().all(|band| band.from != month.floor())
        {
            let span = [month.floor(), month.floor() + 1.0];
            bands.push(Band::new(
                &dates::date(record, month),
                span,
                Shade::Interval(one.color),
            ));
        }
    }
    let ticks = (0..=end as u32)
        .step_by((end / 7.0).ceil() as usize)
        .map(f64::from);
    let ticks = ticks.map(|month| match record.start {
        Some(start) => (month, format!("1 {}", start.after(month).name())),
        None => (month, month.to_string()),
    });
    let x = Axis::linear(ValueFormat::Count, 0.0, end).marked(ticks.collect());
    let x = x.named(joined(
        &[
            only_if(record.start.is_none(), "months from now"),
            only_if(
                !bands.is_empty(),
                "shaded: the month in which demand reaches the line of that colour",
            ),
        ],
        " · ",
    ));
    let y = if last > LOG_SCALE_RATIO * limit.max(peak) {
        let (low, high) = round_log_range(
            values(&curves).fold(peak, f64::min),
            values(&curves).fold(last, f64::max),
        );
        Axis::log(ValueFormat::Count, low, high).named("requests per second, log scale")
    } else {
        Axis::from_zero(ValueFormat::Count, values(&curves)).named("requests per second")
    };
    let title = match left {
        ..=0.0 => format!(
            "Demand of {} already exceeds the capacity of {}",
            load(peak),
            load(limit)
        ),
        _ => {
            let date = format!(
                "Capacity runs out {}",
                dates::runs_out(record, headroom, left)
            );
            chain([date], dates::after_loss(record, headroom)).join("; ")
        }
    };
    let about = format!(
        "peak demand is {} today and grows by {} · {DEFINITION}",
        load(peak),
        record.growth.as_ref()?
    );
    let plot = Plot {
        bands,
        ..Plot::new("Demand and capacity", x, y, curves)
    };
    Some(
        Slide::new("demand", title, about, Content::Plots(vec![plot]))
            .with_notes(words::fatal_losses(record)),
    )
}

/// The same capacities as multiples of today's peak.
pub(crate) fn against_capacity(record: &Review) -> Option<Slide> {
    let headroom = record.headroom.as_ref()?;
    let (peak, limits) = (headroom.capacity.own_load, limits(record, headroom));
    let highest = limits
        .iter()
        .map(|limit| limit.capacity)
        .fold(peak, f64::max);
    let row = |name: &str, over: &str, rate: f64| {
        let tone = if rate < peak { Tone::Bad } else { Tone::Plain };
        let values =
            [load(rate), times(rate / peak)].map(|value| Cell::new(format!("{over}{value}"), tone));
        Row::of(chain([Cell::plain(capital(name))], values)).with_bar([rate / highest; 2])
    };
    let capacities = limits
        .iter()
        .map(|limit| row(&limit.name, limit.over, limit.capacity));
    let columns = [
        Column::text(""),
        Column::number("load"),
        Column::number("against today's peak"),
    ];
    let table = Content::table(
        columns,
        chain([row("peak demand today", "", peak)], capacities),
    );
    let over = only_if(headroom.is_open(), "over ");
    let title = match headroom.limit() {
        Some(limit) => format!(
            "Capacity is {over}{}, {} today's peak",
            load(limit),
            times(limit / peak)
        ),
        None => "No load meets the SLOs".to_owned(),
    };
    Some(
        Slide::new("demand", title, DEFINITION, table)
            .with_notes(words::fatal_losses(record))
            .shown_if(!limits.is_empty()),
    )
}
