//! What is measured of replications, and what follows from it. Nothing here starts one.
//!
//! `recorder` listens to one world, and `figures` declares each figure once. `sample` gives figures their intervals,
//! `objectives` is the one judge of all commands, and `causes` and `explain` say why requests failed.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod cascade;
pub mod causes;
pub mod combine;
pub mod counters;
pub mod drain;
pub mod exhausted;
pub mod exposure;
pub mod fates;
pub(crate) mod fault_log;
pub mod figures;
pub mod growth;
pub mod history;
pub mod json;
pub mod key;
pub mod lost_work;
pub mod metrics;
pub mod objectives;
pub mod observed;
pub mod reach;
pub mod recorder;
pub mod recovery;
pub mod sample;
pub mod schedule;
pub mod sections;
pub mod series;
pub mod topology;
pub mod totals;
pub(crate) mod unsent;
pub mod wanted;
pub mod windows;
pub mod within_run;
