//! The coordinator: collects votes, decides, and remembers a commit until all participants have acknowledged it.
//!
//! It answers *abort* about every transaction that it does not know (presumed abort). This is correct because it
//! knows a transaction before any participant can vote on it, and reports a commit only after the record of it is stable.

use super::log::{Forced, Record, Token};
use super::message::{Message, Vote};
use super::{Action, TimerId, Wait, cancel_timer, set_timer};
use crate::ordered_map::OrderedMap;
use crate::transaction::{
    AlreadyKnown, ConfigError, Few, Outcome, Site, Txn, distinct, positive, unfinished,
};
use clock::{Duration, Instant};
use std::sync::Arc;

/// The timeouts of a coordinator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CoordinatorConfig {
    /// The time for all votes to arrive, from the first *Prepare*, before the transaction aborts. Above
    /// zero; [`Duration::MAX`] waits forever.
    pub vote_timeout: Duration,
    /// The time to wait for acknowledgements before a commit is sent again to the participants that have not
    /// answered. Above zero; [`Duration::MAX`] never resends, and relies on inquiries.
    pub resend_interval: Duration,
}

/// The coordinator of any number of transactions. See the [module](super) for the requirements on its host.
#[derive(Clone, Debug)]
pub struct Coordinator {
    config: CoordinatorConfig,
    txns: OrderedMap<Txn, State>,
}

#[derive(Clone, Debug)]
enum State {
    /// Undecided. `asked` is set once *Prepare* has been sent.
    Voting {
        asked: bool,
        votes: Few<(Site, Option<Vote>)>,
    },
    /// All participants can commit; the commit record is being forced.
    Forcing { yes: Arc<[Site]> },
    /// Committed; `unacknowledged` participants remain.
    Committed { unacknowledged: Few<Site> },
}

impl Coordinator {
    /// Creates a coordinator without transactions.
    ///
    /// # Errors
    /// If an interval of `config` is zero.
    pub fn new(config: CoordinatorConfig) -> Result<Self, ConfigError> {
        positive("vote_timeout", config.vote_timeout)?;
        positive("resend_interval", config.resend_interval)?;
        let txns = OrderedMap::new();
        Ok(Self { config, txns })
    }

    /// Recovers a coordinator after a crash from the stable part of its log, oldest record first. It reports every
    /// commit that has not ended to the host again, and sends it to all its participants; all other past
    /// transactions have aborted.
    ///
    /// # Errors
    /// If an interval of `config` is zero.
    pub fn recover<'a>(
        config: CoordinatorConfig,
        now: Instant,
        log: impl IntoIterator<Item = &'a Record>,
        out: &mut Vec<Action>,
    ) -> Result<Self, ConfigError> {
        let mut this = Self::new(config)?;
        let log = log.into_iter().filter_map(|record| match record {
            Record::Commit { txn, participants } => Some((*txn, Some(participants.clone()))),
            Record::End { txn } => Some((*txn, None)),
            _ => None,
        });
        for (&txn, yes) in unfinished(log).iter() {
            this.committed(now, txn, yes, out);
        }
        Ok(this)
    }

    /// Registers a transaction and waits for the first vote, which is sent without a *Prepare* and starts the
    /// protocol. The transaction aborts if none has arrived by `deadline`.
    ///
    /// # Errors
    /// If the transaction is known.
    pub fn open(
        &mut self,
        txn: Txn,
        participants: &[Site],
        deadline: Instant,
        out: &mut Vec<Action>,
    ) -> Result<(), AlreadyKnown> {
        if self.txns.contains_key(&txn) {
            return Err(AlreadyKnown(txn));
        }
        let sites = distinct(participants).into_iter();
        let votes = sites.map(|site| (site, None)).collect();
        let asked = false;
        self.txns.insert(txn, State::Voting { asked, votes });
        set_timer(out, txn, Wait::Votes, deadline);
        Ok(())
    }

    /// Starts the protocol by asking every participant for its vote. Without participants the
    /// transaction commits immediately. A site that is listed twice is asked once.
    ///
    /// # Errors
    /// If the transaction is known; an [open](Self::open) one is started by a vote.
    pub fn begin(
        &mut self,
        now: Instant,
        txn: Txn,
        participants: &[Site],
        out: &mut Vec<Action>,
    ) -> Result<(), AlreadyKnown> {
        self.open(txn, participants, Instant::NEVER, out)?;
        self.proceed(now, txn, out);
        Ok(())
    }

    /// Aborts a transaction that is undecided; otherwise does nothing.
    pub fn abort(&mut self, txn: Txn, out: &mut Vec<Action>) {
        let Some(State::Voting { votes, .. }) = self.txns.get(&txn) else {
            return;
        };
        cancel_timer(out, txn, Wait::Votes);
        out.push(Action::Decided(txn, Outcome::Abort));
        out.push(Action::Write(Record::Abort { txn }));
        let outcome = Outcome::Abort;
        for &(site, vote) in votes {
            // A participant that voted no has aborted, and one that only read needs no outcome. The others are
            // told even before *Prepare*, so that they need not wait for their own timeout.
            if matches!(vote, None | Some(Vote::Yes)) {
                out.push(Action::Send(site, Message::Decision { txn, outcome }));
            }
        }
        self.txns.remove(&txn);
    }

    /// Handles a message; ignores one that is addressed to a participant.
    pub fn on_message(&mut self, now: Instant, from: Site, msg: Message, out: &mut Vec<Action>) {
        match msg {
            Message::Vote { txn, vote } => self.on_vote(now, from, txn, vote, out),
            Message::Ack { txn } => self.on_ack(from, txn, out),
            Message::Inquiry { txn } => self.on_inquiry(from, txn, out),
            Message::Prepare { .. } | Message::Decision { .. } | Message::PeerInquiry { .. } => {}
        }
    }

    /// The record of this token is stable.
    pub fn on_forced(&mut self, now: Instant, token: Token, out: &mut Vec<Action>) {
        if let Some(State::Forcing { yes }) = self.txns.get(&token.txn)
            && token.record == Forced::Commit
        {
            let yes = yes.clone();
            self.committed(now, token.txn, &yes, out);
        }
    }

    /// A timer has fired.
    pub fn on_timer(&mut self, now: Instant, timer: TimerId, out: &mut Vec<Action>) {
        let txn = timer.txn;
        match (timer.wait, self.txns.get(&txn)) {
            (Wait::Votes, Some(State::Voting { .. })) => self.abort(txn, out),
            (Wait::Acks, Some(State::Committed { unacknowledged })) => {
                self.send_commit(now, txn, unacknowledged, out);
            }
            _ => {}
        }
    }

    /// The transactions that are undecided, or committed and not acknowledged by all participants.
    pub fn unfinished(&self) -> impl Iterator<Item = Txn> {
        self.txns.keys().copied()
    }

    fn on_vote(&mut self, now: Instant, from: Site, txn: Txn, vote: Vote, out: &mut Vec<Action>) {
        let Some(State::Voting { votes, .. }) = self.txns.get_mut(&txn) else {
            // A participant that votes yes on an aborted transaction is in doubt: the abort was lost, or has
            // overtaken its *Prepare*. Answering now spares it the inquiry.
            if vote == Vote::Yes {
                self.on_inquiry(from, txn, out);
            }
            return;
        };
        let Some((_, slot)) = votes.iter_mut().find(|(site, _)| *site == from) else {
            return;
        };
        slot.get_or_insert(vote);
        if vote == Vote::No {
            self.abort(txn, out);
        } else {
            self.proceed(now, txn, out);
        }
    }

    /// Asks the participants that have not voted, if that has not been done; decides once all have voted.
    fn proceed(&mut self, now: Instant, txn: Txn, out: &mut Vec<Action>) {
        let Some(State::Voting { asked, votes }) = self.txns.get_mut(&txn) else {
            return;
        };
        if votes.iter().any(|(_, vote)| vote.is_none()) {
            if !*asked {
                *asked = true;
                let participants: Arc<[Site]> = votes.iter().map(|&(site, _)| site).collect();
                for &(site, vote) in votes.iter() {
                    if vote.is_none() {
                        let participants = participants.clone();
                        out.push(Action::Send(site, Message::Prepare { txn, participants }));
                    }
                }
                // Also replaces the deadline of an open transaction.
                set_timer(out, txn, Wait::Votes, now + self.config.vote_timeout);
            }
            return;
        }
        cancel_timer(out, txn, Wait::Votes);
        let yes = votes.iter().filter(|(_, vote)| *vote == Some(Vote::Yes));
        let yes: Arc<[Site]> = Arc::from(&Few::from_iter(yes.map(|&(site, _)| site))[..]);
        if yes.is_empty() {
            // All participants only read: there is nothing to remember, and no second phase.
            self.txns.remove(&txn);
            out.push(Action::Decided(txn, Outcome::Commit));
            return;
        }
        let participants = yes.clone();
        self.txns.insert(txn, State::Forcing { yes });
        let record = Record::Commit { txn, participants };
        out.push(Action::Force(record, Token::new(txn, Forced::Commit)));
    }

    /// The commit record is stable: reports the outcome.
    fn committed(&mut self, now: Instant, txn: Txn, yes: &[Site], out: &mut Vec<Action>) {
        out.push(Action::Decided(txn, Outcome::Commit));
        self.send_commit(now, txn, yes, out);
        let unacknowledged = Few::from(yes);
        self.txns.insert(txn, State::Committed { unacknowledged });
    }

    /// Sends a commit, and sets the timer to send it again.
    fn send_commit(&self, now: Instant, txn: Txn, to: &[Site], out: &mut Vec<Action>) {
        let outcome = Outcome::Commit;
        for &site in to {
            out.push(Action::Send(site, Message::Decision { txn, outcome }));
        }
        set_timer(out, txn, Wait::Acks, now + self.config.resend_interval);
    }

    fn on_ack(&mut self, from: Site, txn: Txn, out: &mut Vec<Action>) {
        let Some(State::Committed { unacknowledged }) = self.txns.get_mut(&txn) else {
            return;
        };
        unacknowledged.retain(|site| *site != from);
        if unacknowledged.is_empty() {
            self.txns.remove(&txn);
            cancel_timer(out, txn, Wait::Acks);
            out.push(Action::Write(Record::End { txn }));
        }
    }

    fn on_inquiry(&self, from: Site, txn: Txn, out: &mut Vec<Action>) {
        let outcome = match self.txns.get(&txn) {
            None => Outcome::Abort,
            Some(State::Committed { .. }) => Outcome::Commit,
            // Undecided. The participant will be told, or will ask again.
            Some(State::Voting { .. } | State::Forcing { .. }) => return,
        };
        out.push(Action::Send(from, Message::Decision { txn, outcome }));
    }
}
