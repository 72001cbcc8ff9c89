//! The capacities of several designs, side by side.

use super::chart;
use super::page::answer;
use media::chart::{Chart, slide};
use media::data::DataTable;
use media::document::{Cell, Document, Media, Table};
use media::style::Tone;
use media::units::{load, three_digits};
use media::words::capital;
use media::{Error, File};
use sorted::Order;
use study::capacity::{Capacity, Case};

/// A design by its name. The first is the baseline.
type Design<'a> = (&'a str, &'a Capacity);

/// A table for the whole system and for each loss, and then what limits each design.
pub fn designs_document(designs: &[Design<'_>]) -> Document {
    let (baseline, first) = designs[0];
    Document::write(|doc| {
        doc.title(&format!(
            "Capacity of {} designs for {}",
            designs.len(),
            first.grown()
        ));
        doc.html_section("designs", "Designs");
        for (number, base) in first.cases.iter().enumerate() {
            let mut rows = Vec::from_iter(
                designs
                    .iter()
                    .filter_map(|(name, record)| Some((*name, record.cases.get(number)?))),
            );
            let best_known = |case: &Case| case.capacity.or(case.low).unwrap_or(0.0);
            rows.order_by(|a, b| best_known(b.1).total_cmp(&best_known(a.1)));
            Table::of(rows)
                .id(&format!("designs-{number}"))
                .column("design", |(name, _)| name)
                .column("capacity", |(_, case)| Cell::number(load, case.capacity))
                .column("at least", |(_, case)| Cell::number(load, case.low))
                .column("at most", |(_, case)| Cell::number(load, case.high))
                .column("change", |(_, case)| change(base, case))
                .section(&capital(&super::name(base)), doc);
        }
        doc.note(&format!(
            "↑ more and ↓ less than `{baseline}`: the intervals do not overlap"
        ));
        for (name, record) in designs {
            doc.heading(name);
            for (headline, details) in record.cases.iter().take(1).map(|case| answer(record, case))
            {
                doc.verdict(headline, &details);
            }
            doc.warnings(record.stopped.as_slice());
            let is_new = |warning: &&String| *name == baseline || !first.warnings.contains(warning);
            record
                .warnings
                .iter()
                .filter(is_new)
                .for_each(|warning| doc.warning(warning));
            doc.violations(record.violations);
        }
        doc.only(Media::HTML, |doc| {
            doc.section("curve", "Latency against load")
        });
        doc.pictures(chart::of_designs(designs));
    })
}

fn change(base: &Case, own: &Case) -> (String, Tone) {
    let exceeds = |a: &Case, b: &Case| a.low.zip(b.high).is_some_and(|(low, high)| low >= high);
    let factor = own
        .estimate
        .or(own.capacity)
        .zip(base.estimate.or(base.capacity))
        .map(|(own, base)| format!("×{}", three_digits(own / base)))
        .unwrap_or_default();
    match (exceeds(own, base), exceeds(base, own)) {
        (true, _) => (format!("↑ {factor}"), Tone::Good),
        (_, true) => (format!("↓ {factor}"), Tone::Bad),
        _ => (factor, Tone::Plain),
    }
}

/// A row for each design and case, the loads of the baseline, and charts with a curve for each design.
///
/// # Errors
/// Only by a bug.
pub fn designs_files(designs: &[Design<'_>]) -> Result<Vec<File>, Error> {
    let table = DataTable::of(
        designs
            .iter()
            .flat_map(|(name, record)| record.cases.iter().map(|case| (*name, case))),
    )
    .text("design", |(name, _)| name)
    .text("without", |(_, case)| &case.without)
    .text("outcome", |(_, case)| case.outcome.name())
    .number("capacity", |(_, case)| case.capacity)
    .number("low", |(_, case)| case.low)
    .number("high", |(_, case)| case.high);
    let mut files = vec![table.csv("designs")?];
    files.extend(super::tables(designs[0].1)?);
    files.extend(
        slide::draw_all(&chart::of_designs(designs), "")?
            .into_iter()
            .flat_map(Chart::files),
    );
    Ok(files)
}
