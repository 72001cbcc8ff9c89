//! The page of a replay: the events that led to a point of one replication.

use super::violation;
use crate::media::document::Document;
use crate::style::Tone;
use crate::units::count;
use study::Replay;

/// The events that led to a point of one replication.
pub fn replay_document(replay: &Replay) -> Document {
    let title = format!(
        "{} · seed {}, run {} · after event {} at {:.9} s",
        replay.model,
        replay.seed,
        replay.replication,
        count(replay.event),
        replay.at_s,
    );
    Document::write(|doc| {
        doc.title(&title);
        if replay.ended_before {
            doc.warning("the run ended before the requested event");
        }
        doc.heading("What happened last");
        if replay.facts.is_empty() {
            doc.paragraph(Tone::Plain, 2, "nothing");
        }
        for (at, what) in &replay.facts {
            doc.item(Tone::Plain, 0, &format!("{at:.9} s {what}"));
        }
        doc.heading("Invariants");
        for found in &replay.violations {
            doc.item(Tone::Bad, 0, &violation(found));
        }
        if replay.violations.is_empty() {
            doc.paragraph(Tone::Plain, 2, "none was broken so far");
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::style::Style;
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
}
