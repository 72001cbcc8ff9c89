//! What users saw: for each workload its availability, its requests and failures, and its latency, over
//! time and as a distribution.

use crate::run::availability::failed;
use crate::run::chart::over_time::plot;
use crate::run::chart::workloads::{ColoredWorkload, colored_workloads, worst_first};
use crate::run::chart::{availability, failures, latency, tail};
use maud::{Html, html};
use media::chart::plot::{
    Axis, Color, Curve, CurveKind, Plot, ValueFormat, highest, measure, stacked, values,
};
use media::html::plot::Plots;
use sorted::Order;
use study::record::{RunRecord, Series, WorkloadSeries};

/// The largest number of workloads that are shown unfolded.
const MAX_WORKLOADS: usize = 4;
/// The number of bars of a distribution.
const BARS: usize = 48;

/// Charts of each workload, the worst first.
pub(super) fn workloads(record: &RunRecord, plots: &mut Plots) -> Html {
    let mut workloads = colored_workloads(record);
    let order = worst_first(record, record.series.workloads.keys());
    workloads.order_by_cached_key(|colored| order.iter().position(|name| *name == colored.name));
    let folded = workloads.split_off(workloads.len().min(MAX_WORKLOADS));
    html! {
        @for colored in workloads { h3 { (colored.name) } (workload(record, colored, plots)) }
        @for colored in folded { details { summary { (colored.name) } (workload(record, colored, plots)) } }
    }
}

fn workload(record: &RunRecord, colored: ColoredWorkload<'_>, plots: &mut Plots) -> Html {
    let (series, workload) = (&record.series, colored.series);
    let alone = std::slice::from_ref(&colored);
    // If there is only one workload, the charts above show these already.
    let several = series.workloads.len() > 1;
    let charts = [
        several.then(|| availability::plot(record, alone)),
        Some(ended(series, workload)),
        failures::plot(record, alone).filter(|_| several),
        in_flight(series, colored.name),
        several.then(|| latency::plot(record, alone)),
        against_rate(workload),
        several.then(|| tail::by_percentile(record, alone)),
        distribution(workload),
    ];
    html! { div.pair { @for chart in charts.iter().flatten() { (plots.draw(chart)) } } }
}

/// The number of requests, and how they ended.
fn ended(series: &Series, workload: &WorkloadSeries) -> Plot {
    let answered = workload.goodput.iter().zip(&workload.degraded);
    let complete = answered.map(|(all, part)| all - part).collect();
    let mut curves = vec![Curve::of(measure::SUCCEEDED, CurveKind::Stack, complete)];
    let others = [
        (measure::DEGRADED, workload.degraded.clone()),
        (measure::FAILED, failed(workload)),
    ];
    let there = others.into_iter().filter(|(_, rates)| highest(rates) > 0.0);
    curves.extend(there.map(|(what, rates)| Curve::of(what, CurveKind::Stack, rates)));
    let ended = stacked(&curves).into_iter();
    let issued = workload.issued.clone();
    let y = Axis::from_zero(ValueFormat::Rate, ended.chain(issued.iter().copied()));
    curves.push(Curve::of(measure::ISSUED, CurveKind::Dash, issued));
    plot(series, "Requests", y, curves).about("issued per second, and by outcome")
}

/// The number of requests that wait for an answer at the same time. A closed workload has at most one for each
/// user.
fn in_flight(series: &Series, name: &str) -> Option<Plot> {
    let mut edges = series.edges.iter();
    let own = |edge: &str| {
        edge.strip_prefix(name)
            .is_some_and(|rest| rest.starts_with("->"))
    };
    let (_, edge) = edges.find(|(edge, _)| own(edge))?;
    let curve = Curve::of(measure::IN_FLIGHT, CurveKind::Area, edge.in_flight.clone());
    let y = Axis::from_zero(ValueFormat::Count, edge.in_flight.iter().copied());
    Some(plot(series, "Concurrent requests", y, vec![curve]).about("in flight, mean per window"))
}

/// Latency against load, which shows whether the load makes answers slow: a point for each window after the
/// warm-up.
fn against_rate(workload: &WorkloadSeries) -> Option<Plot> {
    let dots = |what, y: &[f64]| {
        let curve = Curve::of(what, CurveKind::Dots, y.to_vec());
        curve.at(workload.issued.clone())
    };
    let curves = vec![
        dots(measure::P50, &workload.p50_ms),
        dots(measure::P99, &workload.p99_ms),
    ];
    let most = workload.issued.iter().copied().fold(0.0, f64::max);
    let any = values(&curves).any(f64::is_finite);
    let x = Axis::linear(ValueFormat::Rate, 0.0, most * 1.05);
    let y = Axis::of_latencies(values(&curves));
    let plot = Plot::new("Latency against load", x, y, curves);
    (any && most > 0.0).then(|| plot.about("issued per second, a point for each window"))
}

/// The share of successes in each range of latency; the ranges are equally wide on a log scale.
pub fn distribution(workload: &WorkloadSeries) -> Option<Plot> {
    let (low, _) = workload.ccdf.first()?;
    let (high, _) = workload.ccdf.last()?;
    let (low, high) = (low.max(1e-6), *high);
    if high <= low * 1.01 {
        return None;
    }
    let step = (high / low).ln() / BARS as f64;
    let edge = |bar: usize| low * (step * bar as f64).exp();
    let mut before = 1.0;
    let (mut x, mut y) = (Vec::new(), Vec::new());
    for bar in 0..BARS {
        let slower = if bar + 1 == BARS {
            0.0
        } else {
            slower(&workload.ccdf, edge(bar + 1))
        };
        x.push((edge(bar) * edge(bar + 1)).sqrt());
        y.push((before - slower).max(0.0));
        before = slower;
    }
    let curve = Curve::new("share", Color::Blue, CurveKind::Area, y).at(x);
    let y = Axis::from_zero(ValueFormat::Share, values(std::slice::from_ref(&curve)));
    let about = format!(
        "share of successes by latency, each step {:.0} % longer",
        (step.exp() - 1.0) * 100.0
    );
    let x = Axis::log(ValueFormat::Milliseconds, low, high);
    Some(Plot::new("Distribution of latency", x, y, vec![curve]).about(about))
}

/// The share of answers that are slower, interpolated from the points of the distribution.
pub fn slower(ccdf: &[(f64, f64)], than: f64) -> f64 {
    let at = ccdf.partition_point(|(ms, _)| *ms <= than);
    let before = at.checked_sub(1).map_or((0.0, 1.0), |at| ccdf[at]);
    let Some(after) = ccdf.get(at) else {
        return before.1;
    };
    let share = (than - before.0) / (after.0 - before.0).max(f64::MIN_POSITIVE);
    before.1 + (after.1 - before.1) * share
}
