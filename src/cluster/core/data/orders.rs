//! Orders: the requests of one workload, each followed to its end.
//!
//! An order has effects: the tables that must be written exactly once for it to be complete. Its state depends
//! on three things: how often each effect is there, what its client was told, and whether anything is still in
//! progress for it.
//!
//! Work for a transaction carries a number of its own in the place of the order's, and passes it on to its branches
//! and calls. So each write finds its transaction, however deep or late it is.
//!
//! A transaction that does not commit also undoes the writes that happen after its abort, and those in a participant's
//! parallel branches, calls and nested transactions. For `once`, another transaction's write is there when it commits.

use crate::core::handler::task::TaskState;
use crate::core::{Core, OrderId, Program, Table, TaskId, Writes};
use clock::Instant;
use model::Model;
use policy::Outcome;
use protocol::ordered_map::OrderedMap;
use std::collections::BTreeSet;

/// The state of an order. Every order is in exactly one of them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum OrderState {
    /// Every effect is there once, and the client was told so.
    Confirmed,
    /// Every effect is there once, but the client was told that it failed, or gave up.
    Unacknowledged,
    /// An effect is there more than once.
    Duplicated,
    /// No effect is there more than once, but one of them is wrong.
    Corrupt,
    /// The client was told that it is done, but effects are missing.
    Lost,
    /// The client was told that it failed; some effects are there, others are not, and nothing will change
    /// that.
    Stuck,
    /// The client was told that it failed; effects were there, and have been undone.
    Compensated,
    /// The client was told that it failed, and there never was any effect.
    Refused,
    /// The client still waits, or something is still in progress for it.
    Open,
}

impl OrderState {
    /// All states, the best first.
    pub const ALL: [Self; 9] = [
        Self::Confirmed,
        Self::Unacknowledged,
        Self::Duplicated,
        Self::Corrupt,
        Self::Lost,
        Self::Stuck,
        Self::Compensated,
        Self::Refused,
        Self::Open,
    ];

    /// The name in results.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Confirmed => "confirmed",
            Self::Unacknowledged => "unacknowledged",
            Self::Duplicated => "duplicated",
            Self::Corrupt => "corrupt",
            Self::Lost => "lost",
            Self::Stuck => "stuck",
            Self::Compensated => "compensated",
            Self::Refused => "refused",
            Self::Open => "open",
        }
    }
}

/// An order at the end of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct PlacedOrder {
    /// Its state.
    pub state: OrderState,
    /// When its client began to ask.
    pub placed: Instant,
    /// Since when all its effects are there.
    pub completed: Option<Instant>,
}

/// One effect of one order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Effect {
    /// The order, or the transaction for it.
    order: OrderId,
    number: u8,
}

/// The numbers from here on stand for transactions. No run has so many orders.
const FIRST_TRANSACTION: u32 = 1 << 31;

/// All orders of a run.
#[derive(Debug)]
pub(crate) struct Orders {
    /// The workload whose requests they are; the number of none where the model follows no orders.
    workload: u32,
    /// By table: the number of the effect.
    numbers: Vec<Option<u8>>,
    effects: usize,
    orders: Table<OrderId, Order>,
    /// By order and effect.
    counts: Vec<EffectCount>,
    /// From [`FIRST_TRANSACTION`] on.
    transactions: Vec<Transaction>,
    /// By order: the writes of transactions in progress. They count when these commit.
    provisional: OrderedMap<OrderId, Vec<Write>>,
}

#[derive(Clone, Copy, Debug)]
struct Transaction {
    /// The order, or the transaction in whose work it runs.
    within: OrderId,
    /// `None` while it is in progress.
    committed: Option<bool>,
}

#[derive(Clone, Copy, Debug)]
struct Order {
    answer: ClientAnswer,
    /// Whether one of its effects was undone.
    undone: bool,
    /// Whether a saga has given up undoing one of its steps.
    has_leftover: bool,
    placed: Instant,
    /// When an effect that was missing was last written.
    advanced: Instant,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ClientAnswer {
    None,
    Success,
    Failure,
}

/// How often an effect is there.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
struct EffectCount {
    correct: u32,
    corrupt: u32,
}

/// The write of an effect.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Write {
    pub(crate) effect: Effect,
    pub(crate) is_corrupt: bool,
    /// Whether it is left out if the effect is there.
    pub(crate) once: bool,
    /// The participant whose own handler makes it.
    pub(crate) part: Option<u32>,
}

impl Orders {
    pub(crate) fn new(model: &Model, program: &Program) -> Self {
        let tables = model.stores.iter().map(|store| store.tables.len());
        let mut numbers = vec![None; tables.sum()];
        let orders = model.orders.as_ref();
        let effects = orders.map_or(&[][..], |orders| &orders.effects);
        for (number, &table) in effects.iter().enumerate() {
            numbers[program.table(table) as usize] = Some(number as u8);
        }
        Self {
            workload: orders.map_or(u32::MAX, |orders| orders.workload as u32),
            numbers,
            effects: effects.len(),
            orders: Table::new(),
            counts: Vec::new(),
            transactions: Vec::new(),
            provisional: OrderedMap::new(),
        }
    }

    /// Whether the requests of a workload are orders.
    #[inline(always)]
    pub(crate) fn tracks(&self, workload: u32) -> bool {
        self.workload == workload
    }

    /// A new order.
    #[cold]
    pub(crate) fn begin(&mut self, now: Instant) -> OrderId {
        let order = self.orders.push(Order {
            answer: ClientAnswer::None,
            undone: false,
            has_leftover: false,
            placed: now,
            advanced: now,
        });
        let counts = self.counts.len() + self.effects;
        self.counts.resize(counts, EffectCount::default());
        order
    }

    /// The client has an answer, or has given up.
    #[cold]
    pub(crate) fn client_answered(&mut self, order: OrderId, outcome: Outcome) {
        self.orders[order].answer = if outcome.is_success() {
            ClientAnswer::Success
        } else {
            ClientAnswer::Failure
        };
    }

    /// The effect that a write of a table has for an order.
    pub(crate) fn effect(&self, order: OrderId, table: u32) -> Option<Effect> {
        let number = *self.numbers.get(table as usize)?;
        (order != OrderId::NONE).then_some(Effect {
            order,
            number: number?,
        })
    }

    fn transaction(&self, id: OrderId) -> Option<Transaction> {
        let number = u32::from(id).checked_sub(FIRST_TRANSACTION)?;
        self.transactions.get(number as usize).copied()
    }

    /// A number, and those that it is within; the order is the last.
    fn outwards(&self, id: OrderId) -> impl Iterator<Item = OrderId> {
        std::iter::successors(Some(id), |id| Some(self.transaction(*id)?.within))
    }

    /// The order that a number stands for, outside of all transactions.
    #[inline]
    pub(crate) fn order_of(&self, mut id: OrderId) -> OrderId {
        while let Some(transaction) = self.transaction(id) {
            id = transaction.within;
        }
        id
    }

    fn count(&mut self, effect: Effect) -> &mut EffectCount {
        let order = self.order_of(effect.order);
        &mut self.counts[order.index() * self.effects + usize::from(effect.number)]
    }

    /// Whether an effect is there for its writer, who cannot rely on other transactions.
    pub(crate) fn exists(&mut self, effect: Effect) -> bool {
        let is_own = |write: &Write| {
            let mut own = self.outwards(effect.order);
            write.effect.number == effect.number && own.any(|id| id == write.effect.order)
        };
        let provisional = self.provisional.get(&self.order_of(effect.order));
        provisional.is_some_and(|writes| writes.iter().any(is_own))
            || *self.count(effect) != EffectCount::default()
    }

    /// Adds an effect. In a transaction it is provisional, or undone at once if that has aborted.
    pub(crate) fn add(&mut self, now: Instant, mut write: Write) {
        let order = self.order_of(write.effect.order);
        while let Some(transaction) = self.transaction(write.effect.order) {
            match transaction.committed {
                Some(true) => (write.effect.order, write.part) = (transaction.within, None),
                Some(false) => return self.orders[order].undone = true,
                None => {
                    let writes = self.provisional.get_or_default(order);
                    // A confirmation that is repeated has the same effect.
                    let is_same = |it: &Write| (it.effect, it.part) == (write.effect, write.part);
                    if write.part.is_none() || !writes.iter().any(is_same) {
                        writes.push(write);
                    }
                    return;
                }
            }
        }
        if *self.count(write.effect) == EffectCount::default() {
            self.orders[order].advanced = now.max(self.orders[order].advanced);
        } else if write.once {
            return;
        }
        let count = self.count(write.effect);
        if write.is_corrupt {
            count.corrupt += 1;
        } else {
            count.correct += 1;
        }
    }

    /// Removes an effect, as its store is restored.
    pub(crate) fn undo(&mut self, effect: Effect, wrong: bool) {
        let order = self.order_of(effect.order);
        self.orders[order].undone = true;
        let is_it = |write: &Write| {
            let mut own = self.outwards(effect.order);
            (write.effect.number, write.is_corrupt) == (effect.number, wrong)
                && own.any(|id| id == write.effect.order)
        };
        let provisional = self.provisional.get(&order);
        let at = provisional.and_then(|writes| writes.iter().position(is_it));
        let mut around = self
            .outwards(effect.order)
            .filter_map(|id| self.transaction(id));
        let has_counted = around.all(|transaction| transaction.committed == Some(true));
        drop(around);
        if let Some(at) = at {
            self.provisional.get_or_default(order).remove(at);
        } else if has_counted {
            let count = self.count(effect);
            let standing = if wrong {
                &mut count.corrupt
            } else {
                &mut count.correct
            };
            *standing = standing.saturating_sub(1);
        }
    }

    /// A transaction begins for an order, or within another one. Returns the number that its work carries.
    #[inline]
    pub(crate) fn begin_transaction(&mut self, within: OrderId) -> OrderId {
        if within == OrderId::NONE {
            return within;
        }
        let id = OrderId::new(FIRST_TRANSACTION) + self.transactions.len() as u32;
        let committed = None;
        self.transactions.push(Transaction { within, committed });
        id
    }

    /// The saga with this number leaves a step done that it had to undo.
    pub(crate) fn give_up_undo(&mut self, id: OrderId) {
        if id != OrderId::NONE {
            let order = self.order_of(id);
            self.orders[order].has_leftover = true;
        }
    }

    /// The transaction with this number is over.
    pub(crate) fn end_transaction(&mut self, now: Instant, id: OrderId, committed: bool) {
        if id == OrderId::NONE {
            return;
        }
        self.transactions[id.index() - FIRST_TRANSACTION as usize].committed = Some(committed);
        for write in self
            .provisional
            .remove(&self.order_of(id))
            .into_iter()
            .flatten()
        {
            self.add(now, write);
        }
    }

    fn counts(&self, id: OrderId) -> &[EffectCount] {
        &self.counts[id.index() * self.effects..][..self.effects]
    }

    fn is_complete(&self, id: OrderId) -> bool {
        !self.counts(id).contains(&EffectCount::default())
    }

    fn state(&self, id: OrderId, in_progress: bool) -> OrderState {
        let (order, counts) = (self.orders[id], self.counts(id));
        let times = |count: &EffectCount| count.correct + count.corrupt;
        if order.answer == ClientAnswer::None || in_progress {
            OrderState::Open
        } else if counts.iter().any(|count| times(count) > 1)
            || order.has_leftover && self.is_complete(id)
        {
            OrderState::Duplicated
        } else if counts.iter().any(|count| count.corrupt > 0) {
            OrderState::Corrupt
        } else if counts.iter().all(|count| times(count) == 1) {
            match order.answer {
                ClientAnswer::Success => OrderState::Confirmed,
                _ => OrderState::Unacknowledged,
            }
        } else if order.answer == ClientAnswer::Success {
            OrderState::Lost
        } else if counts.iter().any(|count| times(count) > 0) || order.has_leftover {
            OrderState::Stuck
        } else if order.undone {
            OrderState::Compensated
        } else {
            OrderState::Refused
        }
    }
}

impl Core {
    /// All orders so far; `None` if the model follows none. `elsewhere` has the orders for which a station is still
    /// working.
    pub(crate) fn orders(
        &self,
        elsewhere: impl Iterator<Item = OrderId>,
    ) -> Option<impl Iterator<Item = PlacedOrder>> {
        let all = &self.data.orders;
        let in_progress = (all.effects > 0).then(|| self.orders_in_progress(elsewhere))?;
        Some(all.orders.entries().map(move |(id, order)| PlacedOrder {
            state: all.state(id, in_progress.contains(&id)),
            placed: order.placed,
            completed: all.is_complete(id).then_some(order.advanced),
        }))
    }

    /// Errors in the records of orders: each must be a request, and those without an answer must be the
    /// requests whose clients wait.
    pub(in crate::core) fn audit_orders(&self) -> Vec<String> {
        if self.data.orders.effects == 0 {
            return Vec::new();
        }
        let mut wrong = Vec::new();
        let orders = &self.data.orders.orders;
        let (placed, issued) = (
            orders.len() as u64,
            self.workloads[self.data.orders.workload as usize].issued,
        );
        if placed != issued {
            wrong.push(format!("{issued} requests are {placed} orders"));
        }
        let calls = self.live_calls().map(|call| &self.calls[call]);
        let roots = calls.filter(|call| self.data.orders.tracks(call.site.into()));
        let mut waiting: Vec<OrderId> = roots.map(|call| call.origin.order).collect();
        waiting.sort_unstable();
        let unanswered = orders
            .entries()
            .filter(|(_, o)| o.answer == ClientAnswer::None);
        let unanswered: Vec<OrderId> = unanswered.map(|(id, _)| id).collect();
        if waiting != unanswered {
            wrong.push(format!(
                "clients wait for {} orders, and {} have no answer",
                waiting.len(),
                unanswered.len()
            ));
        }
        wrong
    }

    /// The orders of `elsewhere`, and those with a call or a task in progress.
    fn orders_in_progress(&self, elsewhere: impl Iterator<Item = OrderId>) -> BTreeSet<OrderId> {
        let calls = self.live_calls().map(|call| self.calls[call].origin);
        let tasks = self.tasks.ids().map(|id| &self.tasks[id]);
        let idle = [
            TaskState::Free,
            TaskState::Zombie,
            TaskState::Stopped,
            TaskState::Lost,
        ];
        let working = tasks.filter(|task| !idle.contains(&task.state));
        let working = working.map(|task| task.origin);
        let here = calls.chain(working).map(|origin| origin.order);
        let all = here
            .chain(elsewhere)
            .map(|id| self.data.orders.order_of(id));
        let mut in_progress: BTreeSet<OrderId> = all.collect();
        in_progress.remove(&OrderId::NONE);
        in_progress
    }

    /// A task has written a table.
    #[cold]
    pub(super) fn effect_done(&mut self, id: TaskId, effect: Effect, is_corrupt: bool, once: bool) {
        let part = match self.writes_of(self.tasks[id].root) {
            Writes::Final => None,
            Writes::Provisional(_, part) | Writes::Branch(_, part) => Some(part),
            Writes::Undo(_) => return,
        };
        self.data.orders.add(
            self.now,
            Write {
                effect,
                is_corrupt,
                once,
                part,
            },
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Instant = Instant::ZERO;
    const FIRST: OrderId = OrderId::new(0);

    fn write(effect: Effect, is_corrupt: bool) -> Write {
        let (once, part) = (false, Some(0));
        Write {
            effect,
            is_corrupt,
            once,
            part,
        }
    }

    fn orders() -> Orders {
        let mut orders = Orders {
            workload: 0,
            numbers: vec![Some(0), None, Some(1)],
            effects: 2,
            orders: Table::new(),
            counts: Vec::new(),
            transactions: Vec::new(),
            provisional: OrderedMap::new(),
        };
        orders.begin(NOW);
        orders
    }

    /// What is done to the effects of the first order, then what its client is told.
    fn state(done: impl FnOnce(&mut Orders, [Effect; 2]), answer: Outcome) -> OrderState {
        let mut orders = orders();
        let effect = |table| orders.effect(FIRST, table).expect("an effect");
        let effects = [effect(0), effect(2)];
        done(&mut orders, effects);
        orders.client_answered(FIRST, answer);
        orders.state(FIRST, false)
    }

    #[test]
    fn the_state_follows_from_effects_and_from_what_the_client_was_told() {
        use OrderState::*;
        let (well, badly) = (Outcome::Success, Outcome::Timeout);
        let whole = |orders: &mut Orders, [a, b]: [Effect; 2]| {
            orders.add(NOW, write(a, false));
            orders.add(NOW, write(b, false));
        };
        assert_eq!(state(whole, well), Confirmed);
        assert_eq!(state(whole, badly), Unacknowledged);
        let half = |orders: &mut Orders, [a, _]: [Effect; 2]| orders.add(NOW, write(a, false));
        assert_eq!(state(half, well), Lost);
        assert_eq!(state(half, badly), Stuck);
        let none = |_: &mut Orders, _: [Effect; 2]| {};
        assert_eq!(state(none, well), Lost);
        assert_eq!(state(none, badly), Refused);
        let undone = |orders: &mut Orders, [a, _]: [Effect; 2]| {
            orders.add(NOW, write(a, false));
            orders.undo(a, false);
        };
        assert_eq!(state(undone, badly), Compensated);
        assert_eq!(state(undone, well), Lost);
        let twice = |orders: &mut Orders, [a, b]: [Effect; 2]| {
            orders.add(NOW, write(a, false));
            orders.add(NOW, write(a, true));
            orders.add(NOW, write(b, false));
        };
        assert_eq!(state(twice, well), Duplicated);
        let wrong = |orders: &mut Orders, [a, b]: [Effect; 2]| {
            orders.add(NOW, write(a, true));
            orders.add(NOW, write(b, false));
        };
        assert_eq!(state(wrong, well), Corrupt);
        let mended = |orders: &mut Orders, [a, b]: [Effect; 2]| {
            orders.add(NOW, write(a, true));
            orders.add(NOW, write(b, false));
            orders.undo(a, true);
            orders.add(NOW, write(a, false));
        };
        assert_eq!(state(mended, well), Confirmed);
    }

    #[test]
    fn a_transaction_that_does_not_commit_leaves_nothing() {
        for (committed, expected) in [
            (true, OrderState::Unacknowledged),
            (false, OrderState::Compensated),
        ] {
            let done = |orders: &mut Orders, [a, b]: [Effect; 2]| {
                let order = orders.begin_transaction(FIRST);
                let [a, b] = [a, b].map(|effect| write(Effect { order, ..effect }, false));
                orders.add(NOW, a);
                // After a crash it does its work again.
                orders.add(NOW, a);
                orders.end_transaction(NOW, order, committed);
                // A write may come late.
                orders.add(NOW, b);
            };
            assert_eq!(state(done, Outcome::Aborted), expected);
        }
    }

    #[test]
    fn while_anything_is_under_way_an_order_is_open() {
        let mut orders = orders();
        assert_eq!(orders.state(FIRST, false), OrderState::Open);
        orders.client_answered(FIRST, Outcome::Success);
        assert_eq!(orders.state(FIRST, true), OrderState::Open);
    }
}
