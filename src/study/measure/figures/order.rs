//! The final states of the orders that a model follows.
//!
//! This includes those of the warm-up, so that no order is missing.

use super::{ComponentKind, Table};
use crate::measure::metrics::Better::{Less, More, Neither};
use crate::measure::metrics::Unit::Ratio;
use crate::measure::observed::per;
use crate::record::Value;
use cluster::OrderState;

/// How many orders of a replication are in each state, in the order of [`OrderState::ALL`].
pub(crate) type Orders = [u64; OrderState::ALL.len()];

pub(super) fn kind() -> ComponentKind {
    use OrderState as S;
    let mut t = Table::<Orders>::new(|observed, _| observed.orders.as_ref());
    t.setting("workload", "string", |parts, _| {
        let workload = parts.model.orders.as_ref()?.workload;
        Some(Value::Word(
            parts.model.workloads[workload].name.clone().into(),
        ))
    })
    .help("The workload that places the orders");
    t.sum("placed", Neither, |orders| orders.iter().sum()).help(
        "All orders. Each has the first state that applies: `open`, `duplicated`, `corrupt`, then the others",
    );
    t.sum("confirmed", More, |orders| orders[S::Confirmed as usize])
        .help("Each effect was applied once, and the client saw success");
    t.sum("unacknowledged", Less, |orders| {
        orders[S::Unacknowledged as usize]
    })
    .help("Each effect was applied once, but the client saw a failure or gave up");
    t.sum("duplicated", Less, |orders| orders[S::Duplicated as usize])
        .help("An effect was applied more than once");
    t.sum("corrupt", Less, |orders| orders[S::Corrupt as usize])
        .help("An effect wrote wrong data");
    t.sum("lost", Less, |orders| orders[S::Lost as usize])
        .help("The client saw success, but effects are missing");
    t.sum("stuck", Less, |orders| orders[S::Stuck as usize])
        .help("The client saw a failure, and only some effects were applied, permanently");
    t.sum("compensated", Neither, |orders| {
        orders[S::Compensated as usize]
    })
    .help("The client saw a failure, and all effects were undone");
    t.sum("refused", Neither, |orders| orders[S::Refused as usize])
        .help("The client saw a failure, and no effect was applied");
    t.sum("open", Neither, |orders| orders[S::Open as usize])
        .help(
            "The client was still waiting, or a call, message or transaction was still in progress",
        );
    t.mean("confirmed_ratio", Ratio, More, |orders| {
        per(
            orders[S::Confirmed as usize] as f64,
            orders.iter().sum::<u64>() as f64,
        )
    })
    .help("Confirmed ÷ placed");
    let wrong = |orders: &Orders| {
        let states = [S::Duplicated, S::Corrupt, S::Lost, S::Stuck];
        let wrong = states.iter().map(|state| orders[*state as usize]);
        (wrong.sum(), orders.iter().sum())
    };
    t.share("wrong", Less, wrong)
        .help("Orders that are `duplicated`, `corrupt`, `lost` or `stuck`");
    ComponentKind {
        key: "orders",
        singular: "orders",
        about: "The orders of the whole run, including the warm-up, by final state",
        rows: t.finish(),
        names: |parts| vec![parts.model.orders.as_ref().map(|_| String::new())],
    }
}
