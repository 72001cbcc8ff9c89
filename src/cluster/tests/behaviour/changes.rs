//! Changes of the configuration under load.

use super::log::{Log, measure, run};
use policy::Outcome::{self, Success, Timeout};

/// One service whose endpoint takes 10 ms, asked at these times, with these sections.
fn asked(at: &str, service: &str, sections: &str) -> Log {
    run(&format!(
        "
policies: {{p: [{{timeout: 100ms}}]}}
services:
  db: {{{service}, endpoints: {{get: [{{compute: 10ms}}]}}}}
  web: {{threading: async, workers: 9, endpoints: {{get: [{{call: db.get, policy: p}}]}}}}
workloads: {{w: {{target: db.get, AT({at})}}, v: {{target: web.get, AT({at})}}}}
{sections}
"
    ))
}

fn took(log: &Log, edge: &str) -> Vec<(f64, Outcome)> {
    let calls = log.calls(edge);
    calls
        .iter()
        .map(|(from, to, how)| (to - from, *how))
        .collect()
}

fn push(set: &str) -> String {
    format!("config: {{pushes: [{{at: 1s, set: {{{set}}}}}]}}")
}

#[test]
fn requests_after_a_push_use_the_new_configuration() {
    let sections = push("services.db.endpoints.get.0.compute: 30ms");
    // The second is in progress when the push arrives, and ends with the old configuration.
    let log = asked("0 995 1001 2000", "workers: 9", &sections);
    assert_eq!(
        took(&log, "w->db.get"),
        [
            (10.0, Success),
            (10.0, Success),
            (30.0, Success),
            (30.0, Success)
        ]
    );
}

#[test]
fn more_workers_take_waiting_requests_and_fewer_finish_theirs() {
    // Four of each workload at once: with one worker the last waits for seven others. From 1 s on there
    // are eight.
    let at = "0 0 0 0 990 990 990 990";
    let log = asked(at, "workers: 1", &push("services.db.workers: 8"));
    let ends: Vec<f64> = log.calls("w->db.get")[4..]
        .iter()
        .map(|call| call.1)
        .collect();
    let all: Vec<f64> = [log.calls("w->db.get"), log.calls("web->db.get")]
        .concat()
        .iter()
        .map(|c| c.1)
        .collect();
    assert!(ends.iter().all(|end| *end <= 1010.0), "{ends:?}");
    assert_eq!(all.iter().filter(|end| **end == 1010.0).count(), 7);
    // The other way round: eight are under way and end together; then one after the other.
    let at = ["995"; 8].join(" ");
    let log = asked(&at, "workers: 8", &push("services.db.workers: 1"));
    let both = [log.calls("w->db.get"), log.calls("web->db.get")].concat();
    let mut ends: Vec<f64> = both.iter().map(|call| call.1).collect();
    ends.sort_by(f64::total_cmp);
    assert_eq!(ends[..8], [1005.0; 8]);
    let after: Vec<f64> = (1..=8).map(|n| 1005.0 + 10.0 * f64::from(n)).collect();
    assert_eq!(ends[8..], after);
}

#[test]
fn a_policy_is_changed_for_handlers_and_not_for_clients() {
    let sections = push("policies.p.timeout: 5ms");
    let log = asked("0 1500", "workers: 9", &sections);
    assert_eq!(took(&log, "web->db.get"), [(10.0, Success), (5.0, Timeout)]);
    assert_eq!(took(&log, "w->db.get"), [(10.0, Success), (10.0, Success)]);
}

#[test]
fn a_watched_push_has_a_delay_and_an_older_one_is_ignored() {
    let slow = "services.db.endpoints.get.0.compute";
    let sections = format!(
        "config:\n  propagation: {{watch: {{latency: 500ms}}}}\n  pushes:\n  \
         - {{at: 1s, set: {{{slow}: 20ms}}}}\n  - {{at: 1200ms, set: {{{slow}: 40ms}}}}\n  \
         - {{at: 3s, back_to: 1}}\n  - {{at: 4s, back_to: 0}}\n"
    );
    let log = asked(
        "1400 1600 1800 3400 3600 4400 4600",
        "workers: 9",
        &sections,
    );
    let took: Vec<f64> = took(&log, "w->db.get").iter().map(|t| t.0).collect();
    assert_eq!(took, [10.0, 20.0, 40.0, 40.0, 20.0, 20.0, 10.0]);
}

#[test]
fn pollers_learn_within_an_interval_and_new_instances_at_once() {
    let sections = "config: {propagation: {poll: {interval: 1s}}, pushes: [{at: 1s, set: \
                    {services.db.endpoints.get.0.compute: 20ms}}]}";
    let log = asked("1000 2001 3000", "workers: 9", sections);
    let times: Vec<f64> = took(&log, "w->db.get").iter().map(|t| t.0).collect();
    assert_eq!(times[1..], [20.0, 20.0]);
    // The instance polls once per hour; it crashes after the push, and starts with the new configuration.
    let sections = "config: {propagation: {poll: {interval: 1h}}, pushes: [{at: 1s, set: \
                    {services.db.endpoints.get.0.compute: 20ms}}]}\n\
                    faults: [{at: 2s, for: 1s, crash: {service: db}}]";
    let log = asked("1500 3500", "workers: 9", sections);
    let times: Vec<f64> = took(&log, "w->db.get").iter().map(|t| t.0).collect();
    assert_eq!(times, [10.0, 20.0]);
}

#[test]
fn a_config_fault_is_reverted_when_it_ends() {
    let sections = "faults: [{at: 1s, for: 1s, config: {set: \
                    {services.db.endpoints.get.0.compute: 50ms}}}]";
    let log = asked("500 1500 2500", "workers: 9", sections);
    let times: Vec<f64> = took(&log, "w->db.get").iter().map(|t| t.0).collect();
    assert_eq!(times, [10.0, 50.0, 10.0]);
    assert_eq!(log.faults, [(1000.0, 0, true), (2000.0, 0, false)]);
}

/// `web` has these keys and steps. `db.get` takes 10 ms, and `db.bad` fails.
fn pushed(policy: &str, (keys, steps): (&str, &str), at: &str, set: &str) -> Log {
    run(&format!(
        "
policies: {{p: [{policy}]}}
services:
  db: {{workers: 9, endpoints: {{get: [compute: 10ms], bad: [fail: 1]}}}}
  web: {{workers: 9, {keys} endpoints: {{get: [{steps}]}}}}
workloads: {{w: {{target: web.get, AT({at})}}}}
{}
",
        push(set)
    ))
}

#[test]
fn a_push_keeps_the_entries_of_a_cache() {
    let cache = "{cache: {keys: {count: 1}, coalesce: true, miss: [call: db.get]}}";
    let step = "services.web.endpoints.get";
    let other = "{cache: {hit_ratio: 100%}}";
    let misses = |at, set: &str| pushed("timeout: 1s", ("", cache), at, set).started("web->db.get");
    for set in [
        "services.web.workers: 9".to_owned(),
        "services.web.workers: 2".to_owned(),
        "policies.p.timeout: 999ms".to_owned(),
        format!("{step}.0.cache.ttl: 1h"),
        format!("{step}: [{other}, {cache}]"),
    ] {
        assert_eq!(misses("0 2000", &set), [0.0], "{set}");
        // A miss in progress is still shared.
        assert_eq!(misses("995 1001", &set), [995.0], "{set}");
    }
    // New limits hold for old entries.
    for set in ["ttl: 1s", "capacity: 0"] {
        assert_eq!(
            misses("0 2000", &format!("{step}.0.cache.{set}")),
            [0.0, 2000.0],
            "{set}"
        );
    }
}

#[test]
fn a_push_keeps_the_state_of_the_layers_that_it_does_not_change() {
    let attempts = |layer: &str, set| {
        let (policy, call) = (format!("{layer}, timeout: 1s"), "{call: db.bad, policy: p}");
        pushed(&policy, ("", call), "0 2000", set).attempts("web->db.bad")
    };
    let timeout = "policies.p.timeout: 999ms";
    let breaker = "circuit_breaker: {window: {consecutive: 1}, open_for: 1h}";
    assert_eq!(attempts(breaker, timeout), [0.0]);
    assert_eq!(
        attempts(breaker, "policies.p.circuit_breaker.open_for: 2h"),
        [0.0, 2000.0]
    );
    assert_eq!(
        attempts(
            "rate_limit: {token_bucket: {rate: 1/min, burst: 1}}",
            timeout
        ),
        [0.0]
    );
    // The first call uses up the budget.
    let retry = "retry: {attempts: 2, budget: {tokens: {capacity: 5, cost: 5, refund: 5}}}";
    for set in [timeout, "policies.p.retry.attempts: 3"] {
        assert_eq!(attempts(retry, set), [0.0, 0.0, 2000.0], "{set}");
    }
}

#[test]
fn a_push_keeps_what_admission_has_counted() {
    let refused = |layers: &str, at| {
        let keys = format!("admission: [{layers}],");
        let set = "services.web.admission.concurrency_limit.fixed: 2";
        pushed("", (&keys, "wait: 5s"), at, set).refused("web")
    };
    let limit = "concurrency_limit: {fixed: 1}";
    // The request from before has one of the two places.
    assert_eq!(refused(limit, "0 2000 2001"), [2001.0]);
    let rate = format!("rate_limit: {{token_bucket: {{rate: 1/min, burst: 1}}}}, {limit}");
    assert_eq!(refused(&rate, "0 2000"), [2000.0]);
}

#[test]
fn a_transaction_has_the_same_figures_after_a_push() {
    let figure = measure(
        "
run: {duration: 2s, warmup: 0s}
services:
  a: {endpoints: {e: [transaction: {protocol: saga, participants: [b.e]}]}}
  b: {endpoints: {e: [compute: 1ms]}}
workloads: {w: {target: a.e, batch: {size: 1, at: 1500ms}}}
config: {pushes: [{at: 1s, set: {services.a.workers: 2}}]}
",
    );
    assert_eq!(figure("transactions.a.e.committed")[1], 1.0);
}

#[test]
fn requests_in_flight_keep_the_workers_that_a_push_removes() {
    let log = super::log::run_for(
        "10s",
        "
services: {api: {workers: 2, endpoints: {get: [wait: 20s]}}}
workloads: {users: {target: api.get, batch: {size: 2}}}
config: {pushes: [{at: 5s, set: {services.api.workers: 1}}]}
",
    );
    assert_eq!(log.busy("api").last(), Some(&(0.0, 2)));
}
