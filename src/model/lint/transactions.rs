//! Settings of transactions that cannot take effect.

use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::calls::{CallKind, CallSite, Caller, sites_of};
use crate::types::{Model, Step, TransactionKeys, TransactionProtocol};
use policy::config::{HedgeDelay, LayerConfig};

pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for handler in &graph.endpoints {
        let mut transactions = Vec::new();
        Step::walk(model.steps(handler.target), &mut |step| {
            if let Step::Transaction(transaction) = step {
                transactions.push(transaction);
            }
        });
        if transactions.is_empty() {
            continue;
        }
        let mut sites = sites_of(model, None, Caller::Endpoint(handler.target), None);
        sites.retain(|site| site.kind == CallKind::Participant);
        for transaction in transactions {
            let all_lock = transaction.keys != TransactionKeys::OfRequest
                || model.workloads.iter().any(|it| it.keys.is_some());
            let locks = Vec::from_iter(
                transaction
                    .participants
                    .iter()
                    .map(|part| all_lock || part.keys.is_some()),
            );
            let own = Vec::from_iter(sites.drain(..locks.len()));
            if let Some((path, _)) = own[0].path.rsplit_once(".participants.") {
                check_keys(transaction.protocol, locks.contains(&true), path, out);
            }
            for (site, locks) in own.iter().zip(locks) {
                check_participant(model, transaction.protocol, site, locks, out);
            }
        }
    }
}

fn check_keys(protocol: TransactionProtocol, has_locks: bool, path: &str, out: &mut Warnings<'_>) {
    let recovery = format!("{path}.recovery");
    if !matches!(protocol, TransactionProtocol::Xa { .. })
        && out.sources.locate(&recovery).is_some()
    {
        let message = "`recovery` has no effect, because only `xa` has a recovery job";
        out.warn(&rules::RECOVERY_OUTSIDE_XA, &recovery, message, None);
    }
    let timeout = format!("{path}.lock_timeout");
    if !has_locks && out.sources.locate(&timeout).is_some() {
        let message = "`lock_timeout` has no effect, because no participant locks a key";
        out.warn(&rules::LOCK_TIMEOUT_WITHOUT_KEYS, &timeout, message, None);
    }
}

fn check_participant(
    model: &Model,
    protocol: TransactionProtocol,
    site: &CallSite,
    locks: bool,
    out: &mut Warnings<'_>,
) {
    // The coordinator then chooses all instances before it calls them.
    let is_parallel = matches!(protocol, TransactionProtocol::TwoPhaseCommit { .. });
    let service = &model.services[site.target.service];
    let name = &service.name;
    let is_own = site.caller.service() == Some(site.target.service);
    let scales_to_zero = service.autoscale.as_ref().is_some_and(|it| it.min == 0);
    if is_parallel && scales_to_zero && !is_own {
        let message = format!(
            "this transaction aborts while `{name}` has no instance, and does not start one: its coordinator \
                 must know all instances before it calls them"
        );
        out.warn(&rules::PARTICIPANT_AT_ZERO, &site.path, message, None);
    }
    if protocol.is_two_phase() && model.is_external(site.target.service) {
        let message = format!(
            "`{name}` is a third party, which can rarely prepare a transaction and hold its locks until you decide"
        );
        out.warn(&rules::EXTERNAL_PARTICIPANT, &site.path, message, None);
    }
    let reason = if is_own {
        "the handler's own instance does this work"
    } else if is_parallel {
        "all attempts go to the instance that the coordinator has enlisted"
    } else if locks {
        "the second attempt waits for the keys that the first one has locked"
    } else {
        return;
    };
    let policy = site.policy_in(model);
    let mut layers = policy.iter().flat_map(|policy| &policy.config.layers);
    if layers.any(
        |layer| matches!(layer, LayerConfig::Hedge(hedge) if hedge.delay != HedgeDelay::OnFailure),
    ) {
        let message = format!("a hedge cannot speed up slow work at `{name}`: {reason}");
        let path = format!("{}.policy", site.path);
        out.warn(&rules::HEDGED_PARTICIPANT, &path, message, None);
    }
}
