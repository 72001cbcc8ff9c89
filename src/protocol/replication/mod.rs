//! Replication of a log by a fixed group of replicas, with a leader elected by a majority.
//!
//! [`Replica`] is the interface of all protocols: messages, timers and completed writes are inputs;
//! [`Action`]s are outputs. An entry of the log is a number, whose meaning is up to the host.
//!
//! # Requirements on the host
//!
//! * It performs every [`Action`] in the given order, at any speed.
//! * Messages may be lost, duplicated, delayed and reordered, but not altered.
//! * A crash is [`Replica::crash`]: the object stands for the process *and* its disk, and keeps what was
//!   forced. The host calls nothing else until [`Replica::start`], and drops the timers and tokens from before
//!   the crash.
//! * All randomness comes from [`Chance`].

mod checker;
mod config;
#[cfg(any(feature = "raft", feature = "paxos"))]
pub mod disk;
#[cfg(feature = "paxos")]
pub mod paxos;
pub mod primary_backup;
#[cfg(feature = "raft")]
pub mod raft;
mod violation;

pub use checker::Checker;
pub use config::{ConfigError, GroupConfig};
#[cfg(feature = "paxos")]
pub use paxos::{Paxos, PaxosConfig};
pub use primary_backup::PrimaryBackup;
#[cfg(feature = "raft")]
pub use raft::{Raft, RaftConfig};
pub use violation::Violation;

use crate::ordered_map::Key;
use clock::{Duration, Instant};
use core::fmt;

/// A replica, by its number in the group, from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Node(pub u32);

/// The term of a leader; a term has at most one. Some protocols call it a ballot or an epoch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Term(pub u64);

/// An entry of the log. The host chooses a unique number for each.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Entry(pub u64);

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "replica {}", self.0)
    }
}

impl fmt::Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "term {}", self.0)
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "entry {}", self.0)
    }
}

impl Key for Entry {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.0.append_to(number)
    }
}

/// A source of randomness.
pub trait Chance {
    /// How long to wait for a message from a leader before starting an election; drawn again each time.
    fn election_timeout(&mut self) -> Duration;
    /// 64 random bits.
    fn bits(&mut self) -> u64;
}

/// What the host has to do, in order. Replicas only append actions; the host clears them.
#[derive(Clone, PartialEq, Debug)]
pub enum Action {
    /// Send a message to another replica.
    Send(Node, Message),
    /// Call [`Replica::on_timer`] at this time. Setting a timer again replaces it.
    SetTimer(Timer, Instant),
    /// The timer is no longer needed. It does no harm if it fires anyway.
    CancelTimer(Timer),
    /// Make everything stable that was written so far, then call [`Replica::on_forced`].
    Force(Token),
    /// The replica's role in the group has changed.
    Role(Role),
    /// An entry is committed, and can be applied here. Reported in the order of the log,
    /// without gaps and once; after a crash, again from the first entry that is
    /// not [restored](Action::Restored).
    Committed {
        /// Its index in the log, from 1.
        index: u64,
        /// The entry; `None` for the protocol's own entries.
        entry: Option<Entry>,
    },
    /// The entries up to this index are not reported, as the protocol has discarded them: the replica restores the
    /// state that they led to, from its own disk or from another replica. Happens when a replica starts, or is far
    /// behind. All of these entries are committed, and the last one was not reported by this replica before.
    Restored {
        /// The index of the last discarded entry, from 1.
        index: u64,
    },
}

/// A timer of a replica, which gives the number its meaning.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Timer(pub u32);

/// Identifies a forced write. The writes of a replica complete in the order in which they were requested.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Token(pub u64);

/// The role of a replica in its group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// It leads, has caught up, and accepts proposals.
    Leader(Term),
    /// It follows the leader that it knows, if any.
    Follower(Term, Option<Node>),
    /// It is a candidate in an election.
    Candidate(Term),
}

/// A proposal was rejected because the replica is not the leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NotLeader {
    /// The leader, if it is known.
    pub leader: Option<Node>,
}

impl fmt::Display for NotLeader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.leader {
            Some(node) => write!(f, "{node} leads, not this one"),
            None => write!(f, "no leader is known"),
        }
    }
}

impl core::error::Error for NotLeader {}

/// One replica of a group.
pub trait Replica: fmt::Debug {
    /// Starts the replica, for the first time or after a crash, from its disk.
    fn start(&mut self, now: Instant, chance: &mut dyn Chance, out: &mut Vec<Action>);

    /// Loses everything that was not forced.
    fn crash(&mut self);

    /// A message has arrived.
    fn on_message(
        &mut self,
        now: Instant,
        from: Node,
        message: Message,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    );

    /// A timer has fired.
    fn on_timer(
        &mut self,
        now: Instant,
        timer: Timer,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    );

    /// The forced write of this token has completed.
    fn on_forced(
        &mut self,
        now: Instant,
        token: Token,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    );

    /// Appends an entry. It is committed once any replica reports [`Action::Committed`] for it; until then an
    /// accepted entry can be lost with its leader.
    ///
    /// # Errors
    /// If this replica is not the leader.
    fn propose(
        &mut self,
        now: Instant,
        entry: Entry,
        out: &mut Vec<Action>,
    ) -> Result<(), NotLeader>;

    /// Whether this replica can answer a read on its own at this instant: it leads, has applied all acknowledged
    /// entries, and no other replica can lead. Otherwise a leader has to propose an entry for the read, and answers
    /// from the state before that entry once it is committed.
    fn may_read(&self, now: Instant) -> bool;

    /// The leader as far as this replica knows; can be the replica itself.
    fn leader(&self) -> Option<Node>;
}

/// A message between replicas, by protocol.
#[derive(Clone, PartialEq, Debug)]
pub enum Message {
    /// A message of [`Raft`].
    #[cfg(feature = "raft")]
    Raft(Box<raft::Message>),
    /// A message of [`Paxos`].
    #[cfg(feature = "paxos")]
    Paxos(Box<paxos::Message>),
    /// A message of [`PrimaryBackup`].
    PrimaryBackup(primary_backup::Message),
}

impl Message {
    /// The number of log entries in the message, which determine the cost to send it.
    pub fn entries(&self) -> usize {
        match self {
            #[cfg(feature = "raft")]
            Self::Raft(message) => message.entries(),
            #[cfg(feature = "paxos")]
            Self::Paxos(message) => message.entries(),
            Self::PrimaryBackup(message) => message.entries(),
        }
    }
}
