//! The breakers of a pipeline's layer, one for all or one for each target instance, and how many of
//! them are open.

use super::waiting::WaitingCalls;
use super::{BreakerState, CircuitBreaker, Permit};
use crate::config::{BreakerConfig, BreakerLibrary};
use crate::driver::{Env, Sink, Token};
use crate::frame::{Frame, Root};
use crate::layer::Descend;
use crate::outcome::Outcome;
use crate::scoped::Scoped;
use clock::Instant;

/// A call's permit is kept in its frame: the epoch as the state (0 is no permit), and the time of its admission.
#[derive(Clone, Debug)]
pub(crate) struct BreakerLayer {
    breakers: Scoped<CircuitBreaker>,
    open: u32,
    half_open: u32,
    /// Only where calls wait for the probes, and are not refused.
    waiting: Option<Box<WaitingCalls>>,
}

impl BreakerLayer {
    pub(crate) fn new(config: &BreakerConfig, instances: u32) -> Self {
        let breakers = Scoped::new(config.scope, instances, CircuitBreaker::new(config));
        Self {
            breakers,
            open: 0,
            half_open: 0,
            waiting: (config.library == Some(BreakerLibrary::Cockatiel)).then(Box::default),
        }
    }

    /// Closes all breakers.
    pub(crate) fn close(&mut self, now: Instant) {
        for breaker in self.breakers.iter_mut() {
            breaker.close(now);
        }
        (self.open, self.half_open) = (0, 0);
    }

    /// Closes the breaker of an instance, if it has one of its own.
    pub(crate) fn close_one(&mut self, now: Instant, instance: u32) {
        if self.breakers.per_instance {
            self.watch(instance, |breaker| breaker.close(now));
        }
    }

    /// How many are open, and half-open.
    #[inline]
    pub(crate) fn counts(&self) -> (u32, u32) {
        (self.open, self.half_open)
    }

    /// Whether the counts are right and no probe is in flight.
    #[cfg(test)]
    pub(crate) fn is_idle(&self) -> bool {
        let count = |state| {
            self.breakers
                .iter()
                .filter(|b| b.last_state() == state)
                .count()
        };
        count(BreakerState::Open) == self.open as usize
            && count(BreakerState::HalfOpen) == self.half_open as usize
            && self.breakers.iter().all(CircuitBreaker::is_idle)
            && self.waiting.as_deref().is_none_or(WaitingCalls::is_empty)
    }

    #[inline(always)]
    pub(crate) fn admit(
        &mut self,
        now: Instant,
        token: Token,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
    ) -> Descend {
        let Some(index) = self.breakers.select(root, env) else {
            return Descend::Pass;
        };
        let decision = self.admit_at(index, now, frame);
        if decision == Descend::Refuse
            && let Some(waiting) = &mut self.waiting
            && self.breakers.get(index).awaits_probes()
        {
            *frame = waiting.join(index, token);
            return Descend::Wait;
        }
        decision
    }

    /// Whether a breaker is half-open at which calls wait for the probes.
    pub(crate) fn holds_calls(&self) -> bool {
        self.waiting.is_some() && self.half_open > 0
    }

    /// Whether the call has waited here, and is now to ask again.
    pub(crate) fn wake(&self, frame: &mut Frame) -> bool {
        let is_woken = self.waiting.as_ref().is_some_and(|it| it.is_woken(frame));
        if is_woken {
            *frame = Frame::default();
        }
        is_woken
    }

    /// A call that may be waiting has another token from now on.
    pub(crate) fn rename(&mut self, frame: &Frame, token: Token) {
        if let Some(waiting) = &mut self.waiting {
            waiting.rename(frame, token);
        }
    }

    /// A call has left the breaker with this index. Wakes those that wait there, unless the probes have yet to decide.
    #[inline]
    pub(crate) fn wake_waiting(&mut self, index: u32, out: &mut impl Sink) {
        if let Some(waiting) = &mut self.waiting
            && !waiting.is_empty()
            && !self.breakers.get(index).awaits_probes()
        {
            waiting.wake_all(index, out);
        }
    }

    /// Admits a call if the only breaker is closed, and has been since the last event.
    #[inline(always)]
    pub(crate) fn admit_if_closed(&mut self, now: Instant, frame: &mut Frame) -> bool {
        self.counts() == (0, 0)
            && self.watch(0, |breaker| breaker.state(now)) == BreakerState::Closed
            && self.admit_at(0, now, frame) == Descend::Pass
    }

    /// Asks the breaker with this index.
    #[inline(always)]
    pub(crate) fn admit_at(&mut self, index: u32, now: Instant, frame: &mut Frame) -> Descend {
        let Ok(permit) = self.watch(
            index,
            #[inline(always)]
            |breaker| breaker.admit(now),
        ) else {
            return Descend::Refuse;
        };
        *frame = Frame {
            state: permit.epoch,
            index,
            word: permit.admitted.as_nanos(),
        };
        Descend::Pass
    }

    #[inline]
    pub(crate) fn record(
        &mut self,
        now: Instant,
        outcome: Outcome,
        by_caller: bool,
        frame: &mut Frame,
    ) {
        if let Some((index, permit)) = take(frame) {
            self.watch(
                index,
                #[inline(always)]
                |breaker| breaker.end(now, permit, |set| set.covers(outcome, by_caller)),
            );
        }
    }

    pub(crate) fn release(&mut self, now: Instant, frame: &mut Frame, out: &mut impl Sink) {
        if let Some(waiting) = &mut self.waiting {
            waiting.leave(frame);
        }
        if let Some((index, permit)) = take(frame) {
            self.watch(index, |breaker| breaker.release(now, permit));
            self.wake_waiting(index, out);
        }
    }

    /// Calls a breaker, and updates the counts if its state changes.
    #[inline(always)]
    fn watch<R>(&mut self, index: u32, f: impl FnOnce(&mut CircuitBreaker) -> R) -> R {
        let breaker = self.breakers.get(index);
        let before = breaker.last_state();
        let result = f(breaker);
        let after = breaker.last_state();
        if before != after {
            core::hint::cold_path();
            self.open = self.open + u32::from(after == BreakerState::Open)
                - u32::from(before == BreakerState::Open);
            self.half_open = self.half_open + u32::from(after == BreakerState::HalfOpen)
                - u32::from(before == BreakerState::HalfOpen);
        }
        result
    }
}

#[inline]
fn take(frame: &mut Frame) -> Option<(u32, Permit)> {
    let Frame {
        state: epoch,
        index,
        word,
    } = core::mem::take(frame);
    (epoch != 0).then(|| {
        (
            index,
            Permit {
                epoch,
                admitted: Instant::from_nanos(word),
            },
        )
    })
}
