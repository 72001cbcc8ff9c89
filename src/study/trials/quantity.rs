//! Numbers with a unit, as searches compare and write them. `model::parse_quantity` is the one parser.

use clock::Duration;
use model::{Dimension, parse_quantity};
use record::keywords;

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
pub fn significant(value: f64, digits: usize) -> f64 {
    format!("{value:.0$e}", digits - 1).parse().unwrap_or(value)
}

/// A number as models write it, with so many significant digits.
pub fn written(dimension: Dimension, value: f64, digits: usize) -> String {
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
