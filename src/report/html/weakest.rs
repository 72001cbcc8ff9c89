//! The report of the weakest points: the ranking, the cause and the scenario of each, and the rates.

use super::plot::Plots;
use super::shell::{Section, page};
use super::table::{Cell, HtmlTable};
use super::{About, capital, command, notes, picture, prose, source};
use crate::chart;
use crate::style::Tone;
use crate::units::percent;
use crate::weakest::{Group, facts, few_digits, frequency, headline, origin, sections, title};
use maud::{Markup, html};
use study::weakest::{Weakest, WeakestOutcome};

/// The report about the weakest points.
pub fn weakest_html(record: &Weakest, about: &About) -> String {
    let mut plots = Plots::default();
    let (tone, headline) = headline(record);
    let head = html! {
        div.facts { span { (facts(record)) } }
        div.verdict.(tone.class()) { strong { (prose(&capital(&headline))) } }
        (notes(record.violations, &record.warnings))
    };
    let groups = record.groups();
    let groups = Vec::from_iter(groups.iter().map(|group| Group(group)));
    let mut all = Vec::new();
    if !groups.is_empty() {
        let chart = picture::draw([&chart::of_weakest(record)], &mut plots);
        all.push(Section::new(
            "ranking",
            "Ranking",
            html! { (chart) (table(&groups)) },
        ));
        let causes = html! {
            @for (at, group) in groups.iter().enumerate() {
                details open[at < 3] {
                    summary { (group.name()) }
                    (list(&group.details(record)))
                    @if let Some(scenario) = &group.first().scenario { (command(&scenario.command)) }
                }
            }
        };
        all.push(Section::new("causes", "Causes", causes));
    }
    if record.outcome != WeakestOutcome::MissedWithoutFaults {
        let body =
            html! { @for (heading, lines) in sections(record) { h3 { (heading) } (list(&lines)) } };
        all.push(Section::new("limits", "Limits", body));
    }
    let rates = HtmlTable::of(&record.rates)
        .words("key", |rate| rate.key.clone())
        .words("happens", frequency)
        .words("from", origin);
    all.push(Section::new("rates", "Rates", rates.draw("rates-table")));
    all.extend(record.scenarios.as_ref().map(|text| {
        Section::new(
            "scenarios",
            "Scenarios",
            source::file("scenarios.yaml", text),
        )
    }));
    page(&about.title(&title(record)), &head, &all, &plots)
}

fn list(lines: &[String]) -> Markup {
    html! { ul { @for line in lines { li { (prose(line)) } } } }
}

fn table(groups: &[Group<'_>]) -> Markup {
    HtmlTable::of(groups.iter().copied())
        .words("faults", Group::name)
        .figures(
            "loss",
            "requests that fail or are too slow while it lasts",
            |group| Cell::written(percent, group.first().loss),
        )
        .figures("times a year", "with its mirror images", |group| {
            Cell::written(few_digits, group.times_per_year())
        })
        .figures(
            "bad minutes a year",
            "minutes of complete outage that cost as much",
            |group| Cell::written(few_digits, group.minutes()),
        )
        .figures("of the budget", "marked above a quarter", |group| {
            Cell::labelled(group.share_in_words(), Some(group.minutes()))
                .bad_if(group.tone() == Tone::Bad)
        })
        .draw("weaknesses")
}
