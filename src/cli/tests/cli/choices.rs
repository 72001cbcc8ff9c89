//! Choices whose right answer is plain from their figures: the first setting is the one that a user would take.

use crate::fixtures::choices::{each, total};
use crate::support::{ask, folder, stormglass};
use serde_json::{Value, json};

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("choices/", $name, ".yaml"))
    };
}

fn table(model: &str, replications: u32) -> Value {
    let args = format!("--scenario  all  --replications  {replications}  --as-assumed");
    ask(model, "compare", &args, 0)["by_scenario"].take()
}

fn page(model: &str, args: &str) -> String {
    stormglass(folder(&[("m.yaml", model)]).path(), args, 0).0
}

#[test]
fn retries_that_collapse_are_a_trade_off_and_are_named() {
    let table = table(model!("retry_storm_advised"), 6);
    assert_eq!(each(&table["settings"], "name")[..2], ["short queue", "m"]);
    let many = &table["decision"]["trade_offs"][0];
    assert_eq!(many["rival"], "many");
    assert_eq!(many["gains"], json!([[1, "shortfall"]]));
    // It adds 126 points, and saves the 6.7 that 30 % of errors cost in a quarter of the run.
    assert!((many["break_even"].as_f64().unwrap() - 19.0).abs() < 1.0);
    let page = page(
        model!("retry_storm_advised"),
        "compare m.yaml --scenario all --replications 2 --as-assumed",
    );
    assert!(!page.contains("Take"), "{page}");
    assert_eq!(page.matches("not in the run").count(), 2, "{page}");
}

#[test]
fn a_small_gain_does_not_pay_for_a_large_loss() {
    let table = table(model!("take_the_collapse"), 4);
    assert_eq!(
        each(&table["settings"], "name"),
        ["one layer", "m", "both layers"]
    );
}

#[test]
fn a_wide_interval_hides_no_collapse() {
    let model = model!("unclear_hides_collapse");
    assert_eq!(table(model, 6)["settings"][0]["name"], "m");
    let page = page(
        model,
        "compare m.yaml --scenario all --replications 6 --as-assumed",
    );
    assert!(page.contains("/6]"), "{page}");
}

#[test]
fn a_workload_without_an_slo_may_pay_for_one_with_it() {
    let model = model!("slo_miss_ranked_first");
    let table = table(model, 3);
    assert_eq!(table["settings"][0]["name"], "limit");
    assert_eq!(table["decision"]["trade_offs"], json!([]));

    // The limit turns away three in four hunters, which is far more than they lose without it.
    let model = model
        .split("scenarios:")
        .next()
        .unwrap()
        .replace("rate: 60/s", "rate: 38/s");
    let experiment =
        "model: m.yaml\nvary: {policies.rule.rate_limit.token_bucket.rate: [1000/s, 10/s]}";
    let dir = folder(&[("m.yaml", &model), ("e.yaml", experiment)]);
    let args = "tune e.yaml --maximize shoppers.availability --format json";
    let tuned: Value = serde_json::from_str(&stormglass(dir.path(), args, 0).0).unwrap();
    assert_eq!(tuned["outcome"], "found");
}

#[test]
fn a_noisy_setting_is_not_ahead_of_a_better_one() {
    let args = "--scenario  count  --scenario  ratio  --scenario  hangs";
    let result = ask(model!("noisy_setting_outranks"), "compare", args, 0);
    assert_eq!(
        each(&result["ranking"]["settings"], "name"),
        ["m", "ratio", "count"]
    );
}

#[test]
fn an_exact_difference_is_a_difference() {
    let args = "--with  safe: queues.invoices.prefetch=2";
    let result = ask(model!("exact_difference_unseen"), "compare", args, 0);
    for metric in ["queues.invoices.delay.p99", "queues.invoices.lost"] {
        let mut all = result["differences"].as_array().unwrap().iter();
        assert_eq!(
            all.find(|d| d["metric"] == metric).unwrap()["verdict"],
            "better"
        );
    }
}

/// The expected shares follow from the ratios and times of the model.
#[test]
fn every_kind_of_slo_has_a_shortfall() {
    // A fifth of the requests take 200 ms, and a tenth of the messages, which complete the orders, are lost.
    let model = "run: {duration: 200s, warmup: 0s, replications: 2}
stores: {books: {owner: worker}}
services:
  web:
    workers: 50
    endpoints:
      post: [{choose: [{weight: 1, steps: [wait: 200ms]}, {weight: 4, steps: []}]}, {call: ads.get, optional: true}, {publish: jobs}]
  ads: {endpoints: {get: [fail: 30%]}}
  worker: {workers: 50, endpoints: {run: [fail: 10%, write: books.rows]}}
queues: {jobs: {consumer: worker.run, max_deliveries: 1}}
workloads: {orders: {target: web.post, arrivals: {deterministic: {rate: 50/s}}}}
orders: {workload: orders, effects: [books.rows]}
faults: [{at: 20s, for: 20s, errors: {service: web, ratio: 100%}}]";
    for (slo, expected) in [
        ("availability: 99%", 0.1 - 0.01),
        ("availability: 99%, period: 1000s", 0.02 - 0.01),
        ("degraded: 5%", 0.9 * 0.3 - 0.05),
        ("latency: {p90: 100ms}", 0.2 - 0.1),
        ("queues: {jobs: {delay: {p99: 1s}}}", 0.1 - 0.01),
        ("queues: {jobs: {lost: 4%}}", 0.1 - 0.04),
        ("orders: {wrong: 2%}", 0.9 * 0.1 - 0.02),
        // An order that has failed and lacks its effect does not count.
        ("orders: {completion: {p95: 1s}}", 0.09 / 0.99 - 0.05),
    ] {
        let model = format!("{model}\nslo: {{{slo}}}");
        let result = ask(&model, "compare", "--with  services.ads.workers=2", 0);
        let found = total(&result["ranking"]["decision"]["standings"][0], "shortfall");
        // Two runs of 9,000 requests know such a share to 0.3 points.
        assert!((found - expected).abs() < 0.1 * expected, "{slo}: {found}");
    }
}
