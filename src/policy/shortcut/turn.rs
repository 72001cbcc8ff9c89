//! The shortcut for a call that meets a failure: an attempt fails or times out, a backoff ends, or the breaker refuses it.
//!
//! The layers decide as they do in a [walk](crate::walk); only the way from one to the next is known in advance.

use super::{Shortcut, frame, layer};
use crate::driver::{Action, Attempt, CallEvent, Env, Sink, TimerId};
use crate::frame::{Frame, Root};
use crate::layer::{Ascend, Descend, Fired, Layer};
use crate::outcome::Outcome;
use crate::pipeline::Pipeline;
use crate::retry::RetryLayer;
use crate::timeout::TimeoutLayer;
use clock::Instant;

/// What [`Shortcut::turn`] has decided.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Turn {
    /// The attempt that has timed out.
    pub cancel: Option<Attempt>,
    /// The circuit breaker, if it has refused the call.
    pub refused_by: Option<TimerId>,
    /// An attempt to send, with a new timeout.
    pub send: Option<Attempt>,
    /// The timer of a backoff, and its end.
    pub backoff: Option<(TimerId, Instant)>,
    /// The end of the call.
    pub finish: Option<Outcome>,
    /// Whether the circuit breaker has changed its state.
    pub breaker_changed: bool,
}

/// A plain retry asks for nothing but its timer.
struct Backoff<'a>(&'a mut Option<(TimerId, Instant)>);

impl Sink for Backoff<'_> {
    #[inline(always)]
    fn push(&mut self, action: Action) {
        if let Action::SetTimer(timer, at) = action {
            *self.0 = Some((timer, at));
        }
    }
}

impl Shortcut {
    /// Whether [`turn`](Self::turn) can handle an event.
    #[inline]
    pub fn can_turn(&self, event: CallEvent) -> bool {
        self.is_in_usual_order && !matches!(event, CallEvent::Wake | CallEvent::Abandon)
    }

    /// Does what [`Pipeline::handle`] would for an event that the call waits for; at its start, whatever the frames
    /// contain. The timeout that was set before is over.
    #[inline(always)]
    pub fn turn(
        &self,
        pipeline: &mut Pipeline,
        now: Instant,
        call: &mut [Frame],
        event: CallEvent,
        env: &mut impl Env,
    ) -> Turn {
        debug_assert!(self.can_turn(event));
        let mut turn = Turn::default();
        let mut own = if event == CallEvent::Start {
            Frame::default()
        } else {
            call[0]
        };
        let root = &mut Root(&mut own);
        // The outcome that is on its way out; `None` while the call is on its way in.
        let mut outcome = None;
        match event {
            CallEvent::Timer(timer) if timer == self.timeout => {
                turn.cancel = root.give_up();
                outcome = Some(Outcome::Timeout);
            }
            CallEvent::Timer(timer) => {
                if let Some(Layer::Retry(retry)) = layer(pipeline, timer)
                    && let (frame, out) = (&mut call[frame(timer)], &mut Backoff(&mut None))
                    && let Fired::GiveUp(outcome) = retry.fire(timer, now, root, frame, env, out)
                {
                    turn.finish = Some(outcome);
                }
            }
            CallEvent::Ended(attempt, ended) => {
                root.end(attempt);
                outcome = Some(ended);
            }
            _ => {
                if let Some(Layer::Retry(retry)) = layer(pipeline, self.starts) {
                    retry.count_start(now);
                }
                call[frame(self.retry)] = RetryLayer::first_run(0);
                call[frame(self.breaker)] = Frame::default();
            }
        }
        call[frame(self.timeout)] = Frame::default();
        while turn.finish.is_none() {
            if let Some(Layer::CircuitBreaker(breaker)) = layer(pipeline, self.breaker) {
                let (before, frame) = (breaker.counts(), &mut call[frame(self.breaker)]);
                if let Some(outcome) = outcome {
                    breaker.record(now, outcome, false, frame);
                } else if breaker.admit_at(0, now, frame) == Descend::Refuse {
                    turn.refused_by = Some(self.breaker);
                    root.set_refused(true);
                    outcome = Some(Outcome::Rejected);
                }
                turn.breaker_changed |= breaker.counts() != before;
            }
            let Some(ended) = outcome.take() else {
                call[frame(self.timeout)] = TimeoutLayer::armed();
                turn.send = Some(root.send());
                break;
            };
            let Some(Layer::Retry(retry)) = layer(pipeline, self.retry) else {
                turn.finish = Some(ended);
                break;
            };
            let mut backoff = None;
            let (frame, out) = (&mut call[frame(self.retry)], &mut Backoff(&mut backoff));
            match retry.record(self.retry, now, ended, root, frame, env, out) {
                Ascend::Again => {}
                Ascend::Pass(outcome) => turn.finish = Some(outcome),
                Ascend::Wait => {
                    turn.backoff = backoff;
                    break;
                }
            }
        }
        if let Some(outcome) = &mut turn.finish {
            let mut layers = pipeline.layers.iter();
            while let Some(Layer::Fallback(layer)) = layers.next() {
                *outcome = layer.record(*outcome, root.is_refused());
            }
        }
        call[0] = own;
        turn
    }
}
