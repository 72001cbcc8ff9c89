//! Tests of `values::quantities`.

use std::fmt::Debug;
use std::str::FromStr;
use stormglass_api::values::quantities::*;

/// The value with its private number.
fn read<T: FromStr<Err: Debug> + Debug>(text: &str) -> String {
    format!("{:?}", text.parse::<T>().unwrap())
}

#[test]
fn quantities_are_written_as_in_models() {
    assert_eq!(read::<Share>("2%"), "Share(0.02)");
    assert_eq!(read::<Share>("0.5"), "Share(0.5)");
    assert_eq!(read::<Rate>("150/s"), "Rate(150.0)");
    assert_eq!(read::<Rate>("30/min"), "Rate(0.5)");
    for (text, ms) in [
        ("1.5s", 1500),
        ("2m", 120_000),
        ("10 s", 10_000),
        (".5s", 500),
    ] {
        let expected = clock::Duration::from_millis(ms);
        assert_eq!(
            read::<PositiveDuration>(text),
            format!("PositiveDuration({expected:?})")
        );
    }
    for wrong in ["", "0", "-1", "101%", "x%", "NaN"] {
        assert!(wrong.parse::<Share>().is_err(), "{wrong}");
    }
    for wrong in ["", "150", "0/s", "x/s", "1/d", "inf/s"] {
        assert!(wrong.parse::<Rate>().is_err(), "{wrong}");
    }
    for wrong in ["", "10", "0s", "s", "1w"] {
        assert!(wrong.parse::<PositiveDuration>().is_err(), "{wrong}");
    }
}

#[test]
fn commas_separate_values_outside_of_brackets() {
    let read = |text: &str| text.parse::<Vary>().map(|vary| vary.values);
    assert_eq!(read("a.b=1, 2"), Ok(vec!["1".into(), "2".into()]));
    assert_eq!(
        read("a=[1, 2],{b: 3, c: 4}"),
        Ok(vec!["[1, 2]".into(), "{b: 3, c: 4}".into()])
    );
    for wrong in ["a", "=1", "a=", "a=1,,2"] {
        assert!(read(wrong).is_err(), "{wrong}");
    }
}
