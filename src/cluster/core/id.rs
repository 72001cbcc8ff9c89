//! The numbers of what the core stores. Each kind has its own type, so that the number of a call cannot be used as
//! that of a task.

use protocol::ordered_map::Key;
use std::fmt;
use std::ops::Add;

/// Declares types of numbers. They index a [`super::Slab`] or a [`super::Table`].
macro_rules! ids {
    ($($(#[$doc:meta])* $vis:vis $name:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        $vis struct $name(u32);

        #[allow(dead_code)] // not every kind needs all of them
        impl $name {
            /// Stands for none. No run has so many.
            pub(crate) const NONE: Self = Self(u32::MAX);

            $vis const fn new(number: u32) -> Self {
                Self(number)
            }

            /// The index in a list.
            #[inline]
            $vis const fn index(self) -> usize {
                self.0 as usize
            }
        }

        impl From<u32> for $name {
            #[inline]
            fn from(number: u32) -> Self {
                Self(number)
            }
        }

        impl From<$name> for u32 {
            #[inline]
            fn from(id: $name) -> Self {
                id.0
            }
        }

        impl From<$name> for u64 {
            #[inline]
            fn from(id: $name) -> Self {
                id.0.into()
            }
        }

        /// The number that comes so many later.
        impl Add<u32> for $name {
            type Output = Self;
            #[inline]
            fn add(self, count: u32) -> Self {
                Self(self.0 + count)
            }
        }

        impl Key for $name {
            #[inline]
            fn append_to(&self, number: u128) -> u128 {
                self.0.append_to(number)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    )*};
}

ids! {
    /// A call. Its number is free for another one once it has ended.
    pub CallId;
    /// A task: a request at an instance, or a branch of its handler. Its number is free for another one once it has
    /// ended.
    pub TaskId;
    /// The branches or rounds that a task waits for.
    pub(crate) ForkId;
    /// A job of a station.
    pub(crate) JobId;
    /// The work of a task on shared cores, among that of its instance.
    pub ShareId;
    /// The place of an instance, among those of all services. A successor may take it over.
    pub SlotId;
    /// An instance. Its successor has another one, even in the same slot.
    pub InstanceId;
    /// An instance of a replicated service, among those of all such services.
    pub ReplicaId;
    /// A service with a version and a configuration other than the model's own.
    pub RevisionId;
    /// An order.
    pub OrderId;
    /// A place in the model that calls.
    pub(crate) SiteId;
    /// What one caller instance stores for one service and one policy.
    pub(crate) ChannelId;
    /// What one caller instance knows of the instances of one service.
    pub PeersId;
    /// A message of a station that is in transit.
    pub MessageId;
    /// A lost message that TCP will send again.
    pub(crate) SegmentId;
    /// A timer of a station.
    pub TimerId;
}

/// One wait of a task for a station. Its number is unique within a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct StepId {
    pub(super) number: u32,
    pub(crate) task: TaskId,
}

impl Key for StepId {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        (self.number, self.task).append_to(number)
    }
}

/// An instance, a cache step, and the key that was looked up.
pub(crate) type CacheKey = (SlotId, u32, u32);
