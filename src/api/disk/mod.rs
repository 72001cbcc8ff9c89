//! Projects and results on disk: the feature `files`.

mod folders;
mod models;
mod results;

pub(crate) use folders::importable;
pub(crate) use models::check_path;
pub use results::{Saved, merge, read_run, report};
