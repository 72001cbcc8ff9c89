//! The page's tables of bulkheads and connection pools: what waited for a slot, and what was refused.

use super::columns::Columns;
use super::{MOST_CALLS, heading, more};
use crate::style::Ink::{Bad, Plain};
use crate::style::Style;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use study::record::Entry;

/// A row for each edge whose callers have bulkheads, beginning with the worst.
pub(super) fn write(calls: &BTreeMap<String, Entry>, style: &Style, out: &mut String) {
    let all = calls.iter();
    let mut all: Vec<_> = all
        .filter(|(_, call)| call.get("bulkhead.places").is_some())
        .collect();
    if all.is_empty() {
        return;
    }
    all.sort_by_key(|(name, call)| {
        let trouble = ["bulkhead.refused", "bulkhead.waited"].map(|key| call.count(key));
        (Reverse(trouble), *name)
    });
    heading("Bulkheads and connection pools", style, out);
    let columns = Columns::of(
        "calls",
        &[
            ("places", "bulkhead.places", Plain),
            ("in use", "bulkhead.utilization", Plain),
            ("most", "bulkhead.max", Plain),
            ("waited", "bulkhead.waited", Plain),
            ("mean wait", "bulkhead.wait_ms", Plain),
            ("refused", "bulkhead.refused", Bad),
        ],
    );
    let mut table = columns.table("call");
    for (name, call) in all.iter().take(MOST_CALLS) {
        table.row(columns.row(name, call));
    }
    table.render(style, out);
    more(all.len(), MOST_CALLS, style, out);
}

/// A row for each pool of connections that services hold for some of their steps.
pub(super) fn write_pools(pools: &BTreeMap<String, Entry>, style: &Style, out: &mut String) {
    if pools.is_empty() {
        return;
    }
    let mut all: Vec<_> = pools.iter().collect();
    all.sort_by_key(|(name, pool)| {
        let trouble = ["refused", "waited"].map(|key| pool.count(key));
        (Reverse(trouble), *name)
    });
    heading("Connection pools", style, out);
    let columns = Columns::of(
        "pools",
        &[
            ("size", "size", Plain),
            ("in use", "utilization", Plain),
            ("most", "max", Plain),
            ("waited", "waited", Plain),
            ("mean wait", "wait_ms", Plain),
            ("refused", "refused", Bad),
        ],
    );
    let mut table = columns.table("pool");
    for (name, pool) in all.iter().take(MOST_CALLS) {
        table.row(columns.row(name, pool));
    }
    table.render(style, out);
    more(all.len(), MOST_CALLS, style, out);
}
