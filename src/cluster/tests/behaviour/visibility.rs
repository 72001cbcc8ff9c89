//! The visibility timeout of SQS, which is 30 s, with handlers that take longer.

use super::log::{Log, run_for};
use stormglass_cluster::MessageFact::{self, Acknowledged, DeadLettered, Delivered, Duplicate};

const SQS: &str = "preset: sqs";
const FIRST: MessageFact = Delivered { again: false };
const AGAIN: MessageFact = Delivered { again: true };

/// Each message takes 40 s.
fn slow(queue: &str, workers: u32, times: &str, faults: &str) -> Log {
    run_for(
        "130s",
        &format!(
            "
services:
  api: {{endpoints: {{send: [publish: jobs]}}}}
  mq: {{endpoints: {{status: []}}}}
  worker: {{workers: {workers}, endpoints: {{handle: [wait: 40s]}}}}
queues: {{jobs: {{{queue}, broker: mq, consumer: worker.handle}}}}
workloads: {{w: {{target: api.send, AT({times})}}}}
faults: [{faults}]"
        ),
    )
}

#[test]
fn a_late_delete_counts_if_no_one_has_received_the_message_since() {
    for queue in [
        SQS,
        "redeliver_at_timeout: true",
        "preset: sqs, max_deliveries: 1",
        "preset: sqs, redelivery: 5s",
        "preset: sqs, sharing: exclusive",
        "preset: sqs, weight: 1",
    ] {
        let log = slow(queue, 1, "0 0 0", "");
        assert_eq!(log.messages("jobs", FIRST), [0.0, 40e3, 80e3], "{queue}");
        assert_eq!(log.messages("jobs", AGAIN), [0.0; 0], "{queue}");
        assert_eq!(log.messages("jobs", Acknowledged), [40e3, 80e3, 120e3]);
    }
}

#[test]
fn an_idle_worker_receives_the_message_and_outdates_the_receipt() {
    let log = slow(SQS, 2, "0", "");
    assert_eq!(log.messages("jobs", AGAIN), [30e3, 60e3, 90e3, 120e3]);
    assert_eq!(log.messages("jobs", Duplicate), [70e3, 100e3, 130e3]);
    assert_eq!(log.messages("jobs", Acknowledged), [0.0; 0]);
}

#[test]
fn a_message_becomes_a_dead_letter_when_it_is_next_received() {
    // The second message times out at 35 s, and its worker is busy until 45 s. The first worker asks for it at 40 s.
    let log = slow("preset: sqs, max_deliveries: 1", 2, "0 5000", "");
    assert_eq!(log.messages("jobs", Acknowledged), [40e3]);
    assert_eq!(log.messages("jobs", DeadLettered), [40e3]);
}

#[test]
fn a_worker_whose_delete_is_lost_or_who_has_crashed_asks_again() {
    for (fault, again) in [
        (
            "at: 39s, for: 2s, partition: {groups: [[worker], [mq]], retransmit: false}",
            70e3,
        ),
        ("at: 35s, for: 1s, crash: {service: worker}", 36e3),
    ] {
        let log = slow(SQS, 1, "0", &format!("{{{fault}}}"));
        assert_eq!(log.messages("jobs", AGAIN), [again], "{fault}");
        assert_eq!(log.messages("jobs", Acknowledged), [again + 40e3]);
    }
}
