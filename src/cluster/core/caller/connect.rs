//! The connect timeout of a proxy that keeps its HTTP/1.1 connections alive.
//!
//! An attempt takes an idle connection to its instance if there is one, and otherwise opens one. That takes no time, unless the
//! machine has vanished or is cut off. The proxy then resends its SYN until the timeout. A request on an open connection just hangs.

use super::broken::OpenAttempt;
use crate::core::handler::task::TaskState;
use crate::core::network::transit::purpose;
use crate::core::{CallId, Core, Event, InstanceId, PeersId, SlotId, TaskId};
use crate::events::Timer;
use clock::Duration;
use policy::Unavailability;
use std::collections::BTreeMap;

/// The seconds after which a SYN is sent again. Since Linux 6.5, the pause only begins to double after the four
/// `tcp_syn_linear_timeouts` (`ip-sysctl.rst`).
const SYN_RESENDS_S: [u64; 10] = [1, 2, 3, 4, 5, 7, 11, 19, 35, 67];

/// The connections of all callers with a connect timeout.
#[derive(Debug, Default)]
pub(crate) struct ProxyConnections {
    /// Whether there is such a caller.
    pub(super) are_used: bool,
    /// The number of open connections without a request, by caller and instance.
    idle: BTreeMap<(PeersId, InstanceId), u32>,
    /// By task: the last attempt in its slot that had to open a connection.
    handshakes: BTreeMap<TaskId, Handshake>,
}

#[derive(Clone, Copy, Debug)]
struct Handshake {
    attempt: OpenAttempt,
    to: InstanceId,
    timeout: Duration,
}

impl Core {
    /// An attempt is about to be sent to its instance.
    #[inline(never)]
    pub(super) fn take_connection(&mut self, call: CallId, root: TaskId) {
        let channel = &self.channels[self.calls[call].channel];
        // A transaction's coordinator resends on its own connections.
        let is_of_station = self.sites[self.calls[call].site].is_of_station;
        let Some(timeout) = channel.connect_timeout.filter(|_| !is_of_station) else {
            return;
        };
        let to = self.addressee(channel.peers, self.tasks[root].instance);
        let attempt = self.open_attempt(root);
        match self.proxy_connections.idle.get_mut(&(channel.peers, to)) {
            Some(idle) if *idle > 0 => *idle -= 1,
            _ => {
                let handshake = Handshake {
                    attempt,
                    to,
                    timeout,
                };
                self.proxy_connections.handshakes.insert(root, handshake);
                // Otherwise it is open at once, and the request hangs like any other if the machine vanishes later.
                if !self.is_out_of_reach(root, to) {
                    self.proxy_connections.handshakes.remove(&root);
                }
            }
        }
    }

    /// An attempt has got a response, so its connection stays open. Any other end closes that.
    #[inline]
    pub(in crate::core) fn keep_connection(&mut self, call: CallId, root: TaskId) {
        if self.proxy_connections.are_used {
            self.add_idle_connection(call, root);
        }
    }

    #[inline(never)]
    fn add_idle_connection(&mut self, call: CallId, root: TaskId) {
        let (channel, task) = (&self.channels[self.calls[call].channel], &self.tasks[root]);
        if channel.connect_timeout.is_none() || task.instance == SlotId::NONE {
            return;
        }
        let asked = if task.forwarded {
            self.forwarded[root.index()].asked
        } else {
            task.instance
        };
        let ends = (channel.peers, self.addressee(channel.peers, asked));
        *self.proxy_connections.idle.entry(ends).or_default() += 1;
    }

    /// A caller has restarted, and has no connections.
    pub(super) fn forget_connections(&mut self, caller: SlotId) {
        let idle = &mut self.proxy_connections.idle;
        idle.retain(|(peers, _), _| self.peers[*peers].caller != caller);
    }

    /// Whether nothing answers the SYN of an attempt.
    fn is_out_of_reach(&self, root: TaskId, to: InstanceId) -> bool {
        let slot = self.tasks[root].instance;
        self.instances[slot].id != to || self.has_vanished(slot) || self.is_handshake_cut(root)
    }

    /// The handshake of an attempt whose request has not reached any instance yet.
    fn handshake(&self, root: TaskId) -> Option<Handshake> {
        let handshake = *self.proxy_connections.handshakes.get(&root)?;
        let task = &self.tasks[root];
        let has_arrived = task.forwarded || task.accept_delayed;
        (handshake.attempt == self.open_attempt(root) && task.call != CallId::NONE && !has_arrived)
            .then_some(handshake)
    }

    /// Whether an attempt needs a new connection, which a cut in either direction prevents.
    #[cold]
    pub(in crate::core) fn is_handshake_cut(&self, root: TaskId) -> bool {
        let task = &self.tasks[root];
        self.handshake(root).is_some() && {
            let there = self.instances[task.instance].location;
            (self.network.cut_by(self.caller_location(task.call), there)).is_some()
        }
    }

    /// A request was lost because its instance is out of reach. If it needs a new connection, the caller keeps trying to open that.
    pub(in crate::core) fn keep_connecting(&mut self, root: TaskId) {
        let Some(handshake) = self.handshake(root) else {
            return;
        };
        let task = &self.tasks[root];
        let mut resends = SYN_RESENDS_S.into_iter().map(Duration::from_secs);
        let next = resends.find(|wait| task.sent + *wait > self.now);
        let wait = next.unwrap_or(handshake.timeout);
        let due = (task.sent + wait.min(handshake.timeout)).max(self.now);
        let caller = self.peers[self.channels[self.calls[task.call].channel].peers].address;
        self.set_timer(due, caller, Timer::Connect(handshake.attempt));
    }

    /// The SYN of an attempt is sent again, or its connect timeout is over.
    #[cold]
    pub(crate) fn connect_due(&mut self, attempt: OpenAttempt) {
        let root = attempt.root;
        let Some(handshake) = self.handshake(root).filter(|it| it.attempt == attempt) else {
            return;
        };
        let task = &self.tasks[root];
        if self.now >= task.sent + handshake.timeout {
            self.record_refusal(root, Unavailability::Unreachable);
            return self.break_attempt(attempt);
        }
        let instance = &self.instances[task.instance];
        if self.is_out_of_reach(root, handshake.to) {
            return self.keep_connecting(root);
        }
        let (here, key) = (self.caller_location(task.call), task.key ^ purpose::RESEND);
        let time = self.latency_between(here, instance.location, key);
        self.proxy_connections.handshakes.remove(&root);
        self.tasks[root].state = TaskState::RequestInTransit;
        self.transmit(root, Some(time), Event::Deliver(root));
    }
}
