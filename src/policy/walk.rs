//! How a call passes consecutive layers: inwards until a layer stops it, and outwards with an outcome.

use crate::driver::{Action, Env, Sink, TimerId, Token};
use crate::frame::{Frame, Root};
use crate::layer::{Ascend, Descend, Fired, Layer, Woken};
use crate::outcome::Outcome;
use clock::Instant;

/// Layers, and the frames of one call in them.
pub(crate) struct Path<'a> {
    pub(crate) layers: &'a mut [Layer],
    /// One for each layer.
    pub(crate) frames: &'a mut [Frame],
    pub(crate) root: Root<'a>,
    /// The slot of the first layer; those of the others follow.
    pub(crate) first: usize,
}

/// Where a walk continues.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    /// Inwards, at this layer.
    Down(usize),
    /// Outwards with an outcome, beginning at the layer before this one.
    Up(usize, Outcome),
}

/// Where a walk has ended.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Reached {
    /// All layers have let the call pass.
    Bottom,
    /// All layers are done with it.
    Top(Outcome),
    /// It waits in one of them.
    Waiting,
}

// The arguments are the whole context of a walk; the compiler optimises them better than a struct. Functions
// that most calls need are inlined, rare ones are not.
#[allow(clippy::too_many_arguments)]
impl Path<'_> {
    /// Walks in the direction of the step, and turns where a layer says so.
    #[inline(always)]
    pub(crate) fn walk(
        &mut self,
        now: Instant,
        token: Token,
        mut step: Step,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Reached {
        loop {
            let from = match step {
                Step::Down(at) => at,
                Step::Up(at, outcome) => match self.ascend(now, at, outcome, env, out) {
                    Ok(next) => next,
                    Err(reached) => return reached,
                },
            };
            step = match self.descend(now, token, from, env, out) {
                Ok(refused_at) => Step::Up(refused_at, Outcome::Rejected),
                Err(reached) => return reached,
            };
        }
    }

    /// Walks inwards from the layer `at`. Returns the layer that has refused the call, or where it has stopped.
    #[inline(always)]
    fn descend(
        &mut self,
        now: Instant,
        token: Token,
        mut at: usize,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Result<usize, Reached> {
        while let (Some(layer), Some(frame)) = (self.layers.get_mut(at), self.frames.get_mut(at)) {
            let id = (self.first + at) as TimerId;
            match layer.admit(id, now, token, &mut self.root, frame, env, out) {
                Descend::Pass => at += 1,
                Descend::Wait => {
                    out.rests(id);
                    return Err(Reached::Waiting);
                }
                Descend::Refuse => {
                    out.turned_back(id);
                    self.root.set_refused(true);
                    return Ok(at);
                }
            }
        }
        Err(Reached::Bottom)
    }

    /// Walks outwards with an outcome, from the layer `at - 1`. Returns the layer from which the call goes inwards
    /// again at once, or where it has stopped.
    #[inline(always)]
    fn ascend(
        &mut self,
        now: Instant,
        at: usize,
        mut outcome: Outcome,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Result<usize, Reached> {
        let inside = self.layers[..at].iter_mut().zip(&mut self.frames[..at]);
        for (at, (layer, frame)) in inside.enumerate().rev() {
            let id = (self.first + at) as TimerId;
            match layer.record(id, now, outcome, &mut self.root, frame, env, out) {
                Ascend::Pass(next) => outcome = next,
                Ascend::Again => return Ok(at + 1),
                Ascend::Wait => {
                    out.rests(id);
                    return Err(Reached::Waiting);
                }
            }
        }
        Err(Reached::Top(outcome))
    }

    /// The end of a walk in front of the network: sends an attempt, or returns the outcome with which the call
    /// has left the outermost layer.
    #[inline(always)]
    pub(crate) fn end(
        &mut self,
        now: Instant,
        reached: Reached,
        out: &mut impl Sink,
    ) -> Option<Outcome> {
        match reached {
            Reached::Bottom if self.root.can_send() => {
                out.push(Action::Send(self.root.send()));
                None
            }
            // Other copies have used up the attempt numbers in the meantime.
            Reached::Bottom => {
                core::hint::cold_path();
                self.give_up(now, 0, out);
                self.root.set_refused(true);
                Some(Outcome::Rejected)
            }
            Reached::Top(outcome) => Some(outcome),
            Reached::Waiting => None,
        }
    }

    /// The timer of the layer `at` has fired. Returns where the walk continues, if it does.
    #[inline(always)]
    pub(crate) fn fire(
        &mut self,
        now: Instant,
        at: usize,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Option<Step> {
        let id = (self.first + at) as TimerId;
        let (layer, frame) = (&mut self.layers[at], &mut self.frames[at]);
        match layer.fire(id, now, &mut self.root, frame, env, out) {
            Fired::Stale | Fired::Wait => None,
            Fired::Descend => Some(Step::Down(at + 1)),
            Fired::GiveUp(outcome) => {
                if outcome == Outcome::Rejected && layer.refuses() {
                    self.root.set_refused(true);
                }
                Some(Step::Up(at, outcome))
            }
        }
    }

    /// Where a call that was waiting continues, if it now can.
    #[inline(always)]
    pub(crate) fn wake(&mut self, out: &mut impl Sink) -> Option<Step> {
        let mut layers = self.layers.iter_mut().zip(&mut *self.frames).enumerate();
        layers.find_map(|(at, (layer, frame))| {
            let id = (self.first + at) as TimerId;
            layer.wake(id, frame, out).map(|woken| match woken {
                Woken::Admitted => Step::Down(at + 1),
                Woken::AsksAgain => Step::Down(at),
            })
        })
    }

    /// Releases everything from the layer `from` inwards, innermost first.
    #[inline(always)]
    pub(crate) fn give_up(&mut self, now: Instant, from: usize, out: &mut impl Sink) {
        if let Some(attempt) = self.root.give_up() {
            out.push(Action::Cancel(attempt));
        }
        for at in (from..self.layers.len()).rev() {
            let id = (self.first + at) as TimerId;
            self.layers[at].release(id, now, &mut self.frames[at], out);
        }
    }
}
