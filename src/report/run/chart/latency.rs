//! Latency over time.

use super::graph::crossings;
use super::over_time::{self, per_window};
use super::traffic;
use super::workloads::{ColoredWorkload, colored_workloads, remark, title_suffix};
use crate::run::availability::by_window;
use itertools::chain;
use media::chart::picture::Picture;
use media::chart::plot::{
    Axis, Band, Curve, CurveKind, FAILING, Measure, Plot, Rule, Shade, failing_up_to, highest,
    measure, values,
};
use study::record::{RunRecord, WorkloadSeries};
use study::{Figure, MetricKey, Statistic};

/// With more workloads than this, medians are left out: they would cover the tails.
const MAX_MEDIANS: usize = 3;
/// With fewer replications than this, intervals are left out: they would cover the curves.
const FEW: u32 = 4;
/// More times of failure than this share one label.
const FEW_SPANS: usize = 3;

pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let workloads = colored_workloads(record);
    let plots = vec![plot(record, &workloads), traffic::strip(record, &workloads)];
    over_time::column("latency", record, plots)
}

/// Several percentiles if there is one workload, the median and p99 of a few, p99 of many; with their objectives.
pub fn plot(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Plot {
    let curves: Vec<Curve> = match workloads {
        [alone] => percentiles(record, alone),
        _ => (workloads.iter())
            .flat_map(|colored| of_several(record, colored, workloads.len()))
            .collect(),
    };
    let what = match workloads.len() {
        1 => "successes",
        n if n <= MAX_MEDIANS => "p99 (strong) and p50 (faint) of successes",
        _ => "p99 of successes",
    };
    let mut about = per_window(what, record) + &remark(workloads);
    if curves.iter().any(|curve| curve.interval.is_some()) {
        about.push_str(" · ribbon: 95 % interval of p99");
    }
    let rules = objectives(record, workloads);
    let y = Axis::of_latencies(values(&curves).chain(rules.iter().map(|rule| rule.y)));
    let title = format!("Latency {}", title_suffix(workloads));
    let mut plot = over_time::plot(&record.series, title, y, curves);
    plot.bands.extend(failing(record, workloads));
    Plot {
        about,
        rules,
        ..plot
    }
}

/// The times at which the curves leave out many requests, as those that fail have no latency.
fn failing(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Vec<Band> {
    // By window, of the workload that fails most.
    let mut shares: Vec<f64> = vec![0.0; over_time::windows(&record.series)];
    for colored in workloads {
        for (share, available) in shares.iter_mut().zip(by_window(colored.series)) {
            *share = share.max(1.0 - available);
        }
    }
    let spans = crossings(&shares, FAILING, (shares.len() / 100).max(2));
    let label = |shares: &[f64]| failing_up_to(highest(shares));
    let bands = spans.iter().map(|&(from, to)| Band {
        label: label(if spans.len() <= FEW_SPANS {
            &shares[from..to]
        } else {
            &shares
        }),
        from: from as f64 * record.series.window_s,
        to: to as f64 * record.series.window_s,
        what: Shade::Failing,
    });
    bands.collect()
}

/// The median and the tail. A percentile between them would crowd the chart, and is drawn only if it has an SLO.
fn percentiles(record: &RunRecord, workload: &ColoredWorkload<'_>) -> Vec<Curve> {
    let series = workload.series;
    let line = |what: Measure, y: &[f64]| Curve::of(what, CurveKind::Line, y.to_vec());
    let has_slo = |what: &Measure| {
        let mut own = record
            .slo
            .iter()
            .filter(|slo| slo.workload == workload.name);
        own.any(|slo| matches!(MetricKey::from(slo).figure, Figure::Latency(Statistic::Quantile(quantile)) if quantile.name() == what.name))
    };
    let between = [
        (measure::P90, &series.p90_ms),
        (measure::P95, &series.p95_ms),
    ];
    let between = between.into_iter().filter(|(what, _)| has_slo(what));
    let p99 = Curve::of(measure::P99, CurveKind::Strong, series.p99_ms.clone());
    Vec::from_iter(chain!(
        [line(measure::P50, &series.p50_ms)],
        between.map(|(what, y)| line(what, y)),
        [
            with_interval(p99, record, series),
            line(measure::P99_9, &series.p99_9_ms)
        ],
    ))
}

fn of_several(record: &RunRecord, colored: &ColoredWorkload<'_>, count: usize) -> Vec<Curve> {
    let line = |what: Measure, kind, y: &[f64]| {
        let name = format!("{} {}", colored.name, what.name);
        Curve::new(name, colored.color, kind, y.to_vec())
    };
    let p99 = line(measure::P99, colored.kind(), &colored.series.p99_ms);
    if count <= MAX_MEDIANS {
        vec![
            line(measure::P50, CurveKind::Faint, &colored.series.p50_ms),
            with_interval(p99, record, colored.series),
        ]
    } else {
        vec![p99]
    }
}

fn with_interval(curve: Curve, record: &RunRecord, series: &WorkloadSeries) -> Curve {
    if record.replications < FEW {
        return curve;
    }
    let end = |sign: f64| -> Vec<f64> {
        let pairs = series.p99_ms.iter().zip(&series.p99_half_ms);
        // Unlike `max`, `clamp` keeps the NaN of a window without an interval.
        pairs
            .map(|(value, half)| (value + sign * half).clamp(0.0, f64::INFINITY))
            .collect()
    };
    curve.within(end(-1.0), end(1.0))
}

/// The objectives, equal targets once: for every percentile if there is one workload, otherwise only for p99,
/// which is drawn.
fn objectives(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Vec<Rule> {
    let mut rules: Vec<Rule> = Vec::new();
    for objective in &record.slo {
        let Figure::Latency(statistic) = MetricKey::from(objective).figure else {
            continue;
        };
        let drawn = workloads.len() == 1 || statistic == Statistic::P99;
        let of_them = workloads.iter().any(|a| a.name == objective.workload);
        let target = objective.target;
        if !drawn || !of_them || !target.is_finite() || target <= 0.0 {
            continue;
        }
        let rule = Rule::of(&objective.objective, target);
        if !rules.contains(&rule) {
            rules.push(rule);
        }
    }
    rules
}
