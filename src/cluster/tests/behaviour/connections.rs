//! Connections: each request goes to the instance of its connection. An instance has one worker and no queue,
//! so that it refuses a request while it serves another one.

use super::log::{Log, run};
use policy::Outcome::{Success, Timeout, Unavailable};

fn connected(balancer: &str, rest: &str) -> Log {
    run(&format!(
        "
policies: {{short: [timeout: 5ms]}}
services:
  s:
    instances: 2
    queue: {{capacity: 0}}
    balancer: {balancer}
    endpoints: {{e: [compute: 10ms], quick: [compute: 1ms], long: [compute: 2s]}}
{rest}
"
    ))
}

#[test]
fn requests_follow_their_connection() {
    let at = "workloads: {w: {target: s.e, AT(0 1 2 20 21)}}";
    for one in ["pick_first", "{per_connection: {balancer: round_robin}}"] {
        assert_eq!(connected(one, at).refused("s"), [1.0, 2.0, 21.0], "{one}");
    }
    // The third request goes to the instance of the first.
    let two = "{per_connection: {balancer: round_robin, connections: 2}}";
    assert_eq!(connected(two, at).refused("s"), [2.0]);
}

#[test]
fn a_connection_takes_no_new_requests_when_its_time_is_over() {
    // The first request keeps an instance busy until 2 s. The connection lives for 0.9 s to 1.1 s.
    let log = connected(
        "{per_connection: {balancer: round_robin, lifetime: 1s}}",
        "workloads: {w: {target: s.long, AT(0 899 1101 1102)}}",
    );
    assert_eq!(log.refused("s"), [899.0, 1102.0]);
}

#[test]
fn an_instance_that_is_back_gets_nothing_until_a_connection_is_made() {
    // From 150 ms on the connection is to s-2, whichever came first; from 350 ms on to s-1.
    let log = connected(
        "{per_connection: {balancer: round_robin}}",
        "
workloads: {w: {target: s.e, AT(0 110 200 201 310 400 401)}}
faults: [{at: 100ms, for: 50ms, crash: {instance: s-1}}, {at: 300ms, for: 50ms, crash: {instance: s-2}}]
",
    );
    assert_eq!(log.refused("s"), [201.0, 401.0]);
    // A crash closes idle connections, so that callers know of it.
    assert_eq!(log.count("w->s.e", Unavailable), 0);
}

#[test]
fn nothing_ends_the_connection_to_a_machine_that_has_vanished() {
    let log = connected(
        "{per_connection: {balancer: round_robin, connections: 2}}",
        "
workloads: {w: {target: s.quick, policy: short, AT(0 20 200 220 240 260)}}
faults: [{at: 100ms, crash: {instance: s-1, mode: blackhole}}]
",
    );
    // After the crash, every second request gets no answer.
    assert_eq!(log.count("w->s.quick", Timeout), 2);
    assert_eq!(log.count("w->s.quick", Success), 4);
}
