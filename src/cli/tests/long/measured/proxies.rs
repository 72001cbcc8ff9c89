//! Imported configurations of HAProxy and nginx are as available as the real programs were with them.
//!
//! `benches/servers/proxies.py` measured these. With `--nocapture`, the test prints the table of the docs.

use crate::support::{folder, stormglass};
use std::sync::LazyLock;

/// A file of the measurements.
fn bench(name: &str) -> String {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../benches/servers");
    std::fs::read_to_string(folder.join(name)).unwrap()
}

static CONFIGURATIONS: LazyLock<String> = LazyLock::new(|| bench("proxies.conf"));
static MEASURED: LazyLock<String> = LazyLock::new(|| bench("proxies.csv"));

const FAULTS: [(&str, &str); 3] = [
    ("dead", "crash: {instance: app-1}"),
    ("slow", "slow: {instance: app-1, factor: 20}"),
    ("failing", "errors: {instance: app-1, ratio: 100%}"),
];

/// The mean of the repeats, in per cent.
fn measured(name: &str, fault: &str) -> f64 {
    let figure = format!("\"{name}, {fault}: availability\",");
    let values = MEASURED.lines().filter_map(|line| line.split_once(&figure));
    let values: Vec<f64> = values.map(|(_, value)| value.parse().unwrap()).collect();
    100.0 * values.iter().sum::<f64>() / values.len() as f64
}

#[test]
fn availability_is_within_five_points_of_the_real_proxies() {
    let mut misses = Vec::new();
    for configuration in CONFIGURATIONS.split("\n### ").skip(1) {
        let (name, text) = configuration.split_once('\n').unwrap();
        let program = name.split(',').next().unwrap();
        let file = format!("{program}.conf");
        let dir = folder(&[(&file, text)]);
        stormglass(dir.path(), &["import", &file, "--out", "model.yaml"], 0);
        let path = dir.path().join("model.yaml");
        let model = std::fs::read_to_string(&path).unwrap();
        let with_users = model.replace("\npolicies:\n", "\npolicies:\n  users: [timeout: 5s]\n");
        std::fs::write(path, with_users).unwrap();
        let mut row = format!("| {name} |");
        for (fault, effect) in FAULTS {
            // What no configuration of a proxy says: its servers, its clients and the fault.
            let sets = [
                "run={duration: 40s, warmup: 0s, replications: 4}",
                "services.app.workers=4",
                "services.app.endpoints={request: [compute: {lognormal: {mean: 100ms, cv: 0.5}}]}",
                &format!(
                    "workloads={{users: {{target: {program}.request, policy: users, arrivals: {{poisson: {{rate: 20/s}}}}}}}}"
                ),
                &format!("faults=[{{at: 0s, {effect}}}]"),
            ];
            let mut arguments = vec!["run", "model.yaml", "--format", "json"];
            arguments.extend(sets.iter().flat_map(|set| ["--set", *set]));
            let (json, _) = stormglass(dir.path(), &arguments, 0);
            let json: serde_json::Value = serde_json::from_str(&json).unwrap();
            let predicted = 100.0
                * json
                    .pointer("/workloads/users/availability/mean")
                    .unwrap()
                    .as_f64()
                    .unwrap();
            let real = measured(name, fault);
            row += &format!(" {real:.1} | {predicted:.1} |");
            if (predicted - real).abs() > 5.0 || real.is_nan() {
                misses.push(format!("{name}, {fault}: {predicted:.1} for {real:.1}"));
            }
        }
        println!("{row}");
    }
    assert!(misses.is_empty(), "{misses:#?}");
}
