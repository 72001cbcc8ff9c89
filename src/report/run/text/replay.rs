//! The page of a replay: the events that led to a point of one replication.

use super::violation;
use media::document::Document;
use media::style::Tone;
use media::units::count;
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
