//! An instance is not its slot: a successor has its own address, and its own place.

use super::log::run_for;
use policy::Outcome::{Success, Unavailable};

/// The outcomes of a request at 12 s and one at 110 s, if the only instance is replaced at 10 s.
fn outcomes(discovery: &str, faults: &str) -> Vec<policy::Outcome> {
    let log = run_for(
        "120s",
        &format!(
            "
services:
  reg: {{endpoints: {{status: []}}}}
  app: {{stateful: true, startup: 1s, discovery: {{{discovery}}}, endpoints: {{get: []}}}}
workloads: {{w: {{target: app.get, AT(12000 110000)}}}}
faults: [{{at: 10s, stop: {{service: app, replace: true}}}}, {faults}]"
        ),
    );
    log.calls("w->app.get")
        .into_iter()
        .map(|call| call.2)
        .collect()
}

#[test]
fn callers_have_to_learn_the_address_of_a_successor() {
    assert_eq!(
        outcomes("kubernetes: {propagation: 5s}", ""),
        [Unavailable, Success]
    );
    assert_eq!(
        outcomes("kubernetes: {propagation: 500ms}", ""),
        [Success, Success]
    );
    for discovery in ["preset: eureka, registry: reg", "lease: {registry: reg}"] {
        assert_eq!(outcomes(discovery, "")[1], Success, "{discovery}");
        let without_registry = outcomes(discovery, "{at: 5s, crash: {service: reg}}");
        assert_eq!(without_registry, [Unavailable; 2], "{discovery}");
    }
    for discovery in [
        "dns: {ttl: 30s}",
        "gossip: {}",
        "preset: consul",
        "health_check: {}",
    ] {
        assert_eq!(outcomes(discovery, "")[1], Success, "{discovery}");
    }
}

#[test]
fn an_instance_that_is_restarted_in_place_keeps_its_address() {
    let log = run_for(
        "20s",
        "
services:
  reg: {endpoints: {status: []}}
  app: {startup: 1s, discovery: {preset: eureka, registry: reg}, endpoints: {get: []}}
workloads: {w: {target: app.get, AT(12000)}}
deployments: [{service: app, at: 10s, strategy: all_at_once}]
faults: [{at: 5s, crash: {service: reg}}]",
    );
    assert_eq!(log.count("w->app.get", Success), 1);
}

#[test]
fn a_successor_has_a_closed_breaker() {
    let last = |event: &str| {
        let log = run_for("20s", &format!("
policies: {{p: [circuit_breaker: {{window: {{consecutive: 1}}, open_for: 1h, scope: instance}}]}}
services: {{app: {{endpoints: {{get: []}}}}}}
workloads: {{w: {{target: app.get, policy: p, AT(1000 15000)}}}}
faults: [{{at: 0s, for: 2s, errors: {{service: app, ratio: 100%}}}}, {{at: 5s, for: 1s, crash: {{service: app}}}}]
{event}"));
        log.calls("w->app.get")[1].2
    };
    assert_ne!(last(""), Success);
    assert_eq!(
        last("deployments: [{service: app, at: 10s, strategy: all_at_once}]"),
        Success
    );
}

#[test]
fn no_instance_is_placed_in_a_zone_that_is_down() {
    let log = run_for("300s", "
zones: {a: {}, b: {}}
services:
  app:
    instances: 2
    workers: 20
    discovery: {kubernetes: {}}
    autoscale: {min: 2, max: 6, utilization: 30%}
    endpoints: {get: [compute: 1s]}
workloads: {w: {target: app.get, arrivals: {deterministic: {rate: [{at: 0s, rate: 10/s}, {at: 30s, rate: 70/s, ramp: 60s}]}}}}
faults: [{at: 10s, crash: {zone: b}}]");
    // Of six, only the one that was there stays down.
    assert_eq!(2 + log.up("app").iter().map(|it| it.1).sum::<i64>(), 5);
}
