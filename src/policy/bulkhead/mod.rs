//! Bulkhead: limits the number of concurrent calls, and the number of calls that wait for a place.
//!
//! A place that becomes free goes directly to the first waiting call; a new call cannot take it.

mod connection_pool;
mod layer;

use crate::driver::Token;
pub(crate) use layer::BulkheadLayer;
use std::collections::VecDeque;

/// A bulkhead with a first-come, first-served queue.
///
/// A call that [`admit`](Self::admit) has granted a place returns it with [`release`](Self::release). A waiting
/// call gets its place when a `release` returns its token, or gives up with [`leave`](Self::leave).
#[derive(Clone, Debug)]
pub struct Bulkhead {
    max_concurrent: u32,
    capacity: u32,
    running: u32,
    waiting: u32,
    /// In order of arrival; `None` for calls that have left, except at the front.
    queue: VecDeque<Option<Token>>,
    /// The ticket of the queue's first place; tickets count up.
    first: u64,
}

/// The answer of a bulkhead to a call.
#[derive(PartialEq, Eq, Debug)]
#[must_use = "release the slot, or leave the queue"]
pub enum BulkheadAdmission {
    /// Go on; the place is held until it is released.
    Granted,
    /// Wait until named by a release.
    Queued(BulkheadTicket),
    /// All places are taken, and so is the queue.
    Rejected,
}

/// A place in the queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BulkheadTicket(u64);

/// The state of a call that leaves the queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Left {
    /// It was still waiting. No place has to be returned.
    Waiting,
    /// It had been granted a place already, which it must release now.
    Granted,
}

impl Bulkhead {
    /// An empty bulkhead of `max_concurrent` places and a queue for `queue` more.
    pub fn new(max_concurrent: u32, queue: u32) -> Self {
        Self {
            max_concurrent,
            capacity: queue,
            running: 0,
            waiting: 0,
            queue: VecDeque::new(),
            first: 0,
        }
    }

    /// Asks for a place, or for one in the queue.
    #[inline]
    pub fn admit(&mut self, token: Token) -> BulkheadAdmission {
        if self.running < self.max_concurrent {
            self.running += 1;
            BulkheadAdmission::Granted
        } else if self.waiting < self.capacity {
            self.waiting += 1;
            self.queue.push_back(Some(token));
            BulkheadAdmission::Queued(BulkheadTicket(self.first + self.queue.len() as u64 - 1))
        } else {
            BulkheadAdmission::Rejected
        }
    }

    /// Returns a place, and the token of the waiting call that gets it.
    #[inline]
    pub fn release(&mut self) -> Option<Token> {
        let next = self.queue.pop_front().flatten();
        if next.is_some() {
            self.first += 1;
            self.waiting -= 1;
            self.drop_departed();
        } else {
            debug_assert!(self.running > 0, "released more often than admitted");
            self.running = self.running.saturating_sub(1);
        }
        next
    }

    /// Removes a call from the queue.
    pub fn leave(&mut self, ticket: BulkheadTicket) -> Left {
        if self.granted(ticket) {
            return Left::Granted;
        }
        let place = self.queue.get_mut((ticket.0 - self.first) as usize);
        if place.and_then(Option::take).is_some() {
            self.waiting -= 1;
            self.drop_departed();
        }
        Left::Waiting
    }

    /// Whether the holder of a ticket has been granted its place.
    pub fn granted(&self, ticket: BulkheadTicket) -> bool {
        ticket.0 < self.first
    }

    /// Calls that hold a place.
    pub fn running(&self) -> u32 {
        self.running
    }

    /// Calls that wait for one.
    pub fn waiting(&self) -> u32 {
        self.waiting
    }

    fn drop_departed(&mut self) {
        while let Some(None) = self.queue.front() {
            self.queue.pop_front();
            self.first += 1;
        }
    }
}

/// The current state of all bulkheads of a pipeline, and their events since it was created.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct BulkheadCounts {
    /// Calls that hold a place.
    pub running: u32,
    /// Calls that wait for one.
    pub waiting: u32,
    /// How often a call had to wait.
    pub waited: u64,
    /// How often a call was refused, at once or after its wait.
    pub refused: u64,
}

impl BulkheadCounts {
    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            running: self.running + other.running,
            waiting: self.waiting + other.waiting,
            waited: self.waited + other.waited,
            refused: self.refused + other.refused,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ticket(admission: BulkheadAdmission) -> BulkheadTicket {
        match admission {
            BulkheadAdmission::Queued(ticket) => ticket,
            other => panic!("{other:?} instead of a place in the queue"),
        }
    }

    #[test]
    fn places_then_the_queue_then_nothing() {
        let mut bulkhead = Bulkhead::new(1, 1);
        assert_eq!(bulkhead.admit(1), BulkheadAdmission::Granted);
        let second = ticket(bulkhead.admit(2));
        assert_eq!(bulkhead.admit(3), BulkheadAdmission::Rejected);
        assert!(!bulkhead.granted(second));
        assert_eq!(bulkhead.release(), Some(2));
        assert!(bulkhead.granted(second));
        assert_eq!((bulkhead.running(), bulkhead.waiting()), (1, 0));
        assert_eq!(bulkhead.release(), None);
        assert_eq!(bulkhead.running(), 0);
    }

    #[test]
    fn without_a_place_no_call_passes() {
        assert_eq!(Bulkhead::new(0, 0).admit(1), BulkheadAdmission::Rejected);
    }

    #[test]
    fn a_call_that_left_is_passed_over_and_its_place_is_free() {
        let mut bulkhead = Bulkhead::new(1, 3);
        assert_eq!(bulkhead.admit(1), BulkheadAdmission::Granted);
        let tickets = [2, 3, 4].map(|token| ticket(bulkhead.admit(token)));
        assert_eq!(bulkhead.leave(tickets[1]), Left::Waiting);
        assert_eq!(bulkhead.waiting(), 2);
        let fifth = ticket(bulkhead.admit(5));
        assert_eq!(bulkhead.leave(tickets[0]), Left::Waiting);
        assert_eq!(bulkhead.release(), Some(4));
        assert_eq!(bulkhead.leave(tickets[2]), Left::Granted);
        assert_eq!(bulkhead.release(), Some(5));
        assert!(bulkhead.granted(fifth));
    }
}
