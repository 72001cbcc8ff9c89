//! How the cores of one node are divided: by weight, and no instance gets more than it wants.
//!
//! An instance that wants little for its weight is *satisfied*. All others are *short*, and get the same *level* of
//! cores for each unit of their weights. The integral of the level is a clock that all short instances share, so an
//! event concerns only the instance that has it, and those that change sides.

use super::sorted::Sorted;
use crate::core::SlotId;
use crate::core::rounding::{nanos, rounded};
use clock::{Duration, Instant};
use std::cmp::Reverse;

/// Cores are counted in so many parts.
pub const PARTS: f64 = 1e6;

/// What an instance asks of the cores; both in [`PARTS`], and above 0.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Claim {
    pub wanted: u64,
    pub weight: u64,
}

/// The order in which instances become satisfied as the level rises.
type Rank = (u64, SlotId);

impl Claim {
    /// The level from which it is satisfied.
    pub(super) fn level(self) -> f64 {
        self.wanted.cast_signed() as f64 / self.weight.cast_signed() as f64
    }

    fn rank(self, id: SlotId) -> Rank {
        // The bits of positive numbers have their order.
        (self.level().to_bits(), id)
    }
}

/// The instances of a node that compute.
#[derive(Debug)]
pub struct Cores {
    capacity: u64,
    /// In both lists, the last instance is the next to move to the other list.
    satisfied: Sorted<Rank, Claim>,
    short: Sorted<Reverse<Rank>, Claim>,
    /// What all instances want, and the satisfied ones.
    wanted: u64,
    granted: u64,
    /// The sum over the short ones.
    weight: u64,
    /// The integral of the level until `at`, in nanoseconds.
    clock: f64,
    at: Instant,
}

impl Cores {
    pub fn new(cores: f64) -> Self {
        Self {
            capacity: (cores * PARTS).round() as u64,
            satisfied: Sorted::new(),
            short: Sorted::new(),
            wanted: 0,
            granted: 0,
            weight: 0,
            clock: 0.0,
            at: Instant::ZERO,
        }
    }

    /// What all instances want, and what they get.
    pub(super) fn wanted_and_busy(&self) -> (u64, u64) {
        (self.wanted, self.wanted.min(self.capacity))
    }

    /// Whether an instance is short, or is about to be.
    pub(super) fn are_scarce(&self) -> bool {
        self.weight > 0 || self.wanted > self.capacity
    }

    /// The cores that a short instance gets for each unit of its weight; 0 if none is short.
    pub(super) fn level(&self) -> f64 {
        match self.weight {
            0 => 0.0,
            weight => (self.capacity - self.granted) as f64 / weight as f64,
        }
    }

    /// The clock at a time from the last change on.
    pub(super) fn clock_at(&self, now: Instant) -> f64 {
        if now == self.at {
            return self.clock;
        }
        self.clock + nanos(now.since(self.at)) * self.level()
    }

    /// When the clock shows `clock`, if nothing changes and an instance is short.
    pub(super) fn time_of(&self, clock: f64) -> Instant {
        self.at + Duration::from_nanos(rounded((clock - self.clock) / self.level()))
    }

    /// Advances the clock to `now`. It is reset to 0 while no instance is short of cores, which limits rounding errors.
    pub(super) fn advance(&mut self, now: Instant) {
        self.clock = if self.weight == 0 {
            0.0
        } else {
            self.clock_at(now)
        };
        self.at = now;
    }

    /// Adds a claim, and returns whether it is short. It may still have to [change sides](Self::rebalance).
    #[inline(always)]
    pub fn insert(&mut self, id: SlotId, claim: Claim) -> bool {
        let rank = claim.rank(id);
        let is_short =
            (self.short.items().last()).is_some_and(|(Reverse(first), _)| rank.0 >= first.0);
        self.wanted += claim.wanted;
        self.put(rank, claim, is_short);
        is_short
    }

    #[inline(always)]
    pub fn remove(&mut self, id: SlotId, claim: Claim, is_short: bool) {
        self.wanted -= claim.wanted;
        self.take(claim.rank(id), claim, is_short);
    }

    /// Moves an instance that is on the wrong side; returns it, and whether it is short now. `None`: all are right.
    pub fn rebalance(&mut self) -> Option<(SlotId, bool)> {
        let left = i128::from(self.capacity) - i128::from(self.granted);
        let lacks = |claim: &Claim| {
            i128::from(claim.wanted) * i128::from(self.weight) > left * i128::from(claim.weight)
        };
        let greediest = self
            .satisfied
            .items()
            .last()
            .copied()
            .filter(|it| lacks(&it.1));
        let modest = self.short.items().last().map(|it| (it.0.0, it.1));
        let is_short = greediest.is_some();
        let (rank, claim) = greediest.or_else(|| modest.filter(|it| !lacks(&it.1)))?;
        self.take(rank, claim, !is_short);
        self.put(rank, claim, is_short);
        Some((rank.1, is_short))
    }

    #[inline(always)]
    fn put(&mut self, rank: Rank, claim: Claim, is_short: bool) {
        if is_short {
            self.weight += claim.weight;
            self.short.insert(Reverse(rank), claim);
        } else {
            self.granted += claim.wanted;
            self.satisfied.insert(rank, claim);
        }
    }

    #[inline(always)]
    fn take(&mut self, rank: Rank, claim: Claim, is_short: bool) {
        if is_short {
            self.weight -= claim.weight;
            self.short.remove(Reverse(rank));
        } else {
            self.granted -= claim.wanted;
            self.satisfied.remove(rank);
        }
    }

    /// What each instance gets now.
    pub fn shares(&self) -> impl Iterator<Item = (SlotId, f64)> {
        let satisfied = self.satisfied.items().iter();
        let satisfied = satisfied.map(|(rank, claim)| (rank.1, claim.wanted as f64));
        let short = self.short.items().iter().rev();
        satisfied.chain(short.map(|(rank, claim)| (rank.0.1, claim.weight as f64 * self.level())))
    }
}
