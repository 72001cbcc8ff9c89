//! Quantities as models write them: what is read, and what is refused with which advice.

use clock::Duration;
use policy::custom::Registry;
use stormglass_model::language::quantity::number::{Count, Number, PositiveNumber};
use stormglass_model::language::quantity::ratio::Ratio;
use stormglass_model::language::quantity::*;
use stormglass_model::language::reader::{Reader, Value};
use stormglass_model::syntax::problem::Span;
use stormglass_model::syntax::quantity::UNIT_LIST;
use stormglass_model::syntax::quantity::{duration_pattern, parse_duration};
use stormglass_model::syntax::tree::{Node, NodeKind};

/// Reads a text as in a model, with or without quotes.
fn read<T: Value>(text: &str, plain: bool) -> Result<T, String> {
    let registry = Registry::new();
    let mut cx = Reader::new(&(), &registry, |_| None);
    let mut node = Node::plain(text, Span::START);
    if let NodeKind::Scalar(scalar) = &mut node.kind {
        scalar.plain = plain;
    }
    let value = T::read(&node, &mut cx);
    match (value, cx.problems.pop()) {
        (Some(value), None) => Ok(value),
        (None, Some(problem)) => Err(problem.help.unwrap_or(problem.message)),
        _ => panic!("`{text}`: a value or a problem"),
    }
}

#[test]
fn valid_durations() {
    for (text, nanoseconds) in [
        ("0s", 0),
        ("1ns", 1),
        ("250us", 250_000),
        ("5ms", 5_000_000),
        ("1.5s", 1_500_000_000),
        ("2m", 120_000_000_000),
        ("1h", 3_600_000_000_000),
        ("0.3us", 300),
        ("0.1ns", 0),
        ("0.5ns", 1),
        ("33.333333333333336ms", 33_333_333),
        ("876000h", 100 * 365 * 86_400 * 1_000_000_000),
        ("007ms", 7_000_000),
        ("2m30s", 150_000_000_000),
        ("1h30m", 5_400_000_000_000),
        ("1h0m2.5s", 3_602_500_000_000),
        ("1s250ms", 1_250_000_000),
    ] {
        let expected = Duration::from_nanos(nanoseconds);
        assert_eq!(read::<Duration>(text, true), Ok(expected), "{text}");
        assert_eq!(read::<Duration>(text, false), Ok(expected), "\"{text}\"");
    }
}

#[test]
fn invalid_durations() {
    for (text, help) in [
        ("5", "write `5ms` or `5s`"),
        ("1.5", "write `1.5ms` or `1.5s`"),
        ("0", "write `0ms` or `0s`"),
        ("-5ms", "a duration cannot be negative"),
        ("5 ms", "write `5ms`: "),
        ("5sec", "write `5s`: "),
        ("5µs", "write `5us`: "),
        ("5min", "write `5m`: "),
        ("5w", UNIT_LIST),
        ("5 MS", "write `5ms`: "),
        ("5 Sec", "write `5s`: "),
        ("1,5s", "use a decimal point"),
        ("1e3ms", UNIT_LIST),
        (".5s", "write it like"),
        ("5.s", "write it like"),
        ("1.2.3s", "write it like"),
        ("+5s", "write it like"),
        ("1_000ms", UNIT_LIST),
        ("s", "write it like"),
        ("soon", "write it like"),
        ("", "write it like"),
        ("inf", "write it like"),
        ("876001h", "the longest duration"),
        ("99999999999999999999999h", "the longest duration"),
        ("875999h61m", "the longest duration"),
        ("30s2m", "write the longer unit first"),
        ("1m1m", "write the longer unit first"),
        ("1.5h30m", "only the last number"),
        ("2m30", "write `30ms` or `30s`"),
        ("2m 30s", "write `2m30s`: "),
    ] {
        let advice = read::<Duration>(text, true).expect_err(text);
        assert!(advice.starts_with(help), "`{text}`: {advice}");
    }
}

/// Editors and the reader agree.
#[test]
fn the_pattern_of_durations_matches_the_reader() {
    let pattern = regex_lite::Regex::new(&duration_pattern()).expect("a pattern");
    for text in [
        "5ms",
        "1.5s",
        "2m30s",
        "1h30m",
        "1h2m3s4ms5us6.5ns",
        "0s",
        "30s2m",
        "1m1m",
        "1.5h30m",
        "2m30",
        "5",
        "5 ms",
        "5w",
        "ms",
        "",
        "1h5",
        "-5s",
    ] {
        assert_eq!(
            pattern.is_match(text),
            parse_duration(text).is_ok(),
            "{text}"
        );
    }
}

#[test]
fn rates_are_read() {
    for (text, per_second) in [
        ("200/s", 200.0),
        ("30/min", 0.5),
        ("5/h", 5.0 / 3600.0),
        ("0/s", 0.0),
        ("0.25/s", 0.25),
        ("1000000000/s", 1e9),
    ] {
        assert_eq!(read::<Rate>(text, true), Ok(Rate(per_second)), "{text}");
    }
    for (text, help) in [
        ("200", "write `200/s`, `200/min` or `200/h`"),
        ("-1/s", "a rate cannot be negative"),
        ("5/m", "write `5/min`"),
        ("5/sec", "write `5/s`"),
        ("5rps", "write `5/s`"),
        ("5/ms", "a rate is a number and"),
        ("5 /s", "write `5/s`: "),
        ("5 RPS", "write `5/s`: "),
        ("0,5/s", "use a decimal point"),
        ("/s", "a rate is a number and"),
        ("1000000001/s", "the highest rate"),
    ] {
        let advice = read::<Rate>(text, true).expect_err(text);
        assert!(advice.starts_with(help), "`{text}`: {advice}");
    }
    assert!(read::<PositiveRate>("0/s", true).is_err());
}

#[test]
fn ratios_are_read() {
    for (text, ratio) in [
        ("0.2", 0.2),
        ("20%", 0.2),
        ("0", 0.0),
        ("1", 1.0),
        ("100%", 1.0),
        ("99.9%", 0.999),
        ("0.01%", 0.0001),
        ("1e-3", 0.001),
    ] {
        assert_eq!(read::<Ratio>(text, true), Ok(Ratio(ratio)), "{text}");
    }
    assert_eq!(read::<Ratio>("20%", false), Ok(Ratio(0.2)), "in quotes");
    for (text, help) in [
        ("99.9", "write `99.9%`: "),
        ("1.01", "write `1.01%`: "),
        ("99.9 %", "write `99.9%`: "),
        ("99,9%", "use a decimal point"),
        ("101", "a ratio is 0 to 1"),
        ("-0.1", "a ratio is 0 to 1"),
        ("101%", "a ratio is 0 to 1"),
        ("-1%", "a ratio is 0 to 1"),
        ("%", "a ratio is 0 to 1"),
        ("nan", "a ratio is 0 to 1"),
        ("inf", "a ratio is 0 to 1"),
        ("half", "a ratio is 0 to 1"),
    ] {
        let advice = read::<Ratio>(text, true).expect_err(text);
        assert!(advice.starts_with(help), "`{text}`: {advice}");
    }
    assert!(read::<Ratio>("0.2", false).is_err(), "a quoted number");
    assert!(read::<PositiveRatio>("0%", true).is_err());
}

#[test]
fn counts_are_read() {
    type Few = Count<1, 9>;
    assert_eq!(read::<Few>("1", true), Ok(Count(1)));
    assert_eq!(read::<Few>("9", true), Ok(Count(9)));
    for text in [
        "0",
        "10",
        "-3",
        "2.5",
        "2.0",
        "1e0",
        "+3",
        "3x",
        "",
        "99999999999999999999",
    ] {
        assert!(read::<Few>(text, true).is_err(), "{text}");
    }
    assert_eq!(
        read::<Few>("3", false),
        Err("write it without quotes".to_owned())
    );
    assert_eq!(read::<u64>("18446744073709551615", true), Ok(u64::MAX));
}

#[test]
fn numbers_are_read() {
    assert_eq!(
        read::<PositiveNumber>("1e3", true),
        Ok(PositiveNumber(1000.0))
    );
    assert_eq!(read::<PositiveNumber>(".5", true), Ok(PositiveNumber(0.5)));
    assert_eq!(read::<Number>("0", true), Ok(Number(0.0)));
    assert_eq!(read::<Number<1>>("1", true), Ok(Number(1.0)));
    for text in [
        "0", "-1", "nan", ".inf", "inf", "1e999", "infinity", "5ms", "1_0", "",
    ] {
        assert!(read::<PositiveNumber>(text, true).is_err(), "{text}");
    }
    assert!(read::<Number<1>>("0.99", true).is_err());
}
