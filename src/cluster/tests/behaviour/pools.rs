//! Pools of connections that requests hold for some of their steps.

use super::log::{run, run_for};
use policy::Outcome::{self, Error, Success, Timeout};

/// Requests that hold the only connection of `db` for 10 ms.
fn calls(pool: &str, steps: &str, times: &str, more: &str) -> Vec<(f64, f64, Outcome)> {
    let log = run(&format!(
        "
services:
  app:
    workers: 9
    abandoned: cancel
    pools: {{db: {{size: 1{pool}}}}}
    endpoints: {{get: [{{hold: db, steps: [{steps}]}}]}}
workloads: {{w: {{target: app.get, AT({times})}}}}
{more}
"
    ));
    log.calls("w->app.get")
}

const WAIT: &str = "{wait: 10ms}";

#[test]
fn requests_wait_for_a_connection_in_the_order_of_their_coming() {
    let expected = [
        (0.0, 10.0, Success),
        (1.0, 20.0, Success),
        (2.0, 30.0, Success),
    ];
    assert_eq!(calls("", WAIT, "0 1 2", ""), expected);
}

#[test]
fn a_request_fails_when_it_has_waited_for_too_long() {
    // The second has its connection from 10 ms on, and the fourth from 20 on.
    let expected = [
        (0.0, 10.0, Success),
        (2.0, 17.0, Error),
        (1.0, 20.0, Success),
        (12.0, 30.0, Success),
    ];
    assert_eq!(calls(", max_wait: 15ms", WAIT, "0 1 2 12", ""), expected);
    // Requests that do not wait at all.
    let found = calls(", max_wait: 0s", WAIT, "0 5 10", "");
    let expected = [
        (5.0, 5.0, Error),
        (0.0, 10.0, Success),
        (10.0, 20.0, Success),
    ];
    assert_eq!(found, expected);
}

#[test]
fn a_lost_race_does_not_extend_the_wait() {
    let found = calls(", max_wait: 15ms, order: race", WAIT, "0 1 1", "");
    let expected = [
        (0.0, 10.0, Success),
        (1.0, 16.0, Error),
        (1.0, 20.0, Success),
    ];
    assert_eq!(found, expected);
}

/// With `database/sql` of Go 1.27.5, a stub driver and a context of 1 s, 810 of these 1,200 requests succeeded. That
/// context also ends a query, which `max_wait` does not, so no fewer succeed here. Four connections serve at most 840 in 21 s.
#[test]
fn an_overloaded_pool_of_go_fails_the_excess() {
    let log = run_for(
        "30s",
        "
services: {app: {workers: 2000, pools: {db: {size: 4, max_wait: 1s, order: race}}, endpoints: {get: [{hold: db, steps: [wait: 100ms]}]}}}
workloads: {w: {target: app.get, arrivals: {deterministic: {rate: [{at: 0s, rate: 60/s}, {at: 20s, rate: 0/s}]}}}}",
    );
    let served = log.count("w->app.get", Success);
    assert!((810..=840).contains(&served), "{served}");
}

#[test]
fn each_of_two_wins_half_of_the_races() {
    let rounds: Vec<String> = (0..400)
        .map(|round| format!("{} {} {}", 30 * round, 30 * round + 1, 30 * round + 2))
        .collect();
    let found = calls(", order: race", WAIT, &rounds.join(" "), "");
    let first = found
        .iter()
        .filter(|(start, end, _)| start % 30.0 == 1.0 && end % 30.0 == 20.0);
    // 200 ± 4 standard deviations of a fair coin
    assert!((160..=240).contains(&first.count()));
}

#[test]
fn a_failure_gives_the_connection_back() {
    let steps = "{wait: 10ms}, {fail: 1}, {wait: 10ms}";
    let expected = [(0.0, 10.0, Error), (0.0, 20.0, Error)];
    assert_eq!(calls("", steps, "0 0", ""), expected);
}

#[test]
fn a_request_that_is_stopped_gives_its_connection_back_and_leaves_the_line() {
    // The first two have given up by 7 ms, one with the connection and one in the line.
    let log = run("
policies: {hasty: [{timeout: 6ms}]}
services:
  app:
    workers: 9
    abandoned: cancel
    pools: {db: {size: 1}}
    endpoints: {get: [{hold: db, steps: [{wait: 10ms}]}]}
workloads:
  w: {target: app.get, policy: hasty, AT(0 1)}
  v: {target: app.get, AT(2)}
");
    let expected = [(0.0, 6.0, Timeout), (1.0, 7.0, Timeout)];
    assert_eq!(log.calls("w->app.get"), expected);
    assert_eq!(log.calls("v->app.get"), [(2.0, 17.0, Success)]);
}

#[test]
fn after_a_crash_all_connections_are_free() {
    let crash = "faults: [{at: 5ms, for: 10ms, crash: {service: app}}]";
    let found = calls("", WAIT, "0 1 20", crash);
    assert_eq!(found[2], (20.0, 30.0, Success));
}

#[test]
fn a_paused_instance_gives_out_no_connection() {
    let pause = "faults: [{at: 5ms, for: 100ms, pause: {service: app}}]";
    let expected = [(0.0, 105.0, Success), (0.0, 115.0, Success)];
    assert_eq!(calls("", WAIT, "0 0", pause), expected);
}

#[test]
fn each_instance_has_a_pool_of_its_own() {
    let log = run("
services:
  app:
    instances: 2
    workers: 9
    balancer: round_robin
    pools: {db: {size: 1}}
    endpoints: {get: [{hold: db, steps: [{wait: 10ms}]}, {wait: 5ms}]}
workloads: {w: {target: app.get, AT(0 0 0)}}
");
    // The third waits for one of the first two, which still wait for 5 ms without a connection.
    let expected = [
        (0.0, 15.0, Success),
        (0.0, 15.0, Success),
        (0.0, 25.0, Success),
    ];
    assert_eq!(log.calls("w->app.get"), expected);
}

/// Two requests arrive together. Each waits 1 ms, queries for 10 ms, waits 100 ms, queries for 10 ms and waits 1,000 ms.
#[test]
fn a_connection_is_held_per_query_per_transaction_or_per_request() {
    let ends = |scope: &str| {
        let log = run(&format!(
            "
services:
  app:
    workers: 9
    pools: {{db: {{size: 1, held_per: {scope}}}}}
    endpoints:
      get:
        - wait: 1ms
        - choose: [{{weight: 1, steps: [{{hold: db, steps: [{WAIT}]}}]}}]
        - wait: 100ms
        - {{hold: db, steps: [{WAIT}]}}
        - wait: 1s
workloads: {{w: {{target: app.get, AT(0 0)}}}}
"
        ));
        Vec::from_iter(log.calls("w->app.get").iter().map(|(_, end, _)| *end))
    };
    assert_eq!(ends("query"), [1_121.0, 1_121.0 + 10.0]);
    assert_eq!(ends("transaction"), [1_121.0, 1_121.0 + 120.0]);
    assert_eq!(ends("request"), [1_121.0, 2.0 * 1_121.0]);
}
