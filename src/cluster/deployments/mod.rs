//! Deployments, configuration pushes with a rollback, and autoscaling in the simulated world.
//!
//! `swap` stops and starts instances, `forward` deploys a version, `back` rolls a change back, `probe` checks what
//! was restored, `watch` raises alarms, `surge` replaces instances by new ones beside them, `number` starts and stops
//! instances for an autoscaler. The decisions are made by the state machines of [`protocol::deploy`]. The people,
//! balancers and pipelines involved never fail.

mod back;
pub(crate) mod events;
mod forward;
mod number;
mod probe;
mod surge;
mod swap;
mod unhealthy;
mod watch;

use crate::core::Core;
use crate::core::id::InstanceId;
use crate::core::messages::Address;
use crate::core::sampler;
use crate::core::slab::NONE;
use crate::facts::DeploymentFact;
use crate::stations::Station;
use clock::{Duration, Instant};
use engine::{Keyed, Sampler, stream_key};
use events::{Job, Timer};
use model::{Detector, Discovery, Model, RollbackMode, Service, Shutdown, Strategy, Verify};
use probe::Probes;
use protocol::deploy::{Delay, Roll, Rollback, Signal};
use std::collections::BTreeMap;
use surge::Update;
use swap::InstanceAction;
use unhealthy::Restarts;

/// All deployments, and all configuration pushes with a rollback.
#[derive(Debug, Default)]
pub(crate) struct Deployments {
    /// Deployments in their order, then the pushes of configuration that have a rollback.
    list: Vec<Change>,
    /// By instance: what will happen to it.
    actions: Vec<Option<InstanceAction>>,
    /// By instance: whether its readiness probe succeeds; always true without a probe.
    works: Vec<bool>,
    /// By service: whether it has a readiness probe.
    probed: Vec<bool>,
    /// Instances that have failed their liveness probe.
    restarts: BTreeMap<InstanceId, Restarts>,
    /// By service: the instances that callers may choose, by their numbers in it.
    serving: Vec<Vec<bool>>,
    /// By service: whether callers discover its instances, instead of using a fixed list.
    discovered: Vec<bool>,
    /// By service: how its instances stop.
    shutdown: Vec<Shutdown>,
    /// By service: the version that a deployment that begins now replaces.
    stable: Vec<u32>,
    key: u64,
    draws: u64,
}

/// A deployment or a configuration push.
#[derive(Debug)]
struct Change {
    target: Target,
    /// When it begins, if that is planned.
    at: Option<Instant>,
    mode: Mode,
    signals: Vec<Signal>,
    /// The queues to stop and replay, and the stores to restore.
    replay: Vec<u32>,
    restore: Vec<u32>,
    restore_time: Sampler,
    verify: Option<Verify>,
    attempts: u32,
    /// Whether it makes nothing worse, so that any alarm is false.
    harmless: bool,
    /// Whether it keeps the version.
    restart: bool,
    phase: Phase,
    begun: Instant,
    /// The version, or the configuration, that it replaces.
    before: u32,
    /// Counts up to make earlier timers invalid.
    round: u32,
    /// The order in which instances are being replaced.
    roll: Option<Roll<InstanceId>>,
    /// The same for an update whose new instances start beside the old ones.
    update: Option<Update>,
    /// The number of instances outside of updates.
    desired: u32,
    way: Option<Rollback>,
    probes: Option<Probes>,
    /// Restored instances that have not passed their probes.
    unproven: Vec<InstanceId>,
    /// Whether they have failed the probes in the last attempt.
    failed: bool,
}

#[derive(Clone, Copy, Debug)]
enum Target {
    Version {
        service: u32,
        version: u32,
        strategy: Strategy,
    },
    Push {
        config: u32,
    },
}

#[derive(Clone, Debug)]
enum Mode {
    None,
    Automatic,
    Manual { notice: Sampler, per_step: Sampler },
}

/// The phase of a change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    /// It has not begun.
    Ahead,
    /// It is being deployed, or is deployed, and is watched.
    Out,
    /// There was an alarm, but the rollback has not begun.
    Alarmed,
    /// It is being rolled back.
    Returning,
    /// Nothing more happens to it.
    Over,
}

impl Deployments {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let versions = model.deployments.iter().map(|deployment| {
            let target = Target::Version {
                service: deployment.service as u32,
                // The version of a restart is determined when it begins.
                version: match deployment.restart {
                    true => NONE,
                    false => deployment.version,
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
                ..change
            }
        });
        let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
        let pushes = pushes.filter_map(|push| {
            let target = Target::Push {
                config: push.config,
            };
            Some(Change::new(model, target, push.rollback.as_ref()?, false))
        });
        let list: Vec<Change> = versions.chain(pushes).collect();
        let scales = model
            .services
            .iter()
            .any(|service| service.autoscale.is_some() || service.liveness.is_some());
        if list.is_empty() && !scales {
            return Self::default();
        }
        let serving = model.services.iter().enumerate().map(|(s, service)| {
            (0..model.slots(s))
                .map(|local| local < service.instances)
                .collect()
        });
        Self {
            actions: vec![None; core.instances.len()],
            restarts: BTreeMap::new(),
            works: vec![true; core.instances.len()],
            probed: model.services.iter().map(is_probed).collect(),
            serving: serving.collect(),
            discovered: (model.services.iter())
                .map(|service| service.discovery != Discovery::Static)
                .collect(),
            shutdown: model.services.iter().map(|s| s.shutdown).collect(),
            stable: vec![0; model.services.len()],
            key: stream_key(seed, replication, "deployments", "times"),
            draws: 0,
            list,
        }
    }

    /// A key that no other draw uses.
    fn next_key(&mut self) -> u64 {
        self.draws += 1;
        Keyed::child(self.key, self.draws)
    }

    /// The delay of the operator, if the rollback is manual.
    fn delay(&mut self, change: u32, what: Delay) -> Duration {
        let key = self.next_key();
        match (&self.list[change as usize].mode, what) {
            (Mode::Manual { notice, .. }, Delay::Notice) => notice.sample(&mut Keyed::new(key)),
            (Mode::Manual { per_step, .. }, Delay::Step) => per_step.sample(&mut Keyed::new(key)),
            (Mode::None | Mode::Automatic, _) => Duration::ZERO,
        }
    }
}

impl Change {
    /// Whether it deploys a version of this service.
    fn is_of(&self, service: u32) -> bool {
        matches!(self.target, Target::Version { service: of, .. } if of == service)
    }

    fn new(model: &Model, target: Target, rollback: &model::Rollback, harmless: bool) -> Self {
        // Without an objective, all failures are allowed and nothing burns. The reader of models refuses that.
        let budget = 1.0 - model.slo.availability.unwrap_or(0.0);
        let signals = rollback.detect.iter().map(|detector| match *detector {
            Detector::ErrorRate {
                above,
                over,
                minimum,
            } => Signal::ErrorRate {
                above,
                over,
                minimum,
            },
            Detector::Latency {
                quantile,
                above,
                over,
                minimum,
            } => Signal::Latency {
                quantile,
                above,
                over,
                minimum,
            },
            Detector::BurnRate {
                above,
                long,
                short,
                minimum,
            } => Signal::BurnRate {
                above,
                budget,
                long,
                short,
                minimum,
            },
            Detector::Health { over } => Signal::Health { over },
        });
        Self {
            target,
            at: None,
            mode: match &rollback.mode {
                RollbackMode::None => Mode::None,
                RollbackMode::Automatic => Mode::Automatic,
                RollbackMode::Manual { notice, per_step } => Mode::Manual {
                    notice: sampler::lower(notice),
                    per_step: sampler::lower(per_step),
                },
            },
            signals: signals.collect(),
            replay: rollback.replay.iter().map(|&queue| queue as u32).collect(),
            restore: rollback.restore.iter().map(|&store| store as u32).collect(),
            restore_time: sampler::lower(&rollback.restore_time),
            verify: rollback.verify,
            attempts: rollback.attempts,
            harmless,
            restart: false,
            phase: Phase::Ahead,
            begun: Instant::ZERO,
            before: 0,
            round: 0,
            roll: None,
            update: None,
            desired: 0,
            way: None,
            probes: None,
            unproven: Vec::new(),
            failed: false,
        }
    }
}

impl Deployments {
    /// Reports a fact about a change.
    fn state(&self, core: &mut Core, change: u32, fact: DeploymentFact) {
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
        self.list[number as usize].phase = phase;
        if phase != Phase::Out {
            core.detectors.unwatch(number);
        }
        self.tell_service(core, number);
    }

    /// Sets the order in which a change replaces instances; `None`: it replaces none.
    fn set_roll(&mut self, core: &mut Core, number: u32, roll: Option<Roll<InstanceId>>) {
        let before = std::mem::replace(&mut self.list[number as usize].roll, roll);
        for &id in before.iter().flat_map(Roll::outstanding) {
            core.instances[id].replaced_by = None;
        }
        self.tell_service(core, number);
    }

    /// Suspends autoscaling of a service while a version of it is rolled out or back.
    fn tell_service(&self, core: &mut Core, number: u32) {
        let Target::Version { service, .. } = self.list[number as usize].target else {
            return;
        };
        let is_busy = |change: &Change| match change.phase {
            Phase::Out => change.roll.is_some() || change.update.is_some(),
            Phase::Alarmed | Phase::Returning => true,
            Phase::Ahead | Phase::Over => false,
        };
        let mut changes = self.list.iter();
        core.services[service as usize].is_changing =
            changes.any(|change| change.is_of(service) && is_busy(change));
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        let is_stale = |change: u32, round: u32| self.list[change as usize].round != round;
        match timer {
            Timer::Batch { change, round }
            | Timer::Probe { change, round }
            | Timer::Spread { change, round }
            | Timer::Turn { change, round }
            | Timer::Available { change, round }
                if is_stale(change, round) => {}
            Timer::Begin(change) => self.begin_deployment(core, change),
            Timer::Drain(instance) => self.drain(core, instance),
            Timer::Batch { change, .. } => self.next_batch(core, change),
            Timer::Look { change, watch } => self.look(core, change, watch),
            Timer::Wake { change } => {
                let way = self.list[change as usize].way.as_mut();
                if let Some(next) = way.map(Rollback::wake) {
                    self.go_back(core, change, next);
                }
            }
            Timer::Restored { change } => self.store_is_restored(core, change),
            Timer::Probe { change, .. } => self.probe_again(core, change),
            Timer::Spread { change, .. } => self.await_spread(core, change),
            Timer::Turn { change, .. } => self.turn_when_known(core, change),
            Timer::Available { change, .. } => self.continue_update(core, change),
        }
    }
}

impl Station for Deployments {
    /// Schedules deployments; no caller chooses an instance on standby.
    fn start(&mut self, core: &mut Core) {
        for (number, change) in (0..).zip(&self.list) {
            if let Some(at) = change.at {
                self.set_timer(core, at, Timer::Begin(number));
            }
        }
        for service in 0..self.serving.len() {
            if self.serving[service].contains(&false) {
                self.show_serving(core, service as u32);
            }
        }
    }

    fn crashed(&mut self, core: &mut Core, id: InstanceId) {
        if !self.actions.is_empty() {
            self.works[id.index()] = !self.is_probed(core, id);
            self.readiness_changed(core, id);
        }
    }

    fn started(&mut self, core: &mut Core, id: InstanceId) {
        core.instances[id].is_unhealthy = false;
        if !self.actions.is_empty() && !self.is_probed(core, id) {
            self.readiness(core, id, true);
        }
    }
}

impl Deployments {
    fn is_probed(&self, core: &Core, id: InstanceId) -> bool {
        self.probed[core.instances[id].service as usize]
    }

    /// An instance has become ready, or not ready.
    pub(crate) fn readiness(&mut self, core: &mut Core, id: InstanceId, works: bool) {
        if self.actions.is_empty() {
            return;
        }
        self.works[id.index()] = works;
        if works && self.actions[id.index()] == Some(InstanceAction::Starts) {
            self.actions[id.index()] = None;
            self.has_version(core, id);
        }
        self.readiness_changed(core, id);
    }
}

/// Whether a probe says when an instance is ready.
fn is_probed(service: &Service) -> bool {
    matches!(&service.discovery, Discovery::Kubernetes(kubernetes) if kubernetes.readiness.is_some())
}

/// The instances of a service that serve requests, or will once they are ready.
fn current(core: &Core, service: u32) -> Vec<InstanceId> {
    with(core, service, true)
}

/// Its other instances: they are on standby, or were last.
fn others(core: &Core, service: u32) -> Vec<InstanceId> {
    with(core, service, false)
}

fn with(core: &Core, service: u32, is_current: bool) -> Vec<InstanceId> {
    let instances = core.instances.entries();
    let all = instances.filter(|(_, i)| i.service == service && i.is_current == is_current);
    all.map(|(id, _)| id).collect()
}
