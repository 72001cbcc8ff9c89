//! Instances that have failed their liveness probe restart, as Kubernetes' kubelet does it.
//!
//! Callers are not told. The instance has its shutdown, and starts again: the first time at once, then after a back-off
//! that doubles.

use super::Deployments;
use crate::core::{Core, InstanceId};
use clock::{Duration, Instant};

/// The kubelet's back-off: the second restart waits for the first of these, and none for more than the second. It
/// is reset after twice that time without a restart.
const INITIAL_BACKOFF: Duration = Duration::from_secs(10);
const MAX_BACKOFF: Duration = Duration::from_secs(300);

/// The restarts of an instance.
#[derive(Clone, Copy, Debug)]
pub(super) struct Restarts {
    count: u32,
    last: Instant,
}

impl Deployments {
    /// An instance has failed its liveness probe.
    pub(crate) fn restart(&mut self, core: &mut Core, id: InstanceId) {
        let instance = &mut core.instances[id];
        if self.lifecycles[id.index()].is_some() || !instance.is_up() {
            return;
        }
        instance.is_unhealthy = true;
        let service = instance.service as usize;
        core.reporter.restarted(service);
        let version = Some(core.revisions.version(id));
        self.lifecycles[id.index()] = Some(self.termination(core, service, version));
        self.drain(core, id);
    }

    /// How long an instance that restarts waits before it starts.
    pub(super) fn back_off(&mut self, core: &Core, id: InstanceId) -> Duration {
        if !core.instances[id].is_unhealthy {
            return Duration::ZERO;
        }
        let now = core.now;
        let is_recent =
            |restarts: &Restarts| now.since(restarts.last) <= MAX_BACKOFF.saturating_mul(2);
        let before = self.restarts.get(&id).copied().filter(is_recent);
        let count = before.map_or(0, |restarts| restarts.count);
        let (next, last) = (count + 1, now);
        self.restarts.insert(id, Restarts { count: next, last });
        match count {
            0 => Duration::ZERO,
            _ => INITIAL_BACKOFF
                .saturating_mul(1 << (count - 1).min(9))
                .min(MAX_BACKOFF),
        }
    }
}
