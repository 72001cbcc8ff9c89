//! Steps that take too long, or fail, by themselves.

use super::case::Case;
use super::instances::deposed_leader;
use super::rows;
use super::rule::{Rule, filled};
use crate::content::explanation::RootKind as K;
use record::mechanism::Mechanism as M;
use record::{Cause, CauseKind, edge};

const STEP_KEYS: &[&str] = &["endpoints"];
const TOO_SLOW: &str = "{service} responds too slowly";

pub(super) const RULES: &[Rule] = &[
    Rule::new(
        M::SelfTime,
        K::SlowWork,
        "the time goes into the work of {at} itself",
    )
    .label(TOO_SLOW)
    .time("self time of {at}")
    .keys(STEP_KEYS)
    .rows(rows::CORES)
    .told(slow_step),
    Rule::new(
        M::Wait,
        K::SlowWork,
        "the time goes into a `wait` step of {at}",
    )
    .label(TOO_SLOW)
    .time("`wait` steps of {at}")
    .keys(STEP_KEYS)
    .told(slow_step),
    Rule::new(
        M::ColdCode,
        K::ColdCode,
        "instances of {at} are slow while they warm up",
    )
    .time("self time of {at} while it warms up")
    .rows(rows::CORES),
    Rule::new(
        M::Network,
        K::Network,
        "the time goes into the network between {caller} and {target}",
    )
    .time("network from {caller} to {target}")
    .told(connecting),
    Rule::new(
        M::Replication,
        K::SlowWork,
        "{at} takes too long to replicate writes",
    )
    .time("replication of {at}")
    .keys(&["replication"])
    .told(deposed_leader),
    Rule::new(
        M::Transaction,
        K::Contention,
        "the transactions of {at} do not commit in time",
    )
    .time("commit protocol of {at}"),
    Rule::new(
        M::Participant,
        K::Contention,
        "a participant of the transactions of {at} is unavailable",
    ),
    Rule::new(
        M::Conflict,
        K::Contention,
        "conditional writes of {at} conflict",
    ),
    Rule::new(M::Errors, K::Handler, "{at} returns errors")
        .label("{service} fails by itself")
        .keys(STEP_KEYS)
        .told(errors),
    Rule::new(M::Unknown, K::Unknown, "the cause is not known").time("other"),
];

fn slow_step(case: &Case<'_>) -> Option<String> {
    let clause = super::rule(case.mechanism).clause;
    connecting(case).or_else(|| Some(filled(clause, endpoint(case)?, "`")))
}

/// That the time goes into the `connect` steps of a pool.
fn connecting(case: &Case<'_>) -> Option<String> {
    let step = &case.most(|witness| {
        witness
            .chain
            .iter()
            .find(|link| link.is_connecting())
            .map(|link| &*link.at)
    })?;
    let (service, target) = (edge::caller(step), edge::target(step));
    Some(if service == target {
        format!("the time goes into opening connections at `{service}`")
    } else {
        format!(
            "the time goes into opening connections: for each new one, `{service}` calls `{target}`"
        )
    })
}

fn errors(case: &Case<'_>) -> Option<String> {
    Some(format!("`{}` returns errors", endpoint(case)?))
}

/// The endpoint that has the step, by the call that leads to it.
fn endpoint<'a>(case: &Case<'a>) -> Option<&'a str> {
    let is_call = |link: &&&Cause| matches!(link.what, CauseKind::Waiting | CauseKind::Failed);
    case.most(|witness| {
        // The steps behind a queue are those of other requests.
        let mut above = witness.chain[..witness.root]
            .iter()
            .rev()
            .take_while(|link| link.holder().is_none());
        Some(edge::target(&above.find(is_call)?.at))
            .filter(|target| edge::service(target) == case.at)
    })
}
