//! From traces to answers, without an edit: `import`, then questions whose answers were measured on the real system
//! (`benches/prediction`).

use crate::support::{files_below, folder, stormglass};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::LazyLock;
use tempfile::TempDir;

/// A folder with `model.yaml`, imported from the calm traces of a system; and what `import` has printed.
fn imported(system: &str, rate: &str) -> (TempDir, String) {
    let dir = folder(&[]);
    let from = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../benches/prediction")
        .join(system);
    for file in [
        "traces/calm.json.gz",
        "app/docker-compose.yml",
        "app/default.conf",
    ] {
        let source = from.join(file);
        if source.exists() {
            std::fs::copy(&source, dir.path().join(source.file_name().unwrap())).unwrap();
        }
    }
    let (page, _) = stormglass(
        dir.path(),
        &format!("import . --rate {rate} --out model.yaml"),
        0,
    );
    (dir, page)
}

/// The same for the shop, which is imported once for all tests.
pub(crate) fn imported_shop() -> (TempDir, String) {
    static SHOP: LazyLock<(BTreeMap<String, Vec<u8>>, String)> = LazyLock::new(|| {
        let (dir, page) = imported("shop", "10/s");
        (files_below(dir.path()), page)
    });
    let (dir, (files, page)) = (folder(&[]), &*SHOP);
    for (name, bytes) in files {
        std::fs::write(dir.path().join(name), bytes).unwrap();
    }
    (dir, page.clone())
}

fn json(dir: &TempDir, line: &str) -> Value {
    serde_json::from_str(
        &stormglass(dir.path(), &format!("{line} --as-assumed --format json"), 0).0,
    )
    .unwrap()
}

fn mean(run: &Value, metric: &str) -> f64 {
    run["metrics"][metric]["mean"].as_f64().unwrap()
}

#[test]
fn the_shop_collapses_where_it_did() {
    let (dir, page) = imported_shop();
    assert!(page.contains("✓ latency against the traces"), "{page}");
    assert!(
        page.ends_with("next: stormglass run model.yaml --load 3x\n"),
        "{page}"
    );
    // Measured at 24/s: a p95 of 265 ms. At 46/s, 5.5 % were available.
    let p95 = mean(
        &json(&dir, "run model.yaml --load 24/s --duration 10m"),
        "GET_product_id.latency.p95",
    );
    assert!((p95 / 265.0 - 1.0).abs() < 0.15, "{p95}");
    let collapsed = json(&dir, "run model.yaml --load 46/s");
    assert!(mean(&collapsed, "GET_product_id.availability") < 0.2);
    // With the database four times slower for 20 s, 23.5 % were available, and 95 % without the retry.
    let slow = "run model.yaml --load 24/s --duration 50s --warmup 10s --replications 8 \
                --set faults=[{\"at\":10s,\"for\":20s,\"slow\":{\"service\":postgres,\"factor\":4}}]";
    let available = |line: &str| mean(&json(&dir, line), "GET_product_id.availability");
    assert!(available(slow) < 0.5);
    assert!(
        available(&format!(
            "{slow} --set policies.to-catalog.retry.attempts=1"
        )) > 0.85
    );
}

/// The real shop served 24/s, and collapsed at 46/s.
#[test]
fn capacity_size_and_review_agree_on_the_shop() {
    let (dir, _) = imported_shop();
    let capacity = json(&dir, "capacity model.yaml --points 0");
    let review = json(&dir, "review model.yaml --load 46/s --effort 0.1");
    for case in [&capacity, &review["headroom"]["capacity"]].map(|found| &found["cases"][0]) {
        assert!(
            (24.0..46.0).contains(&case["capacity"].as_f64().unwrap()),
            "{case}"
        );
        assert_eq!(case["bottleneck"]["service"], "catalog");
    }
    // Without a growth rate, a review sizes for 50 % more. No other recommendation may undo that.
    let sized = json(&dir, "size model.yaml --load 69/s");
    let path = "services.catalog.instances";
    assert_eq!(review["settings"][path], sized["settings"][path]);
    assert!(review["together"]["capacity"].as_f64() > Some(0.95 * 69.0));
}

#[test]
fn an_event_loop_behind_a_proxy_collapses_where_it_did() {
    let (dir, _) = imported("quotes", "10/s");
    // Measured: all were available at 30/s, and 0.5 % at 58/s, by nginx's timeout.
    let available = |load: &str| {
        mean(
            &json(&dir, &format!("run model.yaml --load {load}")),
            "GET_policies_id.availability",
        )
    };
    assert!(available("30/s") > 0.98 && available("58/s") < 0.1);
}

#[test]
fn a_model_that_fails_where_the_traces_do_not_is_not_valid() {
    let (dir, _) = imported_shop();
    let line = "validate model.yaml --against calm.json.gz --set faults=[{\"at\":0s,\"errors\":{\"service\":reviews,\"ratio\":0.24}}]";
    let (page, _) = stormglass(dir.path(), line, 1);
    assert!(
        page.lines()
            .any(|line| line.contains("product_id availability") && line.contains('✗')),
        "{page}"
    );
}

/// Calm traces seldom show that the requests of Express wait for each other.
#[test]
fn an_event_loop_on_a_shared_core_computes_for_one_request_at_a_time() {
    let (dir, _) = imported("forum", "7.9/s");
    let model = std::fs::read_to_string(dir.path().join("model.yaml")).unwrap();
    assert!(
        model.contains("workers: 1  # default: an event loop"),
        "{model}"
    );
}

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
    let found = mean(&json(&dir, slow), "POST_a.latency.mean");
    assert!((found / 800.0 - 1.0).abs() < 0.03, "{found}");
}
