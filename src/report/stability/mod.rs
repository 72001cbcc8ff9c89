//! A stability as files: the boundaries in words, and the map as a table, CSV and a heat map.

pub mod chart;
mod page;

pub use page::stability_document;
pub(crate) use page::{named, outcome, own_state};

use media::data::{Cells, DataTable};
use media::{Error, File};
use study::stability::{Cell, SettingRecord, Stability, TriggerRecord};

/// The table and the map of a stability.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn stability_files(record: &Stability) -> Result<Vec<File>, Error> {
    let mut files = tables(record)?;
    files.extend(chart::draw(record)?.files());
    Ok(files)
}

fn tables(record: &Stability) -> Result<Vec<File>, Error> {
    let about = [("stormglass.workload", record.workload.clone())];
    DataTable::of(cells(record))
        .text("setting", |(setting, ..)| &setting.setting)
        .number("trigger_s", |(_, trigger, _)| Some(trigger.lasts_s))
        .number("load", |(.., cell)| Some(cell.load))
        .column("searched", |(.., cell)| cell.searched, Cells::boolean)
        .text("outcome", |(.., cell)| cell.outcome.name())
        .integer("recovered", |(.., cell)| cell.recovered.into())
        .integer("replications", |(.., cell)| cell.replications.into())
        .estimate("time_to_recover_s", |(.., cell)| cell.time_to_recover_s)
        .number("longest_s", |(.., cell)| cell.longest_s)
        .number("degraded", |(.., cell)| cell.degraded)
        .files("stability", &about)
}

/// Each load under each trigger of each setting.
fn cells(record: &Stability) -> Vec<(&SettingRecord, &TriggerRecord, &Cell)> {
    (record.settings.iter())
        .flat_map(|s| s.triggers.iter().map(move |t| (s, t)))
        .flat_map(|(s, t)| t.cells.iter().map(move |cell| (s, t, cell)))
        .collect()
}
