//! Changes during the run: configuration that is pushed, and versions that are deployed.
//!
//! A change is a list of new values at paths of the model. A service with its changes applied is a [`Revision`]. It is
//! checked like the model itself, so that only valid settings can be pushed.

use super::{Policy, Service, ServiceId};
use std::sync::Arc;

/// A service under one version and one configuration.
#[derive(Clone, PartialEq, Debug)]
pub struct Revision {
    /// The service.
    pub service: ServiceId,
    /// The number of the version, counted for each service; 0 is the model's own.
    pub version: u32,
    /// The number of the configuration. 0 is the model's own, and n is what the n-th change gives if none is reverted. Each
    /// number after the last change is there for one value of one [`Changeable`](super::Changeable) part.
    pub config: u32,
    /// The changed service. `docs/model/changes.md` says what can change.
    pub settings: Service,
    /// All policies, with the names and the order of the model.
    pub policies: Arc<[Policy]>,
    /// The factor by which its work takes longer, above 0.
    pub slow: f64,
    /// The share of its requests that fail after they were served, 0..=1.
    pub errors: f64,
    /// The share of its writes that are wrong, 0..=1, which a rollback must undo.
    pub corrupt: f64,
}
