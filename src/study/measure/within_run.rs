//! Intervals within the only replication of a run, by the means of its sections.

use crate::figures::times::Statistic;
use crate::key::Figure;
use crate::metrics::{Basis, Metric, Metrics};
use crate::observed::Observed;
use crate::sample::{ERROR, Sample, Spread, Tally};
use crate::schedule::Schedule;
use crate::sections::Section;
use model::{Model, Workload, timeline};
use record::{MetricRecord, WithinEstimate, WithinRunRecord};
use sorted::SortedSet;
use stats::student_t_quantile;
use std::collections::BTreeMap;

/// A run whose latencies are worth fewer independent ones may pass the test of its sections only because it has missed
/// the long waits.
const MIN_INDEPENDENT: f64 = 120.0;

/// For all metrics that sections have; `None` without sections. Their spreads are added to the replication's tally.
pub fn within_run(
    metrics: &Metrics,
    observed: &Observed,
    tally: &mut Tally,
) -> Option<WithinRunRecord> {
    let sectioned = observed.sections.as_ref()?;
    let coarse = Values::of(metrics, observed, &sectioned.coarse);
    let finer = Values::of(metrics, observed, &sectioned.finer);
    let spread = |(at, metric): (usize, &Metric)| {
        let (in_coarse, in_finer) = (&coarse[at].as_ref()?.values, &finer[at].as_ref()?.values);
        let within = stats::sections(metric.value(observed)?, in_coarse, in_finer, 0.95)?;
        let parts = within.batches as u32;
        Some(Spread {
            error: within.half_width / student_t_quantile(1.0 - ERROR, f64::from(parts - 1)),
            parts,
            is_independent: within.reliable,
        })
    };
    tally.sections = metrics.iter().enumerate().map(spread).collect();
    let sample = Sample::new(metrics, tally, |at| {
        metrics[at].value(observed).into_iter().collect()
    });
    let (mut estimates, mut reliable) = (BTreeMap::new(), SortedSet::new());
    for (at, metric) in metrics.iter().enumerate() {
        let Some(spread) = tally.sections[at] else {
            continue;
        };
        let Some(bounds) = sample.bounds(at, ERROR) else {
            continue;
        };
        let is_long = match metric.basis() {
            Basis::Time(of, _) => sample.independent(of) >= MIN_INDEPENDENT,
            _ => true,
        };
        let estimate = WithinEstimate {
            value: bounds.value,
            low: bounds.low,
            // JSON has no infinity.
            high: bounds.high.min(f64::MAX),
            reliable: spread.is_independent
                && finer[at].as_ref().is_some_and(|it| it.is_filled)
                && is_long
                && bounds.withheld.is_none(),
        };
        reliable.extend(estimate.reliable.then_some(at));
        estimates.insert(metric.name.clone(), estimate);
    }
    drop(sample);
    tally.within_run = reliable;
    Some(WithinRunRecord {
        method: "batch_means".into(),
        batches: sectioned.coarse.len() as u32,
        batch_s: sectioned.seconds,
        metrics: estimates,
    })
}

/// A metric in some sections.
struct Values {
    /// NaN where a section has none.
    values: Vec<f64>,
    /// Whether every section has enough for it.
    is_filled: bool,
}

impl Values {
    /// By metric; `None` for those that sections do not have. Looks at one section after the other: in a large model,
    /// each takes much memory.
    fn of(metrics: &[Metric], observed: &Observed, sections: &[Section]) -> Vec<Option<Self>> {
        let empty = || Self {
            values: Vec::with_capacity(sections.len()),
            is_filled: true,
        };
        let mut all = Vec::from_iter(metrics.iter().map(|it| it.is_in_sections().then(empty)));
        let pairs = metrics.iter().zip(&mut all);
        let mut wanted =
            Vec::from_iter(pairs.filter_map(|(metric, of)| Some((metric, of.as_mut()?))));
        for section in sections {
            let section = observed.section(section);
            for (metric, of) in &mut wanted {
                of.is_filled = of.is_filled && metric.fills(&section);
                of.values.push(metric.value(&section).unwrap_or(f64::NAN));
            }
        }
        all
    }
}

/// Whether nothing in a model changes at a set time: only then do parts of a run differ by chance alone. Faults
/// that recur at random do not matter.
pub fn is_steady(model: &Model) -> bool {
    timeline(model).iter().all(|event| event.start.is_none())
}

/// Warnings for a run that is too short for intervals within it.
pub fn warnings(
    model: &Model,
    within: Option<&WithinRunRecord>,
    metrics: &BTreeMap<String, MetricRecord>,
) -> Vec<String> {
    let reliable = |workload: &Workload| {
        let name = Figure::Latency(Statistic::Mean).of(workload).to_string();
        let estimate = within.and_then(|w| w.metrics.get(&name));
        estimate.is_some_and(|estimate| estimate.reliable)
    };
    if within.is_none() && Schedule::is_coarse(model) {
        let services = model.services.len();
        return vec![format!(
            "a model of {services} services has too few windows for intervals within one run: use `--replications`"
        )];
    }
    // A single latency does not vary.
    let varies = |workload: &Workload| {
        let answered = metrics.get(&Figure::Succeeded.of(workload).to_string());
        answered.is_some_and(|it| it.mean.is_some_and(|count| count > 1.0))
    };
    let short = model.workloads.iter();
    let short = short.filter(|w| varies(w) && !reliable(w));
    let names = Vec::from_iter(short.map(|it| format!("`{}`", it.name)));
    let (kind, whose) = match names.len() {
        0 => return Vec::new(),
        1 => ("workload", "its"),
        _ => ("workloads", "their"),
    };
    vec![format!(
        "this run is too short for an interval of the latency of {kind} {}: {whose} batches are correlated or \
         nearly empty; increase `run.duration`, or use `--replications`",
        names.join(", ")
    )]
}
