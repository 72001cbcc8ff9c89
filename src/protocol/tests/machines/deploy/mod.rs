//! Deployments: rollouts, detectors and rollbacks.

mod detect;
mod rollback;
