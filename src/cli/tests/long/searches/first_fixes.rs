//! Small incidents whose right fix is known: which key decides, what comes first, and the price that its row shows.

use crate::support::ask;
use serde_json::{Value, json};

fn explain(model: &str) -> Value {
    ask(model, "explain", "", 0)
}

/// The deciding setting is that key, and its place is the line that has `text`.
fn assert_decides(model: &str, path: &str, text: &str) -> Value {
    let found = explain(model);
    let deciding = &found["diagnosis"]["incidents"][0]["limits"][0];
    assert_eq!(deciding["path"], path);
    let line = model.lines().position(|it| it.contains(text)).unwrap() + 1;
    let place = deciding["location"].as_str().unwrap();
    assert!(place.ends_with(&format!(":{line}")), "{place}");
    found
}

#[test]
fn a_pre_vote_comes_before_hasty_elections() {
    let path = "services.ledger.replication.pre_vote";
    let found = assert_decides(
        include_str!("first_fixes/returning_member.yaml"),
        path,
        "replication:",
    );
    assert_eq!(found["cures"][0]["settings"], json!({path: "true"}));
}

#[test]
fn reads_from_followers_come_before_a_long_backoff() {
    let path = "services.flags.replication.reads";
    let found = assert_decides(
        include_str!("first_fixes/leader_reads.yaml"),
        path,
        "replication:",
    );
    assert_eq!(found["cures"][0]["settings"], json!({path: "any"}));
    let decision = &found["search"]["table"]["consequences"];
    let names = Vec::from_iter(
        decision["settings"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| &it["name"]),
    );
    assert_eq!(names[0], "fix 1");
    assert_eq!(
        names[decision["baseline"].as_u64().unwrap() as usize],
        "no change"
    );
}

#[test]
fn the_deciding_setting_may_be_one_that_is_not_written() {
    let model = include_str!("first_fixes/same_instance.yaml");
    assert_decides(model, "policies.again.retry.another", "retry:");
}

#[test]
fn the_autoscaler_decides_after_a_silence() {
    let model = include_str!("first_fixes/scale_in.yaml");
    assert_decides(model, "services.tiles.autoscale.cooldown", "autoscale:");
}

#[test]
fn the_trial_calls_of_a_breaker_decide_its_slow_calls() {
    let model = include_str!("first_fixes/trial_calls.yaml");
    assert_decides(
        model,
        "policies.rates.circuit_breaker.half_open_calls",
        "circuit_breaker:",
    );
}

#[test]
fn opposite_lock_orders_get_the_same_order() {
    let fix = &explain(include_str!("first_fixes/lock_order.yaml"))["search"]["reworks"][0];
    let paths = Vec::from_iter(fix["settings"].as_object().unwrap().keys());
    assert!(
        matches!(paths[..], [path] if path.ends_with(".participants")),
        "{paths:?}"
    );
    for figure in fix["figures"].as_array().unwrap() {
        assert_eq!(figure["after"]["mean"], 1.0);
    }
}

#[test]
fn a_delivery_limit_counts_the_rejections_that_it_is_for() {
    let fix = &explain(include_str!("first_fixes/poison.yaml"))["cures"][0];
    assert_eq!(fix["settings"]["queues.labels.count_rejected"], "true");
}

#[test]
fn a_job_is_named_as_the_holder_of_a_pool() {
    let found = ask(
        include_str!("first_fixes/job.yaml"),
        "explain",
        "--no-fixes",
        0,
    );
    assert_eq!(
        found["diagnosis"]["incidents"][0]["root_causes"][0]["holder"],
        "stock.recount"
    );
}

/// An outage of 3 s in 110 s fails 27 times as many requests as the SLO allows, in every run.
#[test]
fn a_fix_that_misses_in_every_run_is_not_unclear() {
    let found = ask(
        include_str!("first_fixes/standby.yaml"),
        "explain",
        "--scenario  dies  --with  quick: services.db.replication.promotion=3s",
        0,
    );
    let mut fixes = found["cures"].as_array().unwrap().iter();
    let result = &fixes.find(|fix| fix["name"] == "quick").unwrap()["results"][0]["slos"][0];
    let value = result["value"]["mean"].as_f64().unwrap();
    assert!((value - 107.0 / 110.0).abs() < 0.005, "{value}");
    assert_eq!(result["verdict"], "missed");
}

/// Whatever cuts the slow 1 % off fails them.
#[test]
fn each_fix_that_fails_requests_shows_it() {
    let found = explain(include_str!("first_fixes/slow_tail.yaml"));
    let lists = [&found["cures"], &found["search"]["reworks"]];
    let fixes = Vec::from_iter(lists.iter().flat_map(|it| it.as_array().unwrap()));
    assert!(!fixes.is_empty());
    for fix in fixes {
        assert_eq!(fix["drawbacks"].as_array().unwrap().len(), 1, "{fix}");
    }
}

/// Patroni allows a longer `retry_timeout` only with a longer `ttl`.
#[test]
fn times_that_depend_on_each_other_move_in_step() {
    let fix = &explain(include_str!("first_fixes/lost_voters.yaml"))["cures"][0];
    assert_eq!(fix["holds"], true);
    for key in ["retry_timeout", "ttl"] {
        assert!(
            fix["settings"][format!("services.db.replication.{key}")].is_string(),
            "{fix}"
        );
    }
}

#[test]
fn a_retry_gets_the_one_kind_of_failure_that_it_lacks() {
    let model = "
run: {duration: 1m}
slo: {availability: 99%}
policies: {again: [{retry: {attempts: 3, retry_on: [timeout]}}]}
services:
  web: {workers: 20, endpoints: {get: [{call: db.get, policy: again}]}}
  db: {external: true, workers: 20, endpoint_kinds: {get: read}, endpoints: {get: [{fail: 5%}]}}
workloads: {u: {target: web.get, arrivals: {poisson: {rate: 50/s}}}}";
    let found = assert_decides(model, "policies.again.retry.retry_on", "retry_on");
    let deciding = &found["diagnosis"]["incidents"][0]["limits"][0];
    assert_eq!(deciding["rerun"]["value"], "[timeout, error]");
}
