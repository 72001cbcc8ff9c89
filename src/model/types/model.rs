//! The whole model.

use super::Disruption;
use super::reconciler::{disruptions_of, keeps_identity};
use super::timeline::WrittenEvents;
use super::{
    ConfigCentre, Deployment, Distribution, FallbackCall, Fault, MessageQueue, Network, Orders,
    Policy, PolicyId, Pool, Revision, Run, Service, ServiceId, Slo, Step, Store, Target, TokenCost,
    Variable, Workload, Zone,
};
use crate::syntax::sources::Sources;
use policy::config::LayerConfig;
use std::fmt;
use std::sync::Arc;

/// A system, the load on it, and what goes wrong.
#[derive(Clone, PartialEq, Debug)]
pub struct Model {
    /// The model's name.
    pub name: String,
    /// How long and how often it runs.
    pub run: Run,
    /// The objectives.
    pub slo: Slo,
    /// At least one.
    pub zones: Vec<Zone>,
    /// Latency and loss of messages.
    pub network: Network,
    /// In the order of the file.
    pub policies: Vec<Policy>,
    /// Distributions that policies draw from ([`policy::config::Span::Sampled`] counts here).
    pub policy_spans: Vec<Distribution>,
    /// The `cost`s of all rate limits, each once. Rate limits name them by their positions.
    pub token_costs: Vec<TokenCost>,
    /// In the order of the file.
    pub services: Vec<Service>,
    /// In the order of the file.
    pub stores: Vec<Store>,
    /// In the order of the file.
    pub queues: Vec<MessageQueue>,
    /// The configuration changes; `None`: there are none.
    pub config: Option<ConfigCentre>,
    /// In the order of their times.
    pub deployments: Vec<Deployment>,
    /// For each service that a deployment or a change of configuration affects: one for each version and
    /// configuration other than the model's own.
    pub revisions: Vec<Revision>,
    /// The workload whose requests are orders; `None`: there are no orders.
    pub orders: Option<Orders>,
    /// In the order of the file.
    pub workloads: Vec<Workload>,
    /// In the order of the file.
    pub faults: Vec<Fault>,
    /// In the order of the file.
    pub variables: Vec<Variable>,
    /// The calls of fallbacks, each once. Policies name them by their positions.
    pub fallback_calls: Vec<FallbackCall>,
    /// How it is written.
    pub written: Written,
}

/// How a model is written. No run depends on it, so it does not tell two models apart, neither in a comparison nor in the
/// debug output, of which sweeps make their keys.
#[derive(Clone, Default)]
pub struct Written {
    pub(crate) sources: Option<Arc<Sources>>,
    pub(crate) events: WrittenEvents,
}

impl PartialEq for Written {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl fmt::Debug for Written {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Written").finish_non_exhaustive()
    }
}

/// A model, and the places of everything in its text.
#[derive(Clone, Debug)]
pub struct Loaded {
    /// The model.
    pub model: Model,
    /// Its texts and places.
    pub sources: Sources,
}

impl Model {
    /// All pools of connections, in the order of services, with the service of each.
    pub fn pools(&self) -> impl Iterator<Item = (ServiceId, &Pool)> {
        let services = self.services.iter().enumerate();
        services.flat_map(|(number, service)| service.pools.iter().map(move |pool| (number, pool)))
    }

    /// The largest number of instances of a service at a time: the maximum of its autoscaler, for each generation that
    /// deployments and evictions may run side by side.
    pub fn slots(&self, service: ServiceId) -> u32 {
        let is_evicted = disruptions_of(self, service).any(|kind| kind != Disruption::Stop)
            && !keeps_identity(self, service);
        let sets = super::reconciler::max_instance_sets(self, service, clock::Instant::NEVER)
            + u32::from(is_evicted);
        self.services[service].max_replicas().saturating_mul(sets)
    }

    /// A service as it is written, and then as each deployment and config change leaves it.
    pub fn versions(&self, service: ServiceId) -> impl Iterator<Item = &Service> + Clone {
        let revised = self
            .revisions
            .iter()
            .filter(move |it| it.service == service);
        std::iter::once(&self.services[service]).chain(revised.map(|it| &it.settings))
    }

    /// The layers of a call with this policy, outermost first.
    pub(crate) fn layers(&self, policy: Option<PolicyId>) -> &[LayerConfig] {
        policy.map_or(&[], |policy| &self.policies[policy].config.layers)
    }

    /// The services that are replicated, by a log or to standbys.
    pub fn replicated(&self) -> impl Iterator<Item = ServiceId> {
        let services = self.services.iter().enumerate();
        services
            .filter(|(_, service)| service.has_leader())
            .map(|(id, _)| id)
    }

    /// The endpoint as a model writes it: `service.endpoint`.
    pub fn target_name(&self, target: Target) -> String {
        let service = &self.services[target.service];
        format!(
            "{}.{}",
            service.name, service.endpoints[target.endpoint].name
        )
    }

    /// Whether instances of a service are ever `drained`.
    pub fn is_ever_drained(&self, service: ServiceId) -> bool {
        self.versions(service)
            .any(|it| !it.balancing.drained.is_empty())
    }

    /// Whether the instances of a service can restart without a fault or a deployment.
    pub fn may_restart(&self, number: ServiceId) -> bool {
        let lifecycle = &self.services[number].lifecycle;
        lifecycle.liveness.is_some()
            || self.may_crash(number)
            || lifecycle.startup_timeout.is_some()
            || lifecycle.recycle.is_some()
    }

    /// Whether the requests or messages of a service can crash its instances.
    pub fn may_crash(&self, number: ServiceId) -> bool {
        let is_poisoned = |it: &MessageQueue| {
            it.poison_crashes && it.consumers.iter().any(|it| it.service == number)
        };
        self.may_run_out_of_memory(number)
            || self.has_step(number, |step| matches!(step, Step::Crash(_)))
            || self.queues.iter().any(is_poisoned)
    }

    /// Whether a service has a memory limit, and requests that take memory.
    pub fn may_run_out_of_memory(&self, number: ServiceId) -> bool {
        let memory = self.services[number].server.memory;
        memory.is_some_and(|it| {
            it.per_request > 0
                || self.has_step(number, |step| {
                    matches!(step, Step::Allocate(_) | Step::Leak(_))
                })
        })
    }

    /// The mean number of tokens that a request takes at a rate limit. Its `cost` is an index into
    /// [`token_costs`](Self::token_costs).
    pub fn mean_cost(&self, cost: Option<u32>) -> f64 {
        cost.map_or(1.0, |at| self.token_costs[at as usize].mean())
    }

    /// The same for a layer of the `admission` of a service.
    pub fn mean_admission_cost(&self, service: ServiceId, layer: usize) -> f64 {
        self.mean_cost(
            self.services[service]
                .admission
                .costs
                .get(layer)
                .copied()
                .flatten(),
        )
    }

    /// Whether the requests of a workload are lasting sessions: it has no objective for latency, and they end in a `wait`
    /// of at least 10 s, which may be in a `hold`, with only `async` services on the way.
    pub fn has_sessions(&self, workload: usize) -> bool {
        let last_step = |target: Target| {
            let service = &self.services[target.service];
            let mut last = service.endpoints[target.endpoint].steps.last();
            while let Some(Step::Hold {
                steps,
                connect: None,
                ..
            }) = last
            {
                last = steps.last();
            }
            last.filter(|_| service.threading == crate::Threading::Async)
        };
        let way =
            std::iter::successors(
                last_step(self.workloads[workload].target),
                |step| match step {
                    Step::Call { target, .. } => last_step(*target),
                    _ => None,
                },
            );
        matches!(way.take(self.services.len()).last(), Some(Step::Wait(time, _)) if time.mean_ns() >= 10e9)
            && self.slo.of_workload(workload).latency.is_empty()
    }

    /// The text from which it was read, with its sets. It lacks what a program has changed in the model since.
    pub fn sources(&self) -> Option<&Sources> {
        self.written.sources.as_deref()
    }
}
