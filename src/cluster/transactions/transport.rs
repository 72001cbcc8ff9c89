//! Messages between sites that no call carries, and what their senders learn from connections that are refused or break.
//!
//! A lost message is usually left to the timeouts of its protocol. In XA and without a `prepare_timeout`, it is sent
//! again, as TCP does.

use super::Transactions;
use super::events::{Body, JobKind, Message, TimerKind};
use super::machines::Input;
use super::transaction::Transaction;
use crate::core::{Address, Core, SlotId};
use crate::facts::TransactionFact;
use protocol::transaction::{Outcome as Decision, Site, Txn};
use protocol::two_phase_commit::Message as TwoPhase;

impl Transactions {
    /// A site sends a message: over the network, or directly to itself, which does not count.
    #[inline(always)]
    pub(super) fn send(&mut self, core: &mut Core, txn: Txn, from: Site, to: Site, body: Body) {
        let message = Message {
            txn,
            from,
            to,
            body,
        };
        if self.send_by_call(core, &message) {
            return;
        }
        if from == to {
            return self.receive(core, message);
        }
        self.ongoing[txn].report(core, TransactionFact::Message);
        self.transmit(core, message);
    }

    #[inline(always)]
    fn transmit(&mut self, core: &mut Core, message: Message) {
        let transaction = &mut self.ongoing[message.txn];
        let mut to = self.sites[message.to].instance;
        // XA prepares over the connection of the work, also if a standby has taken over since.
        if let Body::TwoPhase(TwoPhase::Prepare { .. }, _) = message.body
            && let Some(part) = transaction.parts.iter().find(|it| it.site == message.to)
        {
            to = part.instance;
        }
        match core.depart(self.sites[message.from].address(), Address::Instance(to)) {
            Some(slot) => {
                transaction.messages += 1;
                *slot = Some(crate::events::Message::Transaction(message));
            }
            None => self.lost(core, message),
        }
    }

    /// A message has reached a machine, which may be down.
    pub(crate) fn message(
        &mut self,
        core: &mut Core,
        (_, at): (Address, Address),
        message: Message,
    ) {
        let (txn, host) = (message.txn, &self.sites[message.to]);
        self.ongoing[txn].messages -= 1;
        if host.address() == at && host.is_up(core) {
            self.receive(core, message);
        } else if let Address::Instance(at) = at {
            self.refuse(core, at, message);
        }
        self.process(core, txn);
    }

    #[inline(never)]
    pub(super) fn receive(
        &mut self,
        core: &mut Core,
        Message {
            txn,
            from,
            to,
            body,
        }: Message,
    ) {
        match body {
            Body::Begin => self.on_begin(core, txn),
            Body::Outcome(outcome) => self.conclude(core, txn, outcome),
            Body::TwoPhase(ref message, stamp) => {
                if let Some(stamp) = stamp {
                    self.checkers.two_phase.received(to, message, stamp);
                }
                self.before_message(core, (from, to), message);
                self.input(core, txn, to, Input::Message(from, body));
            }
            Body::Saga(_) | Body::Tcc(..) => match body.completion() {
                Some((part, kind)) => self.message_to_step(core, (txn, part), (kind, to), body),
                None => self.input(core, txn, to, Input::Message(from, body)),
            },
            Body::Cancel(part) => self.statement_cancelled(core, (txn, part), to),
            Body::Reset => self.connection_failed(core, txn, from),
            Body::Closed => self.input(core, txn, to, Input::Done(JobKind::Work, 0, false)),
        }
    }

    /// A site has learned that it cannot reach a peer, whose answer it needs.
    #[cold]
    fn connection_failed(&mut self, core: &mut Core, txn: Txn, peer: Site) {
        let transaction = &mut self.ongoing[txn];
        if transaction.xa.is_some() {
            self.statement_failed(core, txn, peer);
        } else if !std::mem::replace(&mut transaction.progress.begun, true) {
            // The handler could not reach its coordinator, so nothing has begun.
            (transaction.progress.outcome, transaction.progress.ended) =
                (Some(Decision::Abort), true);
            self.conclude(core, txn, Decision::Abort);
        }
    }

    /// A message has reached an instance that is down, or is not the primary.
    #[cold]
    fn refuse(&mut self, core: &mut Core, at: SlotId, message: Message) {
        let Message { txn, from, to, .. } = message;
        let transaction = &mut self.ongoing[txn];
        if core.has_vanished(at) {
            return self.lost(core, message);
        }
        if matches!(message.body, Body::Cancel(_)) {
            // Its work has ended with its process.
            return self.receive(core, message);
        }
        let is_awaited = from == transaction.coordinator && transaction.awaited() == Some(to);
        if !is_awaited && !matches!(message.body, Body::Begin) {
            return;
        }
        let refusal = crate::events::Message::Transaction(Message {
            txn,
            from: to,
            to: from,
            body: Body::Reset,
        });
        if core.send(Address::Instance(at), self.sites[from].address(), refusal) {
            transaction.messages += 1;
        } else {
            self.lost(core, message);
        }
    }

    /// A site has crashed: the peers that wait for it learn of that, unless its machine has vanished.
    pub(super) fn break_connections(&mut self, core: &mut Core, txn: Txn, from: Site) {
        for (to, body) in self.ongoing[txn].waiting_for(from) {
            self.hang_up(core, (from, to), txn, body);
        }
    }

    /// Sends what the state of a connection tells a peer. That does not count as a message of the protocol.
    pub(super) fn hang_up(
        &mut self,
        core: &mut Core,
        (from, to): (Site, Site),
        txn: Txn,
        body: Body,
    ) {
        let message = Message {
            txn,
            from,
            to,
            body,
        };
        if from == to {
            self.receive(core, message);
        } else {
            self.transmit(core, message);
        }
    }

    /// TCP has given up on a message.
    pub(crate) fn timed_out(&mut self, core: &mut Core, message: Message) {
        let txn = message.txn;
        self.ongoing[txn].messages -= 1;
        self.lost(core, message);
        self.process(core, txn);
    }

    #[cold]
    fn lost(&mut self, core: &mut Core, message: Message) {
        let (txn, from) = (message.txn, message.from);
        let transaction = &mut self.ongoing[txn];
        let plan = &self.plans[transaction.step as usize];
        if !plan.retransmits() || message.is_repeated_anyway(transaction) {
            return;
        }
        let is_first = transaction.unsent.iter().all(|other| other.from != from);
        transaction.unsent.push(message);
        if is_first && self.sites[from].is_up(core) {
            self.set_timer(
                core,
                core.now + plan.retry,
                (txn, from),
                TimerKind::Retransmit,
            );
        }
    }

    /// A site sends its lost messages again.
    pub(super) fn retransmit(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let own = self.ongoing[txn]
            .unsent
            .extract_if(.., |message| message.from == site);
        for message in Vec::from_iter(own) {
            self.transmit(core, message);
        }
    }
}

impl Message {
    /// Whether its protocol makes up for its loss without a `prepare_timeout`.
    fn is_repeated_anyway(&self, transaction: &mut Transaction) -> bool {
        match &self.body {
            Body::Begin | Body::Outcome(_) => true,
            Body::TwoPhase(TwoPhase::Decision { .. }, _) => transaction
                .site(self.to)
                .is_some_and(|state| state.prepared),
            Body::TwoPhase(message, _) => {
                !matches!(message, TwoPhase::Prepare { .. } | TwoPhase::Vote { .. })
            }
            Body::Saga(_) | Body::Tcc(..) => true,
            Body::Reset | Body::Closed | Body::Cancel(_) => false,
        }
    }
}

impl Transaction {
    /// The peers that wait on an XA connection to a site, and what each learns if that breaks.
    fn waiting_for(&self, site: Site) -> Vec<(Site, Body)> {
        if self.xa.is_some() && site == self.coordinator {
            let unprepared = (self.sites.iter())
                .filter(|(peer, state)| state.open && !state.prepared && *peer != site);
            return unprepared.map(|&(peer, _)| (peer, Body::Closed)).collect();
        }
        let is_awaited = self.awaited() == Some(site);
        Vec::from_iter(is_awaited.then_some((self.coordinator, Body::Reset)))
    }
}
