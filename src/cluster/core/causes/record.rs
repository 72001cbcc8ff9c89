//! Records the cause of a failure where it is known: one function for each way to fail.

use super::{CauseTracker, set, set_record};
use crate::cause::{ChainId, Detail, Link, RootCause};
use crate::core::caller::state::Call;
use crate::core::{CallId, Core, SlotId, TaskId};
use clock::Instant;
use policy::{CallEvent, Outcome, TimerId};

impl Core {
    /// A task has failed, or its answer reports a failure, for this chain of causes.
    fn record_chain(&mut self, id: TaskId, find: impl FnOnce(&mut CauseTracker, &Self) -> ChainId) {
        self.with_causes(|tracker, core| {
            let chain = find(tracker, core);
            tracker.set_task_cause(core, id, chain);
        });
    }

    /// As [`Self::record_chain`], for a single cause.
    pub(super) fn record_link(
        &mut self,
        id: TaskId,
        find: impl FnOnce(&CauseTracker, &Self) -> Link,
    ) {
        self.record_chain(id, |tracker, core| tracker.single(find(tracker, core)));
    }

    /// A request meets an instance that is down, or `was_there` when it went down.
    pub(in crate::core) fn record_down_cause(&mut self, root: TaskId, was_there: bool) {
        self.record_chain(root, |tracker, core| {
            let (service, instance) = (core.service_of(root), core.tasks[root].instance);
            let why = match tracker.why_down(core, instance) {
                // The request was meant for its predecessor.
                RootCause::Nothing if !was_there && core.instances[instance].is_mistaken() => {
                    tracker.was_down_by(instance, Instant::ZERO)
                }
                why => why,
            };
            let has_alternative = || {
                let mut others = core.instances_of(service).filter(|id| *id != instance);
                others.any(|id| core.instances[id].has_started() && !core.instances[id].terminating)
            };
            let detail = match core.failover_for(root) {
                _ if was_there => Some(Detail::InFlight),
                None if has_alternative() => Some(Detail::StaleEndpoint),
                failover => failover,
            };
            let link = Link::Down { service, why };
            match why {
                RootCause::Memory => tracker.missing_cause(service, link),
                _ => tracker
                    .chains
                    .push_with(link, detail, tracker.exit_cause(service, why)),
            }
        });
    }

    /// An instance refuses a request: its queue is full, the request has waited too long, or admission control
    /// refuses it.
    pub(in crate::core) fn record_refusal_cause(
        &mut self,
        id: TaskId,
        reason: impl FnOnce(u32, RootCause) -> Link,
    ) {
        self.with_causes(|tracker, core| {
            let instance = core.tasks[id].instance;
            let service = core.instances[instance].service;
            let why = tracker.why_any_down(core, service);
            let work = tracker.sample_worker(core, instance, 0);
            let chain = tracker.chains.push(reason(service, why), work);
            tracker.set_task_cause(core, id, chain);
            let root = core.tasks[id].root;
            tracker.set_task_cause(core, root, chain);
        });
    }

    /// An instance refuses a request, whatever its workers do.
    pub(in crate::core) fn record_limit_cause(&mut self, id: TaskId, limit: Option<Detail>) {
        self.record_chain(id, |tracker, core| {
            let service = core.service_of(id);
            (tracker.chains).push_with(Link::Admission { service }, limit, ChainId::EMPTY)
        });
    }

    /// A request has waited for a connection as long as it may.
    pub(in crate::core) fn record_pool_cause(&mut self, id: TaskId) {
        self.record_chain(id, |tracker, core| {
            tracker.connection_wait_cause(core, id, 0, true)
        });
    }

    /// A service has refused or closed the connection of a task.
    pub(in crate::core) fn record_connection_cause(
        &mut self,
        id: TaskId,
        service: u32,
        why: RootCause,
    ) {
        self.record_link(id, |_, _| Link::Failing { service, why });
    }

    /// A task has waited for its steps as long as it may.
    pub(in crate::core) fn record_wait_cause(&mut self, id: TaskId) {
        self.record_chain(id, |tracker, core| tracker.wait_cause(core, id, 0));
    }

    /// A probe has ended. Of several failures in a row the first is kept, as the others may follow from it.
    pub(in crate::core) fn record_probe_cause(&mut self, root: TaskId, outcome: Outcome) {
        self.with_causes(|tracker, core| {
            let instance = core.tasks[root].instance;
            let none = (ChainId::EMPTY, false);
            let (first, fails) = tracker.probes.get(instance.index()).map_or(none, |it| *it);
            let is_new = !outcome.is_success() && (!fails || first == ChainId::EMPTY);
            let chain = if is_new {
                tracker.task_cause(core, root)
            } else {
                first
            };
            set(
                &mut tracker.probes,
                instance,
                (chain, !outcome.is_success()),
                none,
            );
        });
    }

    /// A handler fails by itself, or because of a fault.
    pub(in crate::core) fn record_failure_cause(&mut self, id: TaskId) {
        if self.causes.is_some() {
            self.record_link(id, |_, core| Link::Failing {
                service: core.service_of(id),
                why: core.or_variable(core.failed_by(id), core.tasks[id].pc),
            });
        }
    }

    /// A write conflicts with an earlier one.
    pub(in crate::core) fn record_conflict_cause(&mut self, id: TaskId) {
        if self.causes.is_some() {
            let service = self.service_of(id);
            self.record_link(id, |_, _| Link::Conflict { service });
        }
    }

    /// A request has no leader to go to.
    pub(in crate::core) fn record_leaderless_cause(&mut self, id: TaskId) {
        self.record_link(id, |tracker, core| {
            let service = core.service_of(id);
            let why = tracker.why_unavailable(core, service);
            Link::Leaderless { service, why }
        });
    }

    /// A branch has failed, so that its parent may fail for the same reason.
    pub(in crate::core) fn record_branch_cause(&mut self, parent: TaskId, branch: TaskId) {
        self.record_chain(parent, |tracker, core| tracker.task_cause(core, branch));
    }

    /// A step has failed that a station did for a task.
    pub(in crate::core) fn record_step_cause(&mut self, id: TaskId) {
        self.record_chain(id, |tracker, core| {
            tracker.station_step_cause(core, id, true, 0)
        });
    }

    /// A caller knows of no instance for an attempt.
    pub(in crate::core) fn record_no_instance_cause(&mut self, call: CallId, root: TaskId) {
        self.record_chain(root, |tracker, core| {
            let (record, edge) = (&core.calls[call], core.edge_of(call));
            let peers = &core.peers[core.channels[record.channel].peers];
            let has_ejected = peers.hosts.ejected() > 0;
            let mut instances = core.instances_of(peers.service);
            if has_ejected && instances.any(|id| core.instances[id].has_started()) {
                let why = tracker.why_any_down(core, peers.service);
                let before = tracker.channel_cause(record.channel);
                return tracker.chains.push(Link::Ejected { edge, why }, before);
            }
            let why = tracker.why_no_instance(core, peers.service);
            let running = core
                .instances_of(peers.service)
                .filter(|id| core.instances[*id].has_started());
            let mut probes = running.filter_map(|id| tracker.probes.get(id.index()));
            // An instance may need several good probes to come back.
            let explains = |(chain, fails): &&(ChainId, bool)| {
                *chain != ChainId::EMPTY && (*fails || why == RootCause::Nothing)
            };
            if let Some(&(failure, _)) = probes.find(explains) {
                return tracker.chains.push(
                    Link::NoInstance {
                        edge,
                        why: RootCause::Nothing,
                    },
                    failure,
                );
            }
            tracker.missing_cause(peers.service, Link::NoInstance { edge, why })
        });
    }

    /// A message between the caller of a root task and its instance is lost.
    pub(in crate::core) fn record_loss_cause(&mut self, root: TaskId) {
        self.with_causes(|tracker, core| {
            let why = core.disturbed_by(root, true);
            let call = core.tasks[root].call;
            if call != CallId::NONE {
                let edge = core.edge_of(call);
                let chain = tracker.single(Link::Lost { edge, why });
                tracker.set_task_cause(core, root, chain);
            }
        });
    }

    /// A fault takes an instance down.
    pub(crate) fn record_crash_cause(&mut self, instance: SlotId, fault: u32) {
        self.with_causes(|tracker, _| set(&mut tracker.crashed_by, instance, Some(fault), None));
    }

    /// The steps with which an instance starts have failed: the fault behind that keeps it down from now on.
    pub(in crate::core) fn record_startup_cause(&mut self, root: TaskId) {
        self.with_causes(|tracker, core| {
            let chain = tracker.task_cause(core, root);
            let links = tracker.chains.links(chain);
            let fault = links.filter_map(|link| match link.why() {
                RootCause::Fault(fault) => Some(fault),
                _ => None,
            });
            if let Some(fault) = fault.last() {
                let instance = core.tasks[root].instance;
                set(&mut tracker.crashed_by, instance, Some(fault), None);
            }
        });
    }

    /// An instance is up again.
    pub(in crate::core) fn record_downtime_cause(&mut self, instance: SlotId) {
        self.with_causes(|tracker, core| {
            let why = tracker.why_down(core, instance);
            let none = (RootCause::Nothing, Instant::ZERO);
            set(&mut tracker.was_down_by, instance, (why, core.now), none);
            set(&mut tracker.crashed_by, instance, None, None);
        });
    }

    /// The answer to an attempt reports a failure, or is degraded.
    pub(in crate::core) fn record_answer_cause(&mut self, root: TaskId, outcome: Outcome) {
        self.with_causes(|tracker, core| {
            let call = core.tasks[root].call;
            let is_degraded = outcome.is_success();
            let recorded = if is_degraded {
                tracker.degraded_cause(core, root)
            } else {
                tracker.task_cause(core, root)
            };
            let chain = tracker.or_unknown(recorded);
            if is_degraded {
                tracker.set_call_cause(core, call, chain)
            } else {
                tracker.attempt_failed(core, call, chain)
            }
        });
    }

    /// The caller of an attempt has timed out.
    pub(in crate::core) fn record_timeout_cause(&mut self, root: TaskId) {
        self.with_causes(|tracker, core| {
            let call = core.tasks[root].call;
            let chain = tracker.wait_cause(core, root, 0);
            tracker.attempt_failed(core, call, chain);
        });
    }

    /// A policy has decided: calls that it has refused, or has given up without an attempt in flight, fail
    /// because of that.
    #[inline(always)]
    pub(in crate::core) fn record_decision_cause(
        &mut self,
        call: CallId,
        event: CallEvent,
        refused_by: Option<TimerId>,
        fails: bool,
    ) {
        let Call {
            channel,
            site,
            key,
            attempts,
            ..
        } = self.calls[call];
        match (refused_by, event) {
            (Some(layer), _)
                if let Some(tracker) = &mut self.causes
                    && let Some((refusal, chain)) = tracker
                        .channels
                        .get(channel.index())
                        .and_then(|it| it.refusal)
                    && refusal == (site, layer, self.channels[channel].reported_breakers.1 > 0) =>
            {
                set_record(&mut tracker.calls, call, key, chain)
            }
            (Some(layer), _) => self.record_layer_cause(call, layer),
            // Attempts in flight are given up afterwards, and record what they were waiting for.
            (None, CallEvent::Timer(timer)) if fails && attempts == TaskId::NONE => {
                match self.channels[channel].pipeline.layer_name(timer) {
                    Some("bulkhead" | "rate_limit") => self.record_layer_cause(call, timer),
                    _ => self.record_backoff_cause(call),
                }
            }
            _ => {}
        }
    }

    /// A layer of a policy has refused a call.
    fn record_layer_cause(&mut self, call: CallId, by: TimerId) {
        self.with_causes(|tracker, core| {
            let Call { channel, site, .. } = core.calls[call];
            let Some(layer) = core.channels[channel].pipeline.layer_name(by) else {
                return;
            };
            let link = Link::Refused {
                edge: core.edge_of(call),
                layer,
            };
            let own = match layer {
                "rate_limit" => Some(ChainId::EMPTY),
                // Unless it is a breaker that has opened, nothing shows that earlier failures are its reason.
                "custom" if core.channels[channel].reported_breakers == (0, 0) => {
                    Some(ChainId::EMPTY)
                }
                "bulkhead" | "concurrency_limit" => Some(tracker.sample_channel(core, channel, 0)),
                _ => None,
            };
            let is_half_open = core.channels[channel].reported_breakers.1 > 0;
            let detail = (is_half_open && layer == "circuit_breaker").then_some(Detail::TrialCalls);
            let rest = own.unwrap_or(tracker.channel_cause(channel));
            let chain = tracker.chains.push_with(link, detail, rest);
            if let (None, Some(record)) = (own, tracker.channels.get_mut(channel.index())) {
                record.refusal = Some(((site, by, is_half_open), chain));
            }
            tracker.set_call_cause(core, call, chain);
        });
    }

    /// A call is given up while no attempt is in flight.
    fn record_backoff_cause(&mut self, call: CallId) {
        self.with_causes(|tracker, core| {
            let chain = tracker.between_attempts(core, call, 0);
            tracker.set_call_cause(core, call, chain);
        });
    }

    /// The second call of a fallback has failed, and the first one fails because of it.
    pub(in crate::core) fn record_fallback_cause(
        &mut self,
        first: CallId,
        second: CallId,
        outcome: Outcome,
    ) {
        self.with_causes(|tracker, core| {
            let chain = tracker.or_unknown(tracker.call_cause(core, second));
            let edge = core.edge_of(second);
            let chain = tracker.chains.push(Link::Failed { edge, outcome }, chain);
            tracker.set_call_cause(core, first, chain);
        });
    }

    /// A call has failed, or got a degraded answer. If a handler made it, its own answer may be of the same kind
    /// because of it; if it is the request of a workload, the cause is reported.
    #[inline(never)]
    pub(in crate::core) fn record_call_cause(&mut self, call: CallId, outcome: Outcome) {
        let mut reported = None;
        self.with_causes(|tracker, core| {
            let chain = tracker.or_unknown(tracker.call_cause(core, call));
            let record = &core.calls[call];
            let edge = core.edge_of(call);
            if record.parent == TaskId::NONE {
                reported = Some((edge, record.started, chain));
                return;
            }
            let chain = tracker.with_revision(core, record.parent, chain);
            let mut chain = tracker.chains.push(Link::Failed { edge, outcome }, chain);
            if core.is_miss(core.tasks[record.parent].pc) {
                let service = core.service_of(record.parent);
                chain = tracker.chains.push(Link::CacheMiss { service }, chain);
            }
            // The handler may go on without the answer.
            tracker.set_degraded_cause(core, record.parent, chain);
            if !outcome.is_success() {
                tracker.set_task_cause(core, record.parent, chain);
            }
        });
        match reported {
            Some((edge, started, chain)) if outcome.is_success() => {
                self.reporter.degraded(edge, started, chain);
            }
            Some((edge, started, chain)) => {
                self.reporter.request_failed(edge, started, outcome, chain)
            }
            None => {}
        }
    }
}
