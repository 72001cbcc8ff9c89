//! Primaries that are cut off, and the writes that a failover loses.

use super::log::{Log, run_for};
use policy::Outcome::Success;
use stormglass_cluster::OrderState;
use study::record::Entry;

/// `near` and `far` each write ten times a second, to two instances in the zones a and b.
fn model(replication: &str, keys: &str, faults: &str) -> String {
    format!(
        "
zones: {{a: {{}}, b: {{}}, c: {{}}}}
policies: {{client: [timeout: 1s]}}
services:
  db:
    instances: 2
    zones: [a, b]
    replication: {{{replication}}}
    endpoints: {{put: []}}
    {keys}
  voters: {{instances: 3, zone: c, endpoints: {{vote: []}}}}
workloads:
  near: {{target: db.put, policy: client, arrivals: {{deterministic: {{rate: 10/s}}}}}}
  far: {{target: db.put, policy: client, arrivals: {{deterministic: {{rate: 10/s}}}}}}
faults: [{faults}]"
    )
}

/// The figures of `db` in one run of a minute.
fn figures(text: &str) -> Entry {
    let text = format!("run: {{duration: 60s, warmup: 0s, replications: 1}}{text}");
    let model = model::read(&text, "test.yaml", &(), &[]).unwrap().model;
    let record = study::run(&model, &Default::default(), &Default::default()).unwrap();
    assert!(record.violations.is_empty(), "{:?}", record.violations);
    record.groups["db"].clone()
}

/// The seconds at which the first and the last failed write of a workload began.
fn outage(log: &Log, workload: &str) -> Option<(f64, f64)> {
    let calls = log.calls(&format!("{workload}->db.put"));
    let failed = calls.iter().filter(|call| call.2 != Success);
    let times = failed.map(|call| call.0 / 1e3);
    Some((times.clone().reduce(f64::min)?, times.reduce(f64::max)?))
}

#[track_caller]
fn assert_within(value: f64, low: f64, high: f64) {
    assert!((low..=high).contains(&value), "{value}");
}

const PATRONI: &str = "preset: patroni, voters: voters";
const SENTINEL: &str = "preset: sentinel, down_after: 5s, voters: voters";
const ZONE: &str = "partition: {groups: [[zone:a, near], [zone:b, zone:c, far]]}";
const FROM_VOTERS: &str = "partition: {groups: [[zone:a], [zone:c]]}";

#[test]
fn patroni_demotes_a_primary_before_a_standby_takes_over() {
    let text = model(PATRONI, "", &format!("{{at: 5050ms, {ZONE}}}"));
    let log = run_for("60s", &text);
    // The next renewal is due within 10 s, and fails for 10 s.
    let (demoted, _) = outage(&log, "near").unwrap();
    assert_within(demoted, 15.0, 25.1);
    // The lease lasts 10 s more, and the standby waits 2 s for the old primary's status.
    let (_, promoted) = outage(&log, "far").unwrap();
    assert_within(promoted - demoted, 11.8, 12.0);
    let db = figures(&text);
    assert_eq!(db.count("split_brain.writes"), 0);
    // All that `near` wrote from 5.1 s until then.
    let written = ((demoted - 5.1) * 10.0).round() as u64;
    assert_eq!(db.count("lost_writes.at_least"), written);
}

#[test]
fn a_paused_primary_of_patroni_takes_writes_until_its_agent_has_run() {
    let pool = "balancer: {per_connection: {}}";
    // The number of writes that the old primary takes after it has resumed at 45.05 s.
    let split = |loop_wait: &str, more: &str| {
        let replication = format!("{PATRONI}, loop_wait: {loop_wait}");
        let faults = format!("{{at: 5050ms, for: 40s, pause: {{leader: db}}}}{more}");
        let text = model(&replication, pool, &faults).replace("timeout: 1s", "timeout: 1m");
        let db = figures(&text);
        assert_eq!(
            db.count("lost_writes.at_least"),
            db.count("split_brain.writes")
        );
        db.count("split_brain.writes") as f64
    };
    // The 800 writes that have waited for it, and 20 a second for the 0.21 to 1.03 s that were measured, whatever its loop.
    for loop_wait in ["1s", "10s"] {
        assert_within(split(loop_wait, ""), 804.0, 821.0);
    }
    // Without etcd, that check takes another 10 s.
    assert_within(
        split("1s", &format!(", {{at: 44s, {FROM_VOTERS}}}")),
        1004.0,
        1021.0,
    );
    // A server that restarts is a standby.
    assert_eq!(
        split("1s", ", {at: 44s, for: 2s, crash: {instance: db-1}}"),
        0.0
    );
}

#[test]
fn a_managed_database_fails_over_when_the_zone_of_its_primary_is_cut_off() {
    let fault = format!("{{at: 5050ms, {ZONE}}}");
    let text = model("protocol: standby, promotion: 20s", "", &fault);
    assert_eq!(outage(&run_for("60s", &text), "far"), Some((5.1, 25.0)));
    assert_eq!(figures(&text).count("split_brain.writes"), 0);
}

#[test]
fn a_standby_that_still_follows_loses_nothing_to_a_demotion() {
    let fault = format!("{{at: 5s, {FROM_VOTERS}}}");
    let db = figures(&model(&format!("{PATRONI}, lag: 1s"), "", &fault));
    assert_eq!(db.count("failovers"), 1);
    assert_eq!(db.get("lost_writes.count"), Some(&0.into()));
    assert_within(db.mean("leaderless_ms.total").unwrap(), 9_990.0, 10_010.0);
}

#[test]
fn a_primary_keeps_its_role_while_it_has_the_voters_or_is_back_in_time() {
    for (preset, fault) in [
        (PATRONI, format!("for: 9s, {FROM_VOTERS}")),
        (SENTINEL, format!("for: 4s, {FROM_VOTERS}")),
        (PATRONI, "partition: {groups: [[db-1], [db-2]]}".to_owned()),
        (PATRONI, "crash: {instance: voters-1}".to_owned()),
        (SENTINEL, "for: 20s, crash: {service: voters}".to_owned()),
        ("protocol: standby", FROM_VOTERS.to_owned()),
        (
            "protocol: standby",
            "partition: {groups: [[zone:a, zone:c], [zone:b]]}".to_owned(),
        ),
    ] {
        let text = model(preset, "", &format!("{{at: 5s, {fault}}}"));
        assert_eq!(outage(&run_for("60s", &text), "far"), None, "{fault}");
        assert_eq!(figures(&text).count("elections"), 0, "{preset}: {fault}");
    }
}

#[test]
fn patroni_has_no_primary_without_its_voters() {
    let text = model(
        PATRONI,
        "",
        "{at: 5s, for: 40050ms, crash: {service: voters}}",
    );
    let (first, last) = outage(&run_for("60s", &text), "far").unwrap();
    assert_within(first, 15.0, 25.1);
    assert_eq!(last, 45.0);
}

#[test]
fn redis_takes_writes_on_both_sides_until_the_partition_heals() {
    let text = model(SENTINEL, "", &format!("{{at: 5050ms, for: 30s, {ZONE}}}"));
    let log = run_for("60s", &text);
    assert_eq!(outage(&log, "near"), None);
    // `down_after`, up to a second each for a ping and the replica's report, and six steps of 53 to 100 ms.
    let (_, promoted) = outage(&log, "far").unwrap();
    assert_within(promoted, 10.2, 12.7);
    let db = figures(&text);
    assert_eq!(db.count("lost_writes.at_least"), 300);
    let split = db.mean("split_brain.time_ms").unwrap() / 1e3;
    assert!((split - (35.0 - (promoted + 0.1))).abs() < 1e-6, "{split}");
}

#[test]
fn open_connections_write_to_an_old_redis_until_it_is_reconfigured() {
    let fault = format!("{{at: 5050ms, for: 30s, {ZONE}}}");
    let pool = "balancer: {per_connection: {close_on_timeout: true}}";
    let text = model(SENTINEL, pool, &fault);
    // Sentinels reconnect within a second, and act on the report that follows 10 s after the first.
    let lost = figures(&text).count("lost_writes.at_least");
    assert_within(lost as f64, 400.0, 410.0);
    assert_eq!(outage(&run_for("60s", &text), "near"), None);
}

#[test]
fn a_loss_of_all_messages_is_a_partition() {
    let failovers = |ratio| {
        let fault = format!("{{at: 5s, loss: {{from: db-1, ratio: {ratio}}}}}");
        figures(&model(SENTINEL, "", &fault)).count("failovers")
    };
    assert_eq!([failovers("100%"), failovers("1%")], [1, 0]);
}

#[test]
fn a_crash_loses_the_writes_within_the_lag() {
    let crash = "{at: 5050ms, crash: {leader: db}}";
    let lost = |keys| {
        figures(&model(keys, "", crash))
            .get("lost_writes.count")
            .cloned()
    };
    // Two writes each at 4.8, 4.9 and 5 s.
    assert_eq!(lost("protocol: standby, lag: 300ms"), Some(6.into()));
    assert_eq!(lost("preset: patroni, lag: 0s"), Some(0.into()));
    assert_eq!(lost("preset: patroni"), None);
}

#[test]
fn an_order_is_lost_with_its_write() {
    let lost = |keys: &str, fault: &str| {
        let text = model(keys, "", &format!("{{at: 5050ms, {fault}}}"));
        let text = text.replace("put: []", "put: [write: shop.orders]")
            + "\nstores: {shop: {owner: db}}\norders: {workload: near, effects: [shop.orders]}";
        run_for("60s", &text).orders.unwrap()[OrderState::Lost as usize]
    };
    // Those of 4.8, 4.9 and 5 s.
    assert_eq!(
        lost("protocol: standby, lag: 300ms", "crash: {leader: db}"),
        3
    );
    assert_eq!(lost("preset: patroni, lag: 0s", "crash: {leader: db}"), 0);
    // All that the old primary takes while it is cut off.
    assert_eq!(lost(SENTINEL, &format!("for: 30s, {ZONE}")), 300);
}

#[test]
fn an_agent_promotes_the_standby_with_the_most_writes() {
    let faults =
        "{at: 1050ms, partition: {groups: [[db-1], [db-2]]}}, {at: 5050ms, crash: {leader: db}}";
    let two = model(SENTINEL, "", faults);
    assert_eq!(figures(&two).count("lost_writes.at_least"), 80);
    let three = figures(&two.replace("instances: 2", "instances: 3"));
    assert_eq!(three.count("failovers"), 1);
    assert_eq!(three.count("lost_writes.at_least"), 0);
}

/// An application in zone b that writes five times a second.
fn application(duration: &str, database: &str, fault: &str) -> (f64, f64) {
    let log = run_for(
        duration,
        &format!(
            "
zones: {{a: {{}}, b: {{}}, c: {{}}}}
policies: {{client: [timeout: 1s]}}
services:
  db: {{instances: 3, workers: 8, {database}, endpoints: {{put: [compute: 2ms]}}}}
  app: {{zone: b, workers: 50, endpoints: {{buy: [{{call: db.put, policy: client}}]}}}}
workloads: {{users: {{target: app.buy, arrivals: {{deterministic: {{rate: 5/s}}}}}}}}
faults: [{fault}]"
        ),
    );
    outage(&log, "app").unwrap()
}

#[test]
fn without_voters_the_majority_of_the_instances_decides() {
    let fault = "{at: 29900ms, partition: {groups: [[zone:a], [zone:b, zone:c]]}}";
    let (first, last) = application("5m", "replication: {preset: patroni}", fault);
    // 22 to 32 s of 300 s: about 90 % are available.
    assert_eq!(first, 30.0);
    assert_within(last, 51.7, 61.9);
}

#[test]
fn a_drained_standby_is_passed_over() {
    let database = "drained: [db-2], replication: {protocol: standby, promotion: 2s}";
    let fault = "{at: 9900ms, for: 1s, crash: {leader: db}}";
    assert_eq!(application("60s", database, fault), (10.0, 11.8));
}

#[test]
fn a_slow_link_adds_to_the_lag() {
    let lost = |add: &str| {
        let slow = format!("{{at: 2s, latency: {{from: db-1, to: db-2, add: {add}}}}}");
        let faults = format!("{slow}, {{at: 8050ms, crash: {{instance: db-1}}}}");
        let text = model("protocol: standby, promotion: 5s, lag: 1s", "", &faults);
        figures(&text).count("lost_writes.count")
    };
    // The writes of the last second were never sent. With 30 s, none from 2 s on has arrived at the promotion.
    assert_eq!([lost("1s"), lost("30s")], [2 * 10, 2 * 61]);
}
