//! Policies and rules that reject, delay or repeat calls.

use super::case::Case;
use super::rows;
use super::rule::Rule;
use crate::content::explanation::RootKind as K;
use crate::evidence::view::View;
use itertools::Itertools;
use record::mechanism::Mechanism as M;
use record::{CauseKind, edge};

/// The keys with which a breaker counts calls that have not failed.
const COUNTED_AS_FAILED: [(&str, &str); 2] = [
    ("circuit_breaker.released", "cancelled"),
    ("slow_call.longer_than", "slow"),
];

pub(super) const RULES: &[Rule] = &[
    Rule::new(
        M::CircuitBreaker,
        K::Limit,
        "the circuit breaker of {caller} rejects calls to {target}",
    )
    .told(after_the_fault)
    .besides(&[what_counts])
    .rows(rows::BREAKER),
    Rule::new(
        M::TrialCalls,
        K::Limit,
        "the half-open circuit breaker of {caller} lets no more calls through to {target}",
    )
    .told(after_the_fault)
    .rows(rows::BREAKER),
    Rule::new(
        M::Throttle,
        K::Limit,
        "{caller} throttles its calls to {target}",
    )
    .told(after_the_fault)
    .rows(rows::CALLS),
    Rule::new(
        M::Ejection,
        K::Limit,
        "outlier ejection leaves {caller} no instance of {service}",
    )
    .told(after_the_fault)
    .rows(rows::CALLS),
    Rule::new(
        M::Backoff,
        K::Limit,
        "{caller} waits in the backoff between retries of {target}",
    )
    .time("retry backoff for {target}")
    .told(backoff),
    Rule::new(M::Retries, K::Limit, "{caller} retries {target}").rows(rows::CALLS),
    Rule::new(
        M::AbandonedWork,
        K::Limit,
        "{at} still works on requests whose callers have given up",
    )
    .rows(rows::ABANDONED),
    Rule::new(
        M::RateLimit,
        K::Limit,
        "requests for {target} exceed the rate limit of {caller}",
    )
    .label("rate limit of {caller} to {target}")
    .time("rate limit for {target}")
    .keys(&["admission"])
    .told(rate_limit)
    .rows(rows::CALLS),
    Rule::new(
        M::Blocked,
        K::Limit,
        "{at} refuses requests by one of its rules",
    )
    .label("admission limit of {at}")
    .rows(rows::CALLS),
];

/// A reaction is a root cause only once the failures to which it reacts are over.
fn after_the_fault(case: &Case<'_>) -> Option<String> {
    let clause = plugin(&case.view, case.mechanism, case.at).unwrap_or(case.clause.clone());
    Some(match case.behind {
        Some(_) => clause + " after the fault is over",
        None => clause,
    })
}

/// What has opened a breaker before which no call has failed.
fn what_counts(case: &Case<'_>) -> Option<String> {
    case.most(|witness| witness.behind().is_empty().then_some(()))?;
    let counted = COUNTED_AS_FAILED
        .into_iter()
        .filter(|(id, _)| case.view.settings(id, case.at).next().is_some());
    let counted = counted.map(|(_, calls)| calls).join(" or ");
    (!counted.is_empty()).then(|| format!("it counts calls that are {counted} as failures"))
}

/// The clause of a throttle with the name of the plugin, if one may have rejected the calls.
pub(super) fn plugin(view: &View<'_>, mechanism: M, at: &str) -> Option<String> {
    let call = view
        .call(at)
        .filter(|call| mechanism == M::Throttle && call.implementations().next().is_some())?;
    let built_in = call
        .layers
        .iter()
        .map(String::as_str)
        .filter(|layer| *layer == "client_throttle");
    let layers = call
        .implementations()
        .chain(built_in)
        .unique()
        .join("` or `");
    Some(format!(
        "the layer `{layers}` of `{}` rejects calls to `{}`",
        edge::caller(at),
        edge::target(at)
    ))
}

/// Describes retries that go back to the failed instance, although other instances are healthy.
pub(super) fn retries_to_same_instance(case: &Case<'_>) -> Option<String> {
    let call = case.most(|witness| {
        let mut above = witness.chain[..witness.root].iter();
        let failed = above.rfind(|link| link.what == CauseKind::Failed)?;
        (edge::callee(&failed.at) == case.service()).then_some(&*failed.at)
    })?;
    let is_to_blame =
        case.view.call(call)?.retries_same_instance && case.view.retries_in_vain(call);
    is_to_blame.then(|| {
        format!(
            "the retries of `{}` go to the same instance as the first attempt",
            edge::caller(call)
        )
    })
}

fn backoff(case: &Case<'_>) -> Option<String> {
    Some(format!(
        "{}, because {}",
        case.clause,
        case.behind.as_ref()?.1
    ))
}

fn rate_limit(case: &Case<'_>) -> Option<String> {
    (edge::caller(case.at) == case.at)
        .then(|| format!("requests exceed the rate limit of `{}`", case.at))
}
