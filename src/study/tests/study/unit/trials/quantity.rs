//! Tests of `trials::quantity`.

use trials::quantity::*;

#[test]
fn values_are_converted_to_one_unit() {
    assert_eq!(number("1.5s"), Some(1500.0));
    assert_eq!(number("2m"), Some(120_000.0));
    assert_eq!(number("1m30s"), Some(90_000.0));
    assert_eq!(number("20%"), Some(0.2));
    assert_eq!(number("120/min"), Some(2.0));
    assert_eq!(number("full"), None);
    assert_eq!(number("3 apples"), None);
}

#[test]
fn an_axis_is_of_the_narrowest_kind() {
    let kind = |values: &[&str]| ValueType::of(values.iter().copied());
    assert_eq!(kind(&["1", "2", "-5"]), ValueType::Integer);
    assert_eq!(kind(&["1", "2.5"]), ValueType::Number);
    assert_eq!(kind(&["0.5", "99.9%"]), ValueType::Ratio);
    assert_eq!(kind(&["250us", "1s", "0s"]), ValueType::Ms);
    assert_eq!(kind(&["100/s", "5/h"]), ValueType::PerS);
    assert_eq!(kind(&["true", "false"]), ValueType::Boolean);
    for text in [
        &["1", "full"][..],
        &["1s", "1/s"],
        &["1", "1s"],
        &["nan"],
        &["1e5x"],
    ] {
        assert_eq!(kind(text), ValueType::Text, "{text:?}");
    }
}

#[test]
fn numbers_are_rounded_once() {
    assert_eq!(ValueType::Ratio.number("99.9%"), Some(0.999));
    assert_eq!(ValueType::Ms.number("0.3s"), Some(300.0));
    assert_eq!(ValueType::Ms.number("70us"), Some(0.07));
    assert_eq!(ValueType::Ms.number("1.5m"), Some(90_000.0));
    assert_eq!(ValueType::PerS.number("30/min"), Some(0.5));
    assert_eq!(ValueType::PerS.number("30"), None);
}
