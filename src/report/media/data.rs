//! A table that is built column by column, and its files.

use crate::{Error, File};
use study::record::Estimate;
use table::write::{Column, to_csv, to_parquet};

pub use table::write::{Cells, Values};

/// A table with a row for each `R`.
pub struct DataTable<'a, R> {
    rows: Vec<R>,
    columns: Vec<Column<'a>>,
}

impl<'a, R: Copy + Sync> DataTable<'a, R> {
    /// A table without columns.
    pub fn of(rows: impl IntoIterator<Item = R>) -> Self {
        let (rows, columns) = (rows.into_iter().collect(), Vec::new());
        Self { rows, columns }
    }

    /// Adds a column with a value for each row; `cells` says what type they have.
    pub fn column<T>(
        mut self,
        name: &str,
        value: impl Fn(R) -> T,
        cells: impl Fn(Vec<T>) -> Cells<'a>,
    ) -> Self {
        let values = self.rows.iter().copied().map(value).collect();
        self.columns.push(Column::new(name, cells(values)));
        self
    }

    pub fn text(self, name: &str, value: impl Fn(R) -> &'a str) -> Self {
        self.column(name, value, Cells::Text)
    }

    pub fn integer(self, name: &str, value: impl Fn(R) -> i64) -> Self {
        self.column(name, value, Cells::Integer)
    }

    pub fn number(self, name: &str, value: impl Fn(R) -> Option<f64>) -> Self {
        self.column(name, value, Cells::Number)
    }

    /// The mean under this name, then `low` and `high`.
    pub fn estimate(self, name: &str, value: impl Fn(R) -> Estimate) -> Self {
        self.number(name, |row| value(row).mean)
            .number("low", |row| value(row).low)
            .number("high", |row| value(row).high)
    }

    /// `NAME.csv`: a line of names, then one for each row.
    pub fn csv(&self, name: &str) -> Result<File, Error> {
        Ok(File::new(&format!("{name}.csv"), to_csv(&self.columns)?))
    }

    /// The table as CSV and as Parquet, with `about` as the metadata of the latter.
    pub fn files(&self, name: &str, about: &[(&str, String)]) -> Result<Vec<File>, Error> {
        let (csv, bytes) = rayon::join(|| self.csv(name), || to_parquet(&self.columns, about));
        let parquet = File::new(&format!("{name}.parquet"), bytes?);
        Ok(vec![csv?, parquet])
    }
}
