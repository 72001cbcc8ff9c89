//! Which metrics are compared, and where each of them is in the results of two settings.

use super::{ComparePlan, Precision, Setting};
use crate::StudyError;
use crate::measure::metrics::{Metric, find_metric, is_of_workload, require_metric};
use crate::record::replication::{ReplicationResult, summary};
use itertools::Itertools;

/// The most calls between services whose attempts are compared by default.
const MAX_CALLS: usize = 3;

/// The metrics of a transaction that show what its protocol costs in consistency.
const CONSISTENCY: [&str; 4] = [
    ".anomalies",
    ".compensations",
    ".longest_half_done",
    ".longest_in_doubt",
];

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
    /// For a latency: the positions of the availabilities.
    pub(super) availability: Option<(usize, usize)>,
    /// Whether it is only compared if it shows extra load, or harm.
    is_optional: bool,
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
    // Which calls between services are repeated, and which harms occur, is only known from the runs.
    let is_inner = |at: &usize| {
        !named && (is_inner_call(&settings[0], &first[*at].name) || is_cost(&first[*at]))
    };
    let mut optional: Vec<usize> = chosen.iter().copied().filter(is_inner).collect();
    let sought = plan.precision.iter().map(|precision| &precision.metric);
    let words = plan.metrics.iter().chain(sought);
    let unknown = Vec::from_iter(
        words
            .clone()
            .filter(|word| find_metric(first, word).is_none()),
    );
    if !unknown.is_empty() {
        return Err(StudyError::no_metrics(unknown, first));
    }
    for word in words {
        let at = require_metric(first, word)?;
        optional.retain(|other| *other != at);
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
    let availability = |all: &[Metric], metric: &Metric| {
        let (workload, _) = metric.name.rsplit_once(".latency.")?;
        find_metric(all, &format!("{workload}.availability"))
    };
    let mut pairings = Vec::new();
    let mut missing = Vec::new();
    for (of, (setting, known)) in settings.iter().zip(names).enumerate().skip(1) {
        let before = pairings.len();
        for at in &chosen {
            let (metric, is_optional) = (&first[*at], optional.binary_search(at).is_ok());
            match known.iter().position(|other| other.name == metric.name) {
                Some(there) => pairings.push(Pairing {
                    setting: setting.name.clone(),
                    of,
                    metric: metric.clone(),
                    here: *at,
                    there,
                    degraded: degraded(first, metric).zip(degraded(known, metric)),
                    availability: availability(first, metric).zip(availability(known, metric)),
                    is_optional,
                }),
                None if !named && (metric.name.ends_with(ATTEMPTS) || is_optional) => {}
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

/// The end of the name of a metric of attempts per call.
pub(super) const ATTEMPTS: &str = ".amplification";

/// Whether a metric counts the attempts of a service, not those of a workload.
fn is_inner_call(setting: &Setting, name: &str) -> bool {
    let mut workloads = setting.model.workloads.iter();
    let caller = name
        .strip_prefix("calls.")
        .and_then(|it| it.split_once("->"));
    let is_inner = caller.is_some_and(|(caller, _)| workloads.all(|it| it.name != caller));
    is_inner && name.ends_with(ATTEMPTS)
}

/// Whether a metric is a harm, a cascade or a loss of consistency, which is compared if it occurs on either side.
fn is_cost(metric: &Metric) -> bool {
    let name = &metric.name;
    metric.is_of_cascade()
        || metric.harm().is_some()
        || name.starts_with("transactions.") && CONSISTENCY.iter().any(|end| name.ends_with(end))
}

/// Drops the optional pairings except the costs that occur, and the calls that either side repeats most, if it does at all.
pub(super) fn keep_repeated(pairings: &mut Vec<Pairing>, done: &[&[ReplicationResult]]) {
    let attempts = |pairing: &Pairing| {
        let sides = [(0, pairing.here), (pairing.of, pairing.there)];
        let means = sides.map(|(of, at)| summary(done[of], at).mean().unwrap_or_default());
        means[0].max(means[1])
    };
    let optional = pairings
        .iter()
        .filter(|pairing| pairing.is_optional && !is_cost(&pairing.metric));
    let mut repeated: Vec<(f64, usize)> = optional.map(|p| (attempts(p), p.here)).collect();
    repeated.retain(|(attempts, _)| *attempts > 1.0);
    repeated.sort_by(|a, b| b.0.total_cmp(&a.0));
    let mut kept = Vec::from_iter(repeated.iter().map(|it| it.1).unique().take(MAX_CALLS));
    let occurs = |pairing: &&Pairing| {
        let harmless = f64::from(
            pairing.metric.is_recovered()
                || pairing.metric.figure() == ("cascade", "amplification"),
        );
        let mut sides = [(0, pairing.here), (pairing.of, pairing.there)].into_iter();
        pairing.metric.figure() == ("orders", "wrong")
            || is_cost(&pairing.metric)
                && sides.any(|(of, at)| {
                    summary(done[of], at)
                        .mean()
                        .is_some_and(|mean| mean != harmless)
                })
    };
    let harms = pairings.iter().filter(occurs);
    kept.extend(harms.map(|it| it.here));
    pairings.retain(|pairing| !pairing.is_optional || kept.contains(&pairing.here));
}

/// The metrics that are compared by default.
fn usual(metrics: &[Metric]) -> Vec<usize> {
    const USUAL: [&str; 4] = [
        ".availability",
        ".latency.p50",
        ".latency.p99",
        ".throughput",
    ];
    let is_usual = |name: &str| {
        if is_of_workload(name) {
            USUAL.iter().any(|end| name.ends_with(end))
        } else {
            name.starts_with("calls.") && name.ends_with(ATTEMPTS)
                || name.starts_with("queues.") && name.ends_with(".delay.p99")
                || name == "orders.completion.p99"
        }
    };
    let is_shown = |metric: &Metric| is_usual(&metric.name) || is_cost(metric);
    metrics.iter().positions(is_shown).collect()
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
    let to_refine = Vec::from_iter(
        pairings
            .iter()
            .positions(|it| it.metric.name == metric.name),
    );
    if to_refine.is_empty() {
        let compared: Vec<Metric> = pairings.iter().map(|p| p.metric.clone()).collect();
        return Err(StudyError::no_metric(&precision.metric, &compared));
    }
    Ok(to_refine)
}

/// By metric's name, then setting, then replication; settings that lack a metric have no values.
pub(super) fn values(
    pairings: &[Pairing],
    done: &[&[ReplicationResult]],
) -> Vec<(String, Vec<Vec<Option<f64>>>)> {
    let of = |setting: usize, at| Vec::from_iter(done[setting].iter().map(|run| run.values[at]));
    let metrics = pairings.iter().unique_by(|it| it.here).map(|first| {
        let mut all = vec![Vec::new(); done.len()];
        all[0] = of(0, first.here);
        for pairing in pairings.iter().filter(|it| it.here == first.here) {
            all[pairing.of] = of(pairing.of, pairing.there);
        }
        (first.metric.name.clone(), all)
    });
    metrics.collect()
}
