//! The copies of a call inside a hedge: where each keeps its frames, and how the outer layers, the hedge and
//! the copies work together.
//!
//! The frames of a call are, in this order: its own, those of the layers outside, the hedge's, and for each
//! copy its own and those of the layers inside. Each frame but the first has a slot, with the number of the
//! frame minus one. The hedge decides when to send a copy.

use crate::config::HedgeConfig;
use crate::driver::{Action, Attempt, CallEvent, Env, Sink, TimerId, Token};
use crate::frame::{Frame, Root};
use crate::hedge::{CopyEnd, Hedge, Verdict};
use crate::outcome::Outcome;
use crate::pipeline::Pipeline;
use crate::walk::{Path, Reached, Step};
use clock::Instant;

/// What a slot stands for.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SlotOwner {
    /// A layer outside of the hedge.
    Outside(usize),
    /// The hedge.
    Hedge,
    /// A layer inside of the hedge: the number of the copy, and that of the layer.
    Inside(usize, usize),
}

#[allow(clippy::too_many_arguments)] // the context of a walk: see there
impl Pipeline {
    /// The layers outside of the hedge; all where there is none.
    #[inline(always)]
    pub(crate) fn outside<'a>(&'a mut self, call: &'a mut [Frame]) -> Path<'a> {
        let (root, frames) = call.split_first_mut().expect("a call has frames");
        Path {
            layers: &mut self.layers[..self.outside],
            frames: &mut frames[..self.outside],
            root: Root(root),
            first: 0,
        }
    }

    /// The layers inside, for one copy.
    pub(crate) fn inside<'a>(&'a mut self, call: &'a mut [Frame], copy: usize) -> Path<'a> {
        let first = self.root_of(copy);
        let (outer, inner) = call.split_at_mut(first);
        let (root, frames) = inner.split_first_mut().expect("a copy has frames");
        let mut root = Root(root);
        root.count_from(&outer[0]);
        Path {
            layers: &mut self.layers[self.outside..],
            frames,
            root,
            first,
        }
    }

    /// How many frames a copy has.
    fn width(&self) -> usize {
        self.layers.len() - self.outside + 1
    }

    /// How many slots there are with this many copies.
    pub(crate) fn slots_of(&self, copies: usize) -> usize {
        self.outside + 1 + copies * self.width()
    }

    /// The frame at which a copy begins.
    pub(crate) fn root_of(&self, copy: usize) -> usize {
        1 + self.slots_of(copy)
    }

    /// The copy that this attempt in flight belongs to.
    pub(crate) fn copy_of(&self, call: &[Frame], attempt: Attempt) -> Option<usize> {
        self.live(call)
            .find(|&copy| call[self.root_of(copy)].has_out(attempt))
    }

    /// The copies that have started and not ended, in order.
    pub(crate) fn live(&self, call: &[Frame]) -> impl Iterator<Item = usize> + use<> {
        let live = match self.hedge {
            Some(_) => Hedge::live(&call[1 + self.outside]),
            None => 0,
        };
        (0..HedgeConfig::MOST_ATTEMPTS as usize).filter(move |copy| live >> copy & 1 != 0)
    }

    #[inline]
    pub(crate) fn slot_owner(&self, slot: TimerId) -> Option<SlotOwner> {
        let slot = usize::from(slot);
        if slot < self.outside {
            return Some(SlotOwner::Outside(slot));
        }
        let copies = self.hedge.as_ref()?.copies();
        let Some(inside) = slot.checked_sub(self.outside + 1) else {
            return Some(SlotOwner::Hedge);
        };
        let (copy, at) = (inside / self.width(), inside % self.width());
        // A copy's own slot has no timer.
        (copy < copies && at > 0).then(|| SlotOwner::Inside(copy, at - 1))
    }

    /// [`Self::handle`] with a hedge.
    #[inline(never)]
    pub(crate) fn handle_hedged(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        event: CallEvent,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        match event {
            CallEvent::Start => self.walk_outside(now, token, call, Step::Down(0), env, out),
            CallEvent::Ended(attempt, outcome) => {
                self.copy_ended(now, token, call, attempt, outcome, env, out);
            }
            CallEvent::Timer(timer) => match self.slot_owner(timer) {
                Some(SlotOwner::Hedge) => self.fire_hedge(now, token, call, env, out),
                Some(SlotOwner::Outside(at))
                    if let Some(step) = self.outside(call).fire(now, at, env, out) =>
                {
                    if let Step::Up(..) = step {
                        self.give_up(now, call, at + 1, out);
                    }
                    self.walk_outside(now, token, call, step, env, out);
                }
                Some(SlotOwner::Inside(copy, at))
                    if let mut path = self.inside(call, copy)
                        && let Some(step) = path.fire(now, at, env, out) =>
                {
                    if let Step::Up(..) = step {
                        path.give_up(now, at + 1, out);
                    }
                    self.walk_inside(now, token, call, copy, step, env, out);
                }
                _ => {}
            },
            CallEvent::Wake if let Some(step) = self.outside(call).wake(out) => {
                self.walk_outside(now, token, call, step, env, out);
            }
            // One wake-up can be for several copies: all that were admitted continue.
            CallEvent::Wake => {
                for copy in self.live(call) {
                    if let Some(step) = self.inside(call, copy).wake(out) {
                        self.walk_inside(now, token, call, copy, step, env, out);
                    }
                }
            }
            CallEvent::Abandon => self.give_up(now, call, 0, out),
        }
    }

    /// An attempt of one of the copies has ended.
    fn copy_ended(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        attempt: Attempt,
        outcome: Outcome,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        let Some(copy) = self.copy_of(call, attempt) else {
            return;
        };
        let mut path = self.inside(call, copy);
        path.root.end(attempt);
        let step = Step::Up(path.layers.len(), outcome);
        self.walk_inside(now, token, call, copy, step, env, out);
    }

    /// Continues a copy, and then the whole call if the hedge decides so.
    fn walk_inside(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        copy: usize,
        step: Step,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        let verdict = self.run_copy(now, token, call, copy, step, env, out);
        self.follow(now, token, call, verdict, env, out);
    }

    /// The hedge's timer has fired.
    fn fire_hedge(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        let (hedge, frame, more) = self.hedge(call);
        let verdict = hedge.fire(now, more, frame, out);
        self.follow(now, token, call, verdict, env, out);
    }

    /// Releases everything from the layer `from` inwards, innermost first. It is outside of the
    /// hedge, if there is one.
    pub(crate) fn give_up(
        &mut self,
        now: Instant,
        call: &mut [Frame],
        from: usize,
        out: &mut impl Sink,
    ) {
        if self.hedge.is_some() {
            self.give_up_copies(now, call, out);
        }
        self.outside(call).give_up(now, from, out);
    }

    /// Continues the call outside of the hedge, and inside if it gets there.
    #[inline(never)]
    fn walk_outside(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        step: Step,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        let verdict = self.enter(now, token, call, step, env, out);
        self.follow(now, token, call, verdict, env, out);
    }

    /// Carries out the decisions of the hedge, until the call waits or has ended.
    fn follow(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        mut verdict: Verdict,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        loop {
            verdict = match verdict {
                Verdict::Wait => return,
                Verdict::Send(copy) => {
                    self.inside(call, copy).root.begin();
                    self.run_copy(now, token, call, copy, Step::Down(0), env, out)
                }
                Verdict::Answer(outcome, refused) => {
                    self.give_up_copies(now, call, out);
                    self.outside(call).root.set_refused(refused);
                    let step = Step::Up(self.outside, outcome);
                    self.enter(now, token, call, step, env, out)
                }
            };
        }
    }

    /// Continues the call outside of the hedge; returns what to do next if it reaches the hedge.
    #[inline(never)]
    fn enter(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        step: Step,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Verdict {
        match walk(&mut self.outside(call), now, token, step, env, out) {
            Reached::Bottom => {
                let (hedge, frame, more) = self.hedge(call);
                hedge.begin(now, more, frame, out)
            }
            Reached::Top(outcome) => {
                out.push(Action::Finish(outcome));
                Verdict::Wait
            }
            Reached::Waiting => Verdict::Wait,
        }
    }

    /// Continues a copy; returns what to do next when it has ended or waits.
    #[inline(never)]
    fn run_copy(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        copy: usize,
        step: Step,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Verdict {
        let mut path = self.inside(call, copy);
        let reached = walk(&mut path, now, token, step, env, out);
        let ended = path.end(now, reached, out);
        // A refusal by an inner layer is not an answer of the callee.
        let refused = ended == Some(Outcome::Rejected) && path.root.is_refused();
        let answered = path.root.sent() > 0 && !refused;
        let root = self.root_of(copy);
        let (call_root, copies) = call.split_at_mut(root);
        Root(&mut copies[0]).count_into(&mut call_root[0]);
        let (hedge, frame, more) = self.hedge(call);
        match ended {
            Some(outcome) => {
                let end = CopyEnd {
                    copy,
                    outcome,
                    answered,
                    refused,
                };
                hedge.record(now, end, more, frame, env, out)
            }
            None => hedge.on_waiting(now, more, frame, out),
        }
    }

    fn give_up_copies(&mut self, now: Instant, call: &mut [Frame], out: &mut impl Sink) {
        for copy in self.live(call) {
            self.inside(call, copy).give_up(now, 0, out);
        }
        let (hedge, frame, _) = self.hedge(call);
        hedge.release(frame, out);
    }

    /// The hedge, its frame for the call, and whether there is a number left for another attempt.
    fn hedge<'a>(&'a mut self, call: &'a mut [Frame]) -> (&'a mut Hedge, &'a mut Frame, bool) {
        let (root, frames) = call.split_first_mut().expect("a call has frames");
        let hedge = self
            .hedge
            .as_deref_mut()
            .expect("asked only where there is a hedge");
        (hedge, &mut frames[self.outside], Root(root).can_send())
    }
}

/// [`Path::walk`], compiled once for the layers outside and inside.
#[inline(never)]
fn walk(
    path: &mut Path<'_>,
    now: Instant,
    token: Token,
    step: Step,
    env: &mut impl Env,
    out: &mut impl Sink,
) -> Reached {
    path.walk(now, token, step, env, out)
}
