//! Pools, slots and locks that requests hold while others wait for them.

use super::case::Case;
use super::rows;
use super::rule::Rule;
use crate::content::explanation::RootKind as K;
use crate::evidence::witness::mechanisms;
use itertools::Itertools;
use record::mechanism::Mechanism as M;
use record::mechanism::Role;
use record::{CauseKind, edge};
use sorted::{Ordered, SortedSet};

const POOL_KEYS: &[&str] = &["pools", "workers"];

pub(super) const RULES: &[Rule] = &[
    Rule::new(M::Pool, K::Limit, "the pool {at} is exhausted")
        .label("connection pool {at}")
        .time("waiting for the pool {at}")
        .keys(POOL_KEYS)
        .told(pool)
        .besides(&[Case::missing_timeout])
        .rows(rows::POOL),
    Rule::new(
        M::Bulkhead,
        K::Limit,
        "the bulkhead of {caller} for {target} is full",
    )
    .label("bulkhead of {caller} to {target}")
    .time("bulkhead for {target}")
    .besides(&[Case::crowd])
    .rows(rows::LIMIT),
    Rule::new(
        M::ConcurrencyLimit,
        K::Limit,
        "the concurrency limit of {caller} for {target} is reached",
    )
    .label("concurrency limit of {caller} to {target}")
    .besides(&[Case::crowd])
    .rows(rows::LIMIT),
    Rule::new(
        M::LoadShedding,
        K::Limit,
        "the admission control of {at} sheds load",
    )
    .label("admission limit of {at}")
    .keys(&["admission"])
    .told(shedding)
    .rows(rows::WORKERS),
    Rule::new(M::Deadlock, K::Deadlock, "{at} is deadlocked")
        .label("deadlock of {at}")
        .keys(POOL_KEYS)
        .told(deadlock)
        .rows(rows::DEADLOCK),
    Rule::new(
        M::Connections,
        K::Limit,
        "{at} refuses or closes connections",
    )
    .told(|case| case.due_to_as_clause())
    .besides(&[sole_caller]),
    Rule::new(
        M::Lock,
        K::Contention,
        "transactions contend for the same locks at {at}",
    )
    .label("locked keys at {at}")
    .time("waiting for locks at {at}")
    .told(lock)
    .besides(&[stuck_holders]),
    Rule::new(
        M::InDoubt,
        K::Contention,
        "a transaction in doubt holds locks at {at}",
    )
    .time("waiting for locks at {at}")
    .told(in_doubt),
];

fn pool(case: &Case<'_>) -> Option<String> {
    let at = case.at;
    if case.view.is_behind_exclusive(at) {
        let holder = case
            .holder()
            .map_or("those that hold it".to_owned(), |holder| {
                format!("`{holder}`")
            });
        return Some(format!(
            "requests that need `{at}` queue behind an exclusive `hold`, which waits for {holder}"
        ));
    }
    Some(case.with_holders(format!("the pool `{at}` has no free connections")))
}

fn shedding(case: &Case<'_>) -> Option<String> {
    let at = case.at;
    Some(case.with_holders(format!(
        "`{at}` is overloaded, and its admission control sheds load"
    )))
}

fn deadlock(case: &Case<'_>) -> Option<String> {
    deadlock_of_locks(case).or_else(|| deadlock_of_slots(case))
}

fn deadlock_of_locks(case: &Case<'_>) -> Option<String> {
    let (services, holders) = case.most(|witness| {
        let (root, locks) = (witness.chain[witness.root], witness.chain.iter());
        // The first lock is that of the witness, which may only wait behind the cycle.
        let cycle = locks.filter(|link| link.what == CauseKind::Locked).skip(1);
        let services = SortedSet::from_iter(cycle.clone().map(|link| &*link.at));
        let holders = SortedSet::from_iter(cycle.filter_map(|link| link.holder()));
        (root.what == CauseKind::Locked).then_some((services, holders))
    })?;
    Some(format!(
        "there is a deadlock: transactions of `{}` lock keys of `{}` in different orders, and wait for each other",
        holders.iter().join("` and `"),
        services.iter().join("` and `")
    ))
}

fn deadlock_of_slots(case: &Case<'_>) -> Option<String> {
    let cycle = case.most(|witness| {
        let resources = mechanisms(&witness.chain)
            .into_iter()
            .filter(|(mechanism, _)| mechanism.role() == Role::Resource && *mechanism != M::Lock);
        let links = Vec::from_iter(resources.map(|(_, position)| witness.chain[position]));
        let start = (0..links.len()).find(|first| {
            links[first + 1..]
                .iter()
                .any(|link| link.at == links[*first].at)
        })?;
        Some(Vec::from_iter(
            links[start..]
                .iter()
                .map(|link| &*link.at)
                .ordered()
                .dedup(),
        ))
    })?;
    let holders = cycle.iter().map(|place| {
        let holder = case.most(|witness| {
            witness
                .chain
                .iter()
                .rev()
                .filter(|link| link.at == *place)
                .find_map(|link| link.holder())
        });
        let resource = if place.contains('.') {
            "connections"
        } else {
            "workers"
        };
        let holder = holder.map_or("waiting requests hold".to_owned(), |holder| {
            format!("`{holder}` holds")
        });
        format!("{holder} the {resource} of `{place}`")
    });
    let wait = if cycle.len() == 1 {
        "needs another one of them"
    } else {
        "each waits for the other"
    };
    Some(format!(
        "there is a deadlock: {}, and {wait}",
        { holders }.join(", ")
    ))
}

fn sole_caller(case: &Case<'_>) -> Option<String> {
    let calls = case.view.record.calls.keys();
    let calls = calls.filter(|call| edge::callee(call) == case.service());
    let caller = calls
        .map(|call| edge::caller(call))
        .unique()
        .exactly_one()
        .ok()?;
    Some(format!("`{caller}` has opened its connections"))
}

fn lock(case: &Case<'_>) -> Option<String> {
    Some(case.with_holders(format!("transactions find keys of `{}` locked", case.at)))
}

fn stuck_holders(case: &Case<'_>) -> Option<String> {
    let holder = case.holder()?;
    (case.view.record.transactions.get(holder)?.count("stuck") > 0).then(|| {
        format!("transactions of `{holder}` are stuck, as their undo or confirmation keeps failing")
    })
}

fn in_doubt(case: &Case<'_>) -> Option<String> {
    let state = format!(
        "transactions stay in doubt and keep their locks at `{}`",
        case.at
    );
    Some(match &case.behind {
        Some((coordinator, _)) => {
            format!(
                "{state}, as their coordinator at `{}` has gone down",
                coordinator.at
            )
        }
        None => state,
    })
}
