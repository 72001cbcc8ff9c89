//! Deduplication at the consumers: the messages that were consumed recently.

use super::Message;
use crate::ordered_map::OrderedMap;
use clock::{Duration, Instant};
use std::collections::VecDeque;

/// The messages that were consumed within a time window.
#[derive(Clone, Debug)]
pub struct Deduplicator {
    window: Duration,
    last: OrderedMap<Message, Instant>,
    /// In order of time. Messages that were consumed again later are listed twice.
    order: VecDeque<(Instant, Message)>,
}

impl Deduplicator {
    /// Creates a deduplicator that remembers messages for this long; with zero, none.
    pub const fn new(window: Duration) -> Self {
        Self {
            window,
            last: OrderedMap::new(),
            order: VecDeque::new(),
        }
    }

    /// A message was consumed.
    pub fn consumed(&mut self, now: Instant, message: Message) {
        if !self.window.is_zero() {
            self.last.insert(message, now);
            self.order.push_back((now, message));
        }
    }

    /// Whether a message was consumed within the window.
    pub fn knows(&mut self, now: Instant, message: Message) -> bool {
        while let Some(&(at, old)) = self.order.front()
            && now.since(at) >= self.window
        {
            self.order.pop_front();
            if self.last.get(&old) == Some(&at) {
                self.last.remove(&old);
            }
        }
        self.last.contains_key(&message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_remembers_for_as_long_as_it_is_told() {
        let at = |s| Instant::ZERO + Duration::from_secs(s);
        let mut seen = Deduplicator::new(Duration::from_secs(10));
        seen.consumed(at(0), Message(1));
        seen.consumed(at(5), Message(2));
        seen.consumed(at(5), Message(1));
        assert!(seen.knows(at(14), Message(1)));
        assert!(!seen.knows(at(15), Message(1)));
        assert!(!seen.knows(at(15), Message(2)));
        assert!(seen.order.is_empty() && seen.last.is_empty());
        let mut nothing = Deduplicator::new(Duration::ZERO);
        nothing.consumed(at(1), Message(1));
        assert!(!nothing.knows(at(1), Message(1)));
    }
}
