//! Requests that wait for their turn at a server's rate limit, and participants that wait for a lock.

use super::log::{Log, run};
use policy::Outcome::{Aborted, Rejected, Success};
use stormglass_cluster::{Link, TransactionFact};

/// A turn every 100 ms, for which a request waits at most 200.
fn paced(keys: &str, workload: &str) -> Log {
    run(&format!(
        "
policies: {{short: [timeout: 50ms]}}
services:
  s: {{workers: 9, {keys} admission: {{rate_limit: {{gcra: {{rate: 10/s}}, max_wait: 200ms}}}}, endpoints: {{e: [compute: 1ms]}}}}
workloads: {{w: {{target: s.e, {workload}}}}}
"
    ))
}

/// As `ThrottlingController` of Sentinel 1.8.9: a wait of exactly the maximum is allowed, a rejected request takes no
/// turn, and a pause earns no burst.
#[test]
fn requests_pass_at_even_gaps_or_are_rejected_at_once() {
    let log = paced("", "AT(0 0 0 0 150 1000 1000)");
    assert_eq!(log.refused("s"), [0.0]);
    assert_eq!(log.count("w->s.e", Rejected), 1);
    assert_eq!(
        log.completed("s"),
        [1.0, 101.0, 201.0, 301.0, 1_001.0, 1_101.0]
    );
}

#[test]
fn only_a_blocking_request_holds_its_worker_while_it_waits() {
    assert_eq!(
        paced("", "AT(0 10)").busy("s"),
        [(0.0, 1), (1.0, 0), (10.0, 1), (101.0, 0)]
    );
    let log = paced("threading: async,", "AT(0 10)");
    assert_eq!(log.busy("s"), [(0.0, 1), (1.0, 0), (100.0, 1), (101.0, 0)]);
}

#[test]
fn a_timeout_during_the_wait_is_due_to_the_limit() {
    let log = paced("", "policy: short, AT(0 10)");
    assert_eq!(log.causes, [(60.0, vec![Link::Paced { service: 0 }])]);
}

/// The first holds the only key from 0 to 500. The second gives up at 310; the third has it from 500 to 1000, although
/// its 300 ms are over at 600.
#[test]
fn a_lock_timeout_limits_the_wait_and_not_the_work() {
    for protocol in ["two_phase_commit", "saga", "tcc"] {
        let log = run(&format!(
            "
services:
  order:
    workers: 9
    endpoints:
      create:
        - transaction: {{protocol: {protocol}, participants: [stock.take], keys: {{count: 1}}, lock_timeout: 300ms, prepare_timeout: 5s}}
  stock: {{workers: 9, endpoints: {{take: [compute: 500ms]}}}}
workloads: {{w: {{target: order.create, AT(0 10 300)}}}}
"
        ));
        let calls = [
            (10.0, 310.0, Aborted),
            (0.0, 500.0, Success),
            (300.0, 1_000.0, Success),
        ];
        assert_eq!(log.calls("w->order.create"), calls, "{protocol}");
        let timeouts = log
            .transactions()
            .iter()
            .filter(|it| it.1 == TransactionFact::LockTimeout);
        assert_eq!(timeouts.count(), 1, "{protocol}");
    }
}
