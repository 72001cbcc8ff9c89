//! A sweep as tables, as a page for the terminal, and as a report.

mod advice;
pub(crate) mod chart;
mod choice;
mod differences;
mod effects;
#[cfg(test)]
pub(crate) mod fixture;
pub(crate) mod latex;
mod names;
mod page;
mod report;
mod samples;
mod tables;
mod values;

pub(crate) use choice::by_interest;
pub(crate) use choice::objectives;
pub(crate) use names::{Names, ending};
pub use page::{sweep_document, sweep_page};
pub use report::sweep_html;
use study::SweepRanking as Ranking;
pub use tables::sweep_files;

#[cfg(test)]
mod tests;
