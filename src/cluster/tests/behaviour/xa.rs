//! XA transactions, PostgreSQL's row locks, and connections that are refused or break.
//!
//! A message takes 1 ms. A request that is sent at 0 reaches `order` at 1. In XA, `stock` works from 2 to 202, and `money`
//! from 204 to 504. They vote at 506 and 508; `order` decides at 509, and they commit at 510 and 512.

use super::log::{Log, run_for};
use super::transactions::{ended, in_doubt, locked, when};
use stormglass_cluster::TransactionFact::{Compensated, Conflict, LockTimeout, Prepared};

pub(crate) fn shop(transaction: &str, at: &str, rest: &str) -> Log {
    let model = format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
services:
  order: {{workers: 99, endpoints: {{create: [transaction: {{preset: postgres, {transaction}}}]}}}}
  stock: {{workers: 99, endpoints: {{take: [wait: 200ms], put: [wait: 100ms]}}}}
  money: {{workers: 99, endpoints: {{pay: [wait: 300ms], refuse: [fail: 100%]}}}}
  pair: {{instances: 2, balancer: round_robin, endpoints: {{pay: [wait: 300ms]}}}}
  db: {{instances: 2, replication: {{protocol: standby, promotion: 2s}}, endpoints: {{pay: [wait: 300ms]}}}}
workloads: {{w: {{target: order.create, AT({at})}}}}
{rest}
"
    );
    run_for("60s", &model)
}

const BOTH: &str = "participants: [{work: stock.take, keys: {count: 1}}, money.pay]";

#[test]
fn participants_work_prepare_and_commit_in_turn() {
    let log = shop(BOTH, "0", "");
    assert_eq!(when(&log, Prepared), [506.0, 508.0]);
    assert_eq!(in_doubt(&log), [(510.0, 4.0), (512.0, 4.0)]);
    assert_eq!(ended(&log), [(513.0, true)]);
    // Only `stock` has keys.
    assert_eq!(locked(&log), [(510.0, 508.0)]);
    // Two prepares, the decision and two commits are forced one after the other.
    assert_eq!(
        ended(&shop(&format!("{BOTH}, force: 2ms"), "0", "")),
        [(523.0, true)]
    );
}

#[test]
fn a_refused_or_broken_connection_aborts_at_once() {
    for (protocol, refused) in [
        ("two_phase_commit", 3.0),
        ("tcc", 3.0),
        ("xa", 205.0),
        ("saga", 205.0),
    ] {
        let keys = format!("protocol: {protocol}, prepare_timeout: 9s, {BOTH}");
        let end = |fault| ended(&shop(&keys, "0", &format!("faults: [{fault}]")));
        assert_eq!(
            end("{at: 0s, crash: {service: money}}"),
            [(refused, false)],
            "{protocol}"
        );
        assert_eq!(
            end("{at: 250ms, crash: {service: money}}"),
            [(251.0, false)],
            "{protocol}"
        );
        let vanished = end("{at: 0s, crash: {service: money, mode: blackhole}}");
        assert_eq!(vanished, [(refused - 2.0 + 9000.0, false)], "{protocol}");
    }
}

#[test]
fn a_coordinator_that_refuses_to_begin_aborts_at_once() {
    let keys = format!("protocol: two_phase_commit, coordinator: pair, {BOTH}");
    assert_eq!(
        ended(&shop(
            &keys,
            "0",
            "faults: [{at: 0s, crash: {service: pair}}]"
        )),
        [(3.0, false)]
    );
}

#[test]
fn a_saga_compensates_without_waiting_for_the_participant_that_refused() {
    let log = shop(
        &format!("protocol: saga, {BOTH}"),
        "0",
        "faults: [{at: 0s, crash: {service: money}}]",
    );
    assert_eq!(when(&log, Compensated), [206.0]);
}

#[test]
fn unprepared_work_rolls_back_when_the_coordinator_dies() {
    let log = shop(BOTH, "0", "faults: [{at: 300ms, crash: {service: order}}]");
    assert_eq!(
        (when(&log, Prepared), locked(&log)),
        (vec![], vec![(301.0, 299.0)])
    );
    // A machine that has vanished closes its connections only when it is back.
    let log = shop(
        BOTH,
        "0",
        "faults: [{at: 300ms, for: 5s, crash: {service: order, mode: blackhole}}]",
    );
    assert_eq!(locked(&log), [(5301.0, 5299.0)]);
}

#[test]
fn work_that_a_restart_has_lost_cannot_be_prepared() {
    let log = shop(
        BOTH,
        "0",
        "faults: [{at: 300ms, for: 10ms, crash: {service: stock}}]",
    );
    assert_eq!(
        (when(&log, Prepared), ended(&log)),
        (vec![], vec![(507.0, false)])
    );
}

#[test]
fn only_the_recovery_job_ends_what_a_dead_coordinator_has_left() {
    let keys = format!("{BOTH}, recovery: {{every: 1s, older_than: 15s}}");
    // Before and after the decision; the coordinator stays down, or is back soon.
    for (crash, left) in [
        ("at: 508500us", 2),
        ("at: 508500us, for: 1s", 2),
        ("at: 509500us, for: 1s", 1),
    ] {
        let log = shop(
            &keys,
            "0",
            &format!("faults: [{{{crash}, crash: {{service: order}}}}]"),
        );
        let times = in_doubt(&log);
        let by_job = times
            .iter()
            .filter(|(_, time)| (15_000.0..=16_000.0).contains(time));
        assert_eq!(
            (times.len(), by_job.count()),
            (2, left),
            "{crash}: {times:?}"
        );
    }
}

#[test]
fn a_lost_statement_is_sent_again() {
    let log = shop(
        BOTH,
        "0",
        "faults: [{at: 0s, for: 100ms, loss: {from: order, to: stock, ratio: 100%, retransmit: false}}]",
    );
    assert_eq!(ended(&log), [(1013.0, true)]);
}

/// PostgreSQL 15.18 commits all five.
#[test]
fn the_lock_timeout_starts_again_with_each_holder() {
    let timeouts = |keys: &str| {
        let keys = format!("participants: [stock.take], keys: {{count: 1}}, {keys}");
        when(&shop(&keys, "0 0 0 0 0", ""), LockTimeout).len()
    };
    assert_eq!(timeouts("lock_timeout: 300ms"), 0);
    assert_eq!(timeouts("lock_timeout: 300ms, on_conflict: wait"), 3);
    assert_eq!(timeouts("lock_timeout: 100ms"), 4);
}

#[test]
fn a_server_ends_its_deadlocks() {
    let ends = |mode: &str| {
        let keys = format!(
            "participants: [stock.take, stock.take], keys: {{count: 2}}, on_conflict: {mode}"
        );
        ended(&shop(&keys, &["0"; 20].join(" "), ""))
    };
    assert!(ends("wait").len() < 20);
    let raced = ends("race");
    assert!(raced.len() == 20 && raced.iter().any(|(_, committed)| !committed));
}

#[test]
fn a_compensation_waits_for_its_row() {
    let keys = "protocol: saga, participants: [{work: stock.take, undo: stock.put, keys: {count: 1}}, money.refuse]";
    // The second order has the row from 203 to 403; the first undo has arrived at 206.
    let log = shop(keys, "0 201", "");
    assert_eq!(when(&log, Conflict), [206.0, 407.0]);
    assert_eq!(when(&log, Compensated), [503.0, 603.0]);
}

#[test]
fn a_promoted_standby_commits_what_its_primary_had_prepared() {
    let keys = "participants: [stock.take, {work: db.pay, keys: {count: 1}}]";
    // The second order finds the old primary read-only.
    let log = shop(
        keys,
        "0 1000 3000",
        "faults: [{at: 510ms, for: 100ms, crash: {leader: db}}]",
    );
    assert_eq!(
        ended(&log),
        [(513.0, true), (1205.0, false), (3513.0, true)]
    );
    // It is promoted at 2510, and asks the coordinator.
    assert_eq!(locked(&log)[0], (2512.0, 2308.0));
}

/// `stock` has one connection, which its work holds twice for 100 ms.
fn with_pool(protocol: &str, last: &str, faults: &str) -> Log {
    let model = format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
services:
  order: {{workers: 9, endpoints: {{create: [transaction: {{protocol: {protocol}, participants: [stock.take, money.pay]}}]}}}}
  stock:
    workers: 9
    pools: {{db: {{size: 1}}}}
    endpoints: {{take: [repeat: {{times: 2, steps: [{{hold: db, steps: [wait: 100ms]}}]}}], look: [{{hold: db, steps: []}}]}}
  money: {{endpoints: {{pay: [wait: 300ms, fail: {last}]}}}}
workloads: {{w: {{target: order.create, AT(0)}}, r: {{target: stock.look, AT(150)}}}}
faults: [{faults}]
"
    );
    run_for("60s", &model)
}

#[test]
fn a_branch_keeps_its_connection_until_it_is_decided() {
    // The answer of a reader that waits for the connection takes 1 ms.
    let read = |protocol, last, faults| with_pool(protocol, last, faults).ends("r->stock.look");
    assert_eq!(read("saga", "0", ""), [203.0]);
    // `stock` learns of the commit at 510, and of the failure of `money` at 506.
    assert_eq!(read("xa", "0", ""), [511.0]);
    assert_eq!(read("xa", "1", ""), [507.0]);
    // It has voted at 506, and asks for the outcome every 500 ms. `order` is back for the question of 2006.
    let crash = "{at: 508500us, for: 1s, crash: {service: order}}";
    assert_eq!(read("xa", "0", crash), [2009.0]);
}
