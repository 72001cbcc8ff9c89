//! How a reconciler moves its instances to the target set: in batches that are replaced in place, or by a rolling update.

use super::replica_sets::SetId;
use super::{Deployments, Phase, Timer, current, standby};
use crate::core::{Core, SlotId};
use clock::{Duration, Instant};
use model::Strategy;
use protocol::deploy::{RollingUpdate, canaries};

/// A rollout in progress, of a new version or back to the previous one.
#[derive(Debug)]
pub(super) struct Rollout {
    pub(super) change: u32,
    pub(super) is_ordered: bool,
    step: Step,
    /// The number of batches that have begun.
    batches: u32,
    /// The instances that have become ready in this batch.
    pub(super) updated: Vec<SlotId>,
    /// Counts that rise when it makes progress, and when one last did.
    progress: [i64; 4],
    progressed_at: Instant,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Step {
    /// The next batch may begin.
    Due,
    /// It waits for new instances to be available.
    Replacing,
    /// It waits for its change to [resume](Deployments::resume_rollout) it.
    Paused,
}

impl Rollout {
    /// Since when it has made no progress. A pause does not count.
    pub(super) fn stalled_since(&self) -> Option<Instant> {
        (self.step != Step::Paused).then_some(self.progressed_at)
    }
}

impl Deployments {
    /// All instances of a service are to belong to this set. Those that already do are kept.
    pub(super) fn begin_rollout(
        &mut self,
        core: &mut Core,
        change: u32,
        (service, target): (u32, SetId),
        strategy: Strategy,
    ) {
        let own = &mut self.services[service as usize];
        let had_surge = matches!(own.strategy, Strategy::RollingUpdate { .. });
        (own.sets.target, own.strategy) = (target, strategy);
        own.canary_traffic = match strategy {
            Strategy::Canary { traffic, .. } => traffic,
            _ => None,
        };
        own.rollout = Some(Rollout {
            change,
            is_ordered: matches!(
                strategy,
                Strategy::Rolling {
                    is_ordered: true,
                    ..
                }
            ),
            step: Step::Due,
            batches: 0,
            updated: Vec::new(),
            progress: [0; 4],
            progressed_at: core.now,
        });
        if had_surge && !matches!(strategy, Strategy::RollingUpdate { .. }) {
            self.end_surge(core, service);
        }
        self.reconcile(core, service);
    }

    /// Gives up the additional instances of a rolling update.
    fn end_surge(&mut self, core: &Core, service: u32) {
        let mut members = current(core, service);
        members.reverse();
        self.sort_for_removal(core, service, &mut members);
        let own = &mut self.services[service as usize];
        let kept = members.iter().rev().take(own.replicas as usize);
        own.sets.all.iter_mut().for_each(|set| set.wanted = 0);
        kept.for_each(|id| own.sets.all[self.pods[id.index()].set].wanted += 1);
        own.sets.all[own.sets.target].wanted += own.replicas - own.sets.total();
    }

    /// The next batch of a change begins after this time.
    pub(super) fn pause_rollout(&self, core: &mut Core, change: u32, pause: Duration) {
        let round = self.changes[change as usize].round;
        self.set_timer(core, core.now + pause, Timer::Batch { change, round });
    }

    pub(super) fn resume_rollout(&mut self, core: &mut Core, service: u32) {
        let own = &mut self.services[service as usize];
        if let Some(rollout) = &mut own.rollout {
            (rollout.step, rollout.progressed_at) = (Step::Due, core.now);
            self.reconcile(core, service);
        }
    }

    /// Replaces as many instances as the strategy allows now.
    pub(super) fn advance_rollout(&mut self, core: &mut Core, service: u32) {
        let own = &self.services[service as usize];
        let Some(rollout) = &own.rollout else {
            return;
        };
        let (change, replicas) = (rollout.change, own.replicas);
        let is_available = |id: &SlotId| self.pod(*id).is_available(core.now);
        match own.strategy {
            Strategy::RollingUpdate {
                max_surge,
                max_unavailable,
                ..
            } => {
                let surge = max_surge.rounded_up(replicas);
                let plan =
                    RollingUpdate::new(replicas, surge, max_unavailable.rounded_down(replicas));
                while let available = self.available_by_set(core, service)
                    && (self.services[service as usize].sets).roll(plan, replicas, &available)
                {
                    self.converge(core, service, Some(change));
                }
            }
            _ if rollout.step != Step::Due => return,
            _ if rollout.is_ordered && !current(core, service).iter().all(is_available) => return,
            Strategy::BlueGreen => self.start_green(core, service, change),
            Strategy::Rolling { batch, .. } => self.replace_batch(core, service, batch as usize),
            Strategy::Canary { share, .. } if rollout.batches == 0 => {
                self.replace_batch(core, service, canaries(replicas as usize, share));
            }
            Strategy::Canary { .. } if self.holds_canary(core, service, change) => return,
            Strategy::Canary { .. } | Strategy::AllAtOnce => {
                self.services[service as usize].canary_traffic = None;
                self.replace_batch(core, service, usize::MAX);
            }
        }
        if let Some(rollout) = &mut self.services[service as usize].rollout {
            rollout.batches += u32::from(rollout.step == Step::Due);
            rollout.step = Step::Replacing;
        }
    }

    /// Whether an alarm, or a canary that is not available, keeps a version from the other instances.
    fn holds_canary(&self, core: &Core, service: u32, change: u32) -> bool {
        let target = self.services[service as usize].sets.target;
        let mut pods = current(core, service).into_iter().map(|id| self.pod(id));
        self.changes[change as usize].phase == Phase::Alarmed
            || pods.any(|pod| pod.set == target && !pod.is_available(core.now))
    }

    fn replace_batch(&mut self, core: &mut Core, service: u32, size: usize) {
        let own = &self.services[service as usize];
        let rollout = own.rollout.as_ref().expect("a batch belongs to a rollout");
        let (change, target) = (rollout.change, own.sets.target);
        let mut outdated = current(core, service);
        outdated.retain(|id| self.pod(*id).set != target);
        if rollout.is_ordered {
            outdated.reverse();
        }
        for id in outdated.into_iter().take(size) {
            core.instances[id].replaced_by = Some(change);
            self.transfer(core, id, target);
            self.assign(core, id, target);
        }
    }

    /// Notes the progress of a rollout, and tells its change when a batch is complete.
    pub(super) fn review_rollout(&mut self, core: &mut Core, service: u32) {
        let own = &self.services[service as usize];
        if own.rollout.is_none() {
            return;
        }
        let members = match own.strategy {
            Strategy::BlueGreen => standby(core, service),
            _ => current(core, service),
        };
        let mut pods = members.iter().map(|id| self.pod(*id));
        let state = own.sets.progress(&self.available_by_set(core, service));
        let progress = [
            state.new.into(),
            -i64::from(state.old),
            pods.clone().filter(|pod| pod.is_ready()).count() as i64,
            (state.old_available + state.new_available).into(),
        ];
        let is_complete = match own.strategy {
            Strategy::RollingUpdate { .. } => state.old == 0 && state.new_available >= own.replicas,
            _ => !pods.any(|pod| pod.set == own.sets.target && pod.is_unproven(core.now)),
        };
        let own = &mut self.services[service as usize];
        let rollout = own.rollout.as_mut().expect("checked above");
        let before = std::mem::replace(&mut rollout.progress, progress);
        if progress
            .iter()
            .zip(before)
            .any(|(now, before)| *now > before)
        {
            rollout.progressed_at = core.now;
        }
        if is_complete && rollout.step == Step::Replacing {
            rollout.step = Step::Paused;
            let (change, updated) = (rollout.change, std::mem::take(&mut rollout.updated));
            if state.old == 0 {
                own.rollout = None;
            }
            self.batch_complete(core, change, updated);
        }
    }

    /// Tells callers which instances get the canary's share of their calls.
    pub(super) fn route_to_canaries(&self, core: &mut Core, service: u32) {
        let own = &self.services[service as usize];
        let split = own.canary_traffic.filter(|_| own.sets.outdated() > 0);
        let split = split.map(|share| {
            let is_canary =
                |id| self.pod(id).set == own.sets.target && !core.instances[id].terminating;
            (share, core.instances_of(service).map(is_canary).collect())
        });
        core.set_canaries(service, split);
    }
}
