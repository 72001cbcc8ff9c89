//! Checks what sites send, log and decide against the rules of atomic commitment, and counts what it costs.
//!
//! The checker shares no code with the coordinator and the participant, and can check any other implementation.
//!
//! The rules are those of Bernstein, Hadzilacos, Goodman 1987, section 7.3 (AC1: all sites that decide reach the
//! same decision; AC2: no decision is reversed; AC3: commit only if all voted yes), and the write-ahead rules of
//! presumed abort, which matter only if a crash happens at the wrong moment. Whether every participant finally
//! learns the outcome (AC5) is left to the host, which knows when failures have stopped: see [`Checker::in_doubt`].

use super::cost::{Cost, Stamp};
use super::log::Record;
use super::message::{Message, Vote};
use super::violation::Violation;
use crate::ordered_map::OrderedMap;
use crate::transaction::{Outcome, Site, Txn};

/// Checks any number of transactions. The host reports events as they happen.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    txns: OrderedMap<Txn, Transaction>,
    violations: Vec<Violation>,
}

/// What is known of a transaction.
#[derive(Clone, Debug, Default)]
struct Transaction {
    /// In order. There are few.
    sites: Vec<(Site, SiteState)>,
    commit_logged: bool,
    cost: Cost,
}

/// What is known of a site's part in a transaction.
#[derive(Clone, Copy, Debug, Default)]
struct SiteState {
    participates: bool,
    /// Its prepared record is stable.
    prepared: bool,
    /// Its commit record is stable.
    committed: bool,
    read_only: bool,
    decided: Option<Outcome>,
    /// The longest causal chain that has reached it.
    chain: Stamp,
}

impl Checker {
    /// Creates a checker that has seen no events.
    pub fn new() -> Self {
        Self::default()
    }

    /// A transaction begins with these participants. To be reported before anything else about it.
    pub fn begun(&mut self, txn: Txn, participants: &[Site]) {
        let transaction = self.txns.get_or_default(txn);
        for &participant in participants {
            transaction.site(participant).participates = true;
        }
    }

    /// A site sends a message. Messages between two roles of one site cost nothing if they are not reported.
    pub fn sent(&mut self, from: Site, msg: &Message) -> Stamp {
        let txn = msg.txn();
        let transaction = self.txns.get_or_default(txn);
        let site = *transaction.site(from);
        let cost = &mut transaction.cost;
        match msg {
            Message::Prepare { .. } => cost.prepares += 1,
            Message::Vote { vote, .. } => {
                cost.votes += 1;
                self.violations.extend(transaction.vote(txn, from, *vote));
            }
            Message::Decision { .. } => cost.decisions += 1,
            Message::Ack { .. } => {
                cost.acks += 1;
                if !site.committed {
                    let early = Violation::AckBeforeLog { txn, site: from };
                    self.violations.push(early);
                }
            }
            Message::Inquiry { .. } | Message::PeerInquiry { .. } => cost.inquiries += 1,
        }
        Stamp {
            delays: site.chain.delays + 1,
            writes: site.chain.writes,
        }
    }

    /// A participant votes by a message within its site that was not reported to [`Checker::sent`].
    /// Required if it only read.
    pub fn voted(&mut self, site: Site, txn: Txn, vote: Vote) {
        let transaction = self.txns.get_or_default(txn);
        self.violations.extend(transaction.vote(txn, site, vote));
    }

    /// A message with this stamp arrives.
    pub fn received(&mut self, at: Site, msg: &Message, stamp: Stamp) {
        let chain = &mut self.txns.get_or_default(msg.txn()).site(at).chain;
        chain.delays = chain.delays.max(stamp.delays);
        chain.writes = chain.writes.max(stamp.writes);
    }

    /// A forced write has completed. To be reported before the state machine learns of it.
    pub fn forced(&mut self, at: Site, record: &Record) {
        let transaction = self.txns.get_or_default(record.txn());
        transaction.site(at).chain.writes += 1;
        let cost = &mut transaction.cost;
        match record {
            Record::Prepared { .. } => cost.forced_prepared += 1,
            Record::Commit { .. } => cost.forced_commit += 1,
            Record::Committed { .. } => cost.forced_committed += 1,
            Record::Abort { .. } | Record::End { .. } | Record::Aborted { .. } => {}
        }
        transaction.stable(at, record);
    }

    /// A record has become stable without completing a forced write of its own: together with a later record, or
    /// as found after a crash.
    pub fn stable(&mut self, at: Site, record: &Record) {
        self.txns.get_or_default(record.txn()).stable(at, record);
    }

    /// A site decides, in either role.
    pub fn decided(&mut self, site: Site, txn: Txn, outcome: Outcome) {
        let transaction = self.txns.get_or_default(txn);
        let state = *transaction.site(site);
        if let Some(first) = state.decided {
            if first != outcome {
                let reversal = Violation::Reversal { txn, site, first };
                self.violations.push(reversal);
            }
            return;
        }
        let disagrees = |state: &SiteState| state.decided.is_some_and(|other| other != outcome);
        let sites = &transaction.sites;
        if let Some(&(other, _)) = sites.iter().find(|(_, state)| disagrees(state)) {
            let (committed, aborted) = match outcome {
                Outcome::Commit => (site, other),
                Outcome::Abort => (other, site),
            };
            self.violations.push(Violation::Disagreement {
                txn,
                committed,
                aborted,
            });
        }
        let commits = |(_, state): &(Site, SiteState)| state.decided == Some(Outcome::Commit);
        if outcome == Outcome::Commit && !transaction.sites.iter().any(commits) {
            self.violations.extend(transaction.first_commit(txn, site));
        }
        if state.participates {
            let cost = &mut transaction.cost;
            cost.delays = cost.delays.max(state.chain.delays);
            cost.writes_in_a_row = cost.writes_in_a_row.max(state.chain.writes);
        }
        transaction.site(site).decided = Some(outcome);
    }

    /// The violations so far, in the order in which they happened.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The cost of a transaction so far; `None` if it is unknown.
    pub fn cost(&self, txn: Txn) -> Option<Cost> {
        self.txns.get(&txn).map(|transaction| transaction.cost)
    }

    /// The decision of a site.
    pub fn decision(&self, txn: Txn, site: Site) -> Option<Outcome> {
        let mut sites = self.txns.get(&txn)?.sites.iter();
        sites.find(|(own, _)| *own == site)?.1.decided
    }

    /// The sites that have a stable prepared record and have not decided.
    pub fn in_doubt(&self) -> impl Iterator<Item = (Txn, Site)> {
        self.txns.iter().flat_map(|(&txn, transaction)| {
            let sites = transaction.sites.iter();
            let waiting = sites.filter(|(_, state)| state.prepared && state.decided.is_none());
            waiting.map(move |&(site, _)| (txn, site))
        })
    }

    /// Forgets a transaction about which nothing more will be reported. Its violations are kept.
    pub fn forget(&mut self, txn: Txn) {
        self.txns.remove(&txn);
    }
}

impl Transaction {
    #[inline(always)]
    fn site(&mut self, site: Site) -> &mut SiteState {
        // Counted, not searched: which site comes next cannot be predicted.
        let at = self.sites.iter().filter(|(own, _)| *own < site).count();
        if self.sites.get(at).is_none_or(|(own, _)| *own != site) {
            core::hint::cold_path();
            self.sites.insert(at, (site, SiteState::default()));
        }
        &mut self.sites[at].1
    }

    /// The rule that a vote breaks.
    #[inline(always)]
    fn vote(&mut self, txn: Txn, site: Site, vote: Vote) -> Option<Violation> {
        let state = self.site(site);
        state.read_only |= vote == Vote::ReadOnly;
        (vote == Vote::Yes && !state.prepared).then_some(Violation::VoteBeforeLog { txn, site })
    }

    #[inline(always)]
    fn stable(&mut self, at: Site, record: &Record) {
        match record {
            Record::Prepared { .. } => self.site(at).prepared = true,
            Record::Commit { .. } => self.commit_logged = true,
            Record::Committed { .. } => self.site(at).committed = true,
            Record::Abort { .. } | Record::End { .. } | Record::Aborted { .. } => {}
        }
    }

    /// The rules that the first commit breaks, which is decided at this site.
    fn first_commit(&self, txn: Txn, site: Site) -> impl Iterator<Item = Violation> + use<> {
        let participants = self.sites.iter().filter(|(_, state)| state.participates);
        let mut writers = participants.filter(|(_, state)| !state.read_only);
        let unlogged = writers.clone().next().is_some() && !self.commit_logged;
        let unbound = writers.find(|(_, state)| !state.prepared);
        let unbound =
            unbound.map(|&(participant, _)| Violation::CommitWithoutVote { txn, participant });
        let unlogged = unlogged.then_some(Violation::CommitBeforeLog { txn, site });
        unbound.into_iter().chain(unlogged)
    }
}
