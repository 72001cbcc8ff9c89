//! What `explain` says of a healthy model, the patch of a fix, and the causes in the models of `cures/`, which mislead
//! a rule of thumb.

use crate::fixtures::cures::HEALTHY;
use crate::support::{ask, assert_fits_80_columns, folder, stormglass};
use serde_json::json;
use std::fs;

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("cures/", $name, ".yaml"))
    };
}

#[test]
fn a_healthy_model_gets_no_cure() {
    let found = ask(HEALTHY, "explain", "", 0);
    assert_eq!(
        (&found["search"]["outcome"], &found["cures"]),
        (&json!("not_needed"), &json!([]))
    );
}

#[test]
fn a_missing_mechanism_is_added_to_the_file_and_its_comments_stay() {
    let flaky = HEALTHY.replace("get: [{compute", "get: [{fail: 5%}, {compute");
    let dir = folder(&[("m.yaml", &flaky)]);
    let (page, _) = stormglass(dir.path(), "explain m.yaml", 0);
    assert!(page.contains("1. Add a retry"), "{page}");
    let lines = page.lines().filter(|line| !line.contains("stormglass run"));
    assert_fits_80_columns(&Vec::from_iter(lines).join("\n"));
    let patch = fs::read_to_string(dir.path().join("output/m-explain/model.patch")).unwrap();
    let changed = Vec::from_iter(
        patch
            .lines()
            .skip(2)
            .filter(|line| line.starts_with(['+', '-'])),
    );
    assert!(
        matches!(changed[..], [line] if line.starts_with("+    - retry: {attempts: ")),
        "{patch}"
    );
}

#[test]
fn causes_agree_with_the_figures() {
    for (model, cause) in [
        (
            model!("batch"),
            "traffic spike of `clocks` takes all workers of `api`",
        ),
        (
            model!("spike"),
            "traffic spike of `u` takes all cores of `api`",
        ),
        (model!("deadlock"), "holds the connections of `erp.db`"),
        (model!("thrashing"), "slow each other down at `pg`"),
        (model!("shard"), "each tenant stays in its shard"),
        (
            model!("registry"),
            "self-preservation keeps them in the registry",
        ),
        (model!("restarts"), "liveness probe of"),
    ] {
        let (page, _) = stormglass(
            folder(&[("m.yaml", model)]).path(),
            "explain m.yaml --no-fixes",
            0,
        );
        let words = Vec::from_iter(page.split_whitespace()).join(" ");
        assert!(
            words.contains(cause) && !words.contains("Fixes"),
            "{cause}: {page}"
        );
    }
}
