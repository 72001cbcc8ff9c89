//! Connections that are opened, stay idle and leak; pools that are shared, or taken whole.

use super::log::run;
use policy::Outcome::{self, Error, Success};

/// Requests that hold a connection for 10 ms, at so many instances in turn. Returns their ends.
fn ends(
    instances: u32,
    [pool, hold, db]: [&str; 3],
    times: &str,
    faults: &str,
) -> Vec<(f64, Outcome)> {
    let log = run(&format!(
        "
services:
  app:
    instances: {instances}
    balancer: round_robin
    workers: 9
    pools: {{p: {{to: db, {pool}}}}}
    endpoints: {{e: [{{hold: p, steps: [call: db.q], {hold}}}]}}
  db: {{workers: 9, connections: {{{db}}}, endpoints: {{q: [compute: 10ms]}}}}
workloads: {{w: {{target: app.e, AT({times})}}}}
faults: [{faults}]
"
    ));
    log.calls("w->app.e")
        .into_iter()
        .map(|(_, end, outcome)| (end, outcome))
        .collect()
}

#[test]
fn only_a_new_connection_has_to_connect() {
    let with = |pool, faults| ends(1, [pool, "connect: [wait: 5ms]", ""], "0 20 100", faults);
    let ok = |ends: [f64; 3]| ends.map(|it| (it, Success));
    assert_eq!(with("size: 2", ""), ok([15.0, 30.0, 110.0]));
    assert_eq!(
        with("size: 2, idle_timeout: 50ms", ""),
        ok([15.0, 30.0, 115.0])
    );
    assert_eq!(
        with("size: 2, idle_timeout: 0s, min_size: 1", ""),
        ok([10.0, 30.0, 110.0])
    );
    assert_eq!(
        with("size: 2", "{at: 50ms, for: 1ms, crash: {service: db}}"),
        ok([15.0, 30.0, 115.0])
    );
}

#[test]
fn idle_and_closing_connections_count_for_the_limit() {
    let second = |pool, db| ends(2, [pool, "", db], "0 20", "")[1];
    assert_eq!(second("size: 1", "max: 1"), (20.0, Error));
    assert_eq!(second("size: 1, shared: true", "max: 1"), (30.0, Success));
    // The first is closed at 15 ms.
    assert_eq!(
        second("size: 1, idle_timeout: 5ms", "max: 1, time_wait: 5ms"),
        (30.0, Success)
    );
    assert_eq!(
        second("size: 1, idle_timeout: 5ms", "max: 1, time_wait: 6ms"),
        (20.0, Error)
    );
}

#[test]
fn a_closed_connection_fails_one_request_unless_the_pool_knows() {
    let second = |times| {
        ends(
            1,
            ["size: 1", "", "idle_timeout: 50ms, noticed_after: 2ms"],
            times,
            "",
        )[1]
        .1
    };
    assert_eq!(
        ["0 59", "0 61", "0 62"].map(second),
        [Success, Error, Success]
    );
    let unnoticed = ends(1, ["size: 1", "", "idle_timeout: 50ms"], "0 500 501", "");
    assert_eq!(unnoticed[1..], [(500.0, Error), (511.0, Success)]);
}

#[test]
fn a_leaked_connection_is_back_after_a_restart() {
    let faults = "{at: 15ms, for: 20ms, errors: {service: db, ratio: 1}}, {at: 50ms, for: 1ms, crash: {service: app}}";
    let with = |hold| {
        ends(
            1,
            ["size: 1, max_wait: 1ms", hold, ""],
            "0 20 40 60",
            faults,
        )
    };
    assert_eq!(
        with("leaks: 1"),
        [
            (10.0, Success),
            (21.0, Error),
            (41.0, Error),
            (70.0, Success)
        ]
    );
    assert_eq!(
        with("leaks_on_failure: true"),
        [
            (10.0, Success),
            (30.0, Error),
            (41.0, Error),
            (70.0, Success)
        ]
    );
}

#[test]
fn instances_wait_for_each_other_at_a_shared_pool() {
    assert_eq!(
        ends(2, ["size: 1, shared: true", "", ""], "0 1", ""),
        [(10.0, Success), (20.0, Success)]
    );
}

#[test]
fn readers_wait_behind_a_writer_that_waits() {
    let reads = |timeout| {
        let log = run(&format!(
            "
services:
  db:
    workers: 9
    pools: {{table: {{size: 9}}}}
    endpoints:
      read: [{{hold: table, steps: [wait: 100ms]}}]
      alter: [{{try: [{{hold: table, exclusive: true, steps: [wait: 5ms]}}], timeout: {timeout}}}]
workloads:
  r: {{target: db.read, AT(0 20)}}
  w: {{target: db.alter, batch: {{size: 1, at: 10ms}}}}
"
        ));
        log.ends("r->db.read")
    };
    assert_eq!(reads("1s"), [100.0, 205.0]);
    assert_eq!(reads("30ms"), [100.0, 140.0]);
}

#[test]
fn a_connection_is_opened_again_after_its_lifetime() {
    let with = |times| {
        ends(
            1,
            ["size: 1, lifetime: 50ms", "connect: [wait: 5ms]", ""],
            times,
            "",
        )
    };
    let ok = |ends: [f64; 3]| ends.map(|it| (it, Success));
    assert_eq!(with("0 20 60"), ok([15.0, 30.0, 75.0]));
    // One that is in use is not taken from its request.
    assert_eq!(with("0 45 56"), ok([15.0, 55.0, 71.0]));
}

#[test]
fn a_lifetime_replaces_connections_before_their_service_closes_them() {
    let with = |pool| ends(1, [pool, "", "idle_timeout: 100ms"], "1000", "");
    assert_eq!(with("size: 1, min_size: 1"), [(1000.0, Error)]);
    assert_eq!(
        with("size: 1, min_size: 1, lifetime: {uniform: {low: 80ms, high: 90ms}}"),
        [(1010.0, Success)]
    );
}

#[test]
fn a_pool_learns_of_a_reboot_only_from_its_dead_connections() {
    let after = |mode, db| {
        let fault = format!("{{at: 100ms, for: 100ms, crash: {{service: db, mode: {mode}}}}}");
        let ends = ends(1, ["size: 2, min_size: 2", "", db], "500 600 700", &fault);
        Vec::from_iter(ends.iter().map(|end| end.1))
    };
    assert_eq!(after("blackhole", ""), [Error, Error, Success]);
    assert_eq!(
        after("blackhole", "noticed_after: 350ms"),
        [Error, Success, Success]
    );
    assert_eq!(after("refuse", ""), [Success; 3]);
}

#[test]
fn a_pool_replaces_a_retired_connection_in_the_background() {
    let with = |times| {
        let pool = "size: 1, min_size: 1, lifetime: 50ms";
        ends(1, [pool, "connect: [wait: 5ms]", ""], times, "")
    };
    // The next connection is open at 55 ms, and the one after it at 105 ms.
    assert_eq!(with("60 110"), [(70.0, Success), (120.0, Success)]);
    // A request that comes in between opens its own.
    assert_eq!(with("52"), [(67.0, Success)]);
    // One that was in use at the end of its lifetime is replaced afterwards.
    assert_eq!(with("45 61"), [(55.0, Success), (71.0, Success)]);
}

/// With HikariCP 7.1.0 and a stub driver, none of 4,000 such requests waited for a connection to be opened.
#[test]
fn no_request_waits_for_the_lifetime_of_hikaricp() {
    let log = super::log::run_for(
        "200s",
        "
services:
  app:
    workers: 200
    pools: {db: {size: 10, min_size: 10, lifetime: {uniform: {low: 22.5s, high: 30s}}}}
    endpoints: {get: [{hold: db, connect: [wait: 300ms], steps: [wait: 5ms]}]}
workloads: {w: {target: app.get, arrivals: {deterministic: {rate: 20/s}}}}",
    );
    let calls = log.calls("w->app.get");
    assert!(calls.len() > 3900 && calls.iter().all(|(from, to, _)| to - from < 7.0));
}
