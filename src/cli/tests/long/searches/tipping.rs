//! The list of `weakest`: what triggers cost beyond themselves, and ordinary operations.

use crate::support::{ask, assert_near};
use serde_json::{Value, json};

/// Nothing tells callers that one of two instances is gone.
const PAIR: &str = "\
slo: {availability: 99%}
services:
  api: {instances: 2, balancer: round_robin, endpoints: {get: [compute: 1ms]}}
workloads:
  users: {target: api.get, arrivals: {deterministic: {rate: 20/s}}}
";

fn weakest(model: &str, kinds: &str) -> Value {
    ask(
        model,
        "weakest",
        &format!("--max-faults  1  --kinds  {kinds}"),
        0,
    )
}

fn points(found: &Value) -> &[Value] {
    found["tipping"]["points"].as_array().unwrap()
}

fn point<'a>(found: &'a Value, name: &str) -> &'a Value {
    points(found)
        .iter()
        .find(|point| point["name"] == name)
        .unwrap_or_else(|| panic!("{:#}", found["tipping"]))
}

#[test]
fn a_lost_instance_must_cost_its_share_until_it_can_be_noticed() {
    let found = weakest(PAIR, "refusing");
    let longest = found["tipping"]["longest_s"].as_f64().unwrap();
    let excess = [1.0, 3.0, 9.0].map(|smaller| 0.5 * (longest / smaller - 10.0).max(0.0));
    assert_eq!(points(&found).len(), 1);
    assert_near(
        &point(&found, "api-1 is down")["excess_s"],
        excess.iter().sum::<f64>() / 3.0,
        0.05,
    );
    assert_eq!(points(&found)[0]["location"], "m.yaml:3");
    assert!(found["single_points"].is_null() && found["as_written"].is_null());
}

#[test]
fn the_only_instance_is_a_single_point_of_failure_and_no_tipping_point() {
    let found = weakest(
        &PAIR.replace("instances: 2", "instances: 1"),
        "refusing,paused,failing,restart",
    );
    assert!(points(&found).is_empty(), "{:#}", found["tipping"]);
    assert_eq!(found["single_points"], json!(["api"]));
}

#[test]
fn a_rollout_and_a_scale_down_kill_requests_that_outlast_the_grace_period() {
    let model = PAIR.replace("compute: 1ms", "wait: 6s").replace("instances: 2,", "instances: 2, workers: 400, shutdown: {grace: 2s}, autoscale: {min: 2, max: 4, utilization: 50%, cooldown: 30s},");
    let found = weakest(&model, "restart");
    // Two of four instances stop, and the requests of their last 4 s need longer than 2 s.
    assert_near(&point(&found, "api scales down")["lost"], 10.0 * 4.0, 0.1);
    assert_eq!(
        point(&found, "api is rolled out")["setting"]["path"],
        "services.api.shutdown.grace"
    );
    assert!(
        points(&weakest(
            &model.replace("grace: 2s", "grace: 7s"),
            "restart"
        ))
        .is_empty()
    );
}

#[test]
fn a_batch_grows_until_it_holds_up_others() {
    let model = PAIR.replace("99%", "99%, workloads: {users: {latency: {p99: 4s}}}")
        + "  import: {target: api.get, batch: {size: 600, at: 20s}}";
    let found = weakest(&model.replace("1ms", "10ms"), "own,failing");
    // It is 3 s of work, and the wait then falls by 0.9 s a second. A fifth of 10 s is late from a wait of 5.8 s on.
    assert_near(
        &point(&found, "the batch of import grows")["factor"],
        5.8 / 3.0,
        0.1,
    );
}

#[test]
fn traffic_grows_to_what_the_autoscaler_is_meant_for() {
    let found = weakest(include_str!("weak/growing_pools.yaml"), "surge");
    let grows = point(&found, "traffic grows");
    // 15 cores at 50 % serve 47 requests a second, and their 15 pools of 20 take 300 connections.
    assert_near(&grows["fix"]["holds_at"], 47.0 / 5.0, 0.05);
    let connections = &grows["fix"]["settings"]["services.db.connections.max"];
    assert!(connections.as_u64() >= Some(300), "{grows}");
    assert_eq!(grows["setting"]["location"], "m.yaml:14");
}

#[test]
fn callers_do_not_follow_a_primary_that_stays_away() {
    let found = weakest(include_str!("weak/lost_primary.yaml"), "failover");
    assert_eq!(points(&found)[0]["effect"], "no_recovery");
    assert_eq!(
        points(&found)[0]["setting"]["key"],
        "balancer.per_connection.close_on_timeout"
    );
}

#[test]
fn a_gap_in_the_network_holds_workers_only_until_tcp_resends() {
    let found = weakest(include_str!("weak/shared_workers.yaml"), "silent");
    let gap = point(&found, "backend is cut off");
    assert_eq!(
        (&gap["effect"], &gap["workload"]),
        (&json!("spreads"), &json!("logins"))
    );
    // Ten calls a second take 16 workers in 1.6 s.
    assert!(gap["duration_s"].as_f64() > Some(1.6));
}

#[test]
fn a_short_crash_uses_up_all_deliveries() {
    let found = weakest(include_str!("cures/few_deliveries.yaml"), "refusing");
    assert_eq!(points(&found)[0]["effect"], "loses_messages");
    assert_eq!(
        points(&found)[0]["setting"]["path"],
        "queues.work.redelivery"
    );
}

#[test]
fn a_model_that_already_fails_has_its_diagnosis() {
    for share in [0.1, 0.9] {
        let found = weakest(
            &PAIR.replace("compute: 1ms", &format!("fail: {share}")),
            "surge",
        );
        assert_near(
            &found["as_written"]["objective"]["value"],
            1.0 - share,
            0.25,
        );
        assert_eq!(found["as_written"]["location"], "m.yaml:3");
    }
}

/// A longer start-up would only move the rollout out of the run.
#[test]
fn cold_instances_get_a_slow_start_and_what_it_leaves_is_measured() {
    let model = "
run: {duration: 6m, warmup: 10s}
slo: {availability: 99.5%}
policies: {rpc: [{timeout: 1s}]}
services:
  back:
    instances: 4
    workers: 200
    cores: 1
    startup: 15s
    warm_up: {for: 60s, slow: 5}
    endpoints: {get: [{compute: {lognormal: {mean: 35ms, cv: 0.5}}}]}
workloads:
  users: {target: back.get, policy: rpc, arrivals: {poisson: {rate: 40/s}}}";
    let found = weakest(model, "restart");
    let point = &points(&found)[0];
    let settings = point["fix"]["settings"].to_string();
    assert!(
        settings.contains("slow_start") && !settings.contains("startup"),
        "{point:#}"
    );
    let [before, after] =
        ["avoidable", "avoidable_with_fix"].map(|key| point[key].as_u64().unwrap());
    assert!(before == point["lost"] && 10 * after < before, "{point:#}");
}
