//! Decides which settings of a model's policies to try: from the baseline, one value after the other is changed.
//!
//! Policies have dozens of values, of which few matter. So a change is kept only if it clearly helps, and the answer
//! leaves all other values as they are.

use super::explore::{FIRST, tell_best};
use super::field::Field;
use super::space::Point;
use crate::with;
use measure::objectives::Judgement;
use record::error::StudyError;
use sorted::Order;
use std::cmp::Ordering;

/// A change must bring the SLOs this much nearer. As the shortfall is a logarithm, that is about a share of the miss.
const NOTICEABLE_SHORTFALL: f64 = 0.05;

/// Leaves the settings that it has moved to in `field.steps`.
pub(super) fn descend(field: &mut Field<'_>) -> Result<(), StudyError> {
    let (problem, baseline) = (field.problem, &field.problem.today);
    let ends = |knob: usize| {
        let last = problem.space.dimensions[knob].len - 1;
        [0, last].map(|at| with(baseline, knob, at))
    };
    field.measure(&Vec::from_iter((0..baseline.len()).flat_map(ends)), FIRST)?;
    field.steps = vec![baseline.clone()];
    for goal in 0..problem.goals.len() {
        // The values that change anything, the most promising first.
        let promise = |knob| {
            let mut ends = ends(knob).to_vec();
            ends.retain(|end| end != baseline && field.has_effect(end, baseline));
            Some((knob, best(field, goal, ends)?))
        };
        let mut knobs = Vec::from_iter((0..baseline.len()).filter_map(promise));
        knobs.order_by(|a, b| order(field, goal, &a.1, &b.1));
        let knobs = Vec::from_iter(knobs.into_iter().map(|(knob, _)| knob));
        let limit = field.found.len() + problem.plan.settings as usize / problem.goals.len();
        let reached = improve(field, goal, &knobs, limit)?;
        undo_needless(field, goal, reached)?;
    }
    Ok(())
}

/// Tries all values of each knob in turn, until none helps or `limit` settings were tried.
fn improve(
    field: &mut Field<'_>,
    goal: usize,
    knobs: &[usize],
    limit: usize,
) -> Result<Point, StudyError> {
    let (mut current, mut idle) = (field.problem.today.clone(), 0);
    // With two reasons for a step, the descent could go round in a circle.
    let mut visited = vec![current.clone()];
    for &knob in knobs.iter().cycle() {
        if idle == knobs.len() || field.found.len() >= limit {
            break;
        }
        let values = 0..field.problem.space.dimensions[knob].len;
        let mut others = Vec::from_iter(values.map(|at| with(&current, knob, at)));
        field.measure(&others, FIRST)?;
        others.retain(|other| {
            field.found.contains_key(other)
                && !visited.contains(other)
                && helps(field, goal, other, &current)
        });
        idle += 1;
        if let Some(next) = best(field, goal, others) {
            (current, idle) = (next, 1);
            visited.push(current.clone());
            field.steps.push(current.clone());
            tell_best(field);
        }
    }
    Ok(current)
}

/// A later change may have made an earlier one needless.
fn undo_needless(field: &mut Field<'_>, goal: usize, reached: Point) -> Result<(), StudyError> {
    let mut current = reached.clone();
    for (knob, &baseline) in field.problem.today.iter().enumerate() {
        let simpler = with(&current, knob, baseline);
        field.measure(std::slice::from_ref(&simpler), FIRST)?;
        if simpler != current
            && field.found.contains_key(&simpler)
            && !helps(field, goal, &reached, &simpler)
        {
            field.steps.retain(|step| step[knob] == baseline);
            field.steps.push(simpler.clone());
            current = simpler;
        }
    }
    Ok(())
}

fn best(field: &Field<'_>, goal: usize, points: Vec<Point>) -> Option<Point> {
    points.into_iter().min_by(|a, b| order(field, goal, a, b))
}

/// By how far the SLOs are missed, then by a goal, then by the requests that are not served in full.
fn order(field: &Field<'_>, goal: usize, a: &Point, b: &Point) -> Ordering {
    let key = |point: &Point| {
        (
            field.judgement(point).gap(),
            field.found[point].losses[goal],
            field.found[point].unserved,
        )
    };
    key(a).partial_cmp(&key(b)).unwrap_or(Ordering::Equal)
}

fn missed(judgement: &Judgement) -> usize {
    judgement.each.iter().filter(|slo| slo.margin < 0.0).count()
}

fn helps(field: &Field<'_>, goal: usize, new: &Point, old: &Point) -> bool {
    let [own, other] = [new, old].map(|point| field.judgement(point));
    match (own.holds(), other.holds()) {
        (true, true) => {
            field.gains(goal, new, old)
                || field.serves_more(new, old) && !field.gains(goal, old, new)
        }
        (false, false) => {
            // Coming nearer to one SLO is no reason to give up another.
            let baseline = field.judgement(&field.problem.today);
            own.gap() + NOTICEABLE_SHORTFALL < other.gap() && missed(own) <= missed(baseline)
        }
        (holds, _) => holds,
    }
}
