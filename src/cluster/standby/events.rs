//! The timers of this station: plain data, which the core keeps until it is due.

/// The current phase of a service's failover ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timer {
    pub(super) service: u32,
}
