//! How a value is written, according to its unit. Text and the page's scripts use the same rules.

use crate::units::interval::interval;
use crate::units::{
    NOTHING, availability, clock, figure, milliseconds, percent, rate, seconds, three_digits,
    trimmed,
};
use serde::Serialize;
use study::Unit;
use study::record::Estimate;

/// The kind of a value, which decides how it is written; `figures.js` knows the same names.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub enum ValueFormat {
    /// Milliseconds.
    #[serde(rename = "ms")]
    Milliseconds,
    /// Seconds.
    #[serde(rename = "s")]
    Seconds,
    /// A moment of the run, in seconds.
    #[serde(rename = "clock")]
    Clock,
    /// Per second.
    #[serde(rename = "rate")]
    Rate,
    /// 0 to 1.
    #[serde(rename = "share")]
    Share,
    /// A number of things.
    #[serde(rename = "count")]
    Count,
    /// 1 ÷ (1 − q) of the quantile q: on a log scale, each further nine takes the same space.
    #[serde(rename = "quantile")]
    Quantile,
}

impl ValueFormat {
    /// The value and its unit; a dash if there is no value.
    pub fn text(self, value: f64) -> String {
        if !value.is_finite() {
            return NOTHING.into();
        }
        match self {
            Self::Milliseconds => milliseconds(value),
            Self::Seconds if value == 0.0 => "0 s".into(),
            Self::Seconds => seconds(value),
            Self::Clock => clock(value),
            Self::Rate => rate(value),
            Self::Share if value > 0.99 => availability(value),
            Self::Share => percent(value),
            Self::Count => three_digits(value),
            Self::Quantile => format!("p{}", trimmed(100.0 - 100.0 / value, 6)),
        }
    }

    /// The value beside an objective, with enough digits to see on which side of it the value is.
    pub fn beside(self, value: f64, objective: Option<f64>) -> String {
        match (self.unit(), objective) {
            (Some(unit), Some(_)) => figure(value, unit, objective),
            _ => self.text(value),
        }
    }

    /// The [`interval`] of such a value.
    pub fn interval(self, of: Estimate, objective: Option<f64>) -> Option<String> {
        if self != Self::Seconds {
            return interval(of, self.unit()?, objective);
        }
        let [mean, low, high, objective] =
            [of.mean, of.low, of.high, objective].map(|seconds| Some(seconds? * 1e3));
        interval(Estimate { mean, low, high }, Unit::Milliseconds, objective)
    }

    fn unit(self) -> Option<Unit> {
        match self {
            Self::Milliseconds => Some(Unit::Milliseconds),
            Self::Rate => Some(Unit::PerSecond),
            Self::Share => Some(Unit::Ratio),
            Self::Count => Some(Unit::Count),
            Self::Seconds | Self::Clock | Self::Quantile => None,
        }
    }
}

impl From<Unit> for ValueFormat {
    fn from(unit: Unit) -> Self {
        match unit {
            Unit::Ratio => Self::Share,
            Unit::Milliseconds => Self::Milliseconds,
            Unit::PerSecond => Self::Rate,
            Unit::Count => Self::Count,
        }
    }
}
