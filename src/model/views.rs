//! What only the other crates of stormglass need. It may change in any release.

use crate::types::{Model, PolicyId, ServiceId, StepOptions, TransactionKeys};
use clock::Duration;
use policy::Outcome;
use policy::config::PolicyConfig;

pub use crate::language::doubts::{INCOMPLETE, OPEN_QUESTION, incomplete};
pub use crate::language::experiment::scenario::{SCENARIO, model_of_cell, split_scenario};
pub use crate::language::policies::effective::{effective_layers, layers_in};
pub use crate::language::policies::element::CANCELS;
pub use crate::language::schema::definitions;
pub use crate::language::services::balancer::BALANCER_SETTINGS;
pub use crate::language::settings::{Key, STEP, effective_value, forms, keys_within, word};
pub use crate::language::shape::LIMIT;
pub use crate::language::template::{has_section, valid_scenarios};
pub use crate::lint::{
    Conflict, conflicts, is_about_preset, is_advisory, offered, pool_conflicts,
    warning_in_scenarios,
};
pub use crate::syntax::set::ModelPath;
pub use crate::types::actions::{
    Action, actions, actions_in_any_version, handler_actions, has_action,
};
pub use crate::types::balancer_options::{
    BalancerOptions, BalancerPreset, ConnectsTo, GrpcChannel, Keepalive,
};
pub use crate::types::calls::{
    CallKind, CallSite, Caller, call_sites, calls_behind, consumers_of, participant_calls,
    written_calls,
};
pub use crate::types::holding::with_wider_holds;
pub use crate::types::mean_time::{far_above, mean_time_ns};
pub use crate::types::pushes::PushPlan;
pub use crate::types::queue_settings::{
    Acks, BatchingProducer, Fetching, Partitioner, PollLoop, QueueSettings, Replicas,
    queue_settings,
};
pub use crate::types::reconciler::instance_sets;
pub use crate::types::reconciler::{
    DeploymentOptions, Disruption, DisruptionBudget, ReconcilerSettings, StrategyOptions,
    deployment_options, disruption, disruptions_of, equal_versions, fault_label, is_never_ready,
    is_reconciled, keeps_identity, keeps_identity_from, reconciler_settings,
};
pub use crate::types::registries::{
    ConsulCheck, Datacenter, DiscoveryPreset, Eureka, SessionLock, balancer_cache,
    discovery_preset, eureka, infrastructure, is_consul_server, phantom_clients,
};
pub use crate::types::role::Role;
pub use crate::types::state::{EndpointKind, endpoint_kind, is_stateful, price_of};
pub use crate::types::timeline::{
    Event, EventId, fault_events, has_faults, timeline, without_faults,
};

/// The settings of a `transaction` step that [`Transaction`](crate::Transaction) has no field for.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct TransactionOptions {
    /// Whether two-phase commit works, prepares and commits at one participant after the other.
    pub is_xa: bool,
    /// `on_conflict: race`: keys are locked as PostgreSQL locks rows.
    pub has_row_locks: bool,
    /// TCC with `fence: false`: a try still reserves after its cancel.
    pub lacks_fence: bool,
    /// Only for `xa`.
    pub recovery: Option<RecoveryJob>,
    /// By participant: the keys that it has instead of those of the transaction.
    pub keys: Vec<Option<TransactionKeys>>,
    /// By participant: the policy with which its work is called.
    pub policies: Vec<Option<PolicyId>>,
}

/// A periodic job that ends prepared transactions from the coordinator's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RecoveryJob {
    /// The time between two runs; above 0.
    pub every: Duration,
    /// It leaves transactions alone that were prepared less long ago.
    pub older_than: Duration,
}

/// The tool that watches a primary and promotes its standby.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailoverAgent {
    /// An agent beside each server; that of the primary holds a lease.
    Patroni {
        /// The length of the lease; above `loop_wait`.
        ttl: Duration,
        /// The time between two checks of the server, each of which renews the lease.
        loop_wait: Duration,
        /// How long an agent tries to renew the lease before it demotes its server.
        retry_timeout: Duration,
        /// How long a crashed primary may take to restart in place.
        primary_start_timeout: Duration,
    },
    /// Redis Sentinels.
    Sentinel {
        /// How long a ping may stay unanswered.
        down_after: Duration,
    },
    /// The instances compete for a lock of Consul.
    Consul(SessionLock),
}

/// The options of a step, if it is a transaction.
pub fn transaction_options(step: &StepOptions) -> Option<&TransactionOptions> {
    step.transaction.as_ref()
}

/// The agent of a service with a standby. [`Standby::promotion`](crate::Standby::promotion) is then only an estimate.
pub fn failover_agent(model: &Model, service: ServiceId) -> Option<FailoverAgent> {
    model.service_options(service).failover_agent
}

/// The service whose instances are the etcd members or the Sentinels of an agent, if the model names one.
pub fn failover_voters(model: &Model, service: ServiceId) -> Option<ServiceId> {
    model.service_options(service).failover_voters
}

/// How long an acknowledged write takes to reach the standbys of a service, if the model says.
pub fn standby_lag(model: &Model, service: ServiceId) -> Option<Duration> {
    model.service_options(service).standby_lag
}

/// The numbers of the faults that kill a primary's server, and leave its agent running.
pub fn server_crashes(model: &Model) -> &[usize] {
    &model.options.server_crashes
}

/// The further settings of the `balancer` of a service.
pub fn balancer_options(model: &Model, service: ServiceId) -> &BalancerOptions {
    &model.service_options(service).balancer
}

/// Whether the handlers of a service fail with the outcome of a failed call, rather than with an error.
pub fn passes_on_failures(model: &Model, service: ServiceId) -> bool {
    model.service_options(service).passes_on_failures
}

/// How requests fail that the `errors` fault with this number hits.
pub fn error_outcome(model: &Model, fault: usize) -> Outcome {
    let stated = model.options.error_outcomes.get(&fault);
    stated.copied().unwrap_or(Outcome::Error)
}

/// For how long TCP resends what the fault with this number loses; none without `retransmit`.
pub fn tcp_timeout(model: &Model, fault: usize) -> Option<Duration> {
    model.options.tcp_timeouts.get(&fault).copied()
}

/// Whether the instances of a service stay on a node that is lost: `reschedule: never`.
pub fn stays_on_node(model: &Model, service: ServiceId) -> bool {
    model.reschedule(service) == crate::types::Reschedule::Never
}

/// The text from which a model was read, with its sets. It lacks what a program has changed in the model since.
pub fn sources(model: &Model) -> Option<&crate::Sources> {
    model.options.origin.0.as_deref()
}

/// Whether the `fallback` of a policy makes a call whose response is not degraded.
pub fn has_failover(model: &Model, policy: &PolicyConfig) -> bool {
    model
        .fallback_call(policy)
        .is_some_and(|call| !call.is_degraded)
}
