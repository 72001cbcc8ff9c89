//! The rows of incidents as cells. The terminal, the reports and the page all show these.

use itertools::{Itertools, chain};
use media::document::{Document, Media, Role, Table};
use media::style::Tone;
use media::units::{clock, count, figure, negligible, only_if, significant, three_digits};
use study::{IncidentFigure, Story, StoryRow, Unit, When};
use unicode_width::UnicodeWidthStr;

/// What a row is, its figures before and during, and its count.
pub(crate) type Cells = [String; 4];

/// The columns that the stories of one output share.
pub(crate) struct Rows {
    before_s: Option<[f64; 2]>,
    pub(crate) headings: Cells,
    /// On the terminal; 0 for a column that no row has.
    widths: [usize; 4],
}

impl Rows {
    pub(crate) fn of(stories: &[&Story], runs: u32) -> Self {
        let all = || stories.iter().flat_map(|story| &story.rows);
        let before_s = all().find_map(|row| Some(row.before.as_ref()?.period_s()));
        let always = stories.iter().filter(|story| story.when == When::Always);
        let always_s = (always.flat_map(|story| &story.rows))
            .find_map(|row| Some(row.during.as_ref()?.period_s()));
        let span = |[from, to]: [f64; 2]| format!("{}–{}", clock(from), clock(to));
        let period = match (before_s, always_s) {
            (Some(before_s), _) => Some(format!("before is {}", span(before_s))),
            (None, always_s) => always_s.map(|always_s| format!("always is {}", span(always_s))),
        };
        let runs = (runs > 1).then(|| format!("means of {runs} runs"));
        let about = chain(runs, period).join("; ");
        let mut rows = Self {
            before_s,
            headings: [about, "before".into(), "during".into(), "per run".into()],
            widths: [0; 4],
        };
        let cells = Vec::from_iter(all().map(|row| rows.cells(row)));
        for (column, heading) in rows.headings.iter_mut().enumerate() {
            let widest = cells
                .iter()
                .map(|row| row[column].width())
                .max()
                .unwrap_or(0);
            if widest == 0 {
                heading.clear();
            }
            rows.widths[column] = widest.max(heading.width());
        }
        rows
    }

    fn cells(&self, row: &StoryRow) -> Cells {
        let [before, during] =
            [&row.before, &row.during].map(|own| own.as_ref().map(value).unwrap_or_default());
        let added = row.added.map(|added| {
            let is_more = row
                .before
                .as_ref()
                .is_some_and(|before| before.value() > 0.0);
            per_run(added) + only_if(is_more, " more")
        });
        // What is always there is measured in the time before the first trigger.
        if row
            .during
            .as_ref()
            .is_some_and(|own| Some(own.period_s()) == self.before_s)
        {
            return [row.words.clone(), during, String::new(), String::new()];
        }
        [row.words.clone(), before, during, added.unwrap_or_default()]
    }

    /// The rows of a story. On the terminal, only the first story has the headings.
    pub(crate) fn write(&self, story: &Story, is_first: bool, doc: &mut Document) {
        let cells = self.of_story(story);
        if cells.is_empty() {
            return;
        }
        let headings = is_first.then(|| (Tone::Faint, self.headings.clone()));
        let rows = cells.iter().map(|row| (Tone::Plain, row.clone()));
        doc.only(Media::TERMINAL, |doc| {
            for (tone, [words, cells @ ..]) in chain(headings, rows) {
                let cells = cells
                    .iter()
                    .zip(&self.widths[1..])
                    .filter(|(_, width)| **width > 0);
                let figures = cells
                    .map(|(cell, width)| format!("  {cell:>width$}"))
                    .join("");
                // A document leaves out empty texts.
                let words = if words.is_empty() { " " } else { &words };
                doc.text(Role::Row(self.widths[0], figures), tone, 0, words);
            }
        });
        doc.only(Media::WIDE, |doc| table(&self.headings, &cells).write(doc));
    }

    pub(crate) fn of_story(&self, story: &Story) -> Vec<Cells> {
        Vec::from_iter(story.rows.iter().map(|row| self.cells(row)))
    }
}

/// The columns without a heading have no figures.
pub(crate) fn table<'a>(headings: &Cells, rows: &'a [Cells]) -> Table<&'a Cells> {
    let columns = (headings.iter().enumerate())
        .filter(|(column, heading)| *column == 0 || !heading.is_empty());
    columns.fold(Table::of(rows), |table, (column, heading)| {
        table.column(heading, |row| row[column].clone())
    })
}

fn value(of: &IncidentFigure) -> String {
    match (of.unit(), of.value()) {
        (Unit::Ratio, share) => {
            negligible(share).unwrap_or_else(|| format!("{} %", three_digits(100.0 * share)))
        }
        (Unit::Count, number @ ..10.0) => three_digits((10.0 * number).round() / 10.0),
        (unit, value) => figure(value, unit, None),
    }
}

/// The mean of a count over the runs.
pub(crate) fn per_run(mean: f64) -> String {
    match mean {
        ..9.95 => significant(mean, 2),
        _ => count(mean.round() as u64),
    }
}
