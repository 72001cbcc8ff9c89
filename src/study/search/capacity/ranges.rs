//! The capacity with other values than the assumed ones.
//!
//! It is estimated from the capacity that was found, by the means of a few replications. So a
//! value without influence costs two loads.

use super::question::CapacityQuestion;
use super::runner::FULL_RUNS;
use super::{Bounded, Capacity, Case, estimate};
use crate::assumptions::{
    Assumed, Claim, Figure, Measured, Point, Question, Ranges, Reading, WORK,
};
use crate::rounded;
use measure::metrics::Unit;
use record::assumptions::CAPACITY;

/// Two estimates that differ by less than this share may be the same capacity.
const NOISE: f64 = 0.075;
/// The search may simulate as many events as so many estimates of the assumed model, if that is more than `2 * WORK`.
const MIN_MODELS: u64 = 24;

impl CapacityQuestion<'_> {
    /// What a capacity owes to the assumptions of its model; `None` if it has none.
    ///
    /// The baseline and any derived SLOs stay those of the assumed values.
    pub fn ranges(&self, assumed: &Assumed<'_>, record: &Capacity) -> Option<Ranges> {
        let assumptions = Some(assumed.assumptions()).filter(|all| !all.is_empty())?;
        let estimates = |point: &Point, starts: &[f64]| {
            let (runners, mut events) = (self.cases(assumed.at(assumptions, point)?).ok()?, 0);
            let each = runners.iter().zip(starts).map(|(runner, start)| {
                estimate(*start, |load| {
                    let point = runner.glance(load)?;
                    events += point.outcome.variant.events();
                    Ok(point.outcome.judgement)
                })
            });
            Some((each.collect::<Result<Vec<_>, _>>().ok()?, events))
        };
        // Few replications see the capacity a little elsewhere; others are measured against that.
        let starts = Vec::from_iter(record.cases.iter().map(start));
        let (own, own_events) = estimates(&Point::new(), &starts)?;
        let measured = |found: &[Bounded], events| {
            let capacity = |case: usize| match record.cases[case].estimate {
                Some(exact) if own[case].value > 0.0 => {
                    rounded(exact * found[case].value / own[case].value)
                }
                _ => found[case].value,
            };
            let readings = (0..found.len()).map(|case| Reading {
                value: Some(capacity(case)),
                each: Vec::new(),
            });
            Measured {
                readings: readings.collect(),
                events,
            }
        };
        let figure = |case: &Case| {
            let loss = Some(&*case.without).filter(|loss| !loss.is_empty());
            let value = case.estimate.or(case.low);
            Figure {
                noise: NOISE,
                ..Figure::new(CAPACITY, loss, Unit::PerSecond, value)
            }
        };
        let claim = |(figure, case): (usize, &Case)| {
            let holds = case.estimate.or(case.low) >= Some(record.own_load);
            Claim::at_least(figure, record.own_load, holds, ["enough", "not enough"])
        };
        let question = Question {
            assumptions,
            figures: &Vec::from_iter(record.cases.iter().map(figure)),
            claims: &Vec::from_iter(record.cases.iter().enumerate().map(claim)),
            replications: FULL_RUNS,
            work: (2 * WORK).max(MIN_MODELS * own_events),
            as_assumed: Some(&measured(&own, own_events)),
            measure: &|point| {
                estimates(point, &starts).map(|(found, events)| measured(&found, events))
            },
        };
        Some(question.answer(self.bench.progress))
    }
}

/// The load at which an estimate begins.
fn start(case: &Case) -> f64 {
    let lowest = case.loads.first().map(|point| point.load);
    case.estimate.or(case.low).or(lowest).unwrap_or(1.0)
}
