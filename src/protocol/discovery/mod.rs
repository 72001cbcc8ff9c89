//! Service discovery: how callers learn which instances exist. Each state machine holds what one party can know
//! from the messages that it has received.
//!
//! | state machine | runs at | relies on | source |
//! | --- | --- | --- | --- |
//! | [`HealthChecker`] | a caller, per instance | its own probes | HAProxy's `fall` and `rise`, Envoy's thresholds |
//! | [`Registry`], [`LeaseHolder`], [`Subscriber`] | a registry, an instance, a caller | renewed leases | Netflix Eureka 1.10 |
//! | [`Gossip`] | every member of a group | probes by all members | SWIM, by the `foca` crate |
//!
//! # Requirements on the host
//!
//! * It performs every action in the given order. Messages may be lost and delayed.
//! * It returns every timer at its time, or later if the process was paused. A process that crashes loses its state
//!   machines and their timers, and creates new ones when it restarts.
//! * It provides randomness as arguments: an initial delay, a seed, or a source of bits.
//!
//! # How long a crash goes unnoticed
//!
//! In the worst case, and without network delays:
//!
//! * health checks: `interval` × `unhealthy` + `timeout` (less up to one `interval`, as the crash
//!   happens between two probes);
//! * leases: **twice** `expiry` (see [`Registry`]), then up to one eviction interval, then up to one
//!   `refresh`; forever while self-preservation is active;
//! * gossip: the first probe of the crashed member, one `probe_interval` for that probe, `suspect_for`, and the
//!   dissemination. Members are probed in shuffled rounds, so that each of n − 1 others probes a given member
//!   after at most 2(n − 1) − 1 probes (Das, Gupta, Motivala: *SWIM*, DSN 2002, section
//!   4.3); the first probe by any member comes after e/(e − 1) ≈ 1.58 periods on average in
//!   large groups (section 3.1).

pub mod codec;
mod gossip;
mod health;
mod lease;
mod registry;

pub use gossip::{Gossip, GossipAction, GossipConfig, GossipTimer};
pub use health::{HealthAction, HealthCheckConfig, HealthChecker, HealthTimer, ProbeResult};
pub use lease::{
    LeaseAction, LeaseHolder, Subscriber, SubscriberAction, SubscriberConfig, SubscriberTimer,
};
pub use registry::{LeaseConfig, Registry, RegistryConfig};

/// Why a state machine cannot be created.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ConfigError {
    /// The named duration or number is zero.
    #[error("{0} is zero; it must be more")]
    Zero(&'static str),
    /// The first duration exceeds the second one.
    #[error("{0} is longer than {1}")]
    TooLong(&'static str, &'static str),
    /// The named share is not in 0..=1.
    #[error("{0} is not between 0 and 1")]
    NoShare(&'static str),
}

fn positive(name: &'static str, is_zero: bool) -> Result<(), ConfigError> {
    if is_zero {
        return Err(ConfigError::Zero(name));
    }
    Ok(())
}
