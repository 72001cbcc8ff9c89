//! Settings that are kept in side tables, and not in the types that they belong to.
//!
//! Programs may name every field of a struct such as [`Service`], and would not compile if it got
//! another one. So all further settings are *options*, which methods of [`Model`] return.

use super::reconciler::{DeploymentOptions, Disruption, ReconcilerSettings};
use super::{
    Distribution, Extension, MessageQueue, Model, Place, Policy, PolicyId, Pool, QueueId, Service,
    ServiceId, Step, Target,
};
use crate::{BalancerOptions, DiscoveryPreset, EndpointKind, FailoverAgent, TransactionOptions};
use clock::Duration;
use policy::config::{CustomConfig, PolicyConfig};
use policy::custom::balancer::CustomBalancerConfig;
use std::collections::{BTreeMap, BTreeSet};

/// The options of a model.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ModelOptions {
    /// By service.
    pub(crate) services: Vec<ServiceOptions>,
    /// By service, where it has a custom balancer.
    pub(crate) custom_balancers: BTreeMap<ServiceId, CustomBalancerConfig>,
    /// By revision.
    pub(crate) revisions: Vec<ServiceOptions>,
    /// By deployment.
    pub(crate) deployments: Vec<DeploymentOptions>,
    pub(crate) pushes: super::pushes::PushOptions,
    /// The `stop` and `drain` faults, by their numbers.
    pub(crate) disruptions: BTreeMap<usize, Disruption>,
    /// The calls of fallbacks, each once, by their numbers in policies.
    pub(crate) fallback_calls: Vec<FallbackCall>,
    pub(crate) variables: Vec<super::Variable>,
    /// By the name of a queue.
    pub(crate) queues: BTreeMap<String, QueueOptions>,
    /// `autoscale.poll_every`.
    pub(crate) zero_polls: BTreeMap<ServiceId, Duration>,
    /// The metrics of autoscalers that have `only_waiting`.
    pub(crate) only_waiting: BTreeSet<(ServiceId, QueueId)>,
    /// The faults that have `only_server`.
    pub(crate) server_crashes: Vec<usize>,
    /// The `with` of `errors` faults, by their numbers.
    pub(crate) error_outcomes: BTreeMap<usize, policy::Outcome>,
    /// When TCP gives up during the faults that have `retransmit`, by their numbers.
    pub(crate) tcp_timeouts: BTreeMap<usize, Duration>,
    pub(crate) events: super::timeline::WrittenEvents,
    pub(crate) origin: Origin,
}

/// The call that a `fallback` makes.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct FallbackCall {
    pub(crate) target: Target,
    pub(crate) policy: Option<PolicyId>,
    pub(crate) is_degraded: bool,
}

/// The text from which a model was read. Models are equal however they were written.
#[derive(Clone, Default)]
pub(crate) struct Origin(pub(crate) Option<std::sync::Arc<crate::syntax::sources::Sources>>);

impl PartialEq for Origin {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl std::fmt::Debug for Origin {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Origin")
    }
}

/// The options of a service, in one version and configuration.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct ServiceOptions {
    /// What an instance costs. It changes no run.
    pub(crate) price: Option<f64>,
    /// By endpoint, and then for the startup: the options of each `cache` and `transaction` step, in the order of
    /// [`Step::walk`].
    pub steps: Vec<Vec<StepOptions>>,
    /// By layer of `admission`: the tokens that a request takes, as in [`Model::mean_cost`].
    pub costs: Vec<Option<u32>>,
    /// Whether callers close their connections to an instance at which a request has timed out.
    pub closes_on_timeout: bool,
    /// The instances that make up the first level of its `priority` balancer; `None`: those in the caller's zone.
    pub primaries: Option<u32>,
    /// The time after which an instance that is still starting is killed, and starts again.
    pub startup_timeout: Option<Duration>,
    /// The least and the most requests after which an instance restarts.
    pub recycle: Option<(u32, u32)>,
    /// How it treats the connections that pools open to it.
    pub connections: Option<ConnectionRules>,
    /// The share of its memory from which work slows down, and the factor that this reaches at the limit.
    pub memory_pressure: Option<(f64, f64)>,
    /// The requests that it refuses before its `admission`.
    pub refuse: Option<Refuse>,
    /// The `custom` layer of its `admission`, which is asked before the others.
    pub custom_admission: Option<CustomConfig>,
    /// The places whose instances callers leave out.
    pub drained: Vec<Place>,
    /// The endpoints that each instance runs by itself, and their intervals.
    pub periodic: Vec<(usize, Duration)>,
    /// How an instance gets its workers, if it does not have all from its start.
    pub worker_growth: Option<WorkerGrowth>,
    pub(crate) discovery_preset: Option<DiscoveryPreset>,
    pub(crate) is_consul_server: bool,
    pub(crate) failover_agent: Option<FailoverAgent>,
    pub(crate) failover_voters: Option<ServiceId>,
    pub(crate) standby_lag: Option<Duration>,
    /// As the model states it.
    pub(crate) is_stateful: Option<bool>,
    /// The endpoints whose kind the model states.
    pub(crate) endpoint_kinds: Vec<(usize, EndpointKind)>,
    pub(crate) balancer: BalancerOptions,
    pub(crate) passes_on_failures: bool,
    pub(crate) reconciler: ReconcilerSettings,
    /// By pool.
    pub(crate) pools: Vec<PoolOptions>,
    /// As `steps`, for the steps that can have an extension.
    pub(crate) extensions: Vec<Vec<Option<Extension>>>,
}

/// The requests that an instance refuses outright.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Refuse {
    /// Only those of these workloads; all if it is empty.
    pub workloads: Vec<usize>,
    /// Only when more requests than this wait; `None`: always.
    pub queue_length: Option<u32>,
    /// Only when it also holds more requests than this.
    pub concurrency: Option<u32>,
    /// How long it goes on after that.
    pub recover_after: Duration,
}

/// How an instance adds and removes workers, up to [`Service::workers`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct WorkerGrowth {
    /// The workers that it starts with, and always keeps.
    pub min: u32,
    /// It adds one at this interval while requests wait.
    pub interval: Duration,
    /// It removes idle ones once no request has waited for this time.
    pub idle_timeout: Option<Duration>,
}

/// The options of a message queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct QueueOptions {
    /// Whether a poison message crashes the instance that handles it.
    pub poison_crashes: bool,
    /// Whether all deliveries of a message draw the same random values.
    pub same_draws: bool,
    /// When its messages are dropped, from the start of the run.
    pub purge_at: Option<Duration>,
    pub(crate) settings: super::queue_settings::QueueSettings,
    pub(crate) poll_every: Option<Duration>,
}

/// The options of a pool.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct PoolOptions {
    /// Whether all instances of the service use one pool.
    pub is_shared: bool,
    /// The service at the other end of its connections.
    pub to: Option<ServiceId>,
    /// The connections that it opens at its start, and keeps open.
    pub min_size: u32,
    /// The time after which it closes any further connection that is idle.
    pub idle_timeout: Option<Duration>,
    pub(crate) held_per: super::holding::HeldPer,
}

/// How a service treats the connections that pools open to it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct ConnectionRules {
    /// The most that may be open.
    pub max: Option<u32>,
    /// The time after which it closes one that is idle.
    pub idle_timeout: Option<Duration>,
    /// The time until the pool knows of that; `None`: never.
    pub noticed_after: Option<Duration>,
    /// How long one that a pool has closed still counts for `max`.
    pub time_wait: Duration,
}

/// The options of a `cache` or a `transaction` step.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct StepOptions {
    /// Cache: the lifetime of each entry, if it is drawn. [`Cache::ttl`](super::Cache::ttl) is then its typical value.
    pub ttl: Option<Distribution>,
    /// Cache: what it holds when the run begins.
    pub starts: CacheStart,
    /// Cache: whether all instances use one, which outlives them.
    pub is_shared: bool,
    /// Cache: when it is emptied, from the start of the run.
    pub flush_at: Option<Duration>,
    /// Saga: how often the undo of a step may fail before the step is left as it is; `None`: without limit.
    pub undo_attempts: Option<u32>,
    pub(crate) transaction: Option<TransactionOptions>,
}

/// What a cache holds when the run begins.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub enum CacheStart {
    /// Nothing.
    #[default]
    Empty,
    /// The hottest keys that fit, all stored just now.
    Full,
    /// The same keys, each at a random point of its lifetime.
    Aged,
}

static NO_OPTIONS: ServiceOptions = ServiceOptions {
    steps: Vec::new(),
    costs: Vec::new(),
    closes_on_timeout: false,
    primaries: None,
    startup_timeout: None,
    recycle: None,
    periodic: Vec::new(),
    memory_pressure: None,
    refuse: None,
    custom_admission: None,
    worker_growth: None,
    drained: Vec::new(),
    connections: None,
    discovery_preset: None,
    is_consul_server: false,
    failover_agent: None,
    failover_voters: None,
    standby_lag: None,
    is_stateful: None,
    price: None,
    endpoint_kinds: Vec::new(),
    balancer: BalancerOptions {
        preset: None,
        weights: Vec::new(),
    },
    passes_on_failures: false,
    reconciler: ReconcilerSettings::NONE,
    pools: Vec::new(),
    extensions: Vec::new(),
};

impl Model {
    /// The options of a service.
    pub fn service_options(&self, service: ServiceId) -> &ServiceOptions {
        self.options.services.get(service).unwrap_or(&NO_OPTIONS)
    }

    /// The options of a service in all of its versions and configurations.
    pub fn all_options(&self, service: ServiceId) -> impl Iterator<Item = &ServiceOptions> {
        let revisions = self.revisions.iter().zip(&self.options.revisions);
        let own = revisions
            .filter(move |(it, _)| it.service == service)
            .map(|(_, options)| options);
        own.chain([self.service_options(service)])
    }

    /// Whether instances of a service are ever `drained`.
    pub fn is_drained(&self, service: ServiceId) -> bool {
        self.all_options(service).any(|it| !it.drained.is_empty())
    }

    /// The options of a pool of a service.
    pub fn pool_options(&self, service: ServiceId, pool: &Pool) -> PoolOptions {
        let mut all = self.services[service]
            .pools
            .iter()
            .zip(&self.service_options(service).pools);
        all.find(|(it, _)| it.name == pool.name)
            .map_or_else(PoolOptions::default, |(_, options)| *options)
    }

    /// Whether the instances of a service can restart without a fault or a deployment.
    pub fn may_restart(&self, number: ServiceId) -> bool {
        let options = self.service_options(number);
        self.services[number].liveness.is_some()
            || self.may_crash(number)
            || options.startup_timeout.is_some()
            || options.recycle.is_some()
    }

    /// Whether the requests or messages of a service can crash its instances.
    pub fn may_crash(&self, number: ServiceId) -> bool {
        let is_poisoned = |it: &MessageQueue| {
            self.queue_options(it).poison_crashes
                && it.consumers.iter().any(|it| it.service == number)
        };
        self.may_lack_memory(number)
            || self.has_extension(number, |it| *it == Extension::Crash)
            || self.queues.iter().any(is_poisoned)
    }

    /// Whether a service has a memory limit, and requests that take memory.
    pub fn may_lack_memory(&self, number: ServiceId) -> bool {
        let memory = self.services[number].memory;
        memory.is_some_and(|it| {
            it.per_request > 0 || self.has_extension(number, Extension::takes_memory)
        })
    }

    /// The options of a message queue.
    pub fn queue_options(&self, queue: &MessageQueue) -> QueueOptions {
        self.options
            .queues
            .get(&queue.name)
            .copied()
            .unwrap_or_default()
    }

    /// The options of the service in one of the [`revisions`](Self::revisions).
    pub fn revision_options(&self, revision: usize) -> &ServiceOptions {
        self.options.revisions.get(revision).unwrap_or(&NO_OPTIONS)
    }

    /// The custom balancer of a service, which takes the place of its `balancer`.
    pub fn custom_balancer(&self, service: ServiceId) -> Option<&CustomBalancerConfig> {
        self.options.custom_balancers.get(&service)
    }

    /// The mean number of tokens that a request takes at a rate limit. Its `cost` is an index into
    /// [`policy_spans`](Self::policy_spans), where a nanosecond stands for a token.
    pub fn mean_cost(&self, cost: Option<u32>) -> f64 {
        cost.map_or(1.0, |at| self.policy_spans[at as usize].mean_ns())
    }

    /// The same for a layer of the `admission` of a service.
    pub fn mean_admission_cost(&self, service: ServiceId, layer: usize) -> f64 {
        self.mean_cost(
            self.service_options(service)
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
            while let Some(Step::Hold { steps, .. }) = last {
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
        matches!(way.take(self.services.len()).last(), Some(Step::Wait(time)) if time.mean_ns() >= 10e9)
            && self.slo.of_workload(workload).latency.is_empty()
    }

    /// A call, and then the calls that fallbacks make while all before have failed. No endpoint is called twice.
    pub fn with_fallbacks(
        &self,
        target: Target,
        policy: Option<PolicyId>,
    ) -> Vec<(Target, Option<PolicyId>)> {
        self.with_fallbacks_of(&self.policies, target, policy)
    }

    /// The same for all calls in the endpoints of a service, in the order of the file.
    pub fn calls_of(&self, service: &Service) -> Vec<(Target, Option<PolicyId>)> {
        let mut calls = Vec::new();
        for endpoint in &service.endpoints {
            Step::walk(&endpoint.steps, &mut |step| {
                if let Step::Call { target, policy, .. } = step {
                    calls.extend(self.with_fallbacks(*target, *policy));
                }
            });
        }
        calls
    }

    /// The same for all workloads and then all services, each call with the name of its caller.
    pub fn calls(&self) -> impl Iterator<Item = (&str, Target, Option<PolicyId>)> {
        let workloads = self
            .workloads
            .iter()
            .map(|it| (&*it.name, self.with_fallbacks(it.target, it.policy)));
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

    /// As [`with_fallbacks`](Self::with_fallbacks), under other policies, such as those of a revision.
    pub fn with_fallbacks_of(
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
        self.options.fallback_calls.get(number as usize)
    }
}
