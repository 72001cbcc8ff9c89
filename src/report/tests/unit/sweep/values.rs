//! Tests of `sweep::values`.

use proptest::prelude::*;
use std::collections::BTreeSet;
use stormglass_report::sweep::values::*;

#[test]
fn what_all_values_have_is_left_out() {
    let values = [
        "{window: {time: 10s}, open_for: 5s}",
        "{window: {count: 20}, open_for: 5s}",
    ];
    assert_eq!(names(&values), ["window.time 10s", "window.count 20"]);
    let values = ["[{timeout: 1s}]", "[{fallback: {}}, {timeout: 1s}]"];
    assert_eq!(names(&values), ["no fallback", "fallback"]);
    let values = ["none", "{manual: {notice: 3m}}", "{url: 'a: {b}, c'}"];
    assert_eq!(
        names(&values),
        ["none", "manual.notice 3m", "url 'a: {b}, c'"]
    );
}

#[test]
fn long_values_are_named_by_as_little_as_tells_them_apart() {
    let values = [
        "{preset: polly}",
        "{window: {consecutive: 5}, open_for: 5s, half_open_calls: 1}",
        "{window: {consecutive: 5}, open_for: 5s, implementation: failsafe}",
        "{window: {time: 10s}, minimum_calls: 20, open_for: 5s, half_open_calls: 1}",
    ];
    let expected = [
        "polly",
        "consecutive 5, half_open_calls 1",
        "consecutive 5, failsafe",
        "time 10s",
    ];
    assert_eq!(names(&values), expected);
}

#[test]
fn sampled_numbers_are_rounded_as_far_as_they_stay_different() {
    assert_eq!(names(&["398.228855ms", "1.25000001s"]), ["398ms", "1.25s"]);
    assert_eq!(
        names(&["398.228855/s", "398.418273/s"]),
        ["398.2/s", "398.4/s"]
    );
    assert_eq!(names(&["99.999%", "1234.5ms"]), ["99.999%", "1234.5ms"]);
}

#[test]
fn values_without_keys_or_with_the_same_ones_stay() {
    for values in [
        ["[a, b]", "[a]"],
        ["zone:a", "saga"],
        ["[{a: 1}, {b: 2}]", "[{b: 2}, {a: 1}]"],
    ] {
        assert_eq!(names(&values), values);
    }
}

proptest! {
    #[test]
    fn any_texts_get_different_names(values in proptest::collection::btree_set("[ab1:,' {}\\[\\]é]{0,12}", 0..5)) {
        let values = Vec::from_iter(values.iter().map(String::as_str));
        prop_assert_eq!(BTreeSet::from_iter(names(&values)).len(), values.len());
    }
}
