//! Deployments: the order in which instances are updated, the detection of a bad version, rollbacks, and autoscaling.
//!
//! Four independent state machines: [`RollingUpdate`] says how many instances start and stop where new ones start beside
//! the old ones; [`Detector`] watches how requests end and says when a signal crosses its threshold; [`Rollback`] runs
//! the steps of a rollback, with the delays of the people who do them; [`Stabilizer`] says how many of the instances
//! that a [`Load`] needs a service gets. The host replaces the instances, and draws the delays.

mod detect;
mod rollback;
pub mod scale;
pub mod update;

pub use detect::{Detector, Signal};
pub use rollback::{Delay, End, Next, Plan, Rollback, Task};
pub use scale::{
    Load, ScalingBehavior, ScalingChange, ScalingPolicy, ScalingRules, SelectPolicy, Stabilizer,
    Tolerance,
};
pub use update::{Progress, RollingUpdate, canaries};
