//! The kind of failure that a handler returns.

use super::log::run;
use policy::Outcome::{Conflict, Error, Rejected, Timeout, Unavailable};

#[test]
fn a_step_and_a_fault_say_how_requests_fail() {
    for outcome in [Error, Unavailable, Rejected, Timeout, Conflict] {
        let log = run(&format!(
            "
services:
  a: {{endpoints: {{e: [{{fail: 1, with: {outcome}}}]}}}}
  b: {{endpoints: {{e: []}}}}
workloads: {{v: {{target: a.e, AT(1)}}, w: {{target: b.e, AT(1)}}}}
faults: [{{at: 0s, errors: {{service: b, ratio: 1, with: {outcome}}}}}]
"
        ));
        assert_eq!(log.calls("v->a.e"), [(1.0, 1.0, outcome)]);
        assert_eq!(log.calls("w->b.e"), [(1.0, 1.0, outcome)]);
    }
}

#[test]
fn overlapping_faults_each_fail_their_share() {
    let log = run("
services: {s: {endpoints: {e: []}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 1000/s}}}}
faults: [{at: 0s, errors: {service: s, ratio: 20%, with: unavailable}}, {at: 0s, errors: {service: s, ratio: 50%}}]
");
    // Four standard errors of 10,000 requests.
    assert!(log.count("w->s.e", Unavailable).abs_diff(2000) < 160);
    assert!(log.count("w->s.e", Error).abs_diff(4000) < 200);
}

#[test]
fn a_status_that_is_passed_on_is_retried_at_every_level() {
    for (failed_calls, attempts, outcome) in [("error", 3, Error), ("pass_on", 9, Unavailable)] {
        let log = run(&format!(
            "
policies: {{p: [retry: {{attempts: 3, retry_on: [unavailable]}}]}}
services:
  web: {{failed_calls: {failed_calls}, endpoints: {{e: [{{call: s.e, policy: p}}]}}}}
  s: {{endpoints: {{e: [{{fail: 1, with: unavailable}}]}}}}
workloads: {{w: {{target: web.e, policy: p, AT(1)}}}}
"
        ));
        assert_eq!(log.attempts("web->s.e").len(), attempts);
        assert_eq!(log.count("w->web.e", outcome), 1);
    }
}
