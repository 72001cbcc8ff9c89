//! A file of configuration as a tree that knows the line of each value, and whether it was read.

mod sites;
mod tree;
pub(super) mod unread;
pub mod variables;
pub mod yaml;

pub use sites::Rows;
pub(crate) use sites::Sites;
pub(crate) use tree::Notes;
pub use tree::{Node, ParseError, Value};
