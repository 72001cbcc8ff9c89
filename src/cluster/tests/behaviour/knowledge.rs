//! Nothing is known without a message: cancellations, closed connections, deliveries, heartbeats, watches and reads all
//! meet the latency and the faults of the network.

use super::log::{run, run_for};
use policy::Outcome::{Error, Success, Timeout, Unavailable};
use stormglass_cluster::MessageFact::{Acknowledged, DeadLettered, Published};

#[test]
fn a_cancellation_does_not_cross_a_partition() {
    let completed = |fault: &str| {
        let log = run(&format!(
            "
policies: {{quick: [timeout: 1s]}}
services:
  app: {{endpoints: {{save: [{{call: db.insert, policy: quick}}]}}}}
  db: {{abandoned: cancel, endpoints: {{insert: [compute: 3s]}}}}
workloads: {{w: {{target: app.save, AT(1000)}}}}
faults: [{fault}]"
        ));
        log.completed("db")
    };
    assert_eq!(completed(""), [0.0; 0]);
    assert_eq!(
        completed("{at: 1500ms, partition: {groups: [[app], [db]]}}"),
        [4000.0]
    );
    // It would arrive at 4.5 s.
    assert_eq!(
        completed("{at: 1500ms, latency: {from: app, to: db, add: 2500ms}}"),
        [4000.0]
    );
}

#[test]
fn a_callee_keeps_a_deadline_by_itself() {
    for fault in [
        "pause: {service: app}",
        "crash: {service: app, mode: blackhole}",
        "partition: {groups: [[app], [db]]}",
    ] {
        let log = run(&format!(
            "
policies: {{p: [deadline: 1s]}}
services:
  app: {{endpoints: {{get: [{{call: db.get, policy: p}}]}}}}
  db: {{endpoints: {{get: [compute: 5s]}}}}
workloads: {{w: {{target: app.get, AT(1000)}}}}
faults: [{{at: 1500ms, for: 6s, {fault}}}]"
        ));
        assert_eq!(log.busy("db"), [(1000.0, 1), (2000.0, 0)], "{fault}");
    }
}

#[test]
fn a_timeout_below_a_deadline_cancels_nothing() {
    let log = run("
policies: {client: [deadline: 1h], quick: [timeout: 1s]}
services:
  app: {endpoints: {get: [{call: db.get, policy: quick}]}}
  db: {endpoints: {get: [compute: 5s]}}
workloads: {w: {target: app.get, policy: client, AT(1000)}}");
    assert_eq!(log.completed("db"), [6000.0]);
}

#[test]
fn a_paused_process_reads_no_cancellation() {
    // The second request waits for the bulkhead, which the first would free at 2 s.
    let log = run("
policies: {quick: [timeout: 1s], one: [bulkhead: {max_concurrent: 1, queue: 5}]}
services:
  app: {workers: 2, abandoned: cancel, endpoints: {get: [{call: db.get, policy: one}]}}
  db: {workers: 2, endpoints: {get: [compute: 3s]}}
workloads:
  first: {target: app.get, policy: quick, AT(1000)}
  second: {target: app.get, AT(1100)}
faults: [{at: 1500ms, pause: {service: app}}]");
    assert_eq!(log.arrived("db"), [1000.0]);
}

#[test]
fn a_paused_process_goes_on_after_a_publish_when_it_resumes() {
    let log = run("
queues: {jobs: {consumer: db.get, force: 100ms}}
services:
  app: {endpoints: {get: [publish: jobs, call: other.get]}}
  db: {endpoints: {get: []}}
  other: {endpoints: {get: []}}
workloads: {w: {target: app.get, AT(0)}}
faults: [{at: 50ms, for: 450ms, pause: {service: app}}]");
    assert_eq!(log.arrived("other"), [500.0]);
}

#[test]
fn a_stopping_instance_does_not_wait_for_requests_on_the_wire() {
    // The stop ends at 2 s. The second request arrives at 2.05 s.
    let log = run("
network: {within_zone: {latency: 100ms}}
services:
  app: {shutdown: {pre_stop: 1s}, discovery: {kubernetes: {propagation: 1s}}, endpoints: {get: [compute: 1ms]}}
workloads: {w: {target: app.get, AT(1850 1950)}}
faults: [{at: 1s, stop: {service: app}}]");
    assert_eq!(
        log.calls("w->app.get"),
        [(1850.0, 2051.0, Success), (1950.0, 2150.0, Unavailable)]
    );
}

/// When the one message is handled that `worker-1` has got at 1.02 s, for 200 ms. Each hop takes 10 ms.
fn acknowledged(keys: &str, faults: &str) -> Vec<f64> {
    let log = run_for(
        "200s",
        &format!(
            "
network: {{within_zone: {{latency: 10ms}}}}
queues: {{jobs: {{ack_timeout: 30m, broker: mq, consumer: worker.handle, {keys}}}}}
services:
  api: {{endpoints: {{send: [publish: jobs]}}}}
  mq: {{endpoints: {{status: []}}}}
  worker: {{instances: 2, endpoints: {{handle: [compute: 200ms]}}}}
workloads: {{w: {{target: api.send, AT(990)}}}}
faults: [{faults}]"
        ),
    );
    log.messages("jobs", Acknowledged)
}

#[test]
fn a_broker_notices_a_silent_consumer_by_its_heartbeats() {
    let cut = "{at: 1100ms, partition: {groups: [[worker-1], [mq]]}}";
    for faults in [
        cut,
        &format!("{cut}, {{at: 1150ms, crash: {{instance: worker-1}}}}"),
        "{at: 1100ms, crash: {instance: worker-1, mode: blackhole}}",
        "{at: 1100ms, pause: {instance: worker-1}}",
    ] {
        assert_eq!(
            acknowledged("", faults),
            [1100.0 + 60_000.0 + 220.0],
            "{faults}"
        );
        assert_eq!(
            acknowledged("heartbeat_timeout: 5s", faults),
            [1100.0 + 5_000.0 + 220.0],
            "{faults}"
        );
    }
    // The machine of a dead process closes its connection.
    assert_eq!(
        acknowledged("", "{at: 1100ms, crash: {instance: worker-1}}"),
        [1110.0 + 220.0]
    );
}

#[test]
fn a_queue_that_is_pulled_delivers_only_to_who_asks() {
    for keys in ["preset: sqs", "poll_every: 1s"] {
        for fault in [
            "partition: {groups: [[worker], [mq]]}",
            "pause: {service: worker}",
        ] {
            let log = run_for(
                "200s",
                &format!(
                    "
queues: {{jobs: {{{keys}, broker: mq, consumer: worker.handle, max_deliveries: 1}}}}
services:
  api: {{endpoints: {{send: [publish: jobs]}}}}
  mq: {{endpoints: {{status: []}}}}
  worker: {{endpoints: {{handle: [compute: 100ms]}}}}
workloads: {{w: {{target: api.send, AT(5000)}}}}
faults: [{{at: 1s, for: 180s, {fault}}}]"
                ),
            );
            assert_eq!(
                log.messages("jobs", DeadLettered),
                [0.0; 0],
                "{keys}, {fault}"
            );
            let done = log.messages("jobs", Acknowledged);
            assert!(
                matches!(done[..], [181_100.0..=182_100.0]),
                "{keys}, {fault}: {done:?}"
            );
        }
    }
}

#[test]
fn a_dead_letter_travels_between_brokers() {
    let stored = |fault: &str| {
        let log = run(&format!(
            "
queues:
  jobs: {{broker: mq, consumer: worker.fail, max_deliveries: 1, dead_letter: lost}}
  lost: {{broker: archive, consumer: worker.keep}}
services:
  mq: {{endpoints: {{send: [publish: jobs]}}}}
  archive: {{endpoints: {{status: []}}}}
  worker: {{endpoints: {{fail: [compute: 100ms, fail: 100%], keep: []}}}}
workloads: {{w: {{target: mq.send, AT(1000)}}}}
faults: [{{at: 0s, for: 5s, {fault}}}]"
        ));
        log.messages("lost", Published)
    };
    assert_eq!(
        stored("latency: {from: mq, to: archive, add: 2s}"),
        [3100.0]
    );
    assert_eq!(stored("partition: {groups: [[mq], [archive]]}"), [5000.0]);
}

#[test]
fn heartbeats_that_are_slower_than_a_session_end_it() {
    let log = run_for("150s", "
services:
  api: {endpoints: {send: [publish: q]}}
  kafka: {stateful: true, endpoints: {status: []}}
  c: {instances: 2, endpoints: {handle: [wait: 10ms]}}
queues:
  q: {preset: kafka, broker: kafka, consumer: c.handle, sharing: {exclusive: {session: 20s, heartbeat: 1s}}}
workloads: {w: {target: api.send, AT(31000)}}
faults: [{at: 30s, latency: {from: c-1, to: kafka, add: 60s}}, {at: 30s, latency: {from: kafka, to: c-1, add: 60s}}]");
    // The session ends 20 s after the last heartbeat, and the other member learns of that with its next.
    let done = log.completed("c");
    assert!(matches!(done[0], 49_000.0..=52_000.0), "{done:?}");
}

#[test]
fn the_response_to_a_watch_takes_its_time() {
    let left_out = |fault: &str| {
        let log = run_for("100s", &format!("
services:
  consul: {{instances: 3, replication: {{protocol: raft, preset: consul}}, endpoints: {{status: []}}}}
  web: {{endpoints: {{get: [call: app.get]}}}}
  app: {{instances: 2, discovery: {{preset: consul, servers: consul, check: {{interval: 1s}}}}, endpoints: {{get: []}}}}
workloads: {{w: {{target: web.get, AT(0)}}}}
faults: [{{at: 30s, crash: {{instance: app-1}}}}, {fault}]"));
        log.left_out("app")[0].0
    };
    let delay = left_out("{at: 25s, latency: {from: consul, to: web, add: 40s}}") - left_out("");
    assert!((delay - 40_000.0).abs() < 1e-6, "{delay}");
}

#[test]
fn a_frozen_node_is_lost_after_its_timeout() {
    let left_out = |place: &str| {
        let log = run_for("100s", &format!("
zones: {{a: {{nodes: 2}}}}
services:
  app: {{instances: 2, discovery: {{kubernetes: {{propagation: 1s, node_timeout: 20s}}}}, endpoints: {{get: []}}}}
workloads: {{w: {{target: app.get, AT(0)}}}}
faults: [{{at: 30s, for: 40s, pause: {{{place}}}}}]"));
        log.left_out("app")
    };
    assert_eq!(left_out("node: a-1"), [(51_000.0, 1), (71_000.0, -1)]);
    assert_eq!(left_out("instance: app-1"), []);
}

#[test]
fn a_restarted_caller_needs_its_registry() {
    for (discovery, registry) in [
        ("preset: eureka, registry: reg", ""),
        ("lease: {registry: reg}", ""),
        (
            "preset: consul, servers: reg",
            "instances: 3, replication: {protocol: raft, preset: consul},",
        ),
    ] {
        let outcome = |fault: &str| {
            let log = run_for(
                "60s",
                &format!(
                    "
services:
  reg: {{{registry} endpoints: {{status: []}}}}
  web: {{endpoints: {{get: [call: app.get]}}}}
  app: {{discovery: {{{discovery}}}, endpoints: {{get: []}}}}
workloads: {{w: {{target: web.get, AT(39000 41001)}}}}
faults: [{{at: 40s, for: 1s, crash: {{service: web}}}}, {fault}]"
                ),
            );
            Vec::from_iter(log.calls("web->app.get").into_iter().map(|call| call.2))
        };
        assert_eq!(outcome(""), [Success, Success], "{discovery}");
        assert_eq!(
            outcome("{at: 35s, crash: {service: reg}}"),
            [Success, Unavailable],
            "{discovery}"
        );
    }
}

#[test]
fn a_read_needs_the_owner_of_its_store() {
    let calls = |fault: &str| {
        let log = run(&format!(
            "
policies: {{quick: [timeout: 1s]}}
stores: {{s: {{owner: db}}}}
services:
  db: {{endpoints: {{put: [write: s.x]}}}}
  app: {{endpoints: {{get: [read: s.x]}}}}
workloads: {{w: {{target: app.get, policy: quick, AT(2000)}}}}
faults: [{{at: 1s, {fault}}}]"
        ));
        log.calls("w->app.get")
    };
    assert_eq!(
        calls("latency: {from: db, to: app, add: 30ms}"),
        [(2000.0, 2030.0, Success)]
    );
    assert_eq!(calls("crash: {service: db}"), [(2000.0, 2000.0, Error)]);
    assert_eq!(
        calls("partition: {groups: [[app], [db]]}"),
        [(2000.0, 3000.0, Timeout)]
    );
}

#[test]
fn a_participant_keeps_its_lock_when_the_coordinator_vanishes() {
    // The first transaction works until 1.12 s. The second needs its key, which is freed when `app-1` is back.
    let log = run_for("60s", "
network: {within_zone: {latency: 10ms}}
services:
  app:
    instances: 2
    balancer: {priority: {primaries: 1}}
    discovery: {dns: {ttl: 1s}}
    endpoints: {save: [transaction: {preset: postgres, keys: {count: 1}, participants: [db.update, other.update]}]}
  db: {endpoints: {update: [compute: 100ms]}}
  other: {endpoints: {update: [compute: 100ms]}}
workloads: {w: {target: app.save, AT(1000 3000)}}
faults: [{at: 1100ms, for: 30s, crash: {instance: app-1, mode: blackhole}}]");
    let ends = log.ends("w->app.save");
    assert!(matches!(ends[..], [31_100.0..=32_000.0]), "{ends:?}");
}

#[test]
fn a_connection_with_a_running_query_is_not_used_again() {
    // The second request logs in again, and the third finds both places taken by queries that still run.
    let log = run("
policies: {quick: [timeout: 500ms]}
services:
  app:
    pools: {db: {size: 1, to: db}}
    endpoints: {get: [{hold: db, connect: [call: db.login], steps: [{call: db.get, policy: quick}]}]}
  db: {workers: 9, connections: {max: 2}, endpoints: {login: [], get: [compute: 20s]}}
workloads: {w: {target: app.get, AT(0 1000 2000)}}");
    assert_eq!(log.started("app->db.login"), [0.0, 1000.0]);
    assert_eq!(log.started("app->db.get"), [0.0, 1000.0]);
}

#[test]
fn the_first_connections_of_a_restarted_pool_cost_their_steps() {
    let log = run_for(
        "20s",
        "
services:
  app:
    workers: 2
    pools: {db: {size: 2, to: db, min_size: 2}}
    endpoints: {get: [{hold: db, connect: [call: db.login], steps: [call: db.get]}]}
  db: {endpoints: {login: [compute: 200ms], get: []}}
workloads: {w: {target: app.get, AT(1000 10100 10100)}}
faults: [{at: 4s, for: 6s, crash: {service: db}}, {at: 5s, for: 1s, crash: {service: app}}]",
    );
    // The pool tries from 6 s on, after pauses that double from 10 ms. Its next try would be at 11.11 s.
    let mut logins = log.calls("app->db.login");
    logins.retain(|login| login.0 >= 6000.0);
    let (failed, opened) = logins.split_at(9);
    assert_eq!(failed[8], (8550.0, 8550.0, policy::Outcome::Unavailable));
    assert_eq!(
        Vec::from_iter(opened.iter().map(|login| login.1)),
        [10_300.0, 10_500.0]
    );
}

#[test]
fn a_server_counts_the_connections_of_a_client_that_has_vanished() {
    let successes = |mode: &str| {
        let log = run(&format!("
services:
  old: {{pools: {{db: {{size: 1, to: db, min_size: 1}}}}, endpoints: {{get: [{{hold: db, steps: []}}]}}}}
  app: {{pools: {{db: {{size: 1, to: db}}}}, endpoints: {{get: [{{hold: db, steps: []}}]}}}}
  db: {{connections: {{max: 1, idle_timeout: 8s}}, endpoints: {{get: []}}}}
workloads: {{v: {{target: old.get, AT(0)}}, w: {{target: app.get, AT(6000 9000)}}}}
faults: [{{at: 5s, crash: {{service: old, mode: {mode}}}}}]"));
        log.count("w->app.get", Success)
    };
    assert_eq!([successes("refuse"), successes("blackhole")], [2, 1]);
}
