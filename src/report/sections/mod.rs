//! The parts of documents and charts that several commands show.

pub(crate) mod advice;
pub mod assumptions;
pub(crate) mod consequences;
pub(crate) mod criteria;
pub(crate) mod notes;
pub(crate) mod objectives;
pub(crate) mod recovery;
pub(crate) mod slo_cells;
