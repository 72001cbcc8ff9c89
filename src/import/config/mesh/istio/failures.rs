//! The retries of a VirtualService's route, and the faults that it injects.

use super::by_default;
use crate::document::Node;
use crate::document::Notes;
use crate::envoy::policy::{self, Conditions, Policy, Retry};
use crate::envoy::time;
use crate::illegal::note_illegal;
use crate::proxies::routes::{Route, Target};
use system::notation;
use system::{Sourced, System};

/// The policy for a route's `retries`.
pub(super) fn retries(node: &Node, system: &mut System) -> Policy {
    let mut policy = Policy::default();
    if !node.exists() {
        policy.retry = Some(Retry::preset("istio", by_default()));
        return policy;
    }
    let (each, named) = (node.get("perTryTimeout"), node.get("retryOn"));
    let Some(count) = node.get("attempts").integer().filter(|count| *count > 0) else {
        let text = "without `attempts` nothing is retried, and Istio refuses `perTryTimeout` and `retryOn`";
        if each.or(named).exists() {
            note_illegal(system, each.or(named), text);
        }
        node.dismiss("perTryTimeout retry* backoff");
        return policy;
    };
    policy.attempt_timeout = time(each);
    let (mut on, mut only_connects) = (None, false);
    if !named.str().is_empty() {
        let all = named.str().split(',').map(str::trim);
        let (codes, mut names): (Vec<_>, Vec<_>) =
            all.partition(|word| word.parse::<u16>().is_ok());
        if codes.contains(&"503") {
            // The callee's sidecar answers that if its application is down.
            names.push("connect-failure");
        }
        let mut conditions = Conditions::named(&names.join(","));
        conditions.add_statuses(codes.into_iter());
        on = conditions.outcomes(named, system);
        only_connects = conditions.are_only_connects();
        if on.is_none() {
            return policy;
        }
    }
    let avoids = node.get("retryIgnorePreviousHosts");
    policy.retry = Some(Retry {
        retries: Some(count),
        on,
        only_connects,
        backoff: policy::backoff(node.get("backoff"), None),
        repicks: avoids
            .exists()
            .then(|| if avoids.is_true() { 5 } else { 0 }),
        ..Retry::preset("istio", node.origin())
    });
    policy
}

/// Adapts a retry to an HTTP application behind a sidecar. If the application is down, the sidecar responds with 503, so only
/// a retry of that status also retries a crash.
pub(super) fn behind_sidecar(retry: &mut Retry) {
    let Some(listed) = &retry.on else {
        return;
    };
    let outcomes = Vec::from_iter(listed.trim_matches(['[', ']']).split(", "));
    if !outcomes.contains(&policy::REJECTED) {
        // If nothing else is left, the preset retries the connections that a removed pod refuses.
        let others = outcomes.into_iter().filter(|it| *it != policy::UNAVAILABLE);
        retry.on = notation::outcome_list(others);
    }
}

/// Adapts a retry to a callee whose refused connections it sees, or whose sidecar responds with gRPC's `UNAVAILABLE`.
pub(super) fn sees_crashes(retry: &mut Retry) {
    retry
        .on
        .get_or_insert_with(|| format!("[{}]", policy::UNAVAILABLE));
}

/// What a route injects, in front of its timeouts and retries.
pub(super) struct Fault<'a> {
    node: &'a Node,
    /// The time, and the percentage of requests.
    delay: Option<(String, f64)>,
    /// The percentage of requests.
    aborted: f64,
}

impl<'a> Fault<'a> {
    pub(super) fn read(node: &'a Node, system: &mut System) -> Self {
        let (delay, abort) = (node.get("delay"), node.get("abort"));
        let mut share = |fault: &Node| {
            let share = fault
                .at("percentage.value")
                .or(fault.get("percent"))
                .number();
            if share.is_none() {
                system.note_if_set(fault, "a fault without `percentage` hits no request");
            }
            share.unwrap_or(0.0)
        };
        let (delayed, aborted) = (share(delay), share(abort));
        let time = time(delay.get("fixedDelay")).filter(|_| delayed > 0.0);
        Self {
            node,
            delay: time.map(|time| (time.value, delayed)),
            aborted,
        }
    }

    /// The faults of the model, for each service of the route.
    pub(super) fn of(&self, route: &Route<'_>) -> Vec<Sourced<String>> {
        let mut faults = Vec::new();
        for Target { service, .. } in &route.targets {
            let delay = self.delay.clone();
            let delay =
                delay.and_then(|(time, share)| notation::delay_fault(service, Some(time), share));
            for (key, fault) in [
                ("delay", delay),
                ("abort", notation::error_fault(service, self.aborted)),
            ] {
                faults.extend(fault.map(|fault| Sourced::new(fault, self.node.get(key).origin())));
            }
        }
        faults
    }
}
