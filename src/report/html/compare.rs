//! The report of a comparison: for each setting the verdicts in words, and every difference with its interval
//! in relation to zero.

use super::plot::Plots;
use super::shell::{Section, page};
use super::table::{Cell, HtmlTable};
use super::value_format::ValueFormat;
use super::{About, capital, lines, notes, picture, verdict_mark};
use crate::chart;
use crate::compare::sentences::{
    self, is_doubtful, is_significant, metric, p_value, several, signed,
};
use crate::compare::{by_importance, changes, differences, method, open_objectives, warnings};
use crate::units::{count, seconds};
use maud::{Markup, html};
use study::compare::{Comparison, Difference, SettingRecord, Verdict};
use study::objectives;

/// The number of differences in all verdicts together that are not folded.
const SHOWN: usize = 6;

/// The whole report of a comparison.
pub fn compare_html(record: &Comparison, about: &About) -> String {
    let Some((first, rest)) = record.settings.split_first() else {
        return page("Comparison", &html! {}, &[], &Plots::default());
    };
    let names: Vec<&str> = rest.iter().map(|setting| setting.name.as_str()).collect();
    let title = about.title(&format!("{} against {}", names.join(", "), first.name));
    let head = html! {
        (facts(record))
        @for setting in rest { (verdict(record, setting)) }
        (crate::assumptions::draw(record.assumptions.as_ref()))
        (notes(record.violations, record.stopped.iter().chain(&warnings(record))))
    };
    let mut plots = Plots::default();
    let body = html! {
        (picture::draw([&chart::of_comparison(record)], &mut plots))
        @for (at, setting) in rest.iter().enumerate() {
            h3 { (setting.name) " against " (first.name) }
            (table(record, setting, at))
        }
        @for text in method(record) { p.about { (capital(&text)) "." } }
    };
    let sections = [
        Section::new("differences", "Differences", body),
        Section::new("settings", "Settings", settings(record)),
    ];
    page(&title, &head, &sections, &plots)
}

fn facts(record: &Comparison) -> Markup {
    html! { div.facts {
        span { b { (count(record.replications.into())) } " replications of each, in pairs with the same arrivals and demands" }
        span { "seed " b { (record.seed) } }
        span { b { (record.settings.len()) } " settings" }
    } }
}

fn verdict(record: &Comparison, setting: &SettingRecord) -> Markup {
    let (first, all) = (&record.settings[0], by_importance(record, setting));
    let any = |verdict: Verdict| {
        let mut all = all.iter();
        all.any(|d| d.verdict == verdict && !is_doubtful(record, d))
    };
    let significant = all.iter().filter(|d| is_significant(d)).count();
    let (words, class) = match (any(Verdict::Better), any(Verdict::Worse)) {
        (true, false) => ("better", "good"),
        (false, true) => ("worse", "bad"),
        (true, true) => ("better in some ways, worse in others", ""),
        (false, false) if significant > 0 => ("different, but not clearly better or worse", ""),
        (false, false) => ("no significant difference", ""),
    };
    let objectives = setting.objectives.as_ref().map(|of| of.verdict);
    let (but, class) = match objectives {
        Some(objectives::Verdict::Missed) if class == "good" => {
            (", but it misses an objective", "warn")
        }
        Some(objectives::Verdict::Missed) => ("; it misses an objective", "bad"),
        _ => ("", class),
    };

    let line = |d: &&Difference| html! { (mark(record, d)) (sentences::verdict(record, d, several(record))) };
    // The settings share the first screen.
    let shown = significant.min((SHOWN / (record.settings.len() - 1)).max(1));
    html! {
        div.verdict.(class) {
            strong { (setting.name) " against " (first.name) ": " (words) (but) }
            @let changes = changes(setting, first);
            @if !changes.is_empty() { p.soft { code { (changes.join("; ")) } } }
            (lines(&Vec::from_iter(all.iter().map(line)), shown))
        }
    }
}

fn mark(record: &Comparison, d: &Difference) -> Markup {
    let (sign, word, tone) = crate::compare::mark(record, d);
    html! { span.mark.(tone.class()) { (sign) " " (word) } " " }
}

fn settings(record: &Comparison) -> Markup {
    HtmlTable::of(&record.settings)
        .words("setting", |s| &s.name)
        .words("model", |s| &s.model)
        .words("file", |s| &s.file)
        .words("changes", |s| s.set.join("; "))
        .words("objectives", |s| {
            verdict_mark(s.objectives.as_ref().map(|compliance| compliance.verdict))
        })
        .words("open objectives", open_objectives)
        .figures("duration", "", |s| Cell::written(seconds, s.simulated_s))
        .figures("warm-up", "", |s| Cell::written(seconds, s.warmup_s))
        .figures("events", "over all replications", |s| Cell::count(s.events))
        .words("fingerprint", |s| &s.fingerprint)
        .draw("settings-table")
}

fn table(record: &Comparison, setting: &SettingRecord, at: usize) -> Markup {
    let (first, own) = (&record.settings[0].name, &setting.name);
    HtmlTable::of(differences(record, setting))
        .words("metric", |d| metric(&d.metric, several(record)))
        .figures(first, "mean", |d| Cell::number(d.unit.into(), d.baseline))
        .figures(own, "mean", |d| Cell::number(d.unit.into(), d.value))
        .figures("difference", "", |d| Cell::labelled(signed(d), d.mean))
        .figures("p", "adjusted for multiple comparisons", |d| {
            Cell::labelled(d.p_adjusted.map_or("–".to_owned(), p_value), d.p_adjusted)
        })
        .figures("paired", "reduction of the variance", |d| {
            Cell::number(ValueFormat::Count, d.variance_ratio)
        })
        .words("verdict", |d| mark(record, d))
        .draw(&format!("differences-{at}"))
}
