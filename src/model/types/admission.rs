//! What an instance does about overload before it queues a request.

use clock::Duration;
use policy::config::{AdmissionLayer, CustomConfig, DegradeConfig};

/// Which requests an instance turns away, delays or serves in part.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Admission {
    /// The requests that it refuses before any layer is asked.
    pub refuse: Option<Refuse>,
    /// The `custom` layer, which is asked before the others.
    pub custom: Option<CustomConfig>,
    /// The limits that a request must pass before it is queued.
    pub layers: Vec<AdmissionLayer>,
    /// By layer: the tokens that a request takes, as in [`mean_cost`](super::Model::mean_cost).
    pub costs: Vec<Option<u32>>,
    /// By layer: how long a request may wait for its turn at a rate limit; empty if none may.
    pub pacing: Vec<Duration>,
    /// When an overloaded instance skips its optional calls; `None`: never.
    pub degrade: Option<DegradeConfig>,
}

/// The requests that an instance refuses outright.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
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
