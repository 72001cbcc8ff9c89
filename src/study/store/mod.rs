//! Results on disk: the only code that reads or writes them. Absent without the feature `files`.
//!
//! `output` writes files, each as a whole, and never replaces what a user has changed. `folder` reads a result back.
//! `sweep` keeps cells and shards. `migration` has what is done to the results of earlier releases.

mod details;
pub(crate) mod folder;
pub(crate) mod migration;
pub(crate) mod output;
pub(crate) mod sweep;
