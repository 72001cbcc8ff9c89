//! The page of a comparison: the changes of each setting, the verdicts, then the figures.

use super::sentences::{
    is_doubtful, is_significant, metric, p_value, repeated_call, several, signed, verdict,
};
use crate::page::Page;
use crate::style::{Tone, verdict_mark};
use crate::table::Table;
use crate::units::{NOTHING, bound, figure, plural, three_digits};
use crate::{Style, markdown};
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::objectives::{self, ObjectiveVerdict};

/// With more settings than this, the page has their verdicts only; the figures are in the files.
const MAX_TABLES: usize = 6;

/// The page: verdicts first, then the figures, then how they were measured.
pub fn compare_page(record: &Comparison, style: &Style) -> String {
    let (first, rest) = (&record.settings[0], &record.settings[1..]);
    Page::write(style, |page| {
        for setting in rest {
            page.heading(&format!("{} against {}", setting.name, first.name));
            let changes = changes(setting, first);
            for change in changes.iter().filter(|change| **change != setting.name) {
                page.item(Tone::Faint, 2, change);
            }
            for d in by_importance(record, setting) {
                let (sign, _, tone) = mark(record, d);
                let words = verdict(record, d, several(record));
                page.item(tone, 2, &format!("{sign} {words}"));
            }
        }
        crate::assumptions::write(record.assumptions.as_ref(), page);
        page.warnings(&record.stopped);
        page.warnings(&warnings(record));
        objectives(record, page);
        for setting in rest.iter().take(MAX_TABLES) {
            page.blank();
            figures(record, setting, page);
        }
        page.more(rest.len(), MAX_TABLES, "settings in differences.csv");
        if record
            .differences
            .iter()
            .any(|d| repeated_call(&d.metric).is_some())
        {
            page.item(Tone::Faint, 2, "caller->callee: attempts per call");
        }
        page.blank();
        let (runs, seed) = (
            plural(record.replications.into(), "replication"),
            record.seed,
        );
        let text =
            format!("{runs} of each, in pairs with the same arrivals and demands · seed {seed}");
        page.item(Tone::Plain, 2, &text);
        for text in method(record) {
            page.item(Tone::Faint, 2, &text);
        }
    })
}

/// The verdicts alone, as Markdown.
pub fn compare_markdown(record: &Comparison) -> String {
    let (first, rest) = (&record.settings[0], &record.settings[1..]);
    let item = |text: String| format!("- {}\n", markdown::text(&text));
    let mut parts = Vec::new();
    for setting in rest {
        let title = markdown::text(&format!("{} against {}", setting.name, first.name));
        let verdicts = by_importance(record, setting).into_iter().map(|d| {
            let words = verdict(record, d, several(record));
            item(format!("{} {words}", mark(record, d).0))
        });
        parts.push(format!("**{title}**\n\n{}", String::from_iter(verdicts)));
    }
    let warnings = record.stopped.iter().cloned().chain(warnings(record));
    parts.extend(warnings.map(|text| markdown::text(&text.replace('`', "")) + "\n"));
    parts.join("\n")
}

pub(crate) fn warnings(record: &Comparison) -> Vec<String> {
    let missing = record.missing.iter();
    let missing = missing.map(|text| format!("{text}: not compared"));
    let wide = "the interval is still wider than requested at the maximum number of replications";
    let wide = (record.precise == Some(false)).then(|| wide.to_owned());
    missing.chain(record.warnings.clone()).chain(wide).collect()
}

pub(crate) fn differences<'r>(record: &'r Comparison, of: &SettingRecord) -> Vec<&'r Difference> {
    let all = record.differences.iter();
    all.filter(|d| d.setting == of.name).collect()
}

/// The differences that get a sentence; significant ones first. Beside other metrics, attempts per call get one only if
/// they differ.
pub(crate) fn by_importance<'r>(record: &'r Comparison, of: &SettingRecord) -> Vec<&'r Difference> {
    let mut sorted = differences(record, of);
    if sorted.iter().any(|d| repeated_call(&d.metric).is_none()) {
        sorted.retain(|d| is_significant(d) || repeated_call(&d.metric).is_none());
    }
    sorted.sort_by_key(|d| match d.verdict {
        Verdict::Better | Verdict::Worse => 0,
        Verdict::More | Verdict::Less => 1,
        Verdict::Indistinguishable => 2,
        Verdict::Same | Verdict::Unknown => 3,
    });
    sorted
}

/// The sign of a difference, its word, and their colour.
pub(crate) fn mark(record: &Comparison, d: &Difference) -> (&'static str, &'static str, Tone) {
    match d.verdict {
        _ if crate::assumptions::depends(record, d) => ("?", "depends", Tone::Warning),
        Verdict::Better if is_doubtful(record, d) => ("!", "in part", Tone::Warning),
        Verdict::Better => ("✓", "better", Tone::Good),
        Verdict::Worse => ("✗", "worse", Tone::Bad),
        Verdict::More => ("→", "more", Tone::Plain),
        Verdict::Less => ("→", "less", Tone::Plain),
        Verdict::Indistinguishable => ("·", "unclear", Tone::Plain),
        Verdict::Same => ("·", "same", Tone::Plain),
        Verdict::Unknown => ("!", "unknown", Tone::Warning),
    }
}

/// The changes of a setting in relation to the first one: its file and its sets.
pub(crate) fn changes<'r>(setting: &'r SettingRecord, first: &SettingRecord) -> Vec<&'r str> {
    let file = (setting.file != first.file).then_some(&setting.file);
    let own = setting.set.iter().filter(|set| !first.set.contains(set));
    file.into_iter().chain(own).map(String::as_str).collect()
}

/// Which settings meet the objectives of their models; nothing if no model has objectives.
fn objectives(record: &Comparison, page: &mut Page) {
    let verdict = |setting: &SettingRecord| Some(setting.objectives.as_ref()?.verdict);
    if record.settings.iter().any(|s| verdict(s).is_some()) {
        page.blank();
        Table::of(&record.settings)
            .column("setting", |setting| setting.name.clone())
            .column("objectives", |setting| verdict_mark(verdict(setting)))
            .notes(|setting| [open_lines(setting).join("\n")])
            .write(page);
    }
}

/// The objectives that a setting misses, then those that are unclear.
pub(crate) fn open_objectives(setting: &SettingRecord) -> String {
    open_lines(setting).join(". ")
}

/// `missed: p99 450 ms, wanted ≤ 400 ms`; then a line for each unclear objective, with what would settle it.
fn open_lines(setting: &SettingRecord) -> Vec<String> {
    let all = setting.objectives.iter().flat_map(|of| &of.objectives);
    let with = |verdict| all.clone().filter(move |judged| judged.verdict == verdict);
    let missed = Vec::from_iter(with(objectives::Verdict::Missed).map(wanted));
    let missed = (!missed.is_empty()).then(|| format!("missed: {}", missed.join("; ")));
    let unclear = with(objectives::Verdict::Unclear).map(|judged| match &judged.doubt {
        Some(doubt) => format!("unclear: {} ({doubt})", wanted(judged)),
        None => format!("unclear: {}", wanted(judged)),
    });
    missed.into_iter().chain(unclear).collect()
}

/// `p99 450 ms, wanted ≤ 400 ms`.
fn wanted(judged: &ObjectiveVerdict) -> String {
    let (objective, value) = (&judged.objective, judged.value.mean);
    let value = value.map_or(NOTHING.into(), |v| {
        figure(v, objective.unit, Some(objective.target))
    });
    let bound = bound(
        objective.is_least(),
        objective.target,
        objective.unit,
        objective.period_s,
    );
    format!(
        "{} {value}, wanted {bound}",
        metric(&objective.metric(), true)
    )
}

/// The widest table that fits; the files have all columns.
fn figures(record: &Comparison, setting: &SettingRecord, page: &mut Page) {
    let (first, several) = (&record.settings[0], several(record));
    let table = |baseline: &str, own: &str, difference: &str| {
        Table::of(differences(record, setting))
            .column("metric", |d| {
                repeated_call(&d.metric).map_or_else(|| metric(&d.metric, several), str::to_owned)
            })
            .column(baseline, |d| Some(value(d, d.baseline?, first)))
            .column(own, |d| Some(value(d, d.value?, setting)))
            .column(difference, |d| (signed(d), mark(record, d).2))
            .column("p", |d| d.p_adjusted.map(p_value))
    };
    let heading = format!("{} - {}", setting.name, first.name);
    let heading = heading.chars().nth(24).map_or(&*heading, |_| "difference");
    let wide = table(&first.name, &setting.name, heading)
        .column("paired", |d| Some(three_digits(d.variance_ratio?) + "×"));
    let narrow = table("first", "this", "difference").narrowed(&["this", "first"], &page.style);
    if wide.fits(&page.style) { wide } else { narrow }.write(page);
}

/// The value with enough digits to see on which side of an objective it is.
fn value(d: &Difference, value: f64, setting: &SettingRecord) -> String {
    let compliance = setting.objectives.as_ref();
    figure(
        value,
        d.unit,
        compliance.and_then(|of| of.target(&d.metric)),
    )
}

/// How certain the figures are.
pub(crate) fn method(record: &Comparison) -> [String; 2] {
    let tests = match record.family {
        0 => "nothing could be tested".to_owned(),
        1 => "one difference was tested, at 95 %; ± is its interval".to_owned(),
        n => format!(
            "{n} differences were tested: p is adjusted by {} so that all verdicts hold with 95 % confidence, and ± are \
             simultaneous 95 % intervals (Bonferroni)",
            record.correction.name(),
        ),
    };
    let paired = "paired: the factor by which pairing reduces the variance of the difference";
    [tests, paired.to_owned()]
}
