//! The calls that wait for the trial calls of a half-open breaker, as in cockatiel (`CircuitBreakerPolicy.ts`).
//!
//! Once the trial calls have decided, each waiting call asks the breaker again. It then passes, or is refused.

use crate::driver::{Action, Sink, Token};
use crate::frame::Frame;
use std::collections::BTreeMap;

/// The waiting calls of a layer. The frame of such a call has no permit, and its word is a ticket, which is never 0.
#[derive(Clone, Debug, Default)]
pub(super) struct WaitingCalls {
    /// By the index of the breaker and the ticket. A call that has been woken is no longer here.
    tokens: BTreeMap<(u32, u64), Token>,
    last_ticket: u64,
}

impl WaitingCalls {
    pub(super) fn is_empty(&self) -> bool {
        self.tokens.is_empty()
    }

    /// Adds a call behind the others of its breaker, and returns its frame.
    pub(super) fn join(&mut self, index: u32, token: Token) -> Frame {
        self.last_ticket += 1;
        self.tokens.insert((index, self.last_ticket), token);
        Frame {
            state: 0,
            index,
            word: self.last_ticket,
        }
    }

    /// Removes a call, if it waits.
    pub(super) fn leave(&mut self, frame: &Frame) {
        if let Some(place) = place_of(frame) {
            self.tokens.remove(&place);
        }
    }

    /// A call that may be waiting has another token from now on.
    pub(super) fn rename(&mut self, frame: &Frame, token: Token) {
        if let Some(known) = place_of(frame).and_then(|place| self.tokens.get_mut(&place)) {
            *known = token;
        }
    }

    /// Wakes all calls of one breaker, in the order of their arrival.
    pub(super) fn wake_all(&mut self, index: u32, out: &mut impl Sink) {
        let places = (index, 0)..=(index, u64::MAX);
        for (_, token) in self.tokens.extract_if(places, |_, _| true) {
            out.push(Action::Wake(token));
        }
    }

    /// Whether a call has waited here, and has been woken.
    pub(super) fn is_woken(&self, frame: &Frame) -> bool {
        place_of(frame).is_some_and(|place| !self.tokens.contains_key(&place))
    }
}

fn place_of(frame: &Frame) -> Option<(u32, u64)> {
    (frame.state == 0 && frame.word != 0).then_some((frame.index, frame.word))
}
