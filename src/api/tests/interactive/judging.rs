//! What a page says of a run, and of a change.

use super::about;
use crate::common::send;
use serde_json::json;

/// One call in twenty fails, and the workers are never all busy.
const FLAKY: &str = "\
run: {duration: 2m}
slo: {availability: 99%, latency: {p99: 1s}}
policies: {p: [{retry: {attempts: 1, backoff: 50ms}}]}
services:
  web: {workers: 99, endpoints: {page: [{call: db.get, policy: p}]}}
  db: {workers: 99, endpoints: {get: [{compute: 10ms}, {fail: 5%}]}}
workloads: {users: {target: web.page, arrivals: {deterministic: {rate: 10/s}}}}
";

#[test]
fn the_title_of_a_change_follows_from_what_users_get() {
    let retried = &*FLAKY.replace("attempts: 1", "attempts: 3");
    for (before, after, title) in [
        // More attempts and a longer p99 are the price of the answers.
        (FLAKY, retried, "Better: availability rises from"),
        (retried, FLAKY, "Worse: availability falls from"),
        (retried, &retried.replace("2m", "3m"), "Not judged"),
        (
            retried,
            &retried.replace("10/s", "20/s"),
            "Different, but not clearly better",
        ),
    ] {
        let request = json!({"proof": {"before": before}});
        let reply = send(
            &json!({"request": request, "files": {"model.yaml": after}, "render": ["report"]}),
        );
        let (_, found) = reply["report"]
            .as_str()
            .unwrap()
            .split_once("<strong>")
            .unwrap();
        assert!(found.starts_with(title), "{found:.400}");
        let (opening, _) = found.split_once("<section").unwrap();
        assert!(opening.contains("<figure"), "{opening}");
    }
}

/// `export` has no SLO, and its time to recover changes by a far larger factor.
#[test]
fn the_title_of_a_change_leads_with_the_slo_at_stake() {
    let before = "\
run: {duration: 90s, warmup: 5s}
slo: {workloads: {doctors: {availability: 99.9%, latency: {p99: 500ms}}}}
policies: {short: [{timeout: 2s}], long: [{timeout: 10s}], out: [{timeout: 10s}]}
services:
  gw: {workers: 50, endpoints: {read: [{call: db.get}], dump: [{call: db.bulk, policy: out}]}}
  db: {workers: 2, endpoints: {get: [{compute: {exponential: {mean: 16ms}}}], bulk: [{compute: {exponential: {mean: 16ms}}}]}}
workloads:
  doctors: {target: gw.read, policy: short, arrivals: {poisson: {rate: 40/s}}}
  export: {target: gw.dump, policy: long, arrivals: {poisson: {rate: 5/s}}}
faults: [{at: 10s, for: 40s, surge: {workload: export, factor: 23}}]
";
    let after = before.replace(
        "out: [",
        "out: [{rate_limit: {token_bucket: {rate: 65/s, burst: 10}}}, ",
    );
    let request = json!({"proof": {"before": before}});
    let reply =
        send(&json!({"request": request, "files": {"model.yaml": after}, "render": ["report"]}));
    let (_, found) = reply["report"]
        .as_str()
        .unwrap()
        .split_once("<strong>")
        .unwrap();
    let (title, _) = found.split_once("</strong>").unwrap();
    assert!(
        title.starts_with("Better: availability of doctors rises"),
        "{title}"
    );
}

#[test]
fn steady_failures_are_no_incident_and_counts_are_those_of_one_run() {
    let found = about(FLAKY, json!({"view": {"replications": 2}}));
    let diagnosis = &found["diagnosis"];
    assert!(
        diagnosis["cause"]
            .as_str()
            .unwrap()
            .starts_with("`db.get` returns errors")
    );
    assert_eq!(
        json!([diagnosis["path"], diagnosis["at_s"]]),
        json!([[2, 1, 0], null])
    );
    // Four standard errors of 2,400 requests. A single window has ten.
    for share in found["timeline"]["nodes"][0]["failing"].as_array().unwrap() {
        assert!((share.as_f64().unwrap() - 0.05).abs() < 0.018, "{share}");
    }
    let verdict = found["verdict"].as_str().unwrap();
    assert!(
        ["1,199", "1,200"]
            .iter()
            .any(|count| verdict.contains(&format!("per run</span><b>{count}<")))
    );
}

/// Timeouts free the workers, but the next requests take them. `rare` has too few requests to show when they fail.
#[test]
fn services_that_wait_for_each_other_are_a_deadlock_from_the_surge_on() {
    let cycle = "\
run: {duration: 2m}
policies: {p: [{timeout: 1s}]}
services:
  a: {workers: 4, endpoints: {search: [{call: b.seats, policy: p}], kind: [{compute: 1ms}]}}
  b: {workers: 2, endpoints: {seats: [{compute: 10ms}, {call: a.kind, policy: p}]}}
workloads:
  users: {target: a.search, policy: p, arrivals: {deterministic: {rate: 20/s}}}
  rare: {target: a.search, policy: p, arrivals: {deterministic: {rate: 6/min}}}
faults: [{at: 60s, for: 2s, surge: {workload: users, factor: 20}}]
";
    let diagnosis = about(cycle, json!({"view": {}}))["diagnosis"].to_string();
    for words in [
        "deadlock: `a.search` holds the workers of `a`, `b.seats` holds the workers of `b`",
        "`users` sends 20×",
        "from 1:0",
    ] {
        assert!(diagnosis.contains(words), "{diagnosis}");
    }
}
