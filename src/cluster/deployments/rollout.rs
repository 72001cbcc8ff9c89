//! The beginning and the end of a deployment or a configuration push.

use super::{ChangeTarget, Deployments, Phase, Timer};
use crate::core::{Core, QueueControl, SlotId};
use crate::facts::DeploymentFact;
use clock::Duration;
use model::Strategy;

impl Deployments {
    /// A deployment begins, and replaces one in progress. During a rollback it does not begin at all.
    pub(super) fn begin_deployment(&mut self, core: &mut Core, number: u32) {
        let ChangeTarget::Version {
            service,
            version,
            strategy,
        } = self.changes[number as usize].target
        else {
            return;
        };
        if self.is_rolling_back(service) {
            self.set_phase(core, number, Phase::Finished);
            self.report(core, number, DeploymentFact::HeldBack);
            return;
        }
        for other in 0..self.changes.len() as u32 {
            let change = &mut self.changes[other as usize];
            if change.service() == Some(service) && change.phase == Phase::Active {
                change.round += 1;
                self.set_phase(core, other, Phase::Finished);
                if self.end_rollout(other) {
                    self.report(core, other, DeploymentFact::Superseded);
                }
            }
        }
        let own = &mut self.services[service as usize];
        let change = &mut self.changes[number as usize];
        let before = own.sets.target;
        change.set = match own.sets.undone_by(&change.earlier_equal_versions) {
            _ if change.restart => own.sets.add(own.sets.all[before].version),
            Some(set) if strategy != Strategy::BlueGreen => set,
            _ => own.sets.add(version),
        };
        change.target = ChangeTarget::Version {
            service,
            version: own.sets.all[change.set].version,
            strategy,
        };
        let (set, rollback_after, deadline) = (
            change.set,
            change.rollback_after,
            own.settings.progress_deadline,
        );
        self.begin_change(core, number, before as u32);
        if let Some(after) = rollback_after {
            self.set_timer(core, core.now + after, Timer::Undo(number));
        }
        if let Some(deadline) = deadline {
            self.set_timer(core, core.now + deadline, Timer::CheckProgress(number));
        }
        self.begin_rollout(core, number, (service, set), strategy);
    }

    fn change_of(&self, push: u32) -> Option<u32> {
        let mut all = self.changes.iter();
        let found = all.position(|it| matches!(it.target, ChangeTarget::Push(own) if own == push));
        found.map(|number| number as u32)
    }

    /// A planned push was made, and is watched if it has a rollback.
    ///
    /// Earlier ones stay watched, unless it has removed their values. Its alerts also take over from those that have seen a whole
    /// window of the same services, or its failures would be blamed on both.
    pub(crate) fn pushed(&mut self, core: &mut Core, push: u32) {
        let own = self.change_of(push);
        let watched = own.map_or(Vec::new(), |it| self.changes[it as usize].services.clone());
        for number in 0..self.changes.len() as u32 {
            let change = &self.changes[number as usize];
            if let (ChangeTarget::Push(earlier), Phase::Active) = (change.target, change.phase)
                && let earlier = earlier as usize
                && (!core.pushes.is_in_effect(earlier)
                    || change.has_been_judged(core.now)
                        && !core.pushes.goes_on(earlier)
                        && change.services.iter().all(|it| watched.contains(it)))
            {
                self.set_phase(core, number, Phase::Finished);
            }
        }
        if let Some(number) = own {
            self.begin_change(core, number, 0);
        }
    }

    /// The instances of a stage have had a push for as long as its strategy says.
    pub(crate) fn stage_over(&mut self, core: &mut Core, push: u32) {
        if let Some(number) = self.change_of(push) {
            self.judge_canary(core, number);
        }
    }

    fn begin_change(&mut self, core: &mut Core, number: u32, before: u32) {
        let change = &mut self.changes[number as usize];
        (change.began_at, change.previous) = (core.now, before);
        for place in 0..change.replay.len() as u32 {
            self.control_queue(core, number, place, |_| QueueControl::Mark);
        }
        self.set_phase(core, number, Phase::Active);
        self.update_undo_log(core);
        let change = &self.changes[number as usize];
        let (changed, signals) = ((number, change.watched()), &change.signals);
        let intervals = core
            .detectors
            .watch(core.now, changed, &change.services, signals);
        for (watch, interval) in (0..).zip(intervals) {
            let change = number;
            self.set_timer(core, core.now + interval, Timer::Evaluate { change, watch });
        }
        self.report(core, number, DeploymentFact::Began);
    }

    /// The instances of a batch are available, with the new version or the previous one.
    pub(super) fn batch_complete(&mut self, core: &mut Core, number: u32, updated: Vec<SlotId>) {
        let is_last = self.rollout_of(number).is_none();
        let change = &mut self.changes[number as usize];
        let ChangeTarget::Version { strategy, .. } = change.target else {
            return;
        };
        match strategy {
            _ if change.phase == Phase::RollingBack => {
                change.unverified = updated;
                self.batch_restored(core, number);
            }
            Strategy::BlueGreen => self.switch_when_discovered(core, number),
            _ if is_last => self.finish_rollout(core, number),
            Strategy::Rolling { pause, .. } | Strategy::Canary { watch: pause, .. } => {
                self.pause_rollout(core, number, pause);
            }
            _ => self.pause_rollout(core, number, Duration::ZERO),
        }
    }

    pub(super) fn finish_rollout(&mut self, core: &mut Core, number: u32) {
        self.end_rollout(number);
        self.report(core, number, DeploymentFact::RolledOut);
        self.begin_settling(core, number);
    }
}
