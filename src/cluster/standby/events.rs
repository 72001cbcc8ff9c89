//! The timers of this station: plain data, which the core keeps until it is due.

/// The promotion in a service is due.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timer {
    pub(super) service: u32,
}
