//! Tests of `system::notation::units`.

use system::notation::units::*;

#[test]
fn durations_of_all_tools_are_read() {
    let read = |text| duration(text, 1e6);
    let shown = [
        "5s",
        "0.25s",
        "1m30s",
        "500ms",
        "00:00:30",
        "1.00:00:00",
        "PT2S",
        "10000",
        "100us",
    ]
    .map(read);
    let right = [
        "5s", "250ms", "90s", "500ms", "30s", "86400s", "2s", "10s", "100us",
    ];
    assert_eq!(shown.map(|text| text.unwrap_or_default()), right);
    assert_eq!(
        [read(""), read("soon"), read("5 apples")],
        [None, None, None]
    );
}

#[test]
fn secrets_are_decoded() {
    assert_eq!(decoded("aHR0cDovL2Ri").as_deref(), Some("http://db"));
    assert_eq!(decoded("ZGI6ODA=").as_deref(), Some("db:80"));
    assert_eq!(decoded("a:b"), None);
}

#[test]
fn thousandths_of_a_core() {
    assert_eq!(
        ["250m", "0.5", "2", "x"].map(cores),
        [Some(0.25), Some(0.5), Some(2.0), None]
    );
}
