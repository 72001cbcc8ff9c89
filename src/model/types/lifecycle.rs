//! How instances start, are watched, and stop.

use super::{Distribution, Probe, ReconcilerSettings, Step};
use clock::Duration;

/// The life of an instance, from its start to its shutdown.
#[derive(Clone, PartialEq, Debug)]
pub struct Lifecycle {
    /// The time from the start of an instance until it is ready.
    pub startup: Distribution,
    /// What it does then before it is ready; `None`: nothing.
    pub startup_steps: Option<StartupSteps>,
    /// The time after which an instance that is still starting is killed, and starts again.
    pub startup_timeout: Option<Duration>,
    /// How much longer work takes at an instance that has just started; `None`: no longer.
    pub warm_up: Option<WarmUp>,
    /// The probes that restart an instance which fails them; `None`: there are none.
    pub liveness: Option<Probe>,
    /// When an instance restarts for having served enough requests; `None`: never.
    pub recycle: Option<Recycle>,
    /// How an instance stops.
    pub shutdown: Shutdown,
    /// How instances are replaced.
    pub reconciler: ReconcilerSettings,
}

/// The range from which each instance draws the number of requests after which it restarts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Recycle {
    /// The fewest requests.
    pub least: u32,
    /// The most requests.
    pub most: u32,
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
