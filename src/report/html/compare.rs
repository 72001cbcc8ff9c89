//! The report of a comparison: for each setting the verdicts in words, and every difference with its interval
//! in relation to zero.

use super::About;
use super::capacity::verdict_mark;
use super::picture;
use super::plot::Plots;
use super::sheet::{Cell, Sheet};
use super::shell::{Section, page};
use super::show::ValueFormat;
use crate::chart;
use crate::compare::open_objectives;
use crate::compare::words::{self, Amount, is_doubtful, metric, p_value, several};
use crate::units::{count, seconds};
use maud::{Markup, html};
use study::compare::{Comparison, Difference, SettingRecord, Verdict};

/// The whole report of a comparison.
pub(super) fn report(record: &Comparison, about: &About) -> String {
    let several = several(record);
    let Some((first, rest)) = record.settings.split_first() else {
        return page("Comparison", &html! {}, &[], &Plots::default());
    };
    let names: Vec<&str> = rest.iter().map(|setting| setting.name.as_str()).collect();
    let title = about.title(&format!("{} against {}", names.join(", "), first.name));
    let head = html! {
        (facts(record))
        @for setting in rest { (verdict(record, setting, first, several)) }
        (notes(record))
    };
    let mut plots = Plots::default();
    let body = html! {
        (picture::draw([&chart::of_comparison(record)], &mut plots))
        @for (at, setting) in rest.iter().enumerate() {
            h3 { (setting.name) " against " (first.name) }
            (differences(record, setting, first, several, at))
        }
        (method(record))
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

fn of<'r>(record: &'r Comparison, setting: &SettingRecord) -> Vec<&'r Difference> {
    record
        .differences
        .iter()
        .filter(|d| d.setting == setting.name)
        .collect()
}

fn verdict(
    record: &Comparison,
    setting: &SettingRecord,
    first: &SettingRecord,
    several: bool,
) -> Markup {
    let mut all = of(record, setting);
    all.sort_by_key(|d| match d.verdict {
        Verdict::Better | Verdict::Worse => 0,
        Verdict::More | Verdict::Less => 1,
        Verdict::Indistinguishable => 2,
        Verdict::Same | Verdict::Unknown => 3,
    });
    let any = |verdict: Verdict| {
        let mut all = all.iter();
        all.any(|d| d.verdict == verdict && !is_doubtful(record, d))
    };
    let (words, class) = match (any(Verdict::Better), any(Verdict::Worse)) {
        (true, false) => ("better", "good"),
        (false, true) => ("worse", "bad"),
        (true, true) => ("better in some ways, worse in others", ""),
        (false, false) => ("no significant difference", ""),
    };
    html! {
        div.verdict.(class) {
            strong { (setting.name) " against " (first.name) ": " (words) }
            @let changes = changes(setting, first);
            @if !changes.is_empty() { p.soft { code { (changes.join("; ")) } } }
            ul { @for d in all { li { (mark(record, d)) (words::verdict(record, d, several)) } } }
        }
    }
}

fn changes(setting: &SettingRecord, first: &SettingRecord) -> Vec<String> {
    let file = (setting.file != first.file).then(|| setting.file.clone());
    let own = setting
        .set
        .iter()
        .filter(|set| !first.set.contains(set))
        .cloned();
    file.into_iter().chain(own).collect()
}

fn mark(record: &Comparison, d: &Difference) -> Markup {
    let (word, class) = match d.verdict {
        Verdict::Better | Verdict::Worse if is_doubtful(record, d) => ("! in part", ""),
        Verdict::Better => ("✓ better", "good"),
        Verdict::Worse => ("✗ worse", "bad"),
        Verdict::More => ("↑ more", ""),
        Verdict::Less => ("↓ less", ""),
        Verdict::Indistinguishable => ("· unclear", ""),
        Verdict::Same => ("= same", ""),
        Verdict::Unknown => ("? unknown", ""),
    };
    html! { span.mark.(class) { (word) } " " }
}

fn notes(record: &Comparison) -> Markup {
    html! {
        @if record.violations > 0 { p.note.bad { (count(record.violations)) " broken invariants: this is a bug in \
            stormglass." } }
        @if record.precise == Some(false) {
            p.note.bad { "The interval is still wider than requested at the maximum number of replications." }
        }
        @for text in &record.missing { p.note { (text) ": not compared" } }
        @for text in &record.warnings { p.note { (text) } }
    }
}

fn differences(
    record: &Comparison,
    setting: &SettingRecord,
    first: &SettingRecord,
    several: bool,
    at: usize,
) -> Markup {
    let mut sheet = Sheet::new(&format!("differences-{at}"))
        .words("metric")
        .figures(first.name.as_str(), "the mean over pairs")
        .figures(setting.name.as_str(), "the mean over pairs")
        .figures("difference", "with half of its interval")
        .figures("p", "adjusted for multiple comparisons")
        .figures("paired", "the factor by which pairing reduces the variance")
        .words("verdict");
    for d in of(record, setting) {
        let show = ValueFormat::from(d.unit);
        let amount = d
            .mean
            .map(|mean| Amount::of(d.unit, mean, d.half_width).signed());
        sheet.row(vec![
            Cell::text(&metric(&d.metric, several)),
            Cell::number(show, d.baseline),
            Cell::number(show, d.value),
            Cell::labelled(amount.as_deref().unwrap_or("–"), d.mean),
            Cell::labelled(&d.p_adjusted.map_or("–".to_owned(), p_value), d.p_adjusted),
            Cell::number(ValueFormat::Count, d.variance_ratio),
            Cell::markup(mark(record, d)),
        ]);
    }
    sheet.draw()
}

fn method(record: &Comparison) -> Markup {
    html! {
        p.about {
            @match record.family {
                0 => "Nothing could be tested.",
                1 => "One difference was tested, at 95 %; ± is its interval.",
                n => { (n) " differences were tested: p is adjusted by " (record.correction.name())
                    " so that all verdicts hold with 95 % confidence, and ± are simultaneous 95 % intervals (Bonferroni)." },
            }
            " Paired: the factor by which pairing reduces the variance of the difference."
        }
    }
}

fn settings(record: &Comparison) -> Markup {
    let mut sheet = Sheet::new("settings-table")
        .words("setting")
        .words("model")
        .words("file")
        .words("changes")
        .words("objectives")
        .words("open objectives")
        .figures("simulated", "of one replication")
        .figures("warm-up", "")
        .figures("events", "over all replications")
        .words("fingerprint");
    for s in &record.settings {
        sheet.row(vec![
            Cell::text(&s.name),
            Cell::text(&s.model),
            Cell::text(&s.file),
            Cell::text(&s.set.join("; ")),
            match &s.objectives {
                Some(standing) => Cell::markup(verdict_mark(standing.verdict)),
                None => Cell::text("–"),
            },
            Cell::text(&open_objectives(s).join(", ")),
            Cell::labelled(&seconds(s.simulated_s), Some(s.simulated_s)),
            Cell::labelled(&seconds(s.warmup_s), Some(s.warmup_s)),
            Cell::count(s.events),
            Cell::text(&s.fingerprint),
        ]);
    }
    sheet.draw()
}
