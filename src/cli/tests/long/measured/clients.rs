//! The rows of docs/presets.md make as many attempts, and fail as often, as the real client libraries did.
//! With `--nocapture`, the test prints how many pairs of libraries they order as the measurements do.

use crate::support::{folder, stormglass};
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeMap;

const MEASURED: &str = include_str!("clients.json");

/// benches/servers/README.md describes them.
const KNOWN_MISSES: [&str; 3] = [
    "boto_ddb_legacy-a_half",
    "boto_legacy-a_half",
    "finagle-f_onedown",
];

/// The pairs whose failures really differ. README.md and docs/accuracy.md say that all are ordered rightly.
const ORDERED_PAIRS: usize = 110;

/// As in all comparisons with real software.
const RELATIVE_TOLERANCE: f64 = 0.1;

/// Two libraries differ only if their shares of failed requests are at least one percentage point apart.
const MIN_FAILED_DIFFERENCE: f64 = 0.01;

/// One metric of a case, as simulated and in each repeat of the measurement.
struct Metric {
    simulated: f64,
    repeats: Vec<f64>,
}

impl Metric {
    fn new(simulated: f64, repeats: &Value) -> Self {
        let repeats = serde_json::from_value(repeats.clone()).unwrap();
        Self { simulated, repeats }
    }

    fn mean(&self) -> f64 {
        self.repeats.iter().sum::<f64>() / self.repeats.len() as f64
    }

    /// Whether the simulation is within 10 % of the mean of the repeats, or within their spread.
    fn agrees(&self) -> bool {
        (self.simulated - self.mean()).abs() <= RELATIVE_TOLERANCE * self.mean()
            || self.repeats.iter().any(|it| *it <= self.simulated)
                && self.repeats.iter().any(|it| *it >= self.simulated)
    }
}

/// One library in one scenario.
struct Case<'a> {
    name: &'a str,
    scenario: &'a str,
    /// The end of the model, with the server, the load and the fault.
    world: &'a str,
    attempts: Metric,
    failed: Metric,
}

impl<'a> Case<'a> {
    fn simulate(name: &'a str, measured: &'a Value) -> Self {
        let model = measured["model"].as_str().unwrap();
        let dir = folder(&[("m.yaml", model)]);
        let json = stormglass(dir.path(), "run m.yaml --format json", 0).0;
        let run: Value = serde_json::from_str(&json).unwrap();
        let workload = &run["workloads"]["w"];
        let issued = workload["issued"].as_f64().unwrap();
        let attempts = run["calls"]["w->s.e"]["attempts"].as_f64().unwrap();
        let failures = workload["failed"].as_object().unwrap().values();
        let failed: f64 = failures.map(|count| count.as_f64().unwrap()).sum();
        Self {
            name,
            scenario: name.split_once('-').unwrap().1,
            world: model.split_once("\nservices:").unwrap().1,
            attempts: Metric::new(attempts / issued, &measured["attempts"]),
            failed: Metric::new(failed / issued, &measured["failed"]),
        }
    }

    /// Whether both met the same scenario, and this library failed clearly less in the measurement.
    fn really_fails_less_than(&self, other: &Self) -> bool {
        let difference = other.failed.mean() - self.failed.mean();
        let mut repeats = self.failed.repeats.iter();
        (self.scenario, self.world) == (other.scenario, other.world)
            && difference > RELATIVE_TOLERANCE * other.failed.mean()
            && difference >= MIN_FAILED_DIFFERENCE
            && repeats.all(|own| other.failed.repeats.iter().all(|it| own < it))
    }
}

#[test]
fn client_libraries_miss_only_what_they_are_known_to() {
    let measured: BTreeMap<String, Value> = serde_json::from_str(MEASURED).unwrap();
    let cases: Vec<Case> = measured
        .par_iter()
        .map(|(name, case)| Case::simulate(name, case))
        .collect();
    let missed = cases
        .iter()
        .filter(|case| !case.attempts.agrees() || !case.failed.agrees());
    let missed: Vec<&str> = missed.map(|case| case.name).collect();
    assert_eq!(missed, KNOWN_MISSES);

    let mut pairs = 0;
    let mut misordered = Vec::new();
    for better in &cases {
        for worse in cases.iter().filter(|it| better.really_fails_less_than(it)) {
            pairs += 1;
            if better.failed.simulated >= worse.failed.simulated {
                misordered.push([better.name, worse.name]);
            }
        }
    }
    let right = pairs - misordered.len();
    println!("{right} of {pairs} pairs are ordered as measured");
    assert!(misordered.is_empty(), "{misordered:?}");
    assert_eq!(pairs, ORDERED_PAIRS);
}
