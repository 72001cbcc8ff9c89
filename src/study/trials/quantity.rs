//! Numbers with a unit, as searches compare and write them. `model::parse_quantity` is the one parser.

use crate::record::keywords::keywords;
use clock::Duration;
use model::{Dimension, parse_quantity};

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
        match (self, parse_quantity(value)?) {
            (Self::Integer | Self::Number, _) if value.ends_with('%') => None,
            (Self::Integer | Self::Number | Self::Ratio, (Dimension::Number, number))
            | (Self::Number, (Dimension::Factor, number))
            | (Self::Ms, (Dimension::Duration, number))
            | (Self::PerS, (Dimension::Rate, number)) => Some(number),
            _ => None,
        }
    }
}

/// The number that a value stands for: in milliseconds, per second, as a share, or unchanged, so that equal
/// types can be compared; `None` for text.
pub fn number(text: &str) -> Option<f64> {
    parse_quantity(text.trim()).map(|(_, number)| number)
}

/// Rounds to so many significant digits, so that a value can be written down and used again.
pub(crate) fn significant(value: f64, digits: usize) -> f64 {
    format!("{value:.0$e}", digits - 1).parse().unwrap_or(value)
}

/// A number as models write it, with so many significant digits.
pub(crate) fn written(dimension: Dimension, value: f64, digits: usize) -> String {
    let rounded = |value| significant(value, digits);
    match dimension {
        Dimension::Number => rounded(value).to_string(),
        Dimension::Duration => Duration::from_nanos_f64(rounded(value * 1e6)).to_string(),
        Dimension::Rate => format!("{}/s", rounded(value)),
        Dimension::Factor => format!("{}x", rounded(value)),
        Dimension::Memory if value < 1_048_576.0 => format!("{}KiB", rounded(value / 1024.0)),
        Dimension::Memory => format!("{}MiB", rounded(value / 1_048_576.0)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
