//! The timers of this station: plain data, which the core keeps until it is due.

/// What a timer is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// The push with this number is due.
    Push(u32),
    /// Checks whether the instances of its latest stage have it.
    CheckStage(u32),
    /// They have had it for as long as its strategy says.
    EndStage(u32),
    /// An instance learns of the configuration that the centre had for it at this serial number.
    Learn { config: u32, serial: u32 },
    /// An instance polls.
    Poll,
}
