//! The report of the verdict on a change: every figure of every case, before and after.

use super::plot::Plots;
use super::shell::{Section, page};
use super::table::HtmlTable;
use super::{About, capital, command, notes, picture, prose};
use crate::change::{self, all_figures, depends, difference, facts, headline, name_of};
use crate::change::{title, tone, values, warnings};
use crate::chart;
use maud::html;
use study::change::Change;

/// The report about a change.
pub fn change_html(record: &Change, about: &About) -> String {
    let mut plots = Plots::default();
    let head = html! {
        div.facts { span { (facts(record)) } }
        div.verdict.(tone(record.outcome).class()) {
            strong { (capital(&headline(record))) }
            ul { @for line in depends(record) { li { (prose(&line)) } } }
        }
        (notes(record.violations, &warnings(record)))
    };
    let chart = picture::draw([&chart::of_change(record)], &mut plots);
    let table = HtmlTable::of(all_figures(record))
        .words("case", |(case, _)| case.name.clone())
        .words("figure", |(_, one)| name_of(one))
        .words("verdict", |(_, one)| one.outcome.name().to_owned())
        .words("before", |(_, one)| values(one).0)
        .words("after", |(_, one)| values(one).1)
        .words("difference", |(_, one)| difference(one));
    let mut sections = vec![
        Section::new("cases", "Cases", chart),
        Section::new("figures", "Figures", table.draw("all")),
    ];
    let worst = change::command(record);
    sections
        .extend(worst.map(|line| Section::new("worst", "To see the worst case", command(line))));
    page(&about.title(&title(record)), &head, &sections, &plots)
}
