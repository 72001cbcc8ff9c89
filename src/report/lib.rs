//! Results in readable form: a [`Document`] for the terminal, Markdown and HTML, CSV for spreadsheets and notebooks,
//! charts for slides. This crate is a part of the program, and not meant for other programs: use `stormglass-api`.
//!
//! Everything here turns a record of `study` into text or bytes. It neither reads nor writes files and does not
//! print, and the same record gives the same bytes.
//!
//! The crate `media` writes numbers, words, documents and charts. Here are the `sections` that commands share, and a module for
//! each command. This file gives their items the public paths.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod capacity;
mod change;
pub mod compare;
mod explain;
pub mod fit;
pub mod review;
pub mod run;
mod sections;
mod size;
pub mod stability;
pub mod sweep;
pub mod trace;
mod tune;
pub mod validation;
pub mod view;
mod weakest;

pub use capacity::designs::{designs_document, designs_files};
pub use capacity::{capacity_document, capacity_files};
pub use change::{change_document, change_files};
pub use compare::decision::{Answered, decision_files, decisions_document};
pub use compare::latex::decision_latex;
pub use compare::{compare_document, compare_files};
pub use explain::{chart::diagnosis_files, cures::cure_files, diagnosis::diagnosis_document};
pub use media::chart::missing_character;
pub use media::document::{Document, code_block};
pub use media::style::Style;
pub use media::units::{listed, rate, rounded_percent};
pub use media::{Error, File, html::About, latex::Latex};
pub use review::{review_document, review_files, review_html, review_page, words::resource};
pub use run::text::{file_list, replay_document, run_document, run_page, verbose_run_page};
pub use run::{html::run_html, run_files, run_tables};
pub use sections::notes::{markdown_notes, open_questions, short_list};
pub use sections::{advice::export_document, assumptions};
pub use size::{size_document, size_files};
pub use stability::{stability_document, stability_files};
pub use sweep::{latex::sweep_latex, sweep_document, sweep_files, sweep_html, sweep_page};
pub use trace::{trace_document, trace_files, trace_page};
pub use tune::{tune_document, tune_files};
pub use weakest::{verbose_weakest_document, weakest_document, weakest_files};
