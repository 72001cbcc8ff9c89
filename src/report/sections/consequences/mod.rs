//! The one table of consequences with its verdict, for `compare`, `sweep` and `tune`.

mod cells;
mod table;
mod verdict;

pub(crate) use table::{Rows, data};
pub(crate) use verdict::{headline, price};

use media::document::{Document, Media};
use study::Consequences;

/// Where a table is one part of a summary, that has room for so many rows.
const ROWS_IN_SUMMARY: usize = 8;

/// Adds the whole table to HTML. A summary gets its main rows, and the name of the `file` that has all.
pub(crate) fn write(table: &Consequences, file: &str, doc: &mut Document) {
    let [rows, rest] = Rows::split(table, ROWS_IN_SUMMARY);
    doc.only(Media::SUMMARY, |doc| {
        rows.write("consequences", doc);
        rest.mention(&format!("in {file}"), doc);
    });
    doc.only(Media::HTML, |doc| {
        Rows::all(table).write("consequences", doc)
    });
}
