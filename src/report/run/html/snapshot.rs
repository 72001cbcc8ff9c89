//! The charts of an interactive page: those of the report, each with a dashed curve of the setting before.

use super::verdict::figures;
use crate::run::availability::by_window;
use crate::run::chart::workloads::{colored_workloads, worst_first};
use crate::run::chart::{availability, latency, over_time, queues};
use crate::run::text::verdict::is_without_data;
use media::chart::plot::{Axis, Color, Curve, CurveKind, Plot, ValueFormat, add, measure, values};
use media::units::milliseconds;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use study::MetricKey;
use study::record::{ObjectiveRecord, RunRecord, WorkloadSeries};

/// What a later view needs of a run to show it as the setting before. The default has nothing.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Snapshot {
    window_s: f64,
    /// Of all workloads together.
    goodput: Values,
    workloads: BTreeMap<String, Workload>,
    /// Of all queues together.
    #[serde(default)]
    backlog: Values,
    #[serde(default)]
    is_only_slow: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Workload {
    /// The values of its tiles.
    figures: Vec<String>,
    availability: Values,
    p99_ms: Values,
    whole_p99_ms: Option<f64>,
}

/// By window; `None` if nothing was measured.
type Values = Vec<Option<f64>>;

impl Snapshot {
    pub(crate) fn of(record: &RunRecord) -> Self {
        let known = |values: &[f64]| {
            values
                .iter()
                .map(|it| it.is_finite().then_some(*it))
                .collect()
        };
        let workloads = record.series.workloads.iter().filter_map(|(name, series)| {
            let workload = Workload {
                figures: figures(record.workloads.get(name)?, record.replications)
                    .map(|[_, value, _]| value)
                    .into(),
                availability: known(&by_window(series)),
                p99_ms: known(&series.p99_ms),
                whole_p99_ms: record.workloads[name].mean("latency_ms.p99"),
            };
            Some((name.clone(), workload))
        });
        let mut backlog = Vec::new();
        for queue in record.series.queues.values() {
            add(&mut backlog, &queue.depth);
        }
        Self {
            window_s: record.series.window_s,
            goodput: known(&total(record, |series| &series.goodput)),
            workloads: workloads.collect(),
            backlog: known(&backlog),
            is_only_slow: is_only_slow(record),
        }
    }

    /// The value of a workload's tile.
    pub(crate) fn figure(&self, workload: &str, tile: usize) -> Option<&String> {
        self.workloads.get(workload)?.figures.get(tile)
    }

    /// Adds a dashed curve to a plot, as far as its time goes, and gives it an axis for all that it then has.
    fn add_to(&self, plot: &mut Plot, name: &str, old: &Values, axis: fn(Vec<f64>) -> Axis) {
        let times = (0..old.len()).map(|at| (at as f64 + 0.5) * self.window_s);
        let times = Vec::from_iter(times.take_while(|time| (0.0..=plot.x.high).contains(time)));
        let old = old
            .iter()
            .take(times.len())
            .map(|it| it.unwrap_or(f64::NAN));
        if !times.is_empty() {
            let curve = Curve::new(name, Color::Grey, CurveKind::Dash, old.collect());
            plot.curves.push(curve.at(times));
        }
        let objectives = plot.rules.iter().map(|rule| rule.y);
        plot.y = axis(values(&plot.curves).chain(objectives).collect());
    }
}

/// Availability, latency and throughput; and the backlog, if there are queues.
pub(crate) fn of(record: &RunRecord, before: &Snapshot) -> Vec<Plot> {
    if over_time::windows(&record.series) == 0 {
        return Vec::new();
    }
    let workloads = colored_workloads(record);
    let mut shares = availability::plot(record, &workloads);
    let mut times = latency::plot(record, &workloads);
    let worst = worst_first(record, record.workloads.keys())
        .first()
        .copied();
    shares.about += " · windows that differ only by chance are pooled";
    if let Some(name) = worst {
        agree_with_tile(&mut times, record, name, before);
    }
    if let Some((name, old)) = worst.and_then(|name| before.workloads.get_key_value(name)) {
        let whose = if workloads.len() > 1 {
            format!("{name} ")
        } else {
            String::new()
        };
        before.add_to(
            &mut shares,
            &format!("{whose}before"),
            &old.availability,
            |all| Axis::of_availability(all.into_iter()),
        );
        before.add_to(
            &mut times,
            &format!("{whose}p99 before"),
            &old.p99_ms,
            |all| Axis::of_latencies(all.into_iter()),
        );
    }
    let mut plots = vec![shares, times, throughput(record, before)];
    if is_only_slow(record) || before.is_only_slow && missed(record).next().is_none() {
        plots.swap(0, 1);
    }
    if !record.series.queues.is_empty() {
        let mut backlog = queues::backlog(&record.series);
        let name = if record.series.queues.len() > 1 {
            "all queues before"
        } else {
            "before"
        };
        let quantity = backlog.y.name.clone();
        before.add_to(&mut backlog, name, &before.backlog, |all| {
            Axis::from_zero(ValueFormat::Count, all.into_iter())
        });
        backlog.y.name = quantity;
        plots.push(backlog);
    }
    plots
}

/// Whether latencies are missed, and nothing else. Their chart then comes first.
fn is_only_slow(record: &RunRecord) -> bool {
    missed(record).next().is_some() && missed(record).all(|slo| MetricKey::from(slo).is_latency())
}

/// Adds a line for the p99 of the whole run, since windows with few requests tend to understate it.
fn agree_with_tile(times: &mut Plot, record: &RunRecord, workload: &str, before: &Snapshot) {
    let figure = |key| record.workloads.get(workload)?.mean(key);
    let (Some(p99), Some(rate)) = (figure("latency_ms.p99"), figure("throughput")) else {
        return;
    };
    let per_window = rate * record.series.window_s;
    if per_window < 1000.0 {
        times.curves.retain(|it| it.name != measure::P99_9.name);
    }
    if per_window < 100.0 {
        times.about = format!(
            "too few requests for a p99 of each window · {}",
            times.about
        );
    }
    let old = before
        .workloads
        .get(workload)
        .and_then(|it| it.whole_p99_ms);
    let old = old.map(|ms| (" before", Color::Grey, ms));
    for (when, color, ms) in [("", Color::Black, p99)].into_iter().chain(old) {
        let label = format!("p99 of the whole run{when}: {}", milliseconds(ms));
        let whole = Curve::new(label, color, CurveKind::Line, vec![ms; 2]);
        times
            .curves
            .push(whole.at(vec![record.series.warmup_s, times.x.high]));
    }
    let objectives = times.rules.iter().map(|rule| rule.y);
    times.y = Axis::of_latencies(values(&times.curves).chain(objectives));
}

fn throughput(record: &RunRecord, before: &Snapshot) -> Plot {
    let curves = vec![
        Curve::of(
            measure::SUCCEEDED,
            CurveKind::Area,
            total(record, |it| &it.goodput),
        ),
        Curve::of(
            measure::ISSUED,
            CurveKind::Line,
            total(record, |it| &it.issued),
        ),
    ];
    let axis = |all: Vec<f64>| Axis::from_zero(ValueFormat::Rate, all.into_iter());
    let mut plot = over_time::plot(
        &record.series,
        "Requests per second",
        axis(Vec::new()),
        curves,
    );
    before.add_to(&mut plot, "succeeded before", &before.goodput, axis);
    plot
}

/// The sum over all workloads.
fn total(record: &RunRecord, of: fn(&WorkloadSeries) -> &[f64]) -> Vec<f64> {
    let mut sum = Vec::new();
    for series in record.series.workloads.values() {
        add(&mut sum, of(series));
    }
    sum
}

/// The objectives whose figures miss them, even if that may be chance.
pub(crate) fn missed(record: &RunRecord) -> impl Iterator<Item = &ObjectiveRecord> {
    (record.slo.iter()).filter(|objective| !objective.met && !is_without_data(record, objective))
}
