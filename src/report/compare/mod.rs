//! A comparison as files: verdicts in words, their figures, tables and a chart.

pub(crate) mod chart;
mod over_time;
pub(crate) mod overall;
mod page;
pub(crate) mod ranking;
pub(crate) mod sentences;

pub(crate) use page::{changes, verdicts, with_opening};
pub use page::{compare_document, compare_html, compare_markdown, compare_page};

use crate::media::data::DataTable;
use crate::media::{Error, File};
use study::compare::{Comparison, SettingRecord};

/// The tables and the chart of a comparison.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn compare_files(record: &Comparison) -> Result<Vec<File>, Error> {
    let mut files = vec![difference_table(record)?, replications(record)?];
    files.extend(chart::draw(record)?.files());
    Ok(files)
}

fn replications(record: &Comparison) -> Result<File, Error> {
    let mut rows = Vec::new();
    for (at, setting) in record.settings.iter().enumerate() {
        for replication in 0..record.replications as usize {
            rows.extend(record.values.iter().filter_map(|(metric, values)| {
                let value = *values.get(at)?.get(replication)?;
                Some((setting, replication, metric, value))
            }));
        }
    }
    DataTable::of(rows)
        .text("setting", |(setting, ..)| &setting.name)
        .integer("replication", |(_, replication, ..)| replication as i64)
        .text("metric", |(.., metric, _)| metric)
        .number("value", |(.., value)| value)
        .csv("replications")
}

fn difference_table(record: &Comparison) -> Result<File, Error> {
    let setting = |name: &str| record.settings.iter().find(|setting| setting.name == name);
    let objectives = |setting: Option<&SettingRecord>| {
        let compliance = setting.and_then(|setting| setting.objectives.as_ref());
        compliance.map_or("", |compliance| compliance.verdict.name())
    };
    DataTable::of(&record.differences)
        .text("setting", |d| &d.setting)
        .text("metric", |d| &d.metric)
        .text("unit", |d| d.unit.name())
        .integer("pairs", |d| d.pairs as i64)
        .number("baseline", |d| d.baseline)
        .number("value", |d| d.value)
        .number("difference", |d| d.mean)
        .number("low", |d| d.low)
        .number("high", |d| d.high)
        .number("half_width", |d| d.half_width)
        .number("detectable", |d| d.detectable)
        .number("p", |d| d.p)
        .number("p_adjusted", |d| d.p_adjusted)
        .number("variance_ratio", |d| d.variance_ratio)
        .text("verdict", |d| d.verdict.name())
        .number("full_answers", |d| d.full.map(|full| full.mean))
        .text("objectives", |d| objectives(setting(&d.setting)))
        .text("baseline_objectives", |_| {
            objectives(record.settings.first())
        })
        .csv("differences")
}

#[cfg(test)]
pub(crate) mod tests;
