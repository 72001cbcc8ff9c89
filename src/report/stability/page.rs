//! The document of a stability: the boundaries first, then the map, a row for each load.

use super::cells;
use super::chart;
use media::chart::plot::ValueFormat;
use media::document::{Cell, Document, Media, Role, Table};
use media::style::Tone;
use media::units::{
    NOTHING, load, load_between, load_so_far, milliseconds, percent, plural, seconds,
};
use study::stability::{self, Boundary, Outcome, SettingRecord, Stability, State, TriggerRecord};

/// A smaller share of degraded answers is only in the files.
const MIN_DEGRADED: f64 = 0.01;

/// The stable loads, then the outcome of every trigger, then how it was measured.
pub fn stability_document(record: &Stability) -> Document {
    Document::write(|doc| {
        doc.title(&format!(
            "Stability of {} under {}",
            record.model,
            record.grown()
        ));
        let (trigger, time) = (record.trigger.join(" and "), seconds(record.begins_s));
        doc.text(
            Role::Facts,
            Tone::Plain,
            2,
            &format!("trigger: {trigger} at {time}"),
        );
        for setting in &record.settings {
            verdict(record, setting, doc);
        }
        doc.violations(record.violations);
        doc.warnings(record.stopped.as_slice());
        doc.warnings(&record.warnings);
        doc.html_section("map", "Map");
        doc.pictures(vec![chart::picture(record)]);
        for setting in record.settings.iter().filter(|s| !s.triggers.is_empty()) {
            doc.only(Media::SUMMARY, |doc| map(record, setting, doc));
        }
        method(record, doc);
        doc.only(Media::HTML, |doc| all_cells(record, doc));
    })
}

/// The boundaries, and the state of the model's own load, which is the headline in HTML.
fn verdict(record: &Stability, setting: &SettingRecord, doc: &mut Document) {
    match named(record, setting) {
        Some(name) => doc.text(Role::Heading, Tone::Heading, 2, &name),
        None => doc.gap(),
    }
    let [hidden, capacity, own_load] = answer(record, setting);
    doc.only(Media::HTML, |doc| doc.verdict(own_load.clone(), &[]));
    doc.item(hidden.0, 2, &hidden.1);
    doc.item(capacity.0, 2, &capacity.1);
    doc.only(Media::SUMMARY, |doc| doc.item(own_load.0, 2, &own_load.1));
}

/// The varied path with its value; `None` if nothing is varied.
pub(crate) fn named(record: &Stability, setting: &SettingRecord) -> Option<String> {
    let path = record.vary.as_ref()?;
    let last = path.rsplit('.').next().unwrap_or(path);
    Some(format!("{last} {}", setting.setting))
}

/// The state of the model's own load, in words.
pub(crate) fn own_state(record: &Stability, setting: &SettingRecord) -> (&'static str, Tone) {
    let own = record.own_load;
    let is_open = |boundary| is_open(record, boundary);
    let below = |boundary: Boundary| boundary.low.is_some_and(|low| own <= low);
    let above = |boundary: Boundary| boundary.high.is_some_and(|high| own >= high);
    if below(setting.hidden_capacity) {
        ("stable", Tone::Good)
    } else if above(setting.capacity) {
        ("overloaded", Tone::Bad)
    } else if above(setting.hidden_capacity) && below(setting.capacity) {
        ("vulnerable", Tone::Warning)
    } else if is_open(setting.hidden_capacity) || is_open(setting.capacity) {
        ("not judged yet", Tone::Warning)
    } else {
        ("at a boundary", Tone::Warning)
    }
}

/// Whether the search for a boundary was stopped before it was found.
fn is_open(record: &Stability, boundary: Boundary) -> bool {
    record.stopped.is_some() && boundary.value.is_none()
}

/// The boundaries in words, and then what they mean for the model's own load.
fn answer(record: &Stability, setting: &SettingRecord) -> [(Tone, String); 3] {
    let (text, tone) = own_state(record, setting);
    let unfinished = |boundary: Boundary| load_so_far(boundary.low, boundary.high);
    let hidden = if is_open(record, setting.hidden_capacity) {
        (
            Tone::Warning,
            format!("hidden capacity {}", unfinished(setting.hidden_capacity)),
        )
    } else {
        found(setting)
    };
    let capacity = if is_open(record, setting.capacity) {
        unfinished(setting.capacity)
    } else {
        words(setting.capacity)
    };
    let capacity = format!("capacity without a trigger {capacity}");
    let own = format!(
        "the model's own load of {} is {text}",
        load(record.own_load)
    );
    [hidden, (Tone::Plain, capacity), (tone, own)]
}

/// The load up to which the system recovers, and how good its answers are then.
fn found(setting: &SettingRecord) -> (Tone, String) {
    let (boundary, low) = (words(setting.hidden_capacity), setting.hidden_capacity.low);
    let text = format!(
        "hidden capacity {boundary}: below it, the system recovers from every tested trigger"
    );
    let but = |share| format!("{text}, but up to {share} of the responses are degraded then");
    let degraded = degraded(setting, |load| Some(load) <= low).map(but);
    degraded.map_or((Tone::Good, text), |text| (Tone::Warning, text))
}

/// The highest share of degraded answers at some loads; `None` if it is negligible.
fn degraded(setting: &SettingRecord, is_wanted: impl Fn(f64) -> bool) -> Option<String> {
    let cells = setting.triggers.iter().flat_map(|trigger| &trigger.cells);
    let wanted = cells.filter(|cell| is_wanted(cell.load));
    let share = wanted.filter_map(|cell| cell.degraded).fold(0.0, f64::max);
    (share >= MIN_DEGRADED).then(|| percent(share))
}

fn words(boundary: Boundary) -> String {
    match (boundary.value, boundary.low, boundary.high) {
        (Some(value), Some(low), Some(high)) => load_between(value, low, high),
        (_, Some(low), _) => format!("above {}", load(low)),
        (_, None, Some(high)) => format!("below {}", load(high)),
        (_, None, None) => NOTHING.to_owned(),
    }
}

fn map(record: &Stability, setting: &SettingRecord, doc: &mut Document) {
    match named(record, setting) {
        Some(name) => doc.heading(&format!("Time to recover, {name}")),
        None => doc.heading("Time to recover"),
    }
    let mut table = Table::of(0..record.loads.len().min(setting.states.len()))
        .column("load", |at| load(record.loads[at]))
        .column("state", |at| shown(setting.states[at]))
        .notes(|at| {
            let share = degraded(setting, |load| load == record.loads[at])?;
            Some(format!("{share} of the responses are degraded at the end"))
        });
    let heading = |trigger: &TriggerRecord| format!("after {}", seconds(trigger.lasts_s));
    for trigger in &setting.triggers {
        table = table.column(&heading(trigger), |at| {
            let mut cells = trigger.cells.iter().filter(|cell| !cell.searched);
            cells.nth(at).map_or((NOTHING.into(), Tone::Plain), outcome)
        });
    }
    let later = Vec::from_iter(setting.triggers.iter().skip(1).rev().map(heading));
    table
        .optional(&later)
        .counting("triggers in stability.csv")
        .write(doc);
}

fn all_cells(record: &Stability, doc: &mut Document) {
    doc.section("places", "All cells");
    let mut table = Table::of(cells(record)).id("places-table");
    if record.vary.is_some() {
        table = table.column("setting", |(setting, ..)| setting.setting.clone());
    }
    let purpose = |searched| if searched { "the boundary" } else { "the map" };
    table
        .column("trigger", |(_, it, _)| Cell::number(seconds, it.lasts_s))
        .column("load", |(.., it)| Cell::number(load, it.load))
        .column("outcome", |(.., it)| it.outcome.name().to_owned())
        .column("recovered", |(.., it)| Cell::count(it.recovered))
        .column("runs", |(.., it)| Cell::count(it.replications))
        .column("time to recover", |(.., cell)| {
            Cell::estimate(seconds, ValueFormat::Seconds, cell.time_to_recover_s)
        })
        .about("mean of recovered runs")
        .column("longest", |(.., it)| Cell::number(seconds, it.longest_s))
        .column("degraded", |(.., it)| Cell::number(percent, it.degraded))
        .about("success rate at the end")
        .column("tested for", |(.., it)| purpose(it.searched).to_owned())
        .write(doc);
}

fn shown(state: State) -> (String, Tone) {
    let tone = match state {
        State::Stable => Tone::Good,
        State::Vulnerable => Tone::Warning,
        State::Overloaded => Tone::Bad,
    };
    (state.name().to_owned(), tone)
}

/// The outcome of a trigger.
pub(crate) fn outcome(cell: &stability::Cell) -> (String, Tone) {
    let time = cell.time_to_recover_s.mean.map(seconds);
    match cell.outcome {
        Outcome::Recovers => (time.unwrap_or(NOTHING.into()), Tone::Good),
        Outcome::Sometimes => {
            let (n, all) = (cell.recovered, cell.replications);
            (format!("{n} of {all} recover"), Tone::Warning)
        }
        Outcome::Metastable => ("never".to_owned(), Tone::Bad),
        Outcome::Overloaded => (NOTHING.to_owned(), Tone::Faint),
    }
}

/// How the figures were measured, and how certain they are.
fn method(record: &Stability, doc: &mut Document) {
    let runs = plural(record.replications.into(), "replication");
    let (time, seed) = (seconds(record.simulated_s), record.seed);
    let text = format!("{runs} of {time} for each cell · seed {seed}");
    doc.method(&text, &[health(record)]);
    if record.settings.iter().any(|s| !s.triggers.is_empty()) {
        // The bound of Clopper and Pearson if all n runs recovered: 1 - 0.05^(1/n).
        let most = percent(1.0 - 0.05f64.powf(1.0 / f64::from(record.replications.max(1))));
        let text = format!(
            "where all replications recovered, the probability of not recovering is at most {most} (95 % confidence)"
        );
        doc.note(&text);
    }
}

/// What it means to recover.
fn health(record: &Stability) -> String {
    let slow = record.slowest_ms.map(milliseconds);
    let slow = slow.map_or_else(String::new, |most| format!(", half of them within {most}"));
    let (share, window) = (percent(record.healthy), seconds(record.window_s));
    format!(
        "healthy: at least {share} of the requests succeed{slow}; the time to recover runs from the end of the \
         trigger to the last window of {window} that is not healthy; never: no recovery within the run"
    )
}
