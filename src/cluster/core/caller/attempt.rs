//! A single attempt of a call: the balancer picks an instance, the request is sent, and the answer comes back,
//! or the caller stops waiting for it.

use super::from_zero::take_slot;
use super::state::{CallMode, PINNED, SINGLE_INSTANCE};
use crate::core::handler::task::{Task, TaskState};
use crate::core::instance::Instance;
use crate::core::{
    Address, AgendaItem, CallId, Core, Event, NONE, Notice, Signal, Slab, SlotId, TaskId,
};
use crate::span::SpanFact;
use engine::{Keyed, Stamp};
use policy::custom::balancer::Attempt;
use policy::{CallEvent, Outcome};

impl Core {
    /// Sends an attempt to the instance that the balancer picks, or that the policy asked for. With `at_once`
    /// the request is delivered directly; this requires that the functions on the stack have nothing left to
    /// do.
    pub(in crate::core) fn send_attempt(
        &mut self,
        call: CallId,
        attempt: u8,
        picked: u32,
        at_once: bool,
    ) {
        let record = &mut self.calls[call];
        let site = &self.sites[record.site];
        // The first attempt uses the key of the call, which saves a hash on the critical path of every hop.
        let key = match attempt {
            0 => record.key,
            again => Keyed::child(record.key, u64::from(again)),
        };
        let mut is_ping_due = false;
        let picked = match record.peers {
            SINGLE_INSTANCE => 0,
            peers => {
                let peers = &mut self.peers[peers];
                let mut picked = match picked {
                    _ if site.instance != NONE => match site.instance {
                        PINNED => record.pinned.into(),
                        nth => nth_current(&self.instances, site.first_instance, nth),
                    },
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
                        peers.pick_other(self.now, attempted, key, record.origin, &self.instances)
                    }
                    NONE => peers.pick(self.now, key, record.origin, &self.instances),
                    picked => picked,
                };
                if peers.needs_slots {
                    let service = &mut self.services[peers.service as usize];
                    picked = if service.awaiting.is_empty() {
                        take_slot(&mut service.free_slots, picked, |full| {
                            peers.pick_other(self.now, full, key, record.origin, &self.instances)
                        })
                    } else {
                        NONE
                    };
                }
                if picked < peers.instances {
                    is_ping_due = peers.sent(self.now, picked);
                    picked
                } else {
                    NONE
                }
            }
        };
        let (started, is_detached) = (record.started, record.mode == CallMode::Detached);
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
        task.gave_up = is_detached;
        task.next = others;
        if self.reporter.details {
            let to = (picked != NONE).then(|| self.instances[task.instance].at());
            let fact = SpanFact::Sent {
                task: slot,
                call: if is_detached { CallId::NONE } else { call },
                attempt,
                to,
            };
            self.reporter.span(fact);
        }
        let edge = site.edge as usize;
        if site.is_of_station {
            self.station_attempt_sent(slot, picked);
        }
        if self.deadlines.are_used {
            self.set_deadline(slot, self.call_deadline(call));
            let entry = self.sites[self.calls[call].site].entry;
            let context = (self.tasks[slot].key, self.contexts.of_call(call), entry);
            self.contexts.set_request(slot, context);
            self.set_first_key(slot, self.first_key_of_call(call));
        }
        if picked == NONE {
            self.find_no_instance(call, slot);
            return;
        }
        self.reporter.attempt_sent(edge, started);
        if is_ping_due {
            let peers = self.calls[call].peers;
            self.notify(Notice::PingDue {
                peers,
                host: picked,
            });
        }
        if self.proxy_connections.are_used {
            self.take_connection(call, slot);
        }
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

    /// The caller knows of no instance with room: the attempt fails at once, unless it may wait for one.
    #[cold]
    pub(super) fn find_no_instance(&mut self, call: CallId, slot: TaskId) {
        if self.may_await_instance(call) {
            self.await_instance(call, slot);
            return;
        }
        let task = &mut self.tasks[slot];
        task.instance = SlotId::NONE;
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
            self.report_sent_to_dead(slot);
        }
    }

    /// An attempt counts once, however often it is retransmitted or forwarded.
    /// The attempts of a call that began in the warm-up do not count after it either.
    pub(in crate::core) fn report_sent_to_dead(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        if task.call == CallId::NONE {
            return;
        }
        let is_new = !std::mem::replace(&mut task.sent_to_dead, true);
        let (call, counters) = (&self.calls[task.call], &self.reporter.counters);
        if is_new && counters.phase(call.started) == counters.phase(self.now) {
            let edge = self.sites[call.site].edge;
            self.reporter.sent_to_dead(edge as usize);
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
    pub(in crate::core) fn attempt_answered(&mut self, root: TaskId, outcome: Outcome) {
        if self.reporter.details && !self.tasks[root].gave_up {
            let task = root;
            self.reporter
                .span(SpanFact::AnswerReceived { task, outcome });
        }
        if outcome != Outcome::Success {
            if self.causes.is_some() {
                self.record_answer_cause(root, outcome);
            }
            if outcome == Outcome::Unavailable && self.pools.follows_connections {
                self.break_pooled_connection(self.tasks[root].call);
            }
        }
        self.detect(root, outcome);
        let attempt = self.tasks[root].attempt;
        let call = self.drop_attempt(root, outcome, true);
        self.release_root(root);
        self.continue_call(call, root, attempt, outcome);
    }

    /// A call goes on after it has dropped an attempt that was answered.
    #[inline(always)]
    pub(in crate::core) fn continue_call(
        &mut self,
        call: CallId,
        root: TaskId,
        attempt: u8,
        outcome: Outcome,
    ) {
        match self.calls[call].mode {
            CallMode::NoPolicy => {}
            CallMode::TimeoutOnly(_) => self.timers[call.index() * self.stride] = Stamp::NONE,
            CallMode::Pipeline | CallMode::Detached => {
                if outcome == Outcome::Rejected {
                    self.pushback = self.pushback_of(root);
                }
                if outcome == Outcome::Unavailable {
                    self.classify_unavailable(root);
                } else {
                    self.keep_connection(call, root);
                }
                return self.decide(call, CallEvent::Ended(attempt, outcome));
            }
        }
        self.end_call(call, outcome);
    }

    /// An attempt has ended for its caller: the balancer is informed, and the call drops the attempt. With
    /// `is_conclusive`, its end counts for or against the instance; otherwise the caller had other reasons to end it.
    /// Returns the call.
    #[inline(always)]
    fn drop_attempt(&mut self, root: TaskId, outcome: Outcome, is_conclusive: bool) -> CallId {
        let id = self.unlink(root);
        let peers = self.calls[id].peers;
        let is_balanced = peers != SINGLE_INSTANCE && self.tasks[root].instance != SlotId::NONE;
        if is_balanced && self.peers[peers].tracks_attempts {
            self.report_to_peers(id, root, outcome, is_conclusive);
        }
        id
    }

    /// Takes an attempt out of the list of its call, and returns that.
    #[inline(always)]
    pub(super) fn unlink(&mut self, root: TaskId) -> CallId {
        let task = &mut self.tasks[root];
        let (next, prev) = (task.next, task.prev);
        let id = std::mem::replace(&mut task.call, CallId::NONE);
        if prev == TaskId::NONE {
            self.calls[id].attempts = next;
        } else {
            self.tasks[prev].next = next;
        }
        if next != TaskId::NONE {
            self.tasks[next].prev = prev;
        }
        id
    }

    /// Makes an attempt the newest of a call.
    pub(super) fn link(&mut self, root: TaskId, call: CallId) {
        let others = std::mem::replace(&mut self.calls[call].attempts, root);
        if others != TaskId::NONE {
            self.tasks[others].prev = root;
        }
        let task = &mut self.tasks[root];
        (task.call, task.next, task.prev) = (call, others, TaskId::NONE);
    }

    /// The end of an attempt, for balancers that choose an instance for the next one.
    pub(in crate::core) fn report_to_peers(
        &mut self,
        id: CallId,
        root: TaskId,
        outcome: Outcome,
        is_conclusive: bool,
    ) {
        let (call, task) = (&self.calls[id], &self.tasks[root]);
        let answered = self.instances[task.instance].local;
        // A new version may forward what the caller's own did not.
        let local = if task.forwarded {
            self.instances[self.forwarded[root.index()].asked].local
        } else {
            answered
        };
        let peers = &mut self.peers[call.peers];
        if is_conclusive && self.sites[call.site].needs_leader {
            peers.update_leader(local, answered, outcome);
        }
        let attempted = self.now.since(task.sent);
        peers.balancer.ended(self.now, local, attempted, outcome);
        if peers.tracks_outcomes {
            if peers.counts_attempts() {
                let attempt = Attempt::new(self.now, attempted, is_conclusive.then_some(outcome));
                peers.count_end(local, attempt, &self.instances[task.instance]);
            }
            peers.ended(&mut self.reporter, local, outcome, is_conclusive);
        }
        if peers.needs_slots {
            let service = peers.service;
            self.free_slot(service, local);
        }
    }

    /// The caller no longer waits for an attempt.
    pub(super) fn give_up(&mut self, call: CallId, attempt: u8, why: GiveUpReason) {
        let tasks = &self.tasks;
        let is_it = |root: &TaskId| tasks[*root].attempt == attempt;
        let Some(root) = tasks.list(self.calls[call].attempts).find(is_it) else {
            debug_assert!(false, "a policy cancels attempts that are out");
            return;
        };
        self.stop_waiting(root, why);
        self.drop_attempt(root, Outcome::Timeout, why == GiveUpReason::TooSlow);
        let task = &self.tasks[root];
        match task.state {
            // When the message arrives, no caller waits for it.
            TaskState::AnswerInTransit => {}
            TaskState::Lost => self.release_root(root),
            _ if task.instance == SlotId::NONE => {}
            _ if self.deadlines.are_used || self.instances[task.instance].may_drop => {
                self.cancel(call, root)
            }
            _ => {}
        }
    }

    /// Tells the instance of an attempt that its caller has given up.
    fn cancel(&mut self, call: CallId, root: TaskId) {
        let (request, to) = (self.task_ref(root), self.tasks[root].instance);
        // The instance's own timer is due, too, and must come before a retry.
        if self.is_overdue(root) && self.is_in_progress(root) && self.instances[to].pauses == 0 {
            return self.stop_request(root);
        }
        if self.instances[to].may_drop {
            // The task that made the call may be gone.
            let from = self.peers[self.channels[self.calls[call].channel].peers].address;
            self.signal(
                from,
                Address::Instance(to),
                request.key,
                Signal::Cancel(request),
            );
        }
    }

    /// The response to an attempt is of no use from now on, whether or not the callee learns that.
    #[inline(always)]
    pub(super) fn stop_waiting(&mut self, root: TaskId, why: GiveUpReason) {
        if self.tasks[root].gave_up {
            return;
        }
        if self.reporter.details {
            let (task, too_slow) = (root, why == GiveUpReason::TooSlow);
            self.reporter.span(SpanFact::GivenUp { task, too_slow });
        }
        if why == GiveUpReason::TooSlow {
            self.detect(root, Outcome::Timeout);
            if self.causes.is_some() {
                self.record_timeout_cause(root);
            }
            if self.pools.follows_connections {
                self.break_pooled_connection(self.tasks[root].call);
            }
        }
        let task = &mut self.tasks[root];
        task.gave_up = true;
        if !matches!(
            task.state,
            TaskState::RequestInTransit | TaskState::AnswerInTransit | TaskState::Lost
        ) {
            let service = self.instances[task.instance].service;
            self.reporter.abandoned(service as usize);
            self.waste_work(root);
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

/// The number within its service of the n-th instance from `first` on that is not on standby.
#[cold]
fn nth_current(instances: &[Instance], first: SlotId, n: u32) -> u32 {
    let all = &instances[first.index()..];
    let own = all.iter().take_while(|it| it.service == all[0].service);
    own.filter(|it| it.is_current)
        .nth(n as usize)
        .map_or(NONE, |it| it.local)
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
