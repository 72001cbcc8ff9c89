//! Tests of `compare::chart`.

use crate::unit::compare::tests as compared;
use crate::unit::media::chart::slide::tests::labels;
use stormglass_report::compare::chart::*;
use study::objectives::{Compliance, Verdict};

#[test]
fn differences_have_one_line_of_zero() {
    let mut record = compared::record(vec![
        compared::availability(0.021, 0.003),
        compared::p99(-340.0, 11.0),
    ]);
    let labels = labels(&picture(&record), "");
    let zeros = Vec::from_iter(
        labels
            .iter()
            .filter(|label| label.text == "0")
            .map(|label| label.across.0),
    );
    assert!(
        matches!(zeros[..], [a, b] if (a - b).abs() < 0.25),
        "{zeros:?}"
    );

    // Better in everything is not good enough.
    assert_eq!(alarm(&record), "");
    record.settings[1].objectives = Some(Compliance {
        verdict: Verdict::Missed,
        sure: true,
        objectives: Vec::new(),
    });
    assert_eq!(alarm(&record), "B misses an SLO");
}
