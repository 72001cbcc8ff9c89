//! The report of the fewest instances: the answer, why fewer fail, and how to apply it.

use super::plot::Plots;
use super::shell::{Section, page};
use super::table::HtmlTable;
use super::{About, capital, command, notes, picture, prose, source};
use crate::chart;
use crate::size::{
    advice, best_heading, changed, containers, details, facts, fewer, headline, name, title,
    warnings,
};
use crate::units::three_digits;
use maud::html;
use study::advice::Advice;
use study::size::Size;

/// The report about the fewest instances.
pub fn size_html(record: &Size, about: &About) -> String {
    let mut plots = Plots::default();
    let (tone, headline) = headline(record);
    let head = html! {
        div.facts { span { (facts(record)) } }
        div.verdict.(tone.class()) {
            strong { (capital(&headline)) }
            ul { @for line in details(record) { li { (prose(&line)) } } }
        }
        (notes(record.violations, &warnings(record)))
    };
    let chart = picture::draw([&chart::of_size(record)], &mut plots);
    let text = |value: &Option<String>| value.clone().unwrap_or_default();
    let table = HtmlTable::of(&record.values)
        .words("number", |value| name(&value.path))
        .words("today", |value| text(&value.today))
        .words(best_heading(record), |value| text(&value.best))
        .words("one fewer", |value| prose(&text(&fewer(value))));
    let mut sections = vec![
        Section::new("objectives", "Objectives", chart),
        Section::new("numbers", "Numbers", table.draw("values")),
    ];
    if !containers(record).is_empty() {
        let table = HtmlTable::of(containers(record))
            .words("service", |it| it.service.clone())
            .words("uses", |it| three_digits(it.used))
            .words("request", |it| changed(it.request))
            .words("limit", |it| changed(it.limit));
        sections.push(Section::new(
            "cores",
            "Cores of each instance",
            table.draw("containers"),
        ));
    }
    sections.extend(advice_section(advice(record)));
    page(&about.title(&title(record)), &head, &sections, &plots)
}

/// The command and the patch, if anything changes.
pub(super) fn advice_section(advice: &Advice) -> Option<Section> {
    let body = html! {
        (command(advice.command.as_ref()?))
        @if let Some(patch) = &advice.patch { (source::file("model.patch", patch)) }
    };
    Some(Section::new("advice", "To try it", body))
}
