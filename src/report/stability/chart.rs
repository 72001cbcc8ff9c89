//! The map of stability: a row for each trigger and setting, a column for each load, and in each cell the time
//! to recover.

use super::{named, outcome};
use crate::sections::recovery::{NEVER, SOMETIMES, shade};
use media::Error;
use media::chart::picture::{Body, Cell, Map, Maps, Picture};
use media::chart::{Chart, slide};
use media::style::Tone;
use media::units::{load, seconds};
use paint::color::Rgb;
use study::stability::{self, Boundary, Outcome, SettingRecord, Stability, TriggerRecord};

const OVERLOADED: Rgb = Rgb(0xDD, 0xE1, 0xE6);

pub fn picture(record: &Stability) -> Picture {
    let settings = record.settings.iter();
    let triggers = settings.flat_map(|setting| setting.triggers.iter().map(move |t| (setting, t)));
    let triggers: Vec<(&SettingRecord, &TriggerRecord)> = triggers.collect();
    let slowest = slowest(record);
    let row = |trigger: &TriggerRecord| -> Vec<Option<Cell>> {
        let cells = trigger.cells.iter().filter(|cell| !cell.searched);
        cells.map(|cell| Some(self::cell(cell, slowest))).collect()
    };
    let lines = triggers
        .iter()
        .map(|(_, t)| line(record, t.hidden_capacity));
    let map = Map {
        title: String::new(),
        cells: triggers.iter().map(|(_, trigger)| row(trigger)).collect(),
        lines: lines.collect(),
    };
    let maps = Maps {
        down: if record.settings.len() > 1 {
            "setting and trigger duration"
        } else {
            "trigger duration"
        }
        .to_owned(),
        across: format!("load of {}", record.grown()),
        rows: triggers.iter().map(|(s, t)| name(record, s, t)).collect(),
        columns: record.loads.iter().map(|rate| load(*rate)).collect(),
        maps: vec![map],
        key: None,
    };
    let title = format!("Time to recover after {}", record.trigger.join(" and "));
    let about = "never: not within the run · full: overloaded without a trigger · vertical lines: hidden capacity";
    Picture::new("stability", &title, about, Body::Maps(maps)).with_source(&record.model)
}

fn name(record: &Stability, setting: &SettingRecord, trigger: &TriggerRecord) -> String {
    let length = seconds(trigger.lasts_s);
    match named(record, setting) {
        Some(name) if setting.triggers.len() == 1 => name,
        Some(name) => format!("{name} · {length}"),
        None => length,
    }
}

/// The longest recovery in the map, in seconds; always above 0.
fn slowest(record: &Stability) -> f64 {
    let triggers = record.settings.iter().flat_map(|s| &s.triggers);
    let cells = triggers.flat_map(|t| &t.cells).filter(|c| !c.searched);
    let times = cells.filter_map(|cell| cell.time_to_recover_s.mean);
    times.fold(record.window_s.max(1e-9), f64::max)
}

fn cell(cell: &stability::Cell, slowest: f64) -> Cell {
    let time = cell.time_to_recover_s.mean.unwrap_or(0.0);
    let (color, text) = match cell.outcome {
        // The first quarter of the range gets half of the colours, as recoveries differ by orders of magnitude.
        Outcome::Recovers => (
            shade((time / slowest).clamp(0.0, 1.0).sqrt()),
            outcome(cell).0,
        ),
        Outcome::Sometimes => {
            let share = format!("{} of {}", cell.recovered, cell.replications);
            (SOMETIMES, share)
        }
        Outcome::Metastable => (NEVER, outcome(cell).0),
        Outcome::Overloaded => (OVERLOADED, "full".to_owned()),
    };
    Cell::new(text, None, color)
}

/// The position of a boundary between the columns. A load is at the middle of its column; positions between two
/// loads are interpolated.
fn line(record: &Stability, boundary: Boundary) -> Option<f64> {
    let (value, loads) = (boundary.value?, &record.loads);
    let after = loads.partition_point(|load| *load < value);
    let (before, next) = (loads.get(after.checked_sub(1)?)?, loads.get(after)?);
    Some(after as f64 - 0.5 + (value - before) / (next - before))
}

/// The map of a stability, `stability`.
///
/// # Errors
/// When it cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Stability) -> Result<Chart, Error> {
    slide::draw(&picture(record), &alarm(record))
}

/// Whether the model's own load is vulnerable or overloaded; with several settings, for how many it is not stable.
pub fn alarm(record: &Stability) -> String {
    let states = record
        .settings
        .iter()
        .map(|setting| super::own_state(record, setting));
    let states = Vec::from_iter(states.filter(|(_, tone)| *tone != Tone::Good));
    let today = format!("the baseline load of {}", load(record.own_load));
    match (&states[..], record.settings.len()) {
        ([], _) => String::new(),
        ([(state, _)], 1) => format!("{today} is {state}"),
        (some, all) => format!(
            "{today} is not known to be stable with {} of {all} settings",
            some.len()
        ),
    }
}
