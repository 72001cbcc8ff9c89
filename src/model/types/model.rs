//! The whole model.

use super::reconciler::{Disruption, disruptions_of, keeps_identity};
use super::{
    ConfigCentre, Deployment, Distribution, Fault, Machines, MessageQueue, ModelOptions, Network,
    Orders, Policy, PolicyId, Pool, Revision, Run, Service, ServiceId, Slo, Store, Target,
    Workload, Zone,
};
use crate::syntax::sources::Sources;
use policy::config::LayerConfig;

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
    /// The size of nodes, and what instances request of them.
    pub machines: Machines,
    /// Latency and loss of messages.
    pub network: Network,
    /// In the order of the file.
    pub policies: Vec<Policy>,
    /// Distributions that policies draw from ([`policy::config::Span::Sampled`] counts here).
    pub policy_spans: Vec<Distribution>,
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
    /// Further settings.
    pub options: ModelOptions,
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
        let sets = super::reconciler::instance_sets(self, service, clock::Instant::NEVER)
            + u32::from(is_evicted);
        self.services[service].max_instances().saturating_mul(sets)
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
}
