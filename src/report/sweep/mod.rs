//! A sweep as tables, as a page for the terminal, and as a report.

pub mod advice;
pub mod chart;
mod choice;
mod differences;
mod effects;
pub(crate) mod latex;
pub mod names;
mod page;
mod report;
mod samples;
mod tables;
pub mod values;

pub use choice::by_interest;
pub(crate) use choice::objectives;
pub(crate) use names::{Names, ending};
pub use page::{sweep_document, sweep_page};
pub use report::sweep_html;
use study::SweepRanking as Ranking;
pub use tables::sweep_files;
