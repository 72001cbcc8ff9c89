//! Small incidents have their causes and their fixes.

#[path = "../incidents/check.rs"]
mod check;

use check::{WHOLE_SEARCH, check_folder, holds};
use itertools::Itertools;

fn is_quick(question: &str) -> bool {
    question != WHOLE_SEARCH
}

#[test]
fn incidents_have_their_causes() {
    check_folder("causes", is_quick);
}

#[test]
fn incidents_have_their_fixes() {
    check_folder("fixes", is_quick);
}

#[test]
fn incidents_have_their_deciding_settings() {
    check_folder("limits", is_quick);
}

#[test]
fn the_fix_that_survives_most_comes_first() {
    check_folder("ranking", is_quick);
}

#[test]
fn incidents_have_their_metrics() {
    check_folder("metrics", is_quick);
}

#[test]
fn only_true_expectations_pass() {
    let lines = "#= a == `1`\n#= a == `2`\n#= a\n#= b < `2`\n#= length(b)\n#~ slow\n#~ fast\n#? a";
    let passed = lines
        .lines()
        .map(|line| holds(line, r#"{"a": 1, "c": "slow"}"#));
    assert_eq!(Vec::from_iter(passed.positions(|passed| passed)), [0, 5]);
}
