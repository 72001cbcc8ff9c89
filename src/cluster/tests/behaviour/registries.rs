//! What reaches a registry: the built-in one behind the network, the peers of Eureka, and the recipe for Nacos.

use super::log::{Log, run_for};

/// Users call `s`, which has an instance in each of three zones. `r` can be its registry.
fn called(duration: &str, discovery: &str, faults: &str) -> Log {
    let text = format!(
        "
zones: {{a: {{}}, b: {{}}, c: {{}}}}
policies: {{p: [timeout: 50ms]}}
services:
  s: {{instances: 3, workers: 999, balancer: round_robin, discovery: {discovery}, endpoints: {{e: []}}}}
  r: {{instances: 2, zone: c, endpoints: {{e: []}}}}
workloads: {{w: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 1/s}}}}}}}}
faults: [{faults}]
"
    );
    run_for(duration, &text)
}

/// The seconds at which the users dropped an instance.
fn dropped(log: &Log) -> Vec<f64> {
    let drops = log.left_out("s").into_iter().filter(|change| change.1 > 0);
    drops.map(|change| change.0 / 1000.0).collect()
}

#[track_caller]
fn assert_one_dropped(log: &Log, within: std::ops::RangeInclusive<f64>) {
    let times = dropped(log);
    assert!(
        times.len() == 1 && within.contains(&times[0]),
        "{times:?} {within:?}"
    );
}

const LEASE: &str = "{lease: {heartbeat: 1s, expiry: 3s, eviction: 1s, refresh: 1s, response_cache: 0s, self_preservation: 0}}";

#[test]
fn an_instance_that_is_cut_off_from_the_built_in_registry_is_dropped() {
    // A lease ends 5 to 6 s later, and an eviction and a fetch take up to 1 s each. Gossip suspects for at least 4 s.
    for (discovery, within) in [(LEASE, 15.0..=18.0), ("{preset: consul}", 14.0..=40.0)] {
        for fault in [
            "loss: {from: s-1, ratio: 100%}",
            "partition: {groups: [[zone:a], [zone:b, zone:c]]}",
            "partition: {groups: [[s-1], [s, r, w]]}",
        ] {
            let log = called("60s", discovery, &format!("{{at: 10s, {fault}}}"));
            assert_one_dropped(&log, within.clone());
        }
        // The registry is with those whom a partition leaves out.
        for groups in ["[[s-1], [w]]", "[[zone:a], [zone:b]]"] {
            let fault = format!("{{at: 10s, partition: {{groups: {groups}}}}}");
            assert_eq!(
                dropped(&called("60s", discovery, &fault)),
                [0.0; 0],
                "{groups}"
            );
        }
    }
}

#[test]
fn the_built_in_registry_is_reached_like_a_named_one() {
    let named = LEASE.replace("heartbeat", "registry: r, heartbeat");
    for fault in [
        "loss: {from: s-1, ratio: 100%}",
        "loss: {to: w, ratio: 100%}",
    ] {
        let faults = format!("{{at: 10s, {fault}}}, {{at: 20s, crash: {{instance: s-2}}}}");
        let count = |discovery| dropped(&called("60s", discovery, &faults)).len();
        assert_eq!(count(LEASE), count(&named), "{fault}");
    }
}

/// Leases last 4 s, and all else takes at most 1 s.
const EUREKA: &str = "{preset: eureka, registry: r, lease_renewal_interval: 1s, lease_expiration_duration: 2s, \
    registry_fetch_interval: 1s, eviction_interval: 1s, loadbalancer_cache_ttl: 0s, response_cache_update_interval: 0s, \
    enable_self_preservation: false, renewal_percent_threshold: 0%}";

#[test]
fn a_server_of_eureka_passes_renewals_on_to_its_peer() {
    // No instance reaches one of the servers. After twice 3 minutes, all have turned to the other one.
    for server in ["r-1", "r-2"] {
        let log = called(
            "480s",
            EUREKA,
            &format!("{{at: 10s, loss: {{from: s, to: {server}, ratio: 100%}}}}"),
        );
        let changes = log.left_out("s");
        assert_eq!(changes.iter().map(|it| it.1).sum::<i64>(), 0, "{changes:?}");
        assert!(changes.iter().all(|it| it.0 < 385_000.0), "{changes:?}");
    }
}

#[test]
fn a_client_of_eureka_waits_three_minutes_for_an_unresponsive_server() {
    let times = |mode: &str| {
        let mut times = ["r-1", "r-2"].map(|server| {
            let faults = format!("{{at: 10s, crash: {{instance: {server}, mode: {mode}}}}}, {{at: 20s, stop: {{service: s}}}}");
            let slow_expiry = EUREKA.replace("duration: 2s", "duration: 10s");
            dropped(&called("400s", &slow_expiry, &faults))[0]
        });
        times.sort_by(f64::total_cmp);
        times
    };
    // A refusal makes a client turn to the peer at once.
    assert!(
        times("refuse")
            .iter()
            .all(|time| (20.0..=21.0).contains(time))
    );
    // The users ask one of the two servers, for the last time within 1 s of its crash. A lease lasts at most 20 s.
    let [of_other, of_own] = times("blackhole");
    assert!(of_other <= 32.0, "{of_other}");
    // They wait once more if that server also heads their list.
    let waits = [190.0..=191.0, 370.0..=371.0];
    assert!(waits.iter().any(|it| it.contains(&of_own)), "{of_own}");
}

/// A server copies the list of its peer only with `register-with-eureka`. The next heartbeats come up to 30 s later.
#[test]
fn a_restarted_server_that_does_not_register_serves_an_empty_list() {
    let failed = |discovery_of_registry: &str| {
        let metric = super::log::measure(&format!(
            "run: {{duration: 3m, replications: 40}}
services:
  r: {{instances: 2, {discovery_of_registry} endpoints: {{e: []}}}}
  s: {{instances: 2, discovery: {{preset: eureka, registry: r}}, endpoints: {{e: []}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 1/s}}}}}}}}
faults: [{{at: 1m, for: 10s, crash: {{instance: r-1}}}}]"
        ));
        1.0 - metric("w.availability")[1]
    };
    assert!(failed("") > 0.0);
    assert_eq!(failed("discovery: {preset: eureka, registry: r},"), 0.0);
}

/// Nacos 2 closes a connection that has been silent for 20 s (`KEEP_ALIVE_TIME`), and the balancer's cache lasts 35 s.
#[test]
fn the_recipe_for_nacos_waits_for_a_silent_connection() {
    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/presets.md");
    let page = std::fs::read_to_string(page).unwrap();
    let row = page
        .lines()
        .find(|line| line.starts_with("| Nacos"))
        .unwrap();
    let (_, recipe) = row.split_once("`discovery: ").unwrap();
    let (recipe, _) = recipe.split_once('`').unwrap();
    for (fault, silence) in [
        ("crash: {instance: s-1}", 0.0),
        ("stop: {instance: s-1}", 0.0),
        ("crash: {instance: s-1, mode: blackhole}", 20.0),
        ("pause: {instance: s-1}", 20.0),
    ] {
        let faults = format!("{{at: 10s, {fault}}}");
        assert_one_dropped(
            &called("90s", recipe, &faults),
            10.0 + silence..=46.0 + silence,
        );
        let without_cache = recipe.replace("high: 35s", "high: 1ms");
        assert_one_dropped(
            &called("90s", &without_cache, &faults),
            10.0 + silence..=11.1 + silence,
        );
    }
}
