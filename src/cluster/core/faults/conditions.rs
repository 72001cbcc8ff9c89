//! The speed and the errors of instances, or of one of their endpoints, under faults and revisions.

use crate::core::handler::task::TaskState;
use crate::core::{Core, Event, SlotId, TaskId};
use engine::{Bits, Keyed, Stamp};
use model::{FaultKind, Target};
use policy::Outcome;

/// Draws whether a fault makes a request fail.
const FAULT_DRAW: u64 = 0x6661_756c_7400_0000;

/// When a fault makes a request fail.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::core) enum Moment {
    BeforeWork,
    AfterWork,
}

impl Core {
    /// How a fault or a revision makes a request fail at this moment, if one does. A request has one random number, and
    /// each source of errors its part of the range.
    pub(in crate::core) fn injected_error(&self, root: TaskId, moment: Moment) -> Option<Outcome> {
        let id = self.tasks[root].instance;
        let drawn = Keyed::new(self.tasks[root].key ^ FAULT_DRAW).unit();
        if drawn >= self.instances[id].error_ratio {
            return None;
        }
        let of_revision = self.revisions.conditions(self.instances[id].revision).1;
        let faults = self.faults.iter().filter_map(|fault| match fault.kind {
            FaultKind::Errors {
                endpoint,
                ratio,
                outcome,
                is_before_work,
                ..
            } if fault.hits(id) && self.runs_endpoint(root, endpoint) => {
                Some((ratio, outcome, is_before_work))
            }
            _ => None,
        });
        let mut sources = [(of_revision, Outcome::Error, false)]
            .into_iter()
            .chain(faults);
        let mut good = 1.0;
        let (_, outcome, is_before_work) = sources.find(|(ratio, ..)| {
            good *= 1.0 - ratio;
            drawn < 1.0 - good
        })?;
        (is_before_work == (moment == Moment::BeforeWork)).then_some(outcome)
    }

    /// Updates the speed and the errors of instances for the current faults; work in progress changes its
    /// speed, too.
    pub(crate) fn update_conditions(&mut self, instances: &[SlotId]) {
        let mut changed: Vec<(SlotId, f64)> = Vec::new();
        for &id in instances {
            let (mut slow, errors) = self.revisions.conditions(self.instances[id].revision);
            slow *= self.instances[id].cold_slowdown;
            let mut good = 1.0 - errors;
            for fault in self.faults.iter().filter(|fault| fault.hits(id)) {
                match fault.kind {
                    FaultKind::Slow {
                        endpoint: None,
                        factor,
                        ..
                    } => slow *= factor,
                    FaultKind::Errors { ratio, .. } => good *= 1.0 - ratio,
                    _ => {}
                }
            }
            let instance = &mut self.instances[id];
            instance.error_ratio = 1.0 - good;
            instance.update_flags();
            if slow != instance.slowdown {
                changed.push((id, slow / instance.slowdown));
                instance.slowdown = slow;
            }
        }
        if changed.is_empty() {
            return;
        }
        let mut ratios = vec![1.0; self.instances.len()];
        for &(id, ratio) in &changed {
            ratios[id.index()] = ratio;
            let instance = &mut self.instances[id];
            for left in instance.frozen.values_mut() {
                *left = left.mul_f64(ratio);
            }
            self.set_shared_speed(id);
        }
        for id in self.tasks.ids() {
            let task = &self.tasks[id];
            if matches!(task.state, TaskState::Computing(_)) {
                self.stretch_work(id, ratios[task.instance.index()]);
            }
        }
    }

    /// Work that has no event of its own, in a batch or on shared cores, follows a pause or a new slowdown.
    pub(super) fn set_shared_speed(&mut self, id: SlotId) {
        self.set_batch_speed(id);
        self.settle_work(id);
        let instance = &mut self.instances[id];
        let Some(sharing) = &mut instance.sharing else {
            return;
        };
        sharing.set_speed(
            self.now,
            if instance.pauses > 0 {
                0.0
            } else {
                1.0 / instance.slowdown
            },
        );
        self.shared_work_changed(id);
    }

    /// Whether a task runs this endpoint; every task does if none is named.
    pub(in crate::core) fn runs_endpoint(&self, id: TaskId, endpoint: Option<Target>) -> bool {
        let task = &self.tasks[id];
        endpoint.is_none_or(|it| {
            self.instances[task.instance].service as usize == it.service
                && self.program.endpoint_at(task.pc) == Some(it.endpoint as u32)
        })
    }

    /// How many times as long the work of a task takes under the faults that name its endpoint.
    #[cold]
    pub(in crate::core) fn endpoint_slowdown(&self, id: TaskId) -> f64 {
        let factors = self.faults.iter().map(|fault| match fault.kind {
            FaultKind::Slow {
                endpoint: endpoint @ Some(_),
                factor,
                ..
            } if fault.hits(self.tasks[id].instance) && self.runs_endpoint(id, endpoint) => factor,
            _ => 1.0,
        });
        factors.product()
    }

    /// What is left of the work of an endpoint at these instances takes so many times as long.
    pub(super) fn slow_endpoint(&mut self, instances: &[SlotId], endpoint: Target, ratio: f64) {
        for id in self.tasks.ids() {
            let (at, state) = (self.tasks[id].instance, self.tasks[id].state);
            let TaskState::Computing(job) = state else {
                continue;
            };
            if !instances.contains(&at) || !self.runs_endpoint(id, Some(endpoint)) {
                continue;
            }
            self.settle_work(at);
            let instance = &mut self.instances[at];
            if let Some(sharing) = &mut instance.sharing {
                sharing.stretch(self.now, job, ratio);
                self.shared_work_changed(at);
            } else if let Some(left) = instance.frozen.get_mut(&id) {
                *left = left.mul_f64(ratio);
            } else {
                self.stretch_work(id, ratio);
            }
        }
        for &id in instances {
            self.set_batch_speed(id);
        }
    }

    /// The rest of a compute step takes so many times as long. Work that is paused, or shares cores, has no event of its own.
    fn stretch_work(&mut self, id: TaskId, ratio: f64) {
        let task = &mut self.tasks[id];
        if task.stamp != Stamp::NONE && ratio != 1.0 {
            task.due = self.now + task.due.since(self.now).mul_f64(ratio);
            task.stamp = self.engine.schedule(task.due, Event::Finish(id));
        }
    }
}
