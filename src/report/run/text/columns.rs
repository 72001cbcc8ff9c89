//! Columns and notes of the page's tables: figures selected by their keys, each written in its unit.

use media::document::Table;
use media::style::Tone;
use media::units::{NOTHING, count, figure, seconds, share};
use sorted::Order;
use std::cmp::Reverse;
use study::Unit;
use study::figures::{ComponentKind, kind};
use study::record::{Entry, Value};

/// The name of a component, and its figures.
pub(super) type Named<'a> = (&'a String, &'a Entry);

/// Smaller mean counts have no digits that matter.
const MIN_MEAN_COUNT: f64 = 0.05;

/// Counts that are highlighted unless they are 0.
const ALARMING: [(&str, Tone); 7] = [
    ("failed", Tone::Bad),
    ("refused", Tone::Bad),
    ("bulkhead.refused", Tone::Bad),
    ("false_alarms", Tone::Bad),
    ("false_positives", Tone::Bad),
    ("stale_reads", Tone::Warning),
    ("depth.end", Tone::Warning),
];

/// A table of components of one kind. `columns` has the heading and the key of each figure.
pub(super) fn table<'a>(
    (key, names): (&str, &str),
    rows: impl IntoIterator<Item = Named<'a>>,
    columns: &[(&str, &str)],
) -> Table<Named<'a>> {
    let mut table = Table::of(rows)
        .in_blocks()
        .with_whole_names()
        .column(names, |(name, _)| name.clone());
    for (heading, figure) in columns {
        table = table.column(heading, |(_, entry)| cell(kind(key), entry, figure));
    }
    table
}

fn cell(kind: &ComponentKind, entry: &Entry, key: &str) -> (String, Tone) {
    let (text, size) = match (entry.get(key), entry.mean(key)) {
        (Some(Value::Count(n)), _) => (count(*n), *n),
        (Some(Value::Kinds(_)), _) => (count(entry.failed()), entry.failed()),
        (Some(Value::Word(word)), _) => (word.replace('_', " "), 0),
        (_, Some(mean)) if key.ends_with("_s") => (seconds(mean), 0),
        (_, Some(mean)) if kind.row(key).unit == Unit::Ratio => (share(mean), 0),
        (_, Some(mean)) if kind.row(key).unit == Unit::Count && mean < MIN_MEAN_COUNT => {
            (count(0), 0)
        }
        (_, Some(mean)) => (figure(mean, kind.row(key).unit, None), mean as u64),
        (_, None) => (NOTHING.into(), 0),
    };
    let alarm = ALARMING.iter().find(|(own, _)| *own == key && size > 0);
    (text, alarm.map_or(Tone::Plain, |(_, tone)| *tone))
}

/// `redelivered: 12` for each count that is not 0.
pub(super) fn counts(entry: &Entry, keys: &[(&str, &str)]) -> Vec<String> {
    let occurred = keys.iter().filter(|(_, key)| entry.count(key) > 0);
    let notes = occurred.map(|(words, key)| format!("{words}: {}", count(entry.count(key))));
    notes.collect()
}

/// `failed: 1,203 timeout, 12 rejected`, most frequent first; `None` if nothing failed.
pub(super) fn failures(entry: &Entry) -> Option<String> {
    let mut kinds: Vec<_> = entry.kinds("failed")?.iter().collect();
    kinds.order_by_key(|(kind, n)| (Reverse(**n), *kind));
    let words = kinds.iter().map(|(kind, n)| count(**n) + " " + kind);
    (!kinds.is_empty()).then(|| format!("failed: {}", Vec::from_iter(words).join(", ")))
}
