//! A table as typed columns, and its files.
//!
//! CSV contains values as they were written in the model or experiment, Parquet contains them as numbers; both
//! have the same rows and names.

pub(crate) mod csv_writer;
mod parquet_table;

use crate::media::{Error, File};
use csv_writer::CsvWriter;
use parquet_table::parquet_table;
use std::borrow::Cow;
use study::record::Estimate;

/// A column: its name, and its values from the first row to the last.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Column<'a> {
    pub(crate) name: String,
    pub(crate) cells: Cells<'a>,
}

/// The values of a column.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Cells<'a> {
    Integer(Vec<i64>),
    /// `None` if nothing was measured.
    Number(Vec<Option<f64>>),
    Text(Vec<&'a str>),
    /// The texts for CSV, and the values that they mean.
    Typed(Vec<&'a str>, Values),
}

/// The values of texts in a typed column.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Values {
    Integer(Vec<i64>),
    Number(Vec<Option<f64>>),
    Boolean(Vec<bool>),
}

impl<'a> Column<'a> {
    pub(crate) fn new(name: impl Into<String>, cells: Cells<'a>) -> Self {
        Self {
            name: name.into(),
            cells,
        }
    }
}

impl Cells<'_> {
    /// Yes or no: `true` and `false` in CSV.
    pub(crate) fn boolean(values: Vec<bool>) -> Self {
        let word = |value: &bool| if *value { "true" } else { "false" };
        Self::Typed(values.iter().map(word).collect(), Values::Boolean(values))
    }

    pub(crate) fn len(&self) -> usize {
        match self {
            Self::Integer(values) => values.len(),
            Self::Number(values) => values.len(),
            Self::Text(values) | Self::Typed(values, _) => values.len(),
        }
    }

    /// The text for CSV. Numbers keep every digit; what was not measured is empty.
    fn shown(&self, row: usize) -> Cow<'_, str> {
        match self {
            Self::Integer(values) => values[row].to_string().into(),
            Self::Number(values) => values[row]
                .map_or_else(String::new, |value| value.to_string())
                .into(),
            Self::Text(values) | Self::Typed(values, _) => values[row].into(),
        }
    }
}

/// A table with a row for each `R`.
pub(crate) struct DataTable<'a, R> {
    rows: Vec<R>,
    columns: Vec<Column<'a>>,
}

impl<'a, R: Copy + Sync> DataTable<'a, R> {
    /// A table without columns.
    pub(crate) fn of(rows: impl IntoIterator<Item = R>) -> Self {
        let (rows, columns) = (rows.into_iter().collect(), Vec::new());
        Self { rows, columns }
    }

    /// Adds a column with a value for each row; `cells` says what type they have.
    pub(crate) fn column<T>(
        mut self,
        name: &str,
        value: impl Fn(R) -> T,
        cells: impl Fn(Vec<T>) -> Cells<'a>,
    ) -> Self {
        let values = self.rows.iter().copied().map(value).collect();
        self.columns.push(Column::new(name, cells(values)));
        self
    }

    pub(crate) fn text(self, name: &str, value: impl Fn(R) -> &'a str) -> Self {
        self.column(name, value, Cells::Text)
    }

    pub(crate) fn integer(self, name: &str, value: impl Fn(R) -> i64) -> Self {
        self.column(name, value, Cells::Integer)
    }

    pub(crate) fn number(self, name: &str, value: impl Fn(R) -> Option<f64>) -> Self {
        self.column(name, value, Cells::Number)
    }

    /// The mean under this name, then `low` and `high`.
    pub(crate) fn estimate(self, name: &str, value: impl Fn(R) -> Estimate) -> Self {
        self.number(name, |row| value(row).mean)
            .number("low", |row| value(row).low)
            .number("high", |row| value(row).high)
    }

    /// `NAME.csv`: a line of names, then one for each row.
    pub(crate) fn csv(&self, name: &str) -> Result<File, Error> {
        let mut writer = CsvWriter::new();
        writer.write_record(self.columns.iter().map(|column| &column.name))?;
        for row in 0..self.rows.len() {
            writer.write_record(self.columns.iter().map(|column| column.cells.shown(row)))?;
        }
        Ok(File::new(&format!("{name}.csv"), writer.finish()?))
    }

    /// The table as CSV and as Parquet, with `about` as the metadata of the latter.
    pub(crate) fn files(&self, name: &str, about: &[(&str, String)]) -> Result<Vec<File>, Error> {
        let (csv, bytes) = rayon::join(|| self.csv(name), || parquet_table(&self.columns, about));
        let parquet = File::new(&format!("{name}.parquet"), bytes?);
        Ok(vec![csv?, parquet])
    }
}
