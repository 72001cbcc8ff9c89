//! The timers and jobs of this station: plain data, which the core keeps until it is due.

/// One probe in progress, by the numbers of the prober and of the probe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Job {
    pub(super) prober: u32,
    pub(super) number: u32,
}

/// What a timer is for. One from an earlier `incarnation` of the instance is ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// The next probe is due.
    Next { prober: u32, incarnation: u32 },
    /// The time to answer a probe is over.
    Timeout(Job),
}
