//! Which column of a forecast is the demand. Where two may be, the user has to say.

use super::cell::{Cell, EXAMPLE, names_unit, quoted};
use crate::Error;
use itertools::Itertools;

/// A heading with one of these words may be that of the demand.
const PEAK: [&str; 10] = [
    "peak",
    "spitze",
    "pointe",
    "pico",
    "picco",
    "piek",
    "topp",
    "пик",
    "峰值",
    "ピーク",
];
const FORECAST: [&str; 5] = ["forecast", "demand", "plan", "prognose", "预测"];
const LOAD: [&str; 4] = ["load", "requests", "traffic", "total"];
/// With one of these, it is about something else, whatever its unit.
const OTHERS: [&str; 18] = [
    "avg",
    "average",
    "mean",
    "median",
    "capacit",
    "limit",
    "cost",
    "users",
    "actual",
    "last year",
    "previous",
    "prior",
    "mittel",
    "schnitt",
    "kapazit",
    "moyen",
    "平均",
    "容量",
];
/// With one of these as a whole word or its plural, its numbers would have to be converted.
#[rustfmt::skip]
const OTHER_UNITS: [&str; 20] = [
    "/min", "/minute", "/h", "/hr", "/hour", "/day", "per min", "per minute", "per hour", "per day", "rpm", "krpm",
    "thousand", "million", "millionen", "(k", "(krps", "(kqps", "(ktps", "(kreq",
];
/// With one of these as its whole heading, a column has multiples of today's peak.
const MULTIPLES: [&str; 4] = ["multiplier", "multiple", "factor", "faktor"];
/// The words of a unit, which may stand beside the name of a workload.
const OF_UNIT: [&str; 10] = [
    "req", "r", "s", "sec", "rps", "qps", "tps", "per", "second", "of",
];
/// An error names at most so many columns.
const MAX_NAMED: usize = 8;

/// A column beside the months, or a row if they run along one.
pub(super) struct Column<'a> {
    /// The first is 1.
    pub(super) number: usize,
    /// It may be empty.
    pub(super) heading: Cell,
    pub(super) cells: &'a [Cell],
    /// Whether several months have a number in it.
    pub(super) has_numbers: bool,
}

impl Column<'_> {
    /// As `--demand-column` takes it.
    pub(super) fn name(&self) -> String {
        match &*self.heading.text {
            "" => self.number.to_string(),
            text => text.split_whitespace().join(" "),
        }
    }

    fn says(&self, words: &[&str]) -> bool {
        let heading = self.name().to_lowercase();
        words.iter().any(|word| heading.contains(word))
    }

    fn has_other_unit(&self) -> bool {
        let heading = self.name().to_lowercase().replace('_', " ");
        let mut found = OTHER_UNITS
            .iter()
            .flat_map(|unit| heading.match_indices(unit));
        found.any(|(at, unit)| {
            let (before, after) = (&heading[..at], &heading[at + unit.len()..]);
            let after = after.strip_prefix('s').unwrap_or(after);
            let is_within_word =
                unit.starts_with(char::is_alphabetic) && before.ends_with(char::is_alphabetic);
            !is_within_word && !after.starts_with(char::is_alphanumeric)
        })
    }

    pub(super) fn has_multiples(&self) -> bool {
        let words = words(&self.name());
        let is_filler = |word: &String| is_about_demand(word) || ["x", "today"].contains(&&**word);
        let others = words.iter().filter(|word| !is_filler(word));
        others
            .exactly_one()
            .is_ok_and(|word| MULTIPLES.contains(&&**word))
    }

    /// Its numbers, unless its heading has another unit.
    pub(super) fn in_requests_per_second(&self) -> Result<&Self, Error> {
        if self.has_other_unit() {
            let error = self.heading.wrong("is not in requests per second");
            return Err(error.help("convert its numbers, and name it `peak req/s`"));
        }
        Ok(self)
    }

    pub(super) fn is_per_second(&self) -> bool {
        names_unit(&self.name().to_lowercase())
    }

    pub(super) fn is_about_something_else(&self) -> bool {
        self.says(&OTHERS)
    }

    pub(super) fn may_be_demand(&self) -> bool {
        (self.is_per_second() || self.says(&[&PEAK[..], &FORECAST, &LOAD].concat()))
            && !self.is_about_something_else()
    }

    /// `peak` and `peak req/s` are the demand, but `peak users` need not be.
    fn is_clearly_demand(&self) -> bool {
        let heading = self.name().to_lowercase();
        let mut words = heading.split(|sign: char| !sign.is_alphabetic());
        self.is_per_second()
            || words.all(|word| {
                word.is_empty() || [&PEAK[..], &FORECAST, &LOAD].concat().contains(&word)
            })
    }

    fn is_peak_per_second(&self) -> bool {
        self.is_per_second() && self.says(&PEAK)
    }
}

/// The column that is `wanted` by its heading or number; or else the only one that can be the demand.
pub(super) fn demand<'c, 'a>(
    columns: &'c [Column<'a>],
    wanted: Option<&str>,
) -> Result<&'c Column<'a>, Error> {
    // A column of requests per second counts even without numbers, so that no other is read in its place.
    let possible = Vec::from_iter(
        columns
            .iter()
            .filter(|column| column.has_numbers || column.is_per_second()),
    );
    let found = match (wanted, &possible[..]) {
        (_, []) => {
            return Err(
                Error::input("the forecast has no numbers beside its months").help(EXAMPLE),
            );
        }
        (Some(wanted), _) => named(columns, wanted.trim()).ok_or_else(|| {
            let why = format!(
                "the forecast does not have exactly one column {}",
                quoted(wanted)
            );
            Error::input(why).help(choice(&possible))
        })?,
        (None, [only]) => only,
        (None, _) => {
            let mut rivals = possible.clone();
            rivals.retain(|column| column.may_be_demand());
            // Beside a peak per second, only another one or a forecast may be meant.
            if rivals.iter().any(|column| column.is_peak_per_second()) {
                rivals.retain(|column| column.is_peak_per_second() || column.says(&FORECAST));
            }
            let only = rivals.into_iter().exactly_one().ok();
            only.filter(|column| column.is_clearly_demand())
                .ok_or_else(|| {
                    let why = format!(
                        "{} columns of the forecast may be the demand",
                        possible.len()
                    );
                    Error::input(why)
                        .at_line(possible[0].heading.line)
                        .help(choice(&possible))
                })?
        }
    };
    found.in_requests_per_second()
}

fn words(text: &str) -> Vec<String> {
    let words = text.split(|sign: char| !sign.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

fn is_about_demand(word: &str) -> bool {
    [&PEAK[..], &FORECAST, &LOAD, &OF_UNIT]
        .concat()
        .contains(&word)
}

/// The workload that a heading or a label names, with nothing else but words such as `peak` and `req/s`.
pub(super) fn workload<'w>(text: &str, workloads: &[&'w str]) -> Option<&'w str> {
    let all = words(text);
    let is_named = |name: &&str| {
        let own = words(name);
        let at = all.windows(own.len().max(1)).position(|part| part == own);
        at.is_some_and(|at| {
            all[..at]
                .iter()
                .chain(&all[at + own.len()..])
                .all(|word| is_about_demand(word))
        })
    };
    workloads
        .iter()
        .copied()
        .filter(is_named)
        .max_by_key(|name| name.len())
}

/// Whether a title or a note says that figures are per minute or per hour.
pub(super) fn names_other_period(cell: &Cell) -> bool {
    let text = cell.text.to_lowercase();
    ["requests per minute", "requests per hour", "req/min"]
        .iter()
        .any(|unit| text.contains(unit))
}

fn named<'c, 'a>(columns: &'c [Column<'a>], wanted: &str) -> Option<&'c Column<'a>> {
    let by_heading = columns
        .iter()
        .filter(|column| column.name().to_lowercase() == wanted.to_lowercase());
    let by_number = columns
        .iter()
        .find(|column| wanted.parse() == Ok(column.number));
    by_heading.exactly_one().ok().or(by_number)
}

fn choice(columns: &[&Column<'_>]) -> String {
    let mut names = columns
        .iter()
        .take(MAX_NAMED)
        .map(|column| match &*column.heading.text {
            "" => column.number.to_string(),
            _ => format!("{} ({})", quoted(&column.name()), column.number),
        });
    format!(
        "give `--demand-column` the heading or the number of the one with the peak requests per second: {}",
        names.join(", ")
    )
}
