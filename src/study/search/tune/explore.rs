//! Decides which settings to try: first some that are spread over the space, then those that promise most.
//!
//! A setting promises its expected improvement, times the probability that it meets the objectives (Gardner et al.,
//! "Bayesian optimization with inequality constraints", ICML 2014). Goals count by their ranks, so that no scale matters.

use super::bench::Bench;
use super::guess::Guesser;
use super::problem::MAX_DRAWS;
use super::space::{Point, Space};
use crate::StudyError;
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use std::collections::BTreeSet;

/// The replications of a setting at first.
pub(super) const FIRST: u32 = 2;
/// At least so many settings are tried between two guesses, and more where the guesses would be too many.
const MIN_BATCH: usize = 2;
const MAX_GUESSES: usize = 40;
/// A guess is made for so many changes of the leading settings.
const CHANGES: usize = 200;
const LEADERS: usize = 8;
/// Only so many settings, the best, are guessed from: the work grows with the square of their number.
const MAX_KNOWN: usize = 80;
/// Two goals are weighted anew for each guess: by the multiples of the golden ratio, which are spread evenly.
const GOLDEN: f64 = 0.618_033_988_749_895;

/// Tries as many settings as the plan says, or all that it finds.
pub(super) fn explore(bench: &mut Bench<'_>) -> Result<(), StudyError> {
    let problem = bench.problem;
    let budget = problem.plan.settings as usize;
    let first = problem.plan.settings.div_ceil(3);
    let mut spread = problem
        .space
        .spread(first, budget, problem.seed)
        .take(MAX_DRAWS + budget);
    let is_small = problem
        .space
        .size()
        .is_some_and(|size| size <= budget as u64);
    let mut random = Xoshiro256PlusPlus::seed_from_u64(problem.seed);
    for round in 0u32.. {
        let tried = bench.ranked().len();
        let weight = (f64::from(round) * GOLDEN).fract();
        let is_guessed = !is_small && tried >= first as usize;
        let promising = is_guessed.then(|| promising(bench, weight, &mut random));
        let mut candidates = promising.into_iter().flatten().chain(&mut spread);
        let size = MIN_BATCH.max(budget / MAX_GUESSES).min(budget - tried);
        let mut batch = Vec::new();
        while batch.len() < size && !problem.is_exhausted() {
            let Some(point) = candidates.next() else {
                break;
            };
            if !bench.found.contains_key(&point)
                && !batch.contains(&point)
                && bench.admits(&point)?
            {
                batch.push(point);
            }
        }
        if batch.is_empty() {
            break;
        }
        bench.measure(&batch, FIRST)?;
    }
    Ok(())
}

/// Settings near the leading ones that were not tried, the most promising first.
fn promising(bench: &Bench<'_>, weight: f64, random: &mut Xoshiro256PlusPlus) -> Vec<Point> {
    let space = &bench.problem.space;
    let points = bench.ranked();
    let sorted = Vec::from_iter((0..bench.problem.goals.len()).map(|goal| {
        let mut losses = Vec::from_iter(points.iter().map(|it| bench.found[it].losses[goal]));
        losses.sort_by(f64::total_cmp);
        losses
    }));
    let rank = |point: &Point, goal: usize| {
        let own = bench.found[point].losses[goal];
        sorted[goal].partition_point(|other| *other < own) as f64
    };
    // The larger of two weighted ranks finds every part of a front (Knowles, "ParEGO", 2006).
    let score = |point: &Point| {
        if sorted.len() == 1 {
            return rank(point, 0);
        }
        let (a, b) = (weight * rank(point, 0), (1.0 - weight) * rank(point, 1));
        a.max(b) + 0.05 * (a + b)
    };
    let mut known = Vec::from_iter(points.iter().map(|it| (it, bench.margins(it), score(it))));
    known.sort_by(|a, b| {
        a.1.shortfall
            .total_cmp(&b.1.shortfall)
            .then(a.2.total_cmp(&b.2))
    });
    known.truncate(MAX_KNOWN);

    let is_any_met = known[0].1.holds();
    // The logarithm of the share that is used of what the closest objective allows. Once a setting meets the objectives,
    // it only matters where that is near 1.
    let most = if is_any_met { 4.0 } else { f64::INFINITY };
    let used = Vec::from_iter(
        known
            .iter()
            .map(|it| libm::log((1.0 - it.1.least).clamp(0.25, most))),
    );
    let scores = Vec::from_iter(known.iter().map(|it| it.2));
    let guesser = Guesser::new(known.len(), |a, b| space.covariance(known[a].0, known[b].0));
    let (of_used, of_score) = (guesser.figure(&used), guesser.figure(&scores));
    let promise = |point: &Point| {
        let untried = guesser.untried(known.iter().map(|it| space.covariance(it.0, point)));
        if is_any_met {
            of_score.at(&untried).gain(scores[0]) * of_used.at(&untried).below(0.0)
        } else {
            of_used.at(&untried).gain(used[0])
        }
    };

    let mut draw = |count: usize| (random.next_u64() % count as u64) as usize;
    let near = BTreeSet::from_iter((0..CHANGES).map(|_| {
        let among = 1 + draw(LEADERS.min(known.len()));
        changed(space, known[draw(among)].0, &mut draw)
    }));
    let new = near.into_iter().filter(|it| !bench.found.contains_key(it));
    let mut new = Vec::from_iter(new.map(|point| (promise(&point), point)));
    new.sort_by(|a, b| b.0.total_cmp(&a.0));
    new.into_iter().map(|(_, point)| point).collect()
}

/// A point with up to three other values. Small steps are more likely than large ones.
fn changed(space: &Space<'_>, point: &Point, draw: &mut dyn FnMut(usize) -> usize) -> Point {
    let mut point = point.clone();
    for _ in 0..=draw(3) {
        let of = draw(point.len());
        let (at, dimension) = (point[of], space.dimensions[of]);
        let reach = 1 << draw(dimension.len.ilog2() as usize + 1);
        let step = 1 + draw(reach);
        point[of] = if !dimension.is_ordered {
            draw(dimension.len)
        } else if draw(2) == 0 {
            at.saturating_sub(step)
        } else {
            (at + step).min(dimension.len - 1)
        };
    }
    point
}
