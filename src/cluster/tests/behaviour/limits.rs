//! Whom a rate limit counts, and how many attempts a retry has.

use super::log::run;
use policy::Outcome::{Rejected, Success};

/// The same limit in the caller and in the callee.
fn places(limit: &str) -> [(String, String); 2] {
    [
        (format!("rate_limit: {{{limit}}}"), String::new()),
        (
            "timeout: 1s".into(),
            format!("admission: {{rate_limit: {{{limit}}}}}"),
        ),
    ]
}

/// A call every 300 ms, and room for two in a second. After a pause, the limit has forgotten all.
#[test]
fn a_client_whose_rejected_calls_count_stays_locked_out() {
    for (kind, counts, served) in [("log", false, 7), ("log", true, 3), ("counter", true, 3)] {
        let limit = format!(
            "sliding_window: {{limit: 2, window: 1s, kind: {kind}, count_rejected: {counts}}}"
        );
        for (layer, keys) in places(&limit) {
            let log = run(&format!(
                "
policies: {{p: [{layer}]}}
services: {{s: {{endpoints: {{e: []}}, {keys}}}}}
workloads: {{w: {{target: s.e, policy: p, AT(0 300 600 900 1200 1500 1800 2100 2400 2700 9000)}}}}"
            ));
            assert_eq!(log.count("w->s.e", Success), served, "{layer} {keys}");
        }
    }
}

#[test]
fn a_workload_without_keys_has_a_bucket_of_its_own() {
    let limit = "token_bucket: {rate: 1/h, burst: 1}, keys: 2";
    for (layer, keys) in places(limit) {
        let log = run(&format!(
            "
policies: {{p: [{layer}]}}
services:
  web: {{endpoints: {{e: [{{call: s.e, policy: p}}]}}}}
  s: {{endpoints: {{e: []}}, {keys}}}
workloads:
  a: {{target: web.e, AT(0 1)}}
  b: {{target: web.e, AT(2 3)}}
  keyed: {{target: web.e, keys: {{count: 1}}, AT(4 5)}}"
        ));
        assert_eq!(
            [Success, Rejected].map(|it| log.count("web->s.e", it)),
            [3, 3],
            "{layer} {keys}"
        );
    }
}

#[test]
fn once_per_instance_counts_only_instances_that_exist() {
    let log = run("
policies: {p: [retry: {attempts: 10, once_per_instance: true}]}
services: {s: {instances: 2, autoscale: {min: 2, max: 20, queue_length: 100000}, endpoints: {e: [fail: 100%]}}}
workloads: {w: {target: s.e, policy: p, AT(1000)}}");
    assert_eq!(log.attempts("w->s.e").len(), 2);
}
