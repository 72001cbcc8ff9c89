//! Columns of CSV files, as programs and spreadsheets save them. What the file shows is used; what it
//! leaves open is refused, with the line, the value and what to do.
//!
//! [`rows`] splits a file, [`header`] finds a column, and [`cells`] walks through it, up to a [`total`]. [`number`],
//! [`date`] and [`time`] read one cell. [`values`] reads a whole column for a model, [`export`] for `import`.

mod cells;
mod date;
mod error;
mod export;
mod header;
mod number;
mod rows;
mod time;
mod total;
mod used;
mod values;

pub(crate) use cells::Cells;
pub(crate) use date::TimestampKind;
pub(crate) use error::ColumnError;
pub use export::CsvColumns;
pub(crate) use number::Decimal;
pub use rows::csv_rows;
pub(crate) use time::parse_start_time;
pub use used::{UsedColumn, only_columns};
pub(crate) use values::Recording;
