//! Changes during the run: configuration that is pushed, and versions that are deployed.
//!
//! A change is a list of new values at paths of the model. A service with its changes applied is a [`Revision`]. It is
//! checked like the model itself, so that only valid settings can be pushed.

use super::{Distribution, Policy, Rollback, Service, ServiceId};
use clock::{Duration, Instant};

/// A service under one version and one configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Revision {
    /// The service.
    pub service: ServiceId,
    /// The number of the version, counted for each service; 0 is the model's own.
    pub version: u32,
    /// The number of the configuration; 0 is the model's own.
    pub config: u32,
    /// The changed service. `docs/model/changes.md` says what can change.
    pub settings: Service,
    /// All policies, with the names and the order of the model.
    pub policies: Vec<Policy>,
    /// The factor by which its work takes longer, above 0.
    pub slow: f64,
    /// The share of its requests that fail after they were served, 0..=1.
    pub errors: f64,
    /// The share of its writes that are wrong, 0..=1, which a rollback must undo.
    pub corrupt: f64,
}

/// The configuration changes of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct ConfigCentre {
    /// How running instances learn of a change.
    pub propagation: Propagation,
    /// In the order of their times.
    pub pushes: Vec<Push>,
    /// The number of configurations, the model's own included.
    pub configs: u32,
    pub(crate) prepared: super::pushes::PushOptions,
}

/// How running instances learn of a change of configuration. One that starts has the latest.
#[derive(Clone, PartialEq, Debug)]
pub enum Propagation {
    /// Each instance is notified.
    Watch {
        /// The time from the push until an instance has it, drawn for each.
        latency: Distribution,
    },
    /// Each instance polls, starting at a random time.
    Poll {
        /// The time between two polls; above 0.
        interval: Duration,
    },
}

/// A change of configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Push {
    /// When it is pushed.
    pub at: Instant,
    /// The configuration that is then the latest. A new one has the changes before it that were not reverted; an earlier one
    /// reverts everything since.
    pub config: u32,
    /// A label for results: `services.payment.workers = 2`, `back to 1`.
    pub label: String,
    /// The index of the fault that pushes it, and reverts it when the fault ends.
    pub fault: Option<usize>,
    /// In which stages it reaches the instances.
    pub strategy: super::Strategy,
    /// How a bad change is detected and rolled back; `None`: it is not.
    pub rollback: Option<Rollback>,
}
