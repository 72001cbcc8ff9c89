//! The calls that the fallbacks of policies make.

use super::{Model, Policy, PolicyId, Service, Step, Target};
use policy::config::PolicyConfig;

/// The call that a `fallback` makes.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FallbackCall {
    /// The endpoint that responds instead.
    pub target: Target,
    /// The policy of that call.
    pub policy: Option<PolicyId>,
    /// Whether its response counts as degraded.
    pub is_degraded: bool,
}

impl Model {
    /// The calls in the endpoints of a service with those of their fallbacks, in the order of the file.
    pub fn calls_of(&self, service: &Service) -> Vec<(Target, Option<PolicyId>)> {
        let mut calls = Vec::new();
        for endpoint in &service.endpoints {
            Step::walk(&endpoint.steps, &mut |step| {
                if let Step::Call { target, policy, .. } = step {
                    calls.extend(self.with_fallbacks(&self.policies, *target, *policy));
                }
            });
        }
        calls
    }

    /// The same for all workloads and then all services, each call with the name of its caller.
    pub fn calls(&self) -> impl Iterator<Item = (&str, Target, Option<PolicyId>)> {
        let workloads = self.workloads.iter().map(|it| {
            (
                &*it.name,
                self.with_fallbacks(&self.policies, it.target, it.policy),
            )
        });
        let services = self
            .services
            .iter()
            .map(|it| (&*it.name, self.calls_of(it)));
        let callers = workloads.chain(services);
        callers.flat_map(|(name, calls)| {
            calls
                .into_iter()
                .map(move |(target, policy)| (name, target, policy))
        })
    }

    /// A call, and then the calls that the fallbacks of these policies make while all before have failed. No endpoint is called twice.
    pub fn with_fallbacks(
        &self,
        policies: &[Policy],
        target: Target,
        mut policy: Option<PolicyId>,
    ) -> Vec<(Target, Option<PolicyId>)> {
        let mut calls = vec![(target, policy)];
        while let Some(next) = policy.and_then(|at| self.fallback_call(&policies[at].config))
            && calls.iter().all(|(tried, _)| *tried != next.target)
        {
            calls.push((next.target, next.policy));
            policy = next.policy;
        }
        calls
    }

    pub(crate) fn fallback_call(&self, policy: &PolicyConfig) -> Option<&FallbackCall> {
        let number = policy.layers.first()?.fallback_call()?;
        self.fallback_calls.get(number as usize)
    }
}

/// Whether the `fallback` of a policy makes a call whose response is not degraded.
pub fn has_failover(model: &Model, policy: &PolicyConfig) -> bool {
    model
        .fallback_call(policy)
        .is_some_and(|call| !call.is_degraded)
}
