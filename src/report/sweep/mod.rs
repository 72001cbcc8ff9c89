//! A sweep as tables and as a page for the terminal.

mod advice;
mod choice;
#[cfg(test)]
pub(crate) mod fixture;
mod names;
mod page;
mod ranking;
mod tables;
mod values;

pub(crate) use advice::Advice;
pub(crate) use choice::by_interest;
pub(crate) use names::{Names, ending};
pub(crate) use page::warnings;
pub use page::{sweep_document, sweep_page};
pub(crate) use ranking::{Ranking, objectives};
pub use tables::sweep_files;

#[cfg(test)]
mod tests;
