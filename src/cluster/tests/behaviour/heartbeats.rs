//! When RabbitMQ gives up on a silent consumer, beside `benches/servers/rabbitmq_heartbeat.csv`.

use super::log::{measure, run_for};
use stormglass_cluster::MessageFact::Delivered;

/// The seconds from when a consumer falls silent until another one gets its message. It has connected at 1 s.
fn redelivered_after(heartbeat: &str, age: f64, fault: &str) -> Option<f64> {
    let silent_at = 1.0 + age;
    let log = run_for(
        "6m",
        &format!(
            "
services:
  api: {{endpoints: {{send: [publish: jobs]}}}}
  mq: {{endpoints: {{status: []}}}}
  worker: {{instances: 2, endpoints: {{handle: [wait: 1h]}}}}
queues: {{jobs: {{preset: rabbitmq, broker: mq, consumer: worker.handle, heartbeat_timeout: {heartbeat}s}}}}
workloads: {{w: {{target: api.send, AT(1000)}}}}
faults:
  - {{at: 0s, for: 1s, stop: {{instance: worker-1}}}}
  - {{at: 0s, for: 2s, stop: {{instance: worker-2}}}}
  - {{at: {silent_at}s, {fault}}}"
        ),
    );
    let again = log.messages("jobs", Delivered { again: true });
    again.first().map(|ms| ms / 1e3 - silent_at)
}

#[test]
fn the_third_check_after_the_last_frame_closes_a_connection() {
    for fault in [
        "pause: {instance: worker-1}",
        "crash: {instance: worker-1, mode: blackhole}",
        "partition: {groups: [[worker-1], [mq]]}",
    ] {
        assert_eq!(redelivered_after("60", 15.0, fault), Some(165.0), "{fault}");
    }
    let short = "for: 160s, pause: {instance: worker-1}";
    assert_eq!(redelivered_after("60", 15.0, short), None);
}

#[test]
fn a_connection_from_before_the_run_is_checked_at_a_random_phase() {
    let metric = measure(
        "
run: {duration: 4m, warmup: 0s, replications: 200}
services:
  api: {endpoints: {send: [publish: jobs]}}
  worker: {instances: 2, endpoints: {handle: [wait: 1ms]}}
queues: {jobs: {preset: rabbitmq, consumer: worker.handle}}
workloads: {w: {target: api.send, batch: {size: 2, at: 1s}}}
faults: [{at: 1s, pause: {instance: worker-1}}]",
    );
    // Half of the messages wait for a time that is uniform from 120 to 180 s. The standard error of their mean is 1.2 s.
    let waited = 2.0 * metric("queues.jobs.delay.mean")[1] / 1e3;
    assert!((waited - 150.0).abs() < 3.6, "{waited}");
}

#[test]
fn silent_consumers_are_noticed_within_a_tenth_of_the_time_of_real_rabbitmq() {
    let file = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../benches/servers/rabbitmq_heartbeat.csv"
    );
    let (mut compared, mut misses) = (0, Vec::new());
    for row in csv::Reader::from_path(file).unwrap().records() {
        let row = row.unwrap();
        let Some(case) = row[2].strip_suffix(": redelivered") else {
            continue;
        };
        let values = Vec::from_iter(case.split([' ', '=']).skip(1).step_by(2));
        let age = values[1].parse().unwrap();
        let simulated = redelivered_after(values[0], age, "pause: {instance: worker-1}").unwrap();
        let measured: f64 = row[3].parse().unwrap();
        println!("{case}: simulated {simulated:.1}, measured {measured:.1}");
        if (simulated - measured).abs() > 0.1 * measured {
            misses.push(case.to_owned());
        }
        compared += 1;
    }
    assert_eq!(compared, 80);
    // An idle consumer's heartbeat races with the broker's check. In one run, this connection was closed one check sooner.
    assert_eq!(misses, ["heartbeat=10 age=11 busy=false"]);
}

/// If 90 % of the packets are lost, TCP needs minutes to get one through.
#[test]
fn heartbeats_fail_if_tcp_needs_longer_than_their_timeout() {
    let lossy = |ratio| {
        let fault = format!("loss: {{from: worker-1, to: mq, ratio: {ratio}}}");
        redelivered_after("60", 15.0, &fault)
    };
    assert_eq!(lossy("10%"), None);
    assert_eq!(lossy("90%"), Some(165.0));
}
