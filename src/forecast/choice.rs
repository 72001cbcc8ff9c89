//! Which columns of a forecast are the demand, by their headings.

use super::layout::Column;
use super::{EXAMPLE, Wanted};
use itertools::Itertools;
use table::error::quoted;
use table::words::{TOTALS, is_in, words};
use table::{Error, Unit};

const PEAK: &str = "peak max spitze spitzenlast pointe pic pico picco piek topp пик 峰值 ピーク";
const FORECAST: &str =
    "forecast forecasted projected expected demand plan planned prognose prévision previsión 预测";
/// These say nothing of what a column has.
const FILLERS: &str = "all load traffic rate of in x workload workloads today";
/// With one of these as its whole heading, a column has multiples of today's peak.
const MULTIPLES: &str = "multiplier multiple factor faktor";
/// A heading with a word that begins so is about something other than the demand, whatever its unit.
const OTHER_FIGURES: &str = "avg average mean median mittel durchschn moyen promedio 平均 actual previous prior last capacit kapazit 容量 \
    limit headroom utili growth wachstum yoy mom change share ratio cost revenue umsatz budget eur usd gbp dau mau instance pod \
    replica node server cpu latenc error headcount season";
/// The same, but workloads are also named after these things.
const OTHER_THINGS: &str = "user customer visitor session order price index core";
/// A message names at most so many columns.
const MAX_NAMED: usize = 12;

/// The columns that are read.
pub(super) struct Choice<'c, 'w> {
    /// Each with its workload.
    pub(super) parts: Vec<(&'w str, &'c Column<'c>)>,
    /// None, one, or one for each year.
    pub(super) total: Vec<&'c Column<'c>>,
}

impl Column<'_> {
    fn says(&self, list: &str) -> bool {
        self.words.iter().any(|word| is_in(list, word))
    }

    /// Whether a word of its heading, outside of the names of these workloads, begins with one of the `stems`.
    fn is_about(&self, stems: &str, workloads: &[&str]) -> bool {
        let own = Vec::from_iter(workloads.iter().flat_map(|name| words(name)));
        let mut others = self.words.iter().filter(|word| !own.contains(word));
        others.any(|word| stems.split(' ').any(|stem| word.starts_with(stem)))
    }

    fn is_total(&self) -> bool {
        is_total(&self.heading.text)
    }

    fn is_other_figure(&self, workloads: &[&str]) -> bool {
        self.heading.text.contains('%') || self.is_about(OTHER_FIGURES, workloads)
    }

    fn is_rate(&self) -> bool {
        let period = self.unit.period_s;
        period.is_some_and(|seconds| seconds <= Self::LONGEST_PERIOD_S)
    }

    /// A rate counts even without numbers, so that no other column is read in its place.
    fn is_numeric(&self) -> bool {
        self.numbers > 1 || self.is_rate()
    }

    fn names_one_of(&self, workloads: &[&str]) -> bool {
        workload(&self.heading.text, workloads).is_some()
    }

    /// Whether its heading says more than that it is a demand.
    fn has_own_name(&self) -> bool {
        !self.words.iter().all(|word| is_about_demand(word))
    }

    /// Whether its heading may be that of a part of the demand.
    fn is_named_part(&self) -> bool {
        self.has_own_name() && !self.is_total()
    }

    fn is_clearly_demand(&self) -> bool {
        self.is_rate() || self.has_multiples() || !self.words.is_empty() && !self.has_own_name()
    }

    pub(super) fn has_multiples(&self) -> bool {
        let others = self.words.iter().filter(|word| !is_about_demand(word));
        others.exactly_one().is_ok_and(|it| is_in(MULTIPLES, it))
    }

    pub(super) fn may_be_demand(&self, workloads: &[&str]) -> bool {
        (self.is_numeric() || self.names_one_of(workloads))
            && !self.is_other_figure(workloads)
            && !self.is_about(OTHER_THINGS, workloads)
    }
}

pub(super) fn choose<'c, 'w>(
    columns: &'c [Column<'c>],
    wanted: Wanted<'w>,
) -> Result<Choice<'c, 'w>, Error> {
    // The column of a model's only workload is the total.
    let workloads = match wanted.workloads {
        [_] => &[],
        several => several,
    };
    let mut numeric = Vec::from_iter(columns.iter().filter(|it| it.is_numeric()));
    if numeric.is_empty() {
        let why = "the forecast has no numbers beside its months, other than percentages";
        return Err(Error::new(why).help(EXAMPLE));
    }
    let mut rivals = Vec::from_iter(columns);
    rivals.retain(|it| it.may_be_demand(wanted.workloads));
    if let Some(name) = wanted.column.map(|name| name.trim().to_lowercase()) {
        let named = called(&name, columns);
        if let [column] = named[..] {
            let mut parts = parts(&rivals, workloads);
            parts.retain(|(_, part)| part.number == column.number);
            let total = Vec::from_iter(parts.is_empty().then_some(column));
            return Ok(Choice { parts, total });
        } else if parts(&named, workloads).len() < 2 {
            let name = quoted(&name);
            let why = format!("the forecast does not have exactly one column {name}");
            return Err(ask(why, &numeric));
        }
        (rivals, numeric) = (named.clone(), named);
    }
    if rivals.iter().any(|it| it.is_rate() && it.says(PEAK)) {
        rivals = beside_a_peak_rate(rivals, workloads);
    }
    let parts = parts(&rivals, workloads);
    if let Some((name, column)) = parts.iter().duplicates_by(|(name, _)| *name).next() {
        let all = listed(parts.iter().map(|(_, it)| quoted(&it.name())));
        let error = column
            .heading
            .wrong(&format!("is a second column of `{name}`"));
        return Err(error.help(format!(
            "give `--demand-column` the words that the right ones have in common: {all}"
        )));
    }
    if let Some(column) = unmatched(&numeric, &rivals, &parts, workloads) {
        let names = workloads.iter().map(|it| quoted(it)).join(", ");
        let error = column.heading.wrong("matches no workload of the model");
        return Err(error.help(format!(
            "name it after one of {names}, or remove it; `--demand-column` reads one column alone"
        )));
    }
    // Beside the columns of workloads, a total is needed only for those that have none.
    if !parts.is_empty() {
        let is_needed = parts.len() < workloads.len();
        rivals.retain(|it| is_needed && !it.is_named_part() && !is_among(&parts, it));
    }
    if rivals.len() > 1 && !are_years(&rivals) {
        let why = format!("{} columns of the forecast may be the demand", rivals.len());
        return Err(ask(why, &rivals));
    }
    let is_clear = match rivals.first() {
        Some(first) => numeric.len() == rivals.len() || first.is_clearly_demand(),
        None => !parts.is_empty(),
    };
    if !is_clear {
        let why = "no heading of the forecast clearly names the peak demand";
        return Err(ask(why.to_owned(), &numeric));
    }
    Ok(Choice {
        parts,
        total: rivals,
    })
}

/// Whether columns have one figure, each for another year.
fn are_years(columns: &[&Column<'_>]) -> bool {
    let mut above_years = columns
        .iter()
        .map(|it| it.labels.split_last().map(|it| it.1));
    columns.iter().all(|it| it.year.is_some())
        && columns.iter().map(|it| it.year).all_unique()
        && above_years.all_equal()
}

impl Choice<'_, '_> {
    /// A warning that names the other columns with a number.
    pub(super) fn left_out(&self, columns: &[Column<'_>]) -> Option<String> {
        let others = columns.iter().filter(|column| {
            let is_total = self.total.iter().any(|it| it.number == column.number);
            column.numbers > 0 && !is_total && !is_among(&self.parts, column)
        });
        let names = listed(others.map(|it| match &*it.heading.text {
            "" if it.is_row => format!("line {}", it.number),
            "" => format!("column {}", it.number),
            _ => quoted(&it.name()),
        }));
        (!names.is_empty()).then(|| format!("the forecast was read without the numbers of {names}"))
    }
}

fn is_among(parts: &[(&str, &Column<'_>)], column: &Column<'_>) -> bool {
    parts.iter().any(|(_, part)| part.number == column.number)
}

/// The column with this heading or number, or else all whose headings contain it. The `name` is in lower case.
fn called<'c>(name: &str, columns: &'c [Column<'c>]) -> Vec<&'c Column<'c>> {
    let mut partly = Vec::from_iter(columns);
    partly.retain(|it| it.is_numeric() && it.name().to_lowercase().contains(name));
    let whole = partly.iter().filter(|it| it.name().to_lowercase() == name);
    let numbered = columns.iter().find(|it| name.parse() == Ok(it.number));
    let only = whole.copied().exactly_one().ok().or(numbered);
    only.map_or(partly, |column| vec![column])
}

fn listed(mut names: impl Iterator<Item = String>) -> String {
    let shown = names.by_ref().take(MAX_NAMED).join(", ");
    match names.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

/// An error that lets the user choose among at least one column.
fn ask(why: String, among: &[&Column<'_>]) -> Error {
    let names = listed(among.iter().map(|it| match &*it.heading.text {
        "" => it.number.to_string(),
        _ => format!("{} ({})", quoted(&it.name()), it.number),
    }));
    let help =
        format!("give `--demand-column` the heading or the number of the peak demand: {names}");
    Error::new(why).at(among[0].heading.line).help(help)
}

/// Beside a peak rate, only another rate with a name or a peak, a forecast, or a workload may be meant.
fn beside_a_peak_rate<'c>(
    mut rivals: Vec<&'c Column<'c>>,
    workloads: &[&str],
) -> Vec<&'c Column<'c>> {
    // `users` alone is as likely their number.
    let has_parts = rivals
        .iter()
        .any(|it| it.names_one_of(workloads) && (it.is_rate() || it.may_be_demand(&[])));
    rivals.retain(|it| match it.unit.period_s {
        Some(_) if !it.is_rate() => false,
        Some(_) if it.says(PEAK) || it.has_own_name() => true,
        _ => it.says(FORECAST) || has_parts && (it.names_one_of(workloads) || it.is_total()),
    });
    rivals
}

/// The first column that looks like a workload's and is none: it is written as the `parts` are, or, without any, is one of
/// several `rivals` beside a total.
fn unmatched<'c>(
    numeric: &[&'c Column<'c>],
    rivals: &[&'c Column<'c>],
    parts: &[(&str, &Column<'_>)],
    workloads: &[&str],
) -> Option<&'c Column<'c>> {
    if parts.is_empty() {
        let (first, _) = rivals.iter().filter(|it| it.is_named_part()).next_tuple()?;
        let has_total = rivals.iter().any(|it| it.is_total());
        return (has_total && !workloads.is_empty()).then_some(first);
    }
    let have_units = parts.iter().all(|(_, it)| it.is_rate());
    let are_complete = parts.len() == workloads.len();
    numeric.iter().copied().find(|it| {
        // If each workload has its column, `orders` without a unit is their number.
        let counts_things = are_complete && it.is_about(OTHER_THINGS, workloads);
        let is_written_alike = it.is_rate() || !have_units && !counts_things;
        let is_matched = is_among(parts, it) || it.names_one_of(workloads);
        is_written_alike && it.is_named_part() && !it.is_other_figure(workloads) && !is_matched
    })
}

/// The columns of workloads. Beside its name, a heading has only words such as `peak` and `req/s`, or the same as another one.
fn parts<'c, 'w>(
    columns: &[&'c Column<'c>],
    workloads: &[&'w str],
) -> Vec<(&'w str, &'c Column<'c>)> {
    let named = columns.iter().filter_map(|it| {
        // Other cells of its heading may name its owner or its unit.
        let alone = it.labels.iter().find_map(|cell| workload(cell, workloads));
        let named = alone.map(|name| (name, Vec::new()));
        Some((named.or(named_in(&it.heading.text, workloads))?, *it))
    });
    let named = Vec::from_iter(named);
    let is_shared = |name: &str, rest: &Vec<String>| {
        named
            .iter()
            .any(|((other, own), _)| *other != name && own == rest)
    };
    let parts = named
        .iter()
        .filter(|((name, rest), _)| rest.is_empty() || is_shared(name, rest));
    parts.map(|((name, _), column)| (*name, *column)).collect()
}

/// The workload that a text names, with its words that are neither that name nor about a demand.
fn named_in<'w>(text: &str, workloads: &[&'w str]) -> Option<(&'w str, Vec<String>)> {
    let all = words(text);
    let each = workloads.iter().filter_map(|name| {
        let own = words(name);
        let at = all.windows(own.len().max(1)).position(|part| part == own)?;
        let others = [&all[..at], &all[at + own.len()..]].concat().join(" ");
        let (_, mut rest) = Unit::with_other_words(&others);
        rest.retain(|word| !is_about_demand(word));
        Some((*name, rest))
    });
    each.max_by_key(|(name, _)| name.len())
}

/// The workload that a text names, with nothing else but words such as `peak` and `req/s`.
pub(super) fn workload<'w>(text: &str, workloads: &[&'w str]) -> Option<&'w str> {
    named_in(text, workloads)
        .filter(|(_, rest)| rest.is_empty())
        .map(|(name, _)| name)
}

pub(super) fn is_total(label: &str) -> bool {
    words(label)
        .iter()
        .any(|word| is_in(TOTALS, word) || word == "all")
}

fn is_about_demand(word: &str) -> bool {
    [PEAK, FORECAST, TOTALS, FILLERS]
        .iter()
        .any(|list| is_in(list, word))
}
