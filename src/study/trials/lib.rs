//! Runs variants of a model, each for some replications: in order, in parallel, stoppable, and within a budget of memory.
//!
//! A search asks the `Bench` to test a choice under some `Conditions` with some `Effort`, and gets an `Outcome`. The `Times`
//! of a run, and the `Phases` of one with a fault, follow from the model's `Scales`.
//!
//! Below that, a `Variant` is a model with its replications so far, and `evaluate` is the one loop that runs them. `run`,
//! `split`, `trace` and `replay` answer questions about a single model. `Progress` connects a study with its host.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod baseline;
pub mod bench;
pub mod cache;
pub mod changed;
pub mod conditions;
pub mod consequences;
pub mod difference;
pub mod effort;
pub mod evaluate;
pub mod fairness;
pub mod follow;
pub mod incident;
pub mod knob;
pub mod load;
pub mod longer;
pub mod loss;
#[cfg(feature = "files")]
pub mod machine;
pub mod memory_limit;
pub mod outage;
pub mod outcome;
pub mod pace;
pub mod peak;
pub mod phases;
pub mod pilot;
pub mod progress;
mod push;
pub mod quantity;
pub mod ranking;
pub mod regression;
pub mod replay;
pub mod run;
pub mod scales;
pub(crate) mod simulator;
pub mod split;
pub mod stopping;
pub mod stress;
pub mod threshold;
pub mod time_limit;
pub mod times;
pub mod trace;
pub(crate) mod trial;
pub mod variant;
pub mod verdict;
