//! The requested precision of a difference.

use measure::metrics::{Metric, Unit};
use model::{Dimension, parse_quantity};
use record::error::StudyError;
use std::fmt;
use std::str::FromStr;

/// A metric, and the desired half-width of the interval of its difference: `METRIC=HALF-WIDTH`.
#[derive(Clone, PartialEq, Debug)]
pub struct Precision {
    /// Such as `shoppers.availability`.
    pub metric: String,
    /// Half of the interval's width.
    pub width: Width,
}

/// Half of an interval's width.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Width {
    /// Percentage points for shares, otherwise a share of the first setting's mean: `0.1%`.
    Percent(f64),
    /// For a time: `5ms`.
    Milliseconds(f64),
    /// For a rate: `2/s`.
    PerSecond(f64),
    /// In the metric's own unit (times in milliseconds): `0.01`.
    Plain(f64),
}

impl Precision {
    /// # Errors
    ///
    /// If the width has another unit than the metric.
    pub(super) fn check(&self, metric: &Metric) -> Result<(), StudyError> {
        let fits = match self.width {
            Width::Percent(_) | Width::Plain(_) => true,
            Width::Milliseconds(_) => metric.unit == Unit::Milliseconds,
            Width::PerSecond(_) => metric.unit == Unit::PerSecond,
        };
        if fits {
            return Ok(());
        }
        Err(StudyError::Width {
            width: self.width.to_string(),
            metric: metric.name.clone(),
            allowed: match metric.unit {
                Unit::Ratio => "points, such as `0.1%`",
                Unit::Milliseconds => "a time, such as `5ms`, or a share of the mean, such as `2%`",
                Unit::PerSecond => "a rate, such as `2/s`, or a share of the mean, such as `2%`",
                Unit::Count => "a number, such as `0.1`, or a share of the mean, such as `2%`",
            },
        })
    }

    /// In the metric's unit.
    pub fn target(&self, unit: Unit, baseline: f64) -> f64 {
        match self.width {
            Width::Percent(share) if unit == Unit::Ratio => share / 100.0,
            Width::Percent(share) => share / 100.0 * baseline.abs(),
            Width::Milliseconds(value) | Width::PerSecond(value) | Width::Plain(value) => value,
        }
    }
}

impl FromStr for Precision {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // A metric's name may hold `=`; a width never does.
        let Some((metric, width)) = text.rsplit_once('=') else {
            return Err(format!("expected METRIC=HALF-WIDTH, found `{text}`"));
        };
        Ok(Self {
            metric: metric.trim().to_owned(),
            width: width.trim().parse()?,
        })
    }
}

impl FromStr for Width {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // Unlike in a model, `5 ms` and `.5ms` are allowed.
        let zero = if text.starts_with('.') { "0" } else { "" };
        let plain = format!("{zero}{}", text.replace(' ', ""));
        let percent = plain.strip_suffix('%');
        let quantity = parse_quantity(percent.unwrap_or(&plain)).filter(|(_, value)| *value > 0.0);
        let width = quantity.and_then(|(dimension, value)| match (dimension, percent) {
            (Dimension::Number, Some(number)) if !number.ends_with('%') => {
                Some(Self::Percent(value))
            }
            (Dimension::Number, None) => Some(Self::Plain(value)),
            (Dimension::Duration, None) => Some(Self::Milliseconds(value)),
            (Dimension::Rate, None) => Some(Self::PerSecond(value)),
            _ => None,
        });
        width.ok_or_else(|| {
            format!(
                "`{text}` is not a half-width above zero, such as `0.1%`, `5ms`, `2/s` or `0.01`"
            )
        })
    }
}

impl fmt::Display for Width {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Percent(value) => write!(f, "{value}%"),
            Self::Milliseconds(value) => write!(f, "{value}ms"),
            Self::PerSecond(value) => write!(f, "{value}/s"),
            Self::Plain(value) => write!(f, "{value}"),
        }
    }
}
