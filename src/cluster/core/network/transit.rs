//! Requests and answers in transit: how long they take, and what happens if they are lost.

use super::location::Location;
use super::{BY_ZONES, Network, PathId, path_by_zones};
use crate::core::caller::state::Site;
use crate::core::handler::task::{Task, TaskState};
use crate::core::{AgendaItem, CallId, Core, Event, NONE, SlotId, TaskId};
use crate::span::SpanFact;
use clock::Duration;
use policy::Outcome;

/// Separates the draws that are made from one key.
pub(in crate::core) mod purpose {
    pub(crate) const REQUEST: u64 = 0x7265_7175_6573_7400;
    pub(crate) const ANSWER: u64 = 0x616e_7377_6572_0000;
    pub(crate) const RESEND: u64 = 0x7265_7365_6e64_0000;
}

impl Task {
    /// Whether the time of its answer was drawn with that of the request, and still holds.
    #[inline(always)]
    pub(in crate::core) fn has_answer_latency(&self, network: &Network) -> bool {
        !self.answer_latency.is_zero() && !self.forwarded && !network.is_disturbed()
    }
}

impl Core {
    /// The handler of a request has ended with `outcome`, or the request was refused: sends the answer, if
    /// there is still a caller.
    pub(in crate::core) fn send_answer(&mut self, root: TaskId, outcome: Outcome) {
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

    /// A request or its answer arrives after this time, or never.
    #[inline(always)]
    pub(in crate::core) fn transmit(
        &mut self,
        root: TaskId,
        time: Option<Duration>,
        arrival: Event,
    ) {
        match (time, arrival) {
            (Some(Duration::ZERO), Event::Deliver(_)) => {
                self.agenda.push(AgendaItem::Deliver(root))
            }
            (Some(Duration::ZERO), _) => self.agenda.push(AgendaItem::Answer(root)),
            (Some(time), _) => {
                self.tasks[root].stamp = self.engine.schedule(self.now + time, arrival)
            }
            (None, _) => self.dropped(root, arrival),
        }
    }

    /// How long a request takes to its instance; `None` if it is lost.
    pub(in crate::core) fn request_time(&self, root: TaskId) -> Option<Duration> {
        let task = &self.tasks[root];
        let key = task.key ^ purpose::REQUEST;
        match self.paths_of(task) {
            Some([request_path, _]) => self.network.latency_on(request_path, key),
            None if self.network.is_disturbed() && self.is_handshake_cut(root) => None,
            None => self.network.latency(
                self.caller_location(task.call),
                self.instances[task.instance].location,
                key,
            ),
        }
    }

    /// How long an answer takes to its caller; `None` if it is lost.
    fn answer_time(&self, root: TaskId) -> Option<Duration> {
        let task = &self.tasks[root];
        if task.has_answer_latency(&self.network) {
            return Some(task.answer_latency);
        }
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
        let site = &self.sites[self.calls[root.call].site];
        self.paths_between(site, self.caller_of(root.call), root.instance)
    }

    /// As [`Self::paths_of`]; `from` is none for a workload, whose paths never depend on zones.
    #[inline(always)]
    pub(in crate::core) fn paths_between(
        &self,
        site: &Site,
        from: SlotId,
        to: SlotId,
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

    /// The location of a call's caller.
    #[inline(always)]
    pub(in crate::core) fn caller_location(&self, call: CallId) -> Location {
        match self.caller_of(call) {
            SlotId::NONE => Location::Client(self.calls[call].origin.workload),
            caller => self.instances[caller].location,
        }
    }

    /// The network has dropped a request or a response between a caller and its instance.
    #[cold]
    pub(in crate::core) fn dropped(&mut self, root: TaskId, arrival: Event) {
        let task = &self.tasks[root];
        let (caller, callee) = (
            self.caller_location(task.call),
            self.instances[task.instance].location,
        );
        match arrival {
            Event::Deliver(_) if self.is_handshake_cut(root) => {
                self.lose_in_transit(root);
                self.keep_connecting(root);
            }
            Event::Deliver(_) => self.dropped_between(caller, callee, root, arrival),
            _ => self.dropped_between(callee, caller, root, arrival),
        }
    }

    /// The same between any two locations: TCP resends the message, or it is lost.
    pub(in crate::core) fn dropped_between(
        &mut self,
        from: Location,
        to: Location,
        root: TaskId,
        arrival: Event,
    ) {
        match self.network.resending(from, to) {
            Some(connection) => {
                self.resend_later(connection, arrival, self.tasks[root].key ^ purpose::RESEND)
            }
            None => self.lose_in_transit(root),
        }
    }

    /// The network loses a message for good.
    pub(crate) fn lose_in_transit(&mut self, root: TaskId) {
        if self.causes.is_some() {
            self.record_loss_cause(root);
        }
        self.lose(root);
    }

    /// The message that a root task stands for is lost. Its caller does not know, and keeps waiting.
    pub(in crate::core) fn lose(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        if task.call == CallId::NONE {
            self.lose_job(root);
            self.release_root(root);
        } else {
            task.state = TaskState::Lost;
        }
    }

    /// Reports the loss of an attempt's message, if it was lost.
    pub(in crate::core) fn trace_loss(&mut self, root: TaskId) {
        if self.tasks[root].state == TaskState::Lost && !self.tasks[root].gave_up {
            self.reporter.span(SpanFact::MessageLost { task: root });
        }
    }
}
