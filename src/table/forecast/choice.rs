//! Which columns of a forecast are the demand, by their headings.

use super::layout::Column;
use super::{EXAMPLE, Wanted};
use crate::error::quoted;
use crate::unit::{is_in, words};
use crate::{Error, Unit};
use itertools::Itertools;

const PEAK: &str = "peak max spitze spitzenlast pointe pic pico picco piek topp пик 峰值 ピーク";
const FORECAST: &str =
    "forecast forecasted projected expected demand plan planned prognose prévision previsión 预测";
const TOTAL: &str = "total sum all overall gesamt summe totale totaal 合计 总计 合計";
/// These say nothing of what a column has.
const FILLERS: &str = "load traffic rate of in x workload workloads today";
/// With one of these as its whole heading, a column has multiples of today's peak.
const MULTIPLES: &str = "multiplier multiple factor faktor";
/// A heading with a word that begins so is about something other than the demand, whatever its unit.
const OTHERS: &str = "avg average mean median mittel durchschn moyen promedio 平均 actual previous prior last capacit kapazit 容量 \
    limit headroom utili growth wachstum yoy mom change share ratio cost price revenue umsatz budget eur usd gbp user customer \
    dau mau order instance pod replica node server core cpu latenc error headcount season index visitor session";
/// An error names at most so many columns.
const MAX_NAMED: usize = 12;

/// The columns that are read.
pub(super) struct Choice<'c, 'w> {
    /// Each with its workload.
    pub(super) parts: Vec<(&'w str, &'c Column<'c>)>,
    pub(super) total: Option<&'c Column<'c>>,
    /// A warning for the columns of workloads that the user has not chosen.
    pub(super) left_out: Option<String>,
}

impl Column<'_> {
    /// Those that are no part of a unit.
    fn words(&self) -> Vec<String> {
        Unit::with_other_words(&self.heading.text).1
    }

    fn says(&self, list: &str) -> bool {
        self.words().iter().any(|word| is_in(list, word))
    }

    fn is_rate(&self) -> bool {
        Unit::of(&self.heading.text)
            .period_s
            .is_some_and(|seconds| seconds <= Self::LONGEST_PERIOD_S)
    }

    /// Whether its heading says more than that it is a demand.
    fn has_own_name(&self) -> bool {
        !self.words().iter().all(|word| is_about_demand(word))
    }

    fn is_clearly_demand(&self) -> bool {
        self.is_rate() || self.has_multiples() || !self.words().is_empty() && !self.has_own_name()
    }

    pub(super) fn has_multiples(&self) -> bool {
        let others = self
            .words()
            .into_iter()
            .filter(|word| !is_about_demand(word));
        others
            .exactly_one()
            .is_ok_and(|word| is_in(MULTIPLES, &word))
    }

    /// Whether no word of its heading, outside of the names of these workloads, is about something else.
    pub(super) fn may_be_demand(&self, workloads: &[&str]) -> bool {
        let own = Vec::from_iter(workloads.iter().flat_map(|name| words(name)));
        let is_other =
            |word: &String| !own.contains(word) && OTHERS.split(' ').any(|it| word.starts_with(it));
        // A rate or a workload counts even without numbers, so that no other column is read in its place.
        (self.has_numbers || self.is_rate() || workload(&self.heading.text, workloads).is_some())
            && !self.words().iter().any(is_other)
            && !self.heading.text.contains('%')
    }
}

pub(super) fn choose<'c, 'w>(
    columns: &'c [Column<'c>],
    wanted: Wanted<'w>,
) -> Result<Choice<'c, 'w>, Error> {
    // The column of a model's only workload is the total.
    let workloads = if wanted.workloads.len() > 1 {
        wanted.workloads
    } else {
        &[]
    };
    let numeric = Vec::from_iter(columns.iter().filter(|it| it.has_numbers || it.is_rate()));
    if numeric.is_empty() {
        return Err(Error::new(
            "the forecast has no numbers beside its months, other than percentages",
        )
        .help(EXAMPLE));
    }
    let mut rivals = Vec::from_iter(
        columns
            .iter()
            .filter(|it| it.may_be_demand(wanted.workloads)),
    );
    if let Some(name) = wanted.column.map(|name| name.trim().to_lowercase()) {
        let partly = Vec::from_iter(
            numeric
                .iter()
                .copied()
                .filter(|it| it.name().to_lowercase().contains(&name)),
        );
        let whole = partly
            .iter()
            .copied()
            .filter(|it| it.name().to_lowercase() == name)
            .exactly_one()
            .ok();
        let numbered = columns.iter().find(|it| name.parse() == Ok(it.number));
        if let Some(column) = whole
            .or(numbered)
            .or(partly.iter().copied().exactly_one().ok())
        {
            return Ok(Choice::of_one(column, &rivals, workloads));
        } else if parts(&partly, workloads).len() < 2 {
            return Err(ask(
                format!(
                    "the forecast does not have exactly one column {}",
                    quoted(&name)
                ),
                &numeric,
            ));
        }
        rivals = partly;
    }
    if rivals.iter().any(|it| it.is_rate() && it.says(PEAK)) {
        rivals = beside_a_peak_rate(rivals, workloads);
    }
    let parts = parts(&rivals, workloads);
    if let Some((name, column)) = parts.iter().duplicates_by(|(name, _)| *name).next() {
        let all = parts
            .iter()
            .take(MAX_NAMED)
            .map(|(_, it)| quoted(&it.name()))
            .join(", ");
        let help =
            format!("give `--demand-column` the words that the right ones have in common: {all}");
        return Err(column
            .heading
            .wrong(&format!("is a second column of `{name}`"))
            .help(help));
    }
    rivals.retain(|it| parts.iter().all(|(_, part)| part.number != it.number));
    if let Some(column) = unmatched(&rivals, &parts).filter(|_| !workloads.is_empty()) {
        let names = workloads.iter().map(|it| quoted(it)).join(", ");
        let help = format!(
            "name it after one of {names}, or remove it; `--demand-column` reads one column alone"
        );
        return Err(column
            .heading
            .wrong("matches no workload of the model")
            .help(help));
    }
    rivals.retain(|it| {
        parts.is_empty() || parts.len() < workloads.len() && (it.says(TOTAL) || !it.has_own_name())
    });
    let total = match rivals[..] {
        [] if !parts.is_empty() => None,
        [only] if numeric.len() == 1 || only.is_clearly_demand() => Some(only),
        [] | [_] => {
            return Err(ask(
                "no heading of the forecast clearly names the peak demand".to_owned(),
                &numeric,
            ));
        }
        _ => {
            return Err(ask(
                format!("{} columns of the forecast may be the demand", rivals.len()),
                &rivals,
            ));
        }
    };
    Ok(Choice {
        parts,
        total,
        left_out: None,
    })
}

impl<'c, 'w> Choice<'c, 'w> {
    /// The column that the user has named.
    fn of_one(column: &'c Column<'c>, rivals: &[&'c Column<'c>], workloads: &[&'w str]) -> Self {
        let (own, others): (Vec<_>, Vec<_>) = parts(rivals, workloads)
            .into_iter()
            .partition(|(_, it)| it.number == column.number);
        let others = others.iter().map(|(_, it)| quoted(&it.name())).join(", ");
        let left_out = format!(
            "the forecast was read without {others}, as `--demand-column` names another column"
        );
        Self {
            total: own.is_empty().then_some(column),
            parts: own,
            left_out: (!others.is_empty()).then_some(left_out),
        }
    }
}

/// An error that lets the user choose among at least one column.
fn ask(why: String, among: &[&Column<'_>]) -> Error {
    let mut names = among
        .iter()
        .take(MAX_NAMED)
        .map(|it| match &*it.heading.text {
            "" => it.number.to_string(),
            _ => format!("{} ({})", quoted(&it.name()), it.number),
        });
    let help = format!(
        "give `--demand-column` the heading or the number of the peak demand: {}",
        names.join(", ")
    );
    Error::new(why).at(among[0].heading.line).help(help)
}

/// Beside a peak rate, only another rate with a name or a peak, a forecast, or a workload may be meant.
fn beside_a_peak_rate<'c>(
    mut rivals: Vec<&'c Column<'c>>,
    workloads: &[&str],
) -> Vec<&'c Column<'c>> {
    let is_part = |it: &Column<'_>| workload(&it.heading.text, workloads).is_some();
    // `users` alone is as likely their number.
    let has_parts = rivals
        .iter()
        .any(|it| is_part(it) && (it.is_rate() || it.may_be_demand(&[])));
    rivals.retain(|it| match Unit::of(&it.heading.text).period_s {
        Some(_) if !it.is_rate() => false,
        Some(_) if it.says(PEAK) || it.has_own_name() => true,
        _ => it.says(FORECAST) || has_parts && (is_part(it) || it.says(TOTAL)),
    });
    rivals
}

/// The first of some `others` that looks like a workload's: it is written as the `parts` are, or is one of several beside a total.
fn unmatched<'c>(
    others: &[&'c Column<'c>],
    parts: &[(&str, &Column<'_>)],
) -> Option<&'c Column<'c>> {
    let have_units = !parts.is_empty() && parts.iter().all(|(_, it)| it.is_rate());
    let named = Vec::from_iter(
        others
            .iter()
            .filter(|it| it.has_own_name() && !it.says(TOTAL) && (it.is_rate() || !have_units)),
    );
    let has_total = others.iter().any(|it| it.says(TOTAL));
    named
        .first()
        .filter(|_| !parts.is_empty() || named.len() > 1 && has_total)
        .map(|it| **it)
}

/// The columns of workloads. Beside its name, a heading has only words such as `peak` and `req/s`, or the same as another one.
fn parts<'c, 'w>(
    columns: &[&'c Column<'c>],
    workloads: &[&'w str],
) -> Vec<(&'w str, &'c Column<'c>)> {
    let named = columns.iter().filter_map(|it| {
        // Other cells of its heading may name its owner or its unit.
        let alone = it
            .labels
            .iter()
            .find_map(|label| workload(label, workloads));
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
        let rest =
            Unit::with_other_words(&[&all[..at], &all[at + own.len()..]].concat().join(" ")).1;
        Some((
            *name,
            Vec::from_iter(rest.into_iter().filter(|word| !is_about_demand(word))),
        ))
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
    words(label).iter().any(|word| is_in(TOTAL, word))
}

fn is_about_demand(word: &str) -> bool {
    [PEAK, FORECAST, TOTAL, FILLERS]
        .iter()
        .any(|list| is_in(list, word))
}
