//! The quick reference stays short, all its models run, and the metrics that it names exist.

use super::is_whole;
use super::pages::{blocks, read, run};
use std::collections::BTreeSet;

const PAGE: &str = "docs/quick-reference.md";

#[test]
fn it_is_short() {
    assert!(read(PAGE).split_whitespace().count() <= 2500);
}

#[test]
fn its_models_run_and_have_its_metrics() {
    let (dir, page, mut metrics) = (tempfile::tempdir().unwrap(), read(PAGE), BTreeSet::new());
    for block in blocks(&page).iter().filter(|block| is_whole(&block.text)) {
        std::fs::write(dir.path().join("m.yaml"), &block.text).unwrap();
        // Only a run with a fault has a time to recover.
        let line = "stormglass run m.yaml --format json --set 'faults=[{at: 20s, for: 1s, latency: {add: 1ms}}]' 2>/dev/null";
        let result: serde_json::Value = serde_json::from_str(&run(dir.path(), line, PAGE)).unwrap();
        for (name, workload) in result["workloads"].as_object().unwrap() {
            assert!(
                workload["availability"]["mean"].as_f64() > Some(0.9),
                "{name} in line {}",
                block.line
            );
        }
        metrics.extend(result["metrics"].as_object().unwrap().keys().cloned());
    }
    for row in page.lines().filter(|line| line.starts_with("| a ")) {
        let names = Vec::from_iter(row.split('`').skip(1).step_by(2));
        let owner = names[0].split('.').next().unwrap();
        for name in names {
            assert!(
                metrics
                    .iter()
                    .any(|known| known.starts_with(owner) && known.ends_with(name)),
                "{name}"
            );
        }
    }
}
