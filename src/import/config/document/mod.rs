//! A file of configuration as a tree that knows the line of each value, and whether it was read.

mod sites;
mod tree;
pub(super) mod unread;
pub(super) mod variables;
pub(crate) mod yaml;

pub(crate) use sites::Rows;
pub(crate) use tree::{Node, ParseError, Value};
