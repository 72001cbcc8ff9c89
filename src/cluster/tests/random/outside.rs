//! What is outside of the network by design. All other knowledge travels as a message.
//!
//! docs/how-it-works.md has the same list, and the test of partitions takes its exceptions from here.

use model::{
    Discovery, DiscoveryPreset, FailoverAgent, Model, ServiceId, Step, VariableScope,
    has_instance_turnover,
};

/// A part of the world that no network fault reaches.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outside {
    /// Kubernetes, autoscalers, deployments with their alerts, and the configuration centre.
    ControlPlane,
    /// The name servers.
    Dns,
    /// What the instances of a service have in common: stores, locks, offsets, and whatever is `shared`.
    SharedData,
    /// Brokers, voters and recovery jobs to which the model gives no instances.
    Unplaced,
    /// The way from an instance to its Consul agent, which is on the same machine.
    Agents,
}

impl Outside {
    /// In the order of the manual.
    pub(crate) const ALL: [Self; 5] = [
        Self::ControlPlane,
        Self::Dns,
        Self::SharedData,
        Self::Unplaced,
        Self::Agents,
    ];

    /// Its name in the manual.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::ControlPlane => "the control plane",
            Self::Dns => "DNS",
            Self::SharedData => "shared data",
            Self::Unplaced => "parts without instances",
            Self::Agents => "local agents",
        }
    }

    /// Whether it can tell others of instances of a service that are cut off. `is_split`: the rest of the service is not.
    pub(crate) fn reveals(self, model: &Model, service: ServiceId, is_split: bool) -> bool {
        match self {
            Self::ControlPlane => is_controlled(model, service),
            Self::Dns => has_name(model, service),
            Self::SharedData => {
                has_shared_variable(model)
                    || meets_shared_pool(model, service)
                    || is_split && shares_data(model, service)
            }
            Self::Unplaced => uses_unplaced(model, service),
            Self::Agents => {
                (0..model.services.len()).any(|it| agents_of(model, it) == Some(service))
            }
        }
    }
}

fn is_controlled(model: &Model, service: ServiceId) -> bool {
    let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
    let alerts = pushes.filter_map(|push| push.rollback.as_ref());
    let mut alerts = alerts.chain(model.deployments.iter().map(|it| &it.rollback));
    // Autoscalers also see the backlog of queues, and the calls that wait for an instance.
    let mut autoscalers = model.services.iter().filter_map(|it| it.autoscale.as_ref());
    let has_backlog = |scale: &model::Autoscale| {
        let mut metrics = scale.metrics.iter();
        metrics.any(|it| matches!(it.metric, model::ScaleMetric::Backlog(_)))
    };
    // The configuration centre drains a place once the instances have taken the last stage of a push.
    let is_drained_by_push = model.config.is_some() && model.is_ever_drained(service);
    matches!(model.services[service].discovery, Discovery::Kubernetes(_))
        || is_drained_by_push
        || has_instance_turnover(model, service)
        || model.has_limited_nodes()
        || alerts.any(|it| it.mode != model::RollbackMode::None)
        || autoscalers.any(|it| it.min == 0 || has_backlog(it))
}

fn has_name(model: &Model, service: ServiceId) -> bool {
    matches!(model.services[service].discovery, Discovery::Dns { .. })
        || model::eureka(model, service).is_some_and(|it| it.workloads_bypass)
}

fn has_shared_variable(model: &Model) -> bool {
    let mut variables = model.variables.iter();
    variables.any(|it| it.scope != VariableScope::Instance || it.follows.is_some())
}

/// The connections of a shared pool also count against the limit of its server, which other pools can see.
fn meets_shared_pool(model: &Model, service: ServiceId) -> bool {
    let mut shared = model.pools().filter(|(_, pool)| pool.is_shared);
    shared.any(|(owner, pool)| pool.to.is_some_and(|to| to == service || owner == service))
}

fn agents_of(model: &Model, service: ServiceId) -> Option<ServiceId> {
    match (
        model.services[service].discovery_preset,
        model.services[service].failover_agent(),
    ) {
        (Some(DiscoveryPreset::Consul(datacenter, _)), _) => datacenter.agents,
        (_, Some(FailoverAgent::Consul(lock))) => lock.datacenter.agents,
        _ => None,
    }
}

fn shares_data(model: &Model, service: ServiceId) -> bool {
    let is_shared = |step: &Step| match step {
        Step::Write { .. } => true,
        Step::Cache(cache) => cache.is_shared,
        Step::Hold { pool, .. } => model.services[service].pools[*pool].is_shared,
        _ => false,
    };
    let takes_part = |step: &Step| matches!(step, Step::Transaction(transaction) if transaction.participants.iter().any(|it| it.work.service == service));
    let remembers = |queue: &model::MessageQueue| {
        (queue.polls || !queue.deduplicate_for.is_zero())
            && queue.consumers.iter().any(|it| it.service == service)
    };
    model.has_step(service, is_shared)
        || model.services[service].standby.is_some()
        || (0..model.services.len()).any(|other| model.has_step(other, takes_part))
        || model.queues.iter().any(remembers)
}

fn uses_unplaced(model: &Model, service: ServiceId) -> bool {
    let uses_ideal = |step: &Step| match step {
        Step::Publish(queue) => model.queues[*queue].broker.is_none(),
        Step::Transaction(transaction) => matches!(
            transaction.protocol,
            model::TransactionProtocol::Xa { recovery: Some(_) }
        ),
        _ => false,
    };
    let meets_ideal_broker = |queue: &model::MessageQueue| match queue.broker {
        None => queue.consumers.iter().any(|it| it.service == service),
        Some(broker) => {
            let target = queue.dead_letter.map(|target| &model.queues[target]);
            broker == service && target.is_some_and(|it| it.broker.is_none())
        }
    };
    let has_ideal_voters = match model.services[service].failover_agent() {
        Some(FailoverAgent::Consul(_)) => false,
        Some(_) => model.services[service].failover_voters().is_none(),
        None => model.services[service].standby.is_some(),
    };
    model.has_step(service, uses_ideal)
        || model.queues.iter().any(meets_ideal_broker)
        || has_ideal_voters
}
