//! The rows of consequences as a table, and as a file.

use super::cells::{is_counted, label, place, value};
use super::verdict::{NAMED_IN_PRICE, gain, weighed_price};
use crate::sections::slo_cells::{MAY_MISS, marked};
use itertools::Itertools;
use media::data::{Cells, DataTable};
use media::document::{Cell, Document, Media, Table};
use media::style::Tone;
use media::units::{joined, only_if, plural};
use sorted::Ordered;
use study::objectives::Verdict;
use study::{Consequence, Consequences, Effect, Figure, Subject};

/// Some rows of a table, in its order. Each says whether it is a price of the first setting.
pub(crate) struct Rows<'a> {
    table: &'a Consequences,
    rows: Vec<(&'a Consequence, bool)>,
}

/// How much a row tells, the most first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Tier {
    Verdict,
    Miss,
    Price,
    Stake,
    Other,
    /// More load on one service is more load on all that it calls.
    FurtherLoad,
}

/// Whether the settings differ in no load of its scenario by more than in this one.
fn is_main_load(table: &Consequences, row: &Consequence) -> bool {
    let spread = |it: &Consequence| {
        let (low, high) = it
            .cells
            .iter()
            .filter_map(|it| it.value)
            .minmax()
            .into_option()?;
        Some(high / low)
    };
    let mut others = table
        .rows
        .iter()
        .filter(|it| (it.subject, it.scenario) == (row.subject, row.scenario));
    others.all(|it| spread(it) <= spread(row))
}

impl<'a> Rows<'a> {
    /// The most important rows, and the others. Those that the verdict names come first, then misses and the rest of the price.
    pub(crate) fn split(table: &'a Consequences, most: usize) -> [Self; 2] {
        let (gain, price) = (gain(table), weighed_price(table));
        let in_price = |row: &Consequence| price.iter().position(|it| std::ptr::eq(it.row, row));
        let tier = |row: &Consequence| match (in_price(row), row.subject) {
            (Some(..NAMED_IN_PRICE), _) | (_, Subject::Budget) => Tier::Verdict,
            _ if gain.is_some_and(|it| std::ptr::eq(it.row, row)) => Tier::Verdict,
            _ if row
                .cells
                .iter()
                .any(|it| it.is_missed() || it.is_unrecovered()) =>
            {
                Tier::Miss
            }
            (_, Subject::Load) if !is_main_load(table, row) => Tier::FurtherLoad,
            (Some(_), _) => Tier::Price,
            (None, Subject::Slo | Subject::Named | Subject::Release | Subject::Cost) => Tier::Stake,
            (None, _) => Tier::Other,
        };
        let order = (0..table.rows.len()).ordered_by_cached_key(|at| {
            let row = &table.rows[*at];
            (tier(row), in_price(row).unwrap_or(usize::MAX), row.subject)
        });
        let order = order.collect_vec();
        let telling = order.partition_point(|at| tier(&table.rows[*at]) < Tier::FurtherLoad);
        let kept = most.min(telling);
        <[_; 2]>::from(order.split_at(kept)).map(|part| Self {
            table,
            rows: part
                .iter()
                .ordered()
                .map(|at| &table.rows[*at])
                .map(|row| (row, in_price(row).is_some()))
                .collect(),
        })
    }

    pub(crate) fn all(table: &'a Consequences) -> Self {
        let price = table.price();
        let is_price = |row| price.iter().any(|it| std::ptr::eq(it.row, row));
        let rows = table.rows.iter().map(|row| (row, is_price(row))).collect();
        Self { table, rows }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Says that these rows are left out, and `where_to_look`.
    pub(crate) fn mention(&self, where_to_look: &str, doc: &mut Document) {
        let prices = self.rows.iter().filter(|(_, is_price)| *is_price).count();
        let prices = only_if(prices > 0, format!(", {prices} of them with a price"));
        doc.note(&only_if(
            !self.is_empty(),
            format!(
                "… and {} {where_to_look}{prices}.",
                plural(self.rows.len() as u64, "more row")
            ),
        ));
    }

    /// Adds the table, with what its signs mean. `id` is unique in the HTML.
    pub(crate) fn write(&self, id: &str, doc: &mut Document) {
        if self.is_empty() {
            return;
        }
        let places = Vec::from_iter(self.rows.iter().map(|(row, _)| place(self.table, row)));
        let label = |at: usize| label(self.table, self.rows[at].0);
        let has_places = places.iter().any(|place| !place.is_empty());
        doc.gap();
        doc.only(Media::WIDE, |doc| {
            let mut wide = Table::of(0..self.rows.len()).id(id);
            if has_places {
                wide = wide.column("scenario", |at| &*places[at]);
            }
            self.with_settings(wide.column("metric", label), Some)
                .write(doc);
        });
        // A terminal has no room for two columns of names, so each scenario is a line above its rows.
        let lines = (0..self.rows.len()).flat_map(|at| {
            let is_new = !places[at].is_empty() && (at == 0 || places[at] != places[at - 1]);
            is_new
                .then_some((at, true))
                .into_iter()
                .chain([(at, false)])
        });
        let narrow = Table::of(lines).column("", |(at, is_heading)| {
            match (is_heading, places[at].is_empty()) {
                (true, _) => (places[at].clone(), Tone::Heading),
                (false, true) => (label(at), Tone::Plain),
                (false, false) => (format!("· {}", label(at)), Tone::Plain),
            }
        });
        doc.only(Media::TERMINAL, |doc| {
            self.with_settings(narrow, |(at, is_heading)| (!is_heading).then_some(at))
                .in_blocks()
                .write(doc)
        });
        doc.note(&self.legend());
    }

    fn with_settings<R: Copy>(
        &self,
        start: Table<R>,
        row: impl Fn(R) -> Option<usize>,
    ) -> Table<R> {
        self.table
            .settings
            .iter()
            .enumerate()
            .fold(start, |table, (at, setting)| {
                table.column(&setting.name, |line| {
                    row(line).map_or("".into(), |row| self.cell(row, at))
                })
            })
    }

    fn cell(&self, row: usize, setting: usize) -> Cell {
        let (row, is_price) = self.rows[row];
        let (effect, is_marked) = (&row.cells[setting], is_price && setting == 0);
        let collapses = effect
            .collapses
            .map_or_else(String::new, |it| format!(" [{}/{}]", it.count, it.of));
        let cell = marked(
            format!(
                "{}{}{collapses}",
                only_if(is_marked, "! "),
                value(row, effect)
            ),
            effect.verdict,
        );
        let cell = if is_marked && !effect.is_missed() {
            cell.toned(Tone::Warning)
        } else {
            cell
        };
        cell.sorted_by(effect.value)
    }

    fn legend(&self) -> String {
        let has = |is_wanted: &dyn Fn(&Consequence) -> bool| {
            self.rows.iter().any(|(row, _)| is_wanted(row))
        };
        let has_verdict =
            |verdict| has(&|row| row.cells.iter().any(|it| it.verdict == Some(verdict)));
        let price = format!("! is a price of `{}`.", self.table.settings[0].name);
        let sentences = [
            only_if(
                has_verdict(Verdict::Missed),
                "✗ misses an SLO, or is lasting harm.",
            ),
            only_if(has_verdict(Verdict::Unclear), MAY_MISS),
            only_if(self.rows.iter().any(|it| it.1), price.as_str()),
            only_if(
                has(&|row| row.cells.iter().any(|it| it.collapses.is_some())),
                "Brackets count the runs that collapse.",
            ),
            only_if(
                has(&is_latency) && self.table.rows.iter().any(misses_availability),
                "Latencies leave out the requests that fail.",
            ),
            only_if(has(&is_counted), "Counts are means of the runs."),
            only_if(
                has(&is_recovery),
                "The time to recover counts from the end of the fault.",
            ),
            only_if(
                has(&|row| row.cells.iter().any(|it| it.is_unrecovered())),
                "Some runs end before a recovery, and have no such time; a longer `run.duration` may show one.",
            ),
            only_if(
                has(&|row| Figure::of_metric(&row.metric) == Some(Figure::LostWork)),
                "Lost work is what fails or comes late.",
            ),
            only_if(
                has(&|row| Figure::of_metric(&row.metric) == Some(Figure::Anomalies)),
                "Anomalies are uses of data whose saga was undecided.",
            ),
        ];
        joined(&sentences, " ")
    }
}

fn is_recovery(row: &Consequence) -> bool {
    row.subject == Subject::Recovery
}

fn is_latency(row: &Consequence) -> bool {
    matches!(Figure::of_metric(&row.metric), Some(Figure::Latency(_)))
}

fn misses_availability(row: &Consequence) -> bool {
    Figure::of_metric(&row.metric) == Some(Figure::Availability)
        && row.cells.iter().any(Effect::is_missed)
}

/// A line for each row and setting, with all that the price and the choice follow from.
pub(crate) fn data(table: &Consequences) -> DataTable<'_, (&Consequence, usize)> {
    let price = table.price();
    let advantage = |(row, at): (&Consequence, usize)| row.cells[at].advantage;
    DataTable::of(table.rows.iter().cartesian_product(0..table.settings.len()))
        .text("scenario", |(row, _)| {
            row.scenario.map_or("", |at| &table.scenarios[at])
        })
        .text("subject", |(row, _)| row.subject.name())
        .text("metric", |(row, _)| &row.metric)
        .text("unit", |(row, _)| row.unit.name())
        .text("setting", |(_, at)| &table.settings[at].name)
        .integer("rank", |(_, at)| table.settings[at].rank.into())
        .column(
            "is_baseline",
            |(_, at)| table.baseline == Some(at),
            Cells::boolean,
        )
        .number("value", |(row, at)| row.cells[at].value)
        .number("count", |(row, at)| row.cells[at].count)
        .number("recovered", |(row, at)| row.cells[at].recovered)
        .text("verdict", |(row, at)| {
            row.cells[at].verdict.map_or("", Verdict::name)
        })
        .number("advantage", |line| Some(advantage(line)?.mean))
        .number("half_width", |line| advantage(line)?.half_width)
        .number("tolerance", |line| Some(advantage(line)?.tolerance))
        .column(
            "is_price",
            |(row, at)| at == 0 && price.iter().any(|it| std::ptr::eq(it.row, row)),
            Cells::boolean,
        )
        .text("choice", |_| table.choice.name())
}
