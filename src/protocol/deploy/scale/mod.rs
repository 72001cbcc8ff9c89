//! The number of instances of a service, by the rules of Kubernetes' horizontal pod autoscaler (`horizontal.go`,
//! `replica_calculator.go` in `pkg/controller/podautoscaler`, version 1.33).
//!
//! Desired instances = current × measured ÷ target, rounded up, with a tolerance around the target. What the service
//! gets is then limited by a [`Stabilizer`].

pub mod behavior;
pub mod stabilizer;

pub use behavior::{ScalingBehavior, ScalingChange, ScalingPolicy, ScalingRules, SelectPolicy};
pub use stabilizer::Stabilizer;

/// The tolerated distance of a measurement from its target, relative to the target.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tolerance {
    /// Above the target.
    pub up: f64,
    /// Below the target.
    pub down: f64,
}

impl Default for Tolerance {
    /// 10 % either way (`--horizontal-pod-autoscaler-tolerance`).
    fn default() -> Self {
        Self { up: 0.1, down: 0.1 }
    }
}

/// The measurements for one evaluation.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Load {
    /// The number of instances that are ready.
    pub ready: u32,
    /// The number of instances that are pending or starting. They count as idle when scaling up, and not at
    /// all when scaling down.
    pub unready: u32,
    /// The number of instances without metrics, such as those that are down. They count as idle when scaling up.
    pub missing: u32,
    /// What each of those counts as when scaling down.
    pub when_missing: f64,
    /// The sum of the measurements of all ready instances.
    pub total: f64,
}

impl Load {
    /// All instances, ready or not.
    pub fn instances(&self) -> u32 {
        self.ready + self.unready + self.missing
    }

    /// The number of instances for which the measurement would be on target; the present one within the tolerance,
    /// and if no instance is ready.
    /// The service is scaled to `replicas`, and may have another number of instances during a rollout.
    pub fn desired(&self, replicas: u32, target: f64, tolerance: Tolerance) -> u32 {
        if self.ready == 0 {
            return replicas;
        }
        let scales_up = self.total / target > f64::from(self.ready);
        // What is unknown is assumed to speak against the change.
        let (total, counted) = if scales_up {
            (self.total, self.instances())
        } else {
            let assumed = f64::from(self.missing) * self.when_missing;
            (self.total + assumed, self.ready + self.missing)
        };
        // The number of instances that would be on target.
        let needed = total / target;
        let ratio = needed / f64::from(counted);
        let tolerated = if ratio > 1.0 {
            tolerance.up
        } else {
            tolerance.down
        };
        // The small numbers absorb rounding: 55 % is 10 % above 50 %, and three instances on target are three.
        if (ratio - 1.0).abs() <= tolerated + 1e-9 || scales_up != (ratio > 1.0) {
            return replicas;
        }
        let desired = libm::ceil(needed - 1e-9) as u32;
        if counted == self.ready {
            desired
        } else if scales_up {
            desired.max(replicas)
        } else {
            desired.min(replicas)
        }
    }
}
