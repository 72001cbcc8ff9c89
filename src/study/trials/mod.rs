//! Runs variants of a model, each for some replications: in order, in parallel, stoppable, and within a budget of memory.
//!
//! `evaluate` is the one loop, and has the cache of a search. A `Variant` is a model with its replications so far, and
//! `stopping` says when they are enough. Searches make, run and judge their variants on a `Bench`, against a `Baseline`.
//! `knob`, `load` and `loss` make variants. `run`, `split`, `trace` and `replay`
//! answer questions about a single one. `Progress` connects a study with its host.

pub(crate) mod baseline;
pub(crate) mod bench;
pub(crate) mod cache;
pub(crate) mod evaluate;
pub(crate) mod knob;
pub(crate) mod load;
pub(crate) mod loss;
#[cfg(feature = "files")]
pub(crate) mod machine;
pub(crate) mod memory_limit;
pub(crate) mod pace;

pub(crate) mod pilot;
pub(crate) mod progress;
pub(crate) mod quantity;
pub(crate) mod replay;
pub(crate) mod run;
pub(crate) mod simulator;
pub(crate) mod split;
pub(crate) mod stopping;
pub(crate) mod threshold;
pub(crate) mod time_limit;
pub mod trace;
pub(crate) mod trial;
pub(crate) mod variant;
