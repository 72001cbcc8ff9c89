//! Pools, slots and locks that requests hold while others wait for them.

use super::case::Case;
use super::rule::Rule;
use crate::measure::explain::content::explanation::RootKind as K;
use crate::measure::explain::evidence::witness::mechanisms;
use crate::measure::explain::units::{duration, sentences};
use crate::record::edge;
use crate::record::mechanism::Mechanism as M;
use crate::record::mechanism::Role;
use crate::record::replication::of_maximum;
use itertools::Itertools;

const POOL_KEYS: &[&str] = &["pools", "workers"];

pub(super) const RULES: &[Rule] = &[
    Rule::new(M::Pool, K::Limit, "the pool {at} is exhausted")
        .label("connection pool {at}")
        .time("waiting for the pool {at}")
        .keys(POOL_KEYS)
        .told(pool),
    Rule::new(
        M::Bulkhead,
        K::Limit,
        "the bulkhead of {caller} for {target} is full",
    )
    .label("bulkhead of {caller} to {target}")
    .time("bulkhead for {target}")
    .told(Case::with_main_crowd),
    Rule::new(
        M::ConcurrencyLimit,
        K::Limit,
        "the concurrency limit of {caller} for {target} is reached",
    )
    .label("concurrency limit of {caller} to {target}")
    .told(Case::with_main_crowd),
    Rule::new(
        M::LoadShedding,
        K::Limit,
        "the admission control of {at} sheds load",
    )
    .label("admission limit of {at}")
    .keys(&["admission"])
    .told(shedding),
    Rule::new(M::Deadlock, K::Deadlock, "{at} is deadlocked")
        .label("deadlock of {at}")
        .keys(POOL_KEYS)
        .told(deadlock),
    Rule::new(
        M::Connections,
        K::Limit,
        "{at} refuses or closes connections",
    )
    .told(connections),
    Rule::new(
        M::Lock,
        K::Contention,
        "transactions contend for the same locks at {at}",
    )
    .label("locked keys at {at}")
    .time("waiting for locks at {at}")
    .told(lock),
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
            "requests for `{at}` queue behind an exclusive `hold`, which waits for {holder}"
        ));
    }
    let state = format!(
        "the pool `{at}` has no free connections: {}",
        case.holders()
    );
    Some(sentences(state, [case.missing_timeout()]))
}

fn shedding(case: &Case<'_>) -> Option<String> {
    Some(format!(
        "the admission control of `{}` has no free slots, and sheds load: {}",
        case.at,
        case.holders()
    ))
}

fn deadlock(case: &Case<'_>) -> Option<String> {
    let cycle = case.most(|witness| {
        let resources = mechanisms(&witness.chain)
            .into_iter()
            .filter(|(mechanism, _)| mechanism.role() == Role::Resource);
        let links = Vec::from_iter(resources.map(|(_, position)| witness.chain[position]));
        let start = (0..links.len()).find(|first| {
            links[first + 1..]
                .iter()
                .any(|link| link.at == links[*first].at)
        })?;
        Some(Vec::from_iter(
            links[start..].iter().map(|link| &*link.at).sorted().dedup(),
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

fn connections(case: &Case<'_>) -> Option<String> {
    let calls = case
        .view
        .record
        .calls
        .keys()
        .filter(|call| edge::callee(call) == case.service());
    let holder = match calls.map(|call| edge::caller(call)).unique().exactly_one() {
        Ok(caller) => format!("`{caller}` has opened them"),
        Err(_) => "it is not known which of its callers have opened them".to_owned(),
    };
    let state = case.named()?;
    Some(if state.ends_with("connections") {
        format!("{state}: {holder}")
    } else {
        state
    })
}

fn lock(case: &Case<'_>) -> Option<String> {
    let transactions = &case.view.record.transactions;
    let stuck = case.holder().filter(|holder| {
        transactions
            .get(*holder)
            .is_some_and(|step| step.count("stuck") > 0)
    });
    let stuck = stuck.map(|holder| {
        format!("transactions of `{holder}` are stuck, as their undo or confirmation keeps failing")
    });
    Some(sentences(
        format!(
            "transactions find keys of `{}` locked: {}",
            case.at,
            case.holders()
        ),
        [stuck],
    ))
}

fn in_doubt(case: &Case<'_>) -> Option<String> {
    let coordinator = case
        .behind
        .as_ref()
        .map(|(coordinator, _)| &*coordinator.at);
    let steps = case.view.record.transactions.iter();
    let longest = steps.filter_map(|(name, step)| Some((name, step.mean("longest_in_doubt_ms")?)));
    // A step may have its coordinator at another service.
    let (name, ms) = longest.max_by(|a, b| {
        let [is_a, is_b] = [a, b].map(|(name, _)| Some(edge::service(name)) == coordinator);
        is_a.cmp(&is_b).then(a.1.total_cmp(&b.1))
    })?;
    let state = format!(
        "transactions of `{name}` are in doubt, and hold locks at `{}` for up to {}{}",
        case.at,
        duration(ms),
        of_maximum(case.view.record)
    );
    Some(sentences(
        state,
        [coordinator.map(|name| format!("their coordinator at `{name}` has gone down"))],
    ))
}
