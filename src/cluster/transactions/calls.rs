//! The coordinator's side of the calls to participants. Whatever makes a participant run an endpoint is a call, with the
//! balancer, the policy and the metrics of any other.
//!
//! The call carries the request of the protocol, and its answer carries the reply. A saga and XA need neither for their
//! work, so each attempt may go to another instance. Two-phase commit and TCC must know their sites before they call.

use super::events::{Body, Job, JobKind, Message, TimerKind};
use super::locks::Claim;
use super::machines::Input;
use super::plan::{pick_at, purpose};
use super::transaction::{Few, NOWHERE, Stage};
use super::{Transactions, Txn};
use crate::core::{CallEvent, Core, InstanceId, Obstacle, StationCall, TaskRef};
use crate::facts::TransactionFact;
use crate::span::JobTrigger;
use engine::Keyed;
use policy::Outcome;
use protocol::transaction::Site;
use protocol::two_phase_commit::{Message as TwoPhase, Vote};
use protocol::{saga, tcc};

/// The calls of one kind to a participant: for its work, or for what undoes or confirms it.
#[derive(Debug, Default)]
pub(super) struct Exchange {
    /// The call in progress.
    pub(super) call: Option<TaskRef>,
    /// What each attempt tells the participant's state machine.
    pub(super) request: Option<Body>,
    /// What the answer tells the coordinator's, and whether that answer is a success.
    reply: Option<(Body, bool)>,
}

/// What a message is to the calls of its participants.
enum Role {
    Request,
    /// With whether the participant has done what was asked.
    Reply(bool),
}

impl Body {
    /// `None` if no call ever carries it.
    fn role(&self) -> Option<(JobKind, Role)> {
        use JobKind::{Confirm, Undo, Work};
        Some(match *self {
            Self::TwoPhase(TwoPhase::Prepare { .. }, _) => (Work, Role::Request),
            Self::TwoPhase(TwoPhase::Vote { vote, .. }, _) => (Work, Role::Reply(vote != Vote::No)),
            Self::Saga(saga::Message::Undo(_)) => (Undo, Role::Request),
            Self::Saga(saga::Message::Undone(_)) => (Undo, Role::Reply(true)),
            Self::Tcc(ref message) => match *message {
                tcc::Message::Try(_) => (Work, Role::Request),
                tcc::Message::Tried { reserved, .. } => (Work, Role::Reply(reserved)),
                tcc::Message::Confirm(_) => (Confirm, Role::Request),
                tcc::Message::Confirmed(_) => (Confirm, Role::Reply(true)),
                tcc::Message::Refused(_) => (Confirm, Role::Reply(false)),
                tcc::Message::Cancel(_) => (Undo, Role::Request),
                tcc::Message::Cancelled(_) => (Undo, Role::Reply(true)),
            },
            _ => return None,
        })
    }
}

impl Transactions {
    /// Sends a message by calls or their answers, if that is its way. Returns whether it did.
    pub(super) fn send_by_call(&mut self, core: &mut Core, message: &Message) -> bool {
        let (txn, body) = (message.txn, &message.body);
        let transaction = &self.ongoing[txn];
        let Some((kind, role)) = body.role().filter(|_| transaction.xa.is_none()) else {
            return false;
        };
        let parts = match (body, &role) {
            (Body::Saga(message), _) => Few::from_slice(&[message.step().step]),
            (_, Role::Request) => transaction.parts_at(message.to),
            (_, Role::Reply(_)) => transaction.parts_at(message.from),
        };
        let mut is_carried = false;
        let Role::Reply(ok) = role else {
            for part in parts {
                is_carried |= self.request(core, (txn, part), kind, body);
            }
            return is_carried;
        };
        let outcome = if ok {
            Outcome::Success
        } else {
            Outcome::Aborted
        };
        for &part in &parts {
            is_carried |= self.answer_all(core, (txn, part), kind, outcome);
        }
        // The policy of the work may still make an attempt that fetches the reply.
        let mut is_kept = false;
        for part in parts
            .into_iter()
            .filter(|_| is_carried || kind == JobKind::Work)
        {
            let exchange = self.ongoing[txn].parts[part as usize].exchange(kind);
            if exchange.call.is_some() && exchange.request.is_some() {
                (exchange.reply, is_kept) = (Some((body.clone(), ok)), true);
            }
        }
        is_kept
    }

    /// Calls a participant with a request, unless it has no endpoint for that, or is still serving the same request.
    /// Returns whether it did.
    fn request(&mut self, core: &mut Core, claim: Claim, kind: JobKind, body: &Body) -> bool {
        if self.participation(claim).target(kind).is_none() {
            return false;
        }
        let part = &mut self.ongoing[claim.0].parts[claim.1 as usize];
        if let Some(call) = part.exchange(kind).call {
            if !core.has_lost_attempt(call) {
                return false;
            }
            part.failed_undos += u32::from(!self.sites[part.site].is_up(core));
            core.time_out_station_call(call);
        }
        part.exchange(kind).request = Some(body.clone());
        self.call(core, claim, kind);
        true
    }

    /// The instance that calls a participant.
    pub(super) fn caller(&self, claim: Claim) -> InstanceId {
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
        let (transaction, is_work) = (&mut self.ongoing[txn], kind == JobKind::Work);
        let (key, origin) = (transaction.next_key(number, kind), transaction.origin);
        let site = transaction.parts[number as usize].site;
        // Only discovery tells a caller which instance of a service with a standby is the primary.
        let follows_primary = self.sites.replicated(participation.service) == Some(site)
            && core.instances[from].service != participation.service;
        let is_balanced = is_work && (site == NOWHERE || follows_primary);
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
            to: (!is_balanced).then(|| self.sites[site].instance),
            key,
            origin,
            has_deadline: is_work && transaction.has_deadline,
            cause: JobTrigger::Transaction {
                transaction: txn.0,
                undoes: kind == JobKind::Undo,
                endpoint: None,
            },
            writes: transaction.writes(number, kind),
        });
        let exchange = transaction.parts[number as usize].exchange(kind);
        (exchange.call, exchange.reply) = (Some(call), None);
        if is_work {
            core.record_obstacle(transaction.waiting, Obstacle::Work(call));
            self.watch_calls(core, txn, from.into());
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
            return core.release_branch(task);
        }
        let claim = (txn, part);
        match event {
            CallEvent::Sent(to) => {
                self.count_message(core, claim, to);
                // If nothing comes back, that is where a saga's step may have been done.
                let transaction = &self.ongoing[txn];
                if transaction.is_saga()
                    && kind == JobKind::Work
                    && transaction.parts[part as usize].is_idle()
                {
                    self.move_part(core, claim, to);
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
    pub(super) fn count_message(&self, core: &mut Core, claim: Claim, at: InstanceId) {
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
        // The calls to one site share its reply.
        let is_saga = transaction.is_saga();
        let mut here = transaction
            .parts
            .iter_mut()
            .filter(|part| part.site == from);
        let is_last = is_saga || here.all(|part| part.exchange(kind).call.is_none());
        if kind == JobKind::Work {
            transaction.work_ended(core, call, outcome);
        } else if outcome == Outcome::Unavailable {
            transaction.parts[number as usize].failed_undos += 1;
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
            JobKind::Work if is_saga => self.step_ended(core, claim, outcome),
            JobKind::Work if transaction.xa.is_some() && ok => {
                self.request_work(core, txn, number + 1)
            }
            JobKind::Work if !ok && (is_asked || transaction.xa.is_some()) => self.abort(core, txn),
            // The handler's instance works before its coordinator knows of the transaction, and votes unasked.
            JobKind::Work if !ok => self.vote_no(core, claim),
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

    /// No further work is needed. In XA, the statement in progress is cancelled.
    pub(super) fn cancel_work(&mut self, core: &mut Core, txn: Txn) {
        for number in 0..self.ongoing[txn].parts.len() as u32 {
            let transaction = &mut self.ongoing[txn];
            let part = &mut transaction.parts[number as usize];
            if let Some(call) = part.work.call.take() {
                core.cancel_station_call(call);
            }
            if transaction.xa.is_some() && matches!(part.stage, Stage::Waiting | Stage::Working) {
                self.release_part(core, (txn, number));
                self.answer_all(core, (txn, number), JobKind::Work, Outcome::Aborted);
            }
        }
    }

    /// An orchestrator that has lost its memory also compensates steps that it has never called.
    pub(super) fn place_uncalled(&mut self, core: &mut Core, claim @ (txn, number): Claim) {
        let transaction = &self.ongoing[txn];
        if transaction.parts[number as usize].site == NOWHERE {
            let (from, service) = (self.caller(claim), self.participation(claim).service);
            let key = Keyed::child(transaction.key ^ purpose::PICK, number.into());
            let picked = pick_at(core, service, key, transaction.origin, from);
            let first = core.first_instances[service as usize];
            self.move_part(core, claim, picked.unwrap_or(first));
        }
    }
}
