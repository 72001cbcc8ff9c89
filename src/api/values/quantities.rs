//! Quantities, written as in models: `150/s`, `10s`, `90%`, and a path with several values.

use clock::Duration;
use model::{Dimension, LoadLevel, parse_quantity};
use std::str::FromStr;

/// A share above 0 and at most 1: `2%`, `0.02`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Share(pub(crate) f64);

/// Requests a second, above 0: `150/s`, `30/min`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rate(pub(crate) f64);

/// A duration above 0: `500ms`, `10s`, `2m`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PositiveDuration(pub(crate) Duration);

/// A load to try: a rate, or a factor such as `2x`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct StabilityLoad(pub(crate) LoadLevel);

/// A path of the model and several values for it: `policies.pay.retry.attempts=1,2,3`.
#[derive(Clone, PartialEq, Debug)]
pub struct Vary {
    pub(crate) path: String,
    #[doc(hidden)]
    pub values: Vec<String>,
}

impl FromStr for Share {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = parse_quantity(&plain(text)).filter(|(kind, _)| *kind == Dimension::Number);
        let share = number.map(|(_, share)| share);
        let share = share.filter(|share| *share > 0.0 && *share <= 1.0);
        share.map(Self).ok_or_else(|| {
            format!("`{text}` is not a share above 0 % and up to 100 %, such as `1%` or `0.01`")
        })
    }
}

impl FromStr for Rate {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let rate = model::parse_rate(&plain(text)).ok();
        let rate = rate.filter(|rate| *rate > 0.0).map(Self);
        rate.ok_or_else(|| format!("`{text}` is not a rate above 0, such as `150/s` or `30/min`"))
    }
}

impl FromStr for StabilityLoad {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let rate = text.parse().map(|Rate(rate)| LoadLevel::Rate(rate));
        rate.or_else(|_| text.parse()).map(Self)
    }
}

impl FromStr for PositiveDuration {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let length = model::parse_duration(&plain(text)).ok();
        length
            .filter(|length| !length.is_zero())
            .map(Self)
            .ok_or_else(|| format!("`{text}` is not a duration above 0, such as `500ms` or `10s`"))
    }
}

/// A quantity as models write it. Options also take `10 s`, `.5s` and `1e3/s`, which models refuse.
fn plain(text: &str) -> String {
    let text = text.replace(' ', "");
    let (number, unit) = text.split_at(text.find(['/', '%']).unwrap_or(0));
    match number.parse::<f64>() {
        Ok(number) => format!("{number}{unit}"),
        Err(_) if text.starts_with('.') => format!("0{text}"),
        Err(_) => text,
    }
}

impl FromStr for Vary {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = || format!("expected PATH=VALUE,VALUE,…, found `{text}`");
        let (path, values) = text.split_once('=').ok_or_else(expected)?;
        let values = split_outside_brackets(values, ',');
        let values: Vec<String> = values.map(|value| value.trim().to_owned()).collect();
        let path = path.trim();
        if path.is_empty() || values.iter().any(String::is_empty) {
            return Err(expected());
        }
        Ok(Self {
            path: path.to_owned(),
            values,
        })
    }
}

/// Splits a text at a separator, except within brackets and quotes.
pub(crate) fn split_outside_brackets(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut depth = 0usize;
    let mut quote = None;
    text.split(move |c: char| {
        match (quote, c) {
            (Some(open), _) if open == c => quote = None,
            (None, '"' | '\'') => quote = Some(c),
            (None, '[' | '{') => depth += 1,
            (None, ']' | '}') => depth = depth.saturating_sub(1),
            (None, c) if c == separator => return depth == 0,
            _ => {}
        }
        false
    })
}
