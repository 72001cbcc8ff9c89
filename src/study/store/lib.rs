//! Results on disk: the only code that reads or writes them. `study` has it only with the feature `files`.
//!
//! `output` writes files, each as a whole, and never replaces what a user has changed. `folder` reads a result back.
//! `sweep` keeps cells and shards. `migration` has what is done to the results of earlier releases.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod details;
pub mod folder;
pub mod migration;
pub mod output;
pub mod sweep;
