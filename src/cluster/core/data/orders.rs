//! Orders: the requests of one workload, each followed to its end.
//!
//! An order has effects: the tables that must be written exactly once for it to be complete. Its state depends
//! on three things: how often each effect is there, what its client was told, and whether anything is still in
//! progress for it.
//!
//! A compensation carries a number of its own in the place of the order's, and passes it on to its calls and messages.
//! So they can take effects back, and what they write is no effect.

use super::compensations::Effects;
use crate::core::handler::task::TaskState;
use crate::core::interface::attempts::Progress;
use crate::core::{Core, OrderId, Program, Table};
use clock::Instant;
use model::Model;
use policy::Outcome;
use sorted::Order as _;
use std::collections::BTreeMap;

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
    /// The client was told that it failed; some effects are there, or all although its transaction has aborted. Nothing
    /// will change that.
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
pub struct Effect {
    order: OrderId,
    number: u8,
}

/// The numbers from here on stand for compensations. No run has so many orders.
const FIRST_COMPENSATION: u32 = 1 << 31;

/// All orders of a run.
#[derive(Debug)]
pub struct Orders {
    /// The workload whose requests they are; the number of none where the model follows no orders.
    pub workload: u32,
    /// By table: the number of the effect.
    pub numbers: Vec<Option<u8>>,
    pub effects: usize,
    pub orders: Table<OrderId, Order>,
    /// By order and effect.
    pub counts: Vec<EffectCount>,
    /// From [`FIRST_COMPENSATION`] on: the order of each, and the effects that its requests take back.
    pub compensations: Vec<(OrderId, Effects)>,
}

#[derive(Clone, Copy, Debug)]
pub struct Order {
    answer: ClientAnswer,
    /// Whether one of its effects was undone.
    undone: bool,
    /// Whether one of its transactions has committed; `None` if none has ended.
    has_committed: Option<bool>,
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
pub struct EffectCount {
    correct: u32,
    corrupt: u32,
}

impl EffectCount {
    fn of(&mut self, is_corrupt: bool) -> &mut u32 {
        if is_corrupt {
            &mut self.corrupt
        } else {
            &mut self.correct
        }
    }
}

/// What still happens for an order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Activity {
    None,
    InProgress,
    /// A transaction has aborted, and will never be undone.
    Stuck,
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
            compensations: Vec::new(),
        }
    }

    /// Whether the requests of a workload are orders.
    #[inline(always)]
    pub(crate) fn tracks(&self, workload: u32) -> bool {
        self.workload == workload
    }

    /// A new order.
    #[cold]
    pub fn begin(&mut self, now: Instant) -> OrderId {
        let order = self.orders.push(Order {
            answer: ClientAnswer::None,
            undone: false,
            has_committed: None,
            placed: now,
            advanced: now,
        });
        let counts = self.counts.len() + self.effects;
        self.counts.resize(counts, EffectCount::default());
        order
    }

    /// The client has an answer, or has given up.
    #[cold]
    pub fn client_answered(&mut self, order: OrderId, outcome: Outcome) {
        self.orders[order].answer = if outcome.is_success() {
            ClientAnswer::Success
        } else {
            ClientAnswer::Failure
        };
    }

    /// The effect that a write of a table has for an order. The writes of a compensation have none.
    pub fn effect(&self, order: OrderId, table: u32) -> Option<Effect> {
        let number = *self.numbers.get(table as usize)?;
        (order.index() < self.orders.len()).then_some(Effect {
            order,
            number: number?,
        })
    }

    fn compensation(&self, id: OrderId) -> Option<(OrderId, Effects)> {
        let number = u32::from(id).checked_sub(FIRST_COMPENSATION)?;
        self.compensations.get(number as usize).copied()
    }

    /// The order that a number stands for.
    pub(super) fn order_of(&self, id: OrderId) -> OrderId {
        self.compensation(id).map_or(id, |(order, _)| order)
    }

    /// What the requests with this number take back; `None` unless it is that of a compensation.
    pub(super) fn compensated_by(&self, id: OrderId) -> Option<Effects> {
        self.compensation(id).map(|(_, effects)| effects)
    }

    /// Returns the number of a new compensation.
    pub(super) fn begin_compensation(&mut self, id: OrderId, effects: Effects) -> OrderId {
        if id == OrderId::NONE {
            return id;
        }
        self.compensations.push((self.order_of(id), effects));
        OrderId::new(FIRST_COMPENSATION) + (self.compensations.len() as u32 - 1)
    }

    fn count(&mut self, effect: Effect) -> &mut EffectCount {
        &mut self.counts[effect.order.index() * self.effects + usize::from(effect.number)]
    }

    pub(super) fn exists(&self, effect: Effect) -> bool {
        self.counts(effect.order)[usize::from(effect.number)] != EffectCount::default()
    }

    /// A store has an effect once more.
    pub fn add(&mut self, now: Instant, effect: Effect, is_corrupt: bool) {
        if !self.exists(effect) {
            let order = &mut self.orders[effect.order];
            order.advanced = now.max(order.advanced);
        }
        *self.count(effect).of(is_corrupt) += 1;
    }

    /// A store has it once less.
    pub fn undo(&mut self, effect: Effect, is_corrupt: bool) {
        self.orders[effect.order].undone = true;
        let count = self.count(effect).of(is_corrupt);
        *count = count.saturating_sub(1);
    }

    /// Removes one write of an effect. Returns whether that was corrupt; `None` if there is none.
    pub(super) fn take_back(&mut self, effect: Effect) -> Option<bool> {
        let is_corrupt = self
            .exists(effect)
            .then(|| self.count(effect).corrupt > 0)?;
        self.undo(effect, is_corrupt);
        Some(is_corrupt)
    }

    /// A transaction for the order with this number is over.
    pub(crate) fn transaction_ended(&mut self, id: OrderId, has_committed: bool) {
        if id.index() < self.orders.len() {
            let order = &mut self.orders[id];
            order.has_committed = order.has_committed.max(Some(has_committed));
        }
    }

    fn counts(&self, id: OrderId) -> &[EffectCount] {
        &self.counts[id.index() * self.effects..][..self.effects]
    }

    fn is_complete(&self, id: OrderId) -> bool {
        !self.counts(id).contains(&EffectCount::default())
    }

    pub fn state(&self, id: OrderId, activity: Activity) -> OrderState {
        let (order, counts) = (self.orders[id], self.counts(id));
        let times = |count: &EffectCount| count.correct + count.corrupt;
        let has_aborted = !order.has_committed.unwrap_or(activity != Activity::Stuck);
        if order.answer == ClientAnswer::None || activity == Activity::InProgress {
            OrderState::Open
        } else if counts.iter().any(|count| times(count) > 1) {
            OrderState::Duplicated
        } else if counts.iter().any(|count| count.corrupt > 0) {
            OrderState::Corrupt
        } else if counts.iter().all(|count| times(count) == 1) {
            match order.answer {
                ClientAnswer::Success => OrderState::Confirmed,
                _ if has_aborted => OrderState::Stuck,
                _ => OrderState::Unacknowledged,
            }
        } else if order.answer == ClientAnswer::Success {
            OrderState::Lost
        } else if counts.iter().any(|count| times(count) > 0) {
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
    /// working, and `stuck` those for which that leads nowhere.
    pub(crate) fn orders(
        &self,
        elsewhere: impl Iterator<Item = OrderId>,
        stuck: impl Iterator<Item = OrderId>,
    ) -> Option<impl Iterator<Item = PlacedOrder>> {
        let all = &self.data.orders;
        let in_progress = (all.effects > 0).then(|| self.orders_in_progress(elsewhere))?;
        let mut activities = BTreeMap::from_iter(in_progress.map(|id| (id, Activity::InProgress)));
        activities.extend(stuck.map(|id| (all.order_of(id), Activity::Stuck)));
        Some(all.orders.entries().map(move |(id, order)| {
            let state = all.state(id, activities.get(&id).copied().unwrap_or(Activity::None));
            let is_complete = all.is_complete(id) && state != OrderState::Stuck;
            PlacedOrder {
                state,
                placed: order.placed,
                completed: is_complete.then_some(order.advanced),
            }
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
        waiting.order();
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
    fn orders_in_progress(
        &self,
        elsewhere: impl Iterator<Item = OrderId>,
    ) -> impl Iterator<Item = OrderId> {
        // A coordinator can retry without end, so its calls are left out. `elsewhere` has the orders of unsettled transactions.
        let calls = self.live_calls().map(|call| &self.calls[call]);
        let calls = calls
            .filter(|call| !self.sites[call.site].is_of_station)
            .map(|call| call.origin);
        let tasks = self
            .tasks
            .ids()
            .filter(|id| matches!(self.progress(*id), None | Some(Progress::Working)));
        let tasks = tasks.map(|id| &self.tasks[id]);
        let idle = [
            TaskState::Free,
            TaskState::Zombie,
            TaskState::Stopped,
            TaskState::Lost,
        ];
        let working = tasks.filter(move |task| !idle.contains(&task.state));
        let working = working.map(|task| task.origin);
        let here = calls.chain(working).map(|origin| origin.order);
        here.chain(elsewhere)
            .map(|id| self.data.orders.order_of(id))
    }
}
