//! The configuration centre, from which instances learn of pushed configurations, by notifications or by
//! polling.
//!
//! It never fails. A configuration is only a number here. `stages` decides which instances a push reaches when.

pub(crate) mod events;
mod stages;

use crate::core::{Address, Core, DrawNumbers, Notice, SlotId, TimerHandle, sampler};
use crate::stations::Station;
use clock::{Duration, Instant};
use engine::{Bits, Keyed, Sampler, stream_key};
use events::Timer;
use model::Model;

/// The configuration centre, and what instances know.
#[derive(Debug)]
pub(crate) struct ConfigServer {
    propagation: Propagation,
    /// The pushes whose latest stage is about to be announced.
    staged: Vec<u32>,
    /// By instance: the time of its next poll.
    polls: Vec<Option<TimerHandle>>,
    key: u64,
    /// By instance: the number for its draws.
    draws: Vec<u64>,
}

/// How instances learn of a push.
#[derive(Debug)]
enum Propagation {
    /// The centre notifies them, each after a delay.
    Watch(Sampler),
    /// They poll at this interval.
    Poll(Duration),
}

impl ConfigServer {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let centre = model.config.as_ref();
        Self {
            propagation: match centre.map(|centre| &centre.propagation) {
                Some(model::Propagation::Watch { latency }) => {
                    Propagation::Watch(sampler::lower(latency))
                }
                Some(model::Propagation::Poll { interval }) => Propagation::Poll(*interval),
                None => Propagation::Watch(Sampler::Constant(0)),
            },
            draws: DrawNumbers::of(core.instances.iter()),
            staged: Vec::new(),
            polls: vec![None; core.instances.len()],
            key: stream_key(seed, replication, "config", "propagation"),
        }
    }

    /// Schedules the next poll of an instance, if instances poll.
    fn poll_after(
        &mut self,
        core: &mut Core,
        id: SlotId,
        time: impl FnOnce(Duration, &mut Keyed) -> Duration,
    ) {
        let Propagation::Poll(interval) = self.propagation else {
            return;
        };
        if !core.revisions.has_revisions(core.instances[id].service) {
            return;
        }
        let mut bits = Keyed::new(Keyed::child(self.key, self.draws[id.index()]));
        let at = core.now + time(interval, &mut bits);
        if let Some(old) = self.polls[id.index()].take() {
            core.cancel_timer(old);
        }
        let timer = crate::events::Timer::Config(Timer::Poll);
        let handle = core.set_timer(at, Address::Instance(id), timer);
        self.polls[id.index()] = Some(handle);
    }

    /// An instance asks for its configuration, and polls from then on, even while its start-up steps still fail.
    pub(crate) fn fetch(&mut self, core: &mut Core, id: SlotId) {
        if core.revisions.has_revisions(core.instances[id].service) {
            let config = core.config_for(Some(id));
            core.learn_config(id, config, core.pushes.serial);
        }
        self.poll_after(core, id, |interval, _| interval);
    }

    /// What the centre holds has changed.
    pub(crate) fn pushed(&mut self, core: &mut Core) {
        self.notify_instances(core);
        // After the notifications, of which some take no time.
        for push in self.staged.drain(..) {
            set_timer(core, core.now, Timer::CheckStage(push));
        }
    }

    fn notify_instances(&self, core: &mut Core) {
        let Propagation::Watch(latency) = &self.propagation else {
            return;
        };
        let serial = core.pushes.serial;
        let key = Keyed::child(self.key, serial.into());
        for id in core.instances.ids() {
            if core.revisions.has_revisions(core.instances[id].service) {
                let mut bits = Keyed::new(Keyed::child(key, self.draws[id.index()]));
                let at = core.now + latency.sample(&mut bits);
                let config = core.config_for(Some(id));
                let timer = crate::events::Timer::Config(Timer::Learn { config, serial });
                core.set_timer(at, Address::Instance(id), timer);
            }
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, owner: Address, timer: Timer) {
        match (timer, owner) {
            (Timer::Push(push), _) => {
                core.begin_push(push as usize);
                self.publish_stage(core, push);
                core.notify(Notice::PlannedPush(push));
            }
            (Timer::CheckStage(push), _) => self.check_stage(core, push),
            (Timer::EndStage(push), _) => core.notify(Notice::StageOver(push)),
            (Timer::Learn { config, serial }, Address::Instance(id)) => {
                core.learn_config(id, config, serial);
            }
            (Timer::Poll, Address::Instance(id)) => {
                self.polls[id.index()] = None;
                self.fetch(core, id);
            }
            _ => {}
        }
    }
}

impl Station for ConfigServer {
    /// Schedules the planned pushes and the first polls.
    fn start(&mut self, core: &mut Core) {
        for number in 0..core.pushes.planned().len() {
            let push = &core.pushes.planned()[number];
            // Faults make their own pushes.
            if push.fault.is_none() {
                set_timer(core, push.at, Timer::Push(number as u32));
            }
        }
        for id in core.instances.ids() {
            self.poll_after(core, id, |interval, bits| interval.mul_f64(bits.unit()));
        }
    }

    /// An instance that has started fetches the newest configuration.
    fn started(&mut self, core: &mut Core, id: SlotId) {
        self.fetch(core, id);
    }
}

fn set_timer(core: &mut Core, at: Instant, timer: Timer) {
    core.set_timer(at, Address::Nowhere, crate::events::Timer::Config(timer));
}
