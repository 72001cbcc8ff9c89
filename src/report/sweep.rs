//! A sweep as tables and as a page for the terminal.

mod choice;
mod names;
mod page;
mod tables;

pub(crate) use choice::by_interest;
pub(crate) use names::endings;
pub use page::sweep_page;
pub(crate) use page::warnings;
pub use tables::sweep_files;
