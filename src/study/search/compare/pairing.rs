//! Which metrics are compared, and where each of them is in the results of two settings.

use super::{ComparePlan, Precision, Setting};
use itertools::Itertools;
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind, MetricKey};
use measure::metrics::no_metric;
use measure::metrics::no_metrics;
use measure::metrics::{Metric, find_metric, require_metric};
use model::LatencyQuantile::{P50, P99};
use record::error::StudyError;
use record::replication::{ReplicationResult, summary};
use sorted::Order;

/// The most calls between services whose attempts are compared by default.
const MAX_CALLS: usize = 3;

/// The metrics of a transaction that show what its protocol costs in consistency.
const CONSISTENCY: [Figure; 6] = [
    Figure::LeftHalfDone,
    Figure::LeftInDoubt,
    Figure::Anomalies,
    Figure::Compensations,
    Figure::LongestHalfDone,
    Figure::LongestInDoubt,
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
        !named && (is_inner_call(&settings[0], first[*at].key()) || is_cost(&first[*at]))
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
        return Err(no_metrics(unknown, first));
    }
    for word in words {
        let at = require_metric(first, word)?;
        optional.retain(|other| *other != at);
        if !chosen.contains(&at) {
            chosen.push(at);
        }
    }
    let mut pairings = Vec::new();
    let mut missing = Vec::new();
    for (of, (setting, known)) in settings.iter().zip(names).enumerate().skip(1) {
        let before = pairings.len();
        for at in &chosen {
            let (metric, is_optional) = (&first[*at], optional.binary_search(at).is_ok());
            let key = metric.key();
            let position = |all: &[Metric], figure| {
                all.iter().position(|other| other.key() == key.with(figure))
            };
            let both = |figure| position(first, figure).zip(position(known, figure));
            match known.iter().position(|other| other.name == metric.name) {
                Some(there) => pairings.push(Pairing {
                    setting: setting.name.clone(),
                    of,
                    metric: metric.clone(),
                    here: *at,
                    there,
                    degraded: (key.figure == Figure::Availability)
                        .then_some(Figure::Degraded)
                        .and_then(both),
                    availability: matches!(key.figure, Figure::Latency(_))
                        .then_some(Figure::Availability)
                        .and_then(both),
                    is_optional,
                }),
                None if !named && (is_attempts(key) || is_optional) => {}
                None => missing.push(format!("{} has no `{}`", setting.name, metric.name)),
            }
        }
        if pairings.len() == before {
            let word = chosen.first().map_or("availability", |at| &first[*at].name);
            return Err(no_metric(word, known));
        }
        let more = usual(known)
            .into_iter()
            .filter(|at| known[*at].key().figure == Figure::Availability)
            .filter(|at| first.iter().all(|m| m.name != known[*at].name))
            .map(|at| format!("only {} has `{}`", setting.name, known[at].name));
        if !named {
            missing.extend(more);
        }
    }
    Ok((pairings, missing))
}

/// Whether a metric is the number of attempts per call.
pub(super) fn is_attempts(key: MetricKey<'_>) -> bool {
    (key.kind, key.figure) == (Kind::Call, Figure::Amplification)
}

/// Whether a metric counts the attempts of a service, not those of a workload.
fn is_inner_call(setting: &Setting, key: MetricKey<'_>) -> bool {
    let mut workloads = setting.model.workloads.iter();
    is_attempts(key)
        && workloads.all(|workload| workload.name != record::edge::caller(key.component))
}

/// Whether a metric is lost or degraded work, a harm, a cascade or a loss of consistency. These are compared if they occur.
fn is_cost(metric: &Metric) -> bool {
    let key = metric.key();
    metric.is_of_cascade()
        || key.harm().is_some()
        || CONSISTENCY.contains(&key.figure)
        || matches!(
            (key.kind, key.figure),
            (_, Figure::LostWork) | (Kind::Workload, Figure::Degraded)
        )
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
    repeated.order_by(|a, b| b.0.total_cmp(&a.0));
    let mut kept = Vec::from_iter(repeated.iter().map(|it| it.1).unique().take(MAX_CALLS));
    let occurs = |pairing: &&Pairing| {
        let figure = pairing.metric.key().figure;
        let harmless = f64::from(matches!(figure, Figure::Recovered | Figure::Amplification));
        let mut sides = [(0, pairing.here), (pairing.of, pairing.there)].into_iter();
        figure == Figure::Wrong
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
pub(super) fn usual(metrics: &[Metric]) -> Vec<usize> {
    let is_usual = |key: MetricKey<'_>| {
        matches!(
            (key.kind, key.figure),
            (Kind::Workload, Figure::Availability | Figure::Throughput)
                | (
                    Kind::Workload,
                    Figure::Latency(Statistic::Quantile(P50 | P99))
                )
                | (Kind::Call, Figure::Amplification)
                | (Kind::Queue, Figure::Delay(Statistic::P99))
                | (Kind::Orders, Figure::Completion(Statistic::P99))
        )
    };
    let is_shown = |metric: &Metric| is_usual(metric.key()) || is_cost(metric);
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
        return Err(no_metric(&precision.metric, &compared));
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
