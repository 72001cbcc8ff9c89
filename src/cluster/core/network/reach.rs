//! What a connection meets, for mechanisms whose periodic messages are not simulated one by one, such as heartbeats.
//!
//! Such a mechanism asks here, and never looks at its peer. What lies behind a cut is thus always just unresponsive.

use super::location::Location;
use super::tcp::{MAX_RETRANSMISSIONS, backoff};
use crate::core::{Address, Core, NONE, SlotId};
use clock::Duration;
use engine::Keyed;
use model::ZoneId;

/// What a request meets, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Reach {
    Responds,
    /// Only a timeout tells.
    Unresponsive,
    /// The process is gone, and its machine says so.
    Refuses,
}

impl Core {
    /// What a sender meets that waits for a response for the time of its `patience`.
    pub(crate) fn reach(&self, from: Address, to: SlotId, patience: Duration) -> Reach {
        if self.has_vanished(to) || !self.is_linked(from, to, patience) {
            Reach::Unresponsive
        } else if !self.instances[to].has_started() {
            Reach::Refuses
        } else if self.instances[to].pauses > 0 {
            Reach::Unresponsive
        } else {
            Reach::Responds
        }
    }

    /// Whether the network carries a round trip, in no more than `patience` on average.
    pub(crate) fn is_linked(&self, from: Address, to: SlotId, patience: Duration) -> bool {
        self.are_linked(from, Address::Instance(to), patience)
    }

    /// The same for any two addresses.
    pub(crate) fn are_linked(&self, from: Address, to: Address, patience: Duration) -> bool {
        let (here, there) = (self.location(from), self.location(to));
        self.network.is_instant()
            || !self.network.is_cut(here, there)
                && (patience == Duration::MAX
                    || self.network.mean_round_trip(here, there) <= patience)
    }

    /// Whether the network allows no connection from an address to an instance.
    pub(crate) fn is_cut(&self, from: Address, to: SlotId) -> bool {
        self.network
            .is_cut(self.location(from), self.instances[to].location)
    }

    /// The number in the model of a fault that allows no connection from an address to an instance.
    pub(crate) fn cut_by(&self, from: Address, to: SlotId) -> Option<u32> {
        let fault = (self.network).cut_by(self.location(from), self.instances[to].location)?;
        Some(self.faults[fault as usize].number)
    }

    /// Whether the network allows no connection from an instance to a machine in a zone that belongs to no service.
    pub(crate) fn is_cut_from_zone(&self, from: SlotId, zone: ZoneId) -> bool {
        let (here, there) = (
            self.instances[from].location,
            Location::machine(NONE, Some(zone)),
        );
        self.network.is_cut(here, there)
    }

    /// Whether a message is certain to arrive at the instant at which it is sent.
    pub(crate) fn is_immediate(&self, from: Address, to: Address) -> bool {
        !self.is_frozen(from)
            && (self.network.is_instant()
                || (self.network).takes_no_time(self.location(from), self.location(to)))
    }

    /// Whether TCP resends what is lost between two instances, in either direction.
    pub(crate) fn resends_between(&self, one: SlotId, other: SlotId) -> bool {
        let (one, other) = (self.instances[one].location, self.instances[other].location);
        self.network.resending(one, other).is_some() || self.network.resending(other, one).is_some()
    }

    /// How long data takes over a connection that is not cut, and that sends lost packets again as TCP does.
    pub(crate) fn stream_latency(&mut self, from: SlotId, to: SlotId) -> Duration {
        let (here, there) = (self.instances[from].location, self.instances[to].location);
        let from = Address::Instance(from);
        stream_time(|| (self.network).latency(here, there, self.messages.next_key(from)))
    }

    /// The same for a long poll. An idle consumer's polls are simulated only when something wakes it, so their number must
    /// shift no draw.
    pub(crate) fn poll_latency(&self, from: SlotId, to: SlotId) -> Duration {
        let key = self.messages.key_of(from) ^ !self.instances[to].place_key();
        self.keyed_latency(Address::Instance(from), Address::Instance(to), key)
    }

    /// The same with draws from a key, which leaves those of other messages as they are.
    pub(crate) fn keyed_latency(&self, from: Address, to: Address, key: u64) -> Duration {
        self.latency_between(self.location(from), self.location(to), key)
    }

    /// The same between any two locations.
    pub(in crate::core) fn latency_between(
        &self,
        here: Location,
        there: Location,
        mut key: u64,
    ) -> Duration {
        stream_time(|| {
            key = Keyed::child(key, self.now.as_nanos());
            self.network.latency(here, there, key)
        })
    }
}

/// The time until one of several tries gets through.
fn stream_time(mut send: impl FnMut() -> Option<Duration>) -> Duration {
    let mut waited = Duration::ZERO;
    for losses in 0..MAX_RETRANSMISSIONS {
        if let Some(time) = send() {
            return waited.saturating_add(time);
        }
        waited = waited.saturating_add(backoff(losses));
    }
    waited
}
