//! A sweep on disk: its cells as files, its shards for other machines, and their merge.

pub(super) mod cells;
pub(super) mod design;
mod merge;
mod plan;
mod tasks;
#[cfg(test)]
mod tests;

pub use cells::{CellStore, ShardRecord};
pub use merge::{MergeError, merge};
pub use plan::{forecast, plain_path};
pub use tasks::{plan_schema, tasks};
