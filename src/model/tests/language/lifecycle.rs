//! Standbys, memory and scaling to zero: what is refused, and where the message leads.

use super::{complaint, model};

fn text(keys: &str) -> String {
    format!(
        "stores: {{d: {{owner: s}}}}
services:
  s: {{{keys}, endpoints: {{e: [], get: [read: d.t], put: [write: d.t], listed: []}}}}
workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}
"
    )
}

#[test]
fn endpoints_write_unless_they_are_known_to_read() {
    let model = model(&text(
        "instances: 2, replication: {protocol: standby, read_only: [listed]}",
    ));
    let standby = model.services[0].standby.as_ref().unwrap();
    assert_eq!(standby.writes, [true, false, true, false]);
}

#[test]
fn mistakes_lead_to_the_right_key() {
    for (keys, words) in [
        (
            "replication: {protocol: primary_backup}, discovery: {dns: {ttl: 5s}}",
            "protocol: standby",
        ),
        (
            "replication: {protocol: raft, promotion: 5s}",
            "`promotion` needs `protocol: standby`",
        ),
        ("replication: {protocol: standby}", "at least 2 `instances`"),
        (
            "instances: 2, replication: {protocol: standby, heartbeat: 1s}",
            "`standby` has no `heartbeat`",
        ),
        (
            "instances: 2, replication: {protocol: standby, read_only: [put]}",
            "`put` has a `write` step",
        ),
        (
            "instances: 2, replication: {protocol: standby}, discovery: gossip",
            "only by its name",
        ),
        ("replication: {protocol: patroni}", "preset: patroni"),
        (
            "balancer: {per_connection: {max_lifetime: 30m}}",
            "`lifetime`",
        ),
        ("memory: {limit: 512, per_request: 1MiB}", "`512MiB`"),
        (
            "memory: {limit: 1GiB, base: 1GiB, per_request: 1B}",
            "no room for a single request",
        ),
        ("instances: 0", "min: 0"),
        (
            "instances: 0, autoscale: {max: 2, concurrency: 1}",
            "`min` is above `instances`",
        ),
        (
            "autoscale: {max: 2, concurrency: 1, spare: 1}",
            "node_startup",
        ),
    ] {
        let complaint = complaint(&text(keys));
        assert!(complaint.contains(words), "{keys}: {complaint}");
    }
}
