//! The event loop: the clock, the future event list and the timers in one order.
//!
//! It has no callbacks: the user asks for the next event and handles it.

use std::marker::PhantomData;

use clock::{Duration, Instant};

use crate::event::{Payload, Stamp};
use crate::event_list::FutureEventList;
use crate::key::{self, RESERVED, SEQ_END, TIME_END};
use crate::random::mix;
use crate::timers::{self, Fifo, TimerClass};
use crate::wheel::Wheel;

/// With fewer sequence numbers left than this, the run must end.
const SEQ_RESERVE: u64 = 1 << 20;

/// For the fingerprint: odd and without a pattern in its bits (2^64 divided by the golden ratio).
const FINGERPRINT_FACTOR: u64 = 0x9E37_79B9_7F4A_7C15;
/// The same for the payload (the second constant of `SplitMix64`).
const PAYLOAD_FACTOR: u64 = 0xBF58_476D_1CE4_E5B9;

/// The current time and the scheduled events. Events run in the order of their times, and at the same
/// time in the order in which they were scheduled or armed.
pub struct Engine<E: Payload> {
    list: Wheel,
    seq: u64,
    events: u64,
    trajectory: u64,
    fifos: Vec<Fifo>,
    event: PhantomData<fn(E) -> E>,
}

impl<E: Payload> Engine<E> {
    /// An engine at time zero in which nothing is scheduled.
    pub fn new() -> Self {
        Self {
            list: Wheel::default(),
            seq: 0,
            events: 0,
            trajectory: 0,
            fifos: Vec::new(),
            event: PhantomData,
        }
    }

    /// The time of the event that was dispatched last, or the `until` up to which [`next`](Self::next)
    /// found nothing more.
    #[inline]
    pub fn now(&self) -> Instant {
        Instant::from_nanos(self.list.now)
    }

    /// Schedules `event` for `at`, which must not be in the past (it would run at once). Events from
    /// 2^60 ns (36.5 years) on, [`Instant::NEVER`] included, never run.
    #[inline(never)]
    pub fn schedule(&mut self, at: Instant, event: E) -> Stamp {
        self.add(self.time_of(at), event, Wheel::push)
    }

    /// The same for a time from now. Always inlined, for the few places that schedule most events.
    #[inline(always)]
    pub fn schedule_in(&mut self, delay: Duration, event: E) -> Stamp {
        let (time, is_never) = self.list.now.overflowing_add(delay.as_nanos());
        if is_never {
            std::hint::cold_path();
            return self.schedule(Instant::NEVER, event);
        }
        self.add(time, event, Wheel::push)
    }

    /// Like [`schedule`](Self::schedule), for events of which each schedules the next, such as the arrivals
    /// of a source: one of them is kept outside of the list, which is faster.
    #[inline(always)]
    pub fn schedule_aside(&mut self, at: Instant, event: E) -> Stamp {
        self.add(self.time_of(at), event, Wheel::push_aside)
    }

    /// Schedules `event` with the stamp of a cancelled one, whose place it takes among the events of that instant.
    #[cold]
    pub fn schedule_in_place_of(&mut self, stamp: Stamp, at: Instant, event: E) {
        let time = self.time_of(at);
        if time < TIME_END {
            put(&mut self.list, key::pack(time, stamp.0, event.pack()));
        }
    }

    #[inline(always)]
    fn time_of(&self, at: Instant) -> u64 {
        debug_assert!(at.as_nanos() >= self.list.now, "scheduled in the past");
        at.as_nanos().max(self.list.now)
    }

    #[inline(always)]
    fn add(&mut self, time: u64, event: E, push: fn(&mut Wheel, u128)) -> Stamp {
        let bits = event.pack();
        debug_assert!(bits < RESERVED, "kind 15 belongs to the engine");
        let seq = self.take_number();
        if time < TIME_END {
            push(&mut self.list, key::pack(time, seq, bits));
        }
        Stamp(seq)
    }

    /// The class of timers with this timeout; the same timeout gives the same class. Call it during set-up:
    /// it searches all classes (at most 2^28).
    pub fn timer_class(&mut self, timeout: Duration) -> TimerClass {
        let known = self.fifos.iter().position(|f| f.timeout == timeout);
        let class = known.unwrap_or_else(|| {
            self.fifos.push(Fifo::new(timeout));
            self.fifos.len() - 1
        });
        assert!(class + 1 < 1 << 28, "more than 2^28 distinct timeouts");
        TimerClass(class as u32)
    }

    /// Schedules `event` for `now` plus the timeout of the class, in constant time. To cancel it,
    /// forget the stamp: see `live` in [`next`](Self::next).
    #[inline(always)]
    pub fn arm(&mut self, class: TimerClass, event: E) -> Stamp {
        let bits = event.pack();
        debug_assert!(bits < RESERVED, "kind 15 belongs to the engine");
        let seq = self.take_number();
        let fifo = &mut self.fifos[class.0 as usize];
        let due = self.list.now.saturating_add(fifo.timeout.as_nanos());
        if due < TIME_END {
            let key = key::pack(due, seq, bits);
            if fifo.is_empty() {
                put(&mut self.list, timers::sentinel(key, class.0));
            }
            fifo.push(key);
        }
        Stamp(seq)
    }

    /// The next event at or before `until`; the time moves to it. Without such an event, the time moves to
    /// `until` (unless that is never), and all scheduled events stay.
    ///
    /// `live(event, stamp)` is called for armed timers only. It returns false for a cancelled one, which is
    /// then dropped. A cancelled timer must stay cancelled, because it may have been dropped early.
    #[inline(always)]
    pub fn next(
        &mut self,
        until: Instant,
        live: impl Fn(E, Stamp) -> bool + Copy,
    ) -> Option<(E, Stamp)> {
        while let Some(key) = self.list.take() {
            if key::time(key) > until.as_nanos() {
                std::hint::cold_path();
                put(&mut self.list, key);
                break;
            }
            if key::payload(key) < RESERVED {
                return Some(self.dispatch(key));
            }
            if let Some(timer) = expire(&mut self.list, &mut self.fifos, key, live) {
                return Some(self.dispatch(timer));
            }
        }
        self.advance(until);
        None
    }

    /// Moves the time to an instant before which nothing is scheduled, unless that is never.
    #[inline]
    pub fn advance(&mut self, to: Instant) {
        if to.as_nanos() < TIME_END {
            self.list.now = self.list.now.max(to.as_nanos());
        }
    }

    /// Events dispatched so far.
    #[inline]
    pub fn events(&self) -> u64 {
        self.events
    }

    /// A hash of the trajectory: time and payload of every dispatched event, in order. Two runs that
    /// differ in one event only differ here too.
    pub fn fingerprint(&self) -> u64 {
        mix(self.trajectory ^ mix(self.events))
    }

    /// Events scheduled and timers armed that have been neither dispatched nor dropped; cancelled
    /// timers count until they are dropped.
    pub fn pending(&self) -> usize {
        let armed = self
            .fifos
            .iter()
            .map(|f| f.timers().len().saturating_sub(1));
        self.list.len() + armed.sum::<usize>()
    }

    /// Whether fewer than 2^20 of the 2^36 sequence numbers of a run are left. The run should then be
    /// stopped: `next` still works, but `schedule` and `arm` panic after the last number.
    #[inline]
    pub fn exhausted(&self) -> bool {
        self.seq > SEQ_END - SEQ_RESERVE
    }

    #[inline]
    fn take_number(&mut self) -> u64 {
        let seq = self.seq;
        assert!(seq < SEQ_END, "2^36 events have been scheduled in one run");
        self.seq = seq + 1;
        seq
    }

    #[inline]
    fn dispatch(&mut self, key: u128) -> (E, Stamp) {
        let (time, bits) = (key::time(key), key::payload(key));
        debug_assert!(time >= self.list.now, "time runs backwards");
        self.list.now = time;
        self.events += 1;
        // Each step is a bijection of the old value, so that two runs that differ once stay different
        // when the same events follow.
        let event = time.wrapping_add(u64::from(bits).wrapping_mul(PAYLOAD_FACTOR));
        let h = (self.trajectory ^ event).wrapping_mul(FINGERPRINT_FACTOR);
        self.trajectory = h ^ h >> 32;
        (E::unpack(bits), Stamp(key::seq(key)))
    }
}

/// Adds a key; not inlined, for paths that are rare.
#[cold]
#[inline(never)]
fn put(list: &mut Wheel, key: u128) {
    list.push(key);
}

/// Handles a sentinel: takes its timer, unless that was cancelled, and makes a sentinel for the next
/// timer that is live.
#[cold]
#[inline(never)]
fn expire<E: Payload>(
    list: &mut Wheel,
    fifos: &mut [Fifo],
    sentinel: u128,
    live: impl Fn(E, Stamp) -> bool + Copy,
) -> Option<u128> {
    let class = timers::class_of(key::payload(sentinel));
    let wanted = |k: u128| live(E::unpack(key::payload(k)), Stamp(key::seq(k)));
    let fifo = &mut fifos[class];
    // The sentinel is that of the first timer, which is removed only here.
    let (&first, others) = fifo.timers().split_first()?;
    let first = wanted(first).then_some(first);
    let cancelled = others.iter().take_while(|&&timer| !wanted(timer)).count();
    if let Some(&next) = others.get(cancelled) {
        list.push(timers::sentinel(next, class as u32));
    }
    fifo.remove(1 + cancelled);
    first
}

impl<E: Payload> Default for Engine<E> {
    fn default() -> Self {
        Self::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Copy, Clone, PartialEq, Debug)]
    struct Event(u32);

    impl Payload for Event {
        fn pack(self) -> u32 {
            self.0
        }
        fn unpack(bits: u32) -> Self {
            Self(bits)
        }
    }

    #[test]
    fn events_keep_their_order_up_to_the_last_sequence_number() {
        let mut engine = Engine::new();
        engine.seq = SEQ_END - SEQ_RESERVE;
        assert!(!engine.exhausted());
        engine.schedule(Instant::ZERO, Event(1));
        assert!(engine.exhausted());
        engine.seq = SEQ_END - 1;
        engine.schedule(Instant::ZERO, Event(2));
        let mut next = || engine.next(Instant::NEVER, |_, _| true).map(|e| e.0);
        assert_eq!(
            [next(), next(), next()],
            [Some(Event(1)), Some(Event(2)), None]
        );
    }

    #[test]
    #[should_panic(expected = "2^36 events")]
    fn sequence_numbers_never_repeat() {
        let mut engine = Engine::new();
        engine.seq = SEQ_END;
        engine.schedule(Instant::ZERO, Event(1));
    }
}
