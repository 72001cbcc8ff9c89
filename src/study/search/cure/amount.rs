//! Quantities of a model, and their multiples as round values.

use itertools::Itertools;
use model::{Dimension, parse_quantity};
use serde_json::Value;
use std::fmt;
use trials::quantity::{significant, written};

/// The leading digits of values that people choose.
const ROUND_DIGITS: [f64; 11] = [1.0, 1.2, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0, 8.0, 10.0];
/// Up to here, every whole number is round.
const MAX_SMALL_COUNT: f64 = 16.0;
/// From here on, times are rounded in minutes.
const MIN_MINUTES_MS: f64 = 150_000.0;
/// Beyond each of these factors, a count is raised no further than the number beside it.
const MAX_MODEST_COUNTS: [(f64, f64); 3] = [(1.0, 4096.0), (4.0, 512.0), (16.0, 64.0)];
/// Below a tenth of today's, a count and a time are lowered no further than these.
const MIN_MODEST_COUNT: f64 = 4.0;
const MIN_MODEST_MS: f64 = 200.0;

/// A quantity with its unit.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Amount {
    Count(f64),
    /// From 0 to 1.
    Share(f64),
    /// In the unit of [`parse_quantity`].
    Of(Dimension, f64),
}

impl Amount {
    pub(crate) fn time(milliseconds: f64) -> Self {
        Self::Of(Dimension::Duration, milliseconds)
    }

    /// `None` for anything but a single quantity.
    pub fn read(value: &Value) -> Option<Self> {
        match value {
            Value::Number(number) if number.is_u64() => number.as_f64().map(Self::Count),
            Value::Number(number) => Some(Self::Of(Dimension::Number, number.as_f64()?)),
            Value::String(text) => parse_quantity(text).map(|(dimension, value)| match dimension {
                Dimension::Number if text.ends_with('%') => Self::Share(value),
                _ => Self::Of(dimension, value),
            }),
            _ => None,
        }
    }

    pub(crate) fn value(self) -> f64 {
        let (Self::Count(value) | Self::Share(value) | Self::Of(_, value)) = self;
        value
    }

    pub(crate) fn is_time(self) -> bool {
        matches!(self, Self::Of(Dimension::Duration, _))
    }

    /// The ladder of values to try: round multiples that differ from it and from each other, and are not extreme.
    pub(crate) fn multiples(self, factors: &[f64]) -> Vec<Self> {
        let is_modest = |factor: f64, new: Self| match new {
            Self::Count(count) if factor < 0.1 => count >= MIN_MODEST_COUNT,
            Self::Count(count) => MAX_MODEST_COUNTS
                .iter()
                .all(|(beyond, most)| factor <= *beyond || count <= *most),
            _ if factor < 0.1 && new.is_time() => new.value() >= MIN_MODEST_MS,
            Self::Share(_) => factor >= 0.25,
            _ => true,
        };
        let amounts = factors.iter().map(|&factor| match self.times(factor) {
            Self::Count(count) if factor < 0.1 && self.times(0.1).value() > MIN_MODEST_COUNT => {
                (factor, Self::Count(count.max(MIN_MODEST_COUNT)))
            }
            new => (factor, new),
        });
        let moved = amounts.filter(|(factor, new)| {
            (new.value() - self.value()) * (factor - 1.0) > 0.0 && is_modest(*factor, *new)
        });
        moved.map(|(_, new)| new).dedup().collect()
    }

    /// The round value nearest to a multiple.
    pub fn times(self, factor: f64) -> Self {
        let value = self.value() * factor;
        let is_exact = factor > 1.0 && factor.fract() == 0.0;
        match self {
            Self::Count(_) if is_exact || value <= MAX_SMALL_COUNT => {
                Self::Count(value.round().max(1.0))
            }
            Self::Count(_) => Self::Count(round(value)),
            Self::Share(_) if value > 0.2 => Self::Share(((20.0 * value).round() / 20.0).min(1.0)),
            Self::Share(_) => Self::Share(round(value)),
            Self::Of(Dimension::Memory, _) => Self::Of(Dimension::Memory, value),
            _ if self.is_time() && value >= MIN_MINUTES_MS => {
                Self::time(60e3 * round(value / 60e3))
            }
            Self::Of(dimension, _) => Self::Of(dimension, round(value)),
        }
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Count(count) => write!(f, "{count}"),
            Self::Share(share) => write!(f, "{}%", significant(100.0 * share, 4)),
            Self::Of(dimension, value) => f.write_str(&written(dimension, value, 4)),
        }
    }
}

fn round(value: f64) -> f64 {
    let scale = libm::pow(10.0, libm::log10(value).floor());
    let distance = |digits: &f64| libm::log(digits * scale / value).abs();
    let nearest = ROUND_DIGITS
        .into_iter()
        .min_by(|a, b| distance(a).total_cmp(&distance(b)));
    significant(nearest.unwrap_or(1.0) * scale, 2)
}

/// A distribution or a backoff with all its times multiplied.
pub(super) fn with_times(value: &Value, factor: f64) -> Value {
    match value {
        Value::Array(items) => items.iter().map(|item| with_times(item, factor)).collect(),
        Value::Object(entries) => (entries.iter())
            .map(|(key, inner)| (key.clone(), with_times(inner, factor)))
            .collect(),
        _ => match Amount::read(value).filter(|amount| amount.is_time()) {
            Some(time) => written(Dimension::Duration, time.value() * factor, 2).into(),
            None => value.clone(),
        },
    }
}
