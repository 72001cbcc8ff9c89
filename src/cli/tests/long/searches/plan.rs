//! The plan of `stormglass review`: its purchases, their dates, and the demand that they are for.

use crate::fixtures::plan::{SHOP, purchases};
use crate::support::{NO_RANKING, ask, assert_near};
use serde_json::{Value, json};

fn review(model: &str, args: &str) -> Value {
    ask(
        model,
        "review",
        &format!("--start  2030-01  --effort  0.02  {NO_RANKING}  {args}"),
        0,
    )
}

/// With its reserve, the demand is 16.8 × 1.08^n. It passes 20 in month 3, 30 in month 8, and 40 in month 12.
#[test]
fn each_purchase_has_the_month_in_which_its_resource_runs_out() {
    let found = review(SHOP, "--growth  8%/month");
    assert_eq!(
        purchases(&found),
        json!([
            [3, null, "web", 4.0, 10.0],
            [8, null, "web", 5.0, 10.0],
            [12, null, "db", 4.0, 100.0],
            [12, null, "web", 6.0, 10.0]
        ])
    );
    let timeline = &found["timeline"];
    assert_eq!(
        [2, 3, 12].map(|month| &timeline["months"][month]["cost"]),
        [130.0, 140.0, 260.0]
    );
    assert_eq!(
        timeline["steps"][1]["settings"],
        json!({"services.web.instances": 5})
    );
    assert_eq!(found["together"]["cost"], 130.0);
    // The plan leaves the database alone, so the loss of an instance is still an outage.
    assert_eq!(timeline["spared"], json!(["db"]));
    assert_eq!(found["plan"]["check"]["cells"][1]["lost"], json!(["db"]));
}

/// Twice 16 requests a second and a reserve of 20 % need four instances and one to lose; with 30 %, they need more of both.
#[test]
fn a_peak_is_rented_for_its_month() {
    let found = review(SHOP, "--peak  2030-06=2x  --margin  20%");
    assert_eq!(purchases(&found), json!([[5, 5, "web", 5.0, 20.0]]));
    assert_eq!(found["plan"]["horizon"]["settings"], json!({}));
    assert_eq!(found["headroom"]["months"], 5.0);
    assert_eq!(
        purchases(&review(SHOP, "--peak  2030-06=2x  --margin  30%")),
        json!([
            [0, null, "web", 4.0, 10.0],
            [5, 5, "db", 4.0, 100.0],
            [5, 5, "web", 6.0, 20.0]
        ])
    );
}

/// The month of each step, the amount of its first resource before and after, and its cost.
fn steps(found: &Value) -> Value {
    let all = found["timeline"]["steps"].as_array().unwrap().iter();
    all.map(|step| {
        json!([
            step["first"],
            step["amounts"][0]["from"],
            step["amounts"][0]["to"],
            step["cost"]
        ])
    })
    .collect()
}

/// At most 70 % utilized, n instances less one carry 7 × (n − 1) requests a second. The demand is 16 × 0.9^n: it is below 14 from
/// month 2 on, and below 7 from month 8 on.
#[test]
fn what_falling_demand_does_not_need_is_given_back_by_month() {
    let found = review(
        &SHOP.replace("instances: 3", "instances: 8"),
        "--growth  -10%/month  --no-risks",
    );
    assert_eq!(
        steps(&found),
        json!([
            [0, 8.0, 4.0, -40.0],
            [2, 4.0, 3.0, -10.0],
            [8, 3.0, 2.0, -10.0]
        ])
    );
    let timeline = &found["timeline"];
    assert_eq!(
        [0, 11].map(|month| &timeline["months"][month]["cost"]),
        [140.0, 120.0]
    );
    assert_eq!(
        timeline["steps"][1]["settings"],
        json!({"services.web.instances": 3})
    );
    assert_near(&timeline["months"][2]["capacity"], 20.0, 0.06);
    assert_eq!(timeline["not_sized"][0]["service"], "db");
    // A patch without a date must not take away what today needs.
    assert_eq!(found["settings"], json!({}));
}

/// Without a health check, an eighth of the requests goes to a lost instance. With four instances, it would be a quarter.
#[test]
fn nothing_is_given_back_where_a_loss_already_breaks_the_slos() {
    let model = SHOP
        .replace("instances: 3", "instances: 8")
        .replace("health_check", "static");
    let found = review(&model, "--growth  0%/month  --no-risks");
    assert_eq!(steps(&found), json!([]));
    assert_eq!(found["timeline"]["not_sized"][0]["reason"], "unprotected");
}

/// Twice 16 requests a second need five instances and one to lose, so only two can go before the peak.
#[test]
fn nothing_is_given_back_that_a_later_month_needs() {
    let found = review(
        &SHOP.replace("instances: 3", "instances: 8"),
        "--peak  2030-06=2x  --no-risks",
    );
    assert_eq!(
        steps(&found),
        json!([[0, 8.0, 6.0, -20.0], [6, 6.0, 4.0, -20.0]])
    );
}

#[test]
fn the_plan_and_its_patch_are_the_same_without_the_study_of_risks() {
    let [with, without] = ["", "  --no-risks"]
        .map(|flag| review(SHOP, &format!("--peak  2030-06=2x  --margin  30%{flag}")));
    for key in ["timeline", "settings"] {
        assert_eq!(with[key], without[key]);
    }
    // The patch has what the peak needs: over four instances for 41.6 requests a second, and one to lose.
    assert_eq!(with["settings"]["services.web.instances"], 6);
    assert_eq!(without["dependencies"], json!([]));
    assert!(without["runs"].as_u64() < with["runs"].as_u64());
    // Three instances do not carry 32 requests a second.
    let busiest = &with["timeline"]["busiest"];
    assert_eq!(busiest["month"], 5);
    assert_eq!(
        ["today", "planned"].map(|system| &busiest[system]["cells"][0]["holds"]),
        [false, true]
    );
}

/// Two nodes of three cores are left, and 64 requests a second keep more than six cores busy. Instances that move do not change that.
#[test]
fn instances_that_would_find_no_room_after_a_loss_get_nodes() {
    let model = "
run: {duration: 30s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 1s}}
zones: {a: &zone {nodes: 1, cores: 3, price: 10, reschedule_after: 1s}, b: *zone, c: *zone}
services:
  web: {instances: 7, cores: 1, workers: 50, requests: {cpu: 1}, balancer: round_robin, discovery: health_check, endpoints: {get: [compute: 100ms]}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 64/s}}}}";
    let found = review(model, "--growth  0%/month  --survive  zone  --no-risks");
    assert_eq!(found["plan"]["now"]["holds"], true);
    assert_eq!(found["timeline"]["steps"][0]["amounts"][0]["unit"], "nodes");
}

/// The consumer that is left carries 10 messages a second, however long the rebalance took.
#[test]
fn a_rebalance_is_no_part_of_the_capacity_after_a_loss() {
    let model = "
run: {duration: 1m, warmup: 5s}
slo: {queues: {jobs: {delay: {p99: 2s}}}}
services:
  api: {external: true, workers: 50, endpoints: {send: [publish: jobs]}}
  worker: {instances: 2, workers: 1, endpoints: {handle: [wait: 100ms]}}
queues: {jobs: {preset: kafka, partitions: 2, consumer: worker.handle}}
workloads: {u: {target: api.send, arrivals: {deterministic: {rate: 6/s}}}}";
    let alone = ask(
        model,
        "capacity",
        "--points  0  --without  instance:worker-1",
        0,
    );
    assert_near(&alone["cases"][1]["capacity"], 10.0, 0.06);
    let found = review(model, "--growth  0%/month  --survive  instance  --no-risks");
    assert_near(&found["headroom"]["after_loss"][0]["capacity"], 10.0, 0.06);
    // Kafka waits 45 s for a silent consumer.
    assert!(found["timeline"]["recovery"]["lasts_s"].as_f64() > Some(45.0));
}

/// The capacity is 30 requests a second, and 36 come. Two more instances are the only hardware in the patch.
#[test]
fn an_overloaded_system_buys_once_and_is_studied_below_its_capacity() {
    let found = review(SHOP, "--load  36/s  --growth  1%/year");
    assert_eq!(purchases(&found), json!([[0, null, "web", 5.0, 20.0]]));
    assert!(found["settings"].get("services.web.cores").is_none());
    assert!(found["studied_at"].as_f64().unwrap() < 30.0);
    assert_eq!(found["overloads"][0]["load"], found["studied_at"]);
}

/// At its maximum of four, the autoscaler leaves three instances, although only two run today.
#[test]
fn capacity_and_review_mean_the_same_by_capacity_after_a_loss() {
    let model = SHOP.replace(
        "instances: 3",
        "instances: 2, autoscale: {min: 2, max: 4, utilization: 90%}",
    );
    let alone = ask(
        &model,
        "capacity",
        "--points  0  --without  instance:web-1",
        0,
    );
    assert_near(&alone["cases"][1]["capacity"], 30.0, 0.06);
    let found = review(&model, "--growth  1%/year");
    assert_near(&found["headroom"]["after_loss"][1]["capacity"], 30.0, 0.06);
}

/// The only instance starts on the other node after five minutes, although its own stays away for an hour.
#[test]
fn an_outage_ends_when_the_instances_have_moved() {
    let model = "
slo: {availability: 99%}
failure_rates: {instance: none, node: {refusing: {mtbf: 365d, mttr: 1h}, silent: none, slow: none, failing: none}, zone: none, part: none, dependency: none, surge: none, restart: none, bad_push: none}
zones: {a: {nodes: 2, cores: 2, reschedule_after: 5m}}
services: {web: {stateful: false, requests: {cpu: 1}, discovery: kubernetes, endpoints: {get: [compute: 1ms]}}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}";
    let found = ask(model, "review", "--effort  0.02", 0);
    assert_eq!(found["outages"][0]["lasts_s"], Value::Null);
    assert_near(&found["outages"][1]["lasts_s"], 300.0, 0.05);
    assert_near(&found["risks"]["bad_minutes_per_year"], 5.0, 0.05);
}

/// A deployment loses the requests of a few seconds, which a month's error budget pays for.
#[test]
fn a_deployment_is_judged_over_the_period_of_the_slo() {
    let model = SHOP.replace("health_check", "kubernetes");
    let holds = |period: &str| {
        let args = format!("--effort  0.02  --set  slo={{availability: 99.9%{period}}}");
        ask(&model, "review", &args, 0)["loads"][0]["cells"][2]["holds"].clone()
    };
    assert_eq!(["", ", period: 30d"].map(holds), [false, true]);
}
