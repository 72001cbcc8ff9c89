//! Two-phase commit: when it is decided, which participants are in doubt for how long, and how long keys are
//! locked.
//!
//! A message takes 1 ms. A request that is sent at 0 reaches `order` at 1, *Prepare* reaches `stock` and
//! `money` at 2. Their work takes 5 and 3 ms, so that they vote at 7 and 5, and the votes reach `order` at 8
//! and 6. It decides at 8, and the others know at 9.

use super::log::{Log, run};
use clock::Duration;
use policy::Outcome::{Aborted, Success, Unavailable};
use stormglass_cluster::TransactionFact;

/// Requests at these times, and a transaction with these keys in addition to the above.
fn shop(keys: &str, at: &str, rest: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
services:
  order:
    threading: async
    workers: 9
    endpoints: {{create: [{{transaction: {{protocol: two_phase_commit, {keys}}}}}], put: [compute: 2ms]}}
  stock: {{workers: 9, endpoints: {{take: [compute: 5ms]}}}}
  money: {{workers: 9, endpoints: {{pay: [compute: 3ms], refuse: [fail: 100%]}}}}
  desk: {{endpoints: {{none: []}}}}
workloads: {{w: {{target: order.create, AT({at})}}}}
{rest}
"
    ))
}

const BOTH: &str = "participants: [stock.take, money.pay]";

/// The time at which each transaction ended for its step, and whether it committed.
pub(crate) fn ended(log: &Log) -> Vec<(f64, bool)> {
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
pub(crate) fn when(log: &Log, kind: TransactionFact) -> Vec<f64> {
    let facts = log.transactions().iter().filter(|(_, fact)| *fact == kind);
    facts.map(|(at, _)| *at).collect()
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

pub(crate) fn in_doubt(log: &Log) -> Vec<(f64, f64)> {
    spans(log, TransactionFact::InDoubt)
}

pub(crate) fn locked(log: &Log) -> Vec<(f64, f64)> {
    spans(log, TransactionFact::Locked)
}

fn messages(log: &Log) -> Vec<f64> {
    when(log, TransactionFact::Message)
}

#[test]
fn all_participants_vote_yes() {
    let log = shop(&format!("{BOTH}, force: 2ms"), "0", "");
    // Each vote waits for 2 ms of the disk: it leaves at 9 and 7. The commit record is stable at 12.
    assert_eq!(when(&log, TransactionFact::Prepared), [7.0, 9.0]);
    assert_eq!(ended(&log), [(12.0, true)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 13.0, Success)]);
    assert_eq!(in_doubt(&log), [(13.0, 4.0), (13.0, 6.0)]);
    // Two each of Prepare, vote, decision, acknowledgement.
    let sent = [1.0, 1.0, 7.0, 9.0, 12.0, 12.0, 15.0, 15.0];
    assert_eq!(messages(&log), sent);
    let forced = [5.0, 7.0, 10.0, 13.0, 13.0];
    assert_eq!(when(&log, TransactionFact::Forced), forced);
    // No request had a key.
    assert_eq!(locked(&log), []);
}

#[test]
fn the_disk_of_an_instance_writes_one_record_after_the_other() {
    // Both prepare at `stock` at 7, and force 2 ms each: they vote at 9 and 11, and commit at 12 and
    // 14, where the disk of `order` is free.
    let log = shop("participants: [stock.take], force: 2ms", "0 0", "");
    assert_eq!(when(&log, TransactionFact::Prepared), [9.0, 11.0]);
    assert_eq!(ended(&log), [(12.0, true), (14.0, true)]);
}

#[test]
fn a_slow_disk_delays_votes_and_decisions() {
    let ends = |force: &str, faults: &str| {
        let faults = format!("faults: [{faults}]");
        let log = shop(&format!("{BOTH}, force: {force}"), "0", &faults);
        ended(&log)
    };
    // `stock` has worked by 7, votes when its record is stable, and is heard 1 ms later; then `order` forces.
    let stock = "{at: 0s, slow_disk: {service: stock, factor: 3}}";
    assert_eq!(ends("2ms", stock), [(7.0 + 3.0 * 2.0 + 1.0 + 2.0, true)]);
    let order = "{at: 0s, slow_disk: {instance: order-1, factor: 3, add: 5ms}}";
    assert_eq!(ends("2ms", order), [(7.0 + 2.0 + 1.0 + 11.0, true)]);
    // Factors multiply, additions add up.
    let both = format!("{order}, {{at: 0s, slow_disk: {{zone: default, factor: 2, add: 1ms}}}}");
    let (at_stock, at_order) = (2.0 * 2.0 + 1.0, 6.0 * 2.0 + 6.0);
    assert_eq!(
        ends("2ms", &both),
        [(7.0 + at_stock + 1.0 + at_order, true)]
    );
    // A disk that needs no time otherwise.
    let late = "{at: 0s, slow_disk: {service: stock, add: 4ms}}";
    assert_eq!(ends("0s", late), [(7.0 + 4.0 + 1.0, true)]);
    // The write of `stock` has begun at 7, and the fault is over when that of `order` begins at 10.
    let between = "{at: 8ms, for: 1ms, slow_disk: {zone: default, factor: 9}}";
    assert_eq!(ends("2ms", between), [(12.0, true)]);
}

#[test]
fn one_no_vote_aborts() {
    let keys = "participants: [stock.take, money.refuse], keys: {count: 1}";
    let log = shop(keys, "0", "");
    // `money` refuses at 2, which `order` knows at 3, and `stock` at 4, during its work.
    assert_eq!(ended(&log), [(3.0, false)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 4.0, Aborted)]);
    assert_eq!(messages(&log), [1.0, 1.0, 2.0, 3.0]);
    assert_eq!(locked(&log), [(2.0, 0.0), (4.0, 2.0)]);
    assert_eq!(in_doubt(&log), []);
    assert!(when(&log, TransactionFact::Forced).is_empty());
}

#[test]
fn slow_participants_are_not_waited_for() {
    let log = shop(&format!("{BOTH}, prepare_timeout: 4ms"), "0", "");
    // The timeout ends at 5. `money` has voted by then, and knows at 6; `stock` stops on its own at 6.
    assert_eq!(ended(&log), [(5.0, false)]);
    assert_eq!(in_doubt(&log), [(6.0, 1.0)]);
    // The vote of `money` arrives at 6, after the decision, and is answered.
    assert_eq!(messages(&log), [1.0, 1.0, 5.0, 5.0, 5.0, 6.0, 6.0]);
}

#[test]
fn a_vote_for_an_aborted_transaction_is_answered() {
    // As above, but the message to `money` at 5 is lost.
    let keys = format!("{BOTH}, prepare_timeout: 4ms");
    let lost = "faults: [{at: 4500us, for: 1ms, loss: {from: order, to: money, ratio: 100%, retransmit: false}}]";
    assert_eq!(in_doubt(&shop(&keys, "0", lost)), [(7.0, 2.0)]);
}

#[test]
fn a_coordinator_that_crashes_undecided_has_aborted() {
    let keys = format!("{BOTH}, retry_interval: 4ms");
    let crash = "faults: [{at: 5500us, for: 10ms, crash: {service: order}}]";
    let log = shop(&keys, "0", crash);
    assert_eq!(when(&log, TransactionFact::Lost), [5.5]);
    assert_eq!(ended(&log), []);
    assert_eq!(log.calls("w->order.create"), [(0.0, 6.5, Unavailable)]);
    // `stock` asks at 11 and 15, `money` at 9, 13 and 17; questions that arrive after 15.5 are answered.
    assert_eq!(in_doubt(&log), [(17.0, 10.0), (19.0, 14.0)]);
}

#[test]
fn a_coordinator_resends_its_decision_after_a_restart() {
    let faults = "
faults:
  - {at: 7500us, for: 1ms, loss: {from: order, to: stock, ratio: 100%, retransmit: false}}
  - {at: 8500us, for: 10ms, crash: {service: order}}
";
    let log = shop(BOTH, "0", faults);
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 9.0, Success)]);
    // `money` gets the decision at 9, but its acknowledgement is lost; the coordinator repeats the decision to
    // both at 18.5.
    assert_eq!(in_doubt(&log), [(9.0, 4.0), (19.5, 12.5)]);
    let sent = [1.0, 1.0, 5.0, 7.0, 8.0, 8.0, 9.0, 18.5, 18.5, 19.5, 19.5];
    assert_eq!(messages(&log), sent);
}

#[test]
fn cooperative_termination_learns_the_outcome_from_peers() {
    let faults = "
faults:
  - {at: 7500us, for: 1ms, loss: {from: order, to: stock, ratio: 100%, retransmit: false}}
  - {at: 8500us, for: 100ms, crash: {service: order}}
";
    let ask = |cooperative| {
        let keys = format!("{BOTH}, retry_interval: 4ms, cooperative: {cooperative}");
        in_doubt(&shop(&keys, "0", faults))
    };
    // `stock` asks at 11, and `money` answers at 12.
    assert_eq!(ask(true), [(9.0, 4.0), (13.0, 6.0)]);
    // Otherwise it knows at 108.5 + 1: it has been in doubt since 7.
    assert_eq!(ask(false), [(9.0, 4.0), (109.5, 102.5)]);
}

#[test]
fn a_prepared_participant_holds_its_keys_through_a_crash() {
    let keys = format!("{BOTH}, keys: {{count: 1}}");
    let crash = "faults: [{at: 7500us, for: 10ms, crash: {service: stock}}]";
    let log = shop(&keys, "0 17 30", crash);
    // Up again at 17.5, it asks, and knows at 19.5. The second transaction, at `stock` at 19, finds the key
    // locked; the third commits.
    assert_eq!(ended(&log), [(8.0, true), (20.0, false), (38.0, true)]);
    assert_eq!(in_doubt(&log)[..2], [(9.0, 4.0), (19.5, 12.5)]);
    assert_eq!(locked(&log)[..2], [(9.0, 7.0), (19.5, 17.5)]);
    let calls = log.calls("w->order.create");
    assert_eq!(calls[1], (17.0, 21.0, Aborted));
}

#[test]
fn a_crash_before_the_vote_loses_the_work_and_the_keys() {
    let keys = format!("{BOTH}, keys: {{count: 1}}, prepare_timeout: 20ms");
    let crash = "faults: [{at: 5ms, for: 4ms, crash: {service: stock, mode: blackhole}}]";
    let log = shop(&keys, "0", crash);
    // `stock` has locked its key since 2. `order` is not told of the crash, and its timeout ends at 21;
    // `money`, in doubt since 5, knows at 22.
    assert_eq!(locked(&log), [(5.0, 3.0), (22.0, 20.0)]);
    assert_eq!(ended(&log), [(21.0, false)]);
    assert_eq!(in_doubt(&log), [(22.0, 17.0)]);
}

#[test]
fn a_lost_prepare_costs_the_time_out_and_a_lost_decision_an_inquiry() {
    let keys = format!("{BOTH}, prepare_timeout: 20ms, retry_interval: 5ms");
    let lost = |from: &str| {
        let fault = format!(
            "{{at: {from}, for: 1ms, loss: {{from: order, ratio: 100%, retransmit: false}}}}"
        );
        shop(&keys, "0", &format!("faults: [{fault}]"))
    };
    let log = lost("500us");
    assert_eq!(ended(&log), [(21.0, false)]);
    assert_eq!(in_doubt(&log), []);
    // In doubt since 7 and 5, they ask at 12 and 10, and have an answer 2 ms later.
    let log = lost("7500us");
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(in_doubt(&log), [(12.0, 7.0), (14.0, 7.0)]);
}

#[test]
fn a_partition_blocks_until_it_heals() {
    let keys = format!("{BOTH}, retry_interval: 5ms");
    let cut = "faults: [{at: 6500us, for: 20ms, partition: {groups: [[order], [stock, money]], retransmit: false}}]";
    let log = shop(&keys, "0", cut);
    // The vote of `stock` is lost at 7. `order` waits for a second, from 1; `stock` asks at 12, 17, 22, 27,
    // `money` at 10, 15, …, without an answer until the decision.
    assert_eq!(ended(&log), [(1001.0, false)]);
    let doubt = in_doubt(&log);
    assert_eq!(doubt, [(1002.0, 995.0), (1002.0, 997.0)]);
}

#[test]
fn a_paused_coordinator_blocks_all_participants() {
    let pause = "faults: [{at: 6500us, for: 10ms, pause: {service: order}}]";
    let log = shop(BOTH, "0", pause);
    assert_eq!(ended(&log), [(16.5, true)]);
    assert_eq!(in_doubt(&log), [(17.5, 10.5), (17.5, 12.5)]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 17.5, Success)]);
}

#[test]
fn a_lock_conflict_aborts_or_waits() {
    let stock = "participants: [stock.take], keys: {count: 1}, on_conflict:";
    let log = shop(&format!("{stock} abort"), "0 1", "");
    assert_eq!(ended(&log), [(4.0, false), (8.0, true)]);
    assert_eq!(locked(&log), [(9.0, 7.0)]);
    // The second transaction gets the key at 9, finishes its work at 14, and votes.
    let log = shop(&format!("{stock} wait"), "0 1", "");
    assert_eq!(ended(&log), [(8.0, true), (15.0, true)]);
    assert_eq!(locked(&log), [(9.0, 7.0), (16.0, 7.0)]);
    // Unless its timeout ends at 2 + 5, which `stock` finds out on its own at 3 + 5.
    let log = shop(&format!("{stock} wait, prepare_timeout: 6500us"), "0 1", "");
    assert_eq!(ended(&log), [(7.5, false), (8.5, false)]);
}

#[test]
fn keys_of_requests_are_locked_where_workloads_have_them() {
    let log = run("
network: {within_zone: {latency: 1ms}}
services:
  order: {workers: 9, endpoints: {create: [{transaction: {protocol: two_phase_commit, participants: [stock.take]}}]}}
  stock: {workers: 9, endpoints: {take: [compute: 5ms]}}
workloads: {w: {target: order.create, keys: {count: 1}, AT(0 1)}}
");
    assert_eq!(ended(&log), [(4.0, false), (8.0, true)]);
}

#[test]
fn a_remote_coordinator_gets_the_begin_and_returns_the_outcome() {
    let log = shop(&format!("{BOTH}, coordinator: desk"), "0", "");
    // One more message in each direction.
    assert_eq!(ended(&log), [(10.0, true)]);
    assert_eq!(in_doubt(&log), [(10.0, 2.0), (10.0, 4.0)]);
    let sent = [1.0, 2.0, 2.0, 6.0, 8.0, 9.0, 9.0, 9.0, 10.0, 10.0];
    assert_eq!(messages(&log), sent);
    assert_eq!(log.calls("w->order.create"), [(0.0, 11.0, Success)]);
}

#[test]
fn a_lost_begin_or_outcome_is_sent_again() {
    let lost = |from: &str, to: &str, at: &str| {
        let fault = format!(
            "{{at: {at}, for: 1ms, loss: {{from: {from}, to: {to}, ratio: 100%, retransmit: false}}}}"
        );
        let keys = format!("{BOTH}, coordinator: desk, retry_interval: 4ms");
        ended(&shop(&keys, "0", &format!("faults: [{fault}]")))
    };
    assert_eq!(lost("order", "desk", "500us"), [(14.0, true)]);
    // The outcome that is sent at 9 is lost. The handler asks at 5, 9 and 13, and the last question is
    // answered.
    assert_eq!(lost("desk", "order", "8500us"), [(11.0, true)]);
}

#[test]
fn a_crash_of_a_remote_coordinator_aborts() {
    let keys = format!("{BOTH}, coordinator: desk, retry_interval: 4ms");
    let crash = "faults: [{at: 7ms, for: 9500us, crash: {service: desk}}]";
    let log = shop(&keys, "0", crash);
    // Prepared at 6 and 8, they ask at 10, 14, 18 and 12, 16, which arrives when it is back; the
    // handler asks at 5, 9, 13, 17.
    assert_eq!(in_doubt(&log), [(18.0, 10.0), (20.0, 14.0)]);
    assert_eq!(ended(&log), [(19.0, false)]);
}

#[test]
fn the_handlers_instance_sends_an_unsolicited_vote() {
    let keys = "participants: [order.put, stock.take], coordinator: desk";
    let log = shop(keys, "0", "");
    // Its own work is done at 3, `desk` knows at 4, `stock` at 5, which has worked at 10; decided at
    // 11, known to both at 12.
    assert_eq!(ended(&log), [(12.0, true)]);
    assert_eq!(in_doubt(&log), [(12.0, 9.0), (12.0, 2.0)]);
    assert_eq!(messages(&log), [3.0, 4.0, 10.0, 11.0, 11.0, 12.0, 12.0]);
}

#[test]
fn a_handler_takes_part_without_a_message() {
    let log = shop("participants: [order.put, stock.take]", "0", "");
    assert_eq!(ended(&log), [(8.0, true)]);
    assert_eq!(in_doubt(&log), [(8.0, 5.0), (9.0, 2.0)]);
    assert_eq!(messages(&log), [1.0, 7.0, 8.0, 9.0]);
}

#[test]
fn a_participant_queues_for_a_worker() {
    // `one` has one worker, which both need at 2: they are done at 7 and 12.
    let log = run("
network: {within_zone: {latency: 1ms}}
services:
  order:
    workers: 9
    endpoints: {create: [{transaction: {protocol: two_phase_commit, participants: [one.e, one.e]}}]}
  one: {endpoints: {e: [compute: 5ms]}}
workloads: {w: {target: order.create, AT(0)}}
");
    assert_eq!(ended(&log), [(13.0, true)]);
    // Each has its own call, and both answers carry the one vote of their instance.
    assert_eq!(messages(&log), [1.0, 1.0, 12.0, 12.0, 13.0, 14.0]);
}
