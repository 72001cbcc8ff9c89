//! Whole searches: failing models get a fix that works. Single candidates are tested in `study/tests/incidents`.
//! The models in `cures/` mislead a rule of thumb.

use crate::fixtures::cures::HEALTHY;
use crate::support::{ask, assert_near};
use serde_json::{Value, json};

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("cures/", $name, ".yaml"))
    };
}

const BATCH: &str = include_str!("../../cli/cures/batch.yaml");

/// The settings of the first cure, which must meet all objectives on another seed.
fn cured(model: &str, changes: &str) -> Value {
    let found = ask(model, "explain", changes, 0);
    assert_eq!(found["search"]["outcome"], "found", "{:#}", found["cures"]);
    let settings = &found["cures"][0]["settings"];
    let mut args = format!("{changes}  --seed  77  --replications  4");
    for (path, value) in settings.as_object().unwrap() {
        args += &format!(
            "  --set  {path}={}",
            value.as_str().map_or(value.to_string(), str::to_owned)
        );
    }
    let run = ask(model, "run", &args, 0);
    let is_met = |it: &Value| it["met"] == true;
    assert!(
        run["slo"].as_array().unwrap().iter().all(is_met),
        "{settings}"
    );
    settings.clone()
}

fn paths(settings: &Value) -> Vec<&str> {
    settings
        .as_object()
        .unwrap()
        .keys()
        .map(String::as_str)
        .collect()
}

#[test]
fn a_setting_that_breaks_a_healthy_model_is_found() {
    for (path, value) in [
        ("policies.query.timeout", "50ms"),
        ("services.api.pools.db.size", "2"),
    ] {
        assert_eq!(
            paths(&cured(HEALTHY, &format!("--set  {path}={value}"))),
            [path]
        );
    }
}

#[test]
fn two_settings_are_changed_if_neither_is_enough() {
    let both = "--set  services.api.workers=2  --set  services.db.workers=2";
    let settings = cured(HEALTHY, both);
    let services = Vec::from_iter(
        paths(&settings)
            .into_iter()
            .filter_map(|it| it.split('.').nth(1)),
    );
    assert_eq!(services, ["api", "db"]);
}

/// A pool of one is a lock, and the vendor is not ours.
#[test]
fn no_cure_widens_a_lock_or_changes_a_third_party() {
    let found = ask(
        HEALTHY,
        "explain",
        "--set  services.api.pools.db.size=1  --set  services.db.external=true",
        0,
    );
    // More instances of `api` would each have a lock of their own.
    let all = found["cures"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|cure| paths(&cure["settings"]));
    for path in all {
        assert!(
            !path.starts_with("services.db")
                && !path.ends_with(".size")
                && !path.ends_with(".instances"),
            "{path}"
        );
    }
    assert_ne!(found["search"]["outcome"], "found");
}

#[test]
fn what_is_free_comes_before_hardware() {
    assert_eq!(
        paths(&cured(BATCH, "--set  run.duration=6m")),
        ["workloads.clocks.batch.jitter"]
    );
    let cures = &ask(model!("herd"), "explain", "", 0)["cures"];
    let is_free = |it: &Value| {
        it["holds"] == true && it["price"]["cores"] == 0.0 && it["price"]["instances"] == 0
    };
    assert!(
        cures.as_array().unwrap()[..2].iter().all(is_free),
        "{cures}"
    );
    assert!(
        cures.to_string().contains("services.hub.admission"),
        "{cures}"
    );
}

#[test]
fn a_timeout_is_shortened_so_that_a_fallback_works() {
    let settings = cured(model!("fallback"), "");
    assert_eq!(paths(&settings), ["policies.soft.timeout"]);
    assert!(
        settings["policies.soft.timeout"]
            .as_str()
            .unwrap()
            .ends_with("ms")
    );
}

#[test]
fn a_bottleneck_is_named_although_workers_are_idle() {
    let capacity = ask(model!("quota"), "capacity", "", 0);
    let found = &capacity["cases"][0]["bottleneck"];
    assert_eq!(
        (&found["service"], &found["limit"]),
        (&json!("vendor"), &json!("rate_limit"))
    );
    let size = ask(BATCH, "size", "", 0);
    assert_eq!(size["today"]["bottleneck"]["limit"], "bursts");
}

#[test]
fn size_does_not_dilute_a_lost_instance() {
    let remedy = &ask(model!("dilution"), "size", "--survive  instance", 0)["remedy"];
    assert_eq!(remedy["values"], json!(["2", "2"]));
    assert!(
        remedy["settings"]["services.db.discovery"]
            .as_str()
            .unwrap()
            .contains("health_check")
    );
}

/// 30 messages of 150 ms a second need 4.5 partitions.
#[test]
fn size_adds_partitions() {
    let remedy = &ask(model!("partitions"), "size", "--set  run.duration=80s", 0)["remedy"];
    assert_eq!(remedy["helps"], true);
    assert!(remedy["settings"]["queues.events.partitions"].as_u64() >= Some(5));
}

#[test]
fn size_adds_a_zone_for_a_majority() {
    let size = ask(
        model!("quorum"),
        "size",
        "--survive  zone  --set  run.duration=15s  --set  slo.availability=98%",
        0,
    );
    assert_eq!(size["today"]["no_majority"], json!(["etcd"]));
    assert_eq!(size["remedy"]["changes"], json!(["use three zones"]));
}

#[test]
fn capacity_names_the_limit_that_utilization_does_not_show() {
    let paced = "--set  policies.query=[{rate_limit: {token_bucket: {rate: 50/s, burst: 50}}}]";
    let case = &ask(HEALTHY, "capacity", paced, 0)["cases"][0];
    assert_near(&case["capacity"], 50.0, 0.1);
    assert_eq!(
        paths(&case["bottleneck"]["relief"]["settings"]),
        ["policies.query.rate_limit.token_bucket.rate"]
    );
}

#[test]
fn four_equal_bottlenecks_in_a_row_are_all_widened() {
    let model = "\
run: {duration: 10s}
slo: {availability: 99%, latency: {p90: 200ms}}
services:
  a:
    workers: 2
    pools: {p: {size: 2, shared: true}, q: {size: 2, shared: true}, r: {size: 2, shared: true}}
    endpoints: {e: [{hold: p, steps: [{hold: q, steps: [{hold: r, steps: [wait: 100ms]}]}]}]}
workloads: {u: {target: a.e, arrivals: {deterministic: {rate: 30/s}}}}
";
    let fix = cured(model, "");
    let mut widened = paths(&fix);
    // More workers share today's cores.
    widened.retain(|path| *path != "services.a.cores");
    assert_eq!((widened.len(), &fix["services.a.cores"]), (4, &json!(2)));
}
