//! What a peer learns from a connection itself, beside requests and responses. It travels like any other message.

use crate::core::{Address, Core, PeersId, TaskRef};
use crate::events::Message;
use engine::Keyed;

/// Separates the draws of signals from others with the same key.
const SIGNAL: u64 = 0x7369_676e_616c_0000;

/// It reaches the machine of a paused process, too.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Signal {
    /// The caller has given up a request.
    Cancel(TaskRef),
    /// The sender has closed the connections of a caller's balancer.
    Closed(PeersId),
    /// The sender has closed the connections of a pool.
    PoolClosed(u32),
}

impl Core {
    /// Sends a signal, whose latency is drawn from `key`. One that takes no time comes before all that follows it.
    pub(in crate::core) fn signal(&mut self, from: Address, to: Address, key: u64, signal: Signal) {
        let key = Keyed::child(key ^ SIGNAL, self.now.as_nanos());
        if self.is_immediate(from, to) && !self.is_gone(from) {
            self.receive_signal(from, signal);
        } else if let Some(message) = self.depart_with(from, to, key) {
            *message = Some(Message::Signal(signal));
        }
    }

    pub(crate) fn receive_signal(&mut self, from: Address, signal: Signal) {
        match (signal, from) {
            (Signal::Cancel(request), _) => self.cancelled(request),
            (Signal::Closed(peers), Address::Instance(host)) => {
                self.peers[peers].disconnect(self.now, self.instances[host].local);
            }
            (Signal::Closed(_), _) => unreachable!("only instances accept connections"),
            (Signal::PoolClosed(pool), _) => self.reopen_pool(pool),
        }
    }
}
