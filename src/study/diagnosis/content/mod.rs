//! The plain data of a diagnosis, of an explanation, and of their fixes.

pub(super) mod cure;
pub mod diagnosis;
pub(super) mod explanation;
pub mod fix_table;
