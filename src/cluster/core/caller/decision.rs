//! Runs the policy of a call in the simulated world: answers its questions, and carries out its actions.
//!
//! The policy is the same code as in a live service. Nothing here depends on its layers.

use super::attempt::{GiveUpReason, list_attempted};
use super::state::{Call, CallMode, Channel, CustomDraws, PINNED, Site};
use crate::core::balancing::Peers;
use crate::core::handler::task::Origin;
use crate::core::id::SiteId;
use crate::core::instance::Instance;
use crate::core::{CallId, Core, Event, NONE, PeersId, SlotId, Table, sampler};
use crate::facts::BulkheadFact;
use crate::observer::Reporter;
use crate::span::SpanFact;
use clock::{Duration, Instant};
use engine::{Bits, Engine, Keyed, Sampler, Stamp, TimerClass};
use model::{Model, TokenCost};
use policy::custom::Request;
use policy::{Action, CallEvent, Env, Frame, Outcome, Pushback, Sink, TimerId, Unavailability};
use std::cell::Cell;

/// Separates the draws of a policy from the other draws of its call.
const POLICY: u64 = 0x706f_6c69_6379;
/// Separates the draws of its `custom` layers from those.
const CUSTOM: u64 = 0x6375_7374_6f6d;
/// Separates the draw of a call's tokens.
const COST: u64 = 0x636f_7374;

/// The distributions that policies and admission control draw from.
pub(crate) struct PolicySamplers {
    spans: Vec<Sampler>,
    costs: Vec<TokenCost>,
}

impl PolicySamplers {
    pub(in crate::core) fn new(model: &Model) -> Self {
        Self {
            spans: model.policy_spans.iter().map(sampler::lower).collect(),
            costs: model.token_costs.clone(),
        }
    }

    /// The tokens that the call with this key takes: the same for all its attempts, at its caller and at its callee.
    pub(in crate::core) fn tokens(&self, source: u32, key: u64) -> u64 {
        let mut bits = Keyed::new(key ^ COST);
        let tokens = match self.costs[source as usize] {
            TokenCost::Constant(tokens) => return tokens.into(),
            // Draws are rounded, so each end needs half a token more.
            TokenCost::Uniform { low, high } => {
                f64::from(low) - 0.5 + f64::from(high - low + 1) * bits.unit()
            }
            TokenCost::Lognormal { mu, sigma } => {
                engine::exp(mu + sigma * engine::normal(&mut bits))
            }
        };
        tokens.round() as u64
    }
}

/// What a policy has decided; less frequent actions are in [`Core::extra_actions`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Decision {
    /// An attempt to send, and its instance if the policy has asked for one.
    pub(crate) send: Option<u8>,
    pub(crate) picked: u32,
    /// An attempt to give up.
    pub(crate) cancel: Option<u8>,
    pub(crate) finish: Option<Outcome>,
    /// Whether the call of a fallback is to replace that failure.
    pub(crate) falls_back: bool,
    /// The layer that has refused the call last.
    pub(crate) refused_by: Option<TimerId>,
}

/// What a policy can ask while it decides about a call. Most decisions ask nothing, so this only refers to the answers.
struct CallEnv<'a> {
    now: Instant,
    call: &'a mut Call,
    samplers: &'a PolicySamplers,
    peers: &'a mut Table<PeersId, Peers>,
    instances: &'a Table<SlotId, Instance>,
    /// Those of the call's channel.
    peers_id: PeersId,
    /// The instances with other attempts of the call in flight, or about to be sent; `None` if there cannot be
    /// any.
    attempted: Option<&'a mut Vec<u32>>,
    sites: &'a Table<SiteId, Site>,
    /// The server's pushback with the failure that is reported to the policy.
    pushback: Pushback,
    unavailability: Unavailability,
    /// How often a retry has asked for an instance that it has not tried.
    repicks: u32,
    custom_draws: (CallId, &'a mut CustomDraws),
    /// What a custom layer sees of a call of the endpoint with this first operation; `None` unless contexts travel.
    request: Option<&'a dyn Fn(u32, Origin) -> Request<'a>>,
}

impl Call {
    /// The bits for the next draw of its policy.
    #[inline(always)]
    pub(super) fn policy_bits(&mut self) -> Keyed {
        let key = Keyed::child(self.key ^ POLICY, u64::from(self.draws));
        self.draws = self.draws.wrapping_add(1);
        Keyed::new(key)
    }
}

impl Env for CallEnv<'_> {
    fn random(&mut self) -> u64 {
        self.call.policy_bits().next_u64()
    }

    fn custom_random(&mut self, stream: u64) -> u64 {
        let (slot, all) = &mut self.custom_draws;
        let (owner, count) = all.entry((*slot, stream)).or_default();
        *count = if *owner == self.call.key {
            *count + 1
        } else {
            0
        };
        *owner = self.call.key;
        Keyed::new(Keyed::child(
            Keyed::child(self.call.key ^ CUSTOM, stream),
            *count,
        ))
        .next_u64()
    }

    fn sample(&mut self, source: u32) -> Duration {
        let mut bits = self.call.policy_bits();
        self.samplers.spans[source as usize].sample(&mut bits)
    }

    fn cost(&mut self, source: u32) -> u64 {
        self.samplers.tokens(source, self.call.key)
    }

    fn target(&mut self) -> u32 {
        if self.sites[self.call.site].instance == PINNED {
            return self.call.pinned.into();
        }
        let mut bits = self.call.policy_bits();
        let key = bits.next_u64();
        let peers = &mut self.peers[self.peers_id];
        let leader = peers.leader;
        if self.sites[self.call.site].needs_leader
            && leader != NONE
            && self.attempted.as_ref().is_none_or(|t| !t.contains(&leader))
        {
            if let Some(attempted) = &mut self.attempted {
                attempted.push(leader);
            }
            return leader;
        }
        match &mut self.attempted {
            None => peers.pick(self.now, key, self.call.origin, self.instances),
            Some(attempted) => {
                let picked =
                    peers.pick_other(self.now, attempted, key, self.call.origin, self.instances);
                attempted.push(picked);
                picked
            }
        }
    }

    fn another_target(&mut self, tried: &[u32]) -> u32 {
        let leader = self.peers[self.peers_id].leader;
        let site = &self.sites[self.call.site];
        let has_no_choice = site.needs_leader && leader != NONE || site.instance == PINNED;
        // With `attempted`, each answer differs from those before.
        if has_no_choice || self.attempted.is_some() {
            return self.target();
        }
        let (key, repick) = (self.call.policy_bits().next_u64(), self.repicks);
        self.repicks += 1;
        self.peers[self.peers_id].pick_untried(
            self.now,
            tried,
            key,
            self.call.origin,
            repick,
            self.instances,
        )
    }

    fn is_usable(&mut self, instance: u32) -> bool {
        self.peers[self.peers_id]
            .hosts
            .is_usable(self.now, instance)
    }

    fn known_instances(&mut self) -> Option<u32> {
        Some(self.peers[self.peers_id].hosts.candidate_count())
    }

    fn pushback(&mut self) -> Pushback {
        self.pushback
    }

    fn unavailability(&self) -> Option<Unavailability> {
        Some(self.unavailability)
    }

    fn request(&self) -> Request<'_> {
        let shown = self
            .request
            .map(|of| of(self.sites[self.call.site].entry, self.call.origin));
        shown.unwrap_or_default()
    }

    fn key(&mut self) -> u64 {
        self.call.origin.limit_key()
    }
}

/// Carries out what a policy asks for: timers immediately, the rest after the policy has returned.
struct ActionSink<'a> {
    engine: &'a mut Engine<Event>,
    /// The timers of the call, and the classes of those that always have the same duration.
    timers: &'a [Cell<Stamp>],
    classes: &'a [Option<TimerClass>],
    /// When each timer is due; empty unless there is a deadline, or a timeout may move them to another call.
    due: &'a [Cell<Instant>],
    /// The number of the first timer.
    first: u32,
    send: Option<u8>,
    cancel: Option<u8>,
    finish: Option<Outcome>,
    falls_back: bool,
    /// The less frequent actions.
    extra_actions: &'a mut Vec<Action>,
    /// The instances for which the call begins or ends a wait.
    waits_for: &'a mut Vec<(u32, bool)>,
    /// The layer that has refused the call last, and the one in which it waits.
    refused_by: Option<TimerId>,
    waits_in: Option<TimerId>,
}

impl Sink for ActionSink<'_> {
    #[inline(always)]
    fn push(&mut self, action: Action) {
        match action {
            Action::Send(attempt) if self.send.is_none() => self.send = Some(attempt),
            Action::SetTimer(timer, at) => {
                if let Some(due) = self.due.get(timer as usize) {
                    due.set(at);
                }
                let event = Event::Timer(self.first + u32::from(timer));
                self.timers[timer as usize].set(match self.classes[timer as usize] {
                    Some(class) => self.engine.arm(class, event),
                    None => self.engine.schedule(at, event),
                });
            }
            Action::CancelTimer(timer) => self.timers[timer as usize].set(Stamp::NONE),
            Action::Finish(outcome) => self.finish = Some(outcome),
            Action::Cancel(attempt)
                if self.send.is_none()
                    && self.extra_actions.is_empty()
                    && self.cancel.is_none() =>
            {
                self.cancel = Some(attempt);
            }
            Action::Cancel(attempt) => self.cancel_more(attempt),
            Action::Send(_) | Action::Wake(_) => self.extra_actions.push(action),
        }
    }

    #[inline(always)]
    fn rests(&mut self, layer: TimerId) {
        self.waits_in = Some(layer);
    }

    #[inline(always)]
    fn turned_back(&mut self, layer: TimerId) {
        self.refused_by = Some(layer);
    }

    fn falls_back(&mut self) {
        self.falls_back = true;
    }

    #[cold]
    fn waits_for(&mut self, instance: u32, begins: bool) {
        self.waits_for.push((instance, begins));
    }
}

impl ActionSink<'_> {
    /// Gives up an attempt beside other actions. One that was to be sent at this instant is not sent.
    #[cold]
    fn cancel_more(&mut self, attempt: u8) {
        if self.send == Some(attempt) {
            self.send = None;
            return;
        }
        let sent = Action::Send(attempt);
        match self.extra_actions.iter().position(|&action| action == sent) {
            Some(place) => drop(self.extra_actions.remove(place)),
            None => self.extra_actions.push(Action::Cancel(attempt)),
        }
    }
}

/// The server's pushback, if the event is the refusal that it came with.
#[inline(always)]
pub(super) fn take_pushback(pushback: &mut Pushback, event: CallEvent) -> Pushback {
    match event {
        CallEvent::Ended(_, Outcome::Rejected) => std::mem::take(pushback),
        _ => Pushback::None,
    }
}

/// Reports which layer has refused a call, or makes it wait.
#[cold]
fn report_layers(
    reporter: &mut Reporter,
    call: CallId,
    channel: &Channel,
    [refused_by, waits_in]: [Option<TimerId>; 2],
) {
    let name = |layer| channel.pipeline.layer_name(layer);
    if let Some(layer) = refused_by.and_then(name) {
        reporter.span(SpanFact::CallRefused { call, layer });
    }
    if let Some(layer) = waits_in.and_then(name) {
        reporter.span(SpanFact::CallWaits { call, layer });
    }
}

/// Reports whether circuit breakers of a caller have changed their state since the last report.
pub(in crate::core) fn report_breakers(reporter: &mut Reporter, channel: &mut Channel) {
    let state = channel.pipeline.breaker_state().unwrap_or_default();
    let before = std::mem::replace(&mut channel.reported_breakers, state);
    if state != before {
        reporter.breakers(channel.edge as usize, before, state);
    }
}

/// Reports what has changed at the bulkheads of a caller since the last report.
fn report_bulkheads(reporter: &mut Reporter, channel: &mut Channel) {
    let counts = channel.pipeline.bulkhead_counts().unwrap_or_default();
    let before = std::mem::replace(&mut channel.reported_bulkheads, counts);
    if counts != before {
        let fact = BulkheadFact {
            running: (before.running, counts.running),
            waiting: (before.waiting, counts.waiting),
            waited: counts.waited - before.waited,
            refused: counts.refused - before.refused,
        };
        reporter.bulkheads(channel.edge as usize, fact);
    }
}

impl Core {
    /// Reports an event of a call to its policy, and carries out what the policy decides.
    #[inline(never)]
    pub(in crate::core) fn decide(&mut self, call: CallId, event: CallEvent) {
        let decision = match self.ask_shortcut(call, event) {
            Some(decision) => decision,
            None => self.ask_policy(call, event),
        };
        self.apply_decision(call, event, decision);
    }

    /// Asks the policy. Timers are set and cancelled at once.
    #[inline(never)]
    pub(in crate::core) fn ask_policy(&mut self, call: CallId, event: CallEvent) -> Decision {
        self.paths.counts.policy_decisions += 1;
        if !self.call_graph.holders.is_empty() {
            self.fetch_layers(self.calls[call].channel);
        }
        let record = &mut self.calls[call];
        let channel = &mut self.channels[record.channel];
        let attempted = if channel.hedged {
            let attempted = &mut self.attempted;
            list_attempted(attempted, record.attempts, &self.tasks, &self.instances);
            Some(attempted)
        } else {
            None
        };
        let first = call.index() * self.stride;
        let frames = &mut self.frames[first..first + channel.pipeline.frames()];
        // A custom layer sees the deadline that an outer layer sets in the same decision.
        let timers = &mut self.timers[first..first + channel.timers.len()];
        let timers = Cell::from_mut(timers).as_slice_of_cells();
        let due = if channel.detaches || !channel.deadline_timers.is_empty() {
            Cell::from_mut(&mut self.timers_due[first..]).as_slice_of_cells()
        } else {
            &[]
        };
        let request;
        let request: Option<&dyn Fn(u32, Origin) -> _> = if self.deadlines.are_used {
            request = |entry, origin| {
                let running = |at: usize| (timers[at].get() != Stamp::NONE).then(|| due[at].get());
                let deadline = self
                    .deadlines
                    .of_call(call, &channel.deadline_timers, running);
                let context = (self.contexts.of_call(call), entry);
                self.contexts
                    .shown(context, (origin, &self.workloads), deadline)
            };
            Some(&request)
        } else {
            None
        };
        let mut env = CallEnv {
            request,
            now: self.now,
            call: record,
            samplers: &self.policy_samplers,
            peers: &mut self.peers,
            instances: &self.instances,
            peers_id: channel.peers,
            attempted,
            sites: &self.sites,
            repicks: 0,
            custom_draws: (call, &mut self.custom_draws),
            unavailability: self.unavailability,
            pushback: take_pushback(&mut self.pushback, event),
        };
        let mut sink = ActionSink {
            engine: &mut self.engine,
            timers,
            classes: &channel.timers,
            due,
            first: first as u32,
            extra_actions: &mut self.extra_actions,
            waits_for: &mut self.waits_for,
            send: None,
            cancel: None,
            finish: None,
            falls_back: false,
            refused_by: None,
            waits_in: None,
        };
        if event == CallEvent::Start {
            frames.fill(Frame::default());
        }
        (channel.pipeline).handle(self.now, call.into(), frames, event, &mut env, &mut sink);
        let (send, finish, refused_by) = (sink.send, sink.finish, sink.refused_by);
        let (cancel, falls_back) = (sink.cancel, sink.falls_back);
        if self.reporter.details && env.call.mode != CallMode::Detached {
            report_layers(
                &mut self.reporter,
                call,
                channel,
                [refused_by, sink.waits_in],
            );
        }
        while let Some((instance, begins)) = self.waits_for.pop() {
            self.peers[channel.peers].count_waiting(self.now, instance, begins);
        }
        let picked = send.and_then(|attempt| channel.pipeline.target(frames, attempt));
        if channel.has_breakers {
            report_breakers(&mut self.reporter, channel);
        }
        if channel.has_bulkheads {
            let before = channel.reported_bulkheads.running;
            report_bulkheads(&mut self.reporter, channel);
            let (after, caller) = (
                channel.reported_bulkheads.running,
                self.peers[channel.peers].caller,
            );
            if before != after && caller != SlotId::NONE {
                self.instances[caller].slots_changed(&mut self.reporter, (before, after));
            }
        }
        Decision {
            send,
            picked: picked.unwrap_or(NONE),
            cancel,
            finish,
            falls_back,
            refused_by,
        }
    }

    /// Carries out what the policy has decided.
    #[inline(always)]
    pub(in crate::core) fn apply_decision(
        &mut self,
        call: CallId,
        event: CallEvent,
        decision: Decision,
    ) {
        let Decision {
            send,
            picked,
            cancel,
            finish,
            falls_back,
            refused_by,
        } = decision;
        let fails = finish.is_some_and(|outcome| !outcome.is_success());
        if (fails || refused_by.is_some()) && self.causes.is_some() {
            self.record_decision_cause(call, event, refused_by, fails);
        }
        let why = match event {
            CallEvent::Timer(_) => GiveUpReason::TooSlow,
            _ => GiveUpReason::Unwanted,
        };
        let rare = !self.extra_actions.is_empty();
        if let Some(attempt) = cancel {
            self.give_up(call, attempt, why);
        }
        if rare {
            self.give_up_attempts(call, why);
        }
        let first = self.agenda.len();
        if let Some(attempt) = send {
            self.send_attempt(call, attempt, picked, !rare);
        }
        if rare {
            self.send_more(call);
            // The agenda returns the last entry first, and the first attempt has to come first.
            self.agenda[first..].reverse();
        }
        if let Some(outcome) = finish
            && !(falls_back && self.fall_back(call))
        {
            self.end_call(call, outcome);
        }
        if rare {
            self.wake_others();
        }
    }

    /// Gives up the attempts that the policy no longer wants.
    #[cold]
    fn give_up_attempts(&mut self, call: CallId, why: GiveUpReason) {
        let mut actions = std::mem::take(&mut self.extra_actions);
        actions.retain(|&action| match action {
            Action::Cancel(attempt) => {
                self.give_up(call, attempt, why);
                false
            }
            _ => true,
        });
        self.extra_actions = actions;
    }

    /// Sends the attempts that start together with another one.
    #[cold]
    fn send_more(&mut self, call: CallId) {
        let mut actions = std::mem::take(&mut self.extra_actions);
        actions.retain(|&action| match action {
            Action::Send(attempt) => {
                let channel = &self.channels[self.calls[call].channel];
                let frames = &self.frames[call.index() * self.stride..];
                let picked = channel.pipeline.target(frames, attempt).unwrap_or(NONE);
                self.send_attempt(call, attempt, picked, false);
                false
            }
            _ => true,
        });
        self.extra_actions = actions;
    }

    /// A permit that this call has released may admit other calls, which continue at this instant.
    #[cold]
    fn wake_others(&mut self) {
        for action in self.extra_actions.drain(..) {
            if let Action::Wake(other) = action {
                self.urgent_work.woken.push_back(other.into());
                self.urgent = true;
            }
        }
    }

    /// Continues the calls that were waiting for a permit that another one has released.
    pub(crate) fn wake(&mut self) {
        while let Some(call) = self.urgent_work.woken.pop_front() {
            self.decide(call, CallEvent::Wake);
        }
    }
}
