//! Tests of `run::text::components`.

use crate::unit::fixture;
use media::document::Document;
use media::style::Style;
use std::collections::BTreeMap;
use study::record::Entry;
use study::record::{Estimate, Value};

#[test]
fn it_fits_a_terminal_with_names_and_figures_of_a_usual_length() {
    let record = |kind: &'static str, count: u64, mean: Estimate, max: Estimate| {
        Entry::from_iter([
            ("kind", Value::Word(kind.into())),
            ("known", fixture::within(11.4, 0.01).into()),
            ("down_detected_ms.count", count.into()),
            ("down_detected_ms.mean", mean.into()),
            ("down_detected_ms.max", max.into()),
            ("false_positives", 12.into()),
            ("messages", 1_234_567.into()),
        ])
    };
    let nothing = Estimate::default();
    let services = BTreeMap::from([
        (
            "recommendation".to_owned(),
            record("health_check", 0, nothing, nothing),
        ),
        (
            "catalogue".to_owned(),
            record(
                "lease",
                1_204,
                fixture::within(213_000.0, 1.0),
                fixture::within(269_000.0, 1.0),
            ),
        ),
    ]);
    let page =
        Document::write(|doc| stormglass_report::run::text::components::discovery(&services, doc))
            .page(&Style::default());
    let wide = page.lines().filter(|line| line.chars().count() > 80);
    assert_eq!(wide.collect::<Vec<_>>(), Vec::<&str>::new());
    for word in ["health check", "1,204", "3.55 min", "4.48 min", "11.4"] {
        assert!(page.contains(word), "{word} in\n{page}");
    }
}

#[test]
fn it_fits_a_terminal_and_says_what_went_wrong() {
    let mean = |mean| {
        Value::Estimate(Estimate {
            mean: Some(mean),
            ..Estimate::default()
        })
    };
    let record = Entry::from_iter([
        ("published", Value::Count(1_203_411)),
        ("acknowledged", Value::Count(1_203_000)),
        ("redelivered", Value::Count(96_589)),
        ("duplicates", Value::Count(12)),
        ("dead_lettered", Value::Count(400)),
        ("dropped", Value::Count(0)),
        ("depth.max", mean(48_211.0)),
        ("depth.end", mean(11.0)),
        ("time_ms.p50", mean(12.0)),
        ("time_ms.p99", mean(30_120.0)),
        ("delay_ms.p50", mean(12.0)),
        ("delay_ms.p99", mean(612_000.0)),
        ("drain.time_ms", mean(90_000.0)),
        ("drain.unfinished", Value::Count(0)),
    ]);
    let queues = BTreeMap::from([("shipments".to_owned(), record)]);
    let style = Style::default();
    let out = Document::write(|doc| stormglass_report::run::text::components::queues(&queues, doc))
        .page(&style);
    assert!(out.lines().all(|line| line.chars().count() <= 80), "{out}");
    let notes = "duplicates: 12 · dead letters: 400";
    assert!(out.contains(notes), "{out}");
    assert!(out.contains("10.2 min"), "messages that wait count: {out}");
    assert!(!out.contains("dropped"), "{out}");
}
