//! Runs the policy of a saga's step between the orchestrator and the participant, which see only its result.
//!
//! A step is idempotent: an attempt that finds it running or done does not do it again. Since only its own site knows
//! that, a retry goes to another instance only if all earlier attempts are known to have had no effect.

use super::Transactions;
use super::events::{Body, TimerKind};
use super::machines::Input;
use super::plan::purpose;
use super::transaction::{Few, SiteState, Stage, slot};
use crate::core::{Core, NONE, Origin, PeersId};
use clock::Duration;
use engine::{Bits, Keyed};
use model::PolicyId;
use policy::{Action, Actions, CallEvent, Env, Frame, Outcome, Pipeline};
use protocol::saga::{Message, StepId};
use protocol::transaction::{Site, Txn};
use std::collections::{BTreeMap, VecDeque};

/// An orchestrator, the service that it calls, and the policy.
type Channel = (Site, u32, PolicyId);

/// The policies of all orchestrators.
#[derive(Debug, Default)]
pub(super) struct StepPolicies {
    pipelines: BTreeMap<Channel, Pipeline>,
    /// What they have not been told yet; empty between events.
    pub(super) events: VecDeque<(Txn, CallEvent)>,
}

impl StepPolicies {
    pub(super) fn crash(&mut self, site: Site) {
        self.pipelines.retain(|channel, _| channel.0 != site);
    }
}

/// The current step of a saga, with all its attempts.
#[derive(Debug)]
pub(super) struct StepCall {
    step: u32,
    channel: Channel,
    frames: Vec<Frame>,
    key: u64,
    bits: Keyed,
    /// The attempts that the policy waits for.
    in_flight: Few<u8>,
    has_sent: bool,
    /// The number of attempts that may have had an effect.
    uncertain: u32,
    is_done: bool,
}

/// Answers the questions of a policy.
struct StepEnv<'a> {
    core: &'a mut Core,
    key: u64,
    bits: &'a mut Keyed,
    origin: Origin,
    /// The balancer; `NONE` if the next attempt must go to `current`.
    peers: PeersId,
    current: u32,
}

impl Env for StepEnv<'_> {
    fn random(&mut self) -> u64 {
        self.bits.next_u64()
    }

    fn sample(&mut self, source: u32) -> Duration {
        self.core.policy_samplers[source as usize].sample(self.bits)
    }

    fn cost(&mut self, source: u32) -> u64 {
        self.core.policy_samplers[source as usize]
            .draw(Keyed::new(!self.key))
            .as_nanos()
    }

    fn target(&mut self) -> u32 {
        if self.peers == PeersId::NONE {
            return self.current;
        }
        self.core.peers[self.peers].pick(self.core.now, self.bits.next_u64(), self.origin)
    }

    fn another_target(&mut self, tried: &[u32]) -> u32 {
        if self.peers == PeersId::NONE {
            return self.current;
        }
        self.core.peers[self.peers].pick_other(
            self.core.now,
            tried,
            self.bits.next_u64(),
            self.origin,
        )
    }

    fn key(&mut self) -> u64 {
        self.origin.record().into()
    }
}

impl Transactions {
    pub(super) fn has_policy(&self, txn: Txn, step: u32) -> bool {
        self.plan(txn).parts[step as usize].policy.is_some()
    }

    /// The orchestrator asks for a step that has this policy.
    pub(super) fn call_step(
        &mut self,
        core: &Core,
        StepId { txn, step }: StepId,
        policy: PolicyId,
    ) {
        let service = self.plan(txn).parts[step as usize].service;
        let saga = &mut self.ongoing[txn];
        let revision = core.instances[self.sites[saga.handler].instance].revision;
        let channel = (
            saga.handler,
            service,
            core.program.policy_in(revision, policy),
        );
        let pipeline = self.policies.pipelines.entry(channel);
        let pipeline = pipeline.or_insert_with(|| core.new_pipeline(channel.2, service));
        let key = Keyed::child(saga.key ^ purpose::POLICY, step.into());
        saga.call = Some(Box::new(StepCall {
            step,
            channel,
            frames: vec![Frame::default(); pipeline.frames()],
            key,
            bits: Keyed::new(key),
            in_flight: Few::new(),
            has_sent: false,
            uncertain: 0,
            is_done: false,
        }));
        self.policies.events.push_back((txn, CallEvent::Start));
    }

    fn call_of(&mut self, txn: Txn, step: u32) -> Option<&mut StepCall> {
        self.ongoing[txn]
            .call
            .as_deref_mut()
            .filter(|call| call.step == step)
    }

    /// An attempt has reached its participant.
    pub(super) fn on_attempt(&mut self, core: &mut Core, txn: Txn, step: u32) {
        if self.call_of(txn, step).is_none() {
            return;
        }
        let part = &self.ongoing[txn].parts[step as usize];
        if part.is_dirty {
            self.attempt_served(core, txn, step, Outcome::Success);
        } else if let Stage::Idle | Stage::Released = part.stage {
            self.begin_part(core, (txn, step));
        }
    }

    /// The work of an attempt has ended. Only a success is logged, so that a failure can be retried.
    pub(super) fn attempt_served(
        &mut self,
        core: &mut Core,
        txn: Txn,
        step: u32,
        outcome: Outcome,
    ) {
        let saga = &self.ongoing[txn];
        let (site, handler) = (saga.parts[step as usize].site, saga.handler);
        if outcome.is_success() {
            let request = Body::Saga(Message::Do(StepId { txn, step }));
            return self.input(core, txn, site, Input::Message(handler, request));
        }
        self.release_part(core, (txn, step));
        self.send(core, txn, site, handler, Body::Failed(step, outcome));
    }

    /// The orchestrator learns that an attempt has had no effect.
    pub(super) fn attempt_failed(&mut self, txn: Txn, step: u32, outcome: Outcome) {
        if let Some(call) = self.call_of(txn, step) {
            call.uncertain -= 1;
            self.attempt_ended(txn, step, outcome);
        }
    }

    /// The orchestrator has an answer, which is that of all attempts in flight.
    pub(super) fn attempt_ended(&mut self, txn: Txn, step: u32, outcome: Outcome) {
        let Some(call) = self.call_of(txn, step) else {
            return;
        };
        call.is_done |= outcome.is_success();
        for attempt in call.in_flight.clone() {
            self.policies
                .events
                .push_back((txn, CallEvent::Ended(attempt, outcome)));
        }
    }

    /// Tells the policy of a saga's current step what has happened, and carries out what it decides.
    #[inline(never)]
    pub(super) fn ask_policy(&mut self, core: &mut Core, txn: Txn, event: CallEvent) {
        let saga = &mut self.ongoing[txn];
        let Some(call) = saga.call.as_deref_mut() else {
            return;
        };
        if let CallEvent::Ended(attempt, _) = event {
            let Some(at) = call.in_flight.iter().position(|other| *other == attempt) else {
                return;
            };
            call.in_flight.remove(at);
        }
        let (step, handler) = (call.step, saga.handler);
        let part = &saga.parts[step as usize];
        let may_move = call.has_sent && (call.uncertain == 0 || part.site != part.instance.into());
        let mut env = StepEnv {
            current: core.instances[part.instance].local,
            core,
            key: call.key,
            bits: &mut call.bits,
            origin: saga.origin,
            peers: if may_move { part.peers } else { PeersId::NONE },
        };
        let pipeline = self
            .policies
            .pipelines
            .get_mut(&call.channel)
            .expect("a call ends with its pipeline");
        let mut actions = Actions::new();
        pipeline.handle(
            env.core.now,
            slot(txn),
            &mut call.frames,
            event,
            &mut env,
            &mut actions,
        );
        let target = actions.iter().find_map(|action| match action {
            Action::Send(attempt) if may_move => pipeline
                .target(&call.frames, attempt)
                .or_else(|| Some(env.target())),
            _ => None,
        });
        if let Some(local) = target.filter(|&local| local != NONE && local != env.current) {
            self.move_step(core, txn, step, local);
        }
        for action in &actions {
            match (action, self.call_of(txn, step)) {
                (Action::Send(attempt), Some(call)) => {
                    call.in_flight.push(attempt);
                    (call.has_sent, call.uncertain) = (true, call.uncertain + 1);
                    let site = self.ongoing[txn].parts[step as usize].site;
                    self.send(core, txn, handler, site, Body::Work(step));
                }
                (Action::Cancel(attempt), Some(call)) => {
                    call.in_flight.retain(|other| *other != attempt)
                }
                (Action::Send(_) | Action::Cancel(_), None) => {}
                (Action::SetTimer(timer, at), _) => {
                    self.set_timer(core, at, (txn, handler), TimerKind::Policy(timer))
                }
                (Action::CancelTimer(timer), _) => {
                    self.cancel_timer(core, txn, handler, TimerKind::Policy(timer))
                }
                (Action::Wake(other), _) => self
                    .policies
                    .events
                    .push_front((self.ongoing.in_slot(other), CallEvent::Wake)),
                (Action::Finish(outcome), _) => self.finish_call(core, txn, outcome),
            }
        }
        if event == CallEvent::Abandon {
            self.ongoing[txn].call = None;
        }
    }

    /// The next attempt of a step goes to another instance of its service.
    fn move_step(&mut self, core: &mut Core, txn: Txn, step: u32, local: u32) {
        let service = self.plan(txn).parts[step as usize].service;
        let saga = &mut self.ongoing[txn];
        let part = &mut saga.parts[step as usize];
        let (peers, before) = (
            &mut core.peers[part.peers],
            core.instances[part.instance].local,
        );
        peers.transaction_ended(
            core.now,
            before,
            core.now.since(saga.started),
            Outcome::Unavailable,
        );
        peers.transaction_sent(core.now, local);
        part.instance = core.first_instances[service as usize] + local;
        part.site = self.sites.of_participant(service, part.instance);
        if saga.sites.iter().all(|(site, _)| *site != part.site) {
            saga.sites.push((part.site, SiteState::default()));
        }
    }

    fn finish_call(&mut self, core: &mut Core, txn: Txn, outcome: Outcome) {
        let Some(call) = self.ongoing[txn].call.take() else {
            return;
        };
        let is_done = call.is_done && outcome.is_success();
        if is_done || call.uncertain == 0 {
            self.answer_step(core, txn, call.step, is_done);
        } else {
            // The step may have been done, so it is compensated too.
            self.input(core, txn, self.ongoing[txn].handler, Input::Abort);
        }
    }
}
