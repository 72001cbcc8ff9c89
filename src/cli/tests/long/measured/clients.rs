//! The rows of docs/presets.md make as many attempts, and fail as often, as the real client libraries did.

use crate::support::{folder, stormglass};
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeMap;

const MEASURED: &str = include_str!("clients.json");

/// docs/accuracy.md says why.
const KNOWN_MISSES: [&str; 5] = [
    "boto_ddb_legacy-a_half",
    "boto_legacy-a_half",
    "finagle-f_alldown",
    "finagle-f_allnack",
    "finagle-f_allnackhalf",
];

/// Whether a value is within 10 % of the mean of the repeats, or within their spread.
fn agrees(value: f64, repeats: &Value) -> bool {
    let repeats: Vec<f64> = serde_json::from_value(repeats.clone()).unwrap();
    let mean = repeats.iter().sum::<f64>() / repeats.len() as f64;
    (value - mean).abs() <= 0.1 * mean
        || repeats.iter().any(|it| *it <= value) && repeats.iter().any(|it| *it >= value)
}

fn is_missed(case: &Value) -> bool {
    let dir = folder(&[("m.yaml", case["model"].as_str().unwrap())]);
    let json = stormglass(dir.path(), "run m.yaml --format json", 0).0;
    let run: Value = serde_json::from_str(&json).unwrap();
    let workload = &run["workloads"]["w"];
    let share = |count: &Value| count.as_f64().unwrap() / workload["issued"].as_f64().unwrap();
    let failed = workload["failed"].as_object().unwrap().values().map(share);
    !agrees(
        share(&run["calls"]["w->s.e"]["attempts"]),
        &case["attempts"],
    ) || !agrees(failed.sum(), &case["failed"])
}

#[test]
fn client_libraries_miss_only_what_they_are_known_to() {
    let cases: BTreeMap<String, Value> = serde_json::from_str(MEASURED).unwrap();
    let missed = cases.par_iter().filter(|(_, case)| is_missed(case));
    let missed: Vec<&String> = missed.map(|(name, _)| name).collect();
    assert_eq!(missed, KNOWN_MISSES);
}
