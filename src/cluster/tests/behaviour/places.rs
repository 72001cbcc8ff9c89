//! The placement of instances, and its effect on faults and messages.

use super::log::run;
use policy::Outcome::{Success, Timeout, Unavailable};

/// `web` is in zone a; the database as `place` says; both zones and their nodes fail in turn.
fn outcome(place: &str, fault: &str) -> policy::Outcome {
    let log = run(&format!(
        "
zones: {{a: {{}}, b: {{}}}}
policies: {{short: [timeout: 50ms]}}
services:
  web: {{endpoints: {{get: [{{call: db.get, policy: short}}]}}}}
  db: {{{place}, endpoints: {{get: [compute: 1ms]}}}}
workloads: {{w: {{target: web.get, AT(20)}}}}
faults: [{{at: 10ms, for: 100ms, {fault}}}]
"
    ));
    log.calls("web->db.get")[0].2
}

#[test]
fn a_zone_outage_crashes_the_instances_in_it() {
    assert_eq!(outcome("zone: b", "crash: {zone: b}"), Unavailable);
    assert_eq!(outcome("zone: b", "crash: {node: b-1}"), Unavailable);
    assert_eq!(
        outcome("zone: b", "partition: {groups: [[a], [b]]}"),
        Timeout
    );
    assert_eq!(outcome("zone: a", "crash: {zone: b}"), Success);
    assert_eq!(
        outcome("zone: a", "partition: {groups: [[a], [b]]}"),
        Success
    );
}

#[test]
fn services_outside_of_zones_are_hit_by_faults_that_name_them() {
    for fault in [
        "crash: {zone: b}",
        "crash: {node: b-1}",
        "pause: {zone: b}",
        "partition: {groups: [[a], [b]]}",
        "loss: {to: b, ratio: 1}",
    ] {
        assert_eq!(outcome("external: true", fault), Success, "{fault}");
    }
    assert_eq!(
        outcome("external: true", "crash: {service: db}"),
        Unavailable
    );
    assert_eq!(
        outcome("external: true", "crash: {instance: db-1}"),
        Unavailable
    );
    let apart = "partition: {groups: [[a], [db]]}";
    assert_eq!(outcome("external: true", apart), Timeout);
    assert_eq!(
        outcome("external: true", "loss: {to: db, ratio: 1}"),
        Timeout
    );
}

#[test]
fn messages_to_the_outside_go_between_zones() {
    let log = run("
network: {within_zone: {latency: 1ms}, between_zones: {latency: 10ms}}
services:
  web: {endpoints: {get: [call: near.get, call: far.get]}}
  near: {endpoints: {get: []}}
  far: {external: true, endpoints: {get: [call: farther.get]}}
  farther: {external: true, endpoints: {get: []}}
workloads: {w: {target: web.get, AT(0)}}
");
    assert_eq!(log.calls("web->near.get"), [(1.0, 3.0, Success)]);
    assert_eq!(log.calls("far->farther.get"), [(13.0, 33.0, Success)]);
    assert_eq!(log.calls("web->far.get"), [(3.0, 43.0, Success)]);
}

/// Without zones in the model, a balancer that prefers zones has no effect.
#[test]
fn zones_do_not_count_for_services_outside() {
    let log = run("
zones: {a: {}, b: {}}
services:
  web: {instances: 8, endpoints: {get: [call: far.get]}}
  far:
    external: true
    instances: 8
    balancer: zone_aware
    endpoints: {get: [call: back.get]}
  back: {instances: 8, balancer: zone_aware, endpoints: {get: []}}
workloads: {w: {target: web.get, AT(0 1 2)}}
");
    assert_eq!(log.count("w->web.get", Success), 3);
}
