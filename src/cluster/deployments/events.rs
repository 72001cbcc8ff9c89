//! The timers and jobs of this station: plain data, which the core keeps until it is due.

use crate::core::id::SlotId;

/// What a timer is for. Those of an earlier `round` of a change are ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// A deployment begins.
    Begin(u32),
    /// Checks whether an instance that is to stop has no more requests.
    Drain(SlotId),
    /// An instance restarts because of its requests.
    Kill(SlotId, crate::core::Kill),
    /// The pause before the next batch is over.
    Batch { change: u32, round: u32 },
    /// A detector is evaluated.
    Evaluate { change: u32, watch: u32 },
    /// A person is ready for the next step.
    OperatorReady { change: u32, round: u32 },
    /// A store is restored.
    Restored { change: u32 },
    /// Probes are due.
    Probe { change: u32, round: u32 },
    /// Checks whether all instances have learned of the revert with this serial number.
    CheckPropagation {
        change: u32,
        round: u32,
        serial: u32,
    },
    /// Checks whether callers know the instances to which they are to switch.
    CheckDiscovered { change: u32, round: u32 },
    /// An instance of a service may now have been ready for the required time.
    Reconcile(u32),
    /// A drain asks again for the eviction of an instance.
    Evict(SlotId),
    /// An operator rolls a deployment back.
    Undo(u32),
    /// The progress deadline of a deployment may have passed.
    CheckProgress(u32),
    /// Checks whether a change that is complete can still fail requests.
    CheckSettled { change: u32, was_quiet: bool },
}

/// A probe in progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Job {
    pub(super) change: u32,
    pub(super) round: u32,
}
