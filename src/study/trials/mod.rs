//! Runs variants of a model, each for some replications: in order, in parallel, stoppable, and within a budget of memory.
//!
//! A search asks the `Bench` to test a choice under some `Conditions` with some `Effort`, and gets an `Outcome`. The `Times`
//! of a run, and the `Phases` of one with a fault, follow from the model's `Scales`.
//!
//! Below that, a `Variant` is a model with its replications so far, and `evaluate` is the one loop that runs them. `run`,
//! `split`, `trace` and `replay` answer questions about a single model. `Progress` connects a study with its host.

pub(crate) mod baseline;
pub(crate) mod bench;
pub(crate) mod cache;
pub(crate) mod changed;
pub(crate) mod conditions;
pub(crate) mod consequences;
pub(crate) mod difference;
pub(crate) mod effort;
pub(crate) mod evaluate;
pub(crate) mod fairness;
pub(crate) mod follow;
pub(crate) mod incident;
pub(crate) mod knob;
pub(crate) mod load;
pub(crate) mod longer;
pub(crate) mod loss;
#[cfg(feature = "files")]
pub(crate) mod machine;
pub(crate) mod memory_limit;
pub(crate) mod outage;
pub(crate) mod outcome;
pub(crate) mod pace;
pub(crate) mod peak;
pub(crate) mod phases;
pub(crate) mod pilot;
pub(crate) mod progress;
mod push;
pub(crate) mod quantity;
pub(crate) mod ranking;
pub(crate) mod regression;
pub(crate) mod replay;
pub(crate) mod run;
pub(crate) mod scales;
pub(crate) mod simulator;
pub(crate) mod split;
pub(crate) mod stopping;
pub(crate) mod stress;
pub(crate) mod threshold;
pub(crate) mod time_limit;
pub(crate) mod times;
pub mod trace;
pub(crate) mod trial;
pub(crate) mod variant;
pub(crate) mod verdict;
