//! Evaluates the detectors of bad changes, which raise an alarm if requests end too badly.

use super::{ChangeTarget, Deployments, Operator, Phase, Timer};
use crate::core::Core;
use crate::facts::DeploymentFact;
use protocol::deploy::{Plan, Rollback};

impl Deployments {
    /// A detector is evaluated.
    pub(super) fn evaluate_detector(&mut self, core: &mut Core, number: u32, watch: u32) {
        let healthy = self.is_healthy(core, number);
        let look = core.detectors.evaluate(core.now, number, watch, healthy);
        let Some((is_alarmed, interval)) = look else {
            return;
        };
        if !is_alarmed {
            let (at, change) = (core.now + interval, number);
            self.set_timer(core, at, Timer::Evaluate { change, watch });
            return;
        }
        let change = &self.changes[number as usize];
        let harmless = change.harmless;
        self.report(core, number, DeploymentFact::Alarm { harmless });
        if let Operator::None = change.mode {
            // An alarm without consequences is reported only once.
            core.detectors.unwatch(number);
            return;
        }
        let plan = Plan {
            queues: change.replay.len() as u32,
            stores: change.restore.len() as u32,
            attempts: change.attempts,
        };
        self.set_phase(core, number, Phase::Alarmed);
        let (rollback, next) = Rollback::begin(plan, &mut |delay| self.delay(number, delay));
        self.changes[number as usize].rollback = Some(rollback);
        self.continue_rollback(core, number, next);
    }

    /// Whether all instances that have the change are up.
    fn is_healthy(&self, core: &Core, number: u32) -> bool {
        let mut instances = core.instances.entries();
        match self.changes[number as usize].target {
            ChangeTarget::Version {
                service, version, ..
            } => !instances.any(|(id, instance)| {
                let has_it = instance.service == service && core.revisions.version(id) == version;
                has_it && !instance.is_standby && !instance.has_started()
            }),
            ChangeTarget::Push { config } => !instances.any(|(id, instance)| {
                let affected = core.revisions.has_revisions(instance.service);
                affected && core.revisions.of(id).1 == config && !instance.has_started()
            }),
        }
    }
}
