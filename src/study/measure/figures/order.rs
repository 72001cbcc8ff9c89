//! The final states of the orders that a model follows.
//!
//! This includes those of the warm-up, so that no order is missing.

use super::times::{AboveSlo, Statistic, Times, above_slo, for_ever};
use super::{ComponentKind, Table};
use crate::key::Figure;
use crate::metrics::Better::{Less, More, Neither};
use crate::metrics::Unit::{Milliseconds, Ratio};
use clock::Instant;
use cluster::{OrderState, PlacedOrder};
use model::Model;
use record::Value;
use stats::Histogram;

/// The orders of a replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Orders {
    /// How many are in each state, in the order of [`OrderState::ALL`].
    states: [u64; OrderState::ALL.len()],
    completion: Option<Times>,
    above_slo: AboveSlo,
}

impl Orders {
    /// Counts the orders of a run that is measured from one time on, and was followed until another. Also returns the times
    /// until they were complete.
    pub fn of(
        model: &Model,
        orders: impl Iterator<Item = PlacedOrder>,
        (from, end): (Instant, Instant),
    ) -> (Self, Histogram) {
        let (mut states, mut times) = ([0; OrderState::ALL.len()], Histogram::default());
        let for_ever = for_ever(model, &model.slo.completion);
        for order in orders {
            states[order.state as usize] += 1;
            let time = match (order.completed, order.state) {
                _ if order.placed < from => continue,
                (Some(at), _) => at.since(order.placed),
                (None, OrderState::Open) => end.since(order.placed),
                (None, OrderState::Lost) => for_ever,
                (None, _) => continue,
            };
            times.add(time.as_nanos());
        }
        let orders = Self {
            states,
            completion: Times::of(&times),
            above_slo: above_slo(&times, 0, &model.slo.completion),
        };
        (orders, times)
    }

    fn count(&self, state: OrderState) -> u64 {
        self.states[state as usize]
    }

    fn placed(&self) -> u64 {
        self.states.iter().sum()
    }
}

pub(super) fn kind() -> ComponentKind {
    use OrderState as S;
    let mut t = Table::<Orders>::new(|observed, _| observed.orders.as_ref());
    t.label("workload", "string", |parts, _, _| {
        let workload = parts.model.orders.as_ref()?.workload;
        Some(Value::Word(
            parts.model.workloads[workload].name.clone().into(),
        ))
    })
    .help("The workload that places the orders");
    t.sum("placed", Neither, Orders::placed).help(
        "All orders. Each has the first state that applies: `open`, `duplicated`, `corrupt`, then the others",
    );
    t.sum("confirmed", More, |orders| orders.count(S::Confirmed))
        .help("Each effect was applied once, and the client saw success");
    t.sum("unacknowledged", Less, |orders| {
        orders.count(S::Unacknowledged)
    })
    .help("Each effect was applied once, but the client saw a failure or gave up");
    t.sum("duplicated", Less, |orders| orders.count(S::Duplicated))
        .help("An effect was applied more than once");
    t.sum("corrupt", Less, |orders| orders.count(S::Corrupt))
        .help("An effect wrote wrong data");
    t.sum("lost", Less, |orders| orders.count(S::Lost))
        .help("The client saw success, but effects are missing");
    t.sum("stuck", Less, |orders| orders.count(S::Stuck))
        .help("The client saw a failure, and effects stay for good: only some, or all although the transaction aborted");
    t.sum("compensated", Neither, |orders| {
        orders.count(S::Compensated)
    })
    .help(
        "The client saw a failure, and all effects were undone, or rolled back before their commit",
    );
    t.sum("refused", Neither, |orders| orders.count(S::Refused))
        .help("The client saw a failure, and no effect was applied");
    t.sum("open", Neither, |orders| orders.count(S::Open)).help(
        "The client was still waiting, or a call, message or transaction was still in progress, when the order had been followed for as long again as the run",
    );
    t.ratio("confirmed_ratio", (Ratio, More), |orders| {
        (orders.count(S::Confirmed), orders.placed())
    })
    .help("Confirmed ÷ placed");
    let wrong = |orders: &Orders| {
        let states = [S::Duplicated, S::Corrupt, S::Lost, S::Stuck];
        let wrong = states.iter().map(|state| orders.count(*state));
        (wrong.sum(), orders.placed())
    };
    t.share("wrong", Less, wrong)
        .help("Orders that are `duplicated`, `corrupt`, `lost` or `stuck`");
    t.times("completion_ms", &Statistic::ALL, |orders| orders.completion).help(
        "From placing an order after the warm-up until all its effects were there. Open and lost orders count as in a \
         queue's `delay_ms`; failed ones do not count",
    );
    t.worst_run("completion_ms.max", Milliseconds, |orders| {
        Some(Statistic::Max.of(&orders.completion?))
    });
    t.above_slo(
        Figure::CompletionAboveSlo,
        |model, _| model.slo.completion.clone(),
        |orders| &orders.above_slo,
    );
    ComponentKind {
        key: "orders",
        singular: "orders",
        about: "The orders of the whole run, including the warm-up, by final state",
        rows: t.finish(),
        names: |parts| vec![parts.model.orders.as_ref().map(|_| String::new())],
    }
}
