//! Tests of `record::entry`.

use record::Estimate;
use record::entry::*;
use std::collections::BTreeMap;

#[test]
fn dotted_keys_round_trip_through_nested_json() {
    let estimate = Estimate {
        mean: Some(1.5),
        low: None,
        high: Some(2.0),
    };
    let entry = Entry::from_iter([
        ("protocol", Value::Word("saga".into())),
        ("pre_vote", Value::Flag(true)),
        ("started", Value::Count(7)),
        (
            "failed",
            Value::Kinds(BTreeMap::from([("timeout".to_owned(), 3)])),
        ),
        ("time_ms.p50", Value::Number(None)),
        ("time_ms.max", Value::Number(Some(4.0))),
        ("time", Value::Estimate(estimate)),
    ]);
    let text = serde_json::to_string(&entry).unwrap();
    assert_eq!(
        text,
        r#"{"protocol":"saga","pre_vote":true,"started":7,"failed":{"timeout":3},"time_ms":{"p50":null,"max":4.0},"time":{"mean":1.5,"low":null,"high":2.0}}"#
    );
    assert_eq!(serde_json::from_str::<Entry>(&text).unwrap(), entry);
    let none = Entry::from_iter([("failed", Value::Kinds(BTreeMap::new()))]);
    let text = serde_json::to_string(&none).unwrap();
    assert_eq!(text, r#"{"failed":{}}"#);
    assert_eq!(serde_json::from_str::<Entry>(&text).unwrap(), none);
}
