//! The plain data of a diagnosis, of an explanation, and of their fixes.

pub(super) mod cure;
pub(crate) mod diagnosis;
pub(super) mod explanation;
pub(crate) mod fix_table;
