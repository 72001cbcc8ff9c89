//! Services and their instances.

use super::{
    Autoscale, Discovery, Distribution, Endpoint, Placement, Probe, Replication, Standby, Step,
};
use clock::Duration;
use policy::config::{
    AdmissionConfig, BalancerConfig, ConnectionConfig, DegradeConfig, Discipline, LayerConfig,
    OutlierConfig, PolicyConfig, PriorityLevels, Role,
};

/// A service: instances that serve endpoints.
#[derive(Clone, PartialEq, Debug)]
pub struct Service {
    /// The name in the model.
    pub name: String,
    /// At least 1, also if it starts without any: see [`Self::initial_instances`].
    pub instances: u32,
    /// The zones of the instances.
    pub placement: Placement,
    /// The number of requests that one instance serves at a time, at least 1.
    pub workers: u32,
    /// Whether a request holds its worker while it waits for calls.
    pub threading: Threading,
    /// How requests share the workers.
    pub scheduling: Scheduling,
    /// Limits the core time of each period; `None`: requests share the cores at every moment.
    pub quota: Option<Quota>,
    /// How many requests may wait at one instance; `None`: unlimited.
    pub queue_capacity: Option<u32>,
    /// The order in which they are served.
    pub discipline: Discipline,
    /// What happens to a request whose caller has given up.
    pub abandoned: Abandoned,
    /// How callers choose an instance.
    pub balancer: BalancerConfig,
    /// The connections for which they choose it; `None`: they choose one for each request.
    pub connections: Option<ConnectionConfig>,
    /// When callers replace these connections.
    pub reconnect: Reconnect,
    /// How callers prefer their own zone; `None`: as `balancer` does.
    pub priority: Option<PriorityLevels>,
    /// How long they send fewer requests to an instance of which they have just learned; `None`: not at all.
    pub slow_start: Option<Duration>,
    /// The maximum number of requests that a caller has at one instance before it passes over that instance; `None`: no
    /// limit.
    pub max_per_instance: Option<u32>,
    /// When callers stop using a failing instance for a while; `None`: never.
    pub outlier_ejection: Option<OutlierConfig>,
    /// The limits that a request must pass before it is queued.
    pub admission: AdmissionConfig,
    /// When an overloaded instance skips its optional calls; `None`: never.
    pub degrade: Option<DegradeConfig>,
    /// The time from the start of an instance until it is ready.
    pub startup: Distribution,
    /// What it does then before it is ready; `None`: nothing.
    pub startup_steps: Option<StartupSteps>,
    /// How much longer work takes at an instance that has just started; `None`: no longer.
    pub warm_up: Option<WarmUp>,
    /// The probes that restart an instance which fails them; `None`: there are none.
    pub liveness: Option<Probe>,
    /// How an instance stops.
    pub shutdown: Shutdown,
    /// How callers learn which instances are available.
    pub discovery: Discovery,
    /// How the instances replicate one log; `None`: they are independent.
    pub replication: Option<Replication>,
    /// How a standby replaces the primary; `None`: there is no primary. Never together with `replication`.
    pub standby: Option<Standby>,
    /// The memory of an instance; `None`: it never runs out.
    pub memory: Option<Memory>,
    /// How the number of instances follows the load; `None`: it is always `instances`, else only at the start.
    pub autoscale: Option<Autoscale>,
    /// How much requests slow each other down while an instance computes for them; `None`: not at all.
    pub contention: Option<Contention>,
    /// The pools of connections of an instance.
    pub pools: Vec<Pool>,
    /// At least one.
    pub endpoints: Vec<Endpoint>,
    /// Whether tenants take turns in the queue. `discipline` is then FIFO, and `queue_capacity` counts for each tenant.
    pub is_fair: bool,
    /// The number of instances that each tenant may use, among which `balancer` chooses; `None`: all.
    pub shard_size: Option<u32>,
    /// How workers compute for several requests at once; `None`: they do not. With it, `threading` is async,
    /// `scheduling` is FCFS, and there is no `contention`.
    pub batching: Option<Batching>,
    /// By layer of `admission`: how long a request may wait for its turn at a rate limit; empty if none may.
    pub pacing: Vec<Duration>,
}

/// A worker does the `compute` steps of several requests at once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Batching {
    /// The most requests in a batch, at least 1.
    pub max_size: u32,
    /// How long the oldest request waits for a batch to fill.
    pub max_wait: Duration,
    /// What each request adds to the time of the step.
    pub per_item: Duration,
}

impl Service {
    /// The number of requests for which an instance can compute at the same time.
    pub fn at_once(&self) -> u32 {
        let each = self.batching.map_or(1, |batching| batching.max_size);
        self.workers.saturating_mul(each)
    }

    /// The nanoseconds of a worker that a request needs if its steps compute for so many, and batches are full.
    pub(crate) fn least_work(&self, compute: f64) -> f64 {
        self.batching.map_or(compute, |batching| {
            compute / f64::from(batching.max_size) + batching.per_item.as_nanos() as f64
        })
    }

    /// How many cores' work an instance can do in the long run: its workers, or the cores that they share where
    /// those are fewer.
    pub fn cores(&self) -> f64 {
        let workers = f64::from(self.workers);
        match self.scheduling {
            Scheduling::Fcfs => workers,
            Scheduling::ProcessorSharing { cores } => cores.min(workers),
        }
    }

    /// In how many parts busy cores are counted: thousandths where work shares a fraction of a core at every moment.
    pub fn core_parts(&self) -> u32 {
        match self.scheduling {
            Scheduling::ProcessorSharing { cores }
                if cores.fract() != 0.0 && self.quota.is_none() =>
            {
                1_000
            }
            _ => 1,
        }
    }

    /// Whether a condition holds for any step of its endpoints.
    pub(crate) fn has_step(&self, is: impl Fn(&Step) -> bool) -> bool {
        let mut endpoints = self.endpoints.iter();
        endpoints.any(|endpoint| Step::any(&endpoint.steps, &is))
    }

    /// The largest number of instances: `instances`, or the maximum of the autoscaler.
    pub fn max_instances(&self) -> u32 {
        let most = self.autoscale.as_ref().map_or(0, |scale| scale.max);
        most.max(self.instances)
    }

    /// The largest number of instances that serve requests at a time: a standby serves none.
    pub fn max_serving(&self) -> u32 {
        if self.standby.is_some() {
            1
        } else {
            self.max_instances()
        }
    }

    /// The number of instances at the start of the run.
    pub fn initial_instances(&self) -> u32 {
        let is_at_zero = (self.autoscale.as_ref()).is_some_and(|scale| scale.starts_at_zero);
        if is_at_zero { 0 } else { self.instances }
    }

    /// Whether one instance leads: that of a replicated log, or a primary with standbys.
    pub fn has_leader(&self) -> bool {
        self.replication.is_some() || self.standby.is_some()
    }

    /// The number of requests that an instance can hold; one more gets it killed. `None`: any number.
    pub fn max_held(&self) -> Option<u64> {
        let memory = self.memory?;
        (memory.limit - memory.base).checked_div(memory.per_request)
    }
}

/// The memory of an instance, in bytes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Memory {
    /// An instance that needs more is killed; above 0, and at least `base` + `per_request`.
    pub limit: u64,
    /// What it needs without any request.
    pub base: u64,
    /// What it needs for each request that it holds, waiting or in progress.
    pub per_request: u64,
}

/// When callers replace their connections to a service, besides at the end of their lifetime.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Reconnect {
    /// The largest deviation from the lifetime, 0..=1; `None`: that of gRPC.
    pub jitter: Option<f64>,
    /// Whether they close those to an instance that has refused a write.
    pub on_read_only: bool,
}

/// A startup that runs steps, such as calls to other services.
#[derive(Clone, PartialEq, Debug)]
pub struct StartupSteps {
    /// All must succeed.
    pub steps: Vec<Step>,
    /// The pause before they begin again when one has failed; above 0.
    pub retry: Duration,
}

/// Cold code: work takes longer at first.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct WarmUp {
    /// The time from the start until work takes as long as ever; above 0.
    pub lasts: Duration,
    /// The factor at the start, at least 1; it falls evenly to 1.
    pub slow: f64,
}

/// Gunther's universal scalability law: the work of n requests at a time takes 1 + `alpha` (n − 1) + `beta` n (n − 1)
/// times as long as that of one alone.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Contention {
    /// The share of work that only one can do at a time, 0..=1.
    pub alpha: f64,
    /// The cost of coherence between each pair, 0..=1.
    pub beta: f64,
}

impl Contention {
    /// How many times as long work takes while this many requests compute.
    #[inline]
    pub fn slowdown(self, requests: f64) -> f64 {
        let others = (requests - 1.0).max(0.0);
        1.0 + self.alpha * others + self.beta * requests * others
    }

    /// The number of requests from which on more of them get less done; infinite without `beta`.
    pub fn peak(self) -> f64 {
        ((1.0 - self.alpha) / self.beta).sqrt()
    }
}

/// A pool of connections, or of anything else that a handler holds for some of its steps. Each instance has its own.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Pool {
    /// The name in the model.
    pub name: String,
    /// The number of connections, at least 1.
    pub size: u32,
    /// How long a request waits for one before it fails; [`Duration::MAX`]: without limit.
    pub max_wait: Duration,
    /// Which waiting request gets a free one.
    pub order: PoolOrder,
}

/// Which of the requests that wait for a connection gets a free one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PoolOrder {
    /// The one that has waited longest.
    Fifo,
    /// Any of them; `max_wait` starts over for the others.
    Race,
}

/// How an instance stops when a deployment or an autoscaler removes it. Callers that can be notified learn of it
/// at once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Shutdown {
    /// How long it still accepts requests; below `grace`.
    pub pre_stop: Duration,
    /// The time from the stop signal until it is killed; unanswered requests are lost then.
    pub grace: Duration,
}

impl Default for Shutdown {
    /// It accepts no requests, and has Kubernetes' `terminationGracePeriodSeconds`.
    fn default() -> Self {
        Self {
            pre_stop: Duration::ZERO,
            grace: Duration::from_secs(30),
        }
    }
}

/// Whether a request holds its worker while it waits for calls.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Threading {
    /// It holds its worker until it is answered.
    #[default]
    Blocking,
    /// It holds a worker for `compute` only.
    Async,
}

/// How requests share the workers.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Scheduling {
    /// Each worker serves one request at a time, in the order of the queue.
    #[default]
    Fcfs,
    /// Up to `workers` requests share `cores` evenly, none faster than one core.
    ProcessorSharing {
        /// At least 0.001, in whole thousandths.
        cores: f64,
    },
}

/// A CPU quota: each period has core time of `cores` × `period`. Work stops when that is used up, and goes on with
/// the next period.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Quota {
    /// Above 0.
    pub period: Duration,
    /// The cores of the machine, at least the `cores` of the service; `None`: one for each worker.
    pub node_cores: Option<u32>,
}

/// What happens to a request whose caller has given up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Abandoned {
    /// It is still served, and costs capacity.
    #[default]
    Serve,
    /// It is dropped when it would leave the queue.
    DropQueued,
    /// It is removed from the queue, or stopped while it is being served.
    Cancel,
}

/// A named policy.
#[derive(Clone, PartialEq, Debug)]
pub struct Policy {
    /// The name in the model.
    pub name: String,
    /// Its layers.
    pub config: PolicyConfig,
}

impl Policy {
    /// The most attempts of one call: nested retries and hedges multiply.
    pub fn max_attempts(&self) -> u64 {
        let each = self.config.layers.iter().map(|layer| match layer {
            LayerConfig::Retry(retry) => retry.attempts,
            LayerConfig::Hedge(copies) => copies.attempts,
            LayerConfig::Custom(custom) if let Role::Retry(retry) = &custom.role => retry.attempts,
            _ => 1,
        });
        each.fold(1, |all, own| all.saturating_mul(own.into()))
    }
}
