//! Decides which settings to try: first some that are spread over the space, then those that promise most.
//!
//! A setting promises its expected improvement, times the probability that it meets the objectives (Gardner et al.,
//! "Bayesian optimization with inequality constraints", ICML 2014). Goals count by their ranks, so that no scale matters.

use super::field::Field;
use super::guess::{Guess, Guesser};
use super::problem::MAX_DRAWS;
use super::space::{Point, Space};
use measure::objectives::Judgement;
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use record::error::StudyError;
use sorted::{Order, SortedSet};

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

/// Tries as many settings as the plan says, or all that it finds.
pub(super) fn explore(field: &mut Field<'_>) -> Result<(), StudyError> {
    let problem = field.problem;
    if problem.policies.is_some() {
        return super::descend::descend(field);
    }
    let (space, budget) = (&problem.space, problem.plan.settings as usize);
    let first = problem.plan.settings.div_ceil(3);
    let spread = space.spread(first, budget, problem.seed);
    let mut spread = spread.take(MAX_DRAWS + budget);
    let is_small = space.size().is_some_and(|size| size <= budget as u64);
    let mut random = Xoshiro256PlusPlus::seed_from_u64(problem.seed);
    loop {
        let tried = field.ranked().len();
        let is_guessed = !is_small && tried >= first as usize;
        let promising = is_guessed.then(|| promising(field, &mut random));
        let mut candidates = promising.into_iter().flatten().chain(&mut spread);
        let size = MIN_BATCH.max(budget / MAX_GUESSES).min(budget - tried);
        let mut batch = Vec::new();
        while batch.len() < size
            && !problem.is_exhausted()
            && let Some(point) = candidates.next()
        {
            let is_new = !field.found.contains_key(&point) && !batch.contains(&point);
            if is_new && field.admits(&point)? {
                batch.push(point);
            }
        }
        if batch.is_empty() {
            return Ok(());
        }
        field.measure(&batch, FIRST)?;
        tell_best(field);
    }
}

/// Shows the best setting so far, if it meets the SLOs.
pub(super) fn tell_best(field: &Field<'_>) {
    let (problem, ranked) = (field.problem, field.ranked());
    if let Some(best) = ranked.first().filter(|best| field.judgement(best).holds()) {
        let mut sets = problem.stated(best);
        sets.retain(|set| problem.policies.is_none() || !problem.is_today(set));
        let sets = Vec::from_iter(sets.iter().map(ToString::to_string));
        if !sets.is_empty() {
            let text = format!("perhaps {}", sets.join(", "));
            problem.bench.progress.tell("best setting", text);
        }
    }
}

/// Settings near the leading ones that were not tried, the most promising first.
fn promising(field: &Field<'_>, random: &mut Xoshiro256PlusPlus) -> Vec<Point> {
    let (space, mut known) = (&field.problem.space, field.ranked());
    let sorted = Vec::from_iter((0..field.problem.goals.len()).map(|goal| {
        let mut losses = Vec::from_iter(known.iter().map(|it| field.found[it].losses[goal]));
        losses.order_by(f64::total_cmp);
        losses
    }));
    let ranks = |point: &Point| {
        let all = sorted.iter().zip(&field.found[point].losses);
        Vec::from_iter(all.map(|(all, own)| all.partition_point(|other| other < own) as f64))
    };
    let front = field.unbeaten(&field.select(Judgement::holds));
    let (to_beat, worst) = (Vec::from_iter(front.iter().map(ranks)), known.len() as f64);
    known.order_by_key(|point| !front.contains(point));
    known.truncate(MAX_KNOWN);

    let kernel = space.kernel();
    let guesser = Guesser::new(known.len(), |a, b| kernel.covariance(&known[a], &known[b]));
    let figure = |of: &dyn Fn(&Point) -> f64| guesser.figure(&Vec::from_iter(known.iter().map(of)));
    let of_goals = Vec::from_iter((0..sorted.len()).map(|goal| figure(&|it| ranks(it)[goal])));
    // The logarithm of the share that is used of what the closest objective allows. Once a setting meets the objectives,
    // it only matters where that is near 1.
    let most = if front.is_empty() { f64::INFINITY } else { 4.0 };
    let used = |point: &Point| libm::log((1.0 - field.judgement(point).margin()).clamp(0.25, most));
    let (of_used, nearest) = (figure(&used), used(&known[0]));
    let promise = |point: &Point| {
        let untried = guesser.untried(known.iter().map(|it| kernel.covariance(it, point)));
        if front.is_empty() {
            return of_used.at(&untried).gain(nearest);
        }
        let goals = Vec::from_iter(of_goals.iter().map(|it| it.at(&untried)));
        improvement(&goals, &to_beat, worst) * of_used.at(&untried).below(0.0)
    };

    let mut draw = |count: usize| (random.next_u64() % count as u64) as usize;
    let near = SortedSet::from_iter((0..CHANGES).map(|_| {
        let among = front.len().max(1 + draw(LEADERS)).min(known.len());
        changed(space, &known[draw(among)], &mut draw)
    }));
    let new = near.into_iter().filter(|it| !field.found.contains_key(it));
    let mut new = Vec::from_iter(new.map(|point| (promise(&point), point)));
    new.order_by(|a, b| b.0.total_cmp(&a.0));
    new.into_iter().map(|(_, point)| point).collect()
}

/// The expected improvement. With two goals, it is the area that is added to what the front beats, step by step.
fn improvement(goals: &[Guess], front: &[Vec<f64>], worst: f64) -> f64 {
    let [across, up] = goals else {
        return goals[0].gain(front[0][0]);
    };
    let (mut area, mut width, mut height) = (0.0, 0.0, worst);
    for step in front.iter().chain([&vec![worst; 2]]) {
        let next = across.gain(step[0]);
        area += (next - width) * up.gain(height);
        (width, height) = (next, step[1]);
    }
    area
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
