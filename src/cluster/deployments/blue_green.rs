//! Blue-green deployments: a second set of instances starts on standby, and all callers switch to it together.

use super::rollback::PROPAGATION_CHECK;
use super::{ChangeTarget, Deployments, Timer, current, standby};
use crate::core::{Core, SlotId};

impl Deployments {
    /// All instances that callers do not use get the target version.
    pub(super) fn start_green(&mut self, core: &mut Core, service: u32, change: u32) {
        self.update_reserve(core, service);
        for id in standby(core, service) {
            core.instances[id].replaced_by = Some(change);
            self.assign(core, id, self.services[service as usize].sets.target);
        }
    }

    /// The instances that a rollback goes back to, whether callers have left them or not.
    pub(super) fn blue(&self, core: &Core, service: u32, change: u32) -> Vec<SlotId> {
        let (used, green) = (current(core, service), self.changes[change as usize].set);
        if used.iter().any(|id| self.pod(*id).set == green) {
            standby(core, service)
        } else {
            used
        }
    }

    /// Callers switch to the new instances once these are available, and all callers consider them alive. They switch together, as an
    /// operator would check this before.
    pub(super) fn switch_when_discovered(&mut self, core: &mut Core, number: u32) {
        let change = &self.changes[number as usize];
        let (ChangeTarget::Version { service, .. }, round) = (change.target, change.round) else {
            return;
        };
        let spare = standby(core, service);
        if !core.are_known(service, &spare)
            || !spare.iter().all(|id| self.pod(*id).is_available(core.now))
        {
            let change = number;
            self.set_timer(
                core,
                core.now + PROPAGATION_CHECK,
                Timer::CheckDiscovered { change, round },
            );
            return;
        }
        if let Some(&one) = spare.first() {
            self.switch_traffic(core, one);
        }
        self.finish_rollout(core, number);
    }

    /// All callers switch to the group of instances that contains this one.
    pub(super) fn switch_traffic(&mut self, core: &mut Core, to: SlotId) {
        let service = core.instances[to].service;
        let spare = standby(core, service);
        if !spare.contains(&to) {
            return;
        }
        let sets = &mut self.services[service as usize].sets.all;
        sets.iter_mut().for_each(|set| set.wanted = 0);
        for id in core.instances_of(service) {
            let (instance, pod) = (&mut core.instances[id], &mut self.pods[id.index()]);
            instance.is_current = !instance.is_current;
            pod.serves = instance.is_current;
            sets[pod.set].wanted += u32::from(instance.is_current);
        }
        self.count_instances(core, service);
        self.update_reserve(core, service);
        self.publish_rotation(core, service);
    }

    /// The set of a blue-green service that callers do not use adds nothing to its capacity.
    fn update_reserve(&self, core: &mut Core, service: u32) {
        for id in core.instances_of(service) {
            let instance = &mut core.instances[id];
            let is_reserve = !instance.is_current && !self.services[service as usize].consumes;
            instance.set_reserve(&mut core.reporter, is_reserve);
        }
    }
}
