//! The timers of this station: plain data, which the core keeps until it is due.

/// What a timer is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// The push with this number is due.
    Push(u32),
    /// An instance learns of a push: the configuration, and the number of pushes before it.
    Learn { config: u32, pushes: u32 },
    /// An instance polls.
    Poll,
}
