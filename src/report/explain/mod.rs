//! Why a run has missed its SLOs, and the fixes. The page and the report of a run show parts of this, too.

pub(crate) mod chart;
pub(crate) mod cures;
pub(crate) mod details;
pub(crate) mod diagnosis;
pub(crate) mod fix_table;
pub(crate) mod html;
pub(crate) mod incident;
pub(crate) mod rows;
