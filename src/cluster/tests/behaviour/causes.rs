//! The causes of failed requests: what each was waiting for. Services and edges have the same numbers as in the
//! model, the workload's edge first.

use super::log::{Log, run};
use policy::Outcome;
use stormglass_cluster::{Link, RootCause};

/// The causes of all failures, without their times.
fn chains(log: &Log) -> Vec<&[Link]> {
    log.causes
        .iter()
        .map(|(_, chain)| chain.as_slice())
        .collect()
}

#[test]
fn a_queued_request_waits_for_what_the_worker_does() {
    // The only worker of `middle` waits for `back`, which computes 10 ms, slowed to 50 ms.
    let log = run("
policies: {p: [{timeout: 20ms}]}
services:
  middle: {endpoints: {e: [{call: back.e}]}}
  back: {endpoints: {e: [{compute: 10ms}]}}
workloads: {w: {target: middle.e, policy: p, AT(0 1)}}
faults: [{at: 0s, for: 1s, slow: {service: back, factor: 5}}]
");
    let slow = Link::Computing {
        service: 1,
        why: RootCause::Fault(0),
    };
    let waits = Link::Waiting { edge: 1 };
    let queued = Link::Queued {
        service: 0,
        why: RootCause::Nothing,
    };
    // The caller of the request at the worker gives up at 20 ms, before this request fails at 21 ms.
    let in_vain = Link::Abandoned { service: 0 };
    let expected = [
        (20.0, vec![waits, slow]),
        (21.0, vec![queued, in_vain, waits, slow]),
    ];
    assert_eq!(log.causes, expected);
}

#[test]
fn throttled_work_is_due_to_the_cpu_quota() {
    // 10 of 30 ms of work are left when the quota is used up at 20 ms.
    let log = run("
policies: {p: [{timeout: 50ms}]}
services: {s: {cores: 0.2, quota: {period: 100ms}, endpoints: {e: [{compute: 30ms}]}}}
workloads: {w: {target: s.e, policy: p, AT(0)}}
");
    let why = RootCause::Quota;
    assert_eq!(chains(&log), [[Link::Computing { service: 0, why }]]);
}

#[test]
fn a_wait_for_a_connection_is_due_to_its_holders() {
    let log = run("
services:
  s: {workers: 9, pools: {db: {size: 1, max_wait: 5ms}}, endpoints: {e: [{hold: db, steps: [{wait: 50ms}]}]}}
workloads: {w: {target: s.e, AT(0 0)}}
");
    let sleeps = Link::Sleeping {
        service: 0,
        why: RootCause::Nothing,
    };
    let refused = Link::Connection {
        pool: 0,
        refused: true,
    };
    assert_eq!(log.causes, [(5.0, vec![refused, sleeps])]);
}

#[test]
fn a_handler_inherits_the_cause_of_its_failed_call() {
    let log = run("
services:
  front: {endpoints: {e: [{call: middle.e}]}}
  middle: {endpoints: {e: [{call: back.e}]}}
  back: {endpoints: {e: [{compute: 1ms}, {fail: 100%}]}}
workloads: {w: {target: front.e, AT(0)}}
");
    let failed = |edge| Link::Failed {
        edge,
        outcome: Outcome::Error,
    };
    let by_itself = Link::Failing {
        service: 2,
        why: RootCause::Nothing,
    };
    assert_eq!(chains(&log), [[failed(1), failed(2), by_itself]]);
}

#[test]
fn a_tolerated_failure_is_not_the_cause_of_a_later_one() {
    let log = run("
services:
  front: {endpoints: {e: [{call: back.e, optional: true}, {compute: 1ms}, {fail: 100%}]}}
  back: {endpoints: {e: [{fail: 100%}]}}
workloads: {w: {target: front.e, AT(0)}}
");
    let by_itself = Link::Failing {
        service: 0,
        why: RootCause::Nothing,
    };
    assert_eq!(chains(&log), [[by_itself]]);
}

#[test]
fn a_retry_that_comes_too_late_says_why_there_was_one() {
    // The service is down until the end. The second attempt would be sent at 51 ms, but the client gives up at
    // 31 ms.
    let log = run("
policies: {p: [{timeout: 30ms}, {retry: {attempts: 2, backoff: 50ms}}]}
services: {s: {endpoints: {e: [{compute: 1ms}]}}}
workloads: {w: {target: s.e, policy: p, AT(1)}}
faults: [{at: 0s, for: 9s, crash: {service: s}}]
");
    let down = Link::Down {
        service: 0,
        why: RootCause::Fault(0),
    };
    assert_eq!(
        log.causes,
        [(31.0, vec![Link::BackingOff { edge: 0 }, down])]
    );
}

#[test]
fn an_open_breaker_says_what_has_opened_it() {
    let log = run("
policies: {p: [{circuit_breaker: {window: {count: 2}, failure_rate: 50%, minimum_calls: 2, open_for: 5s}}]}
services: {s: {endpoints: {e: [{compute: 1ms}]}}}
workloads: {w: {target: s.e, policy: p, AT(1 11 21)}}
faults: [{at: 0s, for: 9s, errors: {service: s, ratio: 100%}}]
");
    let failing = Link::Failing {
        service: 0,
        why: RootCause::Fault(0),
    };
    let refused = Link::Refused {
        edge: 0,
        layer: "circuit_breaker",
    };
    let expected = [
        (2.0, vec![failing]),
        (12.0, vec![failing]),
        (21.0, vec![refused, failing]),
    ];
    assert_eq!(log.causes, expected);
}

#[test]
fn a_full_queue_and_a_full_bulkhead_say_what_keeps_them_full() {
    let log = run("
services: {s: {queue: {capacity: 0}, endpoints: {e: [{compute: 10ms}]}}}
workloads: {w: {target: s.e, AT(0 1)}}
");
    let work = Link::Computing {
        service: 0,
        why: RootCause::Nothing,
    };
    let full = Link::QueueFull {
        service: 0,
        why: RootCause::Nothing,
    };
    assert_eq!(chains(&log), [[full, work]]);
    let log = run("
policies: {p: [{bulkhead: {max_concurrent: 1}}]}
services: {s: {workers: 9, endpoints: {e: [{compute: 10ms}]}}}
workloads: {w: {target: s.e, policy: p, AT(0 1)}}
");
    let refused = Link::Refused {
        edge: 0,
        layer: "bulkhead",
    };
    assert_eq!(chains(&log), [[refused, work]]);
}

#[test]
fn the_cause_of_a_parallel_step_is_its_failed_branch() {
    let log = run("
services:
  front: {endpoints: {e: [{parallel: [[{call: back.slow}], [{call: back.bad}]]}]}}
  back: {workers: 9, endpoints: {slow: [{compute: 50ms}], bad: [{compute: 1ms}, {fail: 100%}]}}
workloads: {w: {target: front.e, AT(0)}}
");
    let failed = Link::Failed {
        edge: 2,
        outcome: Outcome::Error,
    };
    let by_itself = Link::Failing {
        service: 1,
        why: RootCause::Nothing,
    };
    assert_eq!(chains(&log), [[failed, by_itself]]);
}

#[test]
fn a_cache_miss_is_part_of_the_chain() {
    let log = run("
policies: {p: [{timeout: 5ms}]}
services:
  front: {endpoints: {e: [{cache: {keys: {count: 9}, capacity: 9, miss: [{call: back.e, policy: p}]}}]}}
  back: {endpoints: {e: [{compute: 50ms}]}}
workloads: {w: {target: front.e, AT(0)}}
");
    let expected = [
        Link::CacheMiss { service: 0 },
        Link::Failed {
            edge: 1,
            outcome: Outcome::Timeout,
        },
        Link::Computing {
            service: 1,
            why: RootCause::Nothing,
        },
    ];
    assert_eq!(chains(&log), [expected]);
}

#[test]
fn a_transaction_waits_for_a_paused_participant() {
    let log = run("
policies: {p: [{timeout: 50ms}]}
services:
  order: {endpoints: {e: [{transaction: {protocol: two_phase_commit, participants: [stock.take]}}]}}
  stock: {endpoints: {take: [{compute: 1ms}]}}
workloads: {w: {target: order.e, policy: p, AT(1)}}
faults: [{at: 0s, for: 1s, pause: {service: stock}}]
");
    let waits = Link::Transaction {
        service: 0,
        aborted: false,
        why: RootCause::Fault(0),
    };
    assert_eq!(chains(&log), [[waits]]);
}

#[test]
fn without_a_known_instance_the_deployment_is_the_cause() {
    // The first request fails on its own. Both instances are down from 10 ms.
    let log = run("
services:
  other: {endpoints: {e: []}}
  s: {instances: 2, startup: 1s, endpoints: {e: [{compute: 1ms}, {fail: 100%}]}}
workloads: {w: {target: s.e, AT(0 20 30 40)}}
deployments: [{service: s, at: 10ms, change: {slow: 1}}]
");
    let by_itself = Link::Failing {
        service: 1,
        why: RootCause::Nothing,
    };
    let no_instance = Link::NoInstance {
        edge: 0,
        why: RootCause::Deployment(0),
    };
    assert_eq!(
        chains(&log),
        [[by_itself], [no_instance], [no_instance], [no_instance]]
    );
}

#[test]
fn after_ejections_the_last_failure_is_reported_once() {
    // The first instance fails and is ejected; the other one has weight 0.
    let log = run("
services:
  s:
    instances: 2
    balancer: {weighted: [1, 0]}
    outlier_ejection: {consecutive: 1, max_ejection: 100%}
    endpoints: {e: [{compute: 1ms}, {fail: 100%}]}
workloads: {w: {target: s.e, AT(0 10 20 30)}}
");
    let by_itself = Link::Failing {
        service: 0,
        why: RootCause::Nothing,
    };
    let ejected = Link::Ejected {
        edge: 0,
        why: RootCause::Nothing,
    };
    let after = vec![ejected, by_itself];
    let expected = [vec![by_itself], after.clone(), after.clone(), after];
    assert_eq!(chains(&log), expected);
}

#[test]
fn a_failed_startup_is_due_to_the_fault_of_its_dependency() {
    // `api` is crashed for 10 ms, and then needs `config`, which is down until 200 ms.
    let log = run("
services:
  api: {startup: {boot: 0s, steps: [{call: config.e}], retry: 10ms}, endpoints: {e: [{compute: 1ms}]}}
  config: {endpoints: {e: [{compute: 1ms}]}}
workloads: {w: {target: api.e, AT(5 100)}}
faults: [{at: 0s, for: 10ms, crash: {service: api}}, {at: 0s, for: 200ms, crash: {service: config}}]
");
    let down = |fault| {
        [Link::Down {
            service: 0,
            why: RootCause::Fault(fault),
        }]
    };
    assert_eq!(chains(&log), [down(0), down(1)]);
}
