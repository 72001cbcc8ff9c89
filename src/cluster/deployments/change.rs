//! The state of one change: a deployment, or a configuration push with a rollback.

use super::replica_sets::SetId;
use super::verification::Verification;
use crate::core::{SlotId, WatchTarget, sampler};
use clock::{Duration, Instant};
use engine::Sampler;
use model::{Detector, Model, RollbackMode, Strategy, Verify, consumer_group_mask};
use protocol::deploy::{Rollback, Signal};
use std::collections::BTreeSet;

/// A deployment or a configuration push.
#[derive(Debug)]
pub(super) struct Change {
    pub(super) target: ChangeTarget,
    /// When it begins, if that is planned.
    pub(super) at: Option<Instant>,
    pub(super) mode: Operator,
    pub(super) signals: Vec<Signal>,
    /// The services that get it.
    pub(super) services: Vec<u32>,
    /// The queues to stop and replay, each with the consumer groups of what is rolled back, and the stores to restore.
    pub(super) replay: Vec<(u32, u64)>,
    pub(super) restore: Vec<u32>,
    pub(super) restore_time: Sampler,
    pub(super) verify: Option<Verify>,
    pub(super) attempts: u32,
    /// Whether it makes nothing worse, so that any alarm is false.
    pub(super) harmless: bool,
    /// Whether it keeps the version.
    pub(super) restart: bool,
    /// Whether its last step stops instances or starts cold ones, which does not show at that instant.
    pub(super) has_late_effects: bool,
    pub(super) phase: Phase,
    pub(super) began_at: Instant,
    /// The set of instances that it replaces.
    pub(super) previous: u32,
    /// Counts up to make earlier timers invalid.
    pub(super) round: u32,
    /// The time from its start until an operator rolls it back.
    pub(super) rollback_after: Option<Duration>,
    /// The earlier versions that do not differ from its own.
    pub(super) earlier_equal_versions: Vec<u32>,
    /// The set of instances that it brings.
    pub(super) set: SetId,
    pub(super) has_alarmed: bool,
    pub(super) rollback: Option<Rollback>,
    pub(super) verification: Option<Verification>,
    /// Restored instances that have not passed their probes.
    pub(super) unverified: Vec<SlotId>,
    /// Whether they have failed the probes in the last attempt.
    pub(super) failed: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum ChangeTarget {
    Version {
        service: u32,
        version: u32,
        strategy: Strategy,
    },
    /// By its number among all pushes.
    Push(u32),
}

#[derive(Clone, Debug)]
pub(super) enum Operator {
    None,
    Automatic,
    Manual { notice: Sampler, per_step: Sampler },
}

/// The phase of a change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Phase {
    /// It has not begun.
    Pending,
    /// It is being deployed, or is deployed, and is watched.
    Active,
    /// There was an alarm, but the rollback has not begun.
    Alarmed,
    /// It is being rolled back.
    RollingBack,
    /// Nothing more happens to it.
    Finished,
}

impl Change {
    /// `None` for a configuration push.
    pub(super) fn service(&self) -> Option<u32> {
        match self.target {
            ChangeTarget::Version { service, .. } => Some(service),
            ChangeTarget::Push(_) => None,
        }
    }

    pub(super) fn watched(&self) -> WatchTarget {
        match self.target {
            ChangeTarget::Version { version, .. } => WatchTarget::Version(version),
            ChangeTarget::Push(push) => WatchTarget::Push(push),
        }
    }

    /// Whether each of its alerts has seen a whole window.
    pub(super) fn has_been_judged(&self, now: Instant) -> bool {
        self.signals.iter().all(|signal| match *signal {
            Signal::ErrorRate { over, .. }
            | Signal::Latency { over, .. }
            | Signal::BurnRate { short: over, .. }
            | Signal::Health { over } => now.since(self.began_at) > over,
        })
    }

    /// Whether the instances that it restores now are to be probed.
    pub(super) fn needs_verification(&self) -> bool {
        self.phase == Phase::RollingBack && self.verify.is_some() && !self.failed
    }

    pub(super) fn new(
        model: &Model,
        target: ChangeTarget,
        rollback: &model::Rollback,
        harmless: bool,
    ) -> Self {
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
        let has_late_effects = match target {
            ChangeTarget::Version {
                service, strategy, ..
            } => {
                matches!(
                    strategy,
                    Strategy::RollingUpdate { .. } | Strategy::BlueGreen
                ) || model.services[service as usize].lifecycle.warm_up.is_some()
            }
            ChangeTarget::Push(_) => false,
        };
        let services = match target {
            ChangeTarget::Version { service, .. } => BTreeSet::from([service as usize]),
            ChangeTarget::Push(push) => (model.config.iter())
                .flat_map(|centre| centre.services(push as usize))
                .collect(),
        };
        let owners = rollback
            .restore
            .iter()
            .map(|store| model.stores[*store].owner);
        let rolled_back = BTreeSet::from_iter(owners.chain(services.clone()));
        let replay = (rollback.replay.iter()).map(|&queue| {
            (
                queue as u32,
                consumer_group_mask(model, queue, &rolled_back),
            )
        });
        Self {
            target,
            services: services.iter().map(|&service| service as u32).collect(),
            has_late_effects,
            at: None,
            mode: match &rollback.mode {
                RollbackMode::None => Operator::None,
                RollbackMode::Automatic => Operator::Automatic,
                RollbackMode::Manual { notice, per_step } => Operator::Manual {
                    notice: sampler::lower(notice),
                    per_step: sampler::lower(per_step),
                },
            },
            signals: signals.collect(),
            replay: replay.collect(),
            restore: rollback.restore.iter().map(|&store| store as u32).collect(),
            restore_time: sampler::lower(&rollback.restore_time),
            verify: rollback.verify,
            attempts: rollback.attempts,
            harmless,
            restart: false,
            phase: Phase::Pending,
            began_at: Instant::ZERO,
            previous: 0,
            round: 0,
            rollback_after: None,
            earlier_equal_versions: Vec::new(),
            set: 0,
            has_alarmed: false,
            rollback: None,
            verification: None,
            unverified: Vec::new(),
            failed: false,
        }
    }
}
