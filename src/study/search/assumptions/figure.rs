//! The figures that are followed over the assumptions, and the verdicts about them.

use super::Subject;
use measure::metrics::Unit;

/// A time or a rate matters if it changes by this share; a ratio by this share of its distance from 0 or 1.
const MATTERS: f64 = 0.1;
/// The smallest change of a ratio that matters.
const MIN_POINTS: f64 = 0.001;
/// The size of a change after which nothing is measured any more, such as the latency of requests that all fail.
const VANISHES: f64 = 5.0;

/// A figure that is followed.
pub(crate) struct Figure {
    pub(crate) subject: Subject,
    /// As the result reports it; `None`: as the search measures it.
    pub(crate) value: Option<f64>,
    /// The figure against which its changes are judged, if not itself: the baseline of a difference.
    pub(crate) reference: Option<f64>,
    /// The share by which it may differ by chance, if it has no replications to tell.
    pub(crate) noise: f64,
    /// Whether it gets a range; otherwise it only serves a verdict.
    pub(crate) is_shown: bool,
}

/// A verdict: a figure is within some bounds.
pub(crate) struct Claim {
    pub(crate) figure: usize,
    pub(crate) bounds: (f64, f64),
    /// What counts as the figure if nothing was measured; `None`: that turns nothing.
    pub(crate) unmeasured: Option<f64>,
    /// The verdict within the bounds, and outside of them.
    pub(crate) words: (String, String),
}

impl Figure {
    pub(crate) fn new(metric: &str, setting: Option<&str>, unit: Unit, value: Option<f64>) -> Self {
        Self {
            subject: Subject {
                metric: metric.to_owned(),
                setting: setting.map(str::to_owned),
                is_difference: false,
                unit,
            },
            value,
            reference: None,
            noise: 0.0,
            is_shown: true,
        }
    }

    /// The smallest change that matters, if the figure is `base`.
    pub(crate) fn tolerance(&self, base: f64) -> f64 {
        let reference = self.reference.unwrap_or(base).abs();
        match self.subject.unit {
            Unit::Ratio => (MATTERS * reference.min(1.0 - reference)).max(MIN_POINTS),
            _ => MATTERS * reference,
        }
    }

    /// The figure after a small change; a share stays a share. The margin of an SLO, which is not shown, may be negative.
    pub(super) fn shifted(&self, base: f64, change: f64) -> f64 {
        if self.subject.unit == Unit::Ratio && !self.subject.is_difference && self.is_shown {
            (base + change).clamp(0.0, 1.0)
        } else {
            base + change
        }
    }

    /// The size of a change, comparable among figures; `None` if it does not matter.
    pub(super) fn change(&self, base: Option<f64>, value: Option<f64>) -> Option<f64> {
        let (Some(base), Some(value)) = (base, value) else {
            return (base.is_some() != value.is_some()).then_some(VANISHES);
        };
        let change = (value - base).abs();
        let scale = self.reference.unwrap_or(base.min(value)).abs();
        (change > self.tolerance(base)).then(|| match self.subject.unit {
            Unit::Ratio => 10.0 * change,
            _ => libm::log1p(change / scale).min(VANISHES),
        })
    }
}

impl Claim {
    /// That a figure is at least a `limit`, or that it is not. The `words` are those for yes and no.
    pub(crate) fn at_least(figure: usize, limit: f64, holds: bool, words: [&str; 2]) -> Self {
        let [yes, no] = words.map(str::to_owned);
        let (bounds, words) = if holds {
            ((limit, f64::INFINITY), (yes, no))
        } else {
            ((f64::NEG_INFINITY, limit.next_down()), (no, yes))
        };
        Self {
            figure,
            bounds,
            unmeasured: Some(f64::MIN),
            words,
        }
    }

    pub(super) fn is_turned_by(&self, value: Option<f64>) -> bool {
        let (low, high) = self.bounds;
        (value.or(self.unmeasured)).is_some_and(|value| value < low || value > high)
    }
}
