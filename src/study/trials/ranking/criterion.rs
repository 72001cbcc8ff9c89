//! What makes one setting better than another, and by how much it must differ.

use measure::key::MetricKey;
use record::ranking::{Criterion, Goal};
use record::unit::{Better, Unit};

/// Users do not notice a difference below this share of a value.
pub const UNNOTICED: f64 = 0.03;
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

pub(super) const BEFORE_GOALS: [Criterion; 4] = [
    Criterion::Slos,
    Criterion::Recovery,
    Criterion::Harm,
    Criterion::Shortfall,
];
pub(super) const AFTER_GOALS: [Criterion; 7] = [
    Criterion::Served,
    Criterion::Cost,
    Criterion::Budget,
    Criterion::LostWork,
    Criterion::Degraded,
    Criterion::TimeToRecover,
    Criterion::TailLatency,
];

/// The largest difference that decides nothing, given the smaller of two losses.
pub(super) fn tolerance(criterion: &Criterion, loss: f64) -> f64 {
    match criterion {
        Criterion::Recovery => NEGLIGIBLE_COLLAPSES,
        Criterion::Harm => (NEGLIGIBLE_IN_HARM * loss).max(NEGLIGIBLE_SHARE),
        Criterion::Goal(goal) if goal.unit != Unit::Milliseconds => NEGLIGIBLE_IN_A_GOAL * loss,
        Criterion::Served => NEGLIGIBLE_BEFORE_COST,
        Criterion::LostWork | Criterion::Degraded => (UNNOTICED * loss).max(NEGLIGIBLE_SHARE),
        Criterion::TimeToRecover => (UNNOTICED * loss).max(NEGLIGIBLE_RECOVERY_MS),
        _ => UNNOTICED * loss,
    }
}

/// `None` if neither more nor less of the metric is better.
pub fn goal_of(key: MetricKey<'_>) -> Option<Goal> {
    let row = key.row().filter(|row| row.better != Better::Neither)?;
    Some(Goal {
        name: key.to_string(),
        maximize: row.better == Better::More,
        unit: row.unit,
    })
}
