//! The page of a replay: the events that led to a point of one replication.

use super::violation;
use crate::page::Page;
use crate::style::{Style, Tone};
use crate::units::count;
use study::Replay;

/// The events that led to a point of one replication.
pub fn replay(replay: &Replay, style: &Style) -> String {
    let title = format!(
        "{} · seed {}, replication {} · after event {} at {:.9} s",
        replay.model,
        replay.seed,
        replay.replication,
        count(replay.event),
        replay.at_s,
    );
    Page::write(style, |page| {
        page.item(Tone::Heading, 0, &title);
        if replay.ended_before {
            page.warning("the run ended before the requested event");
        }
        page.heading("What happened last");
        if replay.facts.is_empty() {
            page.line(Tone::Plain, 2, "nothing");
        }
        for (at, what) in &replay.facts {
            page.item(Tone::Plain, 0, &format!("{at:.9} s {what}"));
        }
        page.heading("Invariants");
        for found in &replay.violations {
            page.item(Tone::Bad, 0, &violation(found));
        }
        if replay.violations.is_empty() {
            page.line(Tone::Plain, 2, "none was broken so far");
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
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
        let page = replay(&found(), &Style::default());
        for part in [
            "order · seed 7, replication 3",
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
        let page = replay(&early, &Style::default());
        assert!(page.contains("ended before the requested event"), "{page}");
    }
}
