//! The order of generated choices, recomputed from `scenarios.csv` by the definition in docs/statistics.md and
//! the margins in `study/trials/ranking/criterion.rs`.

use crate::support::{folder, stormglass};
use std::collections::BTreeMap;

const SETTINGS: [&str; 6] = [
    "retries: {set: {policies.b.retry: {attempts: 6}}}",
    "layers: {set: {policies.b.retry: {attempts: 3}, policies.a.retry: {attempts: 3}}}",
    "breaker: {set: {policies.b.circuit_breaker: {window: {count: 20}, failure_rate: 50%, open_for: 5s}}}",
    "queue: {set: {services.back.queue: {capacity: 4}}}",
    "fallback: {set: {policies.b: [{fallback: {}}, {timeout: 100ms}]}}",
    "patient: {set: {policies.a.timeout: 2s, policies.b.timeout: 1s}}",
];
const FAULTS: [&str; 4] = [
    "errors: {faults: [{at: 4s, for: 6s, errors: {service: back, ratio: 30%}}]}",
    "surge: {faults: [{at: 4s, for: 6s, surge: {workload: users, factor: 3}}]}",
    "crash: {faults: [{at: 4s, for: 6s, crash: {instance: back-1}}]}",
    "pause: {faults: [{at: 4s, for: 2s, pause: {service: back}}]}",
];
/// Each with the metrics that count its bad requests, and the shares of them that it allows.
const SLOS: [(&str, &[(&str, f64)]); 3] = [
    ("availability: 99%", &[("users.availability", 0.01)]),
    (
        "availability: 95%, latency: {p90: 80ms}",
        &[("users.availability", 0.05), ("users.above_slo.p90", 0.1)],
    ),
    (
        "availability: 99%, degraded: 2%",
        &[("users.availability", 0.01), ("users.degraded", 0.02)],
    ),
];

/// A setting, with its sums over the scenarios.
#[derive(Default, Debug)]
struct Setting {
    rank: u32,
    misses: bool,
    collapses: f64,
    harm: f64,
    shortfall: f64,
}

/// Four of the settings under three of the faults.
fn model(seed: usize) -> String {
    let settings = SETTINGS.iter().cycle().skip(seed).take(4);
    let faults = FAULTS.iter().cycle().skip(seed / 2).take(3);
    let scenarios = Vec::from_iter(faults.chain(settings).copied()).join(", ");
    let (slo, rate) = (SLOS[seed % 3].0, 50 + 10 * (seed % 4));
    format!(
        "run: {{duration: 25s, seed: {seed}}}
slo: {{{slo}}}
policies: {{a: [{{timeout: 200ms}}], b: [{{timeout: 100ms}}]}}
services:
  front: {{workers: 16, endpoints: {{get: [{{call: back.get, policy: b}}]}}}}
  back: {{instances: 2, workers: 2, endpoints: {{get: [{{compute: {{lognormal: {{p50: 20ms, p99: 40ms}}}}}}]}}}}
workloads: {{users: {{target: front.get, policy: a, arrivals: {{poisson: {{rate: {rate}/s}}}}}}}}
scenarios: {{{scenarios}}}"
    )
}

fn settings(seed: usize) -> Vec<Setting> {
    let dir = folder(&[("m.yaml", &model(seed))]);
    let command = "compare m.yaml --scenario all --replications 4 --as-assumed --out out";
    stormglass(dir.path(), command, 0);
    let table = std::fs::read_to_string(dir.path().join("out/scenarios.csv")).unwrap();
    let (heading, lines) = table.split_once('\n').unwrap();
    let mut all = BTreeMap::<String, Setting>::new();
    for line in lines.lines() {
        let row = BTreeMap::from_iter(heading.trim().split(',').zip(line.split(',')));
        let own = all.entry(row["setting"].to_owned()).or_default();
        own.rank = row["rank"].parse().unwrap();
        own.misses |= row["objectives"] != "met";
        let (metric, mean) = (row["metric"], row["mean"].parse().unwrap_or(0.0));
        match metric {
            "users.recovered" => own.collapses += 1.0 - mean,
            "users.growth" => own.harm += mean,
            _ => {}
        }
        if let Some((_, allowed)) = SLOS[seed % 3].1.iter().find(|(name, _)| *name == metric) {
            let is_good = metric == "users.availability";
            let bad = if is_good { 1.0 - mean } else { mean };
            own.shortfall += (bad - allowed).max(0.0);
        }
    }
    all.into_values().collect()
}

/// Whether the first three rules put one setting ahead of the other.
fn is_better(own: &Setting, other: &Setting) -> bool {
    let gaps = [
        (f64::from(other.misses) - f64::from(own.misses), 0.5),
        (other.collapses - own.collapses, 0.49),
        (
            other.harm - own.harm,
            (0.1 * own.harm.min(other.harm)).max(0.001),
        ),
        (
            other.shortfall - own.shortfall,
            0.03 * own.shortfall.min(other.shortfall),
        ),
    ];
    let first = gaps.into_iter().find(|(gap, least)| gap.abs() > *least);
    first.is_some_and(|(gap, _)| gap > 0.0)
}

fn check(seeds: std::ops::Range<usize>) {
    for seed in seeds {
        let all = settings(seed);
        let mut divided = 0;
        for (own, other) in all.iter().flat_map(|a| all.iter().map(move |b| (a, b))) {
            if is_better(own, other) {
                assert!(own.rank <= other.rank, "{seed}: {own:?} after {other:?}");
                divided += usize::from(own.rank < other.rank);
            }
        }
        assert!(divided > 0, "{seed}: all share a rank: {all:?}");
    }
}

#[test]
fn the_ranks_follow_from_the_csv() {
    check(0..6);
}

#[test]
fn the_ranks_follow_from_the_csv_with_other_faults() {
    check(6..12);
}
