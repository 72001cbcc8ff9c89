//! Tests of `run::text::replay`.

use media::style::Style;
use stormglass_report::run::text::replay::*;
use study::Replay;
use study::record::Violation;

fn found() -> Replay {
    Replay {
        model: "order".into(),
        seed: 7,
        replication: 3,
        event: 12_345,
        at_s: 61.25,
        fingerprint: String::new(),
        ended_before: false,
        facts: vec![(61.0, "fault: order-1 crash begins".into())],
        violations: vec![Violation {
            checker: "atomicity".into(),
            replication: 3,
            at_s: 61.25,
            event: 12_345,
            what: "one committed, one aborted".into(),
        }],
    }
}

#[test]
fn the_page_names_the_point_what_led_there_and_what_was_broken() {
    let page = replay_document(&found()).page(&Style::default());
    for part in [
        "order · seed 7, run 3",
        "fault: order-1 crash begins",
        "one committed, one aborted",
    ] {
        assert!(page.contains(part), "{part} is not in\n{page}");
    }
}

#[test]
fn a_run_that_was_over_before_says_so() {
    let early = Replay {
        ended_before: true,
        ..found()
    };
    let page = replay_document(&early).page(&Style::default());
    assert!(page.contains("ended before the requested event"), "{page}");
}
