//! Deployments, rollbacks and autoscaling.

use super::{Distribution, QueueId, ServiceId};
use clock::{Duration, Instant};

/// A rollout of a new version of a service. The [`Revision`](super::Revision) of an instance follows from the
/// deployments of its service and from the configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Deployment {
    /// The service.
    pub service: ServiceId,
    /// The number of the version, counted for each service; 0 is the model's own. For a restart: the last version
    /// before it.
    pub version: u32,
    /// Whether instances only restart with the version that they have.
    pub restart: bool,
    /// When it begins.
    pub at: Instant,
    /// In which order instances are replaced.
    pub strategy: Strategy,
    /// How a bad version is detected and rolled back.
    pub rollback: Rollback,
    /// The time from its start until an operator rolls it back.
    pub rollback_after: Option<Duration>,
    /// Whether the instances of its version never finish starting.
    pub is_never_ready: bool,
}

/// In which order instances get a new version. An instance that is replaced stops as in a shutdown, so that its
/// requests are served, and the new one is ready after the service's `startup`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Strategy {
    /// All at the same time.
    AllAtOnce,
    /// A batch at a time.
    Rolling {
        /// The number of instances in a batch, at least 1.
        batch: u32,
        /// The pause after a batch is ready.
        pause: Duration,
        /// Whether batches begin with the last instance, and only while all are available.
        is_ordered: bool,
    },
    /// New instances start beside the old ones, which stop as the new ones are ready: Kubernetes' `RollingUpdate`.
    RollingUpdate {
        /// How many more instances there may be than without the update, rounded up.
        max_surge: Portion,
        /// How many fewer may be ready, rounded down; 1 if both are 0.
        max_unavailable: Portion,
        /// How long a new instance must have been ready before it counts.
        min_ready: Duration,
    },
    /// A few first, and the rest when these have run well for a while.
    Canary {
        /// The share of instances that go first, above 0, rounded up.
        share: f64,
        /// How long they are watched.
        watch: Duration,
        /// The share of calls that go to them; `None`: what the balancer gives them.
        traffic: Option<f64>,
    },
    /// New instances start beside the old ones, and all callers switch when all are ready. The old ones stay until the
    /// new version has proved itself.
    BlueGreen,
}

/// A number of instances, or a share of them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Portion {
    /// So many.
    Count(u32),
    /// 0..=1.
    Share(f64),
}

impl Portion {
    /// How many that is of `instances`, rounded up.
    pub fn rounded_up(self, instances: u32) -> u32 {
        // 7 % of 100 is seven, although the binary product is slightly more.
        self.of(instances, |exact| libm::ceil(exact - 1e-9))
    }

    /// The same, rounded down.
    pub fn rounded_down(self, instances: u32) -> u32 {
        self.of(instances, |exact| libm::floor(exact + 1e-9))
    }

    fn of(self, instances: u32, round: fn(f64) -> f64) -> u32 {
        match self {
            Self::Count(count) => count,
            Self::Share(share) => round(share * f64::from(instances)) as u32,
        }
    }
}

/// How a bad change is detected and rolled back.
#[derive(Clone, PartialEq, Debug)]
pub struct Rollback {
    /// Whether it is rolled back, and by whom.
    pub mode: RollbackMode,
    /// What triggers the rollback: any of these. Empty with [`RollbackMode::None`].
    pub detect: Vec<Detector>,
    /// Queues that stop delivering during the rollback, and are then replayed from the last message before the change.
    pub replay: Vec<QueueId>,
    /// Stores that are restored to their state before the change, from snapshot and log.
    pub restore: Vec<usize>,
    /// How long it takes to restore one store.
    pub restore_time: Distribution,
    /// Probes that check the result before traffic returns; `None`: there are none.
    pub verify: Option<Verify>,
    /// The number of attempts when verification fails, the first included; at least 1.
    pub attempts: u32,
}

/// Probes of every instance after a rollback; a single failure means that it has not worked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Verify {
    /// How long the instances are probed; above 0.
    pub lasts: Duration,
    /// The time between two probes of an instance; above 0, at most `lasts`.
    pub interval: Duration,
}

/// Whether a bad change is rolled back, and by whom.
#[derive(Clone, PartialEq, Debug)]
pub enum RollbackMode {
    /// It is not rolled back.
    None,
    /// The system rolls back at once.
    Automatic,
    /// An operator rolls back: begins after `notice`, then takes `per_step` for each queue, store and service, one
    /// after the other.
    Manual {
        /// The time from the alarm to the first step.
        notice: Distribution,
        /// The time for each step.
        per_step: Distribution,
    },
}

/// What triggers a rollback. It is evaluated ten times per window.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Detector {
    /// The share of failed requests at the service over a window.
    ErrorRate {
        /// The threshold, 0..=1.
        above: f64,
        /// The window.
        over: Duration,
        /// The number of requests below which nothing is triggered.
        minimum: u32,
    },
    /// A quantile of the response time of the service, over a window.
    Latency {
        /// 0..1.
        quantile: f64,
        /// The threshold.
        above: Duration,
        /// The window.
        over: Duration,
        /// The number of requests below which nothing is triggered.
        minimum: u32,
    },
    /// How fast the error budget burns, over both windows (Google's SRE workbook, chapter 5).
    BurnRate {
        /// The maximum burn rate, above 0; at 1 the budget is used up exactly at the end of its period.
        above: f64,
        /// The long window.
        long: Duration,
        /// The short window.
        short: Duration,
        /// The number of requests in the short window below which nothing is triggered.
        minimum: u32,
    },
    /// An instance with the change is down or not ready.
    Health {
        /// For this long.
        over: Duration,
    },
}
