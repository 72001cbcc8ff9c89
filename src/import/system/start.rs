//! What files say about the time that an instance takes to start. None of them states it.

use super::Sourced;

/// Seconds since the start of a container.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct StartTimes {
    /// It gets no requests sooner.
    pub earliest: Option<Sourced<f64>>,
    /// Until then, failed checks are expected.
    pub grace: Option<Sourced<f64>>,
    /// It counts as broken if it has not started by then.
    pub latest: Option<Sourced<f64>>,
}
