//! A Markov-modulated Poisson process (MMPP).

use crate::core::sampler;
use clock::{Duration, Instant};
use engine::{Sampler, Stream, standard_exponential};
use model::MmppState;
use std::collections::VecDeque;

/// Poisson arrivals at a rate that jumps between states, each held for a random time.
#[derive(Debug)]
pub(crate) struct Mmpp {
    states: Vec<(f64, Sampler)>,
    /// The state drawn last.
    state: usize,
    /// The rate and the end of the current state, and of those drawn in advance.
    holds: VecDeque<(f64, Instant)>,
    /// Whether the states change so often that the next request comes after all that were drawn.
    pub(super) is_wake_up: bool,
    left: f64,
    since: Instant,
    stream: Stream,
}

/// The number of states that are drawn in advance.
const LOOK_AHEAD: usize = 1_000;

impl Mmpp {
    pub(crate) fn new(states: &[MmppState], stream: Stream) -> Self {
        let states: Vec<_> = states
            .iter()
            .map(|s| (s.rate, sampler::lower(&s.hold)))
            .collect();
        let state = states.len() - 1;
        let mut mmpp = Self {
            states,
            state,
            holds: VecDeque::new(),
            is_wake_up: false,
            left: 0.0,
            since: Instant::ZERO,
            stream,
        };
        mmpp.draw();
        mmpp
    }

    fn draw(&mut self) {
        self.state = (self.state + 1) % self.states.len();
        let (rate, hold) = &self.states[self.state];
        let begin = self.holds.back().map_or(Instant::ZERO, |(_, end)| *end);
        // States that are held for no time would follow each other without end.
        let hold = hold.sample(&mut self.stream).max(Duration::from_nanos(1));
        self.holds.push_back((*rate, begin + hold));
    }

    pub(super) fn next(
        &mut self,
        now: Instant,
        surge: f64,
        stream: &mut Stream,
    ) -> Option<Instant> {
        self.advance(now, surge);
        if !std::mem::take(&mut self.is_wake_up) {
            self.left = standard_exponential(stream);
        }
        self.due(surge)
    }

    pub(super) fn advance(&mut self, now: Instant, surge: f64) {
        while let Some(&(rate, end)) = self.holds.front()
            && self.since < now
        {
            let until = end.min(now);
            self.left -= surge * rate * until.since(self.since).as_secs_f64();
            self.since = until;
            if until == end {
                if self.holds.len() == 1 {
                    self.draw();
                }
                self.holds.pop_front();
            }
        }
        self.left = self.left.max(0.0);
    }

    /// When the next request comes with this surge, or when to ask again.
    pub(super) fn due(&mut self, surge: f64) -> Option<Instant> {
        self.is_wake_up = false;
        if surge <= 0.0 || self.states.iter().all(|(rate, _)| *rate <= 0.0) {
            return None;
        }
        let mut at = self.since;
        let mut left = self.left;
        let mut index = 0;
        loop {
            let (rate, state_end) = self.holds[index];
            let end = at + Duration::from_secs_f64(left / (rate * surge));
            if rate > 0.0 && end <= state_end {
                return Some(end);
            }
            if state_end == Instant::NEVER {
                return None;
            }
            if index == LOOK_AHEAD {
                self.is_wake_up = true;
                return Some(state_end);
            }
            left -= rate * surge * state_end.since(at).as_secs_f64();
            at = state_end;
            index += 1;
            if index == self.holds.len() {
                self.draw();
            }
        }
    }
}
