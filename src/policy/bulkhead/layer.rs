//! The bulkheads of a pipeline, and the state of a call in them.

use super::connection_pool::PoolLimits;
use super::{Bulkhead, BulkheadAdmission, BulkheadCounts, BulkheadTicket, Left};
use crate::config::{BulkheadConfig, Scope};
use crate::driver::{Action, Env, Sink, TimerId, Token};
use crate::frame::{Frame, Root};
use crate::layer::{Descend, Fired};
use crate::outcome::Outcome;
use crate::scoped::Scoped;
use clock::{Duration, Instant};

const HELD: u32 = 1;
/// Waits; the frame's word is the ticket.
const QUEUED: u32 = 2;
/// Waits, with a timer running.
const TIMED: u32 = 3;

/// The bulkheads of a pipeline.
#[derive(Clone, Debug)]
pub(crate) struct BulkheadLayer {
    pub(super) bulkheads: Scoped<Bulkhead>,
    /// If the places are connections, which are opened and closed.
    pool: Option<PoolLimits>,
    max_wait: Option<Duration>,
    /// Over all of them.
    pub(super) counts: BulkheadCounts,
    /// The connections of a pool, idle or not.
    pub(super) open: u32,
}

impl BulkheadLayer {
    pub(crate) fn new(config: &BulkheadConfig, instances: u32) -> Self {
        // A maximum wait of zero means no queue: it could only refuse a moment later.
        let queue = if config.max_wait == Some(Duration::ZERO) {
            0
        } else {
            config.queue
        };
        let pool = config.is_connection_pool.then_some(PoolLimits {
            connections: config.max_concurrent,
            pending: queue,
        });
        let (scope, fresh) = match pool {
            Some(_) => (Scope::Instance, Bulkhead::without_connections()),
            None => (config.scope, Bulkhead::new(config.max_concurrent, queue)),
        };
        Self {
            bulkheads: Scoped::new(scope, instances, fresh),
            pool,
            open: 0,
            max_wait: config.max_wait,
            counts: BulkheadCounts::default(),
        }
    }

    pub(crate) fn counts(&self) -> BulkheadCounts {
        self.counts
    }

    /// Places of all of them.
    pub(crate) fn places(&mut self) -> u32 {
        let count = self.bulkheads.count();
        match self.pool {
            Some(limits) => limits.most_connections(count),
            None => count.saturating_mul(self.bulkheads.get(0).max_concurrent),
        }
    }

    /// Calls one bulkhead, and updates the sums over all.
    #[inline]
    pub(super) fn at<T>(&mut self, index: u32, act: impl FnOnce(&mut Bulkhead) -> T) -> T {
        let bulkhead = self.bulkheads.get(index);
        let (running, waiting) = (bulkhead.running, bulkhead.waiting);
        let answer = act(bulkhead);
        self.counts.running = self.counts.running + bulkhead.running - running;
        self.counts.waiting = self.counts.waiting + bulkhead.waiting - waiting;
        answer
    }

    #[cfg(test)]
    pub(crate) fn is_idle(&self) -> bool {
        self.bulkheads
            .iter()
            .all(|b| b.running == 0 && b.waiting == 0 && b.queue.is_empty())
    }

    #[allow(clippy::too_many_arguments)]
    #[inline]
    pub(crate) fn admit(
        &mut self,
        id: TimerId,
        now: Instant,
        token: Token,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Descend {
        let Some(index) = self.bulkheads.select(root, env) else {
            return Descend::Pass;
        };
        let admission = match self.pool {
            Some(limits) => self.take_connection(limits, index, token, env, out),
            None => self.at(index, |bulkhead| bulkhead.admit(token)),
        };
        match admission {
            BulkheadAdmission::Granted => {
                *frame = Frame {
                    state: HELD,
                    index,
                    word: 0,
                };
                Descend::Pass
            }
            BulkheadAdmission::Queued(ticket) => {
                self.counts.waited += 1;
                *frame = Frame {
                    state: QUEUED,
                    index,
                    word: ticket.0,
                };
                if let Some(wait) = self.max_wait {
                    frame.state = TIMED;
                    out.push(Action::SetTimer(id, now + wait));
                }
                Descend::Wait
            }
            BulkheadAdmission::Rejected => {
                self.counts.refused += 1;
                Descend::Refuse
            }
        }
    }

    /// A call that may be waiting has another token from now on.
    pub(crate) fn rename(&mut self, frame: &Frame, token: Token) {
        if matches!(frame.state, QUEUED | TIMED) {
            let bulkhead = self.bulkheads.get(frame.index);
            if let Some(place) = frame.word.checked_sub(bulkhead.first) {
                bulkhead.queue[place as usize] = Some(token);
            }
        }
    }

    /// The call has waited for `max_wait`.
    pub(crate) fn fire(&mut self, frame: &mut Frame) -> Fired {
        if frame.state != TIMED {
            return Fired::Stale;
        }
        let ticket = BulkheadTicket(frame.word);
        match self.at(frame.index, |bulkhead| bulkhead.leave(ticket)) {
            Left::Waiting => {
                self.counts.refused += 1;
                *frame = Frame::default();
                Fired::GiveUp(Outcome::Rejected)
            }
            // Its wake is on the way.
            Left::Granted => {
                frame.state = QUEUED;
                Fired::Stale
            }
        }
    }

    pub(crate) fn wake(&mut self, id: TimerId, frame: &mut Frame, out: &mut impl Sink) -> bool {
        let waits = frame.state == QUEUED || frame.state == TIMED;
        if !waits
            || !self
                .bulkheads
                .get(frame.index)
                .granted(BulkheadTicket(frame.word))
        {
            return false;
        }
        if frame.state == TIMED {
            out.push(Action::CancelTimer(id));
        }
        frame.state = HELD;
        true
    }

    /// The call returns its place, or leaves the queue. It has no `outcome` if it was given up.
    #[inline]
    pub(crate) fn release(
        &mut self,
        id: TimerId,
        outcome: Option<Outcome>,
        frame: &mut Frame,
        out: &mut impl Sink,
    ) {
        let Frame { state, index, word } = core::mem::take(frame);
        if state == 0 {
            return;
        }
        if state == TIMED {
            out.push(Action::CancelTimer(id));
        }
        // HTTP/1.1 can give up a request only by closing its connection.
        if let Some(limits) = self.pool
            && state == HELD
            && matches!(
                outcome,
                None | Some(Outcome::Timeout | Outcome::Unavailable)
            )
        {
            return self.close_connection(limits, index, out);
        }
        let next = self.at(index, |bulkhead| {
            let holds = state == HELD || bulkhead.leave(BulkheadTicket(word)) == Left::Granted;
            if holds { bulkhead.release() } else { None }
        });
        if let Some(next) = next {
            out.push(Action::Wake(next));
        }
    }
}
