//! A participant (resource manager): votes once, and is in doubt until it learns the outcome.
//!
//! It never aborts on its own once it may have voted yes. This starts when the prepared record is written, not
//! when the vote is sent: a crash can leave the record in the log, and with it the obligation to wait.

use super::log::{Forced, Record, Token};
use super::message::{Message, Vote};
use super::{Action, TimerId, Wait, cancel_timer, set_timer};
use crate::ordered_map::OrderedMap;
use crate::transaction::{AlreadyKnown, ConfigError, Outcome, Site, Txn, positive};
use clock::{Duration, Instant};
use std::sync::Arc;

/// The timeouts of a participant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ParticipantConfig {
    /// The time to wait for *Prepare*, from [`Participant::enlist`], before the participant aborts
    /// on its own. Above zero; [`Duration::MAX`] waits forever.
    pub work_timeout: Duration,
    /// The time to wait for the outcome before asking for it, and between two inquiries. Above zero;
    /// [`Duration::MAX`] never asks, and relies on the coordinator.
    pub inquiry_interval: Duration,
    /// Whether to ask the other participants too (cooperative termination).
    pub cooperative: bool,
}

/// The participant of one site in any number of transactions. See the [module](super) for the requirements on its
/// host.
///
/// It remembers a finished transaction until the host [forgets](Self::forget) it, so that late and duplicated
/// messages get the same answer as before.
#[derive(Clone, Debug)]
pub struct Participant {
    me: Site,
    config: ParticipantConfig,
    txns: OrderedMap<Txn, Entry>,
}

#[derive(Clone, Debug)]
struct Entry {
    coordinator: Site,
    /// All participants; empty until *Prepare* arrives.
    participants: Arc<[Site]>,
    state: State,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum State {
    /// The work is in progress; can abort.
    Working,
    /// The host was asked for its vote; can abort.
    Deciding,
    /// The prepared record is being forced.
    Preparing,
    /// In doubt.
    Prepared,
    /// Committed; the commit record is being forced.
    Committing,
    /// Has left the transaction after only reading.
    ReadOnly,
    Ended(Outcome),
}

impl Participant {
    /// Creates a participant without transactions; `me` is its site.
    ///
    /// # Errors
    /// If an interval of `config` is zero.
    pub fn new(me: Site, config: ParticipantConfig) -> Result<Self, ConfigError> {
        positive("work_timeout", config.work_timeout)?;
        positive("inquiry_interval", config.inquiry_interval)?;
        let txns = OrderedMap::new();
        Ok(Self { me, config, txns })
    }

    /// Recovers a participant after a crash from the stable part of its log, oldest record first. It asks
    /// for the outcome of every transaction that it is in doubt about; the host has to reacquire the locks of those
    /// ([`Self::in_doubt`]). It has lost the transactions that it had not voted on, and will vote no on them.
    ///
    /// # Errors
    /// If an interval of `config` is zero.
    pub fn recover<'a>(
        me: Site,
        config: ParticipantConfig,
        now: Instant,
        log: impl IntoIterator<Item = &'a Record>,
        out: &mut Vec<Action>,
    ) -> Result<Self, ConfigError> {
        let mut this = Self::new(me, config)?;
        for record in log {
            match record {
                Record::Prepared {
                    txn,
                    coordinator,
                    participants,
                } => {
                    let entry = Entry {
                        coordinator: *coordinator,
                        participants: participants.clone(),
                        state: State::Prepared,
                    };
                    this.txns.insert(*txn, entry);
                }
                Record::Committed { txn } => this.restore(*txn, Outcome::Commit),
                Record::Aborted { txn } => this.restore(*txn, Outcome::Abort),
                Record::Commit { .. } | Record::Abort { .. } | Record::End { .. } => {}
            }
        }
        for (&txn, entry) in this.txns.iter() {
            if entry.state == State::Prepared {
                out.push(Action::Send(entry.coordinator, Message::Inquiry { txn }));
                set_timer(out, txn, Wait::Outcome, now + config.inquiry_interval);
            }
        }
        Ok(this)
    }

    /// The site joins a transaction, whose work can begin. To be called once per transaction, also across crashes.
    ///
    /// # Errors
    /// If the transaction is known.
    pub fn enlist(
        &mut self,
        now: Instant,
        txn: Txn,
        coordinator: Site,
        out: &mut Vec<Action>,
    ) -> Result<(), AlreadyKnown> {
        if self.txns.contains_key(&txn) {
            return Err(AlreadyKnown(txn));
        }
        let entry = Entry {
            coordinator,
            participants: Arc::default(),
            state: State::Working,
        };
        self.txns.insert(txn, entry);
        set_timer(out, txn, Wait::Prepare, now + self.config.work_timeout);
        Ok(())
    }

    /// The host's vote: in response to [`Action::Prepare`], or unsolicited while the work is in progress.
    /// [`Vote::No`] is also how a host aborts on its own. Ignored if the transaction has been voted on or has ended,
    /// which can happen while the host decides.
    pub fn on_prepare_decided(
        &mut self,
        _now: Instant,
        txn: Txn,
        vote: Vote,
        out: &mut Vec<Action>,
    ) {
        let Some(entry) = self.txns.get_mut(&txn) else {
            return;
        };
        match entry.state {
            State::Working => cancel_timer(out, txn, Wait::Prepare),
            State::Deciding => {}
            _ => return,
        }
        match vote {
            Vote::Yes => {
                entry.state = State::Preparing;
                let record = Record::Prepared {
                    txn,
                    coordinator: entry.coordinator,
                    participants: entry.participants.clone(),
                };
                out.push(Action::Force(record, Token::new(txn, Forced::Prepared)));
            }
            Vote::No => self.abort_alone(txn, out),
            Vote::ReadOnly => {
                entry.state = State::ReadOnly;
                out.push(Action::Send(entry.coordinator, Message::Vote { txn, vote }));
                out.push(Action::Released(txn));
            }
        }
    }

    /// Handles a message; ignores one that is addressed to a coordinator.
    pub fn on_message(&mut self, _now: Instant, from: Site, msg: Message, out: &mut Vec<Action>) {
        match msg {
            Message::Prepare { txn, participants } => self.on_prepare(from, txn, participants, out),
            Message::Decision { txn, outcome } => self.on_decision(from, txn, outcome, out),
            Message::PeerInquiry { txn } => self.on_peer_inquiry(from, txn, out),
            Message::Vote { .. } | Message::Ack { .. } | Message::Inquiry { .. } => {}
        }
    }

    /// The record of this token is stable.
    pub fn on_forced(&mut self, now: Instant, token: Token, out: &mut Vec<Action>) {
        let txn = token.txn;
        let Some(entry) = self.txns.get_mut(&txn) else {
            return;
        };
        match (token.record, entry.state) {
            (Forced::Prepared, State::Preparing) => {
                entry.state = State::Prepared;
                let vote = Vote::Yes;
                out.push(Action::Send(entry.coordinator, Message::Vote { txn, vote }));
                set_timer(out, txn, Wait::Outcome, now + self.config.inquiry_interval);
            }
            (Forced::Committed, State::Committing) => {
                entry.state = State::Ended(Outcome::Commit);
                out.push(Action::Send(entry.coordinator, Message::Ack { txn }));
            }
            _ => {}
        }
    }

    /// A timer has fired.
    pub fn on_timer(&mut self, now: Instant, timer: TimerId, out: &mut Vec<Action>) {
        let txn = timer.txn;
        let Some(entry) = self.txns.get(&txn) else {
            return;
        };
        match (timer.wait, entry.state) {
            (Wait::Prepare, State::Working) => self.abort_alone(txn, out),
            (Wait::Outcome, State::Prepared) => {
                out.push(Action::Send(entry.coordinator, Message::Inquiry { txn }));
                if self.config.cooperative {
                    for &peer in entry.participants.iter().filter(|&&peer| peer != self.me) {
                        out.push(Action::Send(peer, Message::PeerInquiry { txn }));
                    }
                }
                set_timer(out, txn, Wait::Outcome, now + self.config.inquiry_interval);
            }
            _ => {}
        }
    }

    /// Forgets a finished transaction; returns `false` if it is unfinished or unknown. To be called once the
    /// coordinator has ended it: until then, another participant in doubt may need the answer.
    pub fn forget(&mut self, txn: Txn) -> bool {
        let ended = self
            .txns
            .get(&txn)
            .is_some_and(|e| matches!(e.state, State::Ended(_) | State::ReadOnly));
        if ended {
            self.txns.remove(&txn);
        }
        ended
    }

    /// The transactions whose outcome this site has to wait for.
    pub fn in_doubt(&self) -> impl Iterator<Item = Txn> {
        self.with_state(|state| matches!(state, State::Preparing | State::Prepared))
    }

    /// The transactions that are undecided here, or committed and not yet acknowledged.
    pub fn unfinished(&self) -> impl Iterator<Item = Txn> {
        self.with_state(|state| !matches!(state, State::Ended(_) | State::ReadOnly))
    }

    fn with_state(&self, wanted: impl Fn(State) -> bool) -> impl Iterator<Item = Txn> {
        let entries = self.txns.iter();
        entries.filter_map(move |(&txn, entry)| wanted(entry.state).then_some(txn))
    }

    /// Restores an outcome from the log.
    fn restore(&mut self, txn: Txn, outcome: Outcome) {
        // A participant that aborted before it was prepared has not logged its coordinator, and needs none: it
        // answers the sender of *Prepare*.
        let me = self.me;
        let entry = self.txns.get_or_insert_with(txn, || Entry {
            coordinator: me,
            participants: Arc::default(),
            state: State::Working,
        });
        entry.state = State::Ended(outcome);
    }

    fn on_prepare(
        &mut self,
        from: Site,
        txn: Txn,
        participants: Arc<[Site]>,
        out: &mut Vec<Action>,
    ) {
        let Some(entry) = self.txns.get_mut(&txn) else {
            // Unknown, or lost in a crash before it was prepared.
            let vote = Vote::No;
            out.push(Action::Send(from, Message::Vote { txn, vote }));
            return;
        };
        let vote = match entry.state {
            State::Working => {
                entry.state = State::Deciding;
                entry.participants = participants;
                cancel_timer(out, txn, Wait::Prepare);
                out.push(Action::Prepare(txn));
                return;
            }
            State::Prepared => {
                // Has voted without a *Prepare*, and now learns the other participants.
                entry.participants = participants;
                Vote::Yes
            }
            State::ReadOnly => Vote::ReadOnly,
            State::Ended(Outcome::Abort) => Vote::No,
            State::Preparing => {
                entry.participants = participants;
                return;
            }
            State::Deciding | State::Committing | State::Ended(Outcome::Commit) => return,
        };
        out.push(Action::Send(from, Message::Vote { txn, vote }));
    }

    fn on_decision(&mut self, from: Site, txn: Txn, outcome: Outcome, out: &mut Vec<Action>) {
        let Some(entry) = self.txns.get_mut(&txn) else {
            // Committed, acknowledged and forgotten; the acknowledgement was lost. A participant that was never
            // prepared is never told to commit.
            if outcome == Outcome::Commit {
                out.push(Action::Send(from, Message::Ack { txn }));
            }
            return;
        };
        match (outcome, entry.state) {
            (Outcome::Commit, State::Prepared) => {
                entry.state = State::Committing;
                cancel_timer(out, txn, Wait::Outcome);
                // Locks can be released before the record is stable: until then the coordinator remembers the
                // outcome, and later work on the data is logged behind this record.
                out.push(Action::Decided(txn, outcome));
                let record = Record::Committed { txn };
                out.push(Action::Force(record, Token::new(txn, Forced::Committed)));
            }
            (Outcome::Commit, State::Ended(Outcome::Commit)) => {
                out.push(Action::Send(entry.coordinator, Message::Ack { txn }));
            }
            (
                Outcome::Abort,
                State::Working | State::Deciding | State::Preparing | State::Prepared,
            ) => {
                match entry.state {
                    State::Working => cancel_timer(out, txn, Wait::Prepare),
                    State::Prepared => cancel_timer(out, txn, Wait::Outcome),
                    _ => {}
                }
                self.end_aborted(txn, out);
            }
            _ => {}
        }
    }

    fn on_peer_inquiry(&mut self, from: Site, txn: Txn, out: &mut Vec<Action>) {
        // No answer about an unknown transaction: it may have been finished and forgotten.
        let Some(entry) = self.txns.get(&txn) else {
            return;
        };
        let outcome = match entry.state {
            State::Ended(outcome) => outcome,
            State::Committing => Outcome::Commit,
            State::Working | State::Deciding => {
                // It can still abort, and does, so that the sender need not wait.
                if entry.state == State::Working {
                    cancel_timer(out, txn, Wait::Prepare);
                }
                self.abort_alone(txn, out);
                Outcome::Abort
            }
            State::Preparing | State::Prepared | State::ReadOnly => return,
        };
        out.push(Action::Send(from, Message::Decision { txn, outcome }));
    }

    /// Aborts on its own, and votes no. The record is not forced: a crash that loses it also loses the work, and
    /// the vote on an unknown transaction is no.
    fn abort_alone(&mut self, txn: Txn, out: &mut Vec<Action>) {
        self.end_aborted(txn, out);
        if let Some(entry) = self.txns.get(&txn) {
            let vote = Vote::No;
            out.push(Action::Send(entry.coordinator, Message::Vote { txn, vote }));
        }
    }

    fn end_aborted(&mut self, txn: Txn, out: &mut Vec<Action>) {
        if let Some(entry) = self.txns.get_mut(&txn) {
            entry.state = State::Ended(Outcome::Abort);
            // Reported before the record is written: after a crash, a transaction whose record was found would
            // not be reported again.
            out.push(Action::Decided(txn, Outcome::Abort));
            out.push(Action::Write(Record::Aborted { txn }));
        }
    }
}
