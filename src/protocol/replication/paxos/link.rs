//! Links between replicas as Omni-Paxos requires them: each message arrives once and in order, and if one is
//! lost, both ends learn that the session was dropped.
//!
//! The network below can lose, duplicate and reorder messages. Messages are numbered. One that
//! arrives early is held until the previous ones have arrived; if these are still missing at the second
//! heartbeat, they are considered lost, and the session dropped. Heartbeats contain the number of
//! messages sent, so that the loss of the last one is noticed, and the number of drops that the
//! sender has noticed, so that both ends know them.

use super::store::Slot;
use crate::ordered_map::OrderedMap;
use omnipaxos::messages::Message;
use omnipaxos::messages::ballot_leader_election::HeartbeatMsg;

/// A packet on a link.
#[derive(Clone, Debug)]
pub struct Packet {
    /// The number of times that the sender has started.
    incarnation: u64,
    /// The number of session drops that the sender has noticed.
    drops: u64,
    /// The number of an ordered message, from 1; in a heartbeat, that of the last one.
    number: u64,
    /// The number of entries that the sender has on disk and knows to be decided.
    decided: usize,
    pub(super) message: Message<Slot>,
}

/// One end of a link.
#[derive(Debug)]
pub struct Link {
    incarnation: u64,
    sent: u64,
    drops: u64,
    peer: Peer,
}

/// The state of the other end.
#[derive(Debug, Default)]
struct Peer {
    incarnation: u64,
    drops: u64,
    /// The number of the next message to deliver.
    next: u64,
    /// The highest number that the other end has sent, as far as known.
    last: u64,
    held: OrderedMap<u64, Message<Slot>>,
    /// The number that was missing at the last heartbeat.
    missing: Option<u64>,
    /// The last of our heartbeats that was answered.
    answered: u32,
    /// The number of entries that it has on disk and knows to be decided.
    decided: usize,
}

impl Link {
    /// Creates a link for a replica that has started this many times.
    pub fn new(incarnation: u64) -> Self {
        Self {
            incarnation,
            sent: 0,
            drops: 0,
            peer: Peer::default(),
        }
    }

    /// The number of entries that the other end has reported to have on disk and to know as decided. It never
    /// decreases, also across restarts.
    pub(super) fn decided(&self) -> usize {
        self.peer.decided
    }

    /// Packs a message, with the number of entries that are on disk and known to be decided.
    pub fn send(&mut self, message: Message<Slot>, decided: usize) -> Packet {
        if matches!(message, Message::SequencePaxos(_)) {
            self.sent += 1;
        }
        Packet {
            incarnation: self.incarnation,
            drops: self.drops,
            number: self.sent,
            decided,
            message,
        }
    }

    /// Receives a packet, and appends the messages that can be delivered to `deliver`. Returns whether the session
    /// was dropped: the other end has noticed it, or has restarted.
    pub fn receive(&mut self, packet: Packet, deliver: &mut Vec<Message<Slot>>) -> bool {
        let peer = &mut self.peer;
        if packet.incarnation < peer.incarnation {
            return false;
        }
        let ordered = matches!(packet.message, Message::SequencePaxos(_));
        let mut dropped = false;
        if packet.incarnation > peer.incarnation {
            // Messages that were sent before this end started are lost.
            let late = self.incarnation > 1 && peer.incarnation == 0;
            let next = if late {
                packet.number + u64::from(!ordered)
            } else {
                1
            };
            dropped = peer.incarnation > 0;
            *peer = Peer {
                incarnation: packet.incarnation,
                next,
                decided: peer.decided,
                ..Peer::default()
            };
        }
        if packet.drops > peer.drops {
            peer.drops = packet.drops;
            dropped = true;
        }
        peer.last = peer.last.max(packet.number);
        peer.decided = peer.decided.max(packet.decided);
        match packet.message {
            Message::SequencePaxos(_) => {
                if packet.number >= peer.next {
                    peer.held.insert(packet.number, packet.message);
                }
                while let Some(message) = peer.held.remove(&peer.next) {
                    deliver.push(message);
                    peer.next += 1;
                }
            }
            Message::BLE(ref beat) => {
                // The crate counts every answer as one of another replica, duplicates included.
                if let HeartbeatMsg::Reply(reply) = &beat.msg {
                    if reply.round <= peer.answered {
                        return dropped;
                    }
                    peer.answered = reply.round;
                }
                deliver.push(packet.message);
            }
        }
        dropped
    }

    /// To be called at every heartbeat. Returns whether a message was lost, and the session dropped.
    pub fn on_heartbeat(&mut self) -> bool {
        let peer = &mut self.peer;
        if peer.last < peer.next {
            peer.missing = None;
            return false;
        }
        if peer.missing != Some(peer.next) {
            peer.missing = Some(peer.next);
            return false;
        }
        peer.held = OrderedMap::new();
        peer.next = peer.last + 1;
        peer.missing = None;
        self.drops += 1;
        true
    }
}
