//! Tests of `run::html::tables`.

use crate::unit::fixture;
use media::document::Document;
use std::collections::BTreeMap;
use stormglass_report::run::html::tables::*;
use study::figures::kind;
use study::record::{Entry, RunRecord, Value};

fn html_of(key: &str, record: &RunRecord) -> String {
    let doc = Document::write(|doc| table((key, ""), record, kind(key), |_| true, doc));
    doc.markup().into_string()
}

#[test]
fn every_kind_of_component_has_a_table() {
    for kind in study::figures::kinds() {
        let is_listed = TABLES.iter().any(|(key, _)| *key == kind.key);
        assert!(is_listed || kind.key == "workloads", "{}", kind.key);
    }
}

#[test]
fn a_long_table_keeps_what_fails_and_what_is_busy() {
    let mut record = fixture::checkout();
    let service = |n: u64| {
        let refused = u64::from(n == 0);
        let figures = [("arrivals", n.into()), ("refused", refused.into())];
        (format!("s{n}x"), Entry::from_iter(figures))
    };
    record.services = (0..=MAX_ROWS as u64).map(service).collect();
    let text = html_of("services", &record);
    assert!(text.contains("The 500 of 501 "), "{text}");
    let shown = ["s0x", "s1x", "s2x"].map(|name| text.contains(name));
    assert_eq!(shown, [true, false, true]);
}

#[test]
fn every_figure_of_a_record_has_a_column_with_its_unit() {
    let mut record = fixture::checkout();
    let service = Entry::from_iter([
        ("kind", Value::Word("lease".into())),
        ("known", fixture::within(2.5, 0.0).into()),
        ("down_detected_ms.count", 3.into()),
        ("down_detected_ms.mean", fixture::within(1500.0, 0.0).into()),
    ]);
    record.discovery = BTreeMap::from([("pay".to_owned(), service)]);
    let text = html_of("discovery", &record);
    for part in ["kind", "known", "down detected count", "down detected mean"] {
        assert!(
            text.contains(&format!(">{part}</button>")),
            "{part}: {text}"
        );
    }
    assert!(
        text.contains(">1.5 s<") && text.contains(">lease<") && text.contains(">3<"),
        "{text}"
    );
}
