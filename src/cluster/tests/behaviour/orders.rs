//! Orders: the state in which each ends, according to what its services did and what its client was told.

use super::log::{Log, run};
use stormglass_cluster::OrderState::{
    self, Compensated, Confirmed, Corrupt, Duplicated, Lost, Open, Refused, Stuck, Unacknowledged,
};
use stormglass_cluster::TransactionFact;

/// Requests at these times; `pay` is the handler of the second service, `rest` further sections. The first
/// service writes, then calls.
fn shop(at: &str, policy: &str, pay: &str, rest: &str) -> Log {
    run(&format!(
        "
policies: {{p: [{policy}]}}
services:
  order: {{threading: async, workers: 9, endpoints: {{create: [{{write: orders.placed}}, {{call: money.pay, policy: p}}]}}}}
  money: {{workers: 9, startup: 500ms, endpoints: {{pay: [{pay}]}}}}
stores: {{orders: {{owner: order}}, money: {{owner: money}}}}
orders: {{workload: w, effects: [orders.placed, money.charged]}}
workloads: {{w: {{target: order.create, AT({at})}}}}
{rest}
"
    ))
}

pub(crate) fn states(log: &Log) -> Vec<(OrderState, u64)> {
    let states = log.orders.expect("orders are followed");
    let states = OrderState::ALL.into_iter().zip(states);
    states.filter(|(_, n)| *n > 0).collect()
}

const CHARGE: &str = "{compute: 10ms}, {write: money.charged}";

#[test]
fn an_order_with_every_effect_once_is_confirmed() {
    assert_eq!(
        states(&shop("0 5 9995", "timeout: 1s", CHARGE, "")),
        [(Confirmed, 2), (Open, 1)]
    );
}

#[test]
fn a_complete_order_without_an_answer_is_unacknowledged() {
    // The caller gives up at 5 ms, but the work continues.
    assert_eq!(
        states(&shop("0", "timeout: 5ms", CHARGE, "")),
        [(Unacknowledged, 1)]
    );
}

#[test]
fn a_failure_after_the_first_effect_leaves_the_order_stuck() {
    let failing = "{compute: 10ms}, {fail: 100%}, {write: money.charged}";
    assert_eq!(states(&shop("0", "timeout: 1s", failing, "")), [(Stuck, 1)]);
}

#[test]
fn a_retry_charges_twice_unless_the_write_happens_once() {
    let twice = "{retry: {attempts: 2, backoff: 1ms, retry_on: [error]}}";
    let pay = |once| format!("{{compute: 10ms}}, {{write: money.charged{once}}}, {{fail: 100%}}");
    let log = shop("0", twice, &pay(""), "");
    assert_eq!(states(&log), [(Duplicated, 1)]);
    let log = shop("0", twice, &pay(", once: true"), "");
    assert_eq!(states(&log), [(Unacknowledged, 1)]);
}

#[test]
fn an_order_without_a_known_instance_is_refused() {
    let log = shop(
        "100",
        "timeout: 1s",
        CHARGE,
        "faults: [{at: 0s, for: 1s, crash: {service: order}}]",
    );
    assert_eq!(states(&log), [(Refused, 1)]);
}

#[test]
fn a_wrong_write_corrupts_and_a_restored_store_loses() {
    let times: Vec<String> = (0..20).map(|n| (n * 100 + 5).to_string()).collect();
    let deployment = |rollback: &str| {
        format!(
            "deployments: [{{service: money, at: 1s, change: {{corrupt: 1}}, rollback: {{{rollback}}}}}]"
        )
    };
    let bad = shop(
        &times.join(" "),
        "timeout: 1s",
        CHARGE,
        &deployment("mode: none"),
    );
    let bad = states(&bad);
    let of = |state| bad.iter().find(|(s, _)| *s == state).map_or(0, |(_, n)| *n);
    // Ten before; five while the new version starts; five by the new version.
    assert_eq!(
        (of(Confirmed), of(Stuck), of(Corrupt)),
        (10, 5, 5),
        "{bad:?}"
    );
    let rollback = "mode: automatic, detect: {error_rate: 10%, over: 1s, minimum: 1}, \
                    restore: [money], restore_time: 100ms";
    let restored = shop(
        &times.join(" "),
        "timeout: 1s",
        CHARGE,
        &deployment(rollback),
    );
    let restored = states(&restored);
    let of = |state| {
        restored
            .iter()
            .find(|(s, _)| *s == state)
            .map_or(0, |(_, n)| *n)
    };
    assert_eq!(
        of(Confirmed) + of(Lost) + of(Stuck) + of(Corrupt),
        20,
        "{restored:?}"
    );
}

#[test]
fn a_queued_order_is_open_and_a_redelivered_one_is_duplicated() {
    let shop = |queue: &str, send: &str, duration: u32| {
        let log = run(&format!(
            "
services:
  order: {{workers: 9, endpoints: {{create: [{{publish: jobs}}]}}}}
  ship: {{workers: 1, endpoints: {{send: [{{compute: {duration}ms}}, {send}]}}}}
stores: {{ship: {{owner: ship}}}}
queues: {{jobs: {{consumer: ship.send, {queue}}}}}
orders: {{workload: w, effects: [ship.sent]}}
workloads: {{w: {{target: order.create, AT(0)}}}}
"
        ));
        states(&log)
    };
    let write = "{write: ship.sent}";
    assert_eq!(shop("prefetch: 1", write, 10), [(Confirmed, 1)]);
    assert_eq!(shop("prefetch: 1", write, 20_000), [(Open, 1)]);
    // It takes 30 ms, but the broker waits for 20.
    let late = "prefetch: 1, ack_timeout: 20ms, max_deliveries: 2";
    assert_eq!(shop(late, write, 30), [(Duplicated, 1)]);
    assert_eq!(
        shop(late, "{write: ship.sent, once: true}", 30),
        [(Confirmed, 1)]
    );
    // If a message is lost, its client still believes that the order is complete.
    assert_eq!(
        shop("max_deliveries: 1", "{fail: 100%}, {write: ship.sent}", 10),
        [(Lost, 1)]
    );
}

#[test]
fn a_transaction_that_aborts_leaves_no_half_order() {
    for protocol in ["two_phase_commit", "saga", "tcc"] {
        let undo = if protocol == "two_phase_commit" {
            ["stock.take", "money.pay"]
        } else {
            [
                "{work: stock.take, undo: stock.put}",
                "{work: money.pay, undo: money.back}",
            ]
        };
        let shop = |fails: &str| {
            let log = run(&format!(
                "
services:
  order: {{threading: async, workers: 9, endpoints: {{create: [{{transaction: {{protocol: {protocol}, participants: [{}, {}]}}}}]}}}}
  stock: {{workers: 9, endpoints: {{take: [{{write: stock.taken}}], put: [compute: 2ms]}}}}
  money: {{workers: 9, endpoints: {{pay: [{{fail: {fails}}}, {{write: money.charged}}], back: [compute: 1ms]}}}}
stores: {{stock: {{owner: stock}}, money: {{owner: money}}}}
orders: {{workload: w, effects: [stock.taken, money.charged]}}
workloads: {{w: {{target: order.create, AT(0 10 20)}}}}
",
                undo[0], undo[1]
            ));
            states(&log)
        };
        assert_eq!(shop("0"), [(Confirmed, 3)], "{protocol}");
        assert_eq!(shop("100%"), [(after_abort(protocol), 3)], "{protocol}");
    }
}

/// The state of an order whose first participant has written. Only a step of a saga or of TCC has committed that.
fn after_abort(protocol: &str) -> OrderState {
    match protocol {
        "saga" | "tcc" => Compensated,
        _ => Refused,
    }
}

#[test]
fn a_replay_includes_messages_in_flight_when_the_change_began() {
    // The first message is published before the change, and handled after it began: its write is undone by the
    // restore.
    let later: Vec<String> = (0..20).map(|n| (1500 + n * 50).to_string()).collect();
    let log = run(&format!(
        "
services:
  order: {{workers: 9, endpoints: {{create: [{{publish: jobs}}]}}}}
  ship: {{workers: 9, endpoints: {{send: [{{compute: 100ms}}, {{write: ship.sent}}]}}}}
stores: {{ship: {{owner: ship}}}}
queues: {{jobs: {{consumer: ship.send, redelivery: {{initial: 100ms, max: 100ms}}}}}}
orders: {{workload: w, effects: [ship.sent]}}
workloads: {{w: {{target: order.create, AT(950 {})}}}}
deployments: [{{service: ship, at: 1s, change: {{errors: 1, corrupt: 1}}, rollback: {{mode: automatic,
  detect: {{error_rate: 50%, over: 1s, minimum: 5}}, replay: [jobs], restore: [ship], restore_time: 1s}}}}]
",
        later.join(" ")
    ));
    assert_eq!(states(&log), [(Confirmed, 21)]);
}

/// One order whose transaction has `seat.hold` and `pay.charge`, with these steps.
fn booking(protocol: &str, hold: &str, charge: &str) -> Vec<(OrderState, u64)> {
    states(&run(&format!(
        "
services:
  shop: {{workers: 9, endpoints: {{book: [transaction: {{protocol: {protocol}, prepare_timeout: 100ms, participants: [seat.hold, pay.charge]}}]}}}}
  seat: {{workers: 9, endpoints: {{hold: [{hold}], inner: [wait: 50ms, write: seats.held]}}}}
  pay: {{workers: 9, endpoints: {{charge: [{charge}, write: money.charged]}}}}
stores: {{seats: {{owner: seat}}, money: {{owner: pay}}}}
orders: {{workload: w, effects: [seats.held, money.charged]}}
workloads: {{w: {{target: shop.book, AT(0)}}}}
"
    )))
}

#[test]
fn only_the_writes_of_a_participant_itself_roll_back() {
    for protocol in ["two_phase_commit", "saga", "tcc"] {
        for (hold, aborted) in [
            ("wait: 50ms, write: seats.held", after_abort(protocol)),
            (
                "parallel: [[wait: 50ms, write: seats.held], [wait: 1ms]]",
                after_abort(protocol),
            ),
            ("call: seat.inner", Stuck),
            (
                "transaction: {protocol: saga, participants: [seat.inner]}",
                Stuck,
            ),
        ] {
            let book = |charge| booking(protocol, hold, charge);
            assert_eq!(book("wait: 5ms"), [(Confirmed, 1)], "{protocol}: {hold}");
            assert_eq!(book("wait: 1s"), [(aborted, 1)], "{protocol}: {hold}");
            // The tries of TCC run side by side, so this cancel comes before the write has committed.
            let is_early = protocol == "tcc" && aborted == Compensated;
            let aborted = if is_early { Refused } else { aborted };
            assert_eq!(
                book("wait: 5ms, fail: 1"),
                [(aborted, 1)],
                "{protocol}: {hold}"
            );
        }
    }
}

#[test]
fn a_branch_that_outlives_its_local_transaction_shares_its_fate() {
    let hold = "{parallel: [[wait: 50ms, write: seats.held], [wait: 1ms]], require: 1}";
    let book = |charge| booking("two_phase_commit", hold, charge);
    assert_eq!(book("wait: 5ms"), [(Confirmed, 1)]);
    assert_eq!(book("wait: 5ms, fail: 1"), [(Refused, 1)]);
}

/// A bank has debited the money before the step fails.
#[test]
fn a_saga_undoes_the_failures_that_its_participant_lists() {
    let ended = |undo_on: &str| {
        states(&run(&format!(
            "
stores: {{money: {{owner: bank}}}}
orders: {{workload: w, effects: [money.charged]}}
services:
  order: {{endpoints: {{place: [transaction: {{protocol: saga, participants: [{{work: pay.charge, undo: pay.refund{undo_on}}}]}}]}}}}
  pay: {{endpoints: {{charge: [call: bank.debit, fail: 100%], refund: [call: bank.credit]}}}}
  bank: {{endpoints: {{debit: [write: money.charged], credit: []}}}}
workloads: {{w: {{target: order.place, AT(0)}}}}"
        )))
    };
    assert_eq!(ended(""), [(Stuck, 1)]);
    assert_eq!(ended(", undo_on: [conflict]"), [(Stuck, 1)]);
    assert_eq!(ended(", undo_on: [error]"), [(Compensated, 1)]);
}

/// The coordinator crashes at this time, and is back 2 s later. A message takes 10 ms, so *Prepare* is sent at 10 ms.
fn crashed_coordinator(at: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 10ms}}}}
stores: {{money: {{owner: bank}}}}
orders: {{workload: w, effects: [money.charged]}}
services:
  order: {{endpoints: {{place: [transaction: {{protocol: two_phase_commit, participants: [bank.debit]}}]}}}}
  bank: {{endpoints: {{debit: [write: money.charged, wait: 100ms]}}}}
workloads: {{w: {{target: order.place, AT(0)}}}}
faults: [{{at: {at}, for: 2s, crash: {{service: order}}}}]"
    ))
}

#[test]
fn writes_that_never_committed_are_not_compensated() {
    assert_eq!(states(&crashed_coordinator("50ms")), [(Refused, 1)]);
}

#[test]
fn a_prepare_in_flight_outlives_its_coordinator() {
    let in_flight = crashed_coordinator("15ms");
    assert_eq!(in_flight.completed("bank"), [120.0]);
    // The participant cannot tell when the coordinator has crashed, and is in doubt for as long.
    let doubts = |log: &Log| {
        let facts = log.transactions().iter();
        let is_doubt =
            |(_, fact): &&(f64, TransactionFact)| matches!(fact, TransactionFact::InDoubt(_));
        Vec::from_iter(facts.filter(is_doubt).map(|(at, _)| *at))
    };
    let arrived = doubts(&crashed_coordinator("25ms"));
    assert!(matches!(arrived[..], [at] if at > 2025.0), "{arrived:?}");
    assert_eq!(doubts(&in_flight), arrived);
}
