//! Checks the messages between a broker and its consumers: it follows which messages must still be in the
//! queue.
//!
//! The checker shares no code with the broker, and can check any other implementation.

use super::config::{Config, Sharing, WhenFull};
use super::recovery::is_among;
use super::violation::Violation;
use super::{Action, End, Group, Message, Place, Receipt};
use crate::ordered_map::OrderedMap;
use clock::Duration;
use std::collections::BTreeSet;

/// Checks one broker.
#[derive(Clone, Debug)]
pub struct Checker {
    config: Config,
    /// The unsettled messages of each group.
    unsettled: OrderedMap<(Place, Group), Unsettled>,
    /// With exclusive sharing: their offsets, by partition and group.
    in_order: OrderedMap<(u32, u32), BTreeSet<u64>>,
    /// With detection of retries: for how many groups each message is unsettled.
    stored: OrderedMap<Message, u32>,
    /// The groups that get no deliveries.
    stopped: u64,
    counts: Counts,
    violations: Vec<Violation>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Unsettled {
    deliveries: u32,
    consumed: bool,
}

/// Counts of events; a message counts once per group.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Counts {
    /// Messages that were appended.
    pub published: u64,
    /// Settled messages that were replayed.
    pub replayed: u64,
    /// Messages that consumers acknowledged in time.
    pub acknowledged: u64,
    /// Messages that became dead letters.
    pub dead: u64,
    /// Messages that a full queue dropped.
    pub dropped: u64,
}

impl Checker {
    /// Creates a checker for a broker with this configuration.
    pub fn new(config: Config) -> Self {
        Self {
            config,
            unsettled: OrderedMap::new(),
            in_order: OrderedMap::new(),
            stored: OrderedMap::new(),
            stopped: 0,
            counts: Counts::default(),
            violations: Vec::new(),
        }
    }

    /// The violations so far.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The violations since the last call.
    pub fn take_violations(&mut self) -> Vec<Violation> {
        core::mem::take(&mut self.violations)
    }

    /// The deliveries to a set of groups are stopped, or resumed.
    pub fn set_stopped(&mut self, groups: u64, is_stopped: bool) {
        self.stopped = self.stopped & !groups | if is_stopped { groups } else { 0 };
    }

    /// A consumer has processed a message. To be reported before the broker can learn of it.
    pub fn consumed(&mut self, receipt: Receipt) {
        if let Some(open) = self.unsettled.get_mut(&(receipt.place, receipt.group)) {
            open.consumed = true;
        }
    }

    /// The broker requests or reports an action.
    pub fn heard(&mut self, action: &Action) {
        match *action {
            Action::Accepted {
                message,
                origin,
                place: Some(place),
            } => {
                if self.config.idempotent && origin.is_some() && self.stored.contains_key(&message)
                {
                    self.violations.push(Violation::Twice { message, place });
                }
                for group in (0..self.config.groups).map(Group) {
                    self.counts.published += 1;
                    self.opened(message, place, group);
                }
            }
            Action::Replayed {
                message,
                place,
                group,
                was_over,
                ..
            } => {
                if was_over {
                    self.counts.replayed += 1;
                    self.opened(message, place, group);
                } else if let Some(open) = self.unsettled.get_mut(&(place, group)) {
                    *open = Unsettled::default();
                }
            }
            Action::Deliver { receipt, .. } => self.delivered(receipt),
            Action::Ended {
                message,
                place,
                group,
                end,
                ..
            } => self.ended(message, place, group, end),
            _ => {}
        }
    }

    /// Compares the unsettled messages with those that the broker [reports](super::Broker::open).
    pub fn compare(&self, held: impl IntoIterator<Item = (Place, Group)>) -> Vec<Violation> {
        let mut held = Vec::from_iter(held);
        held.sort_unstable();
        held.dedup();
        let ghosts = held.iter().filter(|it| !self.unsettled.contains_key(it));
        let mut found =
            Vec::from_iter(ghosts.map(|&(place, group)| Violation::Ghost { place, group }));
        // Listing the keys of a long backlog is slow, so count first.
        if held.len() - found.len() < self.unsettled.len() {
            let lost = (self.unsettled.keys()).filter(|it| held.binary_search(it).is_err());
            let lost = lost.map(|&(place, group)| Violation::Lost { place, group });
            found.splice(..0, lost);
        }
        let (counts, open) = (self.counts, held.len() as u64);
        let over = counts.acknowledged + counts.dead + counts.dropped;
        if counts.published + counts.replayed != over + open {
            found.push(Violation::Unbalanced { counts, open });
        }
        found
    }

    fn opened(&mut self, message: Message, place: Place, group: Group) {
        if self
            .unsettled
            .insert((place, group), Unsettled::default())
            .is_some()
        {
            // A message that is unsettled cannot be appended or replayed again.
            self.violations.push(Violation::Ghost { place, group });
        }
        if self.config.sharing != Sharing::Competing {
            let in_order = self.in_order.get_or_default((place.partition, group.0));
            in_order.insert(place.offset);
        }
        if self.config.idempotent {
            *self.stored.get_or_default(message) += 1;
        }
    }

    fn delivered(&mut self, receipt: Receipt) {
        let Receipt { place, group, .. } = receipt;
        if is_among(self.stopped, group.0 as usize) {
            self.violations.push(Violation::WhileStopped { place });
        }
        let Some(open) = self.unsettled.get_mut(&(place, group)) else {
            self.violations.push(Violation::NotOpen { place, group });
            return;
        };
        open.deliveries += 1;
        // Rejections and returned messages are not reported to the checker.
        let counted = self
            .config
            .max_deliveries
            .filter(|_| self.config.count_rejected && !self.config.polls);
        if counted.is_some_and(|most| open.deliveries > most) {
            self.violations.push(Violation::TooOften { place, group });
        }
        let in_order = self.in_order.get(&(place.partition, group.0));
        let before = if self.config.polls {
            // A polling consumer may hold earlier messages too.
            in_order
                .and_then(|open| open.range(..place.offset).next_back())
                .filter(|&&offset| {
                    let earlier = Place { offset, ..place };
                    let unsettled = self.unsettled.get(&(earlier, group));
                    unsettled.is_none_or(|open| open.deliveries == 0)
                })
        } else {
            in_order.and_then(|open| open.first())
        };
        if let Some(&before) = before
            && before < place.offset
        {
            let broken = Violation::OutOfOrder {
                place,
                group,
                before,
            };
            self.violations.push(broken);
        }
    }

    fn ended(&mut self, message: Message, place: Place, group: Group, end: End) {
        let Some(open) = self.unsettled.remove(&(place, group)) else {
            self.violations.push(Violation::NotOpen { place, group });
            return;
        };
        if let Some(in_order) = self.in_order.get_mut(&(place.partition, group.0)) {
            in_order.remove(&place.offset);
        }
        if let Some(groups) = self.stored.get_mut(&message) {
            *groups -= 1;
            if *groups == 0 {
                self.stored.remove(&message);
            }
        }
        match end {
            End::Acknowledged => {
                self.counts.acknowledged += 1;
                if !open.consumed {
                    self.violations
                        .push(Violation::NotConsumed { place, group });
                }
            }
            End::Dead => {
                self.counts.dead += 1;
                let most = self.config.max_deliveries;
                if most.is_none_or(|most| open.deliveries < most) {
                    self.violations.push(Violation::DiedEarly { place, group });
                }
            }
            End::Dropped => {
                self.counts.dropped += 1;
                let expires =
                    self.config.expire_after < Duration::MAX || self.config.purge_at.is_some();
                if self.config.when_full != WhenFull::DropOldest && !expires {
                    self.violations.push(Violation::DroppedUnasked { place });
                }
            }
        }
    }
}
