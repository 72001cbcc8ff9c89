//! Two laws, on seeded models that combine all features: every run ends without a violation, and no figure of its
//! result is impossible.

use super::check::read;
use super::seeds::{MANY_SEEDS, for_each_model, model};
use model::Model;
use serde_json::Value;
use stormglass_cluster::Limits;
use study::record::RunRecord;
use study::{Options, Progress, Unit};

/// A model has a few hundred requests, so a run that reaches one of these limits would not end.
const LIMITS: Limits = Limits {
    in_flight: 200_000,
    steps_at_one_instant: 1_000_000,
    events: 5_000_000,
};

/// Shares are quotients of sums, each of which is rounded.
const ROUNDING: f64 = 1e-6;

/// By section of a result: counts whose sums are equal.
const SUMS: [(&str, &str, &str); 4] = [
    ("workloads", "issued", "succeeded failed in_flight"),
    ("calls", "calls", "succeeded failed in_flight"),
    (
        "transactions",
        "started",
        "committed aborted lost in_flight",
    ),
    (
        "queues",
        "published replayed",
        "acknowledged dead_lettered dropped expired in_queue",
    ),
];

/// The result of a model that obeys both laws.
///
/// # Errors
/// With all that is wrong.
pub(crate) fn lawful_result(text: &str) -> Result<RunRecord, String> {
    let model = read(text)?.model;
    let options = Options {
        limits: LIMITS,
        ..Options::default()
    };
    let record = std::panic::catch_unwind(|| study::run(&model, &options, &Progress::new()));
    let record = record
        .map_err(|_| "it panicked")?
        .map_err(|error| error.to_string())?;
    let json = serde_json::from_str(&study::to_json(&record)).expect("a result is JSON");
    let mut wrong = Vec::from_iter(record.stopped.clone());
    wrong.extend(record.violations.iter().map(|it| format!("{it:?}")));
    wrong.extend(impossible_shares(&record));
    wrong.extend(overfull_pools(&record));
    wrong.extend(impossible_latencies(&model, &record));
    wrong.extend(wrong_sums(&model, &json));
    if wrong.is_empty() {
        Ok(record)
    } else {
        Err(wrong.join("\n"))
    }
}

/// Shares outside of 0 and 1, and other metrics below 0.
fn impossible_shares(record: &RunRecord) -> Vec<String> {
    let metrics = record.metrics.iter();
    let metrics = metrics.filter_map(|(name, it)| Some((name.clone(), it.mean?, it.unit?)));
    let exhausted = record.exhausted.iter().flat_map(|it| {
        [("time", it.time), ("used", it.used)].map(|(key, share)| {
            let name = format!("exhausted {:?} of {}: {key}", it.resource, it.service);
            (name, share, Unit::Ratio)
        })
    });
    let windows = record.series.services.iter().map(|(name, series)| {
        let shares = [&series.utilization, &series.utilization_up, &series.wasted];
        let highest = shares.into_iter().flatten().copied().fold(0.0, f64::max);
        (
            format!("a share in a window of {name}"),
            highest,
            Unit::Ratio,
        )
    });
    let impossible = metrics
        .chain(exhausted)
        .chain(windows)
        .filter(|(_, value, unit)| {
            let (least, most) = unit.bounds();
            !(least - ROUNDING..=most + ROUNDING).contains(value)
        });
    Vec::from_iter(impossible.map(|(name, value, _)| format!("{name} is {value}")))
}

/// Latencies above the ceiling at which their intervals end.
fn impossible_latencies(model: &Model, record: &RunRecord) -> Vec<String> {
    let too_long = model
        .workloads
        .iter()
        .enumerate()
        .filter_map(|(at, workload)| {
            let (name, ceiling) = (&workload.name, study::latency_ceiling(model, at));
            let longest = record.workloads[name].mean("latency_ms.max")?;
            (longest > ceiling + ROUNDING).then(|| format!("{name} took {longest} of {ceiling} ms"))
        });
    too_long.collect()
}

fn overfull_pools(record: &RunRecord) -> Vec<String> {
    let pools = record.pools.iter().map(|pool| (pool, "max", "size"));
    let bulkheads = record
        .calls
        .iter()
        .map(|call| (call, "bulkhead.max", "bulkhead.places"));
    let overfull = pools
        .chain(bulkheads)
        .filter_map(|((name, entry), used, size)| {
            let (used, size) = (entry.mean(used)?, entry.count(size));
            (used > size as f64).then(|| format!("{name} has {used} of {size} in use"))
        });
    overfull.collect()
}

fn wrong_sums(model: &Model, result: &Value) -> Vec<String> {
    fn count(value: &Value) -> u64 {
        let by_kind = value
            .as_object()
            .map(|kinds| kinds.values().map(count).sum());
        by_kind.or(value.as_u64()).unwrap_or(0)
    }
    let mut wrong = Vec::new();
    for (section, left, right) in SUMS {
        for (name, part) in result[section].as_object().into_iter().flatten() {
            // Each group of consumers gets every message.
            let queue = model.queues.iter().find(|queue| queue.name == *name);
            let groups = queue.map_or(1, |queue| queue.consumers.len() as u64);
            let term = |key| count(&part[key]) * if key == "published" { groups } else { 1 };
            let sums = [left, right].map(|keys| keys.split(' ').map(term).sum::<u64>());
            if sums[0] != sums[1] {
                wrong.push(format!("{section}.{name}: {left} and {right} are {sums:?}"));
            }
        }
    }
    wrong
}

/// The result of a model; `None` if it is not valid.
pub(crate) fn run_of(text: &str) -> Option<RunRecord> {
    let model = read(text).ok()?.model;
    Some(study::run(&model, &Options::default(), &Progress::new()).unwrap())
}

#[test]
fn every_run_ends_and_no_figure_is_impossible() {
    for_each_model(|text, _| {
        Some(
            lawful_result(text)
                .map(drop)
                .map_err(|wrong| format!("{wrong}\n{text}")),
        )
    });
}

/// Features go wrong where they meet.
#[test]
fn any_two_features_meet_in_some_model() {
    let features = [
        "transaction:",
        "promotion:",
        "preset: ",
        "election_timeout:",
        "idle: ",
        "discovery:",
        "cache:",
        "hold:",
        "broker:",
        "deployments:",
        "pushes:",
        "faults:",
    ];
    let models = Vec::from_iter(MANY_SEEDS.map(|seed| model(seed, 0)));
    for (one, other) in features
        .iter()
        .flat_map(|one| features.map(|other| (one, other)))
    {
        let meet = |text: &String| text.contains(one) && text.contains(other);
        assert!(
            models.iter().any(meet),
            "no model has `{one}` and `{other}`"
        );
    }
}
