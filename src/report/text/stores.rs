//! The page's table of stores with replicas: how many reads were out of date.

use super::columns::Columns;
use super::heading;
use crate::style::Ink::{Plain, Warning};
use crate::style::Style;
use std::collections::BTreeMap;
use study::record::Entry;

/// A row for each store with replicas.
pub(super) fn write(stores: &BTreeMap<String, Entry>, style: &Style, out: &mut String) {
    if stores.is_empty() {
        return;
    }
    heading("Stores", style, out);
    let columns = Columns::of(
        "stores",
        &[
            ("replica reads", "reads", Plain),
            ("stale", "stale_reads", Warning),
            ("", "stale_ratio", Plain),
            ("mean lag", "staleness_ms.mean", Plain),
            ("max", "staleness_ms.max", Plain),
        ],
    );
    let mut table = columns.table("store");
    for (name, store) in stores {
        table.row(columns.row(name, store));
    }
    table.render(style, out);
}
