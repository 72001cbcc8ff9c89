//! Tests of `record::replication`.

use crate::unit::testing;
use record::replication::*;
use record::{Entry, Value};
use stormglass_study::run;

#[test]
fn the_fingerprint_of_a_chain_is_fnv() {
    // The hash of "foobar\0\0", computed byte by byte by the definition of FNV-1a.
    let word = u64::from_le_bytes(*b"foobar\0\0");
    let foobar = 0x8594_4171_f739_67e8_u64;
    let prime = 0x0000_0100_0000_01b3_u64;
    // 0x85944171f73967e8 is the published FNV-1a of "foobar"; two zero bytes multiply twice.
    let expected = foobar.wrapping_mul(prime).wrapping_mul(prime);
    assert_eq!(chain(0xcbf2_9ce4_8422_2325, word), expected);
}

#[test]
fn a_maximum_is_that_of_all_runs() {
    let model = testing::model(
        "run: {duration: 10s, replications: 3}
services:
  db: {instances: 3, replication: {protocol: raft}, endpoints: {put: [compute: 1ms]}}
  mail: {endpoints: {send: [compute: 8ms]}}
  web: {endpoints: {get: [publish: jobs]}}
queues: {jobs: {consumer: mail.send}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 100/s}}}}
faults: [{at: 5s, crash: {leader: db}}]",
    );
    let record = run(&model, &Default::default(), &Default::default()).unwrap();
    for (entry, key, metric) in [
        (
            &record.groups["db"],
            "leaderless_ms.max",
            "groups.db.leaderless.max",
        ),
        (&record.queues["jobs"], "depth.max", "queues.jobs.depth.max"),
    ] {
        // No run's maximum equals that of another, so the highest is above their mean.
        assert!(entry.maximum(key) > record.metrics[metric].mean, "{key}");
        assert_eq!(of_maximum(&record, entry, key), "");
    }
    // A stored result may have only the mean.
    let mean = record.queues["jobs"].estimate("depth.max");
    let stored = Entry::from_iter([("depth.max", Value::Estimate(mean))]);
    assert_eq!(stored.maximum("depth.max"), mean.mean);
    assert_ne!(of_maximum(&record, &stored, "depth.max"), "");
}
