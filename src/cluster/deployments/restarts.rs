//! Instances that have failed their liveness probe or run out of memory restart, as Kubernetes' kubelet does it.
//!
//! After a failed probe, callers are not told, and the instance has its shutdown. One without memory is killed at once.
//! Either starts again: the first time at once, then after a back-off that doubles. A crash by a handler is like a lack of
//! memory. An instance that is recycled stops as in a deployment, and has no back-off.

use super::lifecycle::Lifecycle;
use super::{Deployments, Timer};
use crate::core::{Core, Kill, SlotId};
use clock::{Duration, Instant};

/// The kubelet's back-off: the second restart waits for the first of these, and none for more than the second. It
/// is reset after twice that time without a restart (`pkg/kubelet/kubelet.go` in Kubernetes at commit 000d954).
const INITIAL_BACKOFF: Duration = Duration::from_secs(10);
const MAX_BACKOFF: Duration = Duration::from_secs(300);

/// The restarts of an instance.
#[derive(Clone, Copy, Debug)]
pub(super) struct Restarts {
    count: u32,
    /// The end of the last back-off.
    last: Instant,
}

impl Deployments {
    /// An instance has failed its liveness probe.
    pub(crate) fn restart(&mut self, core: &mut Core, id: SlotId) {
        let instance = &mut core.instances[id];
        if self.pod(id).lifecycle.is_some() || !instance.is_up() {
            return;
        }
        instance.killed = Some(Kill::Unhealthy);
        let service = instance.service as usize;
        core.reporter.restarted(service);
        let version = Some(core.revisions.version(id));
        self.pod_mut(id).lifecycle = Some(self.termination(core, service, version));
        self.drain(core, id);
    }

    /// An instance is killed by an event of its own, as a crash needs an empty agenda.
    pub(crate) fn kill_soon(&self, core: &mut Core, id: SlotId, why: Kill) {
        self.set_timer(core, core.now, Timer::Kill(id, why));
    }

    /// Ends an instance if the reason still holds.
    pub(super) fn kill(&mut self, core: &mut Core, id: SlotId, why: Kill) {
        let (service, is_up) = (
            core.instances[id].service as usize,
            core.instances[id].is_up(),
        );
        match why {
            Kill::OutOfMemory if core.lacks_memory(id) => {
                core.reporter.out_of_memory(service);
                core.record_memory_cause(id);
                self.kill_for(core, id, why);
            }
            Kill::Crash if is_up => self.kill_for(core, id, why),
            Kill::Recycled if is_up && self.pod(id).lifecycle.is_none() => {
                core.instances[id].killed = Some(why);
                core.reporter.restarted(service);
                self.replace(core, id, Some(core.revisions.version(id)));
                self.reconcile(core, service as u32);
            }
            _ => {}
        }
    }

    /// An instance has not started within its time.
    pub(crate) fn start_timed_out(&mut self, core: &mut Core, id: SlotId) {
        core.forget_crash_cause(id);
        self.kill_for(core, id, Kill::Unhealthy);
    }

    fn kill_for(&mut self, core: &mut Core, id: SlotId, why: Kill) {
        let service = core.instances[id].service as usize;
        let version = match self.pod(id).lifecycle {
            // It was stopping anyway.
            Some(Lifecycle::Terminating { version, .. }) => version,
            _ => {
                core.instances[id].killed = Some(why);
                core.reporter.restarted(service);
                Some(core.revisions.version(id))
            }
        };
        self.pod_mut(id).lifecycle = Some(Lifecycle::Terminating {
            version,
            refuses_at: core.now,
            deadline: core.now,
        });
        self.drain(core, id);
    }

    /// How long an instance that restarts waits before it starts.
    pub(super) fn back_off(&mut self, core: &Core, id: SlotId) -> Duration {
        if matches!(core.instances[id].killed, None | Some(Kill::Recycled)) {
            return Duration::ZERO;
        }
        let now = core.now;
        let is_recent =
            |restarts: &Restarts| now.since(restarts.last) <= MAX_BACKOFF.saturating_mul(2);
        let before = self.pod(id).restarts.filter(is_recent);
        let count = before.map_or(0, |restarts| restarts.count);
        let delay = match count {
            0 => Duration::ZERO,
            _ => INITIAL_BACKOFF
                .saturating_mul(1 << (count - 1).min(9))
                .min(MAX_BACKOFF),
        };
        let (count, last) = (count + 1, now + delay);
        self.pod_mut(id).restarts = Some(Restarts { count, last });
        delay
    }
}
