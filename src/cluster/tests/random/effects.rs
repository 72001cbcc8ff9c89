//! An effect stays until a step undoes it.
//!
//! A bank outside of the transaction keeps the account of each order, from the requests that it has served. It knows
//! nothing of the simulator's ledger, and the two must agree.

use super::check::read;
use clock::Instant;
use fastrand::Rng;
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use stormglass_cluster::OrderState::{
    Compensated, Confirmed, Duplicated, Lost, Open, Refused, Stuck, Unacknowledged,
};
use stormglass_cluster::{
    Activity, CallId, EndReason, JobTrigger, Limits, Note, Observer, OrderState, SpanFact, TaskId,
    World,
};

/// A shop whose orders run a transaction, with faults in its first seconds. Afterwards, it has time to settle.
struct Shop {
    text: String,
    /// Whether the effects are writes of the participants themselves, and not the bank's.
    has_own_stores: bool,
    is_debit_idempotent: bool,
    /// Whether the protocol promises all of its participants' writes or none.
    is_atomic: bool,
    has_client_retries: bool,
}

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.usize(..choices.len())]
}

impl Shop {
    fn random(rng: &mut Rng) -> Self {
        let (protocol, is_atomic) = [
            ("xa", true),
            ("xa, recovery: {every: 1s}", true),
            ("two_phase_commit", true),
            ("two_phase_commit, coordinator: manager", true),
            ("saga", true),
            ("saga, on_conflict: race", true),
            ("saga, undo_attempts: 2", false),
            ("tcc, reserved_for: 15s", true),
            ("tcc, reserved_for: 300ms", false),
            ("tcc, reserved_for: 15s, fence: false", false),
        ][rng.usize(..10)];
        let (has_own_stores, is_debit_idempotent) =
            [(true, false), (false, false), (false, true)][rng.usize(..3)];
        let effects = if has_own_stores {
            "cards.booked, goods.taken"
        } else {
            "money.charged"
        };
        let client = pick(rng, &["patient", "patient", "again"]);
        let policies = ["patient", "again", "hedged", "short"];
        let [to_card, to_stock, to_bank] = [(); 3].map(|()| pick(rng, &policies));
        let [debit, credit] = ["debit", "credit"].map(|name| match rng.u8(..5) {
            0 => format!("publish: {name}s"),
            _ => format!("{{call: bank.{name}, policy: {to_bank}}}"),
        });
        let [order, card, stock] = [(); 3].map(|()| {
            let abandoned = pick(rng, &["serve", "serve", "cancel"]);
            let startup = pick(rng, &["0s", "200ms"]);
            let instances = rng.u8(1..=3);
            format!(
                "instances: {instances}, workers: 20, abandoned: {abandoned}, startup: {startup}"
            )
        });
        let [a, b, c, d] = [(); 4].map(|()| {
            let mean = pick(rng, &["2ms", "30ms", "150ms"]);
            format!("compute: {{exponential: {{mean: {mean}}}}}")
        });
        let [p, q, r, s] = [(); 4].map(|()| pick(rng, &["fail: 0%", "fail: 0%", "fail: 25%"]));
        let mut participants = [
            format!(
                "{{work: card.charge, undo: card.refund, confirm: card.capture, policy: {to_card}}}"
            ),
            format!(
                "{{work: stock.take, policy: {to_stock}{}}}",
                pick(rng, &["", ", undo: stock.put"])
            ),
        ];
        rng.shuffle(&mut participants);
        let text = format!(
            "
run: {{duration: 60s, seed: {seed}}}
network: {{within_zone: {{latency: {latency}}}}}
stores: {{money: {{owner: bank}}, cards: {{owner: card}}, goods: {{owner: stock}}}}
orders: {{workload: buyers, effects: [{effects}]}}
policies:
  patient: [timeout: 5s]
  short: [timeout: 100ms]
  again: [retry: {{attempts: 3, backoff: 20ms}}, timeout: 200ms]
  hedged: [timeout: 1s, hedge: {{delay: 40ms}}]
queues: {{debits: {{consumer: bank.debit}}, credits: {{consumer: bank.credit}}}}
services:
  bank: {{workers: 50, endpoints: {{debit: [{p}, {a}, {{write: money.charged, once: {is_debit_idempotent}}}], credit: [{p}, {a}]}}}}
  manager: {{instances: 2, endpoints: {{idle: []}}}}
  order: {{{order}, endpoints: {{place: [transaction: {{protocol: {protocol}, prepare_timeout: {timeout}, force: {force}{keys}, participants: [{participants}]}}]}}}}
  card: {{{card}, endpoints: {{charge: [write: cards.booked, {debit}, {b}, {q}], refund: [{credit}, {c}, {r}], capture: [{c}, {r}]}}}}
  stock: {{{stock}, endpoints: {{take: [{d}, write: goods.taken, {s}], put: [{d}]}}}}
workloads: {{buyers: {{target: order.place, policy: {client}, arrivals: {{poisson: {{rate: 20/s}}}}}}}}
faults: [{{at: 2s, surge: {{workload: buyers, factor: 0}}}}{faults}]
deployments: [{deployment}]",
            seed = rng.u32(..),
            latency = pick(rng, &["0s", "1ms", "10ms"]),
            timeout = pick(rng, &["100ms", "400ms", "2s"]),
            force = pick(rng, &["0s", "10ms"]),
            keys = pick(rng, &["", "", ", keys: {count: 20}"]),
            participants = participants.join(", "),
            faults = String::from_iter((0..rng.u8(..4)).map(|_| fault(rng))),
            deployment = deployment(rng),
        );
        Self {
            text,
            has_own_stores,
            is_debit_idempotent,
            is_atomic,
            has_client_retries: client == "again",
        }
    }
}

fn fault(rng: &mut Rng) -> String {
    let mut services = ["order", "card", "stock", "bank", "manager"];
    rng.shuffle(&mut services[..]);
    let [one, other, ..] = services;
    let kind = match rng.u8(..8) {
        0 => format!("crash: {{service: {one}}}"),
        1 => format!("crash: {{instance: {one}-1}}"),
        2 => format!("crash: {{instance: {one}-1, mode: blackhole}}"),
        3 => format!("pause: {{instance: {one}-1}}"),
        4 => format!("errors: {{service: {one}, ratio: 50%}}"),
        5 => "latency: {from: order, to: card, add: 700ms}".to_owned(),
        6 => format!("loss: {{from: {one}, to: {other}, ratio: 50%}}"),
        _ => format!("partition: {{groups: [[{one}], [{other}]]}}"),
    };
    let (at, length) = (rng.u32(1..2500), rng.u32(50..2000));
    format!(", {{at: {at}ms, for: {length}ms, {kind}}}")
}

fn deployment(rng: &mut Rng) -> String {
    if rng.bool() {
        return String::new();
    }
    let service = pick(rng, &["order", "card", "stock", "manager"]);
    let rolling = pick(rng, &["max_surge: 1, max_unavailable: 0", "batch: 1"]);
    let at = rng.u32(1..2500);
    format!("{{service: {service}, at: {at}ms, strategy: {{rolling: {{{rolling}}}}}}}")
}

/// What the bank and the buyer know of an order.
#[derive(Clone, Copy, Default, Debug)]
struct Account {
    debits: u32,
    /// Debits less credits. A credit that finds no debit changes nothing, as a refund needs a charge.
    balance: u32,
    is_acknowledged: bool,
}

/// Follows each request back to its order.
#[derive(Default)]
struct Bank {
    is_debit_idempotent: bool,
    /// By edge.
    targets: Vec<String>,
    accounts: Vec<Account>,
    /// The order and the edge of each call.
    calls: BTreeMap<CallId, (usize, u32)>,
    tasks: BTreeMap<TaskId, usize>,
    transactions: BTreeMap<u64, usize>,
    messages: BTreeMap<u64, usize>,
    /// The requests to the bank, with whether each is a debit.
    requests: BTreeMap<TaskId, bool>,
    /// Those that are past their `fail` step.
    accepted: BTreeSet<TaskId>,
}

impl Bank {
    fn begin(&mut self, task: TaskId, order: usize, is_debit: Option<bool>) {
        self.tasks.insert(task, order);
        self.accepted.remove(&task);
        self.requests.remove(&task);
        self.requests.extend(is_debit.map(|it| (task, it)));
    }

    fn book(&mut self, order: usize, is_debit: bool) {
        let account = &mut self.accounts[order];
        if !is_debit {
            account.balance = account.balance.saturating_sub(1);
        } else if account.balance == 0 || !self.is_debit_idempotent {
            account.debits += 1;
            account.balance += 1;
        }
    }
}

impl Observer for Bank {
    fn wants_details(&self) -> bool {
        true
    }

    fn span(&mut self, _: Instant, fact: SpanFact) {
        match fact {
            SpanFact::CallBegins { call, by, edge, .. } => {
                let order = by.map_or(self.accounts.len(), |task| self.tasks[&task]);
                self.accounts.extend(by.is_none().then(Account::default));
                self.calls.insert(call, (order, edge));
            }
            SpanFact::CallEnds { call, outcome } if let (order, 0) = self.calls[&call] => {
                self.accounts[order].is_acknowledged = outcome.is_success();
            }
            SpanFact::Sent { task, call, .. } => {
                let (order, edge) = self.calls[&call];
                let endpoint = self.targets[edge as usize].strip_prefix("bank.");
                self.begin(task, order, endpoint.map(|name| name == "debit"));
            }
            SpanFact::Arrives { task, cause, .. } => match cause {
                Some(JobTrigger::Transaction { transaction, .. }) => {
                    self.begin(task, self.transactions[&transaction], None);
                }
                Some(JobTrigger::Message { queue, message, .. }) => {
                    self.begin(task, self.messages[&message], Some(queue == 0));
                }
                _ => {}
            },
            SpanFact::Note {
                task,
                what: Note::Transaction(transaction),
            } => {
                self.transactions.insert(transaction, self.tasks[&task]);
            }
            SpanFact::Activity { task, what } => match what {
                Activity::Publishing { message, .. } => {
                    self.messages.insert(message, self.tasks[&task]);
                }
                Activity::Computing => {
                    self.accepted.insert(task);
                }
                _ => {}
            },
            SpanFact::Served { task, .. } if self.accepted.remove(&task) => {
                if let Some(&is_debit) = self.requests.get(&task) {
                    self.book(self.tasks[&task], is_debit);
                }
            }
            _ => {}
        }
    }
}

/// The states that an order with this account may have.
fn allowed(shop: &Shop, account: Account) -> Vec<OrderState> {
    if shop.has_own_stores {
        let mut states = vec![Confirmed];
        if !account.is_acknowledged {
            states = vec![Unacknowledged, Compensated, Refused];
        }
        states.extend(shop.has_client_retries.then_some(Duplicated));
        if !shop.is_atomic {
            states.extend([Lost, Stuck, Duplicated]);
        }
        return states;
    }
    match (account.balance, account.is_acknowledged) {
        (0, true) => vec![Lost],
        (0, false) if account.debits > 0 => vec![Compensated],
        (0, false) => vec![Refused],
        (1, true) => vec![Confirmed],
        (1, false) => vec![Unacknowledged, Stuck],
        _ => vec![Duplicated],
    }
}

fn check(shop: &Shop) -> Result<(), String> {
    let model = read(&shop.text)?.model;
    let mut world = World::new(&model, model.run.seed, 0);
    let mut bank = Bank {
        is_debit_idempotent: shop.is_debit_idempotent,
        targets: Vec::from_iter(world.edges().iter().map(|edge| edge.target.clone())),
        ..Bank::default()
    };
    let end = Instant::ZERO + model.run.duration;
    let ended = world.run(&mut bank, end, &Limits::default());
    if ended.reason != EndReason::Finished || !ended.violations.is_empty() {
        return Err(format!("{ended:?}"));
    }
    let ledger = Vec::from_iter(world.placed_orders().expect("the shop has orders"));
    assert_eq!(ledger.len(), bank.accounts.len());
    for (order, account) in ledger.iter().zip(bank.accounts) {
        if order.state == Open || !allowed(shop, account).contains(&order.state) {
            return Err(format!(
                "the ledger has {order:?}, and the bank {account:?}"
            ));
        }
    }
    Ok(())
}

proptest! {
    // A smaller seed gives no simpler shop.
    #![proptest_config(ProptestConfig { max_shrink_iters: 0, ..super::seeds::proptest_config(75) })]

    #[test]
    fn the_ledger_agrees_with_the_bank(seed in any::<u64>()) {
        let shop = Shop::random(&mut Rng::with_seed(seed));
        let result = check(&shop);
        prop_assert!(result.is_ok(), "{}\n{}", result.unwrap_err(), shop.text);
    }
}
