//! A run as a page for the terminal, as a report, and as tables and charts.

pub mod availability;
pub mod chart;
pub mod csv_files;
pub mod html;
pub mod text;

use media::chart::Chart;
use media::{Error, File};
use study::record::RunRecord;

/// Every table and chart of a run, in the order in which people look for them.
///
/// # Errors
/// When a table or a chart cannot be formed, which is a defect of this crate.
pub fn run_files(record: &RunRecord) -> Result<Vec<File>, Error> {
    let mut files = run_tables(record)?;
    files.extend(chart::draw(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}

/// The tables among the [`run_files`] of a run, which take much less time than its charts.
///
/// # Errors
/// Only by a bug.
pub fn run_tables(record: &RunRecord) -> Result<Vec<File>, Error> {
    let mut files = csv_files::figures(record)?;
    let timeseries = File::new("timeseries.csv", csv_files::timeseries(record)?);
    // After `summary.csv`.
    files.insert(1, timeseries);
    Ok(files)
}
