//! Which metrics are compared, and where each of them is in the results of two settings.

use super::{ComparePlan, Precision, Setting};
use crate::StudyError;
use crate::metrics::{Metric, is_of_workload, require_metric};
use crate::replicator::ReplicationResult;

/// A metric in one setting and in the first one.
pub(super) struct Pairing {
    /// The setting's name.
    pub(super) setting: String,
    /// The number of the setting.
    pub(super) of: usize,
    pub(super) metric: Metric,
    /// The position of the metric in the first setting.
    pub(super) here: usize,
    /// Its position in this setting.
    pub(super) there: usize,
    /// For an availability: the positions of the shares of degraded answers.
    pub(super) degraded: Option<(usize, usize)>,
}

/// What to compare: each metric in each setting but the first; and what cannot be compared.
pub(super) fn pairings(
    settings: &[Setting],
    names: &[Vec<Metric>],
    plan: &ComparePlan,
) -> Result<(Vec<Pairing>, Vec<String>), StudyError> {
    let first = &names[0];
    let named = !plan.metrics.is_empty();
    let mut chosen = if named { Vec::new() } else { usual(first) };
    let sought = plan.precision.iter().map(|precision| &precision.metric);
    for word in plan.metrics.iter().chain(sought) {
        let at = require_metric(first, word)?;
        if !chosen.contains(&at) {
            chosen.push(at);
        }
    }
    // The share of degraded answers is shown beside the availability.
    let degraded = |all: &[Metric], metric: &Metric| {
        let workload = metric.name.strip_suffix(".availability")?;
        let name = format!("{workload}.degraded");
        all.iter().position(|other| other.name == name)
    };
    let mut pairings = Vec::new();
    let mut missing = Vec::new();
    for (of, (setting, known)) in settings.iter().zip(names).enumerate().skip(1) {
        let before = pairings.len();
        for at in &chosen {
            let metric = &first[*at];
            match known.iter().position(|other| other.name == metric.name) {
                Some(there) => pairings.push(Pairing {
                    setting: setting.name.clone(),
                    of,
                    metric: metric.clone(),
                    here: *at,
                    there,
                    degraded: degraded(first, metric).zip(degraded(known, metric)),
                }),
                None => missing.push(format!("{} has no `{}`", setting.name, metric.name)),
            }
        }
        if pairings.len() == before {
            let word = chosen.first().map_or("availability", |at| &first[*at].name);
            return Err(StudyError::no_metric(word, known));
        }
        let more = usual(known)
            .into_iter()
            .filter(|at| known[*at].name.ends_with(".availability"))
            .filter(|at| first.iter().all(|m| m.name != known[*at].name))
            .map(|at| format!("only {} has `{}`", setting.name, known[at].name));
        if !named {
            missing.extend(more);
        }
    }
    Ok((pairings, missing))
}

/// The metrics that are compared by default.
fn usual(metrics: &[Metric]) -> Vec<usize> {
    const USUAL: [&str; 4] = [
        ".availability",
        ".latency.p50",
        ".latency.p99",
        ".throughput",
    ];
    let is_usual = |name: &str| match is_of_workload(name) {
        true => USUAL.iter().any(|end| name.ends_with(end)),
        false => name.starts_with("queues.") && name.ends_with(".delay.p99"),
    };
    let all = metrics.iter().enumerate();
    all.filter(|(_, metric)| is_usual(&metric.name))
        .map(|(at, _)| at)
        .collect()
}

/// The pairings that must reach the precision.
pub(super) fn to_refine(
    first: &[Metric],
    pairings: &[Pairing],
    precision: Option<&Precision>,
) -> Result<Vec<usize>, StudyError> {
    let Some(precision) = precision else {
        return Ok(Vec::new());
    };
    let metric = &first[require_metric(first, &precision.metric)?];
    precision.check(metric)?;
    let to_refine: Vec<usize> = (0..pairings.len())
        .filter(|i| pairings[*i].metric.name == metric.name)
        .collect();
    if to_refine.is_empty() {
        let compared: Vec<Metric> = pairings.iter().map(|p| p.metric.clone()).collect();
        return Err(StudyError::no_metric(&precision.metric, &compared));
    }
    Ok(to_refine)
}

/// By metric's name, then setting, then replication; settings that lack a metric have no values.
pub(super) fn values(
    pairings: &[Pairing],
    settings: usize,
    done: &[Vec<ReplicationResult>],
) -> Vec<(String, Vec<Vec<Option<f64>>>)> {
    let mut values: Vec<(String, Vec<Vec<Option<f64>>>)> = Vec::new();
    for pairing in pairings {
        let of = |setting: usize, at: usize| -> Vec<Option<f64>> {
            done[setting].iter().map(|run| run.values[at]).collect()
        };
        let name = &pairing.metric.name;
        let place = values.iter().position(|(known, _)| known == name);
        let place = place.unwrap_or_else(|| {
            let mut all = vec![Vec::new(); settings];
            all[0] = of(0, pairing.here);
            values.push((name.clone(), all));
            values.len() - 1
        });
        values[place].1[pairing.of] = of(pairing.of, pairing.there);
    }
    values
}
