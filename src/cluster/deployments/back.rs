//! Rollbacks: queues stop, stores are restored, the previous version or configuration is deployed and probed,
//! and queues are replayed.

use super::{Deployments, Phase, Target, Timer, current, others};
use crate::core::Core;
use crate::core::id::InstanceId;
use crate::core::notice::{Notice, QueueControl};
use crate::facts::DeploymentFact;
use clock::Duration;
use model::Strategy;
use protocol::deploy::{End, Next, Roll, Stage, Task};

/// The time between two checks whether all instances have a configuration, or all callers know the instances.
pub(super) const SPREAD: Duration = Duration::from_millis(100);

impl Deployments {
    /// Starts the next step of a rollback.
    pub(super) fn go_back(&mut self, core: &mut Core, number: u32, next: Next) {
        let task = match next {
            Next::Wait(time) => {
                self.set_timer(core, core.now + time, Timer::Wake { change: number });
                return;
            }
            Next::Over(end) => {
                self.is_back(core, number, end);
                return;
            }
            Next::Do(task) => task,
        };
        let change = &mut self.list[number as usize];
        if change.phase == Phase::Alarmed {
            change.round += 1;
            change.update = None;
            self.set_phase(core, number, Phase::Returning);
            self.set_roll(core, number, None);
            self.state(core, number, DeploymentFact::Acts);
        }
        match task {
            Task::StopQueue(place) => {
                self.control_queue(core, number, place, QueueControl::Stop);
                self.step_is_done(core, number, true);
            }
            Task::Replay(place) => {
                self.control_queue(core, number, place, QueueControl::Replay);
                self.step_is_done(core, number, true);
            }
            Task::Restore(place) => {
                self.keep_out(core, number);
                let key = self.next_key();
                let change = &self.list[number as usize];
                let time = change.restore_time.sample(&mut engine::Keyed::new(key));
                let applying = core.stores.restore_time(change.restore[place as usize]);
                self.set_timer(
                    core,
                    core.now + time + applying,
                    Timer::Restored { change: number },
                );
            }
            Task::PutBack => self.put_back(core, number),
        }
    }

    /// Sends an instruction to the queue at this place among those to replay.
    pub(super) fn control_queue(
        &self,
        core: &mut Core,
        change: u32,
        place: u32,
        control: QueueControl,
    ) {
        let queue = self.list[change as usize].replay[place as usize];
        core.notify(Notice::Queue {
            queue,
            change,
            control,
        });
    }

    /// A step of the rollback is done. `holds`: what was restored has passed its probes.
    pub(super) fn step_is_done(&mut self, core: &mut Core, number: u32, holds: bool) {
        let Some(mut way) = self.list[number as usize].way.take() else {
            return;
        };
        let next = way.done(holds, &mut |delay| self.delay(number, delay));
        self.list[number as usize].way = Some(way);
        self.go_back(core, number, next);
    }

    /// Callers do not choose instances with the change while a store is restored.
    fn keep_out(&mut self, core: &mut Core, number: u32) {
        if let Target::Version {
            service, version, ..
        } = self.list[number as usize].target
        {
            for id in core.instances.ids() {
                if core.instances[id].service == service && self.has_or_gets(core, id, version) {
                    self.set_serving(core, id, false);
                }
            }
        }
    }

    /// A store is restored to its state before the change.
    pub(super) fn store_is_restored(&mut self, core: &mut Core, number: u32) {
        let change = &self.list[number as usize];
        let (from, stores) = (change.begun, change.restore.clone());
        let done = change.way.as_ref().and_then(|way| way.present());
        if let Some(Task::Restore(place)) = done {
            let (undone, wrong) =
                core.stores
                    .restore(stores[place as usize], from, &mut core.orders);
            let restored = &core.stores;
            core.read_replicas
                .restored(stores[place as usize], |record| restored.version(record));
            let fact = DeploymentFact::Restored { undone, wrong };
            self.state(core, number, fact);
        }
        self.step_is_done(core, number, true);
    }

    /// Deploys what was there before the change.
    fn put_back(&mut self, core: &mut Core, number: u32) {
        let change = &mut self.list[number as usize];
        change.round += 1;
        let before = change.before;
        match change.target {
            Target::Push { config } => {
                if core.revisions.newest().0 == config {
                    core.push_config(before);
                }
                self.await_spread(core, number);
            }
            Target::Version {
                service,
                version,
                strategy,
            } => {
                self.stable[service as usize] = before;
                let tried = std::mem::take(&mut change.unproven);
                if strategy == Strategy::BlueGreen {
                    self.switch_back(core, number);
                    return;
                }
                let home = current(core, service);
                let size = match strategy {
                    Strategy::Rolling { batch, .. } => batch,
                    Strategy::Canary { share, .. } => {
                        protocol::deploy::canaries(home.len(), share) as u32
                    }
                    Strategy::AllAtOnce | Strategy::BlueGreen | Strategy::RollingUpdate { .. } => {
                        u32::MAX
                    }
                };
                let concerned = home
                    .into_iter()
                    .filter(|&id| self.has_or_gets(core, id, version) || tried.contains(&id));
                let concerned: Vec<InstanceId> = concerned.collect();
                if concerned.is_empty() {
                    self.batch_is_back(core, number, Stage::Finished);
                    return;
                }
                if let Strategy::RollingUpdate { .. } = strategy {
                    self.begin_update(core, number, concerned);
                    return;
                }
                let roll = Roll::in_batches(concerned, size, Duration::ZERO);
                self.set_roll(core, number, Some(roll));
                self.next_batch(core, number);
            }
        }
    }

    /// Callers switch to the instances on standby, once these have passed their probes; those with the change
    /// stop.
    fn switch_back(&mut self, core: &mut Core, number: u32) {
        let change = &mut self.list[number as usize];
        let Target::Version {
            service, version, ..
        } = change.target
        else {
            return;
        };
        let home = current(core, service);
        let turned = home.iter().any(|&id| self.has_or_gets(core, id, version));
        let old = match turned {
            true => others(core, service),
            false => home,
        };
        self.list[number as usize].unproven = old;
        self.batch_is_back(core, number, Stage::Finished);
    }

    /// Waits until all running instances have the restored configuration.
    pub(super) fn await_spread(&mut self, core: &mut Core, number: u32) {
        let change = &self.list[number as usize];
        let round = change.round;
        let (newest, _) = core.revisions.newest();
        let instances = core.instances.entries();
        let concerned = instances
            .filter(|(_, i)| core.revisions.has_revisions(i.service) && i.is_up())
            .map(|(id, _)| id);
        let concerned: Vec<InstanceId> = concerned.collect();
        if concerned
            .iter()
            .any(|&id| core.revisions.of(id).1 != newest)
        {
            let change = number;
            self.set_timer(core, core.now + SPREAD, Timer::Spread { change, round });
            return;
        }
        self.list[number as usize].unproven = concerned;
        self.batch_is_back(core, number, Stage::Finished);
    }

    /// A restored batch may be ready: it is probed, or the next one follows.
    pub(super) fn batch_is_back(&mut self, core: &mut Core, number: u32, stage: Stage) {
        if stage == Stage::Waiting {
            return;
        }
        if stage == Stage::Finished {
            self.set_roll(core, number, None);
            self.state(core, number, DeploymentFact::PutBack);
        }
        let change = &self.list[number as usize];
        let to_prove = !change.unproven.is_empty() && !change.failed;
        match change.verify {
            Some(verify) if to_prove => self.begin_probes(core, number, verify),
            _ => self.batch_verified(core, number),
        }
    }

    /// A batch has passed its probes, or there are none: it serves.
    pub(super) fn batch_verified(&mut self, core: &mut Core, number: u32) {
        let change = &mut self.list[number as usize];
        let proven = std::mem::take(&mut change.unproven);
        let (target, failed) = (change.target, change.failed);
        let more = change.roll.is_some();
        match target {
            Target::Push { .. } => {}
            Target::Version {
                strategy: Strategy::BlueGreen,
                ..
            } => {
                if let Some(&one) = proven.first() {
                    self.turn(core, one);
                    for id in others(core, core.instances[one].service) {
                        self.replace(core, id, None);
                    }
                }
            }
            Target::Version { .. } => {
                for id in proven {
                    // An instance that has crashed since serves again once it is up.
                    self.set_serving(core, id, true);
                }
            }
        }
        if more {
            self.pause_roll(core, number, Duration::ZERO);
        } else {
            self.step_is_done(core, number, !failed);
        }
    }

    /// A restored batch has failed its probes: another attempt follows, or it serves as it is.
    pub(super) fn batch_fails(&mut self, core: &mut Core, number: u32) {
        self.state(core, number, DeploymentFact::Unproven);
        let change = &mut self.list[number as usize];
        change.round += 1;
        let last = change.way.as_ref().is_none_or(|way| way.is_last());
        if last {
            change.failed = true;
            self.batch_verified(core, number);
        } else {
            self.set_roll(core, number, None);
            self.step_is_done(core, number, false);
        }
    }

    /// Writes are logged while a rollback may have to restore a store.
    pub(super) fn settle_log(&mut self, core: &mut Core) {
        let needs_log = |change: &super::Change| {
            !change.restore.is_empty() && !matches!(change.phase, Phase::Ahead | Phase::Over)
        };
        let kept = self.list.iter().any(needs_log);
        core.stores.set_log_retained(core.now, kept);
    }

    fn is_back(&mut self, core: &mut Core, number: u32, end: End) {
        self.set_phase(core, number, Phase::Over);
        let change = &mut self.list[number as usize];
        change.way = None;
        let verified = change.verify.is_some() && end == End::Back;
        self.settle_log(core);
        let fact = match end {
            End::Back => DeploymentFact::Back { verified },
            End::GivenUp => DeploymentFact::GivenUp,
        };
        self.state(core, number, fact);
    }
}
