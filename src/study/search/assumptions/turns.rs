//! The values that turn a verdict, and their thresholds.

use super::ends::{narrow, sides};
use super::tried::{Point, Tried, joined, least};
use super::{Claim, Dependence, Question, Threshold};
use itertools::Itertools;
use model::Alternatives;

/// So many values are named for a verdict.
const MAX_NAMED: usize = 3;

pub(super) fn dependences(question: &Question<'_>, tried: &mut Tried<'_>) -> Vec<Dependence> {
    let mut all = Vec::new();
    for claim in question.claims {
        let deciding = deciding(claim, tried);
        if deciding.is_empty() {
            continue;
        }
        let named = deciding.iter().take(MAX_NAMED);
        all.push(Dependence {
            subject: question.figures[claim.figure].subject.clone(),
            as_assumed: claim.words.0.clone(),
            otherwise: claim.words.1.clone(),
            depends_on: (named.map(|point| threshold(question, claim, point, tried))).collect(),
            more: deciding.len().saturating_sub(MAX_NAMED) as u32,
        });
    }
    all
}

/// The values that turn a verdict alone, the strongest first; otherwise one set of values that turn it together.
fn deciding(claim: &Claim, tried: &mut Tried<'_>) -> Vec<Point> {
    let turning = tried.points().filter(|point| tried.turns(point, claim));
    let mut turning: Vec<Point> = turning.cloned().collect();
    let base = tried.base(claim.figure).unwrap_or(0.0);
    let strength = |point: &Point| {
        let value = tried.value(point, claim.figure);
        value.map_or(f64::INFINITY, |value| (value - base).abs())
    };
    turning.sort_by(|a, b| (a.len().cmp(&b.len())).then(strength(b).total_cmp(&strength(a))));
    let alone = turning.iter().filter(|point| point.len() == 1);
    let alone = Vec::from_iter(alone.unique_by(|point| point[0].0).cloned());
    let turns = |tried: &Tried<'_>, part: &Point| tried.turns(part, claim);
    match turning.first() {
        Some(fewest) if alone.is_empty() => vec![least(fewest, tried, &turns)],
        _ => alone,
    }
}

/// Halves the way from the assumed value to the one that turns the verdict, for one value of a point.
fn threshold(
    question: &Question<'_>,
    claim: &Claim,
    point: &Point,
    tried: &mut Tried<'_>,
) -> Threshold {
    let is_range = |at: usize| matches!(question.assumptions[at].range, Alternatives::Between(..));
    let mut others = point.clone();
    let (at, turns_at) = others.remove(point.iter().position(|one| is_range(one.0)).unwrap_or(0));
    let assumption = &question.assumptions[at];

    let mut is_known = is_range(at) && tried.has_figures(&others) && !tried.turns(&others, claim);
    let [holds_at, turns_at] = narrow([assumption.assumed.clone(), turns_at], |value| {
        let point = joined(&others, &[(at, value.to_owned())]);
        if is_known && tried.try_one(&point) {
            return Some(tried.turns(&point, claim));
        }
        // There is no value between two whole numbers.
        is_known &= tried.is_invalid(&point);
        None
    });
    let sides = is_known.then(|| sides(holds_at, &turns_at));
    let (below, above) = sides.unwrap_or_default();
    Threshold {
        path: assumption.first_path().to_owned(),
        turns_at,
        below,
        above,
        with: question.written(&others),
        see: assumption.see.clone(),
    }
}
