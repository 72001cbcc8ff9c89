//! What TCP resends after a fault. Unless stated, a message takes 1 ms, so TCP resends it after 202, 404, 808 and 1,616 ms.

use super::log::{Log, run, run_for};
use super::transactions::ended;
use policy::Outcome::{Success, Timeout, Unavailable};
use std::collections::BTreeMap;
use stormglass_cluster::{Link, MessageFact, RootCause};

const CALL: &str = "front->back.e";
const GAP: &str = "{at: 0s, for: 1s, partition: {groups: [[front], [back]], retransmit: true}}";

/// `front` calls `back` at 1 ms, which takes 10 ms.
fn call(timeout: &str, faults: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{p: [timeout: {timeout}]}}
services:
  front: {{endpoints: {{e: [{{call: back.e, policy: p}}]}}}}
  back: {{endpoints: {{e: [compute: 10ms]}}}}
workloads: {{w: {{target: front.e, AT(0)}}}}
faults: [{faults}]
"
    ))
}

#[test]
fn a_gap_delays_a_request_or_its_response() {
    let responses = "{at: 0s, for: 1s, loss: {from: back, ratio: 100%, retransmit: true}}";
    for (fault, arrival) in [(GAP, 1618.0), (responses, 2.0)] {
        let log = call("5s", fault);
        assert_eq!(log.arrived("back"), [arrival]);
        assert_eq!(log.calls(CALL), [(1.0, 1629.0, Success)]);
        let log = call("5s", &fault.replace("true", "false"));
        assert_eq!(log.calls(CALL), [(1.0, 5001.0, Timeout)]);
    }
}

#[test]
fn a_fault_resends_by_default_as_a_link_does() {
    for fault in [
        "partition: {groups: [[front], [back]]}",
        "loss: {to: back, ratio: 100%}",
    ] {
        let log = call("5s", &format!("{{at: 0s, for: 1s, {fault}}}"));
        assert_eq!(log.calls(CALL), [(1.0, 1629.0, Success)]);
    }
}

#[test]
fn the_delay_is_due_to_the_fault_even_after_its_end() {
    let log = call("1500ms", GAP);
    let why = RootCause::Fault(0);
    assert_eq!(log.causes[0].1.last(), Some(&Link::Lost { edge: 1, why }));
}

#[test]
fn the_caller_gets_a_connection_error_when_tcp_gives_up() {
    let gap = GAP.replace("true", "1s");
    let log = call("5s", &gap);
    assert_eq!(log.calls(CALL), [(1.0, 1405.0, Unavailable)]);
    assert!(log.arrived("back").is_empty());
    let why = RootCause::Fault(0);
    assert_eq!(log.causes[0].1.last(), Some(&Link::Lost { edge: 1, why }));
    let paused = call(
        "5s",
        &format!("{gap}, {{at: 1s, for: 2s, pause: {{service: front}}}}"),
    );
    assert_eq!(paused.calls(CALL), [(1.0, 3000.0, Unavailable)]);
}

#[test]
fn a_dead_process_resends_but_a_dead_machine_does_not() {
    for (mode, arrivals) in [("refuse", 1), ("blackhole", 0)] {
        let crash = format!("{GAP}, {{at: 500ms, crash: {{service: front, mode: {mode}}}}}");
        assert_eq!(call("5s", &crash).arrived("back").len(), arrivals);
    }
}

#[test]
fn a_message_for_a_broker_is_resent_until_tcp_gives_up() {
    let published = |queue: &str, retransmit: &str| {
        let log = run(&format!(
            "
network: {{within_zone: {{latency: 1ms}}}}
services:
  front: {{endpoints: {{e: [publish: mail]}}}}
  post: {{endpoints: {{send: []}}}}
  back: {{endpoints: {{none: []}}}}
queues: {{mail: {{consumer: post.send, broker: back, {queue}}}}}
workloads: {{w: {{target: front.e, AT(0)}}}}
faults: [{}]
",
            GAP.replace("1s", "500ms").replace("true", retransmit)
        ));
        log.messages("mail", MessageFact::Published)
    };
    // Kafka's producer lingers for 5 ms.
    for (queue, stored) in [("ack_timeout: 1s", 810.0), ("preset: kafka", 815.0)] {
        assert_eq!(published(queue, "true"), [stored]);
        assert_eq!(published(queue, "100ms"), published(queue, "false"));
    }
}

#[test]
fn a_gap_delays_the_prepare_of_a_transaction() {
    // The prepare is sent at 505 ms, and the transaction would end at 513 ms.
    let fault =
        "faults: [{at: 400ms, for: 400ms, loss: {to: stock, ratio: 100%, retransmit: true}}]";
    let log = super::xa::shop("participants: [stock.take, money.pay]", "0", fault);
    assert_eq!(ended(&log), [(513.0 + 404.0, true)]);
}

/// A figure of `benches/servers/tcp.py`, in seconds.
fn replay(case: &str, figure: &str) -> f64 {
    let keys = BTreeMap::from_iter(case.split(' ').filter_map(|pair| pair.split_once('=')));
    let [gap, requests] = ["gap", "requests"].map(|key| keys[key].parse::<f64>().unwrap());
    let times = (0..requests as u32)
        .map(|number| format!("{:.0}", 1e3 * gap * f64::from(number) / requests));
    let times = Vec::from_iter(times).join(" ");
    let retransmit = match keys["user_timeout"] {
        "0" => "true".to_owned(),
        seconds => format!("{seconds}s"),
    };
    let service_ms = if keys["kind"] == "response" {
        300.0
    } else {
        0.0
    };
    let timeout = if keys["kind"] == "abandoned" {
        "1s"
    } else {
        "1h"
    };
    let model = format!(
        "
policies: {{p: [timeout: {timeout}]}}
services: {{s: {{endpoints: {{e: [wait: {service_ms}ms]}}}}}}
workloads: {{w: {{target: s.e, policy: p, AT({times})}}}}
faults: [{{at: {service_ms}ms, for: {gap}s, partition: {{groups: [[w], [s]], retransmit: {retransmit}}}}}]
"
    );
    let log = run_for(&format!("{}s", gap + 80.0), &model);
    let expected = match figure {
        "arrival" => {
            return log
                .arrived("s")
                .first()
                .map_or(f64::INFINITY, |ms| ms / 1e3);
        }
        "error" if log.calls("w->s.e").is_empty() => return f64::INFINITY,
        "error" => Unavailable,
        _ => Success,
    };
    assert_eq!(log.count("w->s.e", expected), requests as usize, "{case}");
    let calls = log.calls("w->s.e");
    let delays = calls.iter().map(|(start, end, _)| end - start - service_ms);
    delays.sum::<f64>() / requests / 1e3
}

#[test]
fn delays_and_errors_are_within_a_tenth_of_those_of_real_sockets() {
    let file = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../benches/servers/tcp.csv"
    );
    let mut figures = BTreeMap::<String, Vec<f64>>::new();
    for row in csv::Reader::from_path(file).unwrap().records() {
        let row = row.unwrap();
        figures
            .entry(row[2].to_owned())
            .or_default()
            .push(row[3].parse().unwrap());
    }
    figures.remove("CPU load");
    let mut misses = Vec::new();
    for (name, runs) in &figures {
        let (case, figure) = name.split_once(": ").unwrap();
        let (simulated, measured) = (
            replay(case, figure),
            runs.iter().sum::<f64>() / runs.len() as f64,
        );
        println!("{name}: simulated {simulated:.3}, measured {measured:.3}");
        if !(0.9 * measured..=1.1 * measured).contains(&simulated) {
            misses.push(case);
        }
    }
    // The simulated sockets have no keepalive, by which a real caller learns that the server has given up.
    assert_eq!(
        misses,
        ["kind=response gap=60 requests=1 user_timeout=30 keepalive=true"]
    );
}
