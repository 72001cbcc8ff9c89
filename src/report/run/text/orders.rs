//! The page's table of orders: the states in which they ended, the best first.

use media::document::{Document, Table};
use media::style::Tone;
use media::units::{count, milliseconds, percent};
use study::record::Entry;

/// The states in which orders end, the best first.
const STATES: [(&str, Tone, &str); 9] = [
    ("confirmed", Tone::Plain, "complete, and reported as done"),
    (
        "unacknowledged",
        Tone::Warning,
        "complete, but reported as failed",
    ),
    ("duplicated", Tone::Bad, "a step was applied twice"),
    ("corrupt", Tone::Bad, "a step wrote wrong data"),
    ("lost", Tone::Bad, "incomplete, but reported as done"),
    ("stuck", Tone::Bad, "left half done"),
    (
        "compensated",
        Tone::Plain,
        "rolled back, and reported as failed",
    ),
    (
        "refused",
        Tone::Plain,
        "not started, and reported as failed",
    ),
    ("open", Tone::Plain, "still in progress at the end"),
];

/// What went wrong with orders, in a line for the verdict: `3,059 of 90,261 orders are wrong: 3,059 corrupt`.
pub fn wrong(orders: &Entry) -> Option<String> {
    let bad = STATES.iter().filter(|(_, tone, _)| *tone == Tone::Bad);
    let bad = bad.map(|(state, ..)| (*state, orders.count(state)));
    let bad: Vec<(&str, u64)> = bad.filter(|(_, n)| *n > 0).collect();
    let all: u64 = bad.iter().map(|(_, n)| n).sum();
    let states = bad
        .iter()
        .map(|(state, n)| format!("{} {state}", count(*n)));
    let states = states.collect::<Vec<_>>().join(", ");
    let placed = count(orders.count("placed"));
    (all > 0).then(|| format!("{} of {placed} orders are wrong: {states}", count(all)))
}

/// A row for each state in which orders ended.
pub fn write(orders: Option<&Entry>, doc: &mut Document) {
    let Some(orders) = orders else {
        return;
    };
    let share = |state| percent(orders.count(state) as f64 / orders.count("placed") as f64);
    Table::of(STATES.iter().filter(|(state, ..)| orders.count(state) > 0))
        .column(orders.word("workload"), |(state, ..)| state.to_string())
        .column("orders", |(state, tone, _)| {
            (count(orders.count(state)), *tone)
        })
        .column("share", |(state, ..)| share(state))
        .column("", |(.., meaning)| meaning.to_string())
        .about("meaning")
        .section("Orders", doc);
    let time = |key| orders.mean(key).map(milliseconds);
    if let (Some(p50), Some(p99)) = (time("completion_ms.p50"), time("completion_ms.p99")) {
        doc.paragraph(
            Tone::Plain,
            2,
            &format!("time until an order is complete: p50 {p50}, p99 {p99}"),
        );
    }
}
