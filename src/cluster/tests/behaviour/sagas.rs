//! Sagas and TCC: when they are decided, which steps are undone and when, and which requests see undecided
//! data.
//!
//! A message takes 1 ms. A request that is sent at 0 reaches `order` at 1. The work of `stock` takes 5 ms, that
//! of `money` 3 ms; undoing or confirming at `stock` takes 2 ms.

use super::log::{Log, run};
use clock::Duration;
use policy::Outcome::{Aborted, Success};
use stormglass_cluster::TransactionFact;

/// Requests at these times, and a transaction with these keys.
fn shop(keys: &str, at: &str, rest: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
services:
  order: {{threading: async, workers: 9, endpoints: {{create: [{{transaction: {{{keys}}}}}]}}}}
  stock: {{workers: 9, endpoints: {{take: [compute: 5ms], put: [compute: 2ms]}}}}
  money: {{workers: 9, endpoints: {{pay: [compute: 3ms], refuse: [fail: 100%]}}}}
  desk: {{endpoints: {{none: []}}}}
workloads: {{w: {{target: order.create, AT({at})}}}}
{rest}
"
    ))
}

const NEVER: [f64; 0] = [];

const TAKE: &str = "{work: stock.take, undo: stock.put}";
const SAGA: &str = "protocol: saga, participants: [{work: stock.take, undo: stock.put}, money.pay]";
const FAILING: &str =
    "protocol: saga, participants: [{work: stock.take, undo: stock.put}, money.refuse]";
const TCC: &str = "protocol: tcc, participants: [{work: stock.take, undo: stock.put, \
                   confirm: stock.put}, money.pay]";

/// The time at which each transaction ended for its step, and whether it committed.
fn ended(log: &Log) -> Vec<(f64, bool)> {
    let ended = log
        .transactions()
        .iter()
        .filter_map(|(at, fact)| match fact {
            TransactionFact::Ended { committed } => Some((*at, *committed)),
            _ => None,
        });
    ended.collect()
}

/// The times of all facts of a kind.
fn when(log: &Log, kind: TransactionFact) -> Vec<f64> {
    let facts = log.transactions().iter().filter(|(_, fact)| *fact == kind);
    facts.map(|(at, _)| *at).collect()
}

fn compensated(log: &Log) -> Vec<f64> {
    when(log, TransactionFact::Compensated)
}

fn anomalies(log: &Log) -> Vec<f64> {
    when(log, TransactionFact::Anomaly)
}

/// The end and the duration of all spans of a kind.
fn spans(log: &Log, kind: fn(Duration) -> TransactionFact) -> Vec<(f64, f64)> {
    let spans = log.transactions().iter().filter_map(|&(at, fact)| {
        let (TransactionFact::InDoubt(time) | TransactionFact::Locked(time)) = fact else {
            return None;
        };
        (kind(time) == fact).then_some((at, time.as_millis_f64()))
    });
    spans.collect()
}

fn in_doubt(log: &Log) -> Vec<(f64, f64)> {
    spans(log, TransactionFact::InDoubt)
}

fn locked(log: &Log) -> Vec<(f64, f64)> {
    spans(log, TransactionFact::Locked)
}

#[test]
fn a_saga_takes_one_step_after_the_other() {
    let log = shop(&format!("{SAGA}, keys: {{count: 1}}"), "0", "");
    // `stock` gets its request at 2 and works until 7; `money` gets its at 9 and works until 12.
    assert_eq!(ended(&log), [(13.0, true)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 14.0, Success)]);
    assert_eq!(when(&log, TransactionFact::Message), [1.0, 7.0, 8.0, 12.0]);
    assert_eq!(when(&log, TransactionFact::Forced), [1.0, 7.0, 12.0, 13.0]);
    // Keys are held only during the work, and no participant is in doubt.
    assert_eq!(locked(&log), [(7.0, 5.0), (12.0, 3.0)]);
    assert!(in_doubt(&log).is_empty());
    assert_eq!(compensated(&log), NEVER);
    assert_eq!(anomalies(&log), NEVER);
}

#[test]
fn a_saga_waits_for_its_log_before_and_after_every_step() {
    // Four forced writes of 2 ms, one after the other.
    let log = shop(&format!("{SAGA}, force: 2ms"), "0", "");
    assert_eq!(ended(&log), [(21.0, true)]);
    assert_eq!(when(&log, TransactionFact::Forced), [1.0, 9.0, 16.0, 19.0]);
}

#[test]
fn completed_steps_are_compensated_when_a_step_fails() {
    let log = shop(FAILING, "0", "");
    // `money` refuses at 9, which `order` knows at 10, and `stock` at 11; `stock` undoes its step until 13.
    assert_eq!(ended(&log), [(10.0, false)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 11.0, Aborted)]);
    assert_eq!(compensated(&log), [13.0]);
    let sent = [1.0, 7.0, 8.0, 9.0, 10.0, 13.0];
    assert_eq!(when(&log, TransactionFact::Message), sent);
}

#[test]
fn a_compensation_is_retried_until_it_succeeds() {
    let keys = format!("{FAILING}, retry_interval: 4ms");
    // The first request to undo is lost at 10, the second arrives at 15.
    let lost = "faults: [{at: 9500us, for: 1ms, loss: {from: order, to: stock, ratio: 100%, retransmit: false}}]";
    assert_eq!(compensated(&shop(&keys, "0", lost)), [17.0]);
    // The crash interrupts the compensation; after a repeated request at 14, it is done again from 15.
    let crash = "faults: [{at: 12ms, for: 2ms, crash: {service: stock}}]";
    assert_eq!(compensated(&shop(&keys, "0", crash)), [17.0]);
    // The acknowledgement is lost at 13; after a repeated request at 14, the compensation need not be done
    // again.
    let lost =
        "faults: [{at: 12500us, for: 1ms, loss: {from: stock, ratio: 100%, retransmit: false}}]";
    let log = shop(&keys, "0", lost);
    assert_eq!(compensated(&log), [13.0]);
    let sent = [1.0, 7.0, 8.0, 9.0, 10.0, 13.0, 14.0, 15.0];
    assert_eq!(when(&log, TransactionFact::Message), sent);
}

#[test]
fn a_step_that_is_late_is_done_and_then_undone() {
    let keys = format!("{SAGA}, prepare_timeout: 4500us, keys: {{count: 1}}");
    let log = shop(&keys, "0", "");
    // The timeout ends at 5.5; the compensation waits from 6.5 until the work ends at 7, and takes 2 ms.
    assert_eq!(ended(&log), [(5.5, false)]);
    assert_eq!(compensated(&log), [9.0]);
    assert_eq!(locked(&log), [(7.0, 5.0)]);
}

#[test]
fn a_recovered_orchestrator_compensates_all_steps_that_may_have_begun() {
    let crash = "faults: [{at: 9500us, for: 10ms, crash: {service: order}}]";
    let log = shop(SAGA, "0", crash);
    assert_eq!(when(&log, TransactionFact::Lost), [9.5]);
    assert!(ended(&log).is_empty());
    // The orchestrator is up again at 19.5. It first asks `money`, which had worked until 12, and at 21.5
    // `stock`.
    assert_eq!(compensated(&log), [20.5, 24.5]);
}

#[test]
fn a_crash_loses_only_unfinished_steps() {
    let keys = format!("{SAGA}, prepare_timeout: 20ms, keys: {{count: 1}}");
    let crash = "faults: [{at: 5ms, for: 4ms, crash: {service: stock}}]";
    let log = shop(&keys, "0", crash);
    assert_eq!(ended(&log), [(6.0, false)]);
    assert_eq!(locked(&log), [(5.0, 3.0)]);
    assert_eq!(compensated(&log), NEVER);
    let crash = "faults: [{at: 7500us, for: 4ms, crash: {service: stock}}]";
    assert_eq!(ended(&shop(&keys, "0", crash)), [(13.0, true)]);
}

#[test]
fn another_saga_sees_dirty_keys() {
    let keys = format!("{SAGA}, keys: {{count: 1}}");
    // The second transaction finds the key of `stock` locked at 3, the third finds it free at 8, but the first
    // may still be undone until 13.
    let log = shop(&keys, "0 1 6", "");
    assert_eq!(ended(&log), [(4.0, false), (13.0, true), (19.0, true)]);
    assert_eq!(anomalies(&log), [8.0]);
    assert_eq!(anomalies(&shop(&keys, "0 12", "")), NEVER);
}

#[test]
fn a_reader_sees_dirty_keys() {
    let log = run("
network: {within_zone: {latency: 1ms}}
stores: {pieces: {owner: stock}}
services:
  order:
    threading: async
    workers: 9
    endpoints: {create: [{transaction: {protocol: saga, participants: [stock.take, money.refuse]}}]}
  stock:
    workers: 9
    endpoints: {take: [{read: pieces.row}, {compute: 5ms}, {write: pieces.row}], look: [read: pieces.row]}
  money: {workers: 9, endpoints: {refuse: [fail: 100%]}}
workloads:
  w: {target: order.create, keys: {count: 1}, AT(0)}
  r: {target: stock.look, keys: {count: 1}, AT(5 7 9 11)}
");
    // Done at 7 and undone at 11, the step is visible at 8 and 10, but not at 6 and 12.
    assert_eq!(compensated(&log), [11.0]);
    assert_eq!(anomalies(&log), [8.0, 10.0]);
}

#[test]
fn tcc_reserves_and_confirms_at_the_same_time_everywhere() {
    let log = shop(&format!("{TCC}, keys: {{count: 1}}"), "0", "");
    // Reserved from 2 to 7 and to 5, which `order` knows at 8. `stock` gets the request to confirm at 9, and
    // confirms until 11.
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 9.0, Success)]);
    assert_eq!(when(&log, TransactionFact::Prepared), [5.0, 7.0]);
    let sent = [1.0, 1.0, 5.0, 7.0, 8.0, 8.0, 9.0, 11.0];
    assert_eq!(when(&log, TransactionFact::Message), sent);
    assert_eq!(
        when(&log, TransactionFact::Forced),
        [5.0, 7.0, 8.0, 9.0, 11.0]
    );
    assert_eq!(in_doubt(&log), [(9.0, 2.0), (9.0, 4.0)]);
    assert_eq!(locked(&log), [(9.0, 7.0), (11.0, 9.0)]);
    assert_eq!(compensated(&log), NEVER);
    assert_eq!(anomalies(&log), NEVER);
}

#[test]
fn a_failed_reservation_cancels_the_others() {
    let keys = format!("protocol: tcc, participants: [{TAKE}, money.refuse]");
    let log = shop(&keys, "0", "");
    // `money` refuses at 2; `stock` is told at 4, works until 7, and has given that back at 9.
    assert_eq!(ended(&log), [(3.0, false)]);
    let sent = [1.0, 1.0, 2.0, 3.0, 9.0];
    assert_eq!(when(&log, TransactionFact::Message), sent);
    assert_eq!(compensated(&log), [9.0]);
    // When the timeout ends at 6.5, `money` has reserved, and at 7 `stock`, too.
    let log = shop(&format!("{TCC}, prepare_timeout: 5500us"), "0", "");
    assert_eq!(ended(&log), [(6.5, false)]);
    assert_eq!(in_doubt(&log), [(7.5, 0.5), (7.5, 2.5)]);
    assert_eq!(compensated(&log), [7.5, 9.5]);
}

#[test]
fn a_reservation_locks_its_keys() {
    let keys = format!("{TCC}, keys: {{count: 1}}, on_conflict:");
    let log = shop(&format!("{keys} abort"), "0 1", "");
    assert_eq!(ended(&log), [(4.0, false), (8.0, true)]);
    // The second transaction gets the key of `stock` at 11, and has reserved at 16.
    let log = shop(&format!("{keys} wait"), "0 1", "");
    assert_eq!(ended(&log), [(8.0, true), (17.0, true)]);
    assert_eq!(anomalies(&log), NEVER);
}

#[test]
fn reservations_expire_when_the_coordinator_is_silent() {
    let keys = format!("{TCC}, reserved_for: 20ms, keys: {{count: 1}}");
    let crash = "faults: [{at: 7500us, for: 100ms, crash: {service: order}}]";
    let log = shop(&keys, "0", crash);
    assert_eq!(when(&log, TransactionFact::Lost), [7.5]);
    // Reserved at 5 and 7, expired at 25 and 27; `stock` cancels until 29.
    assert_eq!(in_doubt(&log), [(25.0, 20.0), (27.0, 20.0)]);
    assert_eq!(compensated(&log), [25.0, 29.0]);
    assert_eq!(locked(&log), [(25.0, 23.0), (29.0, 27.0)]);
    assert_eq!(anomalies(&log), NEVER);
}

#[test]
fn a_confirm_that_comes_too_late_is_an_anomaly() {
    let keys = format!("{TCC}, reserved_for: 20ms, retry_interval: 10ms");
    let lost = "faults: [{at: 7500us, for: 25ms, loss: {from: order, to: stock, ratio: 100%, retransmit: false}}]";
    let log = shop(&keys, "0", lost);
    // The requests to confirm of 8, 18 and 28 are lost, and the reservation of `stock` expires at 27. The
    // request of 38 arrives, and is refused at 39.
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(in_doubt(&log), [(9.0, 4.0), (27.0, 20.0)]);
    assert_eq!(compensated(&log), [29.0]);
    assert_eq!(anomalies(&log), [40.0]);
}

#[test]
fn tcc_decisions_and_reservations_survive_a_crash() {
    // Decided at 8. After its crash, the coordinator repeats its decision at 18.5; both have confirmed already.
    // Before that, there were four messages for the tries, two requests to confirm, and the reply of `money`.
    let crash = "faults: [{at: 8500us, for: 10ms, crash: {service: order}}]";
    let log = shop(TCC, "0", crash);
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(in_doubt(&log), [(9.0, 2.0), (9.0, 4.0)]);
    assert_eq!(
        when(&log, TransactionFact::Message)[7..],
        [18.5, 18.5, 19.5, 19.5]
    );
    assert_eq!(compensated(&log), NEVER);
    // `stock` reserves at 7 and is up again at 11.5. The coordinator repeats its decision at 12, after 4 ms.
    let crash = "faults: [{at: 7500us, for: 4ms, crash: {service: stock}}]";
    let log = shop(&format!("{TCC}, retry_interval: 4ms"), "0", crash);
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(in_doubt(&log), [(9.0, 4.0), (13.0, 6.0)]);
    assert_eq!(
        when(&log, TransactionFact::Forced),
        [5.0, 7.0, 8.0, 9.0, 15.0]
    );
}

/// The third step fails at 0, and the undo of the second at 0, 100 and 200 ms. The first is undone after that.
#[test]
fn a_saga_gives_up_an_undo_and_leaves_its_order_half_done() {
    let log = run("
stores: {s: {owner: part}}
orders: {workload: w, effects: [s.taken]}
services:
  order:
    endpoints:
      create:
        - transaction:
            protocol: saga
            retry_interval: 100ms
            undo_attempts: 3
            participants: [{work: part.none, undo: part.none}, {work: part.take, undo: part.put}, part.refuse]
  part: {workers: 9, endpoints: {none: [], take: [write: s.taken], put: [call: bank.refund], refuse: [fail: 1]}}
  bank: {endpoints: {refund: [fail: 1]}}
workloads: {w: {target: order.create, AT(0)}}
");
    assert_eq!(log.started("part->bank.refund"), [0.0, 100.0, 200.0]);
    assert_eq!(compensated(&log), [200.0]);
    assert_eq!(
        log.orders.unwrap()[stormglass_cluster::OrderState::Stuck as usize],
        1
    );
}
