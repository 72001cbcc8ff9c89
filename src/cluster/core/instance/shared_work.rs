//! Compute steps on shared cores: schedules their events, and reports how the cores are used.

use super::processor_sharing::EndedWork;
use crate::core::handler::task::TaskState;
use crate::core::{Core, Event, InstanceId, TaskId};
use crate::facts::QuotaFact;
use clock::{Duration, Instant};
use engine::Stamp;

impl Core {
    /// Work on shared cores begins.
    pub(in crate::core) fn start_shared_work(
        &mut self,
        id: InstanceId,
        task: TaskId,
        demand: Duration,
    ) {
        self.settle_work(id);
        let sharing = self.instances[id]
            .sharing
            .as_mut()
            .expect("asked by the caller");
        self.tasks[task].state = TaskState::Computing(sharing.add(self.now, task, demand));
        self.shared_work_changed(id);
    }

    /// The next job on shared cores is complete, or the quota stops work or allows it again.
    pub(crate) fn shared_work_done(&mut self, id: InstanceId, stamp: Stamp) {
        if self.instances[id].sharing_stamp == stamp {
            self.settle_work(id);
            self.finish_shared_work(id);
        }
    }

    /// The same for work that is up to date.
    pub(in crate::core) fn finish_shared_work(&mut self, id: InstanceId) {
        let sharing = self.instances[id]
            .sharing
            .as_mut()
            .expect("only shared cores set this event");
        let ended = sharing.finish(self.now);
        self.shared_work_changed(id);
        if let Some(ended) = ended {
            self.account_shared_work(ended);
            self.computed(ended.task);
        }
    }

    /// Reports the number of busy cores, and schedules the next change.
    pub(in crate::core) fn shared_work_changed(&mut self, id: InstanceId) {
        let instance = &mut self.instances[id];
        let sharing = instance.sharing.as_mut().expect("asked by the caller");
        let (now, before) = sharing.state();
        let number = instance.service as usize;
        let periods = sharing.take_periods();
        let fact = QuotaFact {
            worked: periods.worked,
            used_up: periods.used_up,
            throttled: (before.throttled, now.throttled),
        };
        if !fact.is_empty() {
            self.reporter.quota(number, fact);
        }
        if !self.divide_cores(id) {
            let due = self.instances[id].sharing.as_ref().and_then(|it| it.due());
            self.schedule_shared_work(id, due);
        }
        let instance = &mut self.instances[id];
        if instance.cores().is_none() {
            return;
        }
        instance.load_changed(self.now);
        self.reporter
            .add_busy(instance.service, now.busy.wrapping_sub(before.busy) as i32);
    }

    /// Replaces the event of an instance's work.
    pub(in crate::core) fn schedule_shared_work(&mut self, id: InstanceId, at: Option<Instant>) {
        let schedule = |at: Instant| {
            self.engine
                .schedule(at.max(self.now), Event::SharedWork(id))
        };
        self.instances[id].sharing_stamp = at.map_or(Stamp::NONE, schedule);
    }

    /// Work on shared cores has ended.
    pub(super) fn account_shared_work(&mut self, ended: EndedWork) {
        let task = &self.tasks[ended.task];
        if self.instances[task.instance].cores().is_some() {
            self.account_work(task.root, ended.used);
        }
    }
}
