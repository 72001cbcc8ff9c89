//! Instances that get another version, or stop permanently: they begin to stop, finish their requests, go down,
//! and may start again.
//!
//! An instance that begins to stop announces it at once. Callers with a static list of instances leave it out
//! at that moment, as the deployment updates the list. Others learn of it by their discovery, and send requests
//! until then. It serves these during the service's `pre_stop`. Afterwards it refuses new requests, and answers
//! the ones that it has. Those that it has not answered when its `grace` is over are lost as in a crash.

use super::{Deployments, Timer};
use crate::core::{Core, InstanceId, Notice};
use clock::{Duration, Instant};
use model::CrashMode;

/// The time between two checks whether an instance has finished its requests.
const DRAIN_CHECK: Duration = Duration::from_millis(10);

/// What will happen to an instance.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Lifecycle {
    /// It finishes its requests and stops. Then it starts with the version, or stays down (`None`).
    Terminating {
        version: Option<u32>,
        /// From then on it refuses new requests.
        refuses_at: Instant,
        /// Then it stops in any case.
        deadline: Instant,
    },
    /// It starts with its new version.
    Starting,
    /// It is on standby, and down.
    Standby,
}

impl Deployments {
    /// An instance gets a version: it stops and starts again, or starts. `None`: it stops, and is on standby
    /// from then on.
    pub(super) fn replace(&mut self, core: &mut Core, id: InstanceId, version: Option<u32>) {
        let service = core.instances[id].service as usize;
        if !self.discovered[service] {
            self.set_serving(core, id, false);
        }
        match (self.lifecycle(core, id), version) {
            (Some(Lifecycle::Standby), None) => {}
            (Some(Lifecycle::Standby), Some(version)) => self.start_instance(core, id, version),
            (
                Some(Lifecycle::Terminating {
                    refuses_at,
                    deadline,
                    ..
                }),
                _,
            ) => {
                let terminating = Lifecycle::Terminating {
                    version,
                    refuses_at,
                    deadline,
                };
                self.set_lifecycle(core, id, terminating);
            }
            (Some(Lifecycle::Starting) | None, _) => {
                self.set_lifecycle(core, id, self.termination(core, service, version));
                if core.instances[id].has_started() {
                    core.notify(Notice::Terminating(id));
                }
                self.drain(core, id);
            }
        }
    }

    /// The state of an instance of a service that begins to stop now.
    pub(super) fn termination(
        &self,
        core: &Core,
        service: usize,
        version: Option<u32>,
    ) -> Lifecycle {
        let shutdown = self.shutdown[service];
        Lifecycle::Terminating {
            version,
            refuses_at: core.now + shutdown.pre_stop,
            deadline: core.now + shutdown.grace,
        }
    }

    fn set_lifecycle(&mut self, core: &mut Core, id: InstanceId, lifecycle: Lifecycle) {
        core.instances[id].terminating = matches!(lifecycle, Lifecycle::Terminating { .. });
        self.lifecycles[id.index()] = Some(lifecycle);
    }

    /// What will happen to an instance. One that the model created on standby has no entry.
    pub(super) fn lifecycle(&self, core: &Core, id: InstanceId) -> Option<Lifecycle> {
        let stands_by = core.instances[id].is_standby;
        stands_by
            .then_some(Lifecycle::Standby)
            .or(self.lifecycles[id.index()])
    }

    /// Whether an instance runs a version, or will.
    pub(super) fn runs_or_will_run(&self, core: &Core, id: InstanceId, wanted: u32) -> bool {
        match self.lifecycle(core, id) {
            Some(Lifecycle::Terminating { version, .. }) => version == Some(wanted),
            Some(Lifecycle::Standby) => false,
            Some(Lifecycle::Starting) | None => core.revisions.version(id) == wanted,
        }
    }

    /// Continues to stop an instance: it refuses new requests after `pre_stop`, and stops once it has finished
    /// its requests, or its time is over.
    pub(super) fn drain(&mut self, core: &mut Core, id: InstanceId) {
        let Some(Lifecycle::Terminating {
            version,
            refuses_at,
            deadline,
        }) = self.lifecycles[id.index()]
        else {
            return;
        };
        // An instance that has crashed in the meantime has nothing to wait for.
        if core.now < refuses_at && core.instances[id].has_started() {
            self.set_timer(
                core,
                (core.now + DRAIN_CHECK).min(refuses_at),
                Timer::Drain(id),
            );
            return;
        }
        if core.instances[id].refuses_since == Instant::NEVER {
            self.stop_accepting(core, id);
        }
        if core.now < deadline && core.has_work(id) {
            self.set_timer(
                core,
                (core.now + DRAIN_CHECK).min(deadline),
                Timer::Drain(id),
            );
            return;
        }
        self.stop_instance(core, id);
        match version {
            Some(version) => self.start_instance(core, id, version),
            None => {
                self.set_lifecycle(core, id, Lifecycle::Standby);
                core.give_up_node(id);
            }
        }
    }

    fn stop_accepting(&mut self, core: &mut Core, id: InstanceId) {
        let instance = &mut core.instances[id];
        instance.refuses_since = core.now;
        instance.update_flags();
        core.disconnect(id);
        core.notify(Notice::Draining(id));
    }

    fn stop_instance(&mut self, core: &mut Core, id: InstanceId) {
        core.instances[id].refuses_since = Instant::NEVER;
        core.crash(id, CrashMode::Refuse);
        if core.instances[id].killed.is_some() {
            core.end_pauses(id);
        }
        core.instances[id].is_standby = true;
        core.instances[id].crash_mode = core.crash_mode(id);
    }

    fn start_instance(&mut self, core: &mut Core, id: InstanceId, version: u32) {
        core.set_version(id, version);
        core.instances[id].is_standby = false;
        self.set_lifecycle(core, id, Lifecycle::Starting);
        let delay = self.back_off(core, id).max(self.node_wait(core, id));
        core.restart_after(id, delay);
    }

    /// An instance has no node: callers leave it out until it is ready on another one.
    pub(crate) fn unplaced(&mut self, core: &mut Core, id: InstanceId) {
        self.set_serving(core, id, false);
        if self.lifecycle(core, id).is_none() {
            self.set_lifecycle(core, id, Lifecycle::Starting);
        }
    }

    /// Sets whether callers may choose an instance.
    pub(super) fn set_serving(&mut self, core: &mut Core, id: InstanceId, serves: bool) {
        let instance = &mut core.instances[id];
        if serves {
            instance.set_reserve(&mut core.reporter, false);
        }
        let (service, local) = (instance.service, instance.local as usize);
        let serving = &mut self.serving[service as usize][local];
        if std::mem::replace(serving, serves) != serves {
            self.publish_rotation(core, service);
        }
    }

    /// Informs the callers of all services with `drained` places of those in the newest configuration.
    pub(crate) fn publish_drained(&self, core: &mut Core) {
        for &(service, _) in self.drained.keys().filter(|(_, config)| *config == 0) {
            self.publish_rotation(core, service);
        }
    }

    /// Informs all callers of a service which instances serve it.
    pub(super) fn publish_rotation(&self, core: &mut Core, service: u32) {
        let drained = [core.revisions.newest().0, 0]
            .into_iter()
            .find_map(|config| self.drained.get(&(service, config)));
        for id in core.instances_of(service) {
            let is_drained = drained.is_some_and(|it| core.is_in(id, it));
            if std::mem::replace(&mut core.instances[id].is_drained, is_drained) != is_drained {
                core.notify(Notice::DrainedChanged(id));
            }
        }
        let all = &self.serving[service as usize];
        let serving = core
            .instances_of(service)
            .zip(all)
            .filter(|(id, serves)| **serves && !core.instances[*id].is_drained);
        let serving = Vec::from_iter(serving.map(|(id, _)| core.instances[id].local));
        core.set_rotation(service, (serving.len() < all.len()).then_some(&serving));
    }
}
