//! The events of the core. Each has a kind and the number of a slot, which has the details.

use crate::core::id::SegmentId;
use crate::core::{MessageId, SlotId, TaskId, TimerId};
use engine::Payload;

/// What can happen at a point in time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Event {
    /// A workload makes its next request.
    Arrival(u32),
    /// A user of a closed workload has finished thinking, or the `jitter` of a request of a batch is over.
    Think(u32),
    /// The compute or wait step of a task is over.
    Finish(TaskId),
    /// A request reaches its instance.
    Deliver(TaskId),
    /// An answer reaches its caller.
    Answer(TaskId),
    /// A timer of a call's policy; the slot is call × stride + the policy's own.
    Timer(u32),
    /// A fault begins or is over.
    Fault(u32),
    /// An instance has started.
    ProcessStarted(SlotId),
    /// The next job of a processor-sharing instance is done.
    SharedWork(SlotId),
    /// A message of a station reaches its address.
    Message(MessageId),
    /// A timer of a station is due.
    StationTimer(TimerId),
    /// A task has waited for a connection, or for the steps of a `try`, as long as it may.
    StepTimeout(TaskId),
    /// A batch of an instance is done, or has had the time to fill.
    Batch(SlotId),
    /// An instance that gets too few cores of this node has finished a job, or used up its quota.
    Cores(u32),
    /// A packed [`Rare`] event. These share one kind, so that unpacking an event needs no branch.
    Rare(u32),
}

/// An event that few runs have.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Rare {
    /// The instances of a lost node start elsewhere.
    Eviction(u32),
    /// A `pause` step begins.
    Pause(SlotId),
    /// A `pause` step ends.
    EndOfPause(SlotId),
    /// TCP resends a lost message, or gives up.
    Retransmission(SegmentId),
}

/// The number of bits in the number of a slot.
pub const SLOT_BITS: u32 = 28;

/// The number of bits in the slot of a rare event.
const RARE_BITS: u32 = SLOT_BITS - 2;

impl Rare {
    pub(crate) fn event(self) -> Event {
        Event::Rare(match self {
            Self::Eviction(node) => node,
            Self::Pause(id) => 1 << RARE_BITS | u32::from(id),
            Self::EndOfPause(id) => 2 << RARE_BITS | u32::from(id),
            Self::Retransmission(id) => 3 << RARE_BITS | u32::from(id),
        })
    }

    pub(crate) fn unpack(bits: u32) -> Self {
        let slot = bits & ((1 << RARE_BITS) - 1);
        match bits >> RARE_BITS {
            0 => Self::Eviction(slot),
            1 => Self::Pause(slot.into()),
            2 => Self::EndOfPause(slot.into()),
            _ => Self::Retransmission(slot.into()),
        }
    }
}

impl Payload for Event {
    #[inline]
    fn pack(self) -> u32 {
        let (kind, slot) = match self {
            Self::Arrival(s) => (0, s),
            Self::Think(s) => (1, s),
            Self::Finish(s) => (2, s.into()),
            Self::Deliver(s) => (3, s.into()),
            Self::Answer(s) => (4, s.into()),
            Self::Timer(s) => (5, s),
            Self::Fault(s) => (6, s),
            Self::ProcessStarted(s) => (7, s.into()),
            Self::SharedWork(s) => (8, s.into()),
            Self::Message(s) => (9, s.into()),
            Self::StationTimer(s) => (10, s.into()),
            Self::StepTimeout(s) => (11, s.into()),
            Self::Batch(s) => (12, s.into()),
            Self::Cores(s) => (13, s),
            Self::Rare(s) => (14, s),
        };
        debug_assert!(slot < 1 << SLOT_BITS);
        kind << SLOT_BITS | slot
    }

    #[inline]
    fn unpack(bits: u32) -> Self {
        let slot = bits & ((1 << SLOT_BITS) - 1);
        match bits >> SLOT_BITS {
            0 => Self::Arrival(slot),
            1 => Self::Think(slot),
            2 => Self::Finish(slot.into()),
            3 => Self::Deliver(slot.into()),
            4 => Self::Answer(slot.into()),
            5 => Self::Timer(slot),
            6 => Self::Fault(slot),
            7 => Self::ProcessStarted(slot.into()),
            8 => Self::SharedWork(slot.into()),
            9 => Self::Message(slot.into()),
            10 => Self::StationTimer(slot.into()),
            11 => Self::StepTimeout(slot.into()),
            12 => Self::Batch(slot.into()),
            13 => Self::Cores(slot),
            _ => Self::Rare(slot),
        }
    }
}
