//! Primary and backups: one replica leads with leases from a majority, entries are committed on the
//! disks of a majority, and the primary alone answers reads.
//!
//! # The protocol
//!
//! Every term of a primary has an **epoch**. Epochs are numbered so that each belongs to one replica, and that among
//! concurrent candidates the lowest replica has the highest epoch ([`Epochs`]).
//!
//! ```text
//!  backup 1                          backup 2                     others
//!   │ silence for the election timeout │                            │
//!   │ Stand(epoch)                     │                            │
//!   ├─────────────────────────────────▶│ promises: force            │
//!   │                 Granted(its log) │                            │
//!   │◀─────────────────────────────────┤                            │
//!   │ a majority: promises itself, force                            │
//!   │ Alive, and Fetch where a granter's log is more advanced       │
//!   ├─────────────────────────────────▶│                            │
//!   │ Fetched …, to the end of that log│                            │
//!   │◀─────────────────────────────────┤                            │
//!   │ writes the record of its epoch   │                            │
//!   │ Append(record) ─────────────────▶│ force, Ack                 │
//!   │◀─────────────────────────────────┤                            │
//!   │ the record is on a majority's disks: leads                    │
//!   │ Append(entry, …), at least one per heartbeat; each Ack renews the lease
//! ```
//!
//! * **Promise and fence.** A replica that grants an epoch promises it, and forces the promise before it answers. From
//!   then on it refuses all messages of lower epochs, and returns the promised one.
//! * **Lease.** With its promise, and with each answer to a heartbeat, a replica grants a lease of
//!   [`least_election_timeout`](GroupConfig::least_election_timeout), counted from its answer. The
//!   holder counts it from its *request*, which is earlier. During a lease the granter grants nothing
//!   to other replicas; after a crash it does not know when it last granted, and waits for the duration of a
//!   lease. A primary that no longer holds leases of a majority steps down.
//! * **Priority.** A replica becomes a candidate if it has received nothing for its election timeout and
//!   an additional heartbeat interval for each lower replica that might be a candidate. A candidate yields to a
//!   lower one, and so does a granter whose promise is still being forced. A
//!   lower replica does not replace a working primary.
//! * **Catching up.** A grant contains the end of the granter's log. The winner copies the most
//!   advanced of these logs (by the epoch of the last entry, then by length), and only
//!   then appends the record of its epoch; it leads once that is on the disks of a majority.
//! * **Writes.** An entry is committed once it is on the disks of a majority *and* the record of the
//!   primary's own epoch is. Disks write while messages travel; writes that wait for a disk are
//!   forced together.
//! * **Reads.** The primary answers on its own during its lease ([`may_read`](Replica::may_read)).
//! * **Returning replicas.** A replica that is behind answers with the end of its log, and the primary
//!   sends what follows, batch by batch. Surplus entries, which were never acknowledged, are overwritten.
//! * **Compaction.** Entries that all replicas have on disk and have reported to their hosts are discarded everywhere.
//!   While a replica is down, the logs grow by 8 bytes per entry.
//!
//! # Why it is safe
//!
//! *One owner per epoch*, by numbering; a replica forces the promise of its own epoch before it uses it,
//! and takes a higher one after a crash.
//!
//! *Logs agree.* Only the primary of an epoch appends entries in it, each message contains the position before
//! its entries, and the receiver checks it. So two logs with an entry of the same epoch at the
//! same index are identical up to there (as in Raft: Ongaro, Ousterhout, *In Search of an Understandable
//! Consensus Algorithm*, USENIX ATC 2014, section 5.3). Copying another log in batches preserves this.
//!
//! *Committed entries stay.* Let an entry be committed in epoch *e*: a majority has it on disk, at
//! or behind the record of *e*. Take the next higher epoch *f* that is won. Its majority of granters shares a
//! replica with the first one; that replica had the entry before it promised *f*, since afterwards it refuses *e*.
//! When it grants, its log ends in an entry of *e* at that index or further. The most advanced granter's log
//! ends in epoch *e* as well (no epoch between them was won), and at least as far, so it contains the
//! entry; and so does the winner's log before it appends its record. By induction, so does every later one. What the
//! winner truncates from its own log while it copies is in conflict with the other log, therefore not
//! committed, and never will be: its epoch is fenced by a majority.
//!
//! *Reads are linearizable.* A primary reads during the leases of a majority, which it counts from an earlier time than
//! the granters. The next winner needs a grant from one of these, which comes after that granter's lease has
//! expired, hence after the primary's last read. Its first commit comes later still. And a primary that
//! reads has committed its record, and with it everything that was acknowledged before its epoch.
//!
//! This requires clocks that run at the same speed (not that show the same time) and that continue during
//! a crash, and disks that keep what was forced.
//!
//! # Cost
//!
//! A write takes one message to a backup, a forced write, and a message back; it occupies the primary with one
//! message per backup. A failover takes the election timeout, then two message round trips and three
//! consecutive forced writes: the granters' promises, the winner's own, and the record. Copying a log
//! takes another round trip for every 512 entries. Heartbeats contain no entries. The timers of a primary fire once per
//! heartbeat interval and once per lease; that of a backup once per election timeout, however often it hears from its
//! primary.

mod backup;
pub mod disk;
mod election;
pub mod log;
pub mod message;
mod primary;

pub use disk::Stable;
pub use message::{Batch, Message, Position, Run};

use super::{
    Action, Chance, ConfigError, Entry, GroupConfig, Node, NotLeader, Replica, Role, Term, Timer,
    Token,
};
use backup::Reply;
use clock::Instant;
use disk::Disk;
use election::{Candidate, Lease};
use primary::Leadership;

/// To become a candidate, to give up a candidacy, or to give up copying a log from a replica that does not answer.
const ELECTION: Timer = Timer(0);
/// To send heartbeats, or requests for grants.
const HEARTBEAT: Timer = Timer(1);
/// To step down when the lease ends.
const LEASE: Timer = Timer(2);

/// A replica of a group with one primary and backups.
#[derive(Debug)]
pub struct PrimaryBackup {
    node: Node,
    config: GroupConfig,
    epochs: Epochs,
    disk: Disk,
    state: State,
    /// The lease that it has granted.
    lease: Lease,
    /// The forced write of the last promise, until it completes.
    promising: Option<Token>,
    replies: Vec<Reply>,
    /// The highest epoch in any message.
    highest: Term,
    /// When the [`ELECTION`] timer is due.
    deadline: Instant,
    /// When it will fire. A later deadline does not reset it: the deadline is checked again when it fires.
    armed: Option<Instant>,
    leader: Option<Node>,
    /// The last index up to which the log is known to equal that of the promised epoch's owner.
    verified: u64,
    /// The last index that was reported as committed.
    reported: u64,
    role: Option<Role>,
}

#[derive(Debug)]
enum State {
    Backup,
    Candidate(Candidate),
    Elected(Leadership),
}

/// The context of an event.
struct Step<'a> {
    now: Instant,
    chance: &'a mut dyn Chance,
    out: &'a mut Vec<Action>,
}

/// The numbering of epochs: in rounds, in which each replica owns one epoch, and the lowest replica the highest.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Epochs {
    size: u64,
}

impl Epochs {
    /// The numbering for a group of this size, at least 1.
    pub fn new(size: u32) -> Self {
        let size = u64::from(size);
        Self { size }
    }

    /// The owner of an epoch; `None` before the first round.
    pub fn owner(self, epoch: Term) -> Option<Node> {
        let place = epoch.0 % self.size;
        (epoch.0 >= self.size).then(|| Node((self.size - 1 - place) as u32))
    }

    /// The epoch of a replica in the first round after that of `above`.
    pub fn next(self, above: Term, node: Node) -> Term {
        let place = self.size - 1 - u64::from(node.0);
        Term((above.0 / self.size + 1) * self.size + place)
    }
}

impl PrimaryBackup {
    /// Creates a replica with an empty disk; [`Replica::start`] starts it.
    ///
    /// # Errors
    /// If the settings are invalid, or the group has no such replica.
    pub fn new(config: GroupConfig, node: Node) -> Result<Self, ConfigError> {
        Self::with(config, node, Stable::default())
    }

    /// Creates a replica with these contents of its disk; [`Replica::start`] starts it.
    ///
    /// # Errors
    /// If the settings are invalid, or the group has no such replica.
    pub fn with(config: GroupConfig, node: Node, stable: Stable) -> Result<Self, ConfigError> {
        config.check_for(node)?;
        Ok(Self {
            node,
            config,
            epochs: Epochs::new(config.size),
            disk: Disk::new(stable),
            state: State::Backup,
            lease: Lease::NONE,
            promising: None,
            replies: Vec::new(),
            highest: Term(0),
            deadline: Instant::NEVER,
            armed: None,
            leader: None,
            verified: 0,
            reported: 0,
            role: None,
        })
    }

    /// A copy of the stable contents of the disk.
    pub fn stable(&self) -> Stable {
        self.disk.stable()
    }

    /// The number of stored entries, including the protocol's own.
    pub fn held(&self) -> u64 {
        self.disk.log().last() - self.disk.log().base()
    }

    fn handle(&mut self, step: &mut Step, from: Node, message: Message) {
        let epoch = message.epoch();
        self.highest = self.highest.max(epoch);
        self.check_lease(step);
        let promised = self.disk.promised();
        let is_request = matches!(
            message,
            Message::Stand { .. }
                | Message::Withdrawn { .. }
                | Message::Fetch { .. }
                | Message::Alive { .. }
                | Message::Append { .. }
        );
        if is_request && self.epochs.owner(epoch) != Some(from) {
            return;
        }
        if epoch < promised {
            if is_request {
                let refusal = Message::Refused { epoch: promised };
                step.send(from, refusal);
            }
            return;
        }
        match message {
            Message::Stand { epoch, asked } => self.on_stand(step, from, epoch, asked),
            Message::Granted { epoch, asked, log } => {
                self.on_granted(step, from, epoch, asked, log);
            }
            Message::Refused { epoch } => self.on_refused(step, epoch),
            Message::Withdrawn { epoch, asked } => self.on_withdrawn(step, epoch, asked),
            Message::Fetch { epoch, after } => self.on_fetch(step, from, epoch, after),
            Message::Fetched { epoch, batch } => self.on_fetched(step, from, epoch, &batch),
            Message::Alive { epoch, asked } => {
                self.follow(step, from, epoch);
                self.reply(step, Reply::heartbeat(from, epoch, asked), false);
            }
            Message::Append {
                epoch,
                asked,
                batch,
                committed,
                everywhere,
            } => {
                self.follow(step, from, epoch);
                self.set_leader(step, from);
                self.on_append(step, from, asked, &batch, committed, everywhere);
            }
            Message::Ack {
                epoch,
                asked,
                stable,
            } => self.on_ack(step, from, epoch, asked, stable),
            Message::Behind {
                epoch,
                asked,
                log,
                committed,
            } => self.on_behind(step, from, epoch, asked, log, committed),
        }
    }

    /// Reports the role if it has changed.
    fn report_role(&mut self, step: &mut Step, role: Role) {
        if self.role != Some(role) {
            self.role = Some(role);
            step.out.push(Action::Role(role));
        }
    }

    /// Commits the entries up to this index, and reports them.
    fn commit(&mut self, out: &mut Vec<Action>, upto: u64) {
        if upto > self.disk.committed() {
            self.disk.commit(upto);
        }
        while self.reported < self.disk.committed() {
            self.reported += 1;
            let (index, entry) = (self.reported, self.disk.log().entry(self.reported));
            out.push(Action::Committed { index, entry });
        }
    }

    /// Sets the deadline of the [`ELECTION`] timer.
    fn set_deadline(&mut self, step: &mut Step, deadline: Instant) {
        self.deadline = deadline;
        if self.armed.is_none_or(|armed| armed > deadline) {
            self.armed = Some(deadline);
            step.out.push(Action::SetTimer(ELECTION, deadline));
        }
    }
}

impl Step<'_> {
    fn send(&mut self, to: Node, message: Message) {
        let message = super::Message::PrimaryBackup(message);
        self.out.push(Action::Send(to, message));
    }
}

impl Replica for PrimaryBackup {
    fn start(&mut self, now: Instant, chance: &mut dyn Chance, out: &mut Vec<Action>) {
        let step = &mut Step { now, chance, out };
        self.reported = self.disk.log().base();
        if self.reported > 0 {
            step.out.push(Action::Restored {
                index: self.reported,
            });
        }
        self.commit(step.out, 0);
        let promised = self.disk.promised();
        self.highest = promised;
        // After its own candidacy it has no grant to respect; otherwise one may have been given just before the crash.
        self.lease = match self.epochs.owner(promised) {
            Some(holder) if holder != self.node => Lease {
                holder: Some(holder),
                until: now + self.config.least_election_timeout,
                asked: Instant::ZERO,
                answered: true,
            },
            _ => Lease::NONE,
        };
        self.report_role(step, Role::Follower(promised, None));
        self.reset_election_timer(step);
    }

    fn crash(&mut self) {
        self.disk.crash();
        self.state = State::Backup;
        self.lease = Lease::NONE;
        self.promising = None;
        self.replies.clear();
        self.deadline = Instant::NEVER;
        self.armed = None;
        self.leader = None;
        self.verified = 0;
        self.reported = 0;
        self.role = None;
    }

    fn on_message(
        &mut self,
        now: Instant,
        from: Node,
        message: super::Message,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        #[allow(irrefutable_let_patterns)] // Without the features for the other protocols.
        if let super::Message::PrimaryBackup(message) = message {
            self.handle(&mut Step { now, chance, out }, from, message);
        }
    }

    fn on_timer(
        &mut self,
        now: Instant,
        timer: Timer,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        let step = &mut Step { now, chance, out };
        match timer {
            ELECTION => {
                self.armed = None;
                self.on_election_timer(step);
            }
            HEARTBEAT => {
                self.check_lease(step);
                self.on_heartbeat_timer(step);
            }
            _ => self.on_lease_timer(step),
        }
    }

    fn on_forced(
        &mut self,
        now: Instant,
        token: Token,
        chance: &mut dyn Chance,
        out: &mut Vec<Action>,
    ) {
        let step = &mut Step { now, chance, out };
        if !self.disk.forced(token, step.out) {
            return;
        }
        self.check_lease(step);
        self.promising.take_if(|with| *with <= token);
        self.send_replies(step, token);
        self.try_win(step, token);
        self.try_commit(step);
    }

    fn propose(
        &mut self,
        now: Instant,
        entry: Entry,
        out: &mut Vec<Action>,
    ) -> Result<(), NotLeader> {
        if !self.may_read(now) {
            let leader = self.leader.filter(|&leader| leader != self.node);
            return Err(NotLeader { leader });
        }
        self.disk.push(entry);
        self.disk.force(out);
        self.replicate(now, out);
        Ok(())
    }

    fn may_read(&self, now: Instant) -> bool {
        match &self.state {
            State::Elected(leadership) => leadership.leads() && now < leadership.until,
            _ => false,
        }
    }

    fn leader(&self) -> Option<Node> {
        self.leader
    }
}
