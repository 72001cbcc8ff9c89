//! The timers of this station: plain data, which the core keeps until it is due.

/// The autoscaler of this number is due.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timer(pub(super) u32);
