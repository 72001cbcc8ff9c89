//! A timing wheel for the next events, in front of a [ladder](crate::ladder) for all others.
//!
//! The wheel has a slot for each short span of the near future, and a slot holds one key. Bits say which slots are
//! taken. So most events are added and found without a comparison whose result the processor has to guess. A key goes
//! into the ladder if its slot is taken. One that is too late for the wheel waits among the [far](crate::far) keys, or,
//! if it is too late for those, in the ladder. The span of a slot follows the rate of events; it changes the speed, never
//! the order.

use crate::event_list::FutureEventList;
use crate::far::Far;
use crate::key;
use crate::ladder::Ladder;
use std::hint::select_unpredictable;

/// The slots of a group, and the groups: as many as a word has bits.
const GROUP: usize = 64;
const SLOTS: usize = GROUP * GROUP;
/// How many slots ahead a key may be. One that is a whole turn ahead would wrap around into the wheel's first group.
const REACH: u64 = (SLOTS - 2 * GROUP) as u64;
/// The intended number of slots per scheduled event: few keys then collide, and few are beyond the wheel.
const SLOTS_PER_KEY: u64 = 8;
/// A bucket of far keys spans half of the wheel: 2^this many slots.
const FAR_SHIFT: u32 = SLOTS.ilog2() - 1;
/// The span of slots is checked when this many keys have missed them.
const MISSES: u32 = 128;
/// Greater than every key.
const NOTHING: u128 = u128::MAX;

/// Compares only the payload, which no event has. Comparing all bits would have to wait for both halves to be stored.
#[inline(always)]
fn is_nothing(key: u128) -> bool {
    key::payload(key) == u32::MAX
}

/// Branchless minimum: `u128::min` compiles to an unpredictable branch.
#[inline(always)]
fn lesser(a: u128, b: u128) -> u128 {
    let half = |shift: u32| select_unpredictable(a < b, (a >> shift) as u64, (b >> shift) as u64);
    u128::from(half(64)) << 64 | u128::from(half(0))
}

pub(crate) struct Wheel {
    /// The smallest key of the wheel. It is kept outside of the slots, ready for the next `pop`.
    first: u128,
    /// A slot spans 2^`shift` nanoseconds.
    shift: u32,
    /// Never decreases, and no key in a slot is earlier. The wheel begins at the group of this time.
    pub(crate) now: u64,
    /// A bit for each group with a key, and in `taken` for each of its slots.
    groups: u64,
    taken: [u64; GROUP],
    slots: Box<[u128; SLOTS]>,
    ladder: Ladder,
    far: Far,
    /// A buffer for far keys, empty between calls.
    moving: Vec<u128>,
    /// The minimum of the keys of the ladder and the start of the far keys.
    behind_first: u128,
    /// One key that is nowhere else, and the minimum of it and `behind_first`.
    aside: u128,
    others_first: u128,
    misses: u32,
    /// Time and sequence number when the span was last checked.
    checked: (u64, u64),
}

impl Default for Wheel {
    fn default() -> Self {
        Self {
            first: NOTHING,
            shift: 0,
            now: 0,
            groups: 0,
            taken: [0; GROUP],
            slots: Box::new([0; SLOTS]),
            ladder: Ladder::default(),
            far: Far::new(FAR_SHIFT),
            moving: Vec::new(),
            behind_first: NOTHING,
            aside: NOTHING,
            others_first: NOTHING,
            misses: 0,
            checked: (0, 0),
        }
    }
}

impl FutureEventList for Wheel {
    #[inline(always)]
    fn push(&mut self, key: u128) {
        if is_nothing(self.first) {
            self.first = key;
            return;
        }
        let later = key ^ self.first ^ lesser(key, self.first);
        self.first = lesser(key, self.first);
        self.put_into_slot(later);
    }

    fn pop(&mut self) -> Option<u128> {
        let key = self.take()?;
        self.now = self.now.max(key::time(key));
        Some(key)
    }

    fn len(&self) -> usize {
        let taken = self.taken.iter().map(|bits| bits.count_ones() as usize);
        taken.sum::<usize>()
            + self.ladder.len()
            + self.far.len()
            + usize::from(!is_nothing(self.first))
            + usize::from(!is_nothing(self.aside))
    }
}

impl Wheel {
    /// Removes the least key, and leaves it to the caller to move `now`.
    #[inline(always)]
    pub(crate) fn take(&mut self) -> Option<u128> {
        loop {
            if self.first < self.others_first {
                let key = self.first;
                self.first = self.take_from_slots();
                return Some(key);
            }
            let key = self.others_first;
            if self.aside < self.behind_first {
                (self.aside, self.others_first) = (NOTHING, self.behind_first);
                return Some(key);
            }
            if is_nothing(key) {
                return None;
            }
            if self.take_from_behind() {
                return Some(key);
            }
        }
    }

    #[inline(always)]
    fn put_into_slot(&mut self, key: u128) {
        let time = key::time(key);
        let slot = (time >> self.shift) as usize % SLOTS;
        let (group, bit) = (slot / GROUP, 1 << (slot % GROUP));
        let ahead = time.wrapping_sub(self.now) >> self.shift;
        if ahead >= REACH || self.taken[group] & bit != 0 {
            return self.push_behind(key);
        }
        self.slots[slot] = key;
        self.taken[group] |= bit;
        self.groups |= 1 << group;
    }

    /// Takes the least key out of its slot.
    #[inline(always)]
    fn take_from_slots(&mut self) -> u128 {
        if self.groups == 0 {
            return NOTHING;
        }
        let start = ((self.now >> self.shift) / GROUP as u64) as u32;
        let ahead = self.groups.rotate_right(start).trailing_zeros();
        let group = start.wrapping_add(ahead) as usize % GROUP;
        let taken = self.taken[group];
        self.taken[group] &= taken - 1;
        self.groups ^= u64::from(self.taken[group] == 0) << group;
        self.slots[(group * GROUP + taken.trailing_zeros() as usize) % SLOTS]
    }

    /// Adds a key outside of wheel and ladder, if no other one is there.
    #[inline(always)]
    pub(crate) fn push_aside(&mut self, key: u128) {
        if !is_nothing(self.aside) {
            return self.push(key);
        }
        (self.aside, self.others_first) = (key, self.behind_first.min(key));
    }

    fn behind_changed(&mut self) {
        let far = self.far.start().unwrap_or(NOTHING);
        self.behind_first = self.ladder.first().map_or(far, |first| first.min(far));
        self.others_first = self.behind_first.min(self.aside);
    }

    /// Adds a key for which the wheel has no slot.
    #[cold]
    #[inline(never)]
    fn push_behind(&mut self, key: u128) {
        let ahead = key::time(key).wrapping_sub(self.now) >> self.shift;
        let is_far = ahead >= REACH && self.moving.is_empty() && self.far.push(key, self.now);
        let least = match self.far.start() {
            Some(start) if is_far => start,
            _ => {
                self.ladder.push(key);
                key
            }
        };
        self.behind_first = self.behind_first.min(least);
        self.others_first = self.others_first.min(least);
        self.misses += 1;
        if self.misses >= MISSES && self.moving.is_empty() {
            self.fit_span(key::seq(key));
        }
    }

    /// Removes `behind_first` from the ladder. If it is the start of the far keys instead, moves the first of those
    /// into the wheel, and returns `false`.
    #[cold]
    #[inline(never)]
    fn take_from_behind(&mut self) -> bool {
        let is_far = self.far.start() == Some(self.behind_first);
        if is_far {
            self.far.take_first(&mut self.moving);
            // If time has not come near, they go into the ladder.
            for at in 0..self.moving.len() {
                self.push(self.moving[at]);
            }
            self.moving.clear();
        } else {
            self.ladder.pop();
        }
        self.behind_changed();
        !is_far
    }

    /// Fits the span of slots to the recent rate of events. If it changes, the ladder takes over the keys.
    #[inline(never)]
    fn fit_span(&mut self, seq: u64) {
        self.misses = 0;
        let (time, keys) = (
            self.now - self.checked.0,
            seq.saturating_sub(self.checked.1),
        );
        self.checked = (self.now, self.checked.1 + keys);
        let span = time.checked_div(keys * SLOTS_PER_KEY).unwrap_or(0);
        // With some slack, so that a steady rate keeps its span.
        if span == 0 || (3..10).contains(&((span * 4) >> self.shift)) {
            return;
        }
        self.shift = span.ilog2();
        while self.far.start().is_some() {
            self.far.take_first(&mut self.moving);
            self.moving.drain(..).for_each(|key| self.ladder.push(key));
        }
        self.far.shift = (self.shift + FAR_SHIFT).min(u64::BITS - 1);
        self.groups = 0;
        for (taken, slots) in self.taken.iter_mut().zip(self.slots.chunks(GROUP)) {
            while *taken != 0 {
                self.ladder.push(slots[taken.trailing_zeros() as usize]);
                *taken &= *taken - 1;
            }
        }
        self.behind_changed();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Stream, standard_exponential};

    /// Its order is tested together with that of the ladder.
    #[test]
    fn most_keys_stay_out_of_the_ladder_at_any_rate() {
        let (mut wheel, mut bits) = (Wheel::default(), Stream::new(1));
        let (mut now, mut seq) = (0, 0);
        for mean in [1e4, 1e9, 1e6] {
            let mut missed = 0;
            for _ in 0..20_000 {
                let before = wheel.ladder.len();
                let delay = (mean * standard_exponential(&mut bits)) as u64;
                seq += 1;
                wheel.push(key::pack(now + delay, seq, 0));
                missed += wheel.ladder.len() - before;
                if wheel.len() > 20 {
                    now = key::time(wheel.pop().unwrap());
                }
            }
            // At most one slot in `SLOTS_PER_KEY` is taken.
            assert!(missed < 20_000 / SLOTS_PER_KEY as usize, "{mean}: {missed}");
        }
    }

    #[test]
    fn timeouts_beyond_the_wheel_stay_out_of_the_ladder() {
        let (mut wheel, mut longest) = (Wheel::default(), 0);
        // An event every millisecond sets a timeout of two seconds.
        for step in 0..20_000 {
            let now = step * 1_000_000;
            wheel.push(key::pack(now + 1_000_000, 2 * step, 0));
            wheel.push(key::pack(now + 2_000_500_000, 2 * step + 1, 1));
            while key::payload(wheel.pop().unwrap()) == 1 {}
            if step > 15_000 {
                longest = longest.max(wheel.ladder.len());
            }
        }
        assert!(wheel.len() >= 1_999 && longest < 10, "{longest}");
    }
}
