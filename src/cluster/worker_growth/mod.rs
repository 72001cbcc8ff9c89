//! Instances that add workers one by one while requests wait, and remove those that are idle.

pub(crate) mod events;

use crate::core::{Address, Core, SlotId};
use crate::stations::Station;
use clock::Instant;
use events::Timer;
use model::{Model, WorkerGrowth};
use std::collections::BTreeMap;

#[derive(Debug)]
pub(crate) struct GrowingWorkers {
    /// By service.
    settings: BTreeMap<u32, WorkerGrowth>,
    /// When an instance last had requests that waited.
    last_wait: BTreeMap<SlotId, Instant>,
}

impl GrowingWorkers {
    pub(crate) fn new(model: &Model) -> Self {
        let settings = (0..model.services.len())
            .filter_map(|at| Some((at as u32, model.services[at].server.worker_growth?)));
        Self {
            settings: settings.collect(),
            last_wait: BTreeMap::new(),
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        let growth = self.settings[&timer.service];
        for id in core.instances_of(timer.service) {
            let instance = &core.instances[id];
            let is_idle = self
                .last_wait
                .get(&id)
                .zip(growth.idle_timeout)
                .is_some_and(|(last, time)| *last + time <= core.now);
            if instance.waiting > 0 && instance.pauses == 0 {
                self.last_wait.insert(id, core.now);
                resize(core, id, instance.workers + 1);
            } else if is_idle {
                resize(core, id, instance.busy.max(growth.min));
            }
        }
        core.set_timer(
            core.now + growth.interval,
            Address::Nowhere,
            crate::events::Timer::WorkerGrowth(timer),
        );
    }
}

fn resize(core: &mut Core, id: SlotId, workers: u32) {
    core.instances[id].set_workers(&mut core.reporter, workers);
    core.assign_free_workers(id);
}

impl Station for GrowingWorkers {
    fn start(&mut self, core: &mut Core) {
        for (service, growth) in self.settings.clone() {
            for id in core.instances_of(service) {
                resize(core, id, growth.min);
            }
            self.timer(core, Timer { service });
        }
    }

    fn crashed(&mut self, core: &mut Core, id: SlotId) {
        if let Some(growth) = self.settings.get(&core.instances[id].service) {
            resize(core, id, growth.min);
        }
    }
}
