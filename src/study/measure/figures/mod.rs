//! Every figure of a run, declared once.
//!
//! Each file below has one kind of component that is measured, such as message queues: what is counted of it, and
//! a row for each figure. The record of a run, its JSON and JSON Schema, the tables of files and pages, the metrics of
//! experiments and the reference in `docs/results.md` are made from these rows.

pub(crate) mod batch;
mod builder;
pub(crate) mod bulkhead;
pub(crate) mod busiest;
pub(crate) mod call;
mod cascade;
pub(crate) mod census;
pub(crate) mod deployment;
pub(crate) mod discovery;
pub(crate) mod group;
pub(crate) mod limit;
pub(crate) mod node;
pub(crate) mod order;
mod parts;
pub(crate) mod pool;
pub(crate) mod queue;
pub(crate) mod service;
pub(crate) mod store;
mod table;
pub(crate) mod tenants;
pub(crate) mod times;
pub(crate) mod transaction;
pub(crate) mod workload;

use builder::{Table, named};
pub(crate) use parts::ModelParts;
pub(crate) use table::Aggregation;
pub use table::{ComponentKind, Row};

use std::sync::LazyLock;

/// All kinds that have a key in the record of a run, in the order of metrics.
pub fn kinds() -> &'static [ComponentKind] {
    &kinds_of_metrics()[..kinds_of_metrics().len() - 1]
}

/// The same, and then the cascade, which is only among the `metrics` of a run.
pub(crate) fn kinds_of_metrics() -> &'static [ComponentKind] {
    static KINDS: LazyLock<Vec<ComponentKind>> = LazyLock::new(|| {
        vec![
            workload::kind(),
            service::kind(),
            node::kind(),
            pool::kind(),
            group::kind(),
            call::kind(),
            discovery::kind(),
            transaction::kind(),
            store::kind(),
            order::kind(),
            queue::kind(),
            tenants::kind(),
            deployment::kind(),
            cascade::kind(),
        ]
    });
    &KINDS
}

/// The kind whose figures have this key in results, such as `queues`.
///
/// # Panics
/// When there is none.
pub fn kind(key: &str) -> &'static ComponentKind {
    let found = kinds_of_metrics().iter().find(|kind| kind.key == key);
    found.unwrap_or_else(|| panic!("no group of metrics is called `{key}`"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;
    use std::fmt::Write as _;
    use std::fs;

    /// The figures of a kind, as docs/results.md has them.
    fn reference(kind: &ComponentKind) -> String {
        let mut table = "| key | meaning |\n| --- | --- |\n".to_owned();
        let group = |row: &Row| row.key.rsplit_once('.').map(|(group, _)| group.to_owned());
        let rows = kind.rows.iter().filter(|row| row.is_recorded());
        let rows: Vec<&Row> = rows.collect();
        let mut only = None;
        for alike in rows.chunk_by(|a, b| a.help == b.help && group(a) == group(b)) {
            let row = alike[0];
            let key = match group(row).filter(|_| alike.len() > 1) {
                Some(group) => {
                    let parts = alike.iter().map(|row| &row.key[group.len() + 1..]);
                    let parts: Vec<&str> = parts.collect();
                    format!("{group}`: `{}", parts.join("` `"))
                }
                None => row.key.clone(),
            };
            write!(table, "| `{key}` | {}", row.help).unwrap();
            if let Some(words) = row.only().filter(|words| only != Some(*words)) {
                write!(table, "; only {words}").unwrap();
            }
            only = row.only();
            if row.is_share() && !matches!(row.aggregation, table::Aggregation::Mean) {
                table.push_str(". Its metric is a fraction");
            } else if row.is_metric() && row.name != builder::without_units(&row.key) {
                write!(table, ". The metric is `{}`", row.name).unwrap();
            }
            table.push_str(" |\n");
        }
        table
    }

    /// With `INSTA_UPDATE=always` it writes the tables anew.
    #[test]
    fn the_manual_has_every_figure() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/results.md");
        let old = fs::read_to_string(path).unwrap();
        let mut new = old.clone();
        for kind in kinds_of_metrics() {
            let title = format!(
                "### {}{}\n",
                kind.key[..1].to_uppercase(),
                kind.key[1..].replace('_', " ")
            );
            let section = new.find(&title).unwrap_or_else(|| panic!("no {title}"));
            let start = section + new[section..].find("| key | meaning |\n").unwrap();
            let end = start + new[start..].find("\n\n").unwrap() + 1;
            new.replace_range(start..end, &reference(kind));
        }
        if std::env::var("INSTA_UPDATE").as_deref() == Ok("always") {
            fs::write(path, &new).unwrap();
            return;
        }
        let missing = new.lines().find(|line| !old.contains(line));
        assert_eq!(
            missing, None,
            "INSTA_UPDATE=always writes docs/results.md anew"
        );
        assert_eq!(old, new, "INSTA_UPDATE=always writes docs/results.md anew");
    }

    #[test]
    fn every_figure_has_a_name_of_its_own_and_an_explanation() {
        for kind in kinds_of_metrics() {
            let mut keys = BTreeSet::new();
            let mut names = BTreeSet::new();
            for row in &kind.rows {
                let key = format!("{} {row:?}", kind.key);
                assert!(!row.help.is_empty() && !row.help.ends_with('.'), "{key}");
                assert!(keys.insert(&row.key), "{key} is there twice");
                let is_new = !row.is_metric() || names.insert(&row.name);
                assert!(is_new, "{key} has the name of another one");
            }
        }
    }
}
