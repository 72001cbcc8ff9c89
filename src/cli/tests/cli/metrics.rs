//! `import` of metrics without traces: what it claims, and what it doubts.

use crate::support::{assert_near, folder, stormglass};
use serde_json::Value;
use std::path::Path;

#[test]
fn metrics_get_a_tick_only_with_the_limits_that_the_capacity_rests_on() {
    let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../benches/prediction/photos");
    let dir = folder(&[]);
    for (file, name) in [
        ("metrics/calm.json.gz", "calm.json.gz"),
        ("app/docker-compose.yml", "compose.yml"),
    ] {
        std::fs::copy(from.join(file), dir.path().join(name)).unwrap();
    }
    let has_tick = |files: &str| {
        let (_, page) = stormglass(dir.path(), &format!("import {files}"), 0);
        // The tick for occupancy names what it covers.
        let is_tick = |line: &str| line.starts_with('✓') && !line.contains("against the metrics");
        page.lines()
            .any(|line| is_tick(line) || line.starts_with("· capacity:"))
    };
    assert!(has_tick("calm.json.gz compose.yml") && !has_tick("calm.json.gz"));
}

/// The metrics of a service that takes 200 ms, of which 2 ms are CPU time.
fn waiting_page() -> String {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../import/tests/data/pages/waiting.prom"
    );
    std::fs::read_to_string(path).unwrap()
}

#[test]
fn a_model_without_the_calls_between_its_services_is_doubted() {
    let page = &waiting_page();
    let other = page.replace("\"pay\"", "\"web\"");
    let dir = folder(&[("pay.prom", page), ("web.prom", &other)]);
    let doubts = |files: &str| {
        let (model, page) = stormglass(dir.path(), &format!("import {files}"), 0);
        assert!(page.contains("not validated"), "{page}");
        model.contains("\ndoubts:\n")
    };
    assert!(doubts("pay.prom web.prom") && !doubts("pay.prom"));
}

#[test]
fn a_slow_fault_slows_a_service_that_mostly_waits() {
    let dir = folder(&[("pay.prom", &waiting_page())]);
    stormglass(dir.path(), "import pay.prom --out model.yaml", 0);
    let slow = "run model.yaml --set faults=[{\"at\":0s,\"slow\":{\"service\":pay,\"factor\":4}}]";
    let line = format!("{slow} --as-assumed --format json");
    let run: Value = serde_json::from_str(&stormglass(dir.path(), &line, 0).0).unwrap();
    assert_near(&run["metrics"]["POST_a.latency.mean"]["mean"], 800.0, 0.03);
}
