//! Tests of `replication::paxos::link`.

use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::ballot_leader_election::HeartbeatMsg;
use omnipaxos::messages::ballot_leader_election::{BLEMessage, HeartbeatRequest};
use omnipaxos::messages::sequence_paxos::{Decide, PaxosMessage, PaxosMsg};
use omnipaxos::util::SequenceNumber;
use stormglass_protocol::replication::paxos::link::*;
use stormglass_protocol::replication::paxos::store::Slot;

fn message(index: usize) -> Message<Slot> {
    Message::SequencePaxos(PaxosMessage {
        from: 1,
        to: 2,
        msg: PaxosMsg::Decide(Decide {
            n: Ballot::default(),
            seq_num: SequenceNumber::default(),
            decided_idx: index,
        }),
    })
}

fn beat() -> Message<Slot> {
    Message::BLE(BLEMessage {
        from: 1,
        to: 2,
        msg: HeartbeatMsg::Request(HeartbeatRequest { round: 1 }),
    })
}

/// What comes out of a link, messages by their index.
fn hear(link: &mut Link, packet: &Packet) -> (Vec<usize>, bool) {
    let mut messages = Vec::new();
    let dropped = link.receive(packet.clone(), &mut messages);
    let indices = messages.iter().filter_map(|l| match l {
        Message::SequencePaxos(PaxosMessage {
            msg: PaxosMsg::Decide(d),
            ..
        }) => Some(d.decided_idx),
        _ => None,
    });
    (indices.collect(), dropped)
}

#[test]
fn messages_come_out_once_and_in_order() {
    let (mut a, mut b) = (Link::new(1), Link::new(1));
    let packets: Vec<Packet> = (1..=3).map(|n| a.send(message(n), 0)).collect();
    assert_eq!(hear(&mut b, &packets[2]), (vec![], false));
    assert_eq!(hear(&mut b, &packets[0]), (vec![1], false));
    assert_eq!(hear(&mut b, &packets[0]), (vec![], false));
    assert_eq!(hear(&mut b, &packets[1]), (vec![2, 3], false));
    assert_eq!(hear(&mut b, &packets[2]), (vec![], false));
    assert!(!b.on_heartbeat() && !b.on_heartbeat());
}

#[test]
fn a_loss_drops_the_session_at_both_ends_once() {
    let (mut a, mut b) = (Link::new(1), Link::new(1));
    let first = a.send(message(1), 0);
    let _lost = a.send(message(2), 0);
    hear(&mut b, &first);
    // No message follows: the heartbeat alone shows the loss.
    hear(&mut b, &a.send(beat(), 0));
    assert!(!b.on_heartbeat());
    assert!(b.on_heartbeat());
    assert!(!b.on_heartbeat());
    let told = b.send(beat(), 0);
    assert!(hear(&mut a, &told).1);
    assert!(!hear(&mut a, &told).1);
    assert_eq!(hear(&mut b, &a.send(message(3), 0)), (vec![3], false));
}

#[test]
fn a_restart_begins_another_session() {
    let (mut old, mut b) = (Link::new(1), Link::new(1));
    let late = old.send(message(1), 0);
    hear(&mut b, &old.send(message(2), 0));
    let mut new = Link::new(2);
    assert_eq!(hear(&mut b, &new.send(message(3), 0)), (vec![3], true));
    assert_eq!(hear(&mut b, &late), (vec![], false));
    // The one that was down takes the stream where it is.
    for n in 4..9 {
        b.send(message(n), 0);
    }
    assert_eq!(hear(&mut new, &b.send(message(9), 0)), (vec![9], false));
}
