//! Errors that random models have found, each as the smallest model that showed it.

use super::LIMITS;
use super::check::{check, read};
use clock::Instant;
use stormglass_cluster::{EndReason, Limits, World};

/// Runs a model without its `run` and `name`, which are always the same.
fn holds_within(text: &str, limits: &Limits) -> EndReason {
    let text = format!("run: {{duration: 1s, seed: 1}}\n{text}");
    let loaded = read(&text).expect("it can be read");
    check(&loaded.model, limits).unwrap_or_else(|wrong| panic!("{wrong}\n{text}"))
}

fn holds(text: &str) {
    assert_eq!(holds_within(text, &LIMITS), EndReason::Finished);
}

/// A worker that becomes free takes the next task from the queue. That may be another task of the request that is
/// just continuing; if it has waited too long, it ends this request.
#[test]
fn a_request_ends_by_a_branch_of_its_own_that_waited_too_long() {
    for queue in ["fifo", "{codel: {target: 1ms, interval: 1ms}}"] {
        holds(&format!(
            "
policies: {{short: [timeout: 2500us]}}
services:
  s:
    threading: async
    queue: {{discipline: {queue}}}
    abandoned: drop_queued
    endpoints:
      e:
        - parallel: [[compute: 1ms, compute: 2ms], [compute: 1ms, compute: 1ms], []]
          require: 1
        - compute: 1ms
        - compute: 1ms
workloads:
  one: {{target: s.e, policy: short, batch: {{size: 1}}}}
  many: {{target: s.e, arrivals: {{deterministic: {{rate: 100/s}}}}}}
"
        ));
    }
}

/// Stopping a task that computes frees a worker, which must not take the next task of the request that is being
/// stopped.
#[test]
fn a_request_that_is_stopped_gets_none_of_its_workers_back() {
    holds(
        "
policies: {short: [timeout: 1ms]}
services:
  s:
    threading: async
    abandoned: cancel
    endpoints:
      e:
        - parallel: [[{parallel: [[compute: 1ms, compute: 1ms]]}, compute: 1ms], [], []]
          require: 1
        - compute: 1ms
workloads: {w: {target: s.e, policy: short, arrivals: {deterministic: {rate: 100/s}}}}
",
    );
}

/// The slot of a branch that a full queue refused was never used again.
#[test]
fn a_branch_that_is_refused_leaves_nothing_behind() {
    let few = Limits {
        in_flight: 20,
        ..LIMITS
    };
    let reason = holds_within(
        "
services:
  s:
    threading: async
    queue: {capacity: 0}
    endpoints: {e: [{parallel: [[compute: 1ms], [compute: 1ms]]}]}
workloads:
  first: {target: s.e, arrivals: {deterministic: {rate: 900/s}}}
  second: {target: s.e, arrivals: {deterministic: {rate: 800/s}}}
",
        &few,
    );
    assert_eq!(reason, EndReason::Finished);
}

/// A full queue refused a branch whose result was no longer needed, and the request was answered twice.
#[test]
fn a_request_that_has_been_answered_is_not_refused() {
    holds(
        "
network: {within_zone: {latency: 1ms}}
services:
  s:
    threading: async
    queue: {capacity: 1}
    endpoints:
      e: [{wait: 1ms}, {parallel: [[compute: 1ms, compute: 9ms], [], [compute: 1ms, compute: 1ms]], require: 1}]
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 400/s}}}}
",
    );
}

/// A job on shared cores kept the number of the event that brought its request. When its instance paused or
/// became slow, it was treated as a job with an event of its own.
#[test]
fn jobs_on_shared_cores_have_no_event_of_their_own() {
    holds(
        "
network: {within_zone: {latency: 1ms}}
services:
  s:
    workers: 2
    scheduling: processor_sharing
    endpoints: {e: [compute: 20ms]}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 100/s}}}}
faults:
  - {at: 15ms, for: 10ms, pause: {service: s}}
  - {at: 55ms, for: 10ms, slow: {service: s, factor: 3}}
",
    );
}

/// Calls of a crashed caller count as over, even if a limit stops the run before they are removed. The last
/// step that is allowed may be that of an event or of one of its consequences.
#[test]
fn a_limit_may_stop_a_run_between_an_event_and_what_follows_from_it() {
    for steps_at_one_instant in 1..60 {
        let few = Limits {
            steps_at_one_instant,
            ..LIMITS
        };
        holds_within(
            "
services:
  a: {workers: 9, endpoints: {e: [call: b.e]}}
  b: {workers: 9, abandoned: cancel, endpoints: {e: [compute: 5ms]}}
workloads: {w: {target: a.e, batch: {size: 5}}}
faults: [{at: 1ms, for: 1ms, crash: {service: a}}]
",
            &few,
        );
    }
}

/// A request that has answered keeps its worker for branches whose outcome no longer matters. The refusal of
/// another request in the meantime was explained by this answer, which has no cause if its caller gave up.
#[test]
fn a_worker_that_is_kept_after_the_answer_has_a_cause() {
    holds(
        "
network: {within_zone: {latency: 5ms}}
policies: {short: [timeout: 8ms]}
services:
  s:
    queue: {capacity: 0}
    endpoints: {e: [{parallel: [[compute: 20ms], []], require: 1}]}
workloads: {w: {target: s.e, policy: short, arrivals: {deterministic: {rate: 250/s}}}}
",
    );
}

/// Requests that were cancelled in a queue stayed there until they reached its front, which never happened at
/// the bottom of an overloaded stack.
#[test]
fn cancelled_requests_do_not_pile_up_in_a_queue() {
    let few = Limits {
        in_flight: 300,
        ..LIMITS
    };
    for discipline in ["fifo", "lifo", "priority", "adaptive_lifo", "{codel: {}}"] {
        let reason = holds_within(
            &format!(
                "
policies: {{short: [timeout: 20ms]}}
services:
  s: {{queue: {{discipline: {discipline}}}, abandoned: cancel, endpoints: {{e: [compute: 10ms]}}}}
workloads: {{w: {{target: s.e, policy: short, arrivals: {{deterministic: {{rate: 2000/s}}}}}}}}
"
            ),
            &few,
        );
        assert_eq!(reason, EndReason::Finished, "{discipline}");
    }
}

/// Calls that wait in their policy count as in flight, though no message was sent.
#[test]
fn calls_that_wait_in_their_policy_are_bounded_too() {
    let few = Limits {
        in_flight: 100,
        ..LIMITS
    };
    let reason = holds_within(
        "
policies: {queue: [rate_limit: {token_bucket: {rate: 1/h}, max_wait: 1000h}]}
services: {s: {endpoints: {e: []}}}
workloads: {w: {target: s.e, policy: queue, batch: {size: 1000}}}
",
        &few,
    );
    assert!(
        matches!(&reason, EndReason::Limit(why) if why.contains("100 requests or calls in flight")),
        "{reason:?}"
    );
}

/// The limit also holds if the clock is never checked.
#[test]
fn the_number_of_events_is_bounded() {
    let loaded = read(
        "
run: {duration: 1s}
services: {s: {endpoints: {e: [compute: 1ms]}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 100/s}}}}
",
    )
    .expect("it can be read");
    let few = Limits {
        events: 7,
        ..LIMITS
    };
    let mut world = World::new(&loaded.model, 1, 0);
    let ended = world.run(&mut (), Instant::NEVER, &few);
    assert_eq!(ended.events, 7);
    assert!(matches!(ended.reason, EndReason::Limit(_)), "{ended:?}");
}

/// Callers learn from an answer which replica leads, also if their calls have no policy.
#[test]
fn every_answer_updates_the_known_leader() {
    holds(
        "
policies:
  twice: [retry: {attempts: 3}, hedge: {delay: {quantile: 50%, initial: 1us}}]
queues:
  q: {consumer: store.get, sharing: {exclusive: {rebalance: 20ms}}}
services:
  web: {endpoints: {get: [{call: store.get}]}}
  store:
    instances: 2
    balancer: {maglev: {keys: 10, table_size: 13}}
    replication: {protocol: raft, heartbeat: 10ms, election_timeout: {uniform: {low: 30ms, high: 60ms}}, force: {exponential: {mean: 5ms}}}
    discovery: {health_check: {interval: 200ms, timeout: 5ms, unhealthy: 3}}
    endpoints: {get: []}
workloads:
  all: {target: store.get, arrivals: {poisson: {rate: 2000/s}}}
deployments:
- {service: store, at: 20ms}
",
    );
}

/// An instance reads its log before messages reach it, also if its start takes steps. Otherwise it acknowledges the commit
/// of a transaction that it does not remember.
#[test]
fn a_participant_recovers_before_its_startup_steps_end() {
    holds(
        "
zones: {z0: {}, z1: {}}
policies:
  p1: [retry: {attempts: 3, backoff: {linear: {initial: 10ms, increment: 1ms, max: 210ms}}}]
queues:
  q0: {consumers: [s1.e0, s0.e0], sharing: {exclusive: {rebalance: 5ms, session: 50ms}}, force: {mixture: [{weight: 1, value: 5ms}, {weight: 2, value: 2ms}]}}
services:
  s0:
    instances: 2
    endpoints:
      e0: [{transaction: {protocol: two_phase_commit, participants: [{work: s1.e1}], keys: {count: 1}, force: {exponential: {mean: 1us}}}}, {wait: {normal: {mean: 200ms, sd: 5ms}}}, {choose: [{weight: 4, steps: []}, {weight: 1, steps: [{publish: q0}]}]}]
  s1:
    instances: 2
    startup: {boot: {mixture: [{weight: 1, value: 2ms}, {weight: 2, value: 5ms}]}, steps: [{call: s0.e0}, {compute: 1ms}]}
    endpoints:
      e0: [{choose: [{weight: 4, steps: []}, {weight: 1, steps: [{call: s1.e0}]}]}, {fail: 10%}, {choose: [{weight: 2, steps: []}, {weight: 1, steps: [{publish: q0}]}]}, {compute: 50ms}]
      e1: [{parallel: [[{cache: {keys: {count: 2}}}]]}]
workloads:
  w0: {target: s0.e0, closed: {users: 9, think: {mixture: [{weight: 1, value: 10ms}, {weight: 2, value: 1ms}]}}}
faults:
  - {mtbf: 20ms, mttr: 1ms, crash: {zone: z0, mode: refuse}}
  - {mtbf: {hyperexponential: {mean: 1us, cv: 3}}, mttr: {mixture: [{weight: 1, value: 1ms}, {weight: 2, value: 5ms}]}, pause: {zone: z1}}
",
    );
}

#[test]
fn a_spare_slot_of_the_compact_form_changes_no_cause() {
    let text = "\
run: {duration: 1s, warmup: 0s}
zones: {a: {}, b: {}}
network: {}
policies: {p: [timeout: 10s], q: [timeout: 20ms]}
faults: [{at: 300ms, for: 50ms, crash: {zone: a}}]
workloads:
  a: {target: s0.e, arrivals: {poisson: {rate: 400/s}}, policy: q}
  b: {target: s1.e, arrivals: {deterministic: {rate: 100/s}}}
services:
  s0: {instances: 3, workers: 1, threading: blocking, balancer: random, endpoints: {e: [{compute: 1ms}, {call: s1.e}, {compute: 300us}, {call: s2.e}, {compute: 300us}, {choose: [{weight: 1, steps: [{call: s3.e}]}, {weight: 2, steps: []}]}]}}
  s1: {instances: 3, workers: 1, threading: async, balancer: random, endpoints: {e: [{compute: 1ms}, {choose: [{weight: 1, steps: [{call: s2.e}]}, {weight: 2, steps: []}]}, {call: s3.e}]}}
  s2: {instances: 3, workers: 1, threading: blocking, balancer: round_robin, endpoints: {e: [{compute: 1ms}, {call: s3.e}]}}
  s3: {instances: 1, workers: 1, threading: blocking, balancer: random, endpoints: {e: [{compute: 0s}]}}
";
    super::holds_for(text, &LIMITS).unwrap();
}

#[test]
fn instances_that_end_themselves_may_get_attempts_while_they_are_down() {
    for keys in [
        "recycle: {after: 5}, endpoints: {e: []}",
        "endpoints: {e: [crash: 20%]}",
    ] {
        holds(&format!(
            "
services: {{s: {{startup: 50ms, {keys}}}}}
workloads: {{u: {{target: s.e, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
"
        ));
    }
}

/// A paused instance rejects nothing, also if a step has paused it.
#[test]
fn a_pause_step_lets_a_queue_exceed_its_capacity() {
    holds(
        "
services: {api: {queue: {capacity: 2}, endpoints: {get: [compute: 1ms], collect: [pause: 500ms]}}}
workloads:
  users: {target: api.get, arrivals: {deterministic: {rate: 20/s}}}
  gc: {target: api.collect, batch: {size: 1, at: 110ms}}
",
    );
}

/// JSON has to quote it.
#[test]
fn none_may_be_quoted() {
    let model = |none: &str| {
        let text = format!(
            "
services:
  shop: {{endpoints: {{buy: [transaction: {{protocol: xa, prepare_timeout: {none}, participants: [db.put]}}]}}}}
  db: {{endpoints: {{put: [compute: 1ms]}}}}
workloads: {{users: {{target: shop.buy, batch: {{size: 1}}}}}}
"
        );
        read(&text).expect("it can be read").model
    };
    assert_eq!(model("\"none\""), model("none"));
}

/// The autoscaler's look at the instance moves its quota into a period in which it is not throttled.
#[test]
fn an_autoscaler_measures_an_instance_that_was_paused_while_throttled() {
    holds(
        "
zones: {z: {cores: 2}}
services:
  s:
    cores: 0.2
    quota: {period: 10ms}
    autoscale: {min: 1, max: 2, utilization: 50%, interval: 20ms}
    endpoints: {e: [compute: 200ms]}
workloads: {w: {target: s.e, batch: {size: 1}}}
faults: [{at: 5ms, pause: {service: s}}]
",
    );
}

/// The balancer must learn of the end at the instance that it chose, not at the leader.
#[test]
fn a_new_version_forwards_requests_that_any_replica_used_to_serve() {
    holds(
        "
stores: {st: {owner: s}}
services:
  s:
    instances: 3
    balancer: least_requests
    replication: {protocol: primary_backup, heartbeat: 10ms, election_timeout: 30ms, reads: any}
    endpoints: {e: [read: st.t]}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 100/s}}}}
deployments:
  - {service: s, at: 200ms, strategy: all_at_once, change: {set: {services.s.endpoints.e: [write: st.t]}}}
",
    );
}

/// The orchestrator gives up on a step that has timed out, while the participant still forces its record.
#[test]
fn a_step_that_is_done_after_its_saga_has_given_up_marks_no_key() {
    holds(
        "
policies: {short: [timeout: 5ms]}
services:
  shop:
    endpoints:
      buy:
        - transaction:
            protocol: saga
            participants: [{work: db.put, policy: short}]
            keys: {count: 1}
            undo_attempts: 1
            retry_interval: 5ms
            force: 50ms
  db: {endpoints: {put: []}}
workloads: {w: {target: shop.buy, batch: {size: 1}}}
",
    );
}

/// The inner timer moves to a detached call, and with the second timeout back to the slot that it had at first.
#[test]
fn a_timer_may_return_to_the_place_of_its_cancelled_event() {
    holds(
        "
network: {within_zone: {latency: 1s}}
policies: {p: [{timeout: 1ms, cancels: false}, {timeout: 2ms, cancels: false}, {timeout: 5ms}]}
services: {s: {endpoints: {e: []}}}
workloads: {w: {target: s.e, policy: p, batch: {size: 1}}}
",
    );
}

/// An attempt is sent to an instance that is down, and reaches its successor. The fast path counted both.
#[test]
fn an_attempt_is_sent_to_a_dead_instance_only_once() {
    holds(
        "
zones: {z0: {}, z1: {}}
network: {within_zone: {latency: 50ms}}
services: {db: {instances: 2, replication: {promotion: 0s, protocol: standby}, endpoints: {e0: []}}}
workloads: {writers: {arrivals: {poisson: {rate: 200/s}}, target: db.e0}}
faults:
  - {mtbf: 70ms, mttr: 30ms, stop: {replace: true, zone: z0}}
  - {mtbf: 100ms, mttr: 2ms, crash: {leader: db}}
  - {at: 1us, pause: {zone: z1}}
",
    );
}

/// The third branch ends while the answer is on its way to the caller. The memory of its request was never released.
#[test]
fn a_request_releases_its_memory_whenever_its_last_branch_ends() {
    holds(
        "
services:
  a: {threading: async, endpoints: {e: [transaction: {protocol: two_phase_commit, coordinator: b, force: 20ms, participants: [work: b.e]}]}}
  b: {memory: {limit: 1MiB, per_request: 1MiB}, endpoints: {e: [{parallel: {steps: [], times: 3}, require: 2}]}}
workloads: {w: {closed: {users: 4}, target: a.e}}
",
    );
}
