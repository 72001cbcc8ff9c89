//! Requests that an instance forwards to another one of its service, and that come back if that one is down.

use crate::core::handler::task::TaskState;
use crate::core::{AgendaItem, Core, Event, SlotId, TaskId};
use clock::Duration;
use engine::Stamp;

/// Separates the network's draws for a forwarded request from its other draws.
const FORWARD: u64 = 0x666f_7277_6172_6400;

/// How a request was forwarded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Forwarded {
    /// The instance that its caller had chosen.
    pub(crate) asked: SlotId,
    /// The instance that has forwarded it last.
    by: SlotId,
    /// The instance that was down, while the request returns.
    refused_at: Option<SlotId>,
    hops: u32,
}

impl Core {
    /// Forwards a request to another instance, or refuses it if it was forwarded too often.
    pub(crate) fn forward(&mut self, root: TaskId, to: SlotId, max_hops: u32) {
        let task = &mut self.tasks[root];
        let from = task.instance;
        let new = Forwarded {
            asked: from,
            by: from,
            refused_at: None,
            hops: 0,
        };
        let all = &mut self.forwarded;
        if all.len() <= root.index() {
            all.resize(root.index() + 1, new);
        }
        let forwarded = &mut all[root.index()];
        if !std::mem::replace(&mut task.forwarded, true) {
            *forwarded = new;
        }
        forwarded.by = from;
        forwarded.hops += 1;
        let hops = forwarded.hops;
        if hops > max_hops {
            self.refuse_leaderless(root);
            return;
        }
        self.transmit_forwarded(root, to, FORWARD + 2 * u64::from(hops));
    }

    /// A request was forwarded to an instance that is down: it returns, unless it comes from there.
    #[cold]
    pub(in crate::core) fn return_to_forwarder(&mut self, root: TaskId) {
        let forwarded = &mut self.forwarded[root.index()];
        if forwarded.refused_at.is_some() {
            self.refuse_leaderless(root);
            return;
        }
        forwarded.refused_at = Some(self.tasks[root].instance);
        let (by, hops) = (forwarded.by, forwarded.hops);
        self.transmit_forwarded(root, by, FORWARD + 2 * u64::from(hops) + 1);
    }

    /// The instance that was down when a request was forwarded to it; returned only once.
    pub(crate) fn take_refusal(&mut self, root: TaskId) -> Option<SlotId> {
        if self.tasks[root].forwarded {
            self.forwarded[root.index()].refused_at.take()
        } else {
            None
        }
    }

    fn transmit_forwarded(&mut self, root: TaskId, to: SlotId, purpose: u64) {
        let task = &mut self.tasks[root];
        let from = std::mem::replace(&mut task.instance, to);
        task.state = TaskState::RequestInTransit;
        task.stamp = Stamp::NONE;
        let key = task.key ^ purpose;
        let here = self.instances[from].location;
        let there = self.instances[to].location;
        match self.network.latency(here, there, key) {
            Some(Duration::ZERO) => self.agenda.push(AgendaItem::Deliver(root)),
            Some(time) => {
                let at = self.now + time;
                self.tasks[root].stamp = self.engine.schedule(at, Event::Deliver(root));
            }
            None => self.dropped_between(here, there, root, Event::Deliver(root)),
        }
    }
}
