//! A ladder queue as the future event list (after Tang, Goh and Thng, 2005): constant time per event
//! where a heap takes a logarithm.
//!
//! Four places hold the keys, in the order in which they will come out:
//!
//! - *bottom*: the next few, sorted; new keys are inserted with a short shift;
//! - *spill*: what did not fit into the bottom, unsorted;
//! - *rungs*: buckets of equal time spans; each rung divides one bucket of the rung before;
//! - *top*: everything later, unsorted.
//!
//! A key moves a few times, together with others, before it is sorted among a few. A small number of events
//! stays in the bottom. The bottom ends at a key, not at a time, so that many events of one time are split as
//! well. The width of the buckets depends on their keys, so that any distribution of times works: after at
//! most 60 rungs all times are separate.

use crate::buckets::Chunks;
use crate::event_list::FutureEventList;
use crate::key::{self, TIME_END};
use crate::rung::Rung;

// The three values were the fastest of a grid, with exponential increments and 10 to 10^6 events.

/// The bottom is split when a key would be inserted further than this from its end.
const MAX_BOTTOM: usize = 48;
/// This many keys are sorted rather than spread over a rung.
const MAX_SORTED: usize = 48;
/// Keys per bucket where times are even; up to twice as many, as widths are powers of two.
const PER_BUCKET: usize = 2;

pub(crate) struct Ladder {
    /// Descending: the last one is the next.
    bottom: Vec<u128>,
    /// All keys of the bottom are below this.
    bottom_end: u128,
    /// Keys from `bottom_end` on, of times before `spill_end`.
    spill: Vec<u128>,
    spill_end: u64,
    /// The first `depth` are in use, the innermost last.
    rungs: Vec<Rung>,
    depth: usize,
    chunks: Chunks,
    /// Keys of times at or after the end of the outermost rung; empty where there is none.
    top: Vec<u128>,
    /// How many keys are outside of the bottom.
    later: usize,
}

impl Default for Ladder {
    fn default() -> Self {
        Self {
            bottom: Vec::with_capacity(2 * MAX_BOTTOM),
            bottom_end: u128::MAX,
            spill: Vec::new(),
            spill_end: TIME_END,
            rungs: Vec::new(),
            depth: 0,
            chunks: Chunks::default(),
            top: Vec::new(),
            later: 0,
        }
    }
}

impl FutureEventList for Ladder {
    #[inline]
    fn push(&mut self, key: u128) {
        if key >= self.bottom_end {
            return self.push_later(key);
        }
        let len = self.bottom.len();
        // The second condition is never true. It tells the compiler that `push` does not have to make room.
        if len >= MAX_BOTTOM || len == self.bottom.capacity() {
            return self.insert_into_bottom(key);
        }
        self.bottom.push(key);
        // With this slice the loop needs no bounds checks.
        let keys = &mut self.bottom[..=len];
        let mut place = len;
        while place > 0 && keys[place - 1] < key {
            keys[place] = keys[place - 1];
            place -= 1;
        }
        keys[place] = key;
        // An event that takes the place of a cancelled one may have the very same key.
        debug_assert!(keys.is_sorted_by(|later, sooner| later >= sooner));
    }

    #[inline]
    fn pop(&mut self) -> Option<u128> {
        self.first()?;
        self.bottom.pop()
    }

    fn len(&self) -> usize {
        self.bottom.len() + self.later
    }
}

impl Ladder {
    /// The least key.
    #[inline]
    pub(crate) fn first(&mut self) -> Option<u128> {
        if self.bottom.is_empty() {
            self.refill();
        }
        self.bottom.last().copied()
    }

    #[inline(never)]
    fn insert_into_bottom(&mut self, key: u128) {
        let place = self.bottom.partition_point(|&k| k > key);
        self.bottom.insert(place, key);
        // Only inserting far from the end is expensive. Keys of the same time are split only for the newest
        // key: older ones are timers, which arrive in the order of their keys.
        let far = self.bottom.len() - place > MAX_BOTTOM;
        if far && (place == 0 || key::time(self.bottom[0]) > key::time(key)) {
            // The later half becomes spill.
            let half = self.bottom.len() / 2;
            self.bottom_end = self.bottom[half - 1];
            self.spill.extend(self.bottom.drain(..half));
            self.later += half;
        }
    }

    #[inline(never)]
    fn push_later(&mut self, key: u128) {
        self.later += 1;
        let time = key::time(key);
        if time < self.spill_end {
            return self.spill.push(key);
        }
        for rung in self.rungs[..self.depth].iter_mut().rev() {
            if time < rung.end {
                return rung.push(&mut self.chunks, time, key);
            }
        }
        self.top.push(key);
    }

    /// Brings the next keys into the empty bottom, if there are any.
    #[cold]
    #[inline(never)]
    fn refill(&mut self) {
        loop {
            if !self.spill.is_empty() {
                if self.settle_spill() {
                    return;
                }
            } else if self.depth > 0 {
                let rung = &mut self.rungs[self.depth - 1];
                if rung.take_bucket(&mut self.chunks, &mut self.spill) {
                    self.spill_end = rung.next_start();
                } else {
                    self.depth -= 1;
                    // The bucket that this rung divided is finished, too.
                    self.spill_end = self.inner_start();
                }
            } else if !self.top.is_empty() {
                std::mem::swap(&mut self.spill, &mut self.top);
            } else {
                self.bottom_end = u128::MAX;
                return;
            }
        }
    }

    /// Sorts the spill into the empty bottom, if it is short or of one time; else spreads it over a
    /// new rung.
    fn settle_spill(&mut self) -> bool {
        let (mut least, mut most) = (u128::MAX, 0);
        if self.spill.len() > MAX_SORTED {
            for &key in &self.spill {
                least = least.min(key);
                most = most.max(key);
            }
            let (first, last) = (key::time(least), key::time(most));
            if first < last {
                self.spread(first, last);
                return false;
            }
        }
        std::mem::swap(&mut self.bottom, &mut self.spill);
        self.bottom.sort_unstable_by(|a, b| b.cmp(a));
        self.later -= self.bottom.len();
        self.bottom_end = if self.bottom.len() > MAX_SORTED {
            // New keys of the same time are greater.
            self.bottom[0] + 1
        } else if self.spill_end >= TIME_END {
            u128::MAX
        } else {
            key::pack(self.spill_end, 0, 0)
        };
        true
    }

    /// Spreads the spill, whose times are `first..=last`, over a new innermost rung.
    fn spread(&mut self, first: u64, last: u64) {
        if self.depth == self.rungs.len() {
            self.rungs.push(Rung::default());
        }
        // Without a rung, later keys belong to the top.
        let end = if self.depth == 0 {
            last + 1
        } else {
            self.spill_end
        };
        let rung = &mut self.rungs[self.depth];
        rung.reset(first, last, end, self.spill.len() / PER_BUCKET);
        for &key in &self.spill {
            rung.push(&mut self.chunks, key::time(key), key);
        }
        self.spill.clear();
        self.depth += 1;
        self.spill_end = first;
    }

    /// The time from which on keys belong to the innermost rung.
    fn inner_start(&self) -> u64 {
        match self.rungs[..self.depth].last() {
            Some(rung) => rung.next_start(),
            None => TIME_END,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::heap::Heap;
    use crate::wheel::Wheel;

    /// Both lists and their oracle, fed alike.
    #[derive(Default)]
    struct Twins {
        ladder: Ladder,
        wheel: Box<Wheel>,
        heap: Heap,
        now: u64,
        seq: u64,
    }

    impl Twins {
        fn push(&mut self, delay: u64) {
            let time = (self.now + delay).min(TIME_END - 1);
            let key = key::pack(time, self.seq, self.seq as u32);
            self.seq += 1;
            self.push_key(key);
        }

        fn push_key(&mut self, key: u128) {
            self.ladder.push(key);
            match key % 7 {
                0 => self.wheel.push_aside(key),
                _ => self.wheel.push(key),
            }
            self.heap.push(key);
            assert_eq!(self.ladder.len(), self.heap.len());
        }

        fn pop(&mut self, bound: u128) -> Option<u128> {
            let expected = self.heap.pop();
            assert_eq!([self.ladder.pop(), self.wheel.pop()], [expected; 2]);
            let key = expected?;
            if key >= bound {
                // As the engine does at the end of a run.
                self.push_key(key);
                return None;
            }
            self.now = key::time(key);
            expected
        }

        fn drain(&mut self) {
            while self.pop(u128::MAX).is_some() {}
            assert_eq!((self.ladder.len(), self.wheel.len()), (0, 0));
        }
    }

    /// Delays of every scale, many of them equal.
    fn delay() -> impl Strategy<Value = u64> {
        prop_oneof![
            4 => 0..100_u64,
            2 => Just(0),
            2 => Just(1_000_000),
            2 => 0..10_000_000_u64,
            1 => (0..59_u32).prop_map(|bit| 1 << bit),
            1 => Just(TIME_END - 1),
        ]
    }

    #[derive(Clone, Debug)]
    enum Step {
        Push(u64),
        Burst(u16, u64, u64),
        Pop(u16),
        PopUntil(u64),
        Hold(u16, u64),
    }

    fn step() -> impl Strategy<Value = Step> {
        prop_oneof![
            4 => delay().prop_map(Step::Push),
            2 => (1..400_u16, delay(), delay()).prop_map(|(n, a, b)| Step::Burst(n, a, b)),
            3 => (1..300_u16).prop_map(Step::Pop),
            1 => delay().prop_map(Step::PopUntil),
            2 => (1..500_u16, delay()).prop_map(|(n, d)| Step::Hold(n, d)),
        ]
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(400))]
        #[test]
        fn keys_come_out_as_from_a_heap(steps in prop::collection::vec(step(), 1..60)) {
            let mut twins = Twins::default();
            for step in steps {
                match step {
                    Step::Push(delay) => twins.push(delay),
                    Step::Burst(n, first, spread) => {
                        for i in 0..u64::from(n) {
                            twins.push(first + i * 7919 % u64::from(n) * (spread / 1000));
                        }
                    }
                    Step::Pop(n) => {
                        for _ in 0..n {
                            twins.pop(u128::MAX);
                        }
                    }
                    Step::PopUntil(delay) => {
                        let bound = key::pack((twins.now + delay).min(TIME_END - 1), 0, 0);
                        while twins.pop(bound).is_some() {}
                    }
                    Step::Hold(n, delay) => {
                        for i in 0..u64::from(n) {
                            twins.pop(u128::MAX);
                            twins.push(delay / (1 + i % 5));
                        }
                    }
                }
            }
            twins.drain();
        }
    }

    #[test]
    fn a_large_population_turns_over() {
        let mut twins = Twins::default();
        let mut x = 1_u64;
        let mut delay = move || {
            x = x.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            x >> 40
        };
        for _ in 0..20_000 {
            twins.push(delay());
        }
        for i in 0..200_000 {
            twins.pop(u128::MAX);
            // Now and then none follows, or two do.
            for _ in 0..(i % 3) {
                twins.push(delay());
            }
        }
        twins.drain();
    }

    #[test]
    fn many_events_of_one_time_each_schedule_another() {
        let mut twins = Twins::default();
        for _ in 0..50_000 {
            twins.push(1_000);
        }
        for _ in 0..50_000 {
            twins.pop(u128::MAX);
            twins.push(0);
        }
        twins.drain();
        assert_eq!(twins.now, 1_000);
    }

    #[test]
    fn an_older_number_may_come_late() {
        // As the sentinels of timers do: the key is ahead of the list, its number is not new.
        let mut twins = Twins::default();
        for _ in 0..1_000 {
            twins.push(10);
            twins.seq += 9;
        }
        for i in 0..1_000 {
            let key = twins.pop(u128::MAX).expect("there are more");
            if i % 2 == 0 {
                twins.push_key(key::pack(10, key::seq(key) + 5, 0));
            }
        }
        twins.drain();
    }

    #[test]
    fn times_that_double_need_no_more_than_a_rung_each() {
        let mut twins = Twins::default();
        for bit in 0..60 {
            for _ in 0..100 {
                twins.push((1 << bit) - 1);
            }
        }
        twins.drain();
        assert!(twins.ladder.rungs.len() <= 60);
    }

    #[test]
    fn nothing_is_allocated_once_warm() {
        let mut ladder = Ladder::default();
        let mut seq = 0;
        let mut turn = |ladder: &mut Ladder, now: u64| {
            seq += 1;
            ladder.push(key::pack(now + seq * 7919 % 100_000, seq, 0));
        };
        for _ in 0..5_000 {
            turn(&mut ladder, 0);
        }
        let held = |l: &Ladder| {
            let rungs: usize = l.rungs.iter().map(|r| r.buckets.capacity()).sum();
            l.bottom.capacity() + l.spill.capacity() + l.top.capacity() + l.chunks.held() + rungs
        };
        let mut warm = 0;
        for i in 0..400_000 {
            let key = ladder.pop().expect("it holds 5000");
            turn(&mut ladder, key::time(key));
            if i == 200_000 {
                warm = held(&ladder);
            }
        }
        assert_eq!(held(&ladder), warm);
    }
}
