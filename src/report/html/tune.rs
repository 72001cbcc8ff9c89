//! The report of the best setting: the answer, the front, how to apply it, and all that was tried.

use super::plot::Plots;
use super::shell::{Section, page};
use super::size::advice_section;
use super::table::{Cell, HtmlTable};
use super::{About, capital, notes, picture, prose, verdict_mark};
use crate::chart;
use crate::tune::words::{
    advice, best_heading, details, facts, headline, names, title, value, warnings,
};
use maud::{Markup, html};
use study::tune::{Tested, Tune};

/// The report about the best setting.
pub fn tune_html(record: &Tune, about: &About) -> String {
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
    let charts = picture::draw(&chart::of_tune(record), &mut plots);
    let label = |of: Option<&Tested>, at: usize| {
        of.and_then(|it| it.labels[at].clone()).unwrap_or_default()
    };
    let values = HtmlTable::of(record.paths.iter().enumerate())
        .words("path", |(_, it)| it.path.clone())
        .words("today", |(at, _)| label(Some(&record.today), at))
        .words(best_heading(record), |(at, _)| {
            label(record.best.as_ref(), at)
        })
        .words("bound of the space", |(_, it)| {
            it.bound.map_or("", |bound| bound.name())
        });
    let mut sections = vec![
        Section::new("goals", "Goals", charts),
        Section::new("setting", "Setting", values.draw("values")),
    ];
    if !record.front.is_empty() {
        sections.push(Section::new(
            "front",
            "Front",
            table(record, &record.front, "of-front"),
        ));
    }
    sections.extend(advice_section(advice(record)));
    let tried = html! {
        p.about { "The figures of the search, which favour the luckiest settings." }
        (table(record, &record.tried, "of-search"))
    };
    sections.push(Section::new("tried", "Tried", tried));
    page(&about.title(&title(record)), &head, &sections, &plots)
}

fn table(record: &Tune, settings: &[Tested], id: &str) -> Markup {
    let mut table = HtmlTable::of(settings);
    for (at, name) in names(record).iter().enumerate() {
        table = table.words(name, |it| it.labels[at].clone().unwrap_or_default());
    }
    for (at, goal) in record.goals.iter().enumerate() {
        table = table.figures(&goal.name, "", |it| {
            Cell::labelled(value(record, it, at), it.goals[at].mean)
        });
    }
    table
        .words("objectives", |it| verdict_mark(Some(it.verdict)))
        .figures("replications", "", |it| Cell::count(it.replications.into()))
        .draw(id)
}
