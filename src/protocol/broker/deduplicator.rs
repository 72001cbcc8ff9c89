//! Deduplication at the consumers: the messages that were consumed recently.

use super::Message;
use crate::ordered_map::OrderedMap;
use clock::{Duration, Instant};
use std::collections::VecDeque;

/// The messages that were consumed within a time window.
#[derive(Clone, Debug)]
pub struct Deduplicator {
    window: Duration,
    pub last: OrderedMap<Message, Instant>,
    /// In order of time. Messages that were consumed again later are listed twice.
    pub order: VecDeque<(Instant, Message)>,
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
