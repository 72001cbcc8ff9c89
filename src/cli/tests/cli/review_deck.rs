//! The deck of `stormglass review`, read back from its file.

use crate::fixtures::review_deck::{Slide, review, words};
use crate::support::read;
use itertools::Itertools;

/// Those of the decision besides its title, its plan, and the name and the value of each figure.
fn further_words(decision: &Slide) -> usize {
    let notes = decision.boxes.iter().flat_map(|figure| &figure[2..]);
    notes
        .chain(&decision.others)
        .flat_map(|it| words(it))
        .count()
}

/// A forecast that begins at twice the model's load gets a warning.
#[test]
fn the_decision_is_short_and_the_next_slide_has_what_it_rests_on() {
    let found = review(
        "month,peak req/s\n2027-01,107\n2027-02,160",
        "--demand sales.csv",
    );
    let [decision, basis, ..] = &found.slides[..] else {
        panic!("{:?}", found.slides)
    };
    let count = further_words(decision);
    assert!(count <= 40, "{count} words in {decision:?}");
    assert!(
        decision.boxes.len() == 3 && decision.rows.len() > 1,
        "{decision:?}"
    );

    let record: serde_json::Value = read(&found.dir, "out/review.json").parse().unwrap();
    let warnings = record["warnings"].as_array().unwrap();
    let count = format!("{} warning", warnings.len());
    assert!(
        decision.others.iter().any(|it| it.starts_with(&count)),
        "{decision:?}"
    );
    assert!(basis.title.starts_with("What this rests on"));
    let has_row = |parts: &[&str]| {
        let mut rows = basis
            .rows
            .iter()
            .map(|row| words(row).join(" ").to_lowercase());
        rows.any(|row| {
            parts
                .iter()
                .all(|part| row.contains(&words(part).join(" ").to_lowercase()))
        })
    };
    for warning in warnings {
        assert!(
            has_row(&[warning.as_str().unwrap()]),
            "{warning}: {basis:?}"
        );
    }
    for workload in ["browsers", "buyers"] {
        assert!(
            has_row(&[workload, "availability ≥ 99 %", "p99 ≤ 2 s"]),
            "{basis:?}"
        );
        assert!(has_row(&[workload, "sales.csv", "peak req/s"]), "{basis:?}");
    }

    // Each workload calls one service.
    let system = found.slides.iter().find(|slide| slide.arrows > 0).unwrap();
    assert_eq!(system.arrows, 2);
    for part in ["browsers", "buyers", "catalog", "checkout"] {
        assert!(
            system.boxes.concat().iter().any(|it| it == part),
            "{system:?}"
        );
    }
}
