//! A timeout that stops waiting without cancelling: what is inside of it becomes a call of its own.

use crate::config::TimeoutKind;
use crate::driver::{Attempt, TimerId, Token};
use crate::frame::{Frame, Root};
use crate::hedge::Hedge;
use crate::hedged_call::SlotOwner;
use crate::layer::Layer;
use crate::pipeline::Pipeline;
use crate::timeout::TimeoutLayer;
use core::ops::Range;

impl Pipeline {
    /// The timers of its `deadline` layers, each with the position of its layer.
    pub fn deadline_timers(&self) -> Vec<(TimerId, usize)> {
        let timers = (0..self.slots()).map(|timer| timer as TimerId);
        timers
            .filter(|timer| self.is_timeout(*timer, TimeoutKind::Deadline))
            .filter_map(|timer| Some((timer, self.position_of(timer)?)))
            .collect()
    }

    #[inline]
    fn is_timeout(&self, timer: TimerId, kind: TimeoutKind) -> bool {
        matches!(self.layer_of(timer), Some(Layer::Timeout(layer)) if layer.0.kind == kind)
    }

    /// Whether a timer is that of a timeout that [detaches](TimeoutKind::Detaching).
    #[inline]
    pub fn detaches(&self, timer: TimerId) -> bool {
        self.is_timeout(timer, TimeoutKind::Detaching)
    }

    /// The timer of a timeout that [`detaches`](Self::detaches) is due. Moves all that the call holds inside of the timeout
    /// into `detached`, the frames of a new call with this `token`. Returns the slots whose timers now belong to that call.
    ///
    /// The driver then moves these timers and the attempts that the new call [awaits](Self::awaits), and reports the timer
    /// for the old call as usual. The new call needs no start, and nothing waits for its [`Finish`](crate::Action::Finish).
    pub fn detach(
        &mut self,
        timer: TimerId,
        call: &mut [Frame],
        token: Token,
        detached: &mut [Frame],
    ) -> Range<usize> {
        detached.fill(Frame::default());
        let own = 1 + usize::from(timer);
        let (root, end) = match self.slot_owner(timer) {
            Some(SlotOwner::Inside(copy, _)) => {
                detached[0] = call[0];
                detached[1 + self.outside] = Hedge::with_only(copy);
                (self.root_of(copy), self.root_of(copy + 1))
            }
            _ => (0, self.frames()),
        };
        detached[root] = call[root];
        Root(&mut call[root]).give_up();
        detached[own] = TimeoutLayer::detached();
        detached[own + 1..end].swap_with_slice(&mut call[own + 1..end]);
        let slots = own..end - 1;
        for slot in slots.clone() {
            if let Some(at) = self.position_of(slot as TimerId) {
                self.layers[at].rename(&detached[slot + 1], token);
            }
        }
        slots
    }

    /// Whether an attempt of a call is in flight.
    pub fn awaits(&self, call: &[Frame], attempt: Attempt) -> bool {
        match self.hedge {
            None => call[0].has_out(attempt),
            Some(_) => self.copy_of(call, attempt).is_some(),
        }
    }
}
