//! Autoscaling.

use super::{Distribution, QueueId, Service, Threading};
use clock::Duration;
use policy::config::Discipline;

/// How the number of instances follows the load.
#[derive(Clone, PartialEq, Debug)]
pub struct Autoscale {
    /// At most the service's `instances`. With 0, requests wait while there is no instance.
    pub min: u32,
    /// At least the service's `instances`.
    pub max: u32,
    /// Whether the run starts without an instance; only if `min` is 0.
    pub starts_at_zero: bool,
    /// If `min` is 0: the time without requests and messages after which all instances stop.
    pub idle: Duration,
    /// The time between two checks whether it scales to or from zero; `None`: each evaluation checks that.
    pub zero_interval: Option<Duration>,
    /// The nodes for added instances; `None`: there is always room.
    pub nodes: Option<NodeSupply>,
    /// The one that needs the most instances decides. Without any, only pushes change the number.
    pub metrics: Vec<ScaleTarget>,
    /// The time between two evaluations; above 0.
    pub interval: Duration,
    /// Without a behavior, the number of instances follows the highest one that an evaluation during this time
    /// desired.
    pub cooldown: Duration,
    /// How fast the number may change.
    pub behavior: Option<ScaleBehavior>,
    /// The relative distance above the target of a metric that changes nothing, 0..=1.
    pub tolerance_up: f64,
    /// The same below the target.
    pub tolerance_down: f64,
}

impl Service {
    /// Whether it scales from zero by its requests in flight, as on Knative.
    pub fn is_serverless(&self) -> bool {
        let follows = |it: &ScaleTarget| it.metric == ScaleMetric::Concurrency;
        (self.autoscale.as_ref()).is_some_and(|it| {
            it.min == 0 && !it.metrics.is_empty() && it.metrics.iter().all(follows)
        })
    }

    /// The most requests that an instance of a serverless service is sent at a time, while further ones wait for any
    /// instance. `None` if it has to see each request at once, to decide whether to reject it.
    pub fn request_slots(&self) -> Option<u32> {
        let rejects_nothing = self.queue_capacity.is_none()
            && !matches!(self.server.discipline, Discipline::Codel(_))
            && self.admission.layers.is_empty()
            && self.admission.pacing.is_empty()
            && self.admission.degrade.is_none();
        let takes_any_instance =
            self.balancing.connections.is_none() && self.balancing.shard_size.is_none();
        let holds_workers = self.threading == Threading::Blocking;
        (self.is_serverless() && rejects_nothing && takes_any_instance && holds_workers)
            .then_some(self.workers)
    }
}

/// The room for instances, and the time to get more.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeSupply {
    /// The number of instances that fit on the nodes that are always there.
    pub room: u32,
    /// How long each further instance waits for a node before it starts.
    pub startup: Distribution,
}

/// A metric of an autoscaler, and its target.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ScaleTarget {
    /// The metric.
    pub metric: ScaleMetric,
    /// A ratio, or a number per instance; above 0.
    pub target: f64,
    /// What an instance without metrics counts as when the service is to shrink; at least the `target`.
    pub when_missing: f64,
    /// For a backlog: whether the messages that are at consumers are left out.
    pub counts_only_waiting: bool,
}

/// The metric of an autoscaler.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScaleMetric {
    /// Busy workers ÷ workers; with shared cores, busy cores ÷ cores: the mean since the last evaluation, over all
    /// ready instances.
    Utilization,
    /// Waiting requests per instance, likewise.
    QueueLength,
    /// Requests in flight per instance, including those that wait for the first instance.
    Concurrency,
    /// Messages in a queue, waiting, at consumers or not committed, per instance.
    Backlog(QueueId),
}

/// How fast the number of instances may change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScaleBehavior {
    /// Rules for more instances.
    pub up: ScaleRules,
    /// Rules for fewer instances.
    pub down: ScaleRules,
}

/// The rules for one direction.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScaleRules {
    /// Instances are added up to the lowest, and removed down to the highest number that was desired during this
    /// time.
    pub stabilization: Duration,
    /// At least one.
    pub policies: Vec<ScalePolicy>,
    /// Which of the policies applies.
    pub select: ScaleSelect,
}

/// The largest change within a period.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ScalePolicy {
    /// The change.
    pub change: ScaleChange,
    /// Above 0.
    pub period: Duration,
}

/// A change of the number of instances.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScaleChange {
    /// So many instances.
    Instances(u32),
    /// So many per cent of those at the start of the period.
    Percent(u32),
}

/// Which of several policies applies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScaleSelect {
    /// The one that allows the largest change.
    Max,
    /// The one that allows the smallest change.
    Min,
    /// None: there is no scaling in this direction.
    Disabled,
}
