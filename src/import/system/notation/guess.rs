//! Values that no file gives, as the model language writes them.

use std::fmt::Display;

/// A value with its range, and where an owner looks it up.
pub fn between(value: impl Display, low: impl Display, high: impl Display, see: &str) -> String {
    let (value, low, high) = (value.to_string(), low.to_string(), high.to_string());
    if low == high {
        return value;
    }
    format!("{{assumed: {value}, between: [{low}, {high}], see: \"{see}\"}}")
}

/// A value with its alternative.
pub fn or(value: &str, other: &str) -> String {
    format!("{{assumed: {value}, or: [{other}]}}")
}

/// A value that is a guess, with another one that it may have, and where an owner looks it up.
pub fn one_of(likely: impl Display, other: impl Display, see: &str) -> String {
    let (likely, other) = (likely.to_string(), other.to_string());
    if likely == other {
        return likely;
    }
    format!("{{assumed: {likely}, or: [{other}], see: {see:?}}}")
}

/// The lowest value of a number, or of a range that [`between`] has written.
pub fn lowest(text: &str) -> Option<f64> {
    let range = text
        .split_once("between: [")
        .map_or(text, |(_, range)| range);
    range.split(',').next()?.parse().ok()
}
