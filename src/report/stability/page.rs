//! The page of a stability: the boundaries first, then the map, a row for each load.

use crate::Style;
use crate::capacity_load as load;
use crate::style::Ink;
use crate::table::Table;
use crate::units::{NOTHING, milliseconds, percent, seconds};
use study::stability::{Boundary, Cell, Outcome, SettingRecord, Stability, State};

/// A smaller share of degraded answers is only in the files.
const LEAST_DEGRADED: f64 = 0.01;

/// The page: the stable loads, then the outcome of every trigger, then how it was measured.
pub fn stability_page(record: &Stability, style: &Style) -> String {
    let mut out = String::new();
    let head = format!("Stability of {} under {}", record.model, record.workload);
    style.lines(&head, Ink::Heading, 0, &mut out);
    let text = format!(
        "trigger: {} at {}",
        record.trigger.join(" and "),
        seconds(record.begins_s)
    );
    style.lines(&text, Ink::Plain, 2, &mut out);
    for setting in &record.settings {
        out.push('\n');
        answer(record, setting, style, &mut out);
    }
    out.push('\n');
    if let Some(stopped) = &record.stopped {
        style.lines(&format!("! {stopped}"), Ink::Warning, 0, &mut out);
        out.push('\n');
    }
    for warning in &record.warnings {
        style.lines(&format!("! {warning}"), Ink::Warning, 0, &mut out);
    }
    if !record.warnings.is_empty() {
        out.push('\n');
    }
    for setting in record.settings.iter().filter(|s| !s.triggers.is_empty()) {
        map(record, setting, style, &mut out);
        out.push('\n');
    }
    method(record, style, &mut out);
    out
}

/// The varied path with its value; `None` if nothing is varied.
pub(crate) fn named(record: &Stability, setting: &SettingRecord) -> Option<String> {
    let path = record.vary.as_ref()?;
    let last = path.rsplit('.').next().unwrap_or(path);
    Some(format!("{last} {}", setting.setting))
}

fn answer(record: &Stability, setting: &SettingRecord, style: &Style, out: &mut String) {
    if let Some(name) = named(record, setting) {
        style.lines(&name, Ink::Heading, 2, out);
    }
    for (ink, text) in said(record, setting) {
        style.lines(&text, ink, 2, out);
    }
}

/// The boundaries in words, and then what they mean for the model's own load.
pub(crate) fn said(record: &Stability, setting: &SettingRecord) -> [(Ink, String); 3] {
    let own = record.own_load;
    let is_open = |boundary: Boundary| record.stopped.is_some() && boundary.value.is_none();
    let below = |boundary: Boundary| boundary.low.is_some_and(|low| own <= low);
    let above = |boundary: Boundary| boundary.high.is_some_and(|high| own >= high);
    let (text, ink) = if below(setting.hidden_capacity) {
        ("stable", Ink::Good)
    } else if above(setting.capacity) {
        ("overloaded", Ink::Bad)
    } else if above(setting.hidden_capacity) && below(setting.capacity) {
        ("vulnerable", Ink::Warning)
    } else if is_open(setting.hidden_capacity) || is_open(setting.capacity) {
        ("not judged yet", Ink::Warning)
    } else {
        ("at a boundary", Ink::Warning)
    };
    let hidden = match is_open(setting.hidden_capacity) {
        true => (
            Ink::Warning,
            format!("hidden capacity {}", unfinished(setting.hidden_capacity)),
        ),
        false => found(setting),
    };
    let capacity = match is_open(setting.capacity) {
        true => unfinished(setting.capacity),
        false => words(setting.capacity),
    };
    [
        hidden,
        (Ink::Plain, format!("capacity without a trigger {capacity}")),
        (
            ink,
            format!("the model's own load of {} is {text}", load(own)),
        ),
    ]
}

/// The load up to which the system recovers, and how good its answers are then.
fn found(setting: &SettingRecord) -> (Ink, String) {
    let boundary = setting.hidden_capacity;
    let text = format!(
        "hidden capacity {}: below it, the system recovers from every tested trigger",
        words(boundary)
    );
    let cells = setting.triggers.iter().flat_map(|trigger| &trigger.cells);
    let served = cells.filter(|cell| boundary.low.is_some_and(|low| cell.load <= low));
    let degraded = served.filter_map(|cell| cell.degraded).fold(0.0, f64::max);
    match degraded {
        share if share >= LEAST_DEGRADED => (
            Ink::Warning,
            format!(
                "{text}, but up to {} of the answers are degraded then",
                percent(share)
            ),
        ),
        _ => (Ink::Good, text),
    }
}

/// What is known of a boundary when the search for it was stopped.
fn unfinished(boundary: Boundary) -> String {
    match (boundary.low, boundary.high) {
        (Some(low), _) => format!("not known yet: at least {}", load(low)),
        (None, Some(high)) => format!("not known yet: less than {}", load(high)),
        (None, None) => "not known yet".to_owned(),
    }
}

fn words(boundary: Boundary) -> String {
    match (boundary.value, boundary.low, boundary.high) {
        (Some(value), Some(low), Some(high)) => {
            format!("{} (between {} and {})", load(value), load(low), load(high))
        }
        (_, Some(low), _) => format!("above {}", load(low)),
        (_, None, Some(high)) => format!("below {}", load(high)),
        (_, None, None) => NOTHING.to_owned(),
    }
}

fn map(record: &Stability, setting: &SettingRecord, style: &Style, out: &mut String) {
    let head = match named(record, setting) {
        Some(name) => format!("Time to recover, {name}"),
        None => "Time to recover".to_owned(),
    };
    style.lines(&head, Ink::Heading, 0, out);
    let build = |count: usize| {
        let names: Vec<String> = (setting.triggers.iter().take(count))
            .map(|trigger| format!("after {}", seconds(trigger.lasts_s)))
            .collect();
        let mut heads = vec!["load", "state"];
        heads.extend(names.iter().map(String::as_str));
        let mut table = Table::new(&heads);
        for (at, (rate, state)) in record.loads.iter().zip(&setting.states).enumerate() {
            let mut row = vec![(load(*rate), Ink::Plain), shown(*state)];
            for trigger in setting.triggers.iter().take(count) {
                let mut cells = trigger.cells.iter().filter(|cell| !cell.searched);
                row.push(cells.nth(at).map_or((NOTHING.into(), Ink::Plain), told));
            }
            table.row(row);
            let cells = setting.triggers.iter().flat_map(|trigger| &trigger.cells);
            let own = cells.filter(|cell| cell.load == *rate);
            let degraded = own.filter_map(|cell| cell.degraded).fold(0.0, f64::max);
            if degraded >= LEAST_DEGRADED {
                table.note(format!(
                    "{} of the answers are degraded at the end",
                    percent(degraded)
                ));
            }
        }
        table
    };
    // The largest number of triggers that fits; all are in the files.
    let most = setting.triggers.len();
    let fits = |count: &usize| build(*count).least_width(style) <= style.columns();
    let count = (1..=most).rev().find(fits).unwrap_or(1);
    build(count).render(style, out);
    if count < most {
        let text = format!("… and {} more triggers in stability.csv", most - count);
        style.lines(&text, Ink::Faint, 2, out);
    }
}

fn shown(state: State) -> (String, Ink) {
    let ink = match state {
        State::Stable => Ink::Good,
        State::Vulnerable => Ink::Warning,
        State::Overloaded => Ink::Bad,
    };
    (state.name().to_owned(), ink)
}

/// The outcome of a trigger.
pub(crate) fn told(cell: &Cell) -> (String, Ink) {
    let time = cell.time_to_recover_s.mean.map(seconds);
    match cell.outcome {
        Outcome::Recovers => (time.unwrap_or(NOTHING.into()), Ink::Good),
        Outcome::Sometimes => {
            let (n, all) = (cell.recovered, cell.replications);
            (format!("{n} of {all} recover"), Ink::Warning)
        }
        Outcome::Metastable => ("never".to_owned(), Ink::Bad),
        Outcome::Overloaded => (NOTHING.to_owned(), Ink::Faint),
    }
}

/// How the figures were measured, and how certain they are.
fn method(record: &Stability, style: &Style, out: &mut String) {
    let n = record.replications;
    let text = format!(
        "{n} {} of {} for each cell · seed {}",
        if n == 1 {
            "replication"
        } else {
            "replications"
        },
        seconds(record.simulated_s),
        record.seed
    );
    style.lines(&text, Ink::Plain, 2, out);
    let slow = record.slowest_ms.map_or_else(String::new, |most| {
        format!(", half of them within {}", milliseconds(most))
    });
    let text = format!(
        "healthy: at least {} of the requests are answered{slow}; the time to recover runs from the end of the trigger \
         to the last window of {} that is not healthy; never: no recovery within the run",
        percent(record.healthy),
        seconds(record.window_s)
    );
    style.lines(&text, Ink::Faint, 2, out);
    if record
        .settings
        .iter()
        .all(|setting| setting.triggers.is_empty())
    {
        return;
    }
    // The bound of Clopper and Pearson if all n runs recovered: 1 - 0.05^(1/n).
    let missed = 1.0 - 0.05f64.powf(1.0 / f64::from(n.max(1)));
    let text = format!(
        "where all replications recovered, the probability of not recovering is at most {} (95 % confidence)",
        percent(missed)
    );
    style.lines(&text, Ink::Faint, 2, out);
}
