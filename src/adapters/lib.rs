//! Policies of other crates as layers of a pipeline. This crate is not for users, and may change with any version.
//!
//! The crates' own code decides. An adapter gives it the time and the random numbers of the pipeline, translates the
//! common settings, and refuses those that the crate does not have. It corrects nothing: where a crate departs from the
//! usual meaning of a setting, so does the layer. `plugins/README.md` lists these departures.
//!
//! [`registry`] has the implementations that are compiled in:
//!
//! | name | feature | kind | the crate's part |
//! | --- | --- | --- | --- |
//! | `governor` | `governor` | rate limit | `RateLimiter`, on its `Clock` trait |
//! | `failsafe` | `failsafe` | circuit breaker | `StateMachine` with both failure policies, its clock frozen |
//! | `backon` | `backon` | retry | the iterators of its back-offs, their jitter seeded |
//! | `tower_budget` | `tower` | retry | `TpsBudget`, under a paused clock of tokio's |
//! | `aws_smithy` | `aws` | retry | `StandardRetryStrategy` with a `TokenBucket` of its own |
//!
//! With the feature `plugins`, the module `plugin` lets a program in any language decide for a layer.
//!
//! Crates that read `std::time::Instant` directly cannot be used, because their time cannot be simulated: `recloser`,
//! `tower-resilience-*`, `circuitbreaker-rs`.
//!
//! ```
//! let registry = stormglass_adapters::registry();
//! # #[cfg(feature = "governor")]
//! assert!(registry.get("governor").is_some());
//! ```

#[cfg(feature = "aws")]
mod aws_smithy;
#[cfg(feature = "backon")]
mod backon;
#[cfg(feature = "failsafe")]
mod failsafe;
#[cfg(feature = "governor")]
mod governor;
#[cfg(feature = "plugins")]
pub mod plugin;
mod settings;
#[cfg(feature = "tower")]
mod tower_budget;

use policy::custom::Registry;

/// All implementations that are compiled in, by their names in models.
pub fn registry() -> Registry {
    let registry = Registry::new();
    #[cfg(feature = "aws")]
    let registry = registry.with("aws_smithy", aws_smithy::make);
    #[cfg(feature = "backon")]
    let registry = registry.with("backon", backon::make);
    #[cfg(feature = "failsafe")]
    let registry = registry.with("failsafe", failsafe::make);
    #[cfg(feature = "governor")]
    let registry = registry.with("governor", governor::make);
    #[cfg(feature = "tower")]
    let registry = registry.with("tower_budget", tower_budget::make);
    registry
}
