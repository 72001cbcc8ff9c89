//! An import of Grafana's QuickPizza against the failures that five settings really had (`benches/prediction/quickpizza`).

use crate::support::{files_below, folder, stormglass, table};
use itertools::{Itertools, iproduct};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

const SETTINGS: [&str; 5] = ["shipped", "eager", "short", "backoff", "long"];
const SCENARIOS: [&str; 7] = [
    "calm", "errors", "tail", "slow_db", "pause", "crash", "surge",
];
/// In points of failures: the least difference that counts in the measurement, and in the model.
const MIN_REAL_GAP: f64 = 2.0;
const MIN_MODEL_GAP: f64 = 0.5;

type Files = BTreeMap<String, Vec<u8>>;

fn imported(files: &Files) -> String {
    let is_input = |name: &str| !matches!(name, "measured.json" | "experiment.yaml");
    let inputs = files.iter().filter(|(name, _)| is_input(name));
    let mut contents = Vec::from_iter(inputs.map(|(name, bytes)| (name, &bytes[..])));
    let sources = contents.iter_mut().map(|(name, content)| import::Source {
        name: name.to_string(),
        content,
        found: false,
    });
    let options = import::Options {
        name: "shipped".into(),
        rate: Some(9.18),
        ..import::Options::default()
    };
    import::import(sources.collect(), &options)
        .imported
        .unwrap()
        .model
}

/// Adds what only the code shows: the timeouts, and the places at which errors and delays are injected.
fn with_experiment(model: &str, experiment: &str) -> String {
    let lines = model.lines().map(|line| {
        let step = line.trim_start_matches([' ', '-']);
        if step.starts_with("{call: catalog.") || step.starts_with("{call: copy.") {
            line.replacen('}', ", policy: client}", 1)
        } else if step.starts_with("GET_api_ingredients") && step.ends_with(':') {
            format!("{line}\n        - fail: 0%\n        - wait: 0s")
        } else if step.starts_with("arrivals:") {
            "    arrivals: {poisson: {rate: 10/s}}\n    policy: user".to_owned()
        } else {
            line.to_owned()
        }
    });
    format!("{}\n{experiment}", lines.format("\n"))
}

/// Whether a setting failed less than another in each repeat, and on average by two points and two binomial standard errors.
fn is_better(runs: &[Value], scenario: &str, pair: [&str; 2]) -> bool {
    let [own, other] = pair.map(|setting| {
        let own = runs
            .iter()
            .filter(|it| it["scenario"] == scenario && it["setting"] == setting);
        let repeats = own.sorted_by_key(|it| it["repeat"].as_u64());
        Vec::from_iter(repeats.map(|it| ["fails", "requests"].map(|key| it[key].as_f64().unwrap())))
    });
    let mean = |all: &[[f64; 2]]| all.iter().map(|it| it[0]).sum::<f64>() / all.len() as f64;
    let variance = |all: &[[f64; 2]]| {
        mean(all) * (100.0 - mean(all)) / all.iter().map(|it| it[1]).sum::<f64>()
    };
    let error = (variance(&own) + variance(&other)).sqrt();
    own.iter().zip(&other).all(|(own, other)| own[0] < other[0])
        && mean(&other) - mean(&own) >= MIN_REAL_GAP.max(2.0 * error)
}

#[test]
fn the_plain_import_orders_the_settings_as_they_were_measured() {
    let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../benches/prediction/quickpizza");
    let files = files_below(&from);
    let experiment = str::from_utf8(&files["experiment.yaml"]).unwrap();
    let dir = folder(&[(
        "shipped.yaml",
        &with_experiment(&imported(&files), experiment),
    )]);
    let settings = SETTINGS[1..].iter().map(|it| format!("--setting {it}"));
    let names = settings
        .chain(SCENARIOS[1..].iter().map(|it| format!("--scenario {it}")))
        .join(" ");
    let times = "--set run.duration=30s --set run.warmup=2s --replications 10";
    stormglass(
        dir.path(),
        &format!("compare shipped.yaml {names} {times} --as-assumed --out out"),
        0,
    );

    let mut rows = table(&dir, "out/scenarios.csv");
    rows.retain(|row| row["metric"].ends_with(".availability"));
    let fails = |scenario: &str, setting: &str| {
        let scenario = scenario.replace("calm", "no fault");
        let row = rows
            .iter()
            .find(|it| it["scenario"] == scenario && it["setting"] == setting);
        100.0 * (1.0 - row.unwrap()["mean"].parse::<f64>().unwrap())
    };
    let measured: Value = serde_json::from_slice(&files["measured.json"]).unwrap();
    let runs = measured["runs"].as_array().unwrap();
    let pairs = iproduct!(SCENARIOS, SETTINGS, SETTINGS);
    let pairs = pairs.filter(|(scenario, own, other)| is_better(runs, scenario, [own, other]));
    let (right, wrong): (Vec<_>, Vec<_>) = pairs.partition(|(scenario, own, other)| {
        fails(scenario, other) - fails(scenario, own) >= MIN_MODEL_GAP
    });
    assert_eq!(right.len() + wrong.len(), 37);
    assert!(right.len() >= 35, "{wrong:?}");
    let mut first = rows
        .iter()
        .filter(|it| it["rank"] == "1")
        .map(|it| &it["setting"]);
    assert!(first.any(|it| it == "eager"), "{rows:?}");
}
