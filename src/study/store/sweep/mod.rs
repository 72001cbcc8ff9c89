//! A sweep on disk: its cells as files, its shards for other machines, and their merge.

pub(super) mod cells;
mod merge;
pub mod source;
mod tasks;

pub use cells::CellStore;
pub use merge::{MergeError, merge};
pub use source::{plain_path, source_of};
pub use tasks::{plan_schema, tasks};
