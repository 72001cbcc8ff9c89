//! Writes typed columns as CSV and as Parquet.
//!
//! CSV contains values as they were written in the model or experiment, Parquet contains them as numbers; both
//! have the same rows and names.

mod csv;
mod parquet;

pub use csv::{CsvWriter, to_csv};
pub use parquet::to_parquet;

/// A column: its name, and its values from the first row to the last.
#[derive(Clone, PartialEq, Debug)]
pub struct Column<'a> {
    /// Its heading.
    pub name: String,
    /// Its values.
    pub cells: Cells<'a>,
}

/// The values of a column.
#[derive(Clone, PartialEq, Debug)]
pub enum Cells<'a> {
    /// Whole numbers.
    Integer(Vec<i64>),
    /// `None` if nothing was measured.
    Number(Vec<Option<f64>>),
    /// Texts.
    Text(Vec<&'a str>),
    /// The texts for CSV, and the values that they mean.
    Typed(Vec<&'a str>, Values),
}

/// The values of texts in a typed column.
#[derive(Clone, PartialEq, Debug)]
pub enum Values {
    /// Whole numbers.
    Integer(Vec<i64>),
    /// `None` if a text is no number.
    Number(Vec<Option<f64>>),
    /// Yes or no.
    Boolean(Vec<bool>),
}

impl<'a> Column<'a> {
    /// A column with this heading.
    pub fn new(name: impl Into<String>, cells: Cells<'a>) -> Self {
        Self {
            name: name.into(),
            cells,
        }
    }
}

impl Cells<'_> {
    /// Yes or no: `true` and `false` in CSV.
    pub fn boolean(values: Vec<bool>) -> Self {
        let word = |value: &bool| if *value { "true" } else { "false" };
        Self::Typed(values.iter().map(word).collect(), Values::Boolean(values))
    }

    fn len(&self) -> usize {
        match self {
            Self::Integer(values) => values.len(),
            Self::Number(values) => values.len(),
            Self::Text(values) | Self::Typed(values, _) => values.len(),
        }
    }
}
