//! Which setting of a sweep to take, at which price, and where a rival overtakes it.

use super::Ranking;
use super::names::Names;
use crate::sections::consequences::{self, headline, price};
use itertools::Itertools;
use media::document::Document;
use media::style::Tone;
use media::units::{only_if, three_digits};
use media::words::metric::metric;
use sorted::Ordered;
use study::objectives::Verdict;
use study::sweep::{Outline, SweepRecord};
use study::{Consequences, PriceItem, shell_line};

/// Adds the verdict and the table of consequences; nothing without a choice or an SLO.
pub fn write(outline: &Outline, record: &SweepRecord, ranking: &Ranking, doc: &mut Document) {
    let names = Names::stated(outline, record);
    let name = |cell, axes: &[usize]| names.of_cell(cell, axes).replace('`', "");
    let Some(table) = ranking.consequences(outline, record, &name) else {
        return tally(record, ranking, doc);
    };
    let mut details = price(&table);
    details.extend(
        table
            .objections()
            .iter()
            .find_map(|it| crossing(outline, ranking, &table, *it)),
    );
    details.extend(whole_values(outline, ranking, &names));
    doc.verdict(headline(&table), &details);
    consequences::write(&table, "consequences.csv", doc);
}

/// The flags for the first setting, where its name leaves something out.
fn whole_values(outline: &Outline, ranking: &Ranking, names: &Names) -> Option<String> {
    let (at, choices) = (ranking.settings[0][0], ranking.choices.iter());
    let cell = &outline.cells[at];
    choices
        .clone()
        .find(|axis| names.label(at, **axis) != cell.labels[**axis])?;
    let sets = choices.map(|axis| format!("{}={}", outline.axes[*axis].path, cell.values[*axis]));
    Some(sets.map(|set| shell_line(["--set", &*set])).join(" "))
}

/// Where a rival overtakes the first setting in the metric of a row, along the only condition. The place is interpolated linearly.
fn crossing(
    outline: &Outline,
    ranking: &Ranking,
    table: &Consequences,
    PriceItem { row, rival }: PriceItem<'_>,
) -> Option<String> {
    let axis = *ranking.conditions.iter().exactly_one().ok()?;
    let clear = table
        .rows
        .iter()
        .filter(|it| it.metric == row.metric && (it.is_better(rival) || it.is_worse(rival)));
    let points = clear.filter_map(|it| {
        let value = &*outline.cells[ranking.of_conditions[it.scenario?]].values[axis];
        Some((
            outline.axes[axis].kind.number(value)?,
            value,
            it.cells[rival].advantage?.mean,
        ))
    });
    let (low, high) = points
        .ordered_by(|a, b| a.0.total_cmp(&b.0))
        .tuple_windows()
        .find(|(a, b)| a.2 * b.2 < 0.0)?;
    let place = low.0 + (high.0 - low.0) * low.2 / (low.2 - high.2);
    // It is written in the unit of the higher value.
    let unit = high
        .1
        .trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
    let factor = high.1[..high.1.len() - unit.len()].parse::<f64>().ok()? / high.0;
    Some(format!(
        "In {}, it and `{}` cross near {}{unit}, between {} and {}.",
        metric(&row.metric, table.has_several_workloads),
        table.settings[rival].name,
        three_digits(place * factor),
        low.1,
        high.1
    ))
}

/// How many cells meet the SLOs, where none can be chosen.
fn tally(record: &SweepRecord, ranking: &Ranking, doc: &mut Document) {
    let all = record.results.len();
    let verdicts = (0..all).filter_map(|cell| record.verdict(cell));
    let count = |verdict| verdicts.clone().filter(|it| *it == verdict).count();
    let [met, missed, unclear] = [Verdict::Met, Verdict::Missed, Verdict::Unclear].map(count);
    let tone = match (met, missed, unclear) {
        (0, 0, 0) => return,
        (_, 0, 0) => Tone::Good,
        (0, _, 0) => Tone::Bad,
        _ => Tone::Plain,
    };
    let unclear = only_if(unclear > 0, format!(", unclear in {unclear}"));
    let why = "no setting is called the best, as they were not all tried under the same conditions";
    let text = format!("the SLOs are met in {met} of {all} cells, missed in {missed}{unclear}");
    doc.verdict(
        (tone, text),
        (!ranking.choices.is_empty())
            .then(|| why.to_owned())
            .as_slice(),
    );
}
