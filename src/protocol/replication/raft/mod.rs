//! Raft, by the crate `raft` 0.7, which decides on votes, terms and commits.
//!
//! This module adds exact times instead of ticks, randomness from
//! [`Chance`](super::Chance), and a disk that loses what was not forced.
//!
//! # Time
//! A tick of the crate is one nanosecond. Ticks without an event are skipped: before the crate
//! is called, its election clock is set to the time since it was last reset. A
//! timer is set to the exact end of the election timeout, which is drawn again whenever the crate
//! resets its clock. The crate also draws a timeout, with the thread's generator, but from a range
//! that contains a single number.
//!
//! # Writes
//! The messages of followers and candidates are sent when all earlier writes are stable. A leader sends entries
//! while it writes them, as allowed by section 10.2.1 of Ongaro's thesis; its own copy counts once it is stable.
//!
//! # Reads
//! With [`RaftConfig::check_quorum`] a leader has a lease. Each heartbeat requests the crate's confirmation of
//! a read index, and the answers of a majority are valid for
//! [`GroupConfig::least_election_timeout`] from when that heartbeat was *sent*. Until then, no replica of that
//! majority votes: the crate ignores vote requests for this time after a heartbeat, and a
//! replica that has crashed ignores them for this time after its start, as it cannot know when it last answered.
//! The crate's own lease is not used, because it can outlast the election of another leader.

mod store;

use super::disk::{Disk, Stored};
use super::{
    Action, Chance, ConfigError, Entry, GroupConfig, Node, NotLeader, Replica, Role, Term, Timer,
    Token,
};
use ::raft::eraftpb::{Message as RaftMessage, MessageType};
use ::raft::{Config, RawNode, SnapshotStatus, StateRole};
use clock::{Duration, Instant};
use core::fmt;
use std::collections::VecDeque;
use store::{Log, Write};

const ELECTION: Timer = Timer(0);
const HEARTBEAT: Timer = Timer(1);

/// The settings of Raft, in addition to those of every group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RaftConfig {
    /// Whether leaders hold a lease (`check_quorum` of the crate): they answer reads on their own and step down
    /// if a majority does not answer, and followers do not vote while they receive heartbeats. Without it, reads go
    /// through the log. Default: true.
    pub check_quorum: bool,
    /// Whether a replica first asks whether it could win (section 9.6 of the thesis). This prevents disruptions by
    /// replicas that were partitioned, and costs a round trip per election. Default: false, the
    /// election of chapter 3.
    pub pre_vote: bool,
    /// The least number of entries to keep in the log, which is trimmed to this length when it contains twice
    /// as many committed entries. A replica that is further behind is [restored](Action::Restored).
    /// Default: 1024.
    pub keep: u32,
}

impl Default for RaftConfig {
    fn default() -> Self {
        Self {
            check_quorum: true,
            pre_vote: false,
            keep: 1024,
        }
    }
}

/// A message between replicas.
#[derive(Clone, PartialEq, Debug)]
pub struct Message(RaftMessage);

impl Message {
    /// The number of entries in the message.
    pub fn entries(&self) -> usize {
        self.0.entries.len()
    }
}

/// A replica that uses Raft.
pub struct Raft {
    node: Node,
    group: GroupConfig,
    config: RaftConfig,
    is_hashicorp: bool,
    disk: Disk<Log>,
    live: Option<Live>,
}

/// The state that a crash loses.
struct Live {
    raw: RawNode<Log>,
    role: Role,
    /// When the crate last reset its election clock.
    reset_at: Instant,
    /// When to start an election.
    election_at: Instant,
    /// When to send the next heartbeat.
    heartbeat_at: Instant,
    /// The end of the leader's lease; [`Instant::ZERO`] before the first confirmation in its term.
    lease: Instant,
    /// Whether a confirmation was requested in this term.
    requested: bool,
    /// Vote requests are ignored until this time.
    votes_from: Instant,
    /// The last index that was reported as committed.
    reported: u64,
    waiting: VecDeque<Waiting>,
}

/// What to do after a forced write.
struct Waiting {
    token: Token,
    /// The number of the crate's last batch that it makes stable.
    number: u64,
    messages: Vec<RaftMessage>,
    /// The index of a snapshot among the writes.
    snapshot: Option<u64>,
}

impl Raft {
    /// Creates a replica with an empty disk; [`Replica::start`] starts it.
    ///
    /// # Errors
    /// If the settings are invalid, or the group has no such replica.
    pub fn new(group: GroupConfig, node: Node, config: RaftConfig) -> Result<Self, ConfigError> {
        group.check_for(node)?;
        Ok(Self {
            node,
            group,
            config,
            is_hashicorp: false,
            disk: Disk::new(Log::new(group.size)),
            live: None,
        })
    }

    /// Elects as HashiCorp's library 1.1.2 does, which Consul uses. A follower looks only once per election timeout
    /// whether its leader has been silent for the least one, and until it finds that, it votes for no other replica. So
    /// the first round of an election usually fails.
    #[must_use]
    pub fn with_hashicorp_elections(mut self) -> Self {
        self.is_hashicorp = true;
        self
    }

    /// The configuration of the crate.
    fn settings(&self, applied: u64) -> Config {
        // At least 2, as the heartbeat interval is shorter.
        let election = ticks(self.group.least_election_timeout);
        Config {
            id: u64::from(self.node.0) + 1,
            election_tick: election,
            min_election_tick: election,
            max_election_tick: election + 1,
            // Heartbeats are sent by our timer; the crate's own never fires.
            heartbeat_tick: election - 1,
            applied,
            max_size_per_msg: ::raft::util::NO_LIMIT,
            check_quorum: self.config.check_quorum,
            pre_vote: self.config.pre_vote,
            ..Config::default()
        }
    }

    /// Calls the crate at an instant, and processes the results.
    fn step(
        &mut self,
        now: Instant,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
        call: impl FnOnce(&mut Live, &mut Vec<Action>),
    ) {
        let Some(live) = self.live.as_mut() else {
            return;
        };
        // At least 1, so that 0 afterwards means a reset.
        live.raw.raft.election_elapsed = ticks(now.since(live.reset_at)).max(1);
        let followed = live.follows();
        call(live, out);
        live.report_role(now, self.group.heartbeat, out);
        if live.raw.raft.election_elapsed == 0 {
            live.reset_at = now;
            let keeps_timer = self.is_hashicorp && followed && live.follows();
            if live.raw.raft.state != StateRole::Leader && !keeps_timer {
                live.election_at = now + chance.election_timeout();
                out.push(Action::SetTimer(ELECTION, live.election_at));
            }
        }
        self.process(now, out);
    }

    /// Processes everything that the crate has made ready.
    fn process(&mut self, now: Instant, out: &mut Vec<Action>) {
        let Some(live) = self.live.as_mut() else {
            return;
        };
        loop {
            while live.raw.has_ready() {
                live.take_ready(&mut self.disk, self.group.least_election_timeout, out);
            }
            // Request a lease as soon as possible, rather than with the next heartbeat.
            if live.requested
                || !self.config.check_quorum
                || live.raw.raft.state != StateRole::Leader
                || !live.raw.raft.commit_to_current_term()
            {
                break;
            }
            live.request_lease(now);
        }
        let keep = u64::from(self.config.keep);
        if live.reported >= live.raw.store().base() + keep.saturating_mul(2).max(1) {
            live.write(&mut self.disk, Write::Compact(live.reported - keep));
        }
    }
}

impl Live {
    fn follows(&self) -> bool {
        self.raw.raft.state == StateRole::Follower
    }

    /// Requests confirmation by a majority that this replica leads, by a heartbeat that contains the current time.
    fn request_lease(&mut self, now: Instant) {
        self.requested = true;
        self.raw.read_index(now.as_nanos().to_le_bytes().to_vec());
    }

    fn send_heartbeats(&mut self, now: Instant, lease: bool) {
        // The crate's tick, which checks that a majority was active recently.
        self.raw.raft.election_elapsed -= 1;
        self.raw.tick();
        if self.raw.raft.state != StateRole::Leader {
            return;
        }
        if lease && self.raw.raft.commit_to_current_term() {
            self.request_lease(now);
        } else {
            self.raw.ping();
        }
    }

    /// Reports the role if it has changed, and sets the leader's timer.
    #[inline(always)]
    fn report_role(&mut self, now: Instant, heartbeat: Duration, out: &mut Vec<Action>) {
        let raft = &self.raw.raft;
        let term = Term(raft.term);
        let role = match raft.state {
            StateRole::Leader => Role::Leader(term),
            StateRole::Follower => Role::Follower(term, node(raft.leader_id)),
            StateRole::Candidate => Role::Candidate(term),
            // A pre-candidate has not entered a new term.
            StateRole::PreCandidate => Role::Follower(term, None),
        };
        if role == self.role {
            return;
        }
        let (leads, led) = (
            matches!(role, Role::Leader(_)),
            matches!(self.role, Role::Leader(_)),
        );
        self.role = role;
        out.push(Action::Role(role));
        if leads && !led {
            (self.lease, self.requested) = (Instant::ZERO, false);
            self.heartbeat_at = now + heartbeat;
            out.push(Action::CancelTimer(ELECTION));
            out.push(Action::SetTimer(HEARTBEAT, self.heartbeat_at));
        } else if led && !leads {
            out.push(Action::CancelTimer(HEARTBEAT));
        }
    }

    #[inline(always)]
    fn write(&mut self, disk: &mut Disk<Log>, write: Write) {
        disk.write(write.clone());
        self.raw.mut_store().apply(write);
    }

    /// Processes one batch of the crate's results.
    fn take_ready(&mut self, disk: &mut Disk<Log>, lease: Duration, out: &mut Vec<Action>) {
        let mut ready = self.raw.ready();
        for state in ready.take_read_states() {
            if let Ok(sent) = state.request_ctx.try_into() {
                let sent = Instant::from_nanos(u64::from_le_bytes(sent));
                self.lease = self.lease.max(sent + lease);
            }
        }
        let about = ready.snapshot().metadata.as_ref();
        let snapshot = about
            .map(|it| (it.index, it.term))
            .filter(|(index, _)| *index > 0);
        if let Some((index, term)) = snapshot {
            self.write(disk, Write::Snapshot(index, term));
        }
        for entry in ready.take_entries() {
            self.write(disk, Write::Append(entry.index, entry.term, entry.data));
        }
        if let Some(hard) = ready.hs() {
            self.write(disk, Write::Hard((hard.term, hard.vote, hard.commit)));
        }
        let (number, must_sync) = (ready.number(), ready.must_sync());
        let at_once = ready.take_messages();
        let messages = ready.take_persisted_messages();
        let committed = ready.take_committed_entries();
        self.raw.advance_append_async(ready);

        self.send(at_once, out);
        self.report(committed, out);
        if must_sync {
            let token = disk.force();
            out.push(Action::Force(token));
            self.waiting.push_back(Waiting {
                token,
                number,
                messages,
                snapshot: snapshot.map(|(index, _)| index),
            });
        } else if let Some(last) = self.waiting.back_mut() {
            last.number = number;
            last.messages.extend(messages);
        } else {
            self.raw.on_persist_ready(number);
            self.send(messages, out);
        }
    }

    #[inline(always)]
    fn send(&mut self, messages: Vec<RaftMessage>, out: &mut Vec<Action>) {
        if !messages.is_empty() {
            self.send_all(messages, out);
        }
    }

    fn send_all(&mut self, messages: Vec<RaftMessage>, out: &mut Vec<Action>) {
        for message in messages {
            let Some(to) = node(message.to) else { continue };
            // The crate sends nothing more to a replica until the result of a snapshot is reported. A lost snapshot is
            // noticed at the next heartbeat, when the entries do not fit the replica's log.
            if message.get_msg_type() == MessageType::MsgSnapshot {
                self.raw.report_snapshot(message.to, SnapshotStatus::Finish);
            }
            let message = Box::new(Message(message));
            out.push(Action::Send(to, super::Message::Raft(message)));
        }
    }

    fn report(&mut self, committed: Vec<::raft::eraftpb::Entry>, out: &mut Vec<Action>) {
        let Some(last) = committed.last().map(|e| e.index) else {
            return;
        };
        for entry in committed {
            let bytes = entry.data.as_ref().try_into();
            out.push(Action::Committed {
                index: entry.index,
                entry: bytes.ok().map(|b| Entry(u64::from_le_bytes(b))),
            });
        }
        self.reported = last;
        self.raw.advance_apply_to(last);
    }

    /// The forced write of this token has completed.
    fn forced(&mut self, token: Token, out: &mut Vec<Action>) {
        while self.waiting.front().is_some_and(|w| w.token <= token) {
            let Some(waiting) = self.waiting.pop_front() else {
                return;
            };
            self.raw.on_persist_ready(waiting.number);
            if let Some(index) = waiting.snapshot {
                self.reported = index;
                self.raw.advance_apply_to(index);
                out.push(Action::Restored { index });
            }
            self.send(waiting.messages, out);
        }
    }
}

impl Replica for Raft {
    fn start(&mut self, now: Instant, chance: &mut dyn Chance, out: &mut Vec<Action>) {
        let log = self.disk.stable().clone();
        let reported = log.base();
        let votes_from = if log.is_pristine() || !self.config.check_quorum {
            Instant::ZERO
        } else {
            now + self.group.least_election_timeout
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = match RawNode::new(&self.settings(reported), log, &logger) {
            Ok(raw) => raw,
            Err(error) => unreachable!("settings of the crate: {error}"),
        };
        if reported > 0 {
            out.push(Action::Restored { index: reported });
        }
        let role = Role::Follower(Term(raw.raft.term), None);
        out.push(Action::Role(role));
        let election_at = now + chance.election_timeout();
        out.push(Action::SetTimer(ELECTION, election_at));
        self.live = Some(Live {
            raw,
            role,
            reset_at: now,
            election_at,
            heartbeat_at: Instant::NEVER,
            lease: Instant::ZERO,
            requested: false,
            votes_from,
            reported,
            waiting: VecDeque::new(),
        });
        self.process(now, out);
    }

    fn crash(&mut self) {
        self.live = None;
        self.disk.crash();
    }

    fn on_message(
        &mut self,
        now: Instant,
        from: Node,
        message: super::Message,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        let super::Message::Raft(message) = message else {
            return;
        };
        let is_loyal = self.is_hashicorp && self.leader().is_some_and(|leader| leader != from);
        self.step(now, chance, out, |live, _| {
            let requests_vote = matches!(
                message.0.get_msg_type(),
                MessageType::MsgRequestVote | MessageType::MsgRequestPreVote
            );
            if requests_vote && (is_loyal || now < live.votes_from) {
                return;
            }
            // The crate refuses messages from outside the group, and answers without a request.
            let _ = live.raw.step(message.0);
        });
    }

    fn on_timer(
        &mut self,
        now: Instant,
        timer: Timer,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        let lease = self.config.check_quorum;
        let heartbeat = self.group.heartbeat;
        let Some(live) = self.live.as_mut() else {
            return;
        };
        let leads = live.raw.raft.state == StateRole::Leader;
        if timer == ELECTION && !leads && now >= live.election_at {
            if self.is_hashicorp
                && live.follows()
                && now.since(live.reset_at) < self.group.least_election_timeout
            {
                live.election_at = now + chance.election_timeout();
                return out.push(Action::SetTimer(ELECTION, live.election_at));
            }
            self.step(now, chance, out, |live, _| {
                let raft = &mut live.raw.raft;
                raft.election_elapsed = raft.randomized_election_timeout() - 1;
                live.raw.tick();
            });
        } else if timer == HEARTBEAT && leads && now >= live.heartbeat_at {
            live.heartbeat_at = now + heartbeat;
            out.push(Action::SetTimer(HEARTBEAT, live.heartbeat_at));
            self.step(now, chance, out, |live, _| live.send_heartbeats(now, lease));
        }
    }

    fn on_forced(
        &mut self,
        now: Instant,
        token: Token,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        if self.disk.forced(token) {
            self.step(now, chance, out, |live, out| live.forced(token, out));
        }
    }

    fn propose(
        &mut self,
        now: Instant,
        entry: Entry,
        out: &mut Vec<Action>,
    ) -> Result<(), NotLeader> {
        let leader = self.leader();
        let refused = NotLeader {
            leader: leader.filter(|&l| l != self.node),
        };
        let Some(live) = self.live.as_mut() else {
            return Err(refused);
        };
        if live.raw.raft.state != StateRole::Leader {
            return Err(refused);
        }
        let bytes = entry.0.to_le_bytes().to_vec();
        live.raw.propose(Vec::new(), bytes).map_err(|_| refused)?;
        self.process(now, out);
        Ok(())
    }

    fn may_read(&self, now: Instant) -> bool {
        self.live.as_ref().is_some_and(|live| {
            let raft = &live.raw.raft;
            raft.state == StateRole::Leader
                && now < live.lease
                && raft.commit_to_current_term()
                && live.reported == raft.raft_log.committed
        })
    }

    fn leader(&self) -> Option<Node> {
        self.live.as_ref().and_then(|l| node(l.raw.raft.leader_id))
    }
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft")
            .field("node", &self.node)
            .field("role", &self.live.as_ref().map(|l| l.role))
            .field("reported", &self.live.as_ref().map(|l| l.reported))
            .finish_non_exhaustive()
    }
}

/// The crate numbers replicas from 1.
fn node(id: u64) -> Option<Node> {
    id.checked_sub(1).map(|n| Node(n as u32))
}

/// The number of ticks, of a nanosecond each. Durations that do not fit are practically endless.
fn ticks(span: Duration) -> usize {
    usize::try_from(span.as_nanos())
        .unwrap_or(usize::MAX)
        .min(usize::MAX - 2)
}
