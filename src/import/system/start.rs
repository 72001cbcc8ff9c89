//! What files say about the time that an instance takes to start. None of them states it.

use super::Sourced;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Start {
    /// The language that its command, its image or its settings show, as `telemetry.sdk.language` names it.
    pub(crate) language: Option<&'static str>,
    pub(crate) times: StartTimes,
}

/// Seconds since the start of a container.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct StartTimes {
    /// It gets no requests sooner.
    pub(crate) earliest: Option<Sourced<f64>>,
    /// Until then, failed checks are expected.
    pub(crate) grace: Option<Sourced<f64>>,
    /// It counts as broken if it has not started by then.
    pub(crate) latest: Option<Sourced<f64>>,
}
