//! The attempts of a station's calls at their instance. The station decides whether the handler runs, and when a
//! success is answered; all else happens to them as to any request.
//!
//! Only instances that are `is_tracked` look for such attempts.

use super::calls::{CallEvent, TaskRef};
use crate::core::handler::task::TaskState;
use crate::core::{CallId, Core, OrderId, SlotId, TaskId, Writes};
use crate::transactions::events::Job;
use policy::Outcome;
use std::collections::VecDeque;

/// What the core stores about the calls of stations.
#[derive(Debug, Default)]
pub(crate) struct StationCalls {
    /// By slot. The key tells whether an entry belongs to the slot's current owner, so that nothing has to be cleared.
    tasks: Vec<Option<StationTask>>,
    /// What the station has not been told yet.
    pub(super) events: VecDeque<(Job, TaskRef, CallEvent)>,
}

/// The task that waits for a station's call, or an attempt of that call.
#[derive(Clone, Copy, Debug)]
pub(in crate::core) struct StationTask {
    pub(super) key: u64,
    pub(super) job: Job,
    pub(in crate::core) writes: Writes,
    pub(in crate::core) progress: Progress,
    /// That of the call, or of the attempt's handler.
    pub(super) outcome: Outcome,
    /// The attempt whose result it waits for.
    pub(in crate::core) behind: Option<TaskRef>,
    /// Its `accept_delayed`, while it waits for the station.
    was_delayed: bool,
}

/// How far an attempt has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::core) enum Progress {
    /// It is no attempt, but waits for the call.
    Calling,
    Sent,
    /// It waits for the station.
    Arrived,
    /// The station lets its handler run, but the instance is paused.
    Cleared,
    Working,
    /// Its handler has succeeded, and it waits for the station.
    Served,
    /// It was answered or stopped.
    Over,
    /// It was lost with its instance.
    Crashed,
}

impl StationTask {
    pub(super) fn new(key: u64, job: Job, writes: Writes) -> Self {
        Self {
            key,
            job,
            writes,
            progress: Progress::Calling,
            outcome: Outcome::Success,
            behind: None,
            was_delayed: false,
        }
    }

    /// Whether it is an attempt that waits for the station.
    pub(in crate::core) fn is_held(&self) -> bool {
        use Progress::{Arrived, Cleared, Served};
        matches!(self.progress, Arrived | Cleared | Served)
    }

    /// An attempt of its call.
    pub(super) fn attempt(&self, key: u64) -> Self {
        Self {
            progress: Progress::Sent,
            ..Self::new(key, self.job, self.writes)
        }
    }
}

impl Core {
    pub(super) fn track(&mut self, id: TaskId, task: StationTask) {
        let all = &mut self.station_calls.tasks;
        all.resize(all.len().max(id.index() + 1), None);
        all[id.index()] = Some(task);
    }

    /// `None` for a task that has nothing to do with a station's call.
    #[inline]
    pub(in crate::core) fn station_task(&self, id: TaskId) -> Option<&StationTask> {
        let known = self.station_calls.tasks.get(id.index())?.as_ref()?;
        (known.key == self.tasks[id].key).then_some(known)
    }

    pub(in crate::core) fn station_task_mut(&mut self, id: TaskId) -> &mut StationTask {
        let known = self.station_calls.tasks[id.index()].as_mut();
        known.expect("the task belongs to a station's call")
    }

    #[inline]
    pub(in crate::core) fn progress(&self, root: TaskId) -> Option<Progress> {
        self.station_task(root).map(|known| known.progress)
    }

    pub(in crate::core) fn is_at(&self, attempt: TaskRef, progress: Progress) -> bool {
        self.tasks[attempt.id].key == attempt.key && self.progress(attempt.id) == Some(progress)
    }

    /// Holds a request that an instance accepts, if it is an attempt of a station. Returns whether it did.
    pub(in crate::core) fn hold_attempt(&mut self, root: TaskId) -> bool {
        if self.progress(root) != Some(Progress::Sent) {
            return false;
        }
        let was_delayed = std::mem::take(&mut self.tasks[root].accept_delayed);
        let known = self.station_task_mut(root);
        (known.progress, known.was_delayed) = (Progress::Arrived, was_delayed);
        self.wait_for_station(root);
        self.tell_station(root, CallEvent::Arrived(self.tasks[root].instance));
        true
    }

    /// An attempt that has arrived waits for the result of another one.
    pub(crate) fn queue_attempt_behind(&mut self, attempt: TaskRef, other: TaskRef) {
        if self.is_at(attempt, Progress::Arrived) {
            self.station_task_mut(attempt.id).behind = Some(other);
        }
    }

    /// Runs the handler of an attempt that has arrived, with its writes for this order.
    pub(crate) fn serve_attempt(&mut self, attempt: TaskRef, order: OrderId) {
        if self.is_at(attempt, Progress::Arrived) {
            self.tasks[attempt.id].origin.order = order;
            self.station_task_mut(attempt.id).progress = Progress::Cleared;
            self.serve_cleared(attempt.id);
        }
    }

    fn serve_cleared(&mut self, root: TaskId) {
        let task = &self.tasks[root];
        let instance = &self.instances[task.instance];
        if instance.pauses > 0 {
            return;
        }
        if self.is_unwanted(root) {
            return self.stop_request(root);
        }
        let (blocking, known) = (instance.blocking, self.station_task_mut(root));
        known.progress = Progress::Working;
        let was_delayed = known.was_delayed;
        self.tasks[root].accept_delayed = was_delayed;
        let is_write = self.is_write(root);
        self.begin_serving(root, was_delayed, (blocking, true, is_write));
    }

    /// An instance resumes after a pause.
    pub(in crate::core) fn resume_attempts(&mut self, instance: SlotId) {
        for root in (0..self.station_calls.tasks.len() as u32).map(TaskId::from) {
            if self.tasks[root].instance == instance
                && self.progress(root) == Some(Progress::Cleared)
            {
                self.serve_cleared(root);
            }
        }
    }

    /// Holds the answer to a request, if it is the success of a station's attempt. Returns whether it did.
    pub(in crate::core) fn hold_answer(&mut self, root: TaskId, outcome: Outcome) -> bool {
        if !outcome.is_success() || self.progress(root) != Some(Progress::Working) {
            return false;
        }
        let known = self.station_task_mut(root);
        (known.progress, known.outcome) = (Progress::Over, outcome);
        self.release_permit(root, Some(outcome));
        self.station_task_mut(root).progress = Progress::Served;
        self.wait_for_station(root);
        self.tell_station(root, CallEvent::Served);
        self.release_idle_worker(root);
        true
    }

    /// Answers an attempt that waits for the station. Returns whether its caller still waits for that.
    pub(crate) fn answer_attempt(&mut self, attempt: TaskRef, outcome: Outcome) -> bool {
        let root = attempt.id;
        if !self.is_at(attempt, Progress::Arrived) && !self.is_at(attempt, Progress::Served) {
            return false;
        }
        let known = self.station_task_mut(root);
        known.progress = Progress::Over;
        let outcome = if outcome.is_success() {
            known.outcome
        } else {
            self.record_station_refusal_cause(root, outcome);
            outcome
        };
        self.release_idle_worker(root);
        let is_awaited = self.is_awaited(attempt);
        self.send_answer(root, outcome);
        if self.reporter.details {
            self.trace_loss(root);
        }
        is_awaited
    }

    /// Whether an attempt is on its way to the station.
    pub(crate) fn is_under_way(&self, attempt: TaskRef) -> bool {
        use TaskState::{RequestInTransit, Unaccepted};
        matches!(self.tasks[attempt.id].state, RequestInTransit | Unaccepted)
            && self.is_at(attempt, Progress::Sent)
    }

    /// Whether an attempt waits for the station to serve it.
    pub(crate) fn has_arrived(&self, attempt: TaskRef) -> bool {
        self.is_at(attempt, Progress::Arrived)
    }

    /// Whether the caller of an attempt has not given it up.
    pub(crate) fn is_awaited(&self, attempt: TaskRef) -> bool {
        let task = &self.tasks[attempt.id];
        task.key == attempt.key && task.call != CallId::NONE
    }

    /// A request leaves its instance. The station learns of it, if that is an attempt which it has not answered.
    pub(in crate::core) fn attempt_leaves(&mut self, root: TaskId) {
        use Progress::{Arrived, Cleared, Crashed, Over, Served, Working};
        if let Some(Arrived | Cleared | Working | Served) = self.progress(root) {
            let task = &self.tasks[root];
            let is_up = self.instances[task.instance].is_up();
            let is_answered = is_up && task.call != CallId::NONE;
            self.station_task_mut(root).progress = if is_up { Over } else { Crashed };
            self.tell_station(root, CallEvent::Left { is_answered });
        }
    }
}
