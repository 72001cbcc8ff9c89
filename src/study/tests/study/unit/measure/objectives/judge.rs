//! Tests of `measure::objectives::judge`.

use measure::metrics::Unit;
use measure::objectives::Objective;
use measure::objectives::judge::*;
use record::Verdict;

fn criterion(objective: &str, target: f64, unit: Unit) -> Criterion {
    let mut objective = Objective::share("users", objective, target);
    objective.unit = unit;
    Criterion {
        is_implied: false,
        ..Criterion::implied(objective, 0)
    }
}

#[test]
fn all_are_to_be_met_and_one_is_enough_to_miss() {
    use Verdict::{Met, Missed, Unclear};
    assert_eq!(Verdict::weakest([Met, Met]), Some(Met));
    assert_eq!(Verdict::weakest([Met, Unclear]), Some(Unclear));
    assert_eq!(Verdict::weakest([Unclear, Missed, Met]), Some(Missed));
    assert_eq!(Verdict::weakest([]), None);
}

/// An upper limit of a ratio, such as that of `degraded`, is missed above it.
#[test]
fn a_ratio_has_an_upper_limit_unless_it_is_an_availability() {
    let degraded = |target| criterion("degraded", target, Unit::Ratio);
    assert!(degraded(0.01).is_met(0.005) && !degraded(0.01).is_met(0.015));
    assert!(degraded(0.0).is_met(0.0) && !degraded(0.0).is_met(0.001));
    assert!(criterion("availability", 0.99, Unit::Ratio).is_met(0.995));
}

#[test]
fn margins_are_shares_of_what_the_target_leaves() {
    let availability = criterion("availability", 0.99, Unit::Ratio);
    assert!((availability.objective.margin(0.995) - 0.5).abs() < 1e-9);
    let latency = criterion("latency.p99", 50.0, Unit::Milliseconds);
    assert!((latency.objective.margin(40.0) - 0.2).abs() < 1e-9);
}
