//! A single attempt of a call: the balancer picks an instance, the request is sent, and the answer comes back,
//! or the caller stops waiting for it.

use crate::core::decision::PolicyEvent;
use crate::core::event::Event;
use crate::core::id::{CallId, InstanceId, TaskId};
use crate::core::network::{BY_ZONES, PathId, path_by_zones};
use crate::core::place::Location;
use crate::core::slab::{NONE, Slab};
use crate::core::state::{CallMode, Instance, SINGLE_INSTANCE, Site, Task, TaskState};
use crate::core::{AgendaItem, Core};
use crate::span::SpanFact;
use clock::Duration;
use engine::{Keyed, Stamp};
use model::Abandoned;
use policy::Outcome;

/// Separates the draws that are made from one key.
pub(super) mod purpose {
    pub(crate) const REQUEST: u64 = 0x7265_7175_6573_7400;
    pub(crate) const ANSWER: u64 = 0x616e_7377_6572_0000;
}

impl Core {
    /// Sends an attempt to the instance that the balancer picks, or that the policy asked for. With `at_once`
    /// the request is delivered directly; this requires that the functions on the stack have nothing left to
    /// do.
    pub(crate) fn send_attempt(&mut self, call: CallId, attempt: u8, picked: u32, at_once: bool) {
        let record = &mut self.calls[call];
        let site = &self.sites[record.site];
        // The first attempt uses the key of the call, which saves a hash on the critical path of every hop.
        let key = match attempt {
            0 => record.key,
            again => Keyed::child(record.key, u64::from(again)),
        };
        let picked = match record.peers {
            SINGLE_INSTANCE => 0,
            peers => {
                let peers = &mut self.peers[peers];
                let picked = match picked {
                    NONE if site.needs_leader
                        && peers.leader != NONE
                        && record.attempts == TaskId::NONE =>
                    {
                        peers.leader
                    }
                    NONE if record.attempts != TaskId::NONE => {
                        // Not an instance with another attempt of this call in flight.
                        let attempted = &mut self.attempted;
                        list_attempted(attempted, record.attempts, &self.tasks, &self.instances);
                        peers.pick_other(self.now, attempted, key, record.origin)
                    }
                    NONE => peers.pick(self.now, key, record.origin),
                    picked => picked,
                };
                if picked < peers.instances {
                    peers.sent(self.now, picked);
                    picked
                } else {
                    NONE
                }
            }
        };
        let started = record.started;
        let slot = self.tasks.take(Task::blank);
        let others = std::mem::replace(&mut record.attempts, slot);
        if others != TaskId::NONE {
            self.tasks[others].prev = slot;
        }
        let task = &mut self.tasks[slot];
        let first = u32::from(site.first_instance);
        task.init(key, first.wrapping_add(picked).into(), site.entry);
        task.call = call;
        task.state = TaskState::RequestInTransit;
        task.root = slot;
        task.sent = self.now;
        task.attempt = attempt;
        task.origin = record.origin;
        task.next = others;
        if self.reporter.details {
            let to = (picked != NONE).then(|| self.instances[task.instance].at());
            let fact = SpanFact::Sent {
                task: slot,
                call,
                attempt,
                to,
            };
            self.reporter.span(fact);
        }
        if picked == NONE {
            self.find_no_instance(call, slot);
            return;
        }
        self.reporter.attempt_sent(site.edge as usize, started);
        if self.down != 0 {
            self.count_if_down(slot);
        }
        if self.network.is_instant() {
            if at_once && self.may_recurse() {
                self.depth += 1;
                self.deliver(slot);
                self.depth -= 1;
            } else {
                self.agenda.push(AgendaItem::Deliver(slot));
            }
        } else {
            self.transmit(slot, self.request_time(slot), Event::Deliver(slot));
            if self.reporter.details {
                self.trace_loss(slot);
            }
        }
    }

    /// The caller knows of no instance: the attempt fails at once.
    #[cold]
    fn find_no_instance(&mut self, call: CallId, slot: TaskId) {
        let task = &mut self.tasks[slot];
        task.instance = InstanceId::NONE;
        task.state = TaskState::AnswerInTransit;
        task.outcome = Outcome::Unavailable;
        self.agenda.push(AgendaItem::Answer(slot));
        if self.causes.is_some() {
            self.record_no_instance_cause(call, slot);
        }
    }

    /// Reports it if an attempt is sent to an instance that is down, as its caller does not know that.
    fn count_if_down(&mut self, slot: TaskId) {
        let task = &self.tasks[slot];
        if !self.instances[task.instance].is_up() {
            let site = self.calls[task.call].site;
            self.reporter.sent_to_dead(self.sites[site].edge as usize);
        }
    }

    /// Reports the loss of an attempt's message, if it was lost.
    pub(crate) fn trace_loss(&mut self, root: TaskId) {
        if self.tasks[root].state == TaskState::Lost {
            self.reporter.span(SpanFact::Vanished { task: root });
        }
    }

    /// How long a request takes to its instance; `None` if it is lost.
    pub(super) fn request_time(&self, root: TaskId) -> Option<Duration> {
        let task = &self.tasks[root];
        let key = task.key ^ purpose::REQUEST;
        match self.paths_of(task) {
            Some([request_path, _]) => self.network.latency_on(request_path, key),
            None => self.network.latency(
                self.caller_location(task.call),
                self.instances[task.instance].location,
                key,
            ),
        }
    }

    /// The same for its answer.
    fn answer_time(&self, root: TaskId) -> Option<Duration> {
        let task = &self.tasks[root];
        let key = task.key ^ purpose::ANSWER;
        match self.paths_of(task) {
            Some([_, answer_path]) => self.network.latency_on(answer_path, key),
            None => self.network.latency(
                self.instances[task.instance].location,
                self.caller_location(task.call),
                key,
            ),
        }
    }

    /// The paths of a request and of its answer, if they are known without a search, and not disturbed.
    #[inline(always)]
    fn paths_of(&self, root: &Task) -> Option<[PathId; 2]> {
        let call = &self.calls[root.call];
        let from = match call.parent {
            TaskId::NONE => InstanceId::NONE,
            parent => self.tasks[parent].instance,
        };
        self.paths_between(&self.sites[call.site], from, root.instance)
    }

    /// The same from an instance, or from none for a workload, whose paths never depend on zones.
    #[inline(always)]
    pub(super) fn paths_between(
        &self,
        site: &Site,
        from: InstanceId,
        to: InstanceId,
    ) -> Option<[PathId; 2]> {
        let Site {
            request_path,
            answer_path,
            ..
        } = *site;
        if request_path == NONE || answer_path == NONE || self.network.is_disturbed() {
            return None;
        }
        if request_path != BY_ZONES && answer_path != BY_ZONES {
            return Some([request_path, answer_path]);
        }
        let by_zones = path_by_zones(self.instances[from].location, self.instances[to].location);
        let known = |path| if path == BY_ZONES { by_zones } else { path };
        Some([known(request_path), known(answer_path)])
    }

    /// A request or its answer arrives after this time, or never.
    pub(super) fn transmit(&mut self, root: TaskId, time: Option<Duration>, arrival: Event) {
        match (time, arrival) {
            (Some(Duration::ZERO), Event::Deliver(_)) => {
                self.agenda.push(AgendaItem::Deliver(root))
            }
            (Some(Duration::ZERO), _) => self.agenda.push(AgendaItem::Answer(root)),
            (Some(time), _) => {
                self.tasks[root].stamp = self.engine.schedule(self.now + time, arrival)
            }
            (None, _) => self.lose_in_transit(root),
        }
    }

    /// The network loses a message.
    pub(crate) fn lose_in_transit(&mut self, root: TaskId) {
        if self.causes.is_some() {
            self.record_loss_cause(root);
        }
        self.lose(root);
    }

    /// The location of a call's caller.
    #[inline(always)]
    pub(crate) fn caller_location(&self, call: CallId) -> Location {
        let record = &self.calls[call];
        match record.parent {
            TaskId::NONE => Location::Client(record.site.into()),
            parent => self.instances[self.tasks[parent].instance].location,
        }
    }

    /// The handler of a request has ended with `outcome`, or the request was refused: sends the answer, if
    /// there is still a caller.
    pub(crate) fn send_answer(&mut self, root: TaskId, outcome: Outcome) {
        let task = &mut self.tasks[root];
        if task.call == CallId::NONE {
            if task.is_job {
                self.job_served(root, outcome);
            }
            self.release_root(root);
            return;
        }
        task.state = TaskState::AnswerInTransit;
        task.outcome = outcome;
        if self.network.is_instant() {
            self.agenda.push(AgendaItem::Answer(root));
            return;
        }
        self.transmit(root, self.answer_time(root), Event::Answer(root));
    }

    /// The message that a root task stands for is lost. Its caller does not know, and keeps waiting.
    pub(crate) fn lose(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        if task.call == CallId::NONE {
            self.lose_job(root);
            self.release_root(root);
        } else {
            task.state = TaskState::Lost;
        }
    }

    /// An answer reaches its caller.
    #[inline(never)]
    pub(crate) fn receive(&mut self, root: TaskId) {
        let Task {
            call,
            stamp,
            outcome,
            ..
        } = self.tasks[root];
        if call == CallId::NONE {
            self.release_root(root);
            return;
        }
        if self.paused != 0 && self.defer_for_caller(call, Event::Answer(root), stamp) {
            return;
        }
        self.attempt_answered(root, outcome);
    }

    /// The caller of an attempt, which still waits for it, gets its outcome.
    pub(crate) fn attempt_answered(&mut self, root: TaskId, outcome: Outcome) {
        if self.reporter.details {
            let task = root;
            self.reporter.span(SpanFact::Heard { task, outcome });
        }
        if outcome != Outcome::Success && self.causes.is_some() {
            self.record_answer_cause(root, outcome);
        }
        let attempt = self.tasks[root].attempt;
        let call = self.detach(root, outcome, true);
        self.release_root(root);
        match self.calls[call].mode {
            CallMode::NoPolicy => {}
            CallMode::TimeoutOnly(_) => self.timers[call.index() * self.stride] = Stamp::NONE,
            CallMode::Pipeline => {
                if outcome == Outcome::Rejected {
                    self.pushback = self.pushback_of(root);
                }
                return self.decide(call, PolicyEvent::Ended(attempt, outcome));
            }
        }
        self.end_call(call, outcome);
    }

    /// An attempt has ended for its caller: the balancer is informed, and the call drops the attempt. With
    /// `judged`, its end counts for or against the instance; otherwise the caller had other reasons to end it.
    /// Returns the call.
    #[inline(always)]
    fn detach(&mut self, root: TaskId, outcome: Outcome, is_conclusive: bool) -> CallId {
        let task = &mut self.tasks[root];
        let (next, prev) = (task.next, task.prev);
        let id = std::mem::replace(&mut task.call, CallId::NONE);
        let call = &mut self.calls[id];
        let is_balanced = call.peers != SINGLE_INSTANCE && task.instance != InstanceId::NONE;
        let is_tracked = is_balanced && self.peers[call.peers].tracks_attempts;
        if prev == TaskId::NONE {
            call.attempts = next;
        } else {
            self.tasks[prev].next = next;
        }
        if next != TaskId::NONE {
            self.tasks[next].prev = prev;
        }
        if is_tracked {
            self.report_to_peers(id, root, outcome, is_conclusive);
        }
        id
    }

    /// The end of an attempt, for those who choose an instance for the next one.
    pub(super) fn report_to_peers(
        &mut self,
        id: CallId,
        root: TaskId,
        outcome: Outcome,
        is_conclusive: bool,
    ) {
        let (call, task) = (&self.calls[id], &self.tasks[root]);
        let mut local = self.instances[task.instance].local;
        let peers = &mut self.peers[call.peers];
        if self.sites[call.site].needs_leader {
            let answered = local;
            if task.forwarded {
                local = self.instances[self.forwarded[root.index()].asked].local;
            }
            if is_conclusive {
                peers.update_leader(local, answered, outcome);
            }
        }
        let attempted = self.now.since(task.sent);
        peers.balancer.ended(self.now, local, attempted, outcome);
        if peers.tracks_outcomes {
            peers.ended(&mut self.reporter, local, outcome, is_conclusive);
        }
    }

    /// The caller no longer waits for an attempt.
    pub(crate) fn give_up(&mut self, call: CallId, attempt: u8, why: GiveUpReason) {
        let tasks = &self.tasks;
        let is_it = |root: &TaskId| tasks[*root].attempt == attempt;
        let Some(root) = tasks.list(self.calls[call].attempts).find(is_it) else {
            debug_assert!(false, "a policy cancels attempts that are out");
            return;
        };
        if self.reporter.details {
            let (task, too_slow) = (root, why == GiveUpReason::TooSlow);
            self.reporter.span(SpanFact::GivenUp { task, too_slow });
        }
        if why == GiveUpReason::TooSlow && self.causes.is_some() {
            self.record_timeout_cause(root);
        }
        self.detach(root, Outcome::Timeout, why == GiveUpReason::TooSlow);
        let task = &mut self.tasks[root];
        task.gave_up = self.now;
        match task.state {
            // When the message arrives, no caller waits for it.
            TaskState::RequestInTransit | TaskState::AnswerInTransit => {}
            TaskState::Lost => self.release_root(root),
            _ => {
                let instance = &self.instances[task.instance];
                self.reporter.abandoned(instance.service as usize);
                let cancels = instance.abandoned == Abandoned::Cancel;
                if instance.sharing.is_some() {
                    self.abandon_shared_work(root);
                }
                if cancels {
                    self.stop_request(root);
                }
            }
        }
    }
}

/// Why a caller no longer waits for an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum GiveUpReason {
    /// It took too long, which counts against the instance.
    TooSlow,
    /// Another attempt has won, or the caller is gone.
    Unwanted,
}

/// Lists the instances with attempts in flight, by their numbers within the service.
#[cold]
pub(crate) fn list_attempted(
    attempted: &mut Vec<u32>,
    attempts: TaskId,
    tasks: &Slab<TaskId, Task>,
    instances: &[Instance],
) {
    let sent_to = |root: TaskId| instances.get(tasks[root].instance.index());
    attempted.clear();
    attempted.extend(tasks.list(attempts).filter_map(sent_to).map(|i| i.local));
}
