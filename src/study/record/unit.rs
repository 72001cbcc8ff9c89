//! The unit of a figure, and the direction in which it should change.

use super::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

keywords! {
    /// The unit of a metric.
    Unit {
        /// A share, 0..=1.
        Ratio = "ratio",
        /// Milliseconds.
        Milliseconds = "ms",
        /// Per second.
        PerSecond = "per_s",
        /// A number, not always whole.
        Count = "count",
    }
}

impl Unit {
    /// The possible range of a metric in this unit, to which intervals are cut.
    pub const fn bounds(self) -> (f64, f64) {
        match self {
            Self::Ratio => (0.0, 1.0),
            _ => (0.0, f64::INFINITY),
        }
    }
}

/// The direction in which a figure should change.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Better {
    /// More is better.
    More,
    /// Less is better.
    Less,
    /// Neither.
    Neither,
}
