//! `stormglass size`: what it says, writes and refuses.

use crate::fixtures::size::{EVEN, size};
use crate::support::{assert_fits_80_columns, folder, names, stormglass};
use serde_json::json;
use std::fs;

/// Everything is answered in time even if all calls of `ads` fall back; it needs 3 instances to answer them.
#[test]
fn a_fallback_does_not_hide_a_starved_service() {
    let model = "
run: {duration: 20s, warmup: 2s}
slo: {availability: 99%}
policies: {optional: [{fallback: {}}, {timeout: 100ms}]}
services:
  web: {external: true, workers: 100, endpoints: {get: [{call: ads.get, policy: optional}]}}
  ads: {balancer: round_robin, endpoints: {get: [{compute: 50ms}]}}
workloads: {users: {target: web.get, arrivals: {deterministic: {rate: 10/s}}}}
";
    let found = size(model, "--load 5x");
    assert_eq!(found["settings"], json!({"services.ads.instances": 3}));
}

/// 30 requests a second keep 1.5 workers busy.
#[test]
fn a_threshold_is_a_value_that_the_model_allows() {
    let workers = "workers: {assumed: 4, between: [1, 8]}\n    balancer";
    let found = size(&EVEN.replace("balancer", workers), "--load 30/s");
    assert_eq!(found["depends"][0]["below"], "2");
}

#[test]
fn the_folder_has_a_patch_and_a_report() {
    let dir = folder(&[("m.yaml", EVEN)]);
    let (page, _) = stormglass(dir.path(), "size m.yaml --out out", 0);
    assert_fits_80_columns(&page);
    assert!(page.contains("3 instances (baseline 1)"), "{page}");
    assert!(page.contains("with 2: users p99"), "{page}");
    assert!(page.contains("--set services.api.instances=3"), "{page}");
    let out = dir.path().join("out");
    let patch = fs::read_to_string(out.join("model.patch")).unwrap();
    let edit = "   api:                # the only service\n+    instances: 3\n     balancer";
    assert!(patch.contains(edit), "{patch}");
    stormglass(dir.path(), "report out", 0);
    let report = fs::read_to_string(out.join("report.html")).unwrap();
    assert!(report.contains("3 instances (baseline 1)"));
    assert!(names(&out).contains(&"size.svg".to_owned()));
}

#[test]
fn what_cannot_be_sized_is_refused() {
    let dir = folder(&[("m.yaml", EVEN)]);
    for (options, part) in [
        ("--vary services.api.wrokers", "workers"),
        ("--vary services.api.balancer", "not a number"),
        ("--survive rack", "`node`"),
    ] {
        let (_, error) = stormglass(dir.path(), &format!("size m.yaml {options}"), 2);
        assert!(error.contains(part), "{error}");
    }
}
