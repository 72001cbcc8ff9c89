//! What a reconciler knows of each instance, and the one meaning of "ready".
//!
//! An instance is *ready* from the end of its start and its first successful readiness probe, until it crashes, fails its
//! probes or begins to stop. Kubernetes goes on counting the pods of a node that has vanished until that times out.
//! An instance is *available* once it has been ready for `min_ready`.

use super::lifecycle::Lifecycle;
use super::replica_sets::SetId;
use super::restarts::Restarts;
use super::{Deployments, Timer, current};
use crate::core::{Core, SlotId};
use clock::Instant;
use model::{Discovery, Strategy};

/// One instance.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pod {
    /// The set whose version it runs, or will run.
    pub(super) set: SetId,
    /// Whether it has not been ready since it got that version.
    pub(super) is_new: bool,
    /// Whether it has stopped being ready before it was available.
    has_failed_early: bool,
    /// `None`: nothing is about to happen to it.
    pub(super) lifecycle: Option<Lifecycle>,
    /// From when it is available; `None`: it is not ready.
    pub(super) available_at: Option<Instant>,
    /// Since when it is down or fails its probes.
    pub(super) unhealthy_since: Option<Instant>,
    /// Whether callers may choose it.
    pub(super) serves: bool,
    pub(super) restarts: Option<Restarts>,
    /// When its node is there, if that has no size.
    pub(super) node_ready_at: Instant,
    /// The number of `stop` faults that keep it down.
    pub(super) stops: u32,
    /// The fault that wants it off its node.
    pub(super) drained_by: Option<u32>,
}

impl Pod {
    /// At the start of a run.
    pub(super) fn new(runs: bool) -> Self {
        Self {
            set: 0,
            is_new: false,
            has_failed_early: false,
            lifecycle: (!runs).then_some(Lifecycle::Standby),
            available_at: runs.then_some(Instant::ZERO),
            unhealthy_since: None,
            serves: runs,
            restarts: None,
            node_ready_at: Instant::ZERO,
            stops: 0,
            drained_by: None,
        }
    }

    pub(super) fn is_ready(&self) -> bool {
        self.available_at.is_some()
    }

    pub(super) fn is_available(&self, now: Instant) -> bool {
        self.available_at.is_some_and(|at| at <= now)
    }

    /// Whether a batch still has to wait for it.
    pub(super) fn is_unproven(&self, now: Instant) -> bool {
        self.is_new
            || self
                .available_at
                .map_or(self.has_failed_early, |at| at > now)
    }

    pub(super) fn lose_readiness(&mut self, now: Instant) {
        if let Some(available_at) = self.available_at.take() {
            self.has_failed_early = available_at > now;
        }
    }
}

impl Deployments {
    /// An instance has become ready, or is known not to be.
    pub(crate) fn readiness(&mut self, core: &mut Core, id: SlotId, is_ready: bool) {
        let Some(pod) = self.pods.get_mut(id.index()) else {
            return;
        };
        if !is_ready {
            pod.lose_readiness(core.now);
            pod.unhealthy_since.get_or_insert(core.now);
        } else if core.instances[id].has_started()
            && matches!(pod.lifecycle, None | Some(Lifecycle::Starting))
        {
            self.mark_ready(core, id);
        }
        self.reconcile(core, core.instances[id].service);
    }

    pub(super) fn pod_crashed(&mut self, core: &mut Core, id: SlotId) {
        core.instances[id].first_ready = Instant::NEVER;
        let is_kubernetes = matches!(
            self.service_of(core, id).discovery,
            Discovery::Kubernetes(_)
        );
        if is_kubernetes && core.has_vanished(id) && self.pod(id).is_ready() {
            self.pod_mut(id).unhealthy_since = Some(core.now);
        } else {
            self.readiness(core, id, false);
        }
    }

    pub(super) fn pod_started(&mut self, core: &mut Core, id: SlotId) {
        let discovery = &self.service_of(core, id).discovery;
        let is_probed = matches!(discovery, Discovery::Kubernetes(own) if own.readiness.is_some());
        self.readiness(core, id, !is_probed);
    }

    fn mark_ready(&mut self, core: &mut Core, id: SlotId) {
        let (instance, pod) = (&mut core.instances[id], &mut self.pods[id.index()]);
        let (service, is_current) = (instance.service, instance.is_current);
        let own = &mut self.services[service as usize];
        let available_at = core.now + own.min_ready();
        (pod.available_at, pod.unhealthy_since) = (Some(available_at), None);
        instance.first_ready = instance.first_ready.min(core.now);
        if pod.lifecycle.take().is_some() {
            instance.replaced_by = None;
            let mut serves = is_current && own.withheld != Some(pod.set);
            let is_updated = std::mem::take(&mut pod.is_new) && pod.set == own.sets.target;
            if let Some(rollout) = own.rollout.as_mut().filter(|_| is_updated) {
                rollout.updated.push(id);
                // A batch serves once it is verified. A rolling update cannot wait for that, as it stops other instances.
                serves &= matches!(own.strategy, Strategy::RollingUpdate { .. })
                    || !self.changes[rollout.change as usize].needs_verification();
            }
            self.set_serving(core, id, serves);
        }
        if available_at > core.now {
            self.set_timer(core, available_at, Timer::Reconcile(service));
        }
    }

    /// The available instances of each set of a service.
    pub(super) fn available_by_set(&self, core: &Core, service: u32) -> Vec<u32> {
        let mut available = vec![0; self.services[service as usize].sets.all.len()];
        for pod in current(core, service).into_iter().map(|id| self.pod(id)) {
            available[pod.set] += u32::from(pod.is_available(core.now));
        }
        available
    }

    /// Brings the counters of a service's instances up to date.
    pub(super) fn count_instances(&self, core: &mut Core, service: u32) {
        let (ids, from) = (core.instances_of(service), core.reporter.counters.from);
        let Some(census) = core.reporter.counters.census.get_mut(&(service as usize)) else {
            return;
        };
        let (mut ready, mut pods, mut is_draining) = (vec![0; census.versions()], 0, false);
        let mut stopping = 0;
        for id in ids {
            let pod = self.pod(id);
            let is_ready = pod.is_ready() && core.instances[id].is_current;
            ready[core.revisions.version(id) as usize] += u64::from(is_ready);
            pods += u64::from(!matches!(
                pod.lifecycle,
                Some(Lifecycle::Standby | Lifecycle::Held(_))
            ));
            stopping += u64::from(core.instances[id].terminating && !core.instances[id].is_current);
            is_draining |= pod.drained_by.is_some();
        }
        census.set((from, core.now), &ready, (pods, stopping), is_draining);
    }
}
