//! `compare`, `sweep` and `tune` take the same setting, and for the same reason.

use crate::support::{folder, stormglass};
use serde_json::{Value, json};

/// The fraud check fails for 10 s. A breaker that stays open for a minute skips it for half of the run, and so is faster.
const FRAUD: &str = "run: {duration: 2m}
slo: {availability: 99%}
policies: {p: [{fallback: {}}, {circuit_breaker: {open_for: 60s}}, {timeout: 800ms}]}
services:
  pay: {workers: 200, endpoints: {send: [{call: fraud.score, policy: p}, {compute: 100ms}]}}
  fraud: {workers: 16, endpoints: {score: [{compute: {exponential: {mean: 50ms}}}]}}
workloads: {users: {target: pay.send, arrivals: {poisson: {rate: 50/s}}}}
faults: [{at: 20s, for: 10s, errors: {service: fraud, ratio: 100%}}]";

fn ask(model: &str, experiment: &str, command: &str) -> String {
    let experiment = format!("model: m.yaml\n{experiment}");
    let dir = folder(&[("m.yaml", model), ("e.yaml", &experiment)]);
    stormglass(dir.path(), command, 0).0
}

fn answer(model: &str, experiment: &str, command: &str) -> Value {
    serde_json::from_str(&ask(model, experiment, &format!("{command} --format json"))).unwrap()
}

#[test]
fn a_breaker_does_not_win_by_skipping_the_call() {
    let compared = answer(
        FRAUD,
        "",
        "compare m.yaml --with policies.p.circuit_breaker.open_for=5s",
    );
    let ranking = &compared["ranking"];
    assert_eq!(ranking["settings"][0]["name"], "B");
    assert_eq!(ranking["decision"]["lead"]["criterion"], "served");
    assert!(ranking["settings"][1]["metrics"]["users.degraded"]["mean"].as_f64() > Some(0.5));

    let experiment = "replications: 4\nvary: {policies.p.circuit_breaker.open_for: [60s, 5s]}";
    let tuned = answer(
        FRAUD,
        experiment,
        "tune e.yaml --maximize users.availability",
    );
    assert_eq!(tuned["best"]["labels"], json!(["5s"]));
    assert_eq!(tuned["decision"]["lead"]["criterion"], "served");
    let descended = answer(FRAUD, "", "tune m.yaml");
    assert_eq!(descended["outcome"], "found");
    assert_eq!(descended["decision"]["lead"]["criterion"], "served");
    let swept = ask(FRAUD, experiment, "sweep e.yaml --format markdown");
    assert!(
        swept.find("| 5s |").unwrap() < swept.find("| 60s |").unwrap(),
        "{swept}"
    );
}

/// After the pause, the baseline still serves requests that have timed out, and narrowly misses its availability SLO.
/// The other setting drops them, but its retries make it miss the latency SLO.
#[test]
fn the_ranking_has_the_verdicts_of_the_table() {
    let model = "run: {duration: 100s, warmup: 10s}
slo: {availability: 81%, latency: {p99: 300ms}}
policies: {p: [{retry: {attempts: 1}}, {timeout: 400ms}]}
services: {db: {endpoints: {get: [{compute: {exponential: {mean: 8ms}}}]}}}
workloads: {users: {target: db.get, policy: p, arrivals: {poisson: {rate: 60/s}}}}
faults: [{at: 20s, for: 10s, pause: {service: db}}]";
    let change = "services.db.abandoned=drop_queued;policies.p.retry.attempts=4";
    let result = answer(
        model,
        "",
        &format!("compare m.yaml --replications 6 --with {change}"),
    );
    assert_eq!(
        [0, 1].map(|at| &result["settings"][at]["objectives"]["verdict"]),
        ["missed"; 2]
    );
    assert_eq!(result["ranking"]["settings"][0]["name"], "B");
    assert_eq!(result["ranking"]["decision"]["lead"]["criterion"], "served");
}

/// Without a failure, it takes ln(0.025) ÷ ln(0.9975) = 1,474 requests to show 99.75 %. A replication has 100.
#[test]
fn an_unclear_verdict_gets_more_replications_unless_their_number_is_given() {
    let model = "run: {duration: 10s, warmup: 0s}
slo: {availability: 99.75%}
services: {api: {endpoints: {get: [compute: 1ms]}}}
workloads: {users: {target: api.get, arrivals: {deterministic: {rate: 10/s}}}}";
    for (option, replications, verdict) in [("", 20, "met"), ("--replications 10", 10, "unclear")] {
        let result = answer(
            model,
            "",
            &format!("compare m.yaml --with run.work=2 {option}"),
        );
        assert_eq!(result["replications"], replications);
        assert_eq!(result["settings"][0]["objectives"]["verdict"], verdict);
    }
}
