//! A sweep: many cells, each of which is the model with other settings, and runs until its figures are precise
//! enough.
//!
//! Cells and replications are distributed over all threads, and as shards over machines. The result of a cell
//! depends only on its model. So finished cells are reused, after a kill or in the next sweep.

mod cell;
mod cells;
pub mod check;
pub mod design;
pub mod differences;
pub mod effects;
pub mod engine;
mod forecast;
mod kept;
pub mod manifest;
mod outline;
mod plan;
pub mod ranking;
mod record;

pub use crate::points::is_condition;
pub use cell::{CellResult, Figure, Method};
pub use cells::{Cells, MemoryCells};
pub use check::cell_key;
pub use engine::{SweepResults, run_cell, sweep};
pub use forecast::{Forecast, forecast};
pub use manifest::{manifest, manifest_schema};
pub use outline::{AxisOutline, Cell, Outline, Precision, Program, ReplicationRange, Source};
pub use plan::{PlanError, SweepPlan};
pub use record::SweepRecord;
pub use trials::quantity::{ValueType, number};
