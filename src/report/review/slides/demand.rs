//! The demand against the capacity: with everything up, and after a loss.

use super::{Cell, Column, Content, Row, Slide};
use crate::media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, values,
};
use crate::review::plan::Plan;
use crate::review::words::{self, load, times};
use crate::review::{dates, summary};
use crate::style::Tone;
use crate::units::only_if;
use crate::words::capital;
use itertools::{Itertools, chain};
use study::internal::timeline_of;
use study::review::{Headroom, Review};

/// The most months that are named on the axis.
const MAX_TICKS: usize = 7;
const METHOD: &str = "Capacity is the highest steady load that meets all SLOs. It was found by simulating today's system at \
    several loads. Demand is the daily peak of each month, and all workloads grow in proportion.";

/// A capacity of today's system.
struct Limit {
    case: String,
    capacity: f64,
    /// `over ` if it is only the highest load that was tried.
    over: &'static str,
    color: Color,
}

/// A chart by month, or a table if there is no forecast.
pub(crate) fn slide(record: &Review) -> Option<Slide> {
    let headroom = record.headroom.as_ref()?;
    let loss = words::main_loss(record);
    let loss = loss.as_ref();
    let is_short_at_first = loss.zip(record.peak()).is_some_and(|((loss, _), peak)| {
        let is_missed = peak
            .cells
            .iter()
            .any(|cell| cell.case == loss.case && !cell.trial.holds && cell.trial.lost.is_empty());
        words::has_autoscalers(record) && is_missed && peak.load < Some(loss.capacity)
    });
    let is_reversed = loss.is_some_and(|(loss, _)| Some(loss.capacity) >= headroom.limit());
    let limits = Vec::from_iter(chain(
        headroom.limit().map(|capacity| Limit {
            case: "everything up".to_owned(),
            capacity,
            over: only_if(headroom.is_open(), "over "),
            color: Color::Blue,
        }),
        loss.filter(|_| !is_reversed).map(|(loss, lost)| Limit {
            case: lost.clone(),
            capacity: loss.capacity,
            over: "",
            color: Color::Ochre,
        }),
    ));
    let after_loss = loss
        .filter(|_| headroom.months != Some(0.0))
        .and_then(|(loss, lost)| match loss.months {
            _ if is_short_at_first => Some(format!("with {lost}, too few instances run today")),
            Some(..=0.0) => Some(format!("with {lost}, it is too low already")),
            left if is_reversed || left.map(f64::ceil) == headroom.months.map(f64::ceil) => None,
            left => Some(format!(
                "with {lost}, it runs out {}",
                dates::when(record, left?)
            )),
        });
    let title = capital(&chain([summary::lasts(record, headroom)], after_loss).join("; "));
    let loads = dates::demand(record);
    let content = match &loads {
        Some(loads) => Content::Plots(vec![by_month(record, loads, &limits)]),
        None => against_peak(headroom, &limits),
    };
    // Older versions measured the capacity after a loss before autoscalers act.
    let scaled = match timeline_of(record) {
        _ if !words::has_autoscalers(record) => "",
        Some(_) => ", once autoscalers are at their maximum",
        None => "; with everything up, autoscalers are at their maximum",
    };
    let about =
        format!("capacity is the highest load at which today's system meets the SLOs{scaled}");
    let sooner = loss.filter(|_| is_short_at_first).map(|(loss, _)| {
format!("The {} need autoscalers at their maximum. With the instances that run today, the loss breaks the SLOs at today's peak.", load(loss.capacity))
});
    let forecast = loads
        .and(dates::forecast(record))
        .map(|text| capital(&text) + ".");

    let notes = chain!(
        forecast,
        loss.filter(|_| is_reversed)
            .map(|(_, lost)| format!("With {lost}, the runs show no lower capacity.")),
        sooner,
        words::fatal_losses(record).into_iter().take(1),
        Plan::of(record).map(|plan| plan.outcome())
    );
    Some(
        Slide::new("demand", title, about, content)
            .with_notes(notes)
            .with_method(METHOD)
            .shown_if(!limits.is_empty()),
    )
}

fn by_month(record: &Review, loads: &[f64], limits: &[Limit]) -> Plot {
    let months = Vec::from_iter((0..loads.len()).map(|month| month as f64));
    let ends = [-0.5, loads.len() as f64 - 0.5];
    let name = format!(
        "demand {}: {}",
        dates::horizon(record),
        load(loads[loads.len() - 1])
    );
    let mut curves =
        vec![Curve::new(name, Color::Black, CurveKind::Strong, loads.to_vec()).at(months)];
    let mut bands = Vec::<Band>::new();
    for limit in limits {
        let name = format!(
            "capacity, {}: {}{}",
            limit.case,
            limit.over,
            load(limit.capacity)
        );
        curves.push(
            Curve::new(name, limit.color, CurveKind::Line, vec![limit.capacity; 2]).at(ends.into()),
        );
        if let Some(month) = loads
            .iter()
            .position(|rate| *rate > limit.capacity && limit.over.is_empty())
        {
            let label = format!("{}: {}", dates::month(record, month), load(loads[month]));
            bands.push(Band::new(
                &label,
                [month as f64 - 0.5, month as f64 + 0.5],
                Shade::Interval(limit.color),
            ));
        }
    }
    bands.dedup_by_key(|band| band.from);
    let ticks = (0..loads.len()).step_by(loads.len().div_ceil(MAX_TICKS));
    let x = Axis::linear(ValueFormat::Count, ends[0], ends[1])
        .marked(
            ticks
                .map(|month| (month as f64, dates::month(record, month)))
                .collect(),
        )
        .named(only_if(
            !bands.is_empty(),
            "shaded: the first month in which demand is above the line of that colour",
        ));
    let y = Axis::from_zero(ValueFormat::Count, values(&curves)).named("requests per second");
    Plot {
        bands,
        ..Plot::new("Demand and capacity", x, y, curves)
    }
}

fn against_peak(headroom: &Headroom, limits: &[Limit]) -> Content {
    let peak = headroom.capacity.own_load;
    let highest = limits
        .iter()
        .map(|limit| limit.capacity)
        .fold(peak, f64::max);
    let row = |name: &str, over: &str, rate: f64| {
        let tone = if rate < peak { Tone::Bad } else { Tone::Plain };
        let values =
            [load(rate), times(rate / peak)].map(|value| Cell::new(format!("{over}{value}"), tone));
        Row::of(chain([Cell::plain(name)], values)).with_bar([rate / highest; 2])
    };
    let capacities = limits.iter().map(|limit| {
        row(
            &format!("Capacity with {}", limit.case),
            limit.over,
            limit.capacity,
        )
    });
    let columns = chain(
        [Column::text("")],
        ["load", "against today's peak"].map(Column::number),
    );
    Content::table(
        columns,
        chain([row("Peak demand today", "", peak)], capacities),
    )
}
