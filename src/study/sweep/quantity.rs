//! The types of an axis' values: numbers with a unit, booleans, or text. Constraints compare them, and typed
//! tables store them.

use crate::keywords::keywords;

keywords! {
    /// The type of all values of an axis. Times are converted to milliseconds and rates to per second, as in all
    /// results.
    ValueType {
        /// Whole numbers.
        Integer = "integer",
        /// Numbers.
        Number = "number",
        /// Shares, 0..=1; `20%` is 0.2.
        Ratio = "ratio",
        /// Times, in milliseconds.
        Ms = "ms",
        /// Rates, per second.
        PerS = "per_s",
        /// `true` or `false`.
        Boolean = "boolean",
        /// Any other text, unchanged.
        Text = "text",
    }
}

impl ValueType {
    /// The most specific type that fits all these values.
    pub fn of<'v>(values: impl Iterator<Item = &'v str> + Clone) -> Self {
        use ValueType::{Boolean, Integer, Ms, Number, PerS, Ratio};
        if values.clone().all(|v| matches!(v, "true" | "false")) {
            return Boolean;
        }
        if values.clone().all(|v| v.parse::<i64>().is_ok()) {
            return Integer;
        }
        [Number, Ratio, Ms, PerS]
            .into_iter()
            .find(|kind| values.clone().all(|value| kind.number(value).is_some()))
            .unwrap_or(Self::Text)
    }

    /// A value as a number of this type; `None` if it is not one.
    pub fn number(self, value: &str) -> Option<f64> {
        let (number, unit) = parts(value)?;
        match (self, unit) {
            (Self::Integer | Self::Number | Self::Ratio, "") => number.parse().ok(),
            (Self::Ratio, "%") => shifted(number, -2),
            (Self::Ms, "ns") => shifted(number, -6),
            (Self::Ms, "us") => shifted(number, -3),
            (Self::Ms, "ms") => number.parse().ok(),
            (Self::Ms, "s") => shifted(number, 3),
            (Self::Ms, "m") => shifted(number, 3).map(|n| n * 60.0),
            (Self::Ms, "h") => shifted(number, 3).map(|n| n * 3600.0),
            (Self::PerS, "/s") => number.parse().ok(),
            (Self::PerS, "/min") => number.parse::<f64>().ok().map(|n| n / 60.0),
            (Self::PerS, "/h") => number.parse::<f64>().ok().map(|n| n / 3600.0),
            _ => None,
        }
    }
}

/// The number that a value stands for: in milliseconds, per second, as a share, or unchanged, so that equal
/// types can be compared; `None` for text.
pub fn number(text: &str) -> Option<f64> {
    let text = text.trim();
    [ValueType::Ratio, ValueType::Ms, ValueType::PerS]
        .into_iter()
        .find_map(|kind| kind.number(text))
}

/// The digits and what follows them.
fn parts(text: &str) -> Option<(&str, &str)> {
    let end = text
        .find(|c: char| !(c.is_ascii_digit() || matches!(c, '.' | '-')))
        .unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    number.parse::<f64>().ok().map(|_| (number, unit))
}

/// Shifts a decimal number by powers of ten, rounding only once: `99.9` shifted by -2 is 0.999.
fn shifted(number: &str, by: i32) -> Option<f64> {
    format!("{number}e{by}").parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_converted_to_one_unit() {
        assert_eq!(number("1.5s"), Some(1500.0));
        assert_eq!(number("2m"), Some(120_000.0));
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
}
