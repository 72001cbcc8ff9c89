//! Timeout: gives up the inner call after a time. It has no state between calls.

use crate::config::{Span, TimeoutConfig};
use crate::driver::{Action, Env, Sink, TimerId};
use crate::frame::Frame;
use crate::layer::{Ascend, Fired};
use crate::outcome::Outcome;
use clock::{Duration, Instant};

const ARMED: u32 = 1;
/// The timeout has fired, and this call is what it has left running.
const DETACHED: u32 = 2;

#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeoutLayer(pub(crate) TimeoutConfig);

impl TimeoutLayer {
    pub(crate) fn constant(&self) -> Option<Duration> {
        match self.0.after {
            Span::Constant(span) => Some(span),
            Span::Sampled(_) => None,
        }
    }

    #[inline(always)]
    pub(crate) fn admit(
        &self,
        id: TimerId,
        now: Instant,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        let span = match self.0.after {
            Span::Constant(span) => span,
            Span::Sampled(source) => env.sample(source),
        };
        *frame = Self::armed();
        out.push(Action::SetTimer(id, now + span));
    }

    /// The frame of a call whose timer is set.
    #[inline]
    pub(crate) fn armed() -> Frame {
        Frame {
            state: ARMED,
            ..Frame::default()
        }
    }

    /// The frame of a call that goes on after the timeout.
    pub(crate) fn detached() -> Frame {
        Frame {
            state: DETACHED,
            ..Frame::default()
        }
    }

    /// The inner call has ended. A detached one ends here, because the outer layers have had its timeout.
    #[inline]
    pub(crate) fn record(
        &self,
        id: TimerId,
        outcome: Outcome,
        frame: &mut Frame,
        out: &mut impl Sink,
    ) -> Ascend {
        if frame.state == DETACHED {
            core::hint::cold_path();
            out.push(Action::Finish(outcome));
            return Ascend::Wait;
        }
        self.disarm(id, frame, out);
        Ascend::Pass(outcome)
    }

    /// The inner call has ended, or is given up.
    #[inline]
    pub(crate) fn disarm(&self, id: TimerId, frame: &mut Frame, out: &mut impl Sink) {
        if frame.state == ARMED {
            frame.state = 0;
            out.push(Action::CancelTimer(id));
        }
    }

    #[inline]
    pub(crate) fn fire(&self, frame: &mut Frame) -> Fired {
        if frame.state != ARMED {
            return Fired::Stale;
        }
        frame.state = 0;
        Fired::GiveUp(Outcome::Timeout)
    }
}
