//! Times and choices that all attempts of a request have in common.

use super::log::{Log, run_for};
use policy::Outcome::{Success, Timeout};

const EDGE: &str = "w->web.get";
/// Takes 1 ms or 1 s, each in half of the cases.
const SIZE: &str = "choose: [{weight: 1, steps: [wait: 1ms]}, {weight: 1, steps: [wait: 1s]}]";

/// 400 requests, which reach a step of `db` through some steps of `web`.
fn through(policy: &str, steps: &str, step: &str) -> Log {
    run_for(
        "50s",
        &format!(
            "
policies: {{p: [{policy}]}}
services:
  web: {{workers: 999, endpoints: {{get: [{steps}]}}}}
  db: {{workers: 999, endpoints: {{get: [{{{step}}}]}}}}
workloads: {{w: {{target: web.get, policy: p, batch: {{size: 400}}}}}}"
        ),
    )
}

#[test]
fn no_further_attempt_makes_a_large_request_small() {
    let ways = [
        "call: db.get",
        "parallel: [[call: db.get], []]",
        "repeat: {times: 2, steps: [call: db.get]}",
        "transaction: {protocol: saga, participants: [db.get]}",
    ];
    let steps = [
        SIZE,
        "compute: {exponential: {mean: 100ms}}",
        "wait: {exponential: {mean: 100ms}}",
    ];
    let repeats = [
        "retry: {attempts: 3}, timeout: 100ms",
        "hedge: {attempts: 3, delay: 10ms}, timeout: 100ms",
    ];
    for (way, step) in ways
        .into_iter()
        .flat_map(|way| steps.map(|step| (way, step)))
    {
        let once = through("timeout: 100ms", way, step).count(EDGE, Success);
        for policy in repeats {
            let with = |key| {
                through(policy, way, &format!("{step}, per_request: {key}")).count(EDGE, Success)
            };
            assert_eq!(with(true), once, "{policy}; {way}; {step}");
            assert!(with(false) > once + 40, "{policy}; {way}; {step}");
        }
    }
}

#[test]
fn each_call_of_a_handler_has_its_own_size() {
    let log = through(
        "timeout: 100ms",
        "call: db.get, call: db.get",
        &format!("{SIZE}, per_request: true"),
    );
    // Three quarters have a large one, with a standard deviation of 8.7.
    assert!(log.count(EDGE, Timeout).abs_diff(300) < 35);
}

#[test]
fn a_message_keeps_its_choice_in_each_delivery() {
    let handled = |key| {
        let log = run_for("1m", &format!("
services:
  api: {{endpoints: {{send: [publish: q]}}}}
  c: {{endpoints: {{e: [{{choose: [{{weight: 1, steps: [fail: 100%]}}, {{weight: 1, steps: [call: db.e]}}], per_request: {key}}}]}}}}
  db: {{endpoints: {{e: []}}}}
queues: {{q: {{consumer: c.e, max_deliveries: 3}}}}
workloads: {{w: {{target: api.send, batch: {{size: 400}}}}}}"));
        log.arrived("db").len()
    };
    // A half, or seven eighths; the standard deviations are 10 and 6.6.
    assert!(handled(true).abs_diff(200) < 40 && handled(false).abs_diff(350) < 27);
}
