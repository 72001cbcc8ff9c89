//! The plan of `stormglass review`: its purchases, their dates, and the demand that they are for.

use crate::support::{NO_RANKING, ask, assert_near, folder, stormglass};
use serde_json::{Value, json};

/// An instance of `web` carries 10 requests a second, and the two cores of `db` carry 40.
const SHOP: &str = "
run: {duration: 1m, warmup: 5s}
slo: {availability: 99%, latency: {p99: 1s}}
services:
  web: {instances: 3, cores: 1, workers: 100, price: 10, balancer: round_robin, discovery: health_check, endpoints: {get: [compute: 100ms, call: db.get]}}
  db: {stateful: true, workers: 100, cores: 2, price: 100, endpoints: {get: [compute: 50ms]}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 16/s}}}}
";

fn review(model: &str, args: &str) -> Value {
    ask(
        model,
        "review",
        &format!("--start  2030-01  --effort  0.02  {NO_RANKING}  {args}"),
        0,
    )
}

/// Each as its first and last month, its resource, its new amount and its cost.
fn purchases(found: &Value) -> Value {
    let all = found["timeline"]["purchases"].as_array().unwrap().iter();
    all.map(|one| {
        json!([
            one["first"],
            one["last"],
            one["amount"]["name"],
            one["amount"]["to"],
            one["cost"]
        ])
    })
    .collect()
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

#[test]
fn a_forecast_gives_the_months_and_a_wrong_one_names_its_line() {
    let forecast = "Month;Peak req/s\nMar-30;16\nMay-30;34\nJun-30;22,5\n";
    let wrong = forecast.replace("34", "3400000");
    let dir = folder(&[("m.yaml", SHOP), ("f.csv", forecast), ("wrong.csv", &wrong)]);
    let args = format!("review m.yaml --demand f.csv --effort 0.02 --format json {NO_RANKING}");
    let found: Value = serde_json::from_str(&stormglass(dir.path(), &args, 0).0).unwrap();
    assert_eq!(found["start"], "2030-03");
    assert_eq!(found["timeline"]["months"][1]["load"], 25.0);
    assert_eq!(
        purchases(&found),
        json!([[1, null, "web", 4.0, 10.0], [2, 2, "web", 5.0, 10.0]])
    );
    for (args, named) in [
        ("--demand wrong.csv", "wrong.csv:3"),
        ("--demand f.csv --growth 1%/month", "demand:"),
        ("--demand f.csv --peak 2030-07=2x", "2030-06"),
        ("--start 2030-01 --peak 2030-02=3", "peak:"),
        ("--start 2030-01 --peak 2030-02=1000x", "peak:"),
        ("--margin 20", "margin:"),
    ] {
        let (_, error) = stormglass(dir.path(), &format!("review m.yaml {args}"), 2);
        assert!(error.contains(named), "{error}");
    }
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
