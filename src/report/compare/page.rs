//! The page of a comparison: the changes of each setting, the verdicts, then the figures.

use super::words::{Amount, is_doubtful, metric, p_value, several, verdict};
use crate::Style;
use crate::style::Ink;
use crate::table::Table;
use crate::units::{NOTHING, count, figure, period, target, three_digits};
use study::GoalStanding;
use study::capacity::Verdict as Standing;
use study::compare::{Comparison, Difference, SettingRecord, Verdict};

/// With more settings than this, the page has their verdicts only; the figures are in the files.
const MOST_TABLES: usize = 6;

/// The page: verdicts first, then the figures, then how they were measured.
pub fn compare_page(record: &Comparison, style: &Style) -> String {
    let mut out = String::new();
    let several = several(record);
    let first = &record.settings[0];
    let (a, rest) = (&first.name, &record.settings[1..]);
    for setting in rest {
        let of: Vec<&Difference> = differences(record, setting).collect();
        let head = format!("{} against {a}", setting.name);
        style.lines(&head, Ink::Heading, 0, &mut out);
        changes(setting, first, style, &mut out);
        for d in sorted(&of) {
            let (sign, ink) = sign(record, d);
            let text = format!("{sign} {}", verdict(record, d, several));
            style.lines(&text, ink, 2, &mut out);
        }
        out.push('\n');
    }
    if let Some(stopped) = &record.stopped {
        style.lines(&format!("! {stopped}"), Ink::Warning, 0, &mut out);
        out.push('\n');
    }
    for text in &record.missing {
        let text = format!("! {text}: not compared");
        style.lines(&text, Ink::Warning, 0, &mut out);
    }
    for text in &record.warnings {
        style.lines(&format!("! {text}"), Ink::Warning, 0, &mut out);
    }
    if record.precise == Some(false) {
        let text =
            "! the interval is still wider than requested at the maximum number of replications";
        style.lines(text, Ink::Bad, 0, &mut out);
    }
    let notes = record.missing.len() + record.warnings.len();
    if notes > 0 || record.precise == Some(false) {
        out.push('\n');
    }
    objectives(record, style, &mut out);
    for setting in rest.iter().take(MOST_TABLES) {
        figures(record, setting, several, style, &mut out);
        out.push('\n');
    }
    if rest.len() > MOST_TABLES {
        let text = format!(
            "… and {} more settings in differences.csv",
            rest.len() - MOST_TABLES
        );
        style.lines(&text, Ink::Faint, 2, &mut out);
        out.push('\n');
    }
    method(record, style, &mut out);
    out
}

fn differences<'r>(
    record: &'r Comparison,
    setting: &'r SettingRecord,
) -> impl Iterator<Item = &'r Difference> {
    let all = record.differences.iter();
    all.filter(move |d| d.setting == setting.name)
}

/// Metrics that differ come first, for those who read one line only.
fn sorted<'r>(all: &[&'r Difference]) -> Vec<&'r Difference> {
    let mut sorted = all.to_vec();
    sorted.sort_by_key(|d| match d.verdict {
        Verdict::Better | Verdict::Worse => 0,
        Verdict::More | Verdict::Less => 1,
        Verdict::Indistinguishable => 2,
        Verdict::Same | Verdict::Unknown => 3,
    });
    sorted
}

fn sign(record: &Comparison, d: &Difference) -> (&'static str, Ink) {
    match d.verdict {
        Verdict::Better | Verdict::Worse if is_doubtful(record, d) => ("!", Ink::Warning),
        Verdict::Better => ("✓", Ink::Good),
        Verdict::Worse => ("✗", Ink::Bad),
        Verdict::More | Verdict::Less => ("→", Ink::Plain),
        Verdict::Indistinguishable | Verdict::Same => ("·", Ink::Plain),
        Verdict::Unknown => ("!", Ink::Warning),
    }
}

/// The changes of a setting in relation to the first one: its file and its sets.
fn changes(setting: &SettingRecord, first: &SettingRecord, style: &Style, out: &mut String) {
    let mut parts = Vec::new();
    if setting.file != first.file {
        parts.push(setting.file.clone());
    }
    let own = setting.set.iter().filter(|set| !first.set.contains(set));
    parts.extend(own.cloned());
    for part in parts.iter().filter(|part| **part != setting.name) {
        style.lines(part, Ink::Faint, 2, out);
    }
}

/// Which settings meet the objectives of their models; nothing if no model has objectives.
fn objectives(record: &Comparison, style: &Style, out: &mut String) {
    let judged = |setting: &SettingRecord| setting.objectives.is_some();
    if !record.settings.iter().any(judged) {
        return;
    }
    let mut table = Table::new(&["setting", "objectives"]);
    for setting in &record.settings {
        let standing = setting.objectives.as_ref();
        let (word, ink) = match standing.map(|standing| standing.verdict) {
            Some(Standing::Met) => ("✓ met", Ink::Good),
            Some(Standing::Missed) => ("✗ missed", Ink::Bad),
            Some(Standing::Unclear) => ("· unclear", Ink::Plain),
            None => (NOTHING, Ink::Faint),
        };
        table.row(vec![
            (setting.name.clone(), Ink::Plain),
            (word.to_owned(), ink),
        ]);
        let open = open_objectives(setting);
        if !open.is_empty() {
            table.note(open.join(", "));
        }
    }
    table.render(style, out);
    out.push('\n');
}

/// The objectives that a setting does not certainly meet, each with its value.
pub(crate) fn open_objectives(setting: &SettingRecord) -> Vec<String> {
    let all = setting
        .objectives
        .iter()
        .flat_map(|standing| &standing.objectives);
    let open = all.filter(|one| one.verdict != Standing::Met);
    open.map(wanted).collect()
}

/// `p99 450 ms, wanted ≤ 400 ms`.
fn wanted(one: &GoalStanding) -> String {
    let (goal, value) = (&one.goal, one.value.mean);
    let what = metric(&goal.metric(), true);
    let value = value.map_or(NOTHING.into(), |v| figure(v, goal.unit, Some(goal.target)));
    let sign = if goal.is_least() { "≥" } else { "≤" };
    let over = goal.period_s.map(|s| format!(" over {}", period(s)));
    format!(
        "{what} {value}, wanted {sign} {}{}",
        target(goal.target, goal.unit),
        over.unwrap_or_default()
    )
}

fn figures(
    record: &Comparison,
    setting: &SettingRecord,
    several: bool,
    style: &Style,
    out: &mut String,
) {
    let difference = format!("{} - {}", setting.name, record.settings[0].name);
    let difference = if difference.chars().count() > 24 {
        "difference".to_owned()
    } else {
        difference
    };
    let columns: [&[(&str, Column)]; 3] = [
        &[
            (&record.settings[0].name, Column::Baseline),
            (&setting.name, Column::Value),
            (&difference, Column::Difference),
            ("p", Column::P),
            ("paired", Column::Paired),
        ],
        &[
            ("first", Column::Baseline),
            ("this", Column::Value),
            ("difference", Column::Difference),
            ("p", Column::P),
        ],
        &[("difference", Column::Difference), ("p", Column::P)],
    ];
    let build = |columns: &[(&str, Column)]| {
        let heads = columns.iter().map(|(head, _)| *head);
        let mut table = Table::new(&[&["metric"], &*heads.collect::<Vec<_>>()].concat());
        for d in differences(record, setting) {
            let name = (metric(&d.metric, several), Ink::Plain);
            let cells = columns.iter().map(|(_, column)| column.cell(d, record));
            table.row([name].into_iter().chain(cells).collect());
        }
        table
    };
    // The widest table that fits; the files have all columns.
    let tables = columns.into_iter().map(build);
    let fits = |table: &Table| table.least_width(style) <= style.columns();
    if let Some(table) = tables.reduce(|best, next| if fits(&best) { best } else { next }) {
        table.render(style, out);
    }
}

/// The content of a column.
#[derive(Clone, Copy)]
enum Column {
    Baseline,
    Value,
    Difference,
    P,
    Paired,
}

impl Column {
    fn cell(self, d: &Difference, record: &Comparison) -> (String, Ink) {
        let own = record.settings.iter().find(|s| s.name == d.setting);
        match self {
            Self::Baseline => (value(d, d.baseline, record.settings.first()), Ink::Plain),
            Self::Value => (value(d, d.value, own), Ink::Plain),
            Self::Difference => {
                let amount = d.mean.map(|mean| Amount::of(d.unit, mean, d.half_width));
                let text = amount.map_or(NOTHING.into(), |amount| amount.signed());
                (text, sign(record, d).1)
            }
            Self::P => (d.p_adjusted.map_or(NOTHING.into(), p_value), Ink::Plain),
            Self::Paired => {
                let text = d.variance_ratio.map_or(NOTHING.into(), times);
                (text, Ink::Faint)
            }
        }
    }
}

fn times(ratio: f64) -> String {
    format!("{}×", three_digits(ratio))
}

/// The value with enough digits to see on which side of an objective it is.
fn value(d: &Difference, value: Option<f64>, setting: Option<&SettingRecord>) -> String {
    let standing = setting.and_then(|setting| setting.objectives.as_ref());
    let target = standing.and_then(|standing| standing.target(&d.metric));
    value.map_or(NOTHING.into(), |value| figure(value, d.unit, target))
}

/// How the figures were measured, and how certain they are.
fn method(record: &Comparison, style: &Style, out: &mut String) {
    let replications = match record.replications {
        1 => "one replication".to_owned(),
        n => format!("{} replications", count(n.into())),
    };
    let runs = format!(
        "{replications} of each, in pairs with the same arrivals and demands · seed {}",
        record.seed
    );
    style.lines(&runs, Ink::Plain, 2, out);
    let sure = match record.family {
        0 => "nothing could be tested".to_owned(),
        1 => "one difference was tested, at 95 %; ± is its interval".to_owned(),
        n => format!(
            "{n} differences were tested: p is adjusted by {} so that all verdicts hold with 95 % confidence, and ± are \
             simultaneous 95 % intervals (Bonferroni)",
            record.correction.name(),
        ),
    };
    let paired = "paired: the factor by which pairing reduces the variance of the difference";
    for text in [sure.as_str(), paired] {
        style.lines(text, Ink::Faint, 2, out);
    }
}
