//! Jobs: handlers that run for a station rather than for a caller (the consumer of a message, a probe, a
//! reservation that expires). A job queues for a worker, computes and fails like any request. The station that started
//! it learns of its end at the same instant, without the network.

use crate::core::handler::task::{Task, TaskState};
use crate::core::id::JobId;
use crate::core::{AgendaItem, CallId, Core, Notice, Origin, SlotId, TaskId, TaskRef};
use crate::events::Job;
use crate::span::JobTrigger;
use policy::Outcome;
use protocol::transaction::Txn;

/// A job that a station starts.
#[derive(Debug)]
pub(crate) struct NewJob {
    pub(crate) job: Job,
    pub(crate) instance: SlotId,
    /// The first operation of the handler.
    pub(crate) entry: u32,
    /// The key from which everything is drawn that belongs to it.
    pub(crate) key: u64,
    pub(crate) origin: Origin,
    pub(crate) cause: JobTrigger,
    pub(crate) writes: Writes,
}

/// What happens to the writes that a handler makes itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Writes {
    /// They are final.
    Final,
    /// They belong to the local transaction of a participant.
    Local(Txn),
    /// The same in an XA branch, which also keeps its connections until the transaction is decided.
    Branch(Txn),
    /// Its local transaction has rolled back, but branches of the handler still run.
    RolledBack,
}

impl Writes {
    /// The transaction for which the handler runs.
    pub(in crate::core) fn txn(self) -> Option<Txn> {
        match self {
            Self::Final | Self::RolledBack => None,
            Self::Local(txn) | Self::Branch(txn) => Some(txn),
        }
    }
}

/// A job in progress, or one that has ended without the station knowing yet.
#[derive(Debug)]
pub(crate) struct RunningJob {
    job: Job,
    cause: JobTrigger,
    writes: Writes,
    outcome: Outcome,
}

impl Core {
    /// Starts a job. A crash of its instance ends it without an outcome.
    pub(crate) fn run_job(&mut self, new: NewJob) -> TaskRef {
        let running = self.jobs.insert(RunningJob {
            job: new.job,
            cause: new.cause,
            writes: new.writes,
            outcome: Outcome::Success,
        });
        let slot = self.tasks.take(Task::blank);
        let task = &mut self.tasks[slot];
        task.init(new.key, new.instance, new.entry);
        task.call = CallId::NONE;
        task.state = TaskState::RequestInTransit;
        task.root = slot;
        task.sent = self.now;
        task.attempt = 0;
        task.origin = new.origin;
        task.set_job(running);
        self.agenda.push(AgendaItem::Deliver(slot));
        self.task_ref(slot)
    }

    /// The jobs in progress, each with its root task.
    pub(crate) fn running_jobs(&self) -> impl Iterator<Item = (TaskId, Job)> {
        let is_live =
            |id: &TaskId| !matches!(self.tasks[*id].state, TaskState::Free | TaskState::Zombie);
        let live = self.tasks.ids().filter(is_live);
        live.filter_map(|id| Some((id, self.jobs[self.tasks[id].job()?].job)))
    }

    /// The cause of a job, for reports: what it runs for, and its endpoint.
    pub(in crate::core) fn job_cause(&self, running: JobId, endpoint: Option<u32>) -> JobTrigger {
        self.jobs[running].cause.at_endpoint(endpoint)
    }

    /// What happens to the writes of a root task's request.
    pub(in crate::core) fn writes_of(&self, root: TaskId) -> Writes {
        match self.tasks[root].job() {
            Some(job) => self.jobs[job].writes,
            None => (self.station_task(root)).map_or(Writes::Final, |attempt| attempt.writes),
        }
    }

    /// The handler of a job has ended.
    #[inline(never)]
    pub(in crate::core) fn job_served(&mut self, root: TaskId, outcome: Outcome) {
        // Branches whose outcome no longer matters may continue. They do not belong to the job any more.
        if let Some(running) = self.tasks[root].take_job() {
            match self.jobs[running].job {
                Job::Probe(_) | Job::HealthCheck(_)
                    if self.jobs[running].cause != JobTrigger::Refresh =>
                {
                    self.record_probe_cause(root, outcome)
                }
                _ if outcome.is_success() => {}
                Job::Startup(_) => self.record_startup_cause(root),
                Job::Message(_) => self.record_job_cause(root),
                _ => {}
            }
            self.detect_job(root, running, outcome);
            self.jobs[running].outcome = outcome;
            self.notify(Notice::JobEnded(running));
        }
    }

    /// The job of a root task, if there is one, is lost with its instance.
    pub(in crate::core) fn lose_job(&mut self, root: TaskId) {
        if let Some(running) = self.tasks[root].take_job() {
            self.detect_job(root, running, Outcome::Unavailable);
            self.notify(Notice::JobLost(running));
        }
    }

    fn detect_job(&mut self, root: TaskId, running: JobId, outcome: Outcome) {
        if matches!(self.jobs[running].job, Job::Message(_)) {
            self.detect(root, outcome);
        }
    }

    /// Removes a job that has ended, and returns it with its outcome.
    pub(crate) fn take_job(&mut self, running: JobId) -> (Job, Outcome) {
        let RunningJob { job, outcome, .. } = self.jobs[running];
        self.jobs.remove(running);
        (job, outcome)
    }
}
