//! Tests of `measure::figures`.

use measure::figures::*;
use std::collections::BTreeSet;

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
