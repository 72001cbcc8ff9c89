//! An import of Grafana's QuickPizza against the failures that five settings really had (`benches/prediction/quickpizza`).

use super::pairs::Pairs;
use crate::support::{files_below, folder, stormglass};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::path::Path;

const SETTINGS: [&str; 5] = ["shipped", "eager", "short", "backoff", "long"];
const SCENARIOS: [&str; 7] = [
    "calm", "errors", "tail", "slow_db", "pause", "crash", "surge",
];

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

    let pairs = Pairs::of(&dir, &files["measured.json"]);
    assert_eq!(pairs.right.len() + pairs.wrong.len(), 37);
    assert!(pairs.right.len() >= 35, "{pairs:?}");
    assert!(pairs.first.contains(&"eager".to_owned()), "{pairs:?}");
}
