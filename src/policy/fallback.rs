//! Fallback: turns a failure into a degraded success. It has no state.

use crate::config::FallbackConfig;
use crate::outcome::Outcome;

#[derive(Clone, Copy, Debug)]
pub(crate) struct FallbackLayer(pub(crate) FallbackConfig);

impl FallbackLayer {
    #[inline]
    pub(crate) fn record(&self, outcome: Outcome, by_caller: bool) -> Outcome {
        if !outcome.is_success() && self.0.on.covers(outcome, by_caller) {
            Outcome::Degraded
        } else {
            outcome
        }
    }
}
