//! A primary with a standby, and names that callers look up.

use super::log::{Log, run, run_for};
use policy::Outcome::{self, Error, Success, Unavailable};
use stormglass_cluster::{Link, RootCause};

/// A database whose standby is promoted 2 s after a failure.
fn database(keys: &str, load: &str, faults: &str) -> Log {
    run(&format!(
        "
services:
  db:
    instances: 2
    replication: {{protocol: standby, promotion: 2s, read_only: [get]}}
    endpoints: {{put: [compute: 1ms], get: [compute: 1ms]}}
    {keys}
workloads: {{w: {{{load}}}}}
faults: [{faults}]
"
    ))
}

fn outcomes(log: &Log, edge: &str) -> Vec<Outcome> {
    log.calls(edge).iter().map(|call| call.2).collect()
}

/// When the writes began that an old primary refused.
fn refused(log: &Log) -> Vec<f64> {
    let calls = log.calls("w->db.put").into_iter();
    calls
        .filter(|call| call.2 == Error)
        .map(|call| call.0)
        .collect()
}

/// Back at 2.75 s, and replaced at 3.05 s.
const CRASH: &str = "{at: 1050ms, for: 1700ms, crash: {leader: db}}";
const STEADY: &str = "target: db.put, arrivals: {deterministic: {rate: 10/s}}";

#[test]
fn the_old_primary_comes_back_read_only() {
    let log = database("", "target: db.put, AT(1000 2700 2800 3049 3051)", CRASH);
    assert_eq!(
        outcomes(&log, "w->db.put"),
        [Success, Unavailable, Error, Error, Success]
    );
    let why = RootCause::Fault(0);
    assert_eq!(
        log.causes[1],
        (2800.0, vec![Link::ReadOnly { service: 0, why }])
    );
    let log = database("", "target: db.get, AT(2700 2800)", CRASH);
    assert_eq!(outcomes(&log, "w->db.get"), [Unavailable, Success]);
}

#[test]
fn connections_stay_on_the_old_primary_for_their_lifetime() {
    // Three of five are opened at 2.8, 2.9 and 3 s. Each is used every 0.5 s, the last time 5.5 s later.
    let pool = "balancer: {per_connection: {connections: 5, lifetime: 6s, jitter: 0}}";
    let rounds = (0..12).map(|round| f64::from(round) * 500.0);
    let expected = rounds.flat_map(|round| [2800.0, 2900.0, 3000.0].map(|first| first + round));
    assert_eq!(
        refused(&database(pool, STEADY, CRASH)),
        Vec::from_iter(expected)
    );
}

#[test]
fn a_pool_that_closes_on_the_error_recovers_with_the_name() {
    let pool = "balancer: {per_connection: {connections: 5, close_on_read_only: true}}";
    assert_eq!(
        refused(&database(pool, STEADY, CRASH)),
        [2800.0, 2900.0, 3000.0]
    );
}

#[test]
fn a_primary_that_is_down_until_the_name_has_moved_keeps_no_connection() {
    let pool = "balancer: {per_connection: {connections: 5}}";
    let log = database(pool, STEADY, "{at: 1050ms, for: 3s, crash: {leader: db}}");
    // Those from 1.1 to 3 s.
    assert_eq!(log.count("w->db.put", Unavailable), 20);
    assert_eq!(refused(&log), [0.0; 0]);
}

#[test]
fn callers_learn_of_the_promotion_evenly_within_the_ttl() {
    let log = run("
services:
  app: {instances: 100, endpoints: {e: [call: db.put]}}
  db:
    instances: 2
    replication: {protocol: standby, promotion: 2s}
    discovery: {dns: {ttl: 4s}}
    endpoints: {put: []}
workloads: {w: {target: app.e, AT(0)}}
faults: [{at: 1s, crash: {leader: db}}]
");
    let noticed = log.noticed("db");
    assert_eq!(noticed.len(), 100);
    assert!(noticed.iter().all(|ms| (2_000.0..=6_000.0).contains(ms)));
    // Three standard errors of 4 s ÷ √12 ÷ √100.
    let mean = noticed.iter().sum::<f64>() / 100.0;
    assert!((mean - 4_000.0).abs() < 350.0, "{mean}");
}

#[test]
fn only_a_pause_that_outlasts_the_promotion_replaces_the_primary() {
    let pause = |lasts| {
        let fault = format!("{{at: 1s, for: {lasts}, pause: {{instance: db-1}}}}");
        database(
            "balancer: pick_first",
            "target: db.put, AT(0 1500 5000)",
            &fault,
        )
    };
    assert_eq!(outcomes(&pause("1s"), "w->db.put"), [Success; 3]);
    // A pause closes no connection.
    let log = pause("3s");
    assert_eq!(outcomes(&log, "w->db.put"), [Success, Error, Error]);
    let why = RootCause::Fault(0);
    assert_eq!(
        log.causes[0],
        (4000.0, vec![Link::ReadOnly { service: 0, why }])
    );
}

#[test]
fn without_a_standby_the_first_instance_to_return_is_promoted() {
    let faults = "{at: 1s, for: 4s, crash: {instance: db-1}}, {at: 0s, crash: {instance: db-2}}";
    let log = database("", "target: db.put, AT(4999 5001)", faults);
    assert_eq!(outcomes(&log, "w->db.put"), [Unavailable, Success]);
}

#[test]
fn a_name_without_a_primary_lists_the_instances_that_are_up() {
    let log = run_for(
        "20s",
        "
services:
  s: {instances: 2, balancer: round_robin, discovery: {dns: {ttl: 3s}}, endpoints: {e: []}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 1s, for: 9s, crash: {instance: s-1}}]
",
    );
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    assert!((1_000.0..=4_000.0).contains(&out), "{out}");
    // Three lookups later.
    assert!((back - out - 9_000.0).abs() < 1e-6, "{back}");
    assert!(log.sent_to_dead("w->s.e").iter().all(|at| *at <= out));
}

/// The primary vanishes at 1 s, and the name leads to the new one by 3 s.
#[test]
fn a_timeout_can_close_the_connection_to_a_vanished_primary() {
    for (closes, timeouts) in [(false, 2), (true, 1)] {
        let log = run(&format!(
            "
policies: {{p: [timeout: 100ms]}}
services:
  db:
    instances: 2
    replication: {{protocol: standby, promotion: 1s}}
    discovery: {{dns: {{ttl: 1s}}}}
    balancer: {{per_connection: {{close_on_timeout: {closes}}}}}
    endpoints: {{e: []}}
workloads: {{w: {{target: db.e, policy: p, AT(0 5000 6000)}}}}
faults: [{{at: 1s, crash: {{leader: db, mode: blackhole}}}}]
"
        ));
        assert_eq!(log.count("w->db.e", policy::Outcome::Timeout), timeouts);
    }
}
