//! The report of a stability: the load from which a failure persists after its trigger is over.

use super::plot::Plots;
use super::shell::{Section, page};
use super::table::{Cell, HtmlTable};
use super::value_format::ValueFormat::{Seconds, Share};
use super::{About, capital, notes, picture};
use crate::chart;
use crate::stability::{answer, cells, health, named};
use crate::units::{load, plural, seconds};
use maud::{Markup, html};
use study::stability::{SettingRecord, Stability};

/// The whole report of a stability.
pub fn stability_html(record: &Stability, about: &About) -> String {
    let title = about.title(&format!(
        "Stability of {} under {}",
        record.model,
        record.grown()
    ));
    let head = html! {
        (facts(record))
        @for setting in &record.settings { (verdict(record, setting)) }
        (notes(record.violations, record.stopped.iter().chain(&record.warnings)))
    };
    let mut plots = Plots::default();
    let maps = html! {
        (picture::draw([&chart::of_stability(record)], &mut plots))
        p.about { (capital(&health(record))) "." }
    };
    let mut sections = vec![
        Section::new("map", "Map", maps),
        Section::new("places", "All cells", table(record)),
    ];
    sections.extend(about.sources(None));
    page(&title, &head, &sections, &plots)
}

fn facts(record: &Stability) -> Markup {
    html! { div.facts {
        span { "model " b { (record.model) } }
        span { "trigger " b { (record.trigger.join(" and ")) } " at " b { (seconds(record.begins_s)) } }
        span { b { (plural(record.replications.into(), "replication")) } " of " b { (seconds(record.simulated_s)) } " for each cell" }
        span { "seed " b { (record.seed) } }
        span { "own load " b { (load(record.own_load)) } }
    } }
}

fn verdict(record: &Stability, setting: &SettingRecord) -> Markup {
    let [(_, hidden), (_, capacity), (tone, own_load)] = answer(record, setting);
    let name = named(record, setting);
    html! { div.verdict.(tone.class()) {
        strong { (capital(name.as_ref().unwrap_or(&own_load))) }
        ul { li { (hidden) } li { (capacity) } @if name.is_some() { li { (own_load) } } }
    } }
}

fn table(record: &Stability) -> Markup {
    let mut table = HtmlTable::of(cells(record));
    if record.vary.is_some() {
        table = table.words("setting", |(setting, ..)| &setting.setting);
    }
    let purpose = |searched| if searched { "the boundary" } else { "the map" };
    table
        .figures("trigger", "", |(_, t, _)| Cell::written(seconds, t.lasts_s))
        .figures("load", "", |(.., c)| Cell::written(load, c.load))
        .words("outcome", |(.., c)| c.outcome.name())
        .figures("recovered", "", |(.., c)| Cell::count(c.recovered.into()))
        .figures("runs", "", |(.., c)| Cell::count(c.replications.into()))
        .figures("time to recover", "mean of recovered runs", |(.., c)| {
            Cell::estimate(Seconds, &c.time_to_recover_s, None)
        })
        .figures("longest", "", |(.., c)| Cell::number(Seconds, c.longest_s))
        .figures("degraded", "share of answers at the end", |(.., c)| {
            Cell::number(Share, c.degraded)
        })
        .words("tested for", |(.., c)| purpose(c.searched))
        .draw("places-table")
}
