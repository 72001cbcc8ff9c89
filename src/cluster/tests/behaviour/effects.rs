//! What a fault at an awkward moment of a transaction leaves in the stores. Ten orders are placed at 1 s.

use super::log::{Log, run_for};
use super::orders::states;
use policy::Outcome::{Conflict, Success};
use stormglass_cluster::OrderState::{Compensated, Confirmed, Duplicated, Lost, Refused, Stuck};
use stormglass_cluster::{GroupFact, TransactionFact};

/// The parts of a model that its cases vary.
#[derive(Clone, Copy)]
struct Shop<'a> {
    /// The keys of the transaction, without its participants.
    protocol: &'a str,
    /// Further keys of the participant `card.charge`.
    card: &'a str,
    charge: &'a str,
    refund: &'a str,
    debit: &'a str,
    credit: &'a str,
    /// The steps of the second participant.
    take: &'a str,
    effects: &'a str,
    client: &'a str,
    rest: &'a str,
}

/// `card` has the bank debit the money.
const BANK: Shop<'_> = Shop {
    protocol: "protocol: saga",
    card: "",
    charge: "call: bank.debit",
    refund: "call: bank.credit",
    debit: "write: money.charged",
    credit: "compute: 1ms",
    take: "",
    effects: "money.charged",
    client: "",
    rest: "",
};

/// `card` writes its own store.
const OWN: Shop<'_> = Shop {
    charge: "write: cards.booked",
    refund: "compute: 1ms",
    effects: "cards.booked",
    ..BANK
};

const UNDOING: [&str; 2] = ["protocol: saga", "protocol: tcc, reserved_for: 1h"];
const ROLLING: &str = "at: 2s, strategy: {rolling: {max_surge: 1, max_unavailable: 0}}";

impl Shop<'_> {
    fn run(self) -> Log {
        let Self {
            protocol,
            card,
            charge,
            refund,
            debit,
            credit,
            take,
            effects,
            client,
            rest,
        } = self;
        run_for("60s", &format!("
stores: {{money: {{owner: bank}}, cards: {{owner: card}}, goods: {{owner: stock}}}}
orders: {{workload: buyers, effects: [{effects}]}}
policies: {{client: [{client}], again: [retry: {{attempts: 2, backoff: 200ms}}], short: [timeout: 500ms]}}
services:
  order:
    workers: 20
    endpoints:
      place: [transaction: {{{protocol}, participants: [{{work: card.charge, undo: card.refund, confirm: card.capture, {card}}}, stock.take]}}]
  card: {{workers: 50, endpoints: {{charge: [{charge}], refund: [{refund}], capture: [compute: 1ms]}}}}
  stock: {{workers: 20, endpoints: {{take: [{take}]}}}}
  bank: {{workers: 20, endpoints: {{debit: [{debit}], credit: [{credit}], balance: [read: money.charged]}}}}
workloads: {{buyers: {{target: order.place, policy: client, batch: {{size: 10, at: 1s}}}}}}
{rest}"))
    }
}

#[test]
fn a_retried_step_debits_twice() {
    for protocol in ["saga", "tcc", "xa", "two_phase_commit"] {
        let log = Shop {
            protocol: &format!("protocol: {protocol}"),
            card: "policy: again",
            charge: "call: bank.debit, compute: 100ms",
            rest: "faults: [{at: 1s, for: 200ms, errors: {service: card, ratio: 100%}}]",
            ..BANK
        }
        .run();
        assert_eq!(log.count("card->bank.debit", Success), 20, "{protocol}");
        assert_eq!(states(&log), [(Duplicated, 10)], "{protocol}");
    }
}

#[test]
fn a_retry_after_a_crash_does_the_work_again() {
    for protocol in ["saga", "tcc", "xa", "two_phase_commit"] {
        let log = Shop {
            protocol: &format!("protocol: {protocol}"),
            card: "policy: again",
            charge: "call: bank.debit, compute: 100ms",
            rest: "faults: [{at: 1050ms, for: 100ms, crash: {service: card}}]",
            ..BANK
        }
        .run();
        assert_eq!(states(&log), [(Duplicated, 10)], "{protocol}");
    }
}

#[test]
fn an_order_is_not_open_because_an_acknowledgement_is_missing() {
    // The confirmation takes from 1.1 s to 1.101 s.
    let log = Shop {
        protocol: "protocol: tcc",
        take: "compute: 100ms",
        rest: "faults: [{at: 1100500us, loss: {from: card, to: order, ratio: 100%, retransmit: false}}]",
        ..OWN
    }
    .run();
    assert_eq!(states(&log), [(Confirmed, 10)]);
}

#[test]
fn an_abort_of_two_phase_commit_takes_no_debit_back() {
    for protocol in ["protocol: xa", "protocol: two_phase_commit"] {
        let take = "compute: 10ms, fail: 100%";
        assert_eq!(
            states(
                &Shop {
                    protocol,
                    take,
                    ..BANK
                }
                .run()
            ),
            [(Stuck, 10)]
        );
        assert_eq!(
            states(
                &Shop {
                    protocol,
                    take,
                    ..OWN
                }
                .run()
            ),
            [(Refused, 10)]
        );
    }
}

#[test]
fn a_refund_waits_for_a_step_that_has_timed_out() {
    for protocol in UNDOING {
        let debit = "compute: 2s, write: money.charged";
        let slow = Shop {
            protocol,
            debit,
            ..BANK
        };
        let log = slow.run();
        assert_eq!(log.started("card->bank.credit"), [3000.0; 10], "{protocol}");
        assert_eq!(states(&log), [(Compensated, 10)], "{protocol}");
        let credit = "fail: 100%";
        assert_eq!(
            states(&Shop { credit, ..slow }.run()),
            [(Stuck, 10)],
            "{protocol}"
        );
        // `card` gives up after 500 ms, and works on until 2.1 s. The refund then comes before the debit.
        let charge =
            "{try: [{call: bank.debit, policy: short}], fallback: [compute: 0ms]}, compute: 600ms";
        assert_eq!(
            states(&Shop { charge, ..slow }.run()),
            [(Stuck, 10)],
            "{protocol}"
        );
    }
}

#[test]
fn a_refund_runs_after_a_crash_but_not_after_a_failure_or_a_lost_request() {
    for protocol in UNDOING {
        let shop = Shop {
            protocol,
            charge: "call: bank.debit, compute: 100ms",
            ..BANK
        };
        for (fault, credits, state) in [
            ("at: 1050ms, crash: {service: card}", 10, Compensated),
            ("at: 1050ms, errors: {service: card, ratio: 100%}", 0, Stuck),
            (
                "at: 900ms, loss: {from: order, to: card, ratio: 100%, retransmit: false}",
                0,
                Refused,
            ),
        ] {
            let rest = &format!("faults: [{{for: 200ms, {fault}}}]");
            let log = Shop { rest, ..shop }.run();
            assert_eq!(
                log.count("card->bank.credit", Success),
                credits,
                "{protocol}: {fault}"
            );
            assert_eq!(states(&log), [(state, 10)], "{protocol}: {fault}");
        }
    }
}

#[test]
fn money_is_back_when_its_owner_has_served_the_refund() {
    let take = "fail: 100%";
    for (refund, credit, state) in [
        (
            "{try: [call: bank.credit], fallback: [compute: 0ms]}",
            "fail: 100%",
            Stuck,
        ),
        ("call: bank.balance, call: bank.credit", "fail: 100%", Stuck),
        ("call: bank.credit, fail: 100%", "", Compensated),
        // A refund that the model does not follow to the bank.
        ("compute: 1ms", "", Compensated),
    ] {
        let log = Shop {
            take,
            refund,
            credit,
            ..BANK
        }
        .run();
        assert_eq!(states(&log), [(state, 10)], "{refund}");
    }
}

#[test]
fn a_late_compensation_undoes_the_charge_that_another_saga_has_relied_on() {
    // The first saga hangs at its second step until 4.1 s. The second finds the charge at 2 s, and commits.
    let log = Shop {
        protocol: "protocol: saga, prepare_timeout: 3s",
        charge: "compute: 100ms, {write: cards.booked, once: true}",
        take: "{write: goods.taken, once: true}",
        effects: "cards.booked, goods.taken",
        client: "retry: {attempts: 2}, timeout: 1s",
        rest: "faults: [{at: 1050ms, for: 100ms, loss: {from: order, to: stock, ratio: 100%, retransmit: false}}]",
        ..OWN
    }
    .run();
    assert_eq!(states(&log), [(Lost, 10)]);
}

#[test]
fn an_orchestrator_counts_its_tries_while_the_participant_is_away() {
    for fault in [
        "crash: {service: card}",
        "crash: {service: card, mode: blackhole}",
        "partition: {groups: [[order], [card]], retransmit: false}",
    ] {
        let log = Shop {
            protocol: "protocol: saga, undo_attempts: 3",
            take: "compute: 200ms, fail: 100%",
            rest: &format!("faults: [{{at: 1100ms, {fault}}}]"),
            ..OWN
        }
        .run();
        assert_eq!(log.started("order->card.refund").len(), 30, "{fault}");
        assert_eq!(states(&log), [(Stuck, 10)], "{fault}");
    }
}

#[test]
fn compensations_and_confirmations_reach_the_successor_of_a_pod() {
    let rest = &format!("deployments: [{{service: card, {ROLLING}}}]");
    for (protocol, take, edge, state) in [
        (
            "saga",
            "compute: 5s, fail: 100%",
            "order->card.refund",
            Compensated,
        ),
        (
            "tcc",
            "compute: 5s, fail: 100%",
            "order->card.refund",
            Compensated,
        ),
        ("tcc", "compute: 5s", "order->card.capture", Confirmed),
    ] {
        let protocol = &format!("protocol: {protocol}, prepare_timeout: 10s");
        let log = Shop {
            protocol,
            take,
            rest,
            ..OWN
        }
        .run();
        assert_eq!(log.ends(edge), [6001.0; 10], "{protocol}");
        assert_eq!(states(&log), [(state, 10)], "{protocol}");
    }
}

#[test]
fn the_successor_of_an_orchestrator_reads_its_log() {
    // The client has its answer at 1.2 s. The old pod stops while `card` is still down.
    let log = Shop {
        take: "compute: 200ms, fail: 100%",
        rest: &format!("deployments: [{{service: order, {ROLLING}}}]\nfaults: [{{at: 1100ms, for: 9s, crash: {{service: card}}}}]"),
        ..OWN
    }
    .run();
    assert_eq!(states(&log), [(Compensated, 10)]);
}

#[test]
fn without_a_fence_a_try_after_its_cancel_reserves_for_good() {
    let rest = "faults: [{at: 900ms, for: 200ms, latency: {from: order, to: card, add: 3s}}]";
    for (fence, state) in [("true", Refused), ("false", Stuck)] {
        let protocol = &format!("protocol: tcc, fence: {fence}");
        for shop in [OWN, BANK] {
            assert_eq!(
                states(
                    &Shop {
                        protocol,
                        rest,
                        ..shop
                    }
                    .run()
                ),
                [(state, 10)],
                "{fence}"
            );
        }
    }
}

#[test]
fn a_write_that_rolls_back_reaches_no_replica_and_changes_no_version() {
    for (protocol, fails, changes) in [("xa", 1, 0), ("two_phase_commit", 1, 0), ("xa", 0, 1)] {
        let log = run_for("20s", &format!("
stores: {{s: {{owner: db, replicas: 1, lag: 5s}}}}
services:
  app: {{workers: 20, endpoints: {{save: [transaction: {{protocol: {protocol}, participants: [db.put, other.put]}}], show: [read: s.x]}}}}
  db: {{workers: 20, endpoints: {{put: [write: s.x], edit: [read: s.x, compute: 4s, {{write: s.x, if_unchanged: true}}]}}}}
  other: {{endpoints: {{put: [fail: {fails}]}}}}
workloads:
  writer: {{target: app.save, AT(1000)}}
  editor: {{target: db.edit, AT(500)}}
  reader: {{target: app.show, AT(3000)}}"));
        let stale = log.copies.iter().filter(|(.., missed)| missed.is_some());
        assert_eq!(
            [stale.count(), log.count("editor->db.edit", Conflict)],
            [changes; 2],
            "{protocol}"
        );
    }
}

#[test]
fn an_order_is_complete_when_the_recovery_job_has_committed_it() {
    let mean = super::log::measure("
run: {duration: 60s}
network: {within_zone: {latency: 10ms}}
stores: {sa: {owner: a}, sb: {owner: b}}
orders: {workload: buyers, effects: [sa.x, sb.x]}
services:
  order: {workers: 20, endpoints: {place: [transaction: {protocol: xa, recovery: {every: 1s, older_than: 2s}, participants: [a.put, b.put]}]}}
  a: {workers: 20, endpoints: {put: [compute: 100ms, write: sa.x]}}
  b: {workers: 20, endpoints: {put: [compute: 100ms, write: sb.x]}}
workloads: {buyers: {target: order.place, batch: {size: 10, at: 1s}}}
faults: [{at: 1305ms, for: 30s, crash: {service: order}}]");
    // `b` has voted 280 ms after the order, and the job finds that two to three seconds later.
    let [_, completion, _] = mean("orders.completion.mean");
    assert!((2280.0..=3280.0).contains(&completion), "{completion}");
}

#[test]
fn an_xa_branch_that_is_idle_keeps_its_lock() {
    let log = run_for("60s", "
network: {within_zone: {latency: 10ms}}
services:
  app: {endpoints: {save: [transaction: {preset: postgres, prepare_timeout: 1s, keys: {count: 1}, participants: [db.update, other.update]}]}}
  db: {endpoints: {update: [compute: 100ms]}}
  other: {endpoints: {update: [compute: 100ms]}}
workloads: {users: {target: app.save, AT(1000)}}
faults: [{at: 1125ms, for: 30s, pause: {service: app}}]");
    let mut facts = log.transactions().iter();
    let released = facts.find(|(_, fact)| matches!(fact, TransactionFact::Locked(_)));
    assert!(
        released.is_some_and(|(at, _)| *at > 31_125.0),
        "{released:?}"
    );
}

#[test]
fn a_new_version_keeps_the_metrics_of_a_transaction() {
    let text = "
run: {duration: 10s}
services:
  order: {endpoints: {place: [transaction: {protocol: saga, participants: [stock.take]}]}}
  stock: {endpoints: {take: []}}
workloads: {buyers: {target: order.place, batch: {size: 1}}}
deployments: [{service: order, at: 1s, change: {errors: 20%}}]";
    let model = model::read(text, "test.yaml", &(), &[]).unwrap().model;
    assert_eq!(
        stormglass_cluster::World::new(&model, 1, 0)
            .transactions()
            .len(),
        1
    );
}

#[test]
fn an_endpoint_that_is_declared_to_read_acknowledges_no_write() {
    for (kind, writes) in [("read", 0), ("write", 1)] {
        let log = run_for("1s", &format!("
services:
  db: {{instances: 2, replication: {{protocol: standby, lag: 1s}}, endpoint_kinds: {{select: {kind}}}, endpoints: {{select: [compute: 3ms]}}}}
workloads: {{w: {{target: db.select, AT(0)}}}}"));
        let facts = log.group("db");
        assert_eq!(
            facts
                .iter()
                .filter(|(_, fact)| *fact == GroupFact::Acknowledged)
                .count(),
            writes
        );
    }
}
