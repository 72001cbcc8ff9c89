//! Reads by another service than the owner: at the owner, at a read replica, or from a cache.

use super::log::{Log, run, run_for};
use policy::Outcome::{Conflict, Error, Success, Timeout};

/// By how many milliseconds the stale reads of replicas and caches were out of date.
fn staleness(log: &Log) -> Vec<f64> {
    log.copies.iter().filter_map(|read| read.2).collect()
}

/// `app` does a step ten times a second, for which it needs `db`.
fn reader(step: &str, owner: &str, fault: &str) -> Log {
    run_for(
        "35s",
        &format!(
            "
stores: {{s: {{owner: db}}}}
policies: {{client: [timeout: 1s]}}
services:
  db: {{{owner}, endpoints: {{get: [read: s.t]}}}}
  app: {{workers: 500, endpoints: {{show: [{step}]}}}}
workloads: {{w: {{target: app.show, policy: client, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10050ms, {fault}}}]"
        ),
    )
}

const STANDBY: &str = "instances: 2, replication: {protocol: standby, promotion: 20s}";

#[test]
fn a_read_at_the_owner_fails_while_there_is_no_primary() {
    let log = reader("{read: s.t, fresh: true}", STANDBY, "crash: {leader: db}");
    // Those from 10.1 s to 30 s.
    assert_eq!(log.count("w->app.show", Error), 200);
}

#[test]
fn a_read_at_the_owner_ends_as_a_call_does() {
    let raft = "instances: 3, balancer: round_robin, replication: {protocol: raft}";
    for (owner, fault) in [
        (STANDBY, "for: 5s, pause: {leader: db}"),
        (raft, "for: 5s, crash: {instance: db-1}"),
        (
            "instances: 2, balancer: round_robin",
            "crash: {instance: db-1}",
        ),
        ("workers: 1", "for: 5s, errors: {service: db, ratio: 100%}"),
        ("workers: 1", "for: 5s, partition: {groups: [[app], [db]]}"),
        ("workers: 1", "for: 5s, latency: {to: db, add: 30ms}"),
    ] {
        let [read, called] = ["read: s.t", "call: db.get"]
            .map(|step| reader(step, owner, fault).calls("w->app.show"));
        assert_eq!(read, called, "{owner}: {fault}");
        let is_harmed = |call: &(f64, f64, _)| call.2 != Success || call.1 > call.0;
        assert!(read.iter().any(is_harmed), "{owner}: {fault}");
    }
}

/// The owner is in zone x, and so its replica in y, with the reader.
fn replicated(rest: &str) -> Log {
    run_for(
        "40s",
        &format!(
            "
zones: {{x: {{}}, y: {{}}}}
stores: {{s: {{owner: db, replicas: 1, lag: 10ms}}}}
policies: {{client: [timeout: 5s]}}
services:
  db: {{zone: x, endpoints: {{put: [write: s.t]}}}}
  app: {{zone: y, workers: 10, endpoints: {{show: [wait: 50ms, read: s.t]}}}}
{rest}"
        ),
    )
}

#[test]
fn a_replica_that_is_cut_off_from_its_owner_is_stale() {
    let log = replicated(
        "
workloads:
  writes: {target: db.put, arrivals: {deterministic: {rate: 10/s}}}
  w: {target: app.show, arrivals: {deterministic: {rate: 10/s}}}
faults: [{at: 9980ms, for: 20s, partition: {groups: [[zone:x], [zone:y]]}}]",
    );
    // The reads from 10.05 s to 29.95 s miss the write at 10 s.
    let expected = Vec::from_iter((0..200).map(|read| f64::from(50 + 100 * read)));
    assert_eq!(staleness(&log), expected);
}

#[test]
fn a_replica_catches_up_when_the_partition_heals() {
    let log = replicated(
        "
workloads: {writes: {target: db.put, AT(2000)}, w: {target: app.show, AT(2955 2965)}}
faults: [{at: 1s, for: 2s, partition: {groups: [[zone:x], [zone:y]]}}]",
    );
    assert_eq!(log.copies, [(3005.0, 0, Some(1005.0)), (3015.0, 0, None)]);
}

#[test]
fn writes_and_reads_take_their_time_to_a_replica() {
    let log = replicated(
        "
network: {within_zone: {latency: 1ms}, between_zones: {latency: 30ms}}
workloads: {writes: {target: db.put, AT(99)}, w: {target: app.show, AT(87 89)}}",
    );
    // The write at 100 ms is applied at 140 ms. A read reaches the replica 52 ms after it was issued.
    assert_eq!(log.copies, [(139.0, 0, Some(39.0)), (141.0, 0, None)]);
    assert_eq!(log.ends("w->app.show"), [141.0, 143.0]);
}

#[test]
fn a_reader_that_is_cut_off_from_its_replica_gets_no_response() {
    let calls = |keys: &str| {
        replicated(&format!(
            "
workloads: {{w: {{target: app.show, policy: client, AT(1950)}}}}
faults: [{{at: 1s, for: 1500ms, partition: {{groups: [[app], [db]]{keys}}}}}]"
        ))
        .calls("w->app.show")
    };
    assert_eq!(calls(", retransmit: false"), [(1950.0, 6950.0, Timeout)]);
    // TCP tries again after 200, 400 and 800 ms.
    assert_eq!(calls(""), [(1950.0, 2800.0, Success)]);
}

#[test]
fn a_replica_is_down_with_its_zone() {
    let calls = |mode: &str| {
        let log = run(&format!(
            "
zones: {{x: {{}}, y: {{}}}}
stores: {{s: {{owner: db, replicas: 1}}}}
policies: {{client: [timeout: 5s]}}
services:
  db: {{zone: x, endpoints: {{put: [write: s.t]}}}}
  app: {{zone: x, workers: 2, endpoints: {{show: [read: s.t]}}}}
workloads: {{w: {{target: app.show, policy: client, AT(2000 8000)}}}}
faults: [{{at: 1s, for: 2s, crash: {{zone: y, mode: {mode}}}}}]"
        ));
        log.calls("w->app.show")
    };
    let later = (8000.0, 8000.0, Success);
    assert_eq!(calls("refuse"), [(2000.0, 2000.0, Error), later]);
    assert_eq!(calls("blackhole"), [(2000.0, 7000.0, Timeout), later]);
}

#[test]
fn the_lag_of_a_replica_does_not_depend_on_the_writes() {
    let log = |table: &str| {
        run_for(
            "30s",
            &format!(
                "
stores: {{s: {{owner: db, replicas: 1, lag: {{exponential: {{mean: 100ms}}}}}}}}
services:
  db: {{endpoints: {{rare: [write: s.rare], hot: [write: s.hot]}}}}
  app: {{endpoints: {{show: [wait: 5ms, read: s.{table}]}}}}
workloads:
  rare: {{target: db.rare, arrivals: {{deterministic: {{rate: 1/s}}}}}}
  hot: {{target: db.hot, arrivals: {{deterministic: {{rate: 1000/s}}}}}}
  w: {{target: app.show, arrivals: {{deterministic: {{rate: 100/s}}}}}}"
            ),
        )
    };
    // A write each second is missing for 100 ms on average. Each bound is over three standard errors of 3,000 reads.
    let share = staleness(&log("rare")).len() as f64 / 3000.0;
    assert!((share - 0.1).abs() < 0.017, "{share}");
    let behind = staleness(&log("hot"));
    let mean = behind.iter().sum::<f64>() / behind.len() as f64;
    assert!((mean - 100.0).abs() < 6.0, "{mean}");
}

/// `db` is written at 1 s and 1.5 s. `app` looks a key up at these times.
fn cached(owner: &str, steps: &str, times: &str) -> Log {
    run(&format!(
        "
stores: {{s: {{owner: db}}}}
services:
  db: {{{owner}, endpoints: {{put: [write: s.t], get: [read: s.t, wait: 100ms]}}}}
  app: {{workers: 10, endpoints: {{show: [{steps}]}}}}
workloads: {{writes: {{target: db.put, AT(1000 1500)}}, w: {{target: app.show, AT({times})}}}}"
    ))
}

#[test]
fn a_hit_reads_the_version_that_its_miss_has_read() {
    for owner in ["workers: 10", "instances: 3, replication: {protocol: raft}"] {
        for miss in [
            "read: s.t",
            "call: db.get",
            "parallel: [[call: db.get], []]",
        ] {
            for keys in ["ttl: 2s", "ttl: 2s, coalesce: true"] {
                let step = format!("cache: {{keys: {{}}, {keys}, miss: [{miss}]}}");
                let log = cached(owner, &step, "700 900 1200 2000 3000 3200");
                let expected = [
                    (900.0, 0, None),
                    (1200.0, 0, Some(200.0)),
                    (2000.0, 0, Some(1000.0)),
                    (3200.0, 0, None),
                ];
                assert_eq!(log.copies, expected, "{owner}: {step}");
            }
        }
    }
}

#[test]
fn a_value_can_be_stale_before_it_is_stored() {
    // It is read at 950 ms, and stored at 1,050 ms, when a second request has waited for it.
    let step = "cache: {keys: {}, coalesce: true, miss: [call: db.get]}";
    let log = cached("workers: 10", step, "950 1020 1100");
    assert_eq!(staleness(&log), [50.0, 100.0]);
}

#[test]
fn every_kind_of_cache_keeps_a_version() {
    for (cache, times, expected) in [
        ("keys: {}, starts: full, miss: [read: s.t]", "2000", 1000.0),
        ("hit_ratio: 100%, miss: [read: s.t]", "500 2000", 1000.0),
        // The outer cache is filled at 1.2 s from the inner one.
        (
            "keys: {}, ttl: 600ms, miss: [cache: {keys: {}, miss: [read: s.t]}]",
            "500 1200 1700",
            700.0,
        ),
    ] {
        let log = cached("workers: 10", &format!("cache: {{{cache}}}"), times);
        assert_eq!(staleness(&log).last(), Some(&expected), "{cache}");
    }
}

#[test]
fn a_conditional_write_after_a_hit_is_tested_against_the_cached_version() {
    let outcomes = |after: &str| {
        let log = run(&format!(
            "
stores: {{s: {{owner: db}}}}
services:
  db:
    endpoints: {{edit: [cache: {{keys: {{}}, miss: [read: s.t]}}, {{write: s.t, if_unchanged: true}}{after}]}}
workloads: {{w: {{target: db.edit, AT(0 10 20)}}}}"
        ));
        Vec::from_iter(log.calls("w->db.edit").iter().map(|call| call.2))
    };
    assert_eq!(outcomes(""), [Success, Conflict, Conflict]);
    assert_eq!(outcomes(", invalidate: key"), [Success; 3]);
}
