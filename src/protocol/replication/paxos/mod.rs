//! Omni-Paxos, by the crate `omnipaxos` 0.2, which decides on ballots, promises and entries.
//!
//! This module adds exact times for heartbeats, links with sessions on an unreliable network
//! (`link.rs`), and a disk that loses what was not forced.
//!
//! # Time
//! One tick of the crate is one [`GroupConfig::heartbeat`]: a round of its ballot leader election, in
//! which each replica asks all others and counts the answers. Answers must arrive within the round, so that the
//! heartbeat interval must exceed a round trip. A crashed leader is detected at the end of the first round in which it
//! does not answer, and replaced at the end of the next, when all others have detected it as well:
//! after two to three heartbeats. [`Chance::election_timeout`](super::Chance::election_timeout) is not
//! used. The only random number is the end of the first round after each start, as clocks do not tick in step.
//!
//! # Writes
//! The crate considers a write stable as soon as it is made. Its messages are therefore held back until all
//! earlier writes are stable; the leader's entries are sent only after its own disk has them. Heartbeats do not
//! depend on writes, and are sent immediately.
//!
//! # Reads
//! There is no lease: [`may_read`](Replica::may_read) always returns `false`, and reads go through
//! the log as entries of their own.
//!
//! # Snapshots
//! None are taken, because version 0.2.4 of the crate can include undecided entries in them.

pub mod link;
pub mod store;

use super::disk::Disk;
use super::{
    Action, Chance, ConfigError, Entry, GroupConfig, Node, NotLeader, Replica, Role, Term, Timer,
    Token,
};
use clock::Instant;
use core::fmt;
use link::{Link, Packet};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::errors::ConfigError as Refused;
use omnipaxos::messages::Message as PaxosMessage;
use omnipaxos::messages::ballot_leader_election::HeartbeatMsg;
use omnipaxos::messages::sequence_paxos::PaxosMsg;
use omnipaxos::util::LogEntry;
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use std::collections::VecDeque;
use store::{Journal, Log, Slot, Store, Write};

const HEARTBEAT: Timer = Timer(0);

/// The number of consecutive rounds in which a replica refuses a leader before it becomes a candidate itself. A
/// normal election ends earlier.
const MAX_REFUSALS: u32 = 3;

/// The settings of Omni-Paxos, in addition to those of every group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PaxosConfig {
    /// The least number of entries to keep in the log. A leader trims the log to this length when it contains twice
    /// as many entries that all replicas have on disk and know to be decided. Logs grow while a replica is down.
    /// Default: 1024.
    pub keep: u32,
}

impl Default for PaxosConfig {
    fn default() -> Self {
        Self { keep: 1024 }
    }
}

/// A message between replicas.
#[derive(Clone, Debug)]
pub struct Message(Packet);

impl Message {
    /// The number of entries in the message.
    pub fn entries(&self) -> usize {
        let PaxosMessage::SequencePaxos(message) = &self.0.message else {
            return 0;
        };
        match &message.msg {
            PaxosMsg::AcceptDecide(accept) => accept.entries.len(),
            PaxosMsg::AcceptSync(accept) => accept.log_sync.suffix.len(),
            PaxosMsg::Promise(promise) => promise.log_sync.as_ref().map_or(0, |s| s.suffix.len()),
            _ => 0,
        }
    }
}

/// Compares the debug output, as the crate's messages do not implement equality.
impl PartialEq for Message {
    fn eq(&self, other: &Self) -> bool {
        format!("{self:?}") == format!("{other:?}")
    }
}

/// A replica that uses Omni-Paxos.
pub struct Paxos {
    node: Node,
    group: GroupConfig,
    config: PaxosConfig,
    disk: Disk<Log>,
    /// The number of times it has started.
    starts: u64,
    live: Option<Live>,
}

/// The state that a crash loses.
struct Live {
    omni: OmniPaxos<Slot, Store>,
    journal: Journal,
    /// By replica; its own link is not used.
    links: Vec<Link>,
    role: Role,
    /// Its promise when it started: if that was its own ballot, it no longer leads with it.
    recovered: Ballot,
    /// When the current round of heartbeats ends.
    round_end: Instant,
    /// Whether a leader was refused in this round, and in how many rounds before it.
    refused: bool,
    refusals: u32,
    /// The number of entries that were reported as committed.
    reported: usize,
    /// The messages to send after each forced write.
    waiting: VecDeque<(Token, Vec<PaxosMessage<Slot>>)>,
    // Buffers, kept to reuse their memory.
    messages: Vec<PaxosMessage<Slot>>,
    writes: Vec<Write>,
}

impl Paxos {
    /// Creates a replica with an empty disk; [`Replica::start`] starts it.
    ///
    /// # Errors
    /// If the settings are invalid, or the group has no such replica or only one.
    pub fn new(group: GroupConfig, node: Node, config: PaxosConfig) -> Result<Self, ConfigError> {
        group.check_for(node)?;
        if group.size < 2 {
            return Err(ConfigError::OneReplica);
        }
        Ok(Self {
            node,
            group,
            config,
            disk: Disk::new(Log::default()),
            starts: 0,
            live: None,
        })
    }

    fn build(&self, store: Store) -> Result<OmniPaxos<Slot, Store>, Refused> {
        let cluster = ClusterConfig {
            configuration_id: 1,
            nodes: (0..self.group.size).map(|n| pid(Node(n))).collect(),
            flexible_quorum: None,
        };
        let server = ServerConfig {
            pid: pid(self.node),
            election_tick_timeout: 1,
            resend_message_tick_timeout: 1,
            // The initial capacity.
            buffer_size: 16,
            ..ServerConfig::default()
        };
        cluster.build_for_server(server, store)
    }

    /// Performs the writes and sends the messages that the crate has produced.
    fn process(&mut self, out: &mut Vec<Action>) {
        let Some(live) = self.live.as_mut() else {
            return;
        };
        live.report_role(self.node, out);
        live.report(out);
        let stable = self.disk.stable().decided();
        live.compact(self.node, stable, self.config.keep as usize);
        live.journal.take(&mut live.writes);
        let mut must_force = false;
        for write in live.writes.drain(..) {
            must_force |= write.must_be_stable();
            self.disk.write(write);
        }
        let mut messages = core::mem::take(&mut live.messages);
        live.omni.take_outgoing_messages(&mut messages);
        let mut ordered = Vec::new();
        for message in messages.drain(..) {
            match message {
                PaxosMessage::BLE(_) => live.send(message, stable, out),
                PaxosMessage::SequencePaxos(_) => ordered.push(message),
            }
        }
        live.messages = messages;
        if must_force {
            let token = self.disk.force();
            out.push(Action::Force(token));
            live.waiting.push_back((token, ordered));
        } else if let Some((_, last)) = live.waiting.back_mut() {
            last.append(&mut ordered);
        } else {
            live.send_all(ordered, stable, out);
        }
    }
}

impl Live {
    fn send_all(
        &mut self,
        messages: Vec<PaxosMessage<Slot>>,
        stable: usize,
        out: &mut Vec<Action>,
    ) {
        for message in messages {
            self.send(message, stable, out);
        }
    }

    fn send(&mut self, message: PaxosMessage<Slot>, stable: usize, out: &mut Vec<Action>) {
        let Some(to) = node(message.get_receiver()) else {
            return;
        };
        if let Some(link) = self.links.get_mut(to.0 as usize) {
            let message = Box::new(Message(link.send(message, stable)));
            out.push(Action::Send(to, super::Message::Paxos(message)));
        }
    }

    fn role(&self, me: Node) -> Role {
        let promise = self.omni.get_promise();
        let term = term(promise, self.links.len() as u64);
        match self.omni.get_current_leader() {
            Some((id, true)) if id == pid(me) => Role::Leader(term),
            Some((id, _)) if id == pid(me) && promise == self.recovered => {
                Role::Follower(term, None)
            }
            Some((id, _)) if id == pid(me) => Role::Candidate(term),
            Some((id, _)) => Role::Follower(term, node(id)),
            None => Role::Follower(term, None),
        }
    }

    /// Whether the sender follows a leader whose ballot is below this replica's promise, while this replica follows
    /// none. The crate refuses that leader, or never hears from it. If a majority follows that leader, nothing would
    /// ever change, so this replica has to become a candidate.
    fn refuses(&self, message: &PaxosMessage<Slot>) -> bool {
        let PaxosMessage::BLE(beat) = message else {
            return false;
        };
        let HeartbeatMsg::Reply(reply) = &beat.msg else {
            return false;
        };
        let follows = self
            .omni
            .get_current_leader()
            .is_some_and(|(_, follows)| follows);
        !follows && reply.happy && reply.leader < self.omni.get_promise()
    }

    /// Whether this synchronises the log from before the decided index, in response to an outdated promise. The crate
    /// cannot distinguish the promises, and asserts that this never happens; it does after a session was dropped
    /// twice within a round trip. The message can be ignored, as it is sent again for the latest promise.
    fn is_stale(&self, message: &PaxosMessage<Slot>) -> bool {
        let PaxosMessage::SequencePaxos(message) = message else {
            return false;
        };
        match &message.msg {
            PaxosMsg::AcceptSync(sync) => sync.log_sync.sync_idx < self.omni.get_decided_idx(),
            _ => false,
        }
    }

    /// Reports the role if it has changed.
    fn report_role(&mut self, me: Node, out: &mut Vec<Action>) {
        let role = self.role(me);
        if role != self.role {
            self.role = role;
            out.push(Action::Role(role));
        }
    }

    /// Reports the entries that were decided since the last call.
    fn report(&mut self, out: &mut Vec<Action>) {
        if self.omni.get_decided_idx() <= self.reported {
            return;
        }
        for entry in self
            .omni
            .read_decided_suffix(self.reported)
            .unwrap_or_default()
        {
            // No entry is discarded before it is reported, and there are no snapshots.
            if let LogEntry::Decided(Slot(entry)) = entry {
                self.reported += 1;
                out.push(Action::Committed {
                    index: self.reported as u64,
                    entry: Some(entry),
                });
            }
        }
    }

    /// Lets all replicas discard the entries that all have on disk and know to be decided: no log will ever be
    /// synchronised from before these. The crate's own condition, that all have *accepted* them, is not enough: after a
    /// change of the ballot it sends a follower the entries after those that the follower knows to be decided, which
    /// are fewer after a crash.
    fn compact(&mut self, me: Node, stable: usize, keep: usize) {
        if !matches!(self.role, Role::Leader(_)) {
            return;
        }
        let others = self.links.iter().enumerate();
        let others = others.filter(|&(peer, _)| peer != me.0 as usize);
        let all = others
            .map(|(_, link)| link.decided())
            .fold(stable, usize::min);
        if all >= self.omni.get_compacted_idx() + keep.saturating_mul(2).max(1) {
            // Refused until all replicas have answered in this ballot; later calls will succeed.
            let _ = self.omni.trim(Some(all - keep));
        }
    }
}

impl Replica for Paxos {
    fn start(&mut self, now: Instant, chance: &mut dyn Chance, out: &mut Vec<Action>) {
        self.starts += 1;
        let log = self.disk.stable().clone();
        let (recovered, reported) = (log.promise(), log.compacted());
        let journal = Journal::default();
        let omni = match self.build(Store::new(log, journal.clone())) {
            Ok(omni) => omni,
            Err(error) => unreachable!("settings of the crate: {error}"),
        };
        let phase = chance.bits() % self.group.heartbeat.as_nanos().max(1);
        let round_end = now + clock::Duration::from_nanos(phase);
        if reported > 0 {
            let index = reported as u64;
            out.push(Action::Restored { index });
        }
        out.push(Action::SetTimer(HEARTBEAT, round_end));
        let mut live = Live {
            omni,
            journal,
            links: (0..self.group.size)
                .map(|_| Link::new(self.starts))
                .collect(),
            role: Role::Follower(Term(0), None),
            recovered,
            round_end,
            refused: false,
            refusals: 0,
            reported,
            waiting: VecDeque::new(),
            messages: Vec::new(),
            writes: Vec::new(),
        };
        live.role = live.role(self.node);
        out.push(Action::Role(live.role));
        self.live = Some(live);
        self.process(out);
    }

    fn crash(&mut self) {
        self.live = None;
        self.disk.crash();
    }

    fn on_message(
        &mut self,
        _now: Instant,
        from: Node,
        message: super::Message,
        _chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        let super::Message::Paxos(message) = message else {
            return;
        };
        let Some(live) = self.live.as_mut() else {
            return;
        };
        let Some(link) = live.links.get_mut(from.0 as usize) else {
            return;
        };
        let mut messages = Vec::new();
        if link.receive(message.0, &mut messages) {
            live.omni.reconnected(pid(from));
        }
        for message in messages {
            live.refused |= live.refuses(&message);
            if !live.is_stale(&message) {
                live.omni.handle_incoming(message);
            }
        }
        self.process(out);
    }

    fn on_timer(
        &mut self,
        now: Instant,
        timer: Timer,
        _chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        let Some(live) = self.live.as_mut() else {
            return;
        };
        if timer != HEARTBEAT || now < live.round_end {
            return;
        }
        live.round_end = now + self.group.heartbeat;
        out.push(Action::SetTimer(HEARTBEAT, live.round_end));
        for (peer, link) in live.links.iter_mut().enumerate() {
            if link.on_heartbeat() {
                live.omni.reconnected(pid(Node(peer as u32)));
            }
        }
        live.omni.tick();
        live.refusals = if live.refused { live.refusals + 1 } else { 0 };
        live.refused = false;
        if live.refusals >= MAX_REFUSALS {
            live.refusals = 0;
            live.omni.try_become_leader();
        }
        self.process(out);
    }

    fn on_forced(
        &mut self,
        _now: Instant,
        token: Token,
        _chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        if !self.disk.forced(token) {
            return;
        }
        let stable = self.disk.stable().decided();
        let Some(live) = self.live.as_mut() else {
            return;
        };
        while live.waiting.front().is_some_and(|w| w.0 <= token) {
            if let Some((_, messages)) = live.waiting.pop_front() {
                live.send_all(messages, stable, out);
            }
        }
    }

    fn propose(
        &mut self,
        _now: Instant,
        entry: Entry,
        out: &mut Vec<Action>,
    ) -> Result<(), NotLeader> {
        let leader = self.leader().filter(|&leader| leader != self.node);
        let refused = NotLeader { leader };
        match self.live.as_mut() {
            Some(live) if matches!(live.role, Role::Leader(_)) => {
                live.omni.append(Slot(entry)).map_err(|_| refused)?;
            }
            _ => return Err(refused),
        }
        self.process(out);
        Ok(())
    }

    fn may_read(&self, _now: Instant) -> bool {
        false
    }

    fn leader(&self) -> Option<Node> {
        match self.live.as_ref()?.role {
            Role::Leader(_) => Some(self.node),
            Role::Follower(_, leader) => leader,
            Role::Candidate(_) => None,
        }
    }
}

impl fmt::Debug for Paxos {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Paxos")
            .field("node", &self.node)
            .field("role", &self.live.as_ref().map(|l| l.role))
            .field("reported", &self.live.as_ref().map(|l| l.reported))
            .finish_non_exhaustive()
    }
}

/// The crate numbers replicas from 1.
fn pid(node: Node) -> u64 {
    u64::from(node.0) + 1
}

fn node(pid: u64) -> Option<Node> {
    pid.checked_sub(1).map(|n| Node(n as u32))
}

/// Numbers ballots in their order: by number, then by replica. Priorities are not used.
fn term(ballot: Ballot, size: u64) -> Term {
    Term(u64::from(ballot.n) * size + ballot.pid.saturating_sub(1))
}
