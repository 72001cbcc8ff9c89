//! A sweep on disk: its cells as files, its shards for other machines, and their merge.

pub(super) mod cells;
mod merge;
mod source;
mod tasks;
#[cfg(test)]
mod tests;

pub use cells::CellStore;
pub use merge::{MergeError, merge};
pub use source::plain_path;
pub use tasks::{plan_schema, tasks};
