//! What starts a rollback: a detector of bad changes, a progress deadline, or an operator at a stated time.

use super::{ChangeTarget, Deployments, Operator, Phase, Timer};
use crate::core::Core;
use crate::facts::DeploymentFact;
use clock::{Duration, Instant};
use model::Strategy;
use protocol::deploy::{Delay, Plan, Rollback};

impl Deployments {
    /// A detector is evaluated.
    pub(super) fn evaluate_detector(&mut self, core: &mut Core, number: u32, watch: u32) {
        let since = self.unhealthy_since(core, number);
        let look = core.detectors.evaluate(core.now, number, watch, since);
        let Some((is_alarmed, interval)) = look else {
            return;
        };
        if is_alarmed {
            self.raise_alarm(core, number);
        } else {
            let (at, change) = (core.now + interval, number);
            self.set_timer(core, at, Timer::Evaluate { change, watch });
        }
    }

    /// Raises the alarm if a rollout has made no progress within its deadline. The rollout goes on, as in Kubernetes.
    pub(super) fn check_progress(&mut self, core: &mut Core, number: u32) {
        let change = &self.changes[number as usize];
        let (Some(service), Some(rollout)) = (change.service(), self.rollout_of(number)) else {
            return;
        };
        let deadline = self.services[service as usize].settings.progress_deadline;
        let Some(deadline) = deadline.filter(|_| change.phase == Phase::Active) else {
            return;
        };
        let due = rollout.stalled_since().unwrap_or(core.now) + deadline;
        if due > core.now {
            self.set_timer(core, due, Timer::CheckProgress(number));
        } else if !change.has_alarmed {
            self.raise_alarm(core, number);
        }
    }

    fn is_canary(&self, core: &Core, number: u32) -> bool {
        let strategy = match self.changes[number as usize].target {
            ChangeTarget::Version { strategy, .. } => strategy,
            ChangeTarget::Push(push) => core.pushes.planned()[push as usize].strategy,
        };
        matches!(strategy, Strategy::Canary { .. })
    }

    /// The time of a stage is over. A canary that crashes gets too few requests for any window, so it is judged by all of them.
    pub(super) fn judge_canary(&mut self, core: &mut Core, number: u32) {
        if self.is_canary(core, number) && core.detectors.has_failed(number) {
            self.raise_alarm(core, number);
        }
    }

    fn raise_alarm(&mut self, core: &mut Core, number: u32) {
        let change = &mut self.changes[number as usize];
        let (harmless, is_ignored) = (change.harmless, matches!(change.mode, Operator::None));
        change.has_alarmed = true;
        core.detectors.unwatch(number);
        self.report(core, number, DeploymentFact::Alarm { harmless });
        if !is_ignored {
            if let ChangeTarget::Push(push) = self.changes[number as usize].target
                && self.is_canary(core, number)
            {
                core.pushes.hold(push as usize);
            }
            self.begin_rollback(core, number, false);
        }
    }

    /// Starts a scheduled rollback, even if a manual one is still pending after an alarm.
    pub(super) fn undo(&mut self, core: &mut Core, number: u32) {
        if matches!(
            self.changes[number as usize].phase,
            Phase::Active | Phase::Alarmed
        ) {
            self.begin_rollback(core, number, true);
        }
    }

    fn begin_rollback(&mut self, core: &mut Core, number: u32, at_once: bool) {
        let change = &self.changes[number as usize];
        let plan = Plan {
            queues: change.replay.len() as u32,
            stores: change.restore.len() as u32,
            attempts: change.attempts,
        };
        self.set_phase(core, number, Phase::Alarmed);
        let (rollback, next) = Rollback::begin(plan, &mut |delay: Delay| {
            if at_once {
                Duration::ZERO
            } else {
                self.delay(number, delay)
            }
        });
        self.changes[number as usize].rollback = Some(rollback);
        self.continue_rollback(core, number, next);
    }

    /// The earliest time since which an instance with the change has been down or not ready.
    fn unhealthy_since(&self, core: &Core, number: u32) -> Option<Instant> {
        let change = &self.changes[number as usize];
        let all = change.services.iter().flat_map(|it| core.instances_of(*it));
        let changed = all
            .filter(|id| !core.instances[*id].is_standby && core.has_change(change.watched(), *id));
        let since = changed.filter_map(|id| self.pod(id).unhealthy_since);
        Some(since.min()?.max(change.began_at))
    }
}
