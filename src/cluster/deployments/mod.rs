//! Which instances each service has: deployments and their rollbacks, scaling, stops, drains and restarts.
//!
//! Each service has one `reconciler`. It holds the wanted instances per version (`replica_sets`), knows which are ready
//! (`pods`), and replaces them by its `strategies`, by `blue_green`, or after `disruptions`. `lifecycle` stops and starts
//! single instances, also on an autoscaler's `nodes`, and for `restarts`.
//!
//! A `change` is a deployment, or a configuration push with a rollback. It only sets a reconciler's target: `rollout`
//! begins it, `alarms` watches it, `rollback` reverts it, `verification` probes what was restored, and `settle` waits for
//! its last effects. The people, balancers and pipelines involved never fail.

mod alarms;
mod blue_green;
mod change;
mod disruptions;
pub(crate) mod events;
mod lifecycle;
mod nodes;
mod pods;
mod reconciler;
pub mod replica_sets;
mod restarts;
mod rollback;
mod rollout;
mod settle;
mod strategies;
mod verification;

use crate::census::Census;
use crate::core::{Address, Core, NONE, SlotId};
use crate::facts::DeploymentFact;
use crate::stations::Station;
use change::{Change, ChangeTarget, Operator, Phase};
use clock::{Duration, Instant};
use engine::{Keyed, stream_key};
use events::{Job, Timer};
use lifecycle::Lifecycle;
use model::{Model, Place, earlier_equal_versions, has_instance_turnover};
use pods::Pod;
use protocol::deploy::{Delay, Rollback};
use reconciler::Reconciler;
use std::collections::BTreeMap;
use strategies::Rollout;

/// All reconcilers and changes. It is empty if nothing in the model stops or starts an instance, other than a crash.
#[derive(Debug, Default)]
pub(crate) struct Deployments {
    /// Deployments in their order, then the pushes of configuration that have a rollback.
    changes: Vec<Change>,
    services: Vec<Reconciler>,
    /// By instance.
    pods: Vec<Pod>,
    /// By service and configuration, for services that ever have any: the places that callers leave out all the same.
    drained: BTreeMap<(u32, u32), Vec<Place>>,
    keys: Keys,
}

/// The keys of random draws.
#[derive(Debug, Default)]
struct Keys {
    parent: u64,
    drawn: u64,
}

impl Keys {
    /// A key that no other draw uses.
    fn draw(&mut self) -> u64 {
        self.drawn += 1;
        Keyed::child(self.parent, self.drawn)
    }
}

impl Deployments {
    pub(crate) fn new(model: &Model, core: &mut Core, seed: u64, replication: u32) -> Self {
        let versions = model.deployments.iter().map(|deployment| {
            let target = ChangeTarget::Version {
                service: deployment.service as u32,
                // The version of a restart is determined when it begins.
                version: if deployment.restart {
                    NONE
                } else {
                    deployment.version
                },
                strategy: deployment.strategy,
            };
            let harmless = core
                .revisions
                .is_harmless(deployment.service as u32, deployment.version);
            let change = Change::new(model, target, &deployment.rollback, harmless);
            Change {
                restart: deployment.restart,
                at: Some(deployment.at),
                rollback_after: deployment.rollback_after,
                earlier_equal_versions: earlier_equal_versions(
                    model,
                    deployment.service,
                    deployment.version,
                ),
                ..change
            }
        });
        let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
        let pushes = pushes.zip(0..).filter_map(|(push, number)| {
            let target = ChangeTarget::Push(number);
            Some(Change::new(model, target, push.rollback.as_ref()?, false))
        });
        let changes: Vec<Change> = versions.chain(pushes).collect();
        let services = 0..model.services.len();
        let counted = services
            .clone()
            .filter(|service| has_instance_turnover(model, *service));
        let census = &mut core.reporter.counters.census;
        census.extend(counted.map(|service| (service, Census::of(model, service))));
        let drained = drained(model);
        if changes.is_empty()
            && drained.is_empty()
            && census.is_empty()
            && !services.clone().any(|service| model.may_restart(service))
            && !model.has_limited_nodes()
        {
            return Self::default();
        }
        let pods = core
            .instances
            .iter()
            .map(|instance| Pod::new(instance.is_current));
        Self {
            changes,
            services: Vec::from_iter(services.map(|service| Reconciler::new(model, service))),
            pods: pods.collect(),
            drained,
            keys: Keys {
                parent: stream_key(seed, replication, "deployments", "times"),
                drawn: 0,
            },
        }
    }

    fn pod(&self, id: SlotId) -> &Pod {
        &self.pods[id.index()]
    }

    fn pod_mut(&mut self, id: SlotId) -> &mut Pod {
        &mut self.pods[id.index()]
    }

    fn service_of(&self, core: &Core, id: SlotId) -> &Reconciler {
        &self.services[core.instances[id].service as usize]
    }

    /// The delay of the operator, if the rollback is manual.
    fn delay(&mut self, change: u32, what: Delay) -> Duration {
        let key = self.keys.draw();
        match (&self.changes[change as usize].mode, what) {
            (Operator::Manual { notice, .. }, Delay::Notice) => notice.sample(&mut Keyed::new(key)),
            (Operator::Manual { per_step, .. }, Delay::Step) => {
                per_step.sample(&mut Keyed::new(key))
            }
            (Operator::None | Operator::Automatic, _) => Duration::ZERO,
        }
    }

    /// Reports a fact about a change.
    fn report(&self, core: &mut Core, change: u32, fact: DeploymentFact) {
        core.reporter.deployment(change as usize, fact);
    }

    fn set_timer(&self, core: &mut Core, at: Instant, timer: Timer) {
        core.set_timer(
            at,
            Address::Nowhere,
            crate::events::Timer::Deployment(timer),
        );
    }

    /// Sets the phase of a change.
    fn set_phase(&mut self, core: &mut Core, number: u32, phase: Phase) {
        self.changes[number as usize].phase = phase;
        if phase != Phase::Active {
            core.detectors.unwatch(number);
        }
    }

    /// The rollout that a change has in progress.
    fn rollout_of(&self, change: u32) -> Option<&Rollout> {
        let service = self.changes[change as usize].service()?;
        let rollout = self.services[service as usize].rollout.as_ref();
        rollout.filter(|rollout| rollout.change == change)
    }

    /// A change replaces no further instances. Returns whether it still did.
    fn end_rollout(&mut self, change: u32) -> bool {
        let service = self.changes[change as usize].service();
        service.is_some_and(|service| self.services[service as usize].rollout.take().is_some())
    }

    fn is_rolling_back(&self, service: u32) -> bool {
        self.changes.iter().any(|change| {
            change.service() == Some(service)
                && matches!(change.phase, Phase::Alarmed | Phase::RollingBack)
        })
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        let is_stale = |change: u32, round: u32| self.changes[change as usize].round != round;
        match timer {
            Timer::Batch { change, round }
            | Timer::Probe { change, round }
            | Timer::CheckPropagation { change, round, .. }
            | Timer::CheckDiscovered { change, round }
            | Timer::OperatorReady { change, round }
                if is_stale(change, round) => {}
            Timer::Begin(change) => self.begin_deployment(core, change),
            Timer::Undo(change) => self.undo(core, change),
            Timer::CheckProgress(change) => self.check_progress(core, change),
            Timer::Reconcile(service) => self.reconcile(core, service),
            Timer::Drain(id) => {
                self.drain(core, id);
                if !matches!(self.pod(id).lifecycle, Some(Lifecycle::Terminating { .. })) {
                    self.reconcile(core, core.instances[id].service);
                }
            }
            Timer::Evict(id) => {
                self.try_eviction(core, id);
                self.reconcile(core, core.instances[id].service);
            }
            Timer::Kill(instance, why) => self.kill(core, instance, why),
            Timer::Batch { change, round } => {
                self.judge_canary(core, change);
                // The rollback of an alarm has a rollout of its own.
                let own = &self.changes[change as usize];
                if let Some(service) = own.service().filter(|_| own.round == round) {
                    self.resume_rollout(core, service);
                }
            }
            Timer::Evaluate { change, watch } => self.evaluate_detector(core, change, watch),
            Timer::OperatorReady { change, .. } => {
                let rollback = self.changes[change as usize].rollback.as_mut();
                if let Some(next) = rollback.map(Rollback::wake) {
                    self.continue_rollback(core, change, next);
                }
            }
            Timer::Restored { change } => self.store_restored(core, change),
            Timer::Probe { change, .. } => self.send_probes(core, change),
            Timer::CheckPropagation { change, serial, .. } => {
                self.await_propagation(core, change, serial)
            }
            Timer::CheckDiscovered { change, .. } => self.switch_when_discovered(core, change),
            Timer::CheckSettled { change, was_quiet } => {
                self.check_settled(core, change, was_quiet)
            }
        }
    }
}

impl Station for Deployments {
    /// Schedules deployments; no caller chooses an instance on standby.
    fn start(&mut self, core: &mut Core) {
        for (number, change) in (0..).zip(&self.changes) {
            if let Some(at) = change.at {
                self.set_timer(core, at, Timer::Begin(number));
            }
        }
        self.publish_drained(core);
        for service in 0..self.services.len() as u32 {
            if core.instances_of(service).any(|id| !self.pod(id).serves) {
                self.publish_rotation(core, service);
            }
            self.count_instances(core, service);
        }
    }

    fn audit(&self, core: &Core) -> Vec<String> {
        let services = 0..self.services.len() as u32;
        services
            .filter_map(|service| self.audit_service(core, service))
            .collect()
    }

    fn crashed(&mut self, core: &mut Core, id: SlotId) {
        if !self.pods.is_empty() {
            self.pod_crashed(core, id);
        }
    }

    fn started(&mut self, core: &mut Core, id: SlotId) {
        if core.instances[id].is_current {
            core.instances[id].replaced_by = None;
        }
        core.instances[id].killed = None;
        if !self.pods.is_empty() {
            self.pod_started(core, id);
        }
    }
}

fn drained(model: &Model) -> BTreeMap<(u32, u32), Vec<Place>> {
    let mut all = BTreeMap::new();
    for service in (0..model.services.len()).filter(|it| model.is_ever_drained(*it)) {
        all.insert(
            (service as u32, 0),
            model.services[service].balancing.drained.clone(),
        );
        for it in model
            .revisions
            .iter()
            .filter(|it| (it.service, it.version) == (service, 0))
        {
            all.insert(
                (service as u32, it.config),
                it.settings.balancing.drained.clone(),
            );
        }
    }
    all
}

/// The instances of a service that serve requests, or will once they are ready.
fn current(core: &Core, service: u32) -> Vec<SlotId> {
    with(core, service, true)
}

/// Its other instances: they are on standby, or were last.
fn standby(core: &Core, service: u32) -> Vec<SlotId> {
    with(core, service, false)
}

fn with(core: &Core, service: u32, is_current: bool) -> Vec<SlotId> {
    let all = core.instances_of(service);
    all.filter(|id| core.instances[*id].is_current == is_current)
        .collect()
}
