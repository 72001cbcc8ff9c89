//! The age of the oldest message in a queue.

use std::collections::BTreeMap;

/// The number of unfinished messages, by the time at which they were published.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Backlog {
    waiting: BTreeMap<u64, u64>,
}

impl Backlog {
    /// A message was published, for this number of consumer groups.
    pub fn add(&mut self, published: u64, groups: u64) {
        if groups > 0 {
            *self.waiting.entry(published).or_default() += groups;
        }
    }

    /// One group has finished a message. A broker that forces its log reports a time from before the write, so
    /// `published` may be a little earlier than the time that was added.
    pub fn remove(&mut self, published: u64) {
        let Some((&when, left)) = self.waiting.range_mut(published..).next() else {
            return;
        };
        *left -= 1;
        if *left == 0 {
            self.waiting.remove(&when);
        }
    }

    /// The queue is empty.
    pub fn clear(&mut self) {
        // Clearing would also free the memory of an empty map.
        if !self.waiting.is_empty() {
            self.waiting.clear();
        }
    }

    /// The time since the oldest message was published; 0 for an empty queue.
    pub fn age(&self, now: u64) -> u64 {
        let oldest = self.waiting.first_key_value();
        oldest.map_or(0, |(published, _)| now.saturating_sub(*published))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn the_oldest_message_is_the_first_that_a_group_still_has_to_consume() {
        let mut backlog = Backlog::default();
        for published in [10, 20, 30] {
            backlog.add(published, 2);
        }
        assert_eq!(backlog.age(50), 40);
        backlog.remove(10);
        assert_eq!(backlog.age(50), 40, "one of two groups has it yet");
        backlog.remove(20);
        backlog.remove(20);
        backlog.remove(10);
        assert_eq!(backlog.age(50), 20);
        backlog.add(15, 1);
        assert_eq!(backlog.age(50), 35, "a rollback brings it back");
        backlog.clear();
        assert_eq!(backlog.age(50), 0);
    }

    proptest! {
        /// Compared with a plain list of all waiting messages.
        #[test]
        fn it_agrees_with_a_list(steps in proptest::collection::vec((0u64..4, 0usize..64), 1..200)) {
            let (mut backlog, mut list) = (Backlog::default(), Vec::new());
            let mut now = 0;
            for (later, which) in steps {
                now += later;
                if which % 2 == 0 || list.is_empty() {
                    backlog.add(now, 1);
                    list.push(now);
                } else {
                    let gone = list.remove(which % list.len());
                    backlog.remove(gone);
                }
                let oldest = list.iter().min().map_or(0, |oldest| now - oldest);
                prop_assert_eq!(backlog.age(now), oldest);
            }
        }
    }
}
