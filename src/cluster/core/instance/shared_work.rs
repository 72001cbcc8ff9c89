//! Compute steps on shared cores: schedules their events, and reports how the cores are used.

use super::processor_sharing::EndedWork;
use crate::core::handler::task::TaskState;
use crate::core::{Core, Event, SlotId, TaskId};
use clock::{Duration, Instant};
use engine::Stamp;

impl Core {
    /// Work on shared cores begins.
    #[inline(never)]
    pub(in crate::core) fn start_shared_work(
        &mut self,
        id: SlotId,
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

    /// The next job on shared cores is complete, or the quota stops work or allows it again. Returns the task that
    /// has to [continue](Self::continue_task).
    #[inline(always)]
    pub(crate) fn shared_work_done(&mut self, id: SlotId, stamp: Stamp) -> Option<TaskId> {
        self.instances[id]
            .sharing_event
            .take_if(|it| it.0 == stamp)?;
        self.settle_work(id);
        self.finish_shared_work(id)
    }

    /// The same for work that is up to date.
    #[inline(never)]
    pub(in crate::core) fn finish_shared_work(&mut self, id: SlotId) -> Option<TaskId> {
        let sharing = self.instances[id]
            .sharing
            .as_mut()
            .expect("only shared cores set this event");
        let ended = sharing.finish(self.now);
        self.shared_work_changed(id);
        let ended = ended?;
        self.account_shared_work(ended);
        self.computed(ended.task).then_some(ended.task)
    }

    /// Reports the number of busy cores, and schedules the next change.
    #[inline(always)]
    pub(in crate::core) fn shared_work_changed(&mut self, id: SlotId) {
        let instance = &mut self.instances[id];
        let sharing = instance.sharing.as_mut().expect("asked by the caller");
        if let Some(fact) = sharing.take_quota_fact() {
            self.reporter.quota(instance.service as usize, fact);
        }
        let (more, due) = (sharing.take_busy_change(), sharing.due());
        if more != 0 {
            sharing.count_demand(self.now, instance.initializing);
            instance.load_changed(self.now);
            self.reporter.add_busy(instance.service, more);
        }
        if !self.divide_cores(id) {
            self.schedule_shared_work(id, due);
        }
    }

    /// Replaces the event of an instance's work, unless its time stays.
    #[inline(always)]
    pub(in crate::core) fn schedule_shared_work(&mut self, id: SlotId, at: Option<Instant>) {
        let event = &mut self.instances[id].sharing_event;
        if event.map(|it| it.1) != at {
            *event = at.map(|at| {
                (
                    self.engine
                        .schedule(at.max(self.now), Event::SharedWork(id)),
                    at,
                )
            });
        }
    }

    /// Work on shared cores has ended.
    #[inline(always)]
    pub(super) fn account_shared_work(&mut self, ended: EndedWork) {
        let task = &self.tasks[ended.task];
        if self.instances[task.instance].cores().is_some() {
            self.account_work(task.root, ended.used);
        }
    }
}
