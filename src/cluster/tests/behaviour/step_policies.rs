//! The policies of a saga's steps, in the shop of `xa`: the first attempt is sent at 1, and takes 302 ms.

use super::log::Log;
use super::transactions::{ended, when};
use super::xa::shop;
use stormglass_cluster::TransactionFact::{Compensated, Message};

fn saga(work: &str, policy: &str, at: &str, fault: &str) -> Log {
    let keys = format!("protocol: saga, participants: [{{work: {work}, policy: p}}]");
    shop(
        &keys,
        at,
        &format!("policies: {{p: [{policy}]}}\nfaults: [{fault}]"),
    )
}

const RETRY: &str = "retry: {attempts: 3, backoff: 100ms}";

#[test]
fn a_retry_outlasts_a_short_outage() {
    // Attempts are sent at 1, 103 and 205.
    let end = |fault| ended(&saga("money.pay", RETRY, "0", fault));
    assert_eq!(
        end("{at: 0s, for: 150ms, crash: {service: money}}"),
        [(507.0, true)]
    );
    assert_eq!(
        end("{at: 0s, for: 250ms, crash: {service: money}}"),
        [(207.0, false)]
    );
}

#[test]
fn a_refused_attempt_is_retried_at_another_instance() {
    let log = saga(
        "pair.pay",
        RETRY,
        "0 1000 2000",
        "{at: 0s, crash: {instance: pair-1}}",
    );
    assert_eq!(ended(&log)[1..], [(1405.0, true), (2405.0, true)]);
}

#[test]
fn a_step_that_has_timed_out_is_not_done_twice() {
    // The second attempt is sent to the other instance at 351, when the work is done.
    let log = saga("pair.pay", &format!("{RETRY}, timeout: 250ms"), "0", "");
    assert_eq!(
        (ended(&log), log.completed("pair")),
        (vec![(353.0, true)], vec![302.0])
    );
}

#[test]
fn a_step_whose_answer_comes_too_late_is_compensated() {
    let log = saga("money.pay", "timeout: 301ms", "0", "");
    assert_eq!(
        (ended(&log), when(&log, Compensated)),
        (vec![(302.0, false)], vec![303.0])
    );
}

#[test]
fn sagas_share_a_circuit_breaker() {
    let log = saga(
        "money.refuse",
        "circuit_breaker: {minimum_calls: 2, open_for: 9s}",
        "0 10 20",
        "",
    );
    assert_eq!(ended(&log), [(3.0, false), (13.0, false), (21.0, false)]);
    assert_eq!(when(&log, Message), [1.0, 2.0, 11.0, 12.0]);
}

#[test]
fn sagas_take_turns_in_a_bulkhead() {
    let log = saga(
        "money.pay",
        "bulkhead: {max_concurrent: 1, queue: 1, max_wait: 1s}",
        "0 0 0",
        "",
    );
    assert_eq!(ended(&log), [(1.0, false), (303.0, true), (605.0, true)]);
}
