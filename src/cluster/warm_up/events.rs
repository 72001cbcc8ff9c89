//! The timers of this station: plain data, which the core keeps until it is due.

use crate::core::id::SlotId;

/// The next step of an instance is due. It is ignored if the instance has restarted since, as `incarnation` shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timer {
    pub(super) instance: SlotId,
    pub(super) incarnation: u32,
    pub(super) step: u32,
}
