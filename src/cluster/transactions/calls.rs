//! The coordinator's side of the calls to participants. Whatever makes a participant run an endpoint is a call, with the
//! balancer, the policy and the metrics of any other.
//!
//! The call carries the request of the protocol, and its answer carries the reply. Only the work of two-phase commit must know
//! its sites beforehand. Each attempt of any other call may go to another instance.

use super::events::{Body, Job, JobKind, Message, TimerKind};
use super::locks::Claim;
use super::machines::Input;
use super::transaction::{Few, NOWHERE};
use super::{Transactions, Txn};
use crate::core::{CallEvent, Core, Obstacle, SlotId, StationCall, TaskRef};
use crate::facts::TransactionFact;
use crate::span::JobTrigger;
use clock::Instant;
use policy::Outcome;
use protocol::transaction::Site;
use protocol::two_phase_commit::{Message as TwoPhase, Vote};

/// The calls of one kind to a participant: for its work, or for what undoes or confirms it.
#[derive(Debug, Default)]
pub(super) struct Exchange {
    /// The call in progress.
    pub(super) call: Option<TaskRef>,
    /// What each attempt tells the participant's state machine.
    pub(super) request: Option<Body>,
    /// What the answer tells the coordinator's, and whether that answer is a success.
    pub(super) reply: Option<(Body, bool)>,
    /// Whether a call has succeeded.
    pub(super) has_succeeded: bool,
}

impl Exchange {
    /// Times out a call whose request or answer is lost. Returns whether no call is in progress afterwards.
    pub(super) fn end_if_lost(&mut self, core: &mut Core) -> bool {
        if let Some(call) = self.call.take_if(|call| core.has_lost_attempt(*call)) {
            core.time_out_station_call(call);
        }
        self.call.is_none()
    }
}

/// The outcome of a call whose participant has done what was asked, or not.
pub(super) fn answer(ok: bool) -> Outcome {
    if ok {
        Outcome::Success
    } else {
        Outcome::Aborted
    }
}

impl Transactions {
    /// Sends a message of two-phase commit by the calls for work or their answers, if that is its way. Returns whether it did.
    pub(super) fn send_by_call(&mut self, core: &mut Core, message: &Message) -> bool {
        let (txn, body) = (message.txn, &message.body);
        let transaction = &self.ongoing[txn];
        let mut is_carried = false;
        match *body {
            _ if transaction.xa.is_some() => {}
            Body::TwoPhase(TwoPhase::Prepare { .. }, _) => {
                for part in transaction.parts_at(message.to) {
                    is_carried |= self.request(core, (txn, part), JobKind::Work, body);
                }
            }
            Body::TwoPhase(TwoPhase::Vote { vote, .. }, _) => {
                for part in transaction.parts_at(message.from) {
                    self.answer_all(core, (txn, part), JobKind::Work, answer(vote != Vote::No));
                    // The policy of the work may still make an attempt that fetches the reply.
                    let work = &mut self.ongoing[txn].parts[part as usize].work;
                    if work.call.is_some() && work.request.is_some() {
                        (work.reply, is_carried) = (Some((body.clone(), vote != Vote::No)), true);
                    }
                }
            }
            _ => {}
        }
        is_carried
    }

    /// Calls a participant with a request, unless it is still serving the same request. Returns whether it did.
    pub(super) fn request(
        &mut self,
        core: &mut Core,
        claim: Claim,
        kind: JobKind,
        body: &Body,
    ) -> bool {
        let exchange = self.ongoing[claim.0].parts[claim.1 as usize].exchange(kind);
        if !exchange.end_if_lost(core) {
            return false;
        }
        exchange.request = Some(body.clone());
        self.call(core, claim, kind);
        true
    }

    /// The instance that calls a participant.
    pub(super) fn caller(&self, claim: Claim) -> SlotId {
        let transaction = &self.ongoing[claim.0];
        let is_own = transaction.parts[claim.1 as usize].site == transaction.handler;
        let site = if is_own {
            transaction.handler
        } else {
            transaction.coordinator
        };
        self.sites[site].instance
    }

    /// Calls an endpoint of a participant.
    pub(super) fn call(&mut self, core: &mut Core, claim @ (txn, number): Claim, kind: JobKind) {
        let (from, participation) = (self.caller(claim), self.participation(claim));
        let to = self.pinned_instance(core, claim, from);
        let (transaction, is_work) = (&mut self.ongoing[txn], kind == JobKind::Work);
        let (key, origin) = (transaction.next_key(number, kind), transaction.origin);
        let target = participation.target(kind).expect("it has this endpoint");
        let call = core.start_station_call(StationCall {
            job: Job {
                txn,
                part: number,
                kind,
                epoch: 0,
            },
            from,
            site: core.participant_site(from, target, participation.policy.filter(|_| is_work)),
            to,
            key,
            origin,
            user: transaction.user,
            first_key: transaction.first_key(number, kind),
            deadline: if is_work {
                transaction.deadline
            } else {
                Instant::NEVER
            },
            cause: JobTrigger::Transaction {
                transaction: txn.0,
                undoes: kind == JobKind::Undo,
                endpoint: None,
            },
            writes: transaction.writes(),
        });
        let exchange = transaction.parts[number as usize].exchange(kind);
        (exchange.call, exchange.reply) = (Some(call), None);
        if is_work {
            core.record_obstacle(transaction.waiting, Obstacle::Work(call));
            self.watch_calls(core, txn, from.into());
        }
    }

    /// The instance that gets all attempts of a call; `None` if the balancer picks them.
    fn pinned_instance(&self, core: &Core, claim: Claim, from: SlotId) -> Option<SlotId> {
        let (transaction, service) = (&self.ongoing[claim.0], self.participation(claim).service);
        let part = &transaction.parts[claim.1 as usize];
        let is_own = core.instances[from].service == service;
        match self.sites.replicated(service) {
            // Only discovery tells another service which instance is the primary.
            Some(site) => is_own.then(|| self.sites[site].instance),
            None if transaction.is_two_phase() => (part.site != NOWHERE).then_some(part.instance),
            None => is_own.then_some(from),
        }
    }

    /// Looks for lost messages of calls after a while, if no timeout is certain to end them.
    fn watch_calls(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let plan = self.plan(txn);
        if plan.retransmits() {
            let again = core.now + plan.retry;
            self.set_timer(core, again, (txn, site), TimerKind::RetransmitCalls);
        }
    }

    pub(super) fn retransmit_calls(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let parts = self.ongoing[txn].parts.iter();
        let calls = Few::from_iter(parts.filter_map(|part| part.work.call));
        for &call in &calls {
            core.retransmit(call);
        }
        if !calls.is_empty() {
            self.watch_calls(core, txn, site);
        }
    }

    /// Something has happened to a call, or to one of its attempts.
    pub(crate) fn call_event(&mut self, core: &mut Core) {
        let (
            Job {
                txn, part, kind, ..
            },
            task,
            event,
        ) = core.take_call_event();
        if self.ongoing.get(txn).is_none() {
            core.answer_attempt(task, Outcome::Aborted);
            return core.roll_back_locally(task);
        }
        let claim = (txn, part);
        match event {
            CallEvent::Sent(to) => {
                self.count_message(core, claim, to);
                let site = self
                    .sites
                    .of_participant(self.participation(claim).service, to);
                let transaction = &mut self.ongoing[txn];
                if let Some(statements) = &mut transaction.xa {
                    statements.sent(part, site);
                } else if kind == JobKind::Work {
                    transaction.parts[part as usize].step.sent.push(task);
                }
            }
            CallEvent::Arrived(at) => self.attempt_arrived(core, claim, kind, (task, at)),
            CallEvent::Served => self.attempt_served(core, claim, task),
            CallEvent::Left { is_answered } => self.attempt_left(core, claim, task, is_answered),
            CallEvent::Ended(outcome) => self.call_ended(core, claim, (kind, task), outcome),
        }
        self.process(core, txn);
    }

    /// A request or an answer travels between a participant's instance and its caller.
    pub(super) fn count_message(&self, core: &mut Core, claim: Claim, at: SlotId) {
        if at != self.caller(claim) {
            self.ongoing[claim.0].report(core, TransactionFact::Message);
        }
    }

    fn call_ended(
        &mut self,
        core: &mut Core,
        claim @ (txn, number): Claim,
        (kind, call): (JobKind, TaskRef),
        outcome: Outcome,
    ) {
        let is_up = core.instances[self.caller(claim)].is_up();
        let (transaction, ok) = (&mut self.ongoing[txn], outcome.is_success());
        let (part, to) = (
            &mut transaction.parts[number as usize],
            transaction.coordinator,
        );
        let (from, exchange) = (part.site, part.exchange(kind));
        if exchange.call.take_if(|own| *own == call).is_none() || !is_up {
            return;
        }
        let reply = exchange.reply.take().filter(|(_, is_yes)| *is_yes == ok);
        let is_asked = exchange.request.is_some();
        exchange.has_succeeded |= ok;
        // In two-phase commit, the calls to one site share its reply.
        let is_step = !transaction.is_two_phase();
        let mut here = transaction.parts.iter().filter(|part| part.site == from);
        let is_last = is_step || here.all(|part| part.work.call.is_none());
        if kind == JobKind::Work {
            transaction.work_ended(core, call, outcome);
        }
        if let Some((body, _)) = reply.filter(|_| is_last || !ok) {
            self.receive(
                core,
                Message {
                    txn,
                    from,
                    to,
                    body,
                },
            );
        }
        let transaction = &self.ongoing[txn];
        match kind {
            JobKind::Work if is_step => self.step_ended(core, claim, outcome),
            JobKind::Work if transaction.xa.is_some() && ok => {
                self.request_work(core, txn, number + 1)
            }
            JobKind::Work if !ok && (is_asked || transaction.xa.is_some()) => self.abort(core, txn),
            // The handler's instance works before its coordinator knows of the transaction, and votes unasked.
            JobKind::Work if !ok => self.vote_no(core, claim),
            JobKind::Undo if !ok => _ = self.gives_up_undo(core, claim),
            _ => {}
        }
    }

    /// The coordinator aborts, unless it is too late for that.
    pub(super) fn abort(&mut self, core: &mut Core, txn: Txn) {
        let transaction = &self.ongoing[txn];
        if transaction.xa.is_some() {
            self.roll_back(core, txn);
        } else {
            self.input(core, txn, transaction.coordinator, Input::Abort);
        }
    }

    /// The protocol has waited for the work as long as it may.
    pub(super) fn time_out_work(&mut self, core: &mut Core, txn: Txn) {
        let transaction = &mut self.ongoing[txn];
        for part in 0..transaction.parts.len() {
            let work = &mut transaction.parts[part].work;
            if let Some(call) = work.call.take() {
                core.time_out_station_call(call);
                transaction.work_ended(core, call, Outcome::Timeout);
            }
        }
    }

    /// No further work is needed.
    pub(super) fn cancel_work(&mut self, core: &mut Core, txn: Txn) {
        for number in 0..self.ongoing[txn].parts.len() {
            if let Some(call) = self.ongoing[txn].parts[number].work.call.take() {
                core.cancel_station_call(call);
            }
        }
        if self.ongoing[txn].xa.is_some() {
            self.cancel_statements(core, txn);
        }
    }
}
