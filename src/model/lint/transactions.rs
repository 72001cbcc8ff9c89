//! Settings of transactions that cannot take effect.

use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;

use crate::types::Step;
use crate::types::calls::{CallKind, CallSite, Caller, sites_of};
use crate::types::{Model, Transaction, TransactionKeys, TransactionProtocol};
use policy::config::{HedgeDelay, LayerConfig};

pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for handler in &graph.endpoints {
        let mut steps = Vec::new();
        Step::walk(model.steps(handler.target), &mut |step| {
            if let Step::Transaction(transaction) = step {
                steps.push(TransactionStep::new(model, transaction));
            }
        });
        if steps.is_empty() {
            continue;
        }
        let mut sites = sites_of(model, None, Caller::Endpoint(handler.target), None);
        sites.retain(|site| site.kind == CallKind::Participant);
        for step in steps {
            let own = Vec::from_iter(sites.drain(..step.locks.len()));
            if let Some((path, _)) = own[0].path.rsplit_once(".participants.") {
                step.check_keys(path, out);
            }
            for (site, &locks) in own.iter().zip(&step.locks) {
                step.check_participant(model, site, locks, out);
            }
        }
    }
}

/// A `transaction` step.
struct TransactionStep {
    is_xa: bool,
    /// Whether the coordinator chooses all instances before it calls them.
    is_parallel: bool,
    /// By participant: whether it can lock a key.
    locks: Vec<bool>,
}

impl TransactionStep {
    fn new(model: &Model, transaction: &Transaction) -> Self {
        let all_lock = transaction.keys != TransactionKeys::OfRequest
            || model
                .workloads
                .iter()
                .any(|workload| workload.keys.is_some());
        let parts = transaction.participants.iter();
        Self {
            is_xa: matches!(transaction.protocol, TransactionProtocol::Xa { .. }),
            is_parallel: matches!(
                transaction.protocol,
                TransactionProtocol::TwoPhaseCommit { .. }
            ),
            locks: parts.map(|part| all_lock || part.keys.is_some()).collect(),
        }
    }

    fn check_keys(&self, path: &str, out: &mut Warnings<'_>) {
        let recovery = format!("{path}.recovery");
        if !self.is_xa && out.sources.locate(&recovery).is_some() {
            let message = "`recovery` has no effect, because only `xa` has a recovery job";
            out.warn(&rules::RECOVERY_OUTSIDE_XA, &recovery, message, None);
        }
        let timeout = format!("{path}.lock_timeout");
        if !self.locks.contains(&true) && out.sources.locate(&timeout).is_some() {
            let message = "`lock_timeout` has no effect, because no participant locks a key";
            out.warn(&rules::LOCK_TIMEOUT_WITHOUT_KEYS, &timeout, message, None);
        }
    }

    fn check_participant(
        &self,
        model: &Model,
        site: &CallSite,
        locks: bool,
        out: &mut Warnings<'_>,
    ) {
        let service = &model.services[site.target.service];
        let name = &service.name;
        let is_own = site.caller.service() == Some(site.target.service);
        let scales_to_zero = service.autoscale.as_ref().is_some_and(|it| it.min == 0);
        if self.is_parallel && scales_to_zero && !is_own {
            let message = format!(
                "this transaction aborts while `{name}` has no instance, and does not start one: its coordinator \
                 must know all instances before it calls them"
            );
            out.warn(&rules::PARTICIPANT_AT_ZERO, &site.path, message, None);
        }
        let reason = if is_own {
            "the handler's own instance does this work"
        } else if self.is_parallel {
            "all attempts go to the instance that the coordinator has enlisted"
        } else if locks {
            "the second attempt waits for the keys that the first one has locked"
        } else {
            return;
        };
        let policy = site.policy_in(model);
        let mut layers = policy.iter().flat_map(|policy| &policy.config.layers);
        if layers.any(|layer| {
            matches!(layer, LayerConfig::Hedge(hedge) if hedge.delay != HedgeDelay::OnFailure)
        }) {
            let message = format!("a hedge cannot speed up slow work at `{name}`: {reason}");
            let path = format!("{}.policy", site.path);
            out.warn(&rules::HEDGED_PARTICIPANT, &path, message, None);
        }
    }
}
