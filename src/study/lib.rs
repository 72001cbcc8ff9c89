//! Runs replications in parallel, combines them into records, and writes the output folder.
//!
//! A study runs a world for each replication, with a recorder that measures it, and combines all replications
//! into a [`record::RunRecord`]. [`figures`] declares what is measured. This crate is the only one that writes
//! to `output/`.

pub mod assumptions;
pub mod capacity;
mod causes;
mod combine;
pub mod compare;
mod counters;
mod drain;
mod edge;
mod error;
mod exhausted;
pub mod explain;
mod fault_log;
pub mod figures;
pub mod fit;
pub mod folder;
mod hash;
mod json;
mod keywords;
mod load;
mod loss;
mod memory_limit;
mod metrics;
pub mod objectives;
mod observed;
mod output;
mod pilot;
mod progress;
pub mod record;
mod recorder;
mod replay;
mod replicator;
mod run;
mod sample;
mod schedule;
mod search;
mod sections;
mod series;
mod shell;
mod simulator;
mod split;
pub mod stability;
mod stopwatch;
pub mod sweep;
#[cfg(test)]
mod testing;
mod topology;
pub mod trace;
mod unanswered;
pub mod validation;
mod windows;
mod within_run;

pub use error::StudyError;
pub use json::{results_schema, schema_of, to_json, write_json};
pub use load::{Load, Share};
pub use loss::Loss;
pub use memory_limit::check_memory;
pub use metrics::{Better, Metric, Unit, find_metric, is_of_workload};
pub use output::contents::Contents;
pub use output::out_dir::{OutDir, PlannedOutput, WrittenFiles, check_shard_folder};
pub use output::ownership::ResultKind;
pub use output::signature::{CommentSyntax, write_signed};
pub use output::write_files;
pub use progress::{Pace, Progress};
pub use replay::{Replay, replay};
pub use replicator::{ReplicationResult, Replicator};
pub use run::{Options, run};
pub use shell::{run_command, shell_line};
pub use split::{split, unsettled};
pub use stopwatch::Stopwatch;
