//! Services and their instances.

use super::{
    Admission, Autoscale, Balancing, Discovery, DiscoveryPreset, Endpoint, HeldPer, Lifecycle,
    Placement, Replication, Requests, Reschedule, Scheduling, Server, ServiceId, Standby, Step,
};
use clock::Duration;
use policy::config::{LayerConfig, PolicyConfig, Role};

/// A service: instances that serve endpoints.
#[derive(Clone, PartialEq, Debug)]
pub struct Service {
    /// The name in the model.
    pub name: String,
    /// At least 1, also if it starts without any: see [`Self::initial_instances`].
    pub instances: u32,
    /// The zones of the instances.
    pub placement: Placement,
    /// The room that each instance takes on its node.
    pub requests: Requests,
    /// Where an instance may start if its node is lost.
    pub reschedule: Reschedule,
    /// The number of requests that one instance serves at a time, at least 1.
    pub workers: u32,
    /// Whether a request holds its worker while it waits for calls.
    pub threading: Threading,
    /// How many requests may wait at one instance; `None`: unlimited.
    pub queue_capacity: Option<u32>,
    /// How an instance serves requests.
    pub server: Server,
    /// How callers choose an instance.
    pub balancing: Balancing,
    /// What an instance does about overload.
    pub admission: Admission,
    /// How instances start and stop.
    pub lifecycle: Lifecycle,
    /// How callers learn which instances are available.
    pub discovery: Discovery,
    /// The software that does this, if the model names one.
    pub discovery_preset: Option<DiscoveryPreset>,
    /// How the instances replicate one log; `None`: they are independent.
    pub replication: Option<Replication>,
    /// How a standby replaces the primary; `None`: there is no primary. Never together with `replication`.
    pub standby: Option<Standby>,
    /// How the number of instances follows the load; `None`: it is always `instances`, else only at the start.
    pub autoscale: Option<Autoscale>,
    /// The pools of connections of an instance.
    pub pools: Vec<Pool>,
    /// At least one.
    pub endpoints: Vec<Endpoint>,
    /// The endpoints that each instance runs by itself.
    pub periodic: Vec<PeriodicJob>,
    /// Whether it holds data that a further instance would not have, if the model states that.
    pub is_stateful: Option<bool>,
    /// What an instance costs. It changes no run.
    pub price: Option<f64>,
}

/// An endpoint that each instance runs by itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PeriodicJob {
    /// Index into the endpoints of the service.
    pub endpoint: usize,
    /// The time between two runs; above 0.
    pub interval: Duration,
}

impl Service {
    /// The number of requests for which an instance can compute at the same time.
    pub fn max_computing(&self) -> u32 {
        let each = self.server.batching.map_or(1, |batching| batching.max_size);
        self.workers.saturating_mul(each)
    }

    /// The nanoseconds of a worker that a request needs if its steps compute for so many, and batches are full.
    pub(crate) fn least_work(&self, compute: f64) -> f64 {
        self.server.batching.map_or(compute, |batching| {
            compute / f64::from(batching.max_size) + batching.per_item.as_nanos() as f64
        })
    }

    /// How many cores' work an instance can do in the long run: its workers, or the cores that they share where
    /// those are fewer.
    pub fn cores(&self) -> f64 {
        let workers = f64::from(self.workers);
        match self.server.scheduling {
            Scheduling::Fcfs => workers,
            Scheduling::ProcessorSharing { cores } => cores.min(workers),
        }
    }

    /// In how many parts busy cores are counted: thousandths where work shares a fraction of a core at every moment.
    pub fn core_parts(&self) -> u32 {
        match self.server.scheduling {
            Scheduling::ProcessorSharing { cores }
                if cores.fract() != 0.0 && self.server.quota.is_none() =>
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

    /// The steps that an instance runs before it is ready.
    pub fn steps_at_startup(&self) -> &[Step] {
        self.lifecycle
            .startup_steps
            .as_ref()
            .map_or(&[], |startup| &startup.steps)
    }

    /// `instances`, or the maximum of the autoscaler. Rollouts and evictions may run more for a while.
    pub fn max_replicas(&self) -> u32 {
        let most = self.autoscale.as_ref().map_or(0, |scale| scale.max);
        most.max(self.instances)
    }

    /// The largest number of instances that serve requests at a time: a standby serves none.
    pub fn max_serving(&self) -> u32 {
        if self.standby.is_some() {
            1
        } else {
            self.max_replicas()
        }
    }

    /// The number of instances at the start of the run.
    pub fn initial_instances(&self) -> u32 {
        let is_at_zero = (self.autoscale.as_ref()).is_some_and(|scale| scale.starts_at_zero);
        if is_at_zero { 0 } else { self.instances }
    }

    /// The tool that promotes its standby, if it has both.
    pub fn failover_agent(&self) -> Option<super::FailoverAgent> {
        self.standby.as_ref()?.agent
    }

    /// The service whose instances vote for that agent.
    pub fn failover_voters(&self) -> Option<ServiceId> {
        self.standby.as_ref()?.voters
    }

    /// How long an acknowledged write takes to reach its standbys, if the model says.
    pub fn standby_lag(&self) -> Option<Duration> {
        self.standby.as_ref()?.lag
    }

    /// Whether its instances stay on a node that is lost.
    pub fn stays_on_node(&self) -> bool {
        self.reschedule == Reschedule::Never
    }

    /// Whether one instance leads: that of a replicated log, or a primary with standbys.
    pub fn has_leader(&self) -> bool {
        self.replication.is_some() || self.standby.is_some()
    }
}

/// A pool of connections, or of anything else that a handler holds for some of its steps.
#[derive(Clone, PartialEq, Debug)]
pub struct Pool {
    /// The name in the model.
    pub name: String,
    /// The number of connections, at least 1.
    pub size: u32,
    /// How long a request waits for one before it fails; [`Duration::MAX`]: without limit.
    pub max_wait: Duration,
    /// Which waiting request gets a free one.
    pub order: PoolOrder,
    /// Whether all instances of the service use one pool.
    pub is_shared: bool,
    /// The service at the other end of its connections.
    pub to: Option<ServiceId>,
    /// The connections that it opens at its start, and keeps open.
    pub min_size: u32,
    /// The time after which it closes any further connection that is idle.
    pub idle_timeout: Option<Duration>,
    /// The age at which it closes a connection that is idle, drawn for each; `None`: never.
    pub lifetime: Option<super::Distribution>,
    /// For how long a request keeps a connection.
    pub held_per: HeldPer,
}

/// Which of the requests that wait for a connection gets a free one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PoolOrder {
    /// The one that has waited longest.
    Fifo,
    /// Any of them.
    Race,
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

/// A named policy.
#[derive(Clone, PartialEq, Debug)]
pub struct Policy {
    /// The name in the model.
    pub name: String,
    /// Its layers.
    pub config: PolicyConfig,
}

impl Policy {
    /// The most attempts of one call to a service with so many instances: nested retries and hedges multiply.
    pub fn max_attempts(&self, instances: u32) -> u64 {
        let each = self.config.layers.iter().map(|layer| match layer {
            LayerConfig::Retry(retry) => retry.attempts_at(instances),
            LayerConfig::Hedge(copies) => copies.attempts,
            LayerConfig::Custom(custom) if let Role::Retry(retry) = &custom.role => retry.attempts,
            _ => 1,
        });
        each.fold(1, |all, own| all.saturating_mul(own.into()))
    }
}
