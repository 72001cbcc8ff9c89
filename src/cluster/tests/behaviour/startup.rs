//! Instances whose start needs other services.

use super::log::{Log, run, run_for};
use policy::Outcome::{Success, Unavailable};
use stormglass_cluster::MessageFact;

/// `a` restarts after a crash from 10 s to 11 s: it boots for a second, loads data for two, and computes for half of
/// one.
fn starting(faults: &str) -> Log {
    run_for(
        "60s",
        &format!(
            "
services:
  a:
    workers: 9
    startup: {{boot: 1s, steps: [{{call: db.load}}, {{compute: 500ms}}], retry: 4s}}
    endpoints: {{e: [compute: 10ms]}}
  db: {{endpoints: {{load: [compute: 2s]}}}}
workloads: {{w: {{target: a.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 1s, crash: {{service: a}}}}{faults}]
"
        ),
    )
}

#[track_caller]
fn serves_from(log: &Log, ready: f64) {
    assert_eq!(log.up("a"), [(10_000.0, -1), (ready, 1)]);
    for (from, _, outcome) in log.calls("w->a.e") {
        let expected = match from {
            9_991.0..10_000.0 => continue,
            _ if from < 10_000.0 || from >= ready => Success,
            _ => Unavailable,
        };
        assert_eq!(outcome, expected, "at {from}");
    }
}

#[test]
fn an_instance_is_ready_when_its_steps_have_succeeded() {
    let log = starting("");
    assert_eq!(log.calls("a->db.load"), [(12_000.0, 14_000.0, Success)]);
    serves_from(&log, 14_500.0);
}

#[test]
fn failed_startup_steps_are_retried() {
    // Tried at 12 s, 16 s and 20 s.
    let log = starting(", {at: 5s, for: 12s, crash: {service: db}}");
    let tried: Vec<_> = log.calls("a->db.load").iter().map(|c| (c.0, c.2)).collect();
    assert_eq!(
        tried,
        [
            (12_000.0, Unavailable),
            (16_000.0, Unavailable),
            (20_000.0, Success)
        ]
    );
    serves_from(&log, 22_500.0);
}

#[test]
fn an_instance_that_crashes_while_it_starts_begins_with_its_boot() {
    let log = starting(", {at: 13s, for: 1s, crash: {service: a}}");
    // Ready to boot at 14 s. The database is busy with the first load until 14 s.
    serves_from(&log, 17_500.0);
}

#[test]
fn a_request_to_an_instance_that_is_down_counts_once() {
    // Down from 10.05 s, up two seconds later, ready after 230 ms to the database, two seconds there, 230 ms back and
    // half a second of work: at 15.01 s. Requests are sent every 100 ms; the first to find it down is that of 10.1 s,
    // and the last to reach it too early that of 14.7 s.
    let log = run_for(
        "60s",
        "
network: {within_zone: {latency: 230ms}}
services:
  a:
    workers: 9
    startup: {boot: 1s, steps: [{call: db.load}, {compute: 500ms}]}
    endpoints: {e: [compute: 10ms]}
  db: {endpoints: {load: [compute: 2s]}}
workloads: {w: {target: a.e, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 10050ms, for: 1s, crash: {service: a}}]
",
    );
    assert_eq!(log.sent_to_dead("w->a.e").len(), 47);
}

#[test]
fn a_broker_takes_no_message_before_its_start_is_over() {
    let log = run_for(
        "20s",
        "
services:
  order: {workers: 999, endpoints: {create: [publish: mail]}}
  post: {endpoints: {send: [compute: 1ms]}}
  log: {startup: {boot: 1s, steps: [compute: 5s]}, endpoints: {none: []}}
queues: {mail: {consumer: post.send, broker: log}}
workloads: {w: {target: order.create, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 2050ms, for: 1s, crash: {service: log}}]
",
    );
    let published = log.messages("mail", MessageFact::Published);
    let first = published.into_iter().find(|&at| at > 2_050.0).unwrap();
    assert!((9_050.0..=9_100.0).contains(&first), "{first}");
}

/// The instance starts at 1 s. The first restart follows at once, the second after 10 s.
#[test]
fn a_start_that_outlasts_its_timeout_is_killed() {
    for (timeout, restarts, available) in [("3s", 3.0, 0.0), ("5s", 0.0, 1.0)] {
        let found = super::log::measure(&format!(
            "
run: {{duration: 30s}}
services: {{s: {{startup: {{boot: 4s, timeout: {timeout}}}, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, batch: {{size: 1, at: 25s}}}}}}
faults: [{{at: 0s, for: 1s, crash: {{service: s}}}}]
"
        ));
        assert_eq!(
            [found("services.s.restarts")[1], found("w.availability")[1]],
            [restarts, available]
        );
    }
}

#[test]
fn steps_use_the_policies_of_their_version_and_configuration() {
    let set = "set: {policies.p.timeout: 10ms}";
    for change in [
        format!("deployments: [{{service: s, at: 2s, change: {{{set}}}}}]"),
        format!(
            "config: {{pushes: [{{at: 1s, {set}}}]}}\nfaults: [{{at: 0s, for: 2s, crash: {{service: s}}}}]"
        ),
    ] {
        let log = run(&format!(
            "
policies: {{p: [timeout: 1s]}}
services:
  s: {{startup: {{steps: [{{call: db.e, policy: p}}]}}, endpoints: {{e: []}}}}
  db: {{endpoints: {{e: [wait: 100ms]}}}}
workloads: {{w: {{target: s.e, AT(0)}}}}
{change}
"
        ));
        assert_eq!(log.ends("s->db.e")[0], 2_010.0, "{change}");
    }
}
