//! The report of a stability: the load from which a failure persists after its trigger is over.

use super::About;
use super::picture;
use super::plot::Plots;
use super::sheet::{Cell, Sheet};
use super::shell::{Section, page};
use super::show::ValueFormat;
use crate::capacity_load as load;
use crate::chart;
use crate::stability_words::{answer, named};
use crate::style::Ink;
use crate::units::{count, seconds};
use maud::{Markup, html};
use study::stability::{SettingRecord, Stability};

/// The whole report of a stability.
pub(super) fn report(record: &Stability, about: &About) -> String {
    let title = about.title(&format!(
        "Stability of {} under {}",
        record.model, record.workload
    ));
    let head = html! {
        (facts(record))
        @for setting in &record.settings { (verdict(record, setting)) }
        @if record.violations > 0 { p.note.bad { (count(record.violations)) " broken invariants: this is a bug in \
            stormglass." } }
        @if let Some(stopped) = &record.stopped { p.note { (stopped) "." } }
        @for warning in &record.warnings { p.note { (warning) } }
    };
    let mut plots = Plots::default();
    let maps = html! {
        (picture::draw([&chart::of_stability(record)], &mut plots))
        p.about { b { "Never" } ": the failure continues after its trigger, until the end of the run." }
        p.about { "Healthy: at least " (ValueFormat::Share.text(record.healthy)) " of the requests are answered"
            @if let Some(most) = record.slowest_ms { ", half of them within " (ValueFormat::Milliseconds.text(most)) }
            ". The time to recover runs from the end of the trigger to the last window of " (seconds(record.window_s)) " that \
                is not healthy." }
    };
    let mut sections = vec![
        Section::new("map", "Map", maps),
        Section::new("places", "All cells", places(record)),
    ];
    sections.extend(about.sources(None));
    page(&title, &head, &sections, &plots)
}

fn facts(record: &Stability) -> Markup {
    html! { div.facts {
        span { "model " b { (record.model) } }
        span { "trigger " b { (record.trigger.join(" and ")) } " at " b { (seconds(record.begins_s)) } }
        span { b { (count(record.replications.into())) } @if record.replications == 1 { " replication of " } @else { " replications of " } b { (seconds(record.simulated_s)) } " for \
            each cell" }
        span { "seed " b { (record.seed) } }
        span { "own load " b { (load(record.own_load)) } }
    } }
}

fn verdict(record: &Stability, setting: &SettingRecord) -> Markup {
    let said = answer(record, setting);
    let class = match said.last() {
        Some((Ink::Good, _)) => "good",
        Some((Ink::Bad, _)) => "bad",
        _ => "",
    };
    html! {
        div.verdict.(class) {
            @if let Some(name) = named(record, setting) { strong { (name) } }
            @else if let Some((_, last)) = said.last() { strong { (last) } }
            ul { @for (at, (_, text)) in said.iter().enumerate() {
                // The last text is the headline if nothing was varied.
                @if at < 2 || record.vary.is_some() { li { (text) } }
            } }
        }
    }
}

fn places(record: &Stability) -> Markup {
    let mut sheet = Sheet::new("places-table");
    if record.vary.is_some() {
        sheet = sheet.words("setting");
    }
    sheet = sheet
        .figures("trigger", "duration of the trigger")
        .figures("load", "requests per second")
        .words("outcome")
        .figures("recovered", "replications")
        .figures("of", "replications")
        .figures("time to recover", "mean over those that recovered")
        .figures("longest", "")
        .figures("degraded", "share of the answers at the end of the run")
        .words("tested for");
    for setting in &record.settings {
        for trigger in &setting.triggers {
            for cell in &trigger.cells {
                let mut row = Vec::new();
                if record.vary.is_some() {
                    row.push(Cell::text(&setting.setting));
                }
                row.extend([
                    Cell::labelled(&seconds(trigger.lasts_s), Some(trigger.lasts_s)),
                    Cell::labelled(&load(cell.load), Some(cell.load)),
                    Cell::text(cell.outcome.name()),
                    Cell::count(cell.recovered.into()),
                    Cell::count(cell.replications.into()),
                    Cell::estimate(ValueFormat::Seconds, &cell.time_to_recover_s),
                    Cell::number(ValueFormat::Seconds, cell.longest_s),
                    Cell::number(ValueFormat::Share, cell.degraded),
                    Cell::text(if cell.searched {
                        "the boundary"
                    } else {
                        "the map"
                    }),
                ]);
                sheet.row(row);
            }
        }
    }
    sheet.draw()
}
