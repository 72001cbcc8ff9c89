//! A comparison as files: verdicts in words, their figures, tables and a chart.

mod appendix;
pub mod chart;
pub(crate) mod decision;
pub(crate) mod latex;
mod map;
mod over_time;
pub mod overall;
mod page;

pub mod sentences;

pub use page::compare_document;
pub(crate) use page::{changes, verdicts, with_opening};

use itertools::iproduct;
use media::data::DataTable;
use media::{Error, File};
use study::compare::{Comparison, SettingRecord};

/// The tables and the chart of a comparison.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn compare_files(record: &Comparison) -> Result<Vec<File>, Error> {
    let mut files = tables(&[(None, record)])?;
    files.extend(chart::draw(record)?.files());
    Ok(files)
}

fn tables(all: &[InScenario<'_>]) -> Result<Vec<File>, Error> {
    Ok(vec![difference_table(all)?, replications(all)?])
}

/// A comparison, and the name of its scenario if there are several.
type InScenario<'a> = (Option<&'a str>, &'a Comparison);

/// A table that begins with the scenario of each row, if there are scenarios.
fn by_scenario<'a, A: Copy + Sync, B: Copy + Sync>(
    all: &[InScenario<'_>],
    rows: Vec<(Option<&'a str>, A, B)>,
) -> DataTable<'a, (Option<&'a str>, A, B)> {
    let table = DataTable::of(rows);
    if all.iter().all(|(scenario, _)| scenario.is_none()) {
        return table;
    }
    table.text("scenario", |(scenario, ..)| scenario.unwrap_or_default())
}

fn replications(all: &[InScenario<'_>]) -> Result<File, Error> {
    let mut rows = Vec::new();
    for &(scenario, record) in all {
        for ((at, setting), replication) in iproduct!(
            record.settings.iter().enumerate(),
            0..record.replications as usize
        ) {
            rows.extend(record.values.iter().filter_map(|(metric, values)| {
                let value = *values.get(at)?.get(replication)?;
                Some((scenario, setting, (replication, metric, value)))
            }));
        }
    }
    by_scenario(all, rows)
        .text("setting", |(_, setting, _)| &setting.name)
        .integer("replication", |(.., (replication, ..))| replication as i64)
        .text("metric", |(.., (_, metric, _))| metric)
        .number("value", |(.., (.., value))| value)
        .csv("replications")
}

fn difference_table(all: &[InScenario<'_>]) -> Result<File, Error> {
    let rows = all.iter().flat_map(|&(scenario, record)| {
        record
            .differences
            .iter()
            .map(move |d| (scenario, record, d))
    });
    let objectives = |setting: Option<&SettingRecord>| {
        let compliance = setting.and_then(|setting| setting.objectives.as_ref());
        compliance.map_or("", |compliance| compliance.verdict.name())
    };
    by_scenario(all, rows.collect())
        .text("setting", |(_, _, d)| &d.setting)
        .text("metric", |(_, _, d)| &d.metric)
        .text("unit", |(_, _, d)| d.unit.name())
        .integer("pairs", |(_, _, d)| d.pairs as i64)
        .number("baseline", |(_, _, d)| d.baseline)
        .number("value", |(_, _, d)| d.value)
        .number("difference", |(_, _, d)| d.mean)
        .number("low", |(_, _, d)| d.low)
        .number("high", |(_, _, d)| d.high)
        .number("half_width", |(_, _, d)| d.half_width)
        .number("detectable", |(_, _, d)| d.detectable)
        .number("p", |(_, _, d)| d.p)
        .number("p_adjusted", |(_, _, d)| d.p_adjusted)
        .number("variance_ratio", |(_, _, d)| d.variance_ratio)
        .text("verdict", |(_, _, d)| d.verdict.name())
        .number("full_answers", |(_, _, d)| d.full.map(|full| full.mean))
        .text("objectives", |(_, record, d)| {
            objectives(record.settings.iter().find(|own| own.name == d.setting))
        })
        .text("baseline_objectives", |(_, record, _)| {
            objectives(record.settings.first())
        })
        .csv("differences")
}
