//! What the core offers to the stations.
//!
//! It passes them [notices](notice), carries their [messages] and timers, runs their [jobs] at instances, makes
//! their [calls] and holds the [attempts] of those, and lets tasks wait for their [steps]. It also feeds the
//! [detectors] of deployments, and [forwards](forward) requests between replicas.

pub(super) mod attempts;
pub(super) mod calls;
pub(super) mod detectors;
pub(super) mod forward;
pub(super) mod jobs;
pub(super) mod messages;
pub(super) mod notice;
mod steps;
