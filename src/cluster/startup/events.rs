//! The timers and jobs of this station: plain data, which the core keeps until it is due.

use crate::core::id::SlotId;

/// An attempt to start, or the time for the next one. Those of an earlier `incarnation` of the instance are ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Attempt {
    pub(super) instance: SlotId,
    pub(super) incarnation: u32,
}
