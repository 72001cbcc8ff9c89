//! What makes one setting better than another, and by how much it must differ.

use crate::measure::key::MetricKey;
use crate::record::ranking::{Criterion, Goal};
use crate::record::unit::{Better, Unit};

/// Users do not notice a difference below this share of a value.
pub(crate) const UNNOTICED: f64 = 0.03;
/// A user who names a goal cares about a smaller share of it, unless it is a time.
const NEGLIGIBLE_IN_A_GOAL: f64 = 0.002;
/// Just below half of the runs of one condition. Rarer collapses count by their shortfall.
const NEGLIGIBLE_COLLAPSES: f64 = 0.499;
/// Harm comes before the shortfall, so it must differ by a larger share.
const NEGLIGIBLE_IN_HARM: f64 = 0.1;
/// Users notice one point of their requests, so that is worth more hardware.
const NEGLIGIBLE_BEFORE_COST: f64 = 0.01;
/// Smaller differences in a share without an SLO are a few requests, which would hide the criteria after it.
const NEGLIGIBLE_SHARE: f64 = 0.001;
/// The same for the time to recover.
const NEGLIGIBLE_RECOVERY_MS: f64 = 1e3;

impl Criterion {
    pub(super) const BEFORE_GOALS: [Self; 4] =
        [Self::Slos, Self::Recovery, Self::Harm, Self::Shortfall];
    pub(super) const AFTER_GOALS: [Self; 7] = [
        Self::Served,
        Self::Cost,
        Self::Budget,
        Self::LostWork,
        Self::Degraded,
        Self::TimeToRecover,
        Self::TailLatency,
    ];

    /// Its name in results.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Slos => "slos",
            Self::Recovery => "recovery",
            Self::Harm => "harm",
            Self::Shortfall => "shortfall",
            Self::Goal(_) => "goal",
            Self::Served => "served",
            Self::Cost => "cost",
            Self::Budget => "budget",
            Self::LostWork => "lost_work",
            Self::Degraded => "degraded",
            Self::TimeToRecover => "time_to_recover",
            Self::TailLatency => "tail_latency",
        }
    }

    /// The unit of its values.
    pub fn unit(&self) -> Unit {
        match self {
            Self::Goal(goal) => goal.unit,
            Self::Slos | Self::Cost => Unit::Count,
            Self::TimeToRecover | Self::TailLatency => Unit::Milliseconds,
            _ => Unit::Ratio,
        }
    }

    /// Whether its terms are shares of cases that went wrong. A component without any case then adds nothing.
    pub(super) fn is_share(&self) -> bool {
        !matches!(self, Self::Goal(_)) && self.unit() == Unit::Ratio
    }

    /// The largest difference that decides nothing, given the smaller of two losses.
    pub(super) fn tolerance(&self, loss: f64) -> f64 {
        match self {
            Self::Recovery => NEGLIGIBLE_COLLAPSES,
            Self::Harm => (NEGLIGIBLE_IN_HARM * loss).max(NEGLIGIBLE_SHARE),
            Self::Goal(goal) if goal.unit != Unit::Milliseconds => NEGLIGIBLE_IN_A_GOAL * loss,
            Self::Served => NEGLIGIBLE_BEFORE_COST,
            Self::LostWork | Self::Degraded => (UNNOTICED * loss).max(NEGLIGIBLE_SHARE),
            Self::TimeToRecover => (UNNOTICED * loss).max(NEGLIGIBLE_RECOVERY_MS),
            _ => UNNOTICED * loss,
        }
    }
}

impl Goal {
    /// `None` if neither more nor less of the metric is better.
    pub(crate) fn of(key: MetricKey<'_>) -> Option<Self> {
        let row = key.row().filter(|row| row.better != Better::Neither)?;
        Some(Self {
            name: key.to_string(),
            maximize: row.better == Better::More,
            unit: row.unit,
        })
    }

    /// A value as something of which less is better. For an availability, that is what it lacks.
    pub(crate) fn loss(&self, value: f64) -> f64 {
        match (self.maximize, self.unit) {
            (false, _) => value,
            (true, Unit::Ratio) => 1.0 - value,
            (true, _) => -value,
        }
    }
}
