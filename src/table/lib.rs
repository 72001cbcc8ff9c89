//! An internal part of Stormglass, which reads every text file and table, and [`write`]s tables. What a file shows is used. What it leaves open is
//! refused, with the line and what to do.
//!
//! `text` decodes bytes, and `rows` splits them. `number`, `date`, `unit` and `words` read one cell or heading. A [`Table`] has the
//! columns that another program has named, a [`Column`] is one that a model names, and the crate `forecast` finds its own.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod column;
pub mod date;
pub mod error;
mod named;
mod number;
pub mod rows;
mod text;
mod unit;
pub mod words;
pub mod write;

pub use column::{Column, Counts, Period, UsedColumn, only_columns};
pub use date::{DayOrder, Timestamp, TimestampKind, clock_changes, unix_seconds};
pub use error::{Error, truncated};
pub use named::Table;
pub use number::{Decimal, split};
pub use rows::Row;
pub use text::{NotText, decode};
pub use unit::{Unit, nanoseconds};
