//! The values that turn a verdict, and their thresholds.

use super::tried::{Point, Tried, joined, least};
use super::{Claim, Dependence, Threshold};
use itertools::Itertools;
use model::{Alternatives, Assumption, Dimension, parse_quantity};
use sorted::Order;
use trials::quantity::{number, significant, written};
use trials::threshold::{self, Scale, side};

/// So many values are named for a verdict.
const MAX_NAMED: usize = 3;

pub(super) fn dependences(tried: &mut Tried<'_>) -> Vec<Dependence> {
    let (question, mut all) = (tried.question, Vec::new());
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
            depends_on: named.map(|point| narrowed(claim, point, tried)).collect(),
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
    turning.order_by(|a, b| (a.len().cmp(&b.len())).then(strength(b).total_cmp(&strength(a))));
    let alone = turning.iter().filter(|point| point.len() == 1);
    let alone = Vec::from_iter(alone.unique_by(|point| point[0].0).cloned());
    let turns = |tried: &Tried<'_>, part: &Point| tried.turns(part, claim);
    match turning.first() {
        Some(fewest) if alone.is_empty() => vec![least(fewest, tried, &turns)],
        _ => alone,
    }
}

/// The threshold of one value of a point that turns a verdict, while its other values stay.
fn narrowed(claim: &Claim, point: &Point, tried: &mut Tried<'_>) -> Threshold {
    let (question, mut others) = (tried.question, point.clone());
    let is_range = |at: usize| matches!(question.assumptions[at].range, Alternatives::Between(..));
    let (at, end) = others.remove(point.iter().position(|one| is_range(one.0)).unwrap_or(0));
    let mut is_known = tried.has_figures(&others) && !tried.turns(&others, claim);
    let mut found = threshold(&question.assumptions[at], &end, |value| {
        let point = joined(&others, &[(at, value.to_owned())]);
        if is_known && tried.try_one(&point) {
            return Some(tried.turns(&point, claim));
        }
        // There is no value between two whole numbers.
        is_known &= tried.is_invalid(&point);
        None
    });
    if !is_known {
        (found.below, found.above) = (None, None);
    }
    found.with = question.written(&others);
    found
}

/// Narrows the way from an assumed value to an `end` at which an answer is another. An alternative has no such way. `turns`
/// gives `None` for a value that cannot be tried, such as 1.5 workers, which ends the search.
pub(crate) fn threshold(
    assumption: &Assumption,
    end: &str,
    mut turns: impl FnMut(&str) -> Option<bool>,
) -> Threshold {
    let (mut same, mut other) = (assumption.assumed.clone(), end.to_owned());
    let is_range = matches!(assumption.range, Alternatives::Between(..));
    let is_falling = number(end) < number(&same);
    let ends = parse_quantity(&same).zip(parse_quantity(end));
    if let Some(((dimension, from), (_, to))) = ends.filter(|_| is_range) {
        let is_whole = same.parse::<u64>().and(end.parse::<u64>()).is_ok();
        let is_percent =
            dimension == Dimension::Number && (same.ends_with('%') || end.ends_with('%'));
        let scale = Scale::Quantity { is_whole };
        let mut search = threshold::Threshold::between(scale, from.min(to), from.max(to));
        while let Some(value) = search.next() {
            let text = if is_percent {
                format!("{}%", significant(100.0 * value, 2))
            } else {
                written(dimension, value, 4)
            };
            let Some(has_turned) = turns(&text) else {
                break;
            };
            search.tell(value, Some(side(has_turned == is_falling)));
            *(if has_turned { &mut other } else { &mut same }) = text;
        }
    }
    Threshold {
        path: assumption.first_path().to_owned(),
        turns_at: other,
        below: (is_range && is_falling).then(|| same.clone()),
        above: (is_range && !is_falling).then_some(same),
        with: Vec::new(),
        see: assumption.see.clone(),
    }
}
