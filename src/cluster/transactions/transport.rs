//! Messages between sites, and what their senders learn from connections that are refused or break.
//!
//! A lost message is usually left to the timeouts of its protocol. In XA and without a `prepare_timeout`, it is sent
//! again, as TCP does.

use super::Transactions;
use super::events::{Body, JobKind, Message, TimerKind};
use super::machines::Input;
use super::transaction::{Stage, Transaction};
use crate::core::{Address, Core, InstanceId, PeersId};
use crate::facts::{GroupFact, TransactionFact};
use policy::Outcome;
use protocol::transaction::{Outcome as Decision, Site, Txn};
use protocol::two_phase_commit::Message as TwoPhase;
use protocol::{saga, tcc};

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
        // A request for a service with a standby goes where its caller believes the primary to be.
        if Site::from(to) != message.to
            && let Some(part) = message.requested_part(transaction)
        {
            to = transaction.parts[part as usize].instance;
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
    fn receive(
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
            Body::Saga(saga::Message::Answer { step, done: true })
                if self.has_policy(txn, step.step) =>
            {
                self.attempt_ended(txn, step.step, Outcome::Success);
            }
            Body::Saga(_) | Body::Tcc(_) => self.input(core, txn, to, Input::Message(from, body)),
            Body::Work(step) if self.ongoing[txn].is_saga() => self.on_attempt(core, txn, step),
            Body::Work(part) => self.on_statement(core, txn, part),
            Body::Worked(part) => self.request_work(core, txn, part + 1),
            Body::Failed(step, outcome) if self.has_policy(txn, step) => {
                self.attempt_failed(txn, step, outcome)
            }
            Body::Failed(step, _) if self.ongoing[txn].is_saga() => {
                self.answer_step(core, txn, step, false)
            }
            Body::Reset(step) if self.has_policy(txn, step) => {
                self.attempt_ended(txn, step, Outcome::Unavailable)
            }
            Body::Failed(..) | Body::Reset(_) => self.connection_failed(core, txn, (from, to)),
            Body::Closed => self.input(core, txn, to, Input::Done(JobKind::Work, 0, false)),
        }
    }

    /// A site has learned that it cannot reach a peer, whose answer it needs.
    #[cold]
    fn connection_failed(&mut self, core: &mut Core, txn: Txn, (peer, site): (Site, Site)) {
        let transaction = &mut self.ongoing[txn];
        if transaction.xa.is_some() {
            self.statement_failed(core, txn, peer);
        } else if site == transaction.coordinator {
            self.input(core, txn, site, Input::Abort);
        } else if !std::mem::replace(&mut transaction.progress.begun, true) {
            // The handler could not reach its coordinator, so nothing has begun.
            (transaction.progress.outcome, transaction.progress.ended) =
                (Some(Decision::Abort), true);
            self.conclude(core, txn, Decision::Abort);
        }
    }

    /// A message has reached an instance that is down, or is not the primary.
    #[cold]
    fn refuse(&mut self, core: &mut Core, at: InstanceId, message: Message) {
        let Message { txn, from, to, .. } = message;
        let transaction = &mut self.ongoing[txn];
        if let Body::Saga(saga::Message::Undo(id)) = message.body {
            transaction.parts[id.step as usize].failed_undos += 1;
        }
        if core.has_vanished(at) {
            return self.lost(core, message);
        }
        let part = message.requested_part(transaction);
        let is_awaited = from == transaction.coordinator && transaction.awaited() == Some(to);
        if part.is_none() && !is_awaited && !matches!(message.body, Body::Begin) {
            return;
        }
        let mut outcome = Outcome::Unavailable;
        if let Some(part) = part.filter(|_| core.instances[at].is_up()) {
            outcome = Outcome::Error;
            refuse_as_read_only(core, at, transaction.parts[part as usize].peers);
        }
        let body = Body::Failed(part.unwrap_or(0), outcome);
        let refusal = crate::events::Message::Transaction(Message {
            txn,
            from: to,
            to: from,
            body,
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
            let message = Message {
                txn,
                from,
                to,
                body,
            };
            if core.has_vanished(self.sites[from].instance) {
                self.lost(core, message);
            } else {
                self.transmit(core, message);
            }
        }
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

/// A standby has refused the work for which `peers` have picked it.
fn refuse_as_read_only(core: &mut Core, at: InstanceId, peers: PeersId) {
    let instance = &core.instances[at];
    core.reporter
        .group(instance.service as usize, GroupFact::ReadOnly);
    if peers != PeersId::NONE {
        core.peers[peers].write_refused(core.now, instance.local);
    }
}

impl Message {
    /// The participant whose work or vote it asks for.
    fn requested_part(&self, transaction: &Transaction) -> Option<u32> {
        match self.body {
            Body::Work(step) | Body::Saga(saga::Message::Do(saga::StepId { step, .. })) => {
                Some(step)
            }
            Body::TwoPhase(TwoPhase::Prepare { .. }, _) | Body::Tcc(tcc::Message::Try(_)) => {
                transaction.next_part_at(self.to, &mut (0..))
            }
            _ => None,
        }
    }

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
            Body::Saga(message) => {
                matches!(message, saga::Message::Undo(_) | saga::Message::Undone(_))
            }
            Body::Tcc(message) => {
                !matches!(message, tcc::Message::Try(_) | tcc::Message::Tried { .. })
            }
            Body::Work(_) | Body::Worked(_) | Body::Failed(..) | Body::Reset(_) | Body::Closed => {
                false
            }
        }
    }
}

impl Transaction {
    /// The peers that wait on a connection to a site, and what each learns if that breaks.
    fn waiting_for(&self, site: Site) -> Vec<(Site, Body)> {
        let unprepared = self
            .sites
            .iter()
            .filter(|(_, state)| state.open && !state.prepared);
        let mut unprepared = unprepared.map(|&(site, _)| site);
        if site == self.coordinator {
            let peers = unprepared.filter(|&peer| self.xa.is_some() && peer != site);
            return peers.map(|peer| (peer, Body::Closed)).collect();
        }
        let is_unanswered = |part: &u32| {
            !matches!(
                self.parts[*part as usize].stage,
                Stage::Idle | Stage::Released
            )
        };
        let part = if self.xa.is_some() {
            (self.awaited() == Some(site)).then_some(0)
        } else if self.is_saga() {
            self.parts_at(site).into_iter().find(is_unanswered)
        } else {
            unprepared.any(|other| other == site).then_some(0)
        };
        Vec::from_iter(part.map(|part| (self.coordinator, Body::Reset(part))))
    }
}
