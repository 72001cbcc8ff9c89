//! Timers of the same timeout, as a queue: they fire in the order in which they were armed.
//!
//! Most timers are cancelled, so they must be cheap. A timer is one `u128` in a queue, and only the first
//! one has an entry in the future event list: a *sentinel*, which has the timer's own key with another
//! payload. So the order (time, sequence) is exactly as if every timer were in the list. Whether a timer
//! was cancelled is known only to the user.

use clock::Duration;

use crate::key::{self, RESERVED};

/// Identifies the timers of one timeout; made by [`Engine::timer_class`](crate::Engine::timer_class).
#[derive(Copy, Clone, PartialEq, Eq, Debug)]
pub struct TimerClass(pub(crate) u32);

/// The timers of one class.
pub(crate) struct Fifo {
    pub(crate) timeout: Duration,
    /// Ascending. The queue has timers exactly while a sentinel of its first one is in the future event
    /// list.
    keys: Vec<u128>,
    /// The number of removed keys at the front. They are dropped once they are half of all, which is faster than a ring
    /// buffer.
    removed: usize,
}

impl Fifo {
    pub(crate) fn new(timeout: Duration) -> Self {
        Self {
            timeout,
            keys: Vec::new(),
            removed: 0,
        }
    }

    #[inline]
    pub(crate) fn timers(&self) -> &[u128] {
        &self.keys[self.removed..]
    }

    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    #[inline(always)]
    pub(crate) fn push(&mut self, key: u128) {
        self.keys.push(key);
    }

    /// Removes the first timers.
    #[inline]
    pub(crate) fn remove(&mut self, count: usize) {
        self.removed += count;
        if 2 * self.removed >= self.keys.len() {
            self.keys.drain(..std::mem::take(&mut self.removed));
        }
    }
}

/// The sentinel of `class` while `head` is its first timer.
#[inline]
pub(crate) fn sentinel(head: u128, class: u32) -> u128 {
    key::with_payload(head, RESERVED | class)
}

/// The class of a sentinel, from its payload.
#[inline]
pub(crate) fn class_of(payload: u32) -> usize {
    (payload & !RESERVED) as usize
}
