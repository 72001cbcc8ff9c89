//! Finds the ends of assumptions that matter, and runs the corners at which they add up.
//!
//! If the work allows it, each end is tried alone, because one value can hide the effect of another. Otherwise they are
//! tried in groups, and those that matter are halved. What matters in neither way is tried all together: few workers are
//! harmless until they block.

use super::is_about_restart;
use super::tried::{Point, Tried, joined, least};
use model::{Alternatives, Assumption};
use sorted::{Order, Ordered, SortedSet};

/// The share of the work for the first groups, and the share that halving them leaves for corners and thresholds.
const FIRST: f64 = 0.45;
const KEPT: f64 = 0.4;
/// A larger set of values that only matter together is not reported as an effect of each.
const MAX_TOGETHER: usize = 4;
/// So many such sets are looked for in each corner.
const MAX_SETS: usize = 3;
/// The figures that get corners of their own: those that change most.
const MAX_FIGURES: usize = 12;

/// What the ends do.
pub(super) struct Screened {
    /// The smallest groups that were run.
    parts: Vec<Point>,
    /// Values that matter, alone or only together.
    pub(super) effects: Vec<Point>,
    /// The assumptions whose influence is known.
    pub(super) settled: SortedSet<usize>,
}

/// The low ends, the high ends, the first alternatives, the second ones, and so on.
fn families(assumptions: &[Assumption]) -> Vec<Point> {
    let mut families = vec![Point::new(); 3];
    for (at, one) in assumptions.iter().enumerate() {
        let (first, values) = match &one.range {
            Alternatives::Between(low, high) => (0, vec![low, high]),
            Alternatives::Or(others) => (2, others.iter().collect()),
        };
        families.resize(families.len().max(first + values.len()), Point::new());
        for (family, value) in families[first..].iter_mut().zip(values) {
            if *value != one.assumed {
                family.push((at, value.clone()));
            }
        }
    }
    families
}

/// All low ends, and all high ends, with each family of alternatives and without.
fn all_together(families: &[Point]) -> Vec<Point> {
    let (ends, alternatives) = families.split_at(2);
    let with = |end: &Point| Vec::from_iter(alternatives.iter().map(|one| joined(end, one)));
    ends.iter().flat_map(with).chain(ends.to_vec()).collect()
}

/// Corners in which every low end meets the high end of every other assumption: few cores are harmless until much of
/// the work needs one. Each bit of an assumption's number picks its end in two corners.
fn mixed(families: &[Point], assumptions: usize) -> Vec<Point> {
    let corner = |bit: u32, flip: usize| {
        let of = |side: usize| {
            let is_picked = |(at, _): &&(usize, String)| ((at >> bit) ^ flip) & 1 == side;
            Point::from_iter(families[side].iter().filter(is_picked).cloned())
        };
        joined(&of(0), &of(1))
    };
    let bits = 0..assumptions.next_power_of_two().ilog2();
    bits.flat_map(|bit| [corner(bit, 0), corner(bit, 1)])
        .collect()
}

pub(super) fn screen(tried: &mut Tried<'_>) -> Screened {
    let question = tried.question;
    let families = families(question.assumptions);
    // Every service has a start-up time, and few runs start an instance: one group at each end usually settles them all.
    let is_restart = |(at, _): &(usize, String)| is_about_restart(&question.assumptions[*at]);
    let (restarts, others): (Vec<Point>, Vec<Point>) = (families.iter())
        .map(|family| family.iter().cloned().partition::<Point, _>(is_restart))
        .unzip();
    let ends: usize = others.iter().map(Vec::len).sum();
    let room = tried.room() as f64;
    let size = ends.div_ceil(((FIRST * room) as usize).max(1)).max(1);
    // Neighbours belong to one service, and are the likeliest to hide each other: they go to different groups.
    let groups = others.iter().flat_map(|family| {
        let count = family.len().div_ceil(size);
        (0..count)
            .map(move |first| Point::from_iter(family[first..].iter().step_by(count).cloned()))
    });
    let mut parts: Vec<Point> = groups.collect();
    parts.extend(restarts.into_iter().filter(|group| !group.is_empty()));
    tried.run(&parts);
    while let Some(at) = next_to_halve(&parts, tried) {
        if tried.room() as f64 <= KEPT * room {
            tried.leave_out();
            break;
        }
        let mut first = parts.swap_remove(at);
        let halves = [first.split_off(first.len() / 2), first];
        tried.run(&halves);
        parts.extend(halves);
    }
    let is_open = |part: &&Point| !tried.has_figures(part) || part.len() > 1 && tried.matters(part);
    let open = parts.iter().filter(is_open).flatten();
    let open = SortedSet::from_iter(open.map(|one| one.0));
    let (matter, harmless): (Vec<Point>, Vec<Point>) =
        parts.iter().cloned().partition(|part| tried.matters(part));
    let mut effects: Vec<Point> = matter.into_iter().filter(|part| part.len() == 1).collect();
    let harmless: SortedSet<_> = harmless.into_iter().flatten().collect();
    let mixed = mixed(&families, question.assumptions.len());
    for mut corner in all_together(&families).into_iter().chain(mixed) {
        // A set that is known to matter would hide others, and be found again.
        for set in effects.iter().filter(|set| set.len() > 1) {
            if set.iter().all(|one| corner.contains(one)) {
                corner.retain(|one| !set.contains(one));
            }
        }
        corner.retain(|one| harmless.contains(one));
        for _ in 0..MAX_SETS {
            if !(tried.try_one(&corner) && tried.matters(&corner)) {
                break;
            }
            if tried.room() as f64 <= KEPT * room {
                tried.leave_out();
                parts.push(corner);
                break;
            }
            let set = least(&corner, tried, &|tried, part| tried.matters(part));
            corner.retain(|one| !set.contains(one));
            effects.extend((set.len() <= MAX_TOGETHER).then(|| set.clone()));
            parts.push(set);
        }
    }
    let settled = (0..question.assumptions.len()).filter(|at| !open.contains(at));
    Screened {
        parts,
        effects,
        settled: settled.collect(),
    }
}

/// The group that matters most; before all, one whose values exclude each other.
fn next_to_halve(parts: &[Point], tried: &Tried<'_>) -> Option<usize> {
    let weight = |part: &Point| {
        if tried.is_invalid(part) {
            return Some(f64::INFINITY);
        }
        let size = tried.largest_change(part).map_or(0.0, |(_, size)| size);
        tried.matters(part).then_some(size)
    };
    let groups = parts.iter().enumerate().filter(|(_, part)| part.len() > 1);
    let weights = groups.filter_map(|(at, part)| Some((at, weight(part)?)));
    weights.max_by(|a, b| a.1.total_cmp(&b.1)).map(|(at, _)| at)
}

/// Runs the corners at which verdicts come closest to turning, then those of the figures.
pub(super) fn corners(screened: &Screened, tried: &mut Tried<'_>) {
    let question = tried.question;
    let others = all_together(&families(question.assumptions));
    for claim in question.claims {
        let sides = [(claim.bounds.0, -1.0), (claim.bounds.1, 1.0)].into_iter();
        for (_, direction) in sides.filter(|(bound, _)| bound.is_finite()) {
            if !tried.points().any(|point| tried.turns(point, claim)) {
                push(claim.figure, direction, screened, &others, tried);
            }
        }
    }
    let widths = (question.figures.iter().enumerate()).filter(|(_, figure)| figure.is_shown);
    let widths = widths.filter_map(|(at, figure)| {
        let range = tried.range(at);
        let [down, up] = [range.low, range.high].map(|end| figure.change(range.value, end));
        (range.low != range.high).then(|| (at, down.unwrap_or(0.0) + up.unwrap_or(0.0)))
    });
    let widths = widths.ordered_by(|a, b| b.1.total_cmp(&a.1));
    // Half of what is left is kept for thresholds.
    let has_claims = !question.claims.is_empty();
    let kept = if has_claims { tried.room() / 2 } else { 0 };
    for (rank, (figure, _)) in widths.take(MAX_FIGURES).enumerate() {
        if tried.room() <= kept {
            return tried.leave_out();
        }
        for direction in [-1.0, 1.0] {
            let others = if rank == 0 { &others[..] } else { &[] };
            push(figure, direction, screened, others, tried);
        }
    }
}

/// Runs all values together that push a figure in one direction. Then adds each of `others` for the remaining
/// assumptions, which may only matter there.
fn push(
    figure: usize,
    direction: f64,
    screened: &Screened,
    others: &[Point],
    tried: &mut Tried<'_>,
) {
    let Some(base) = tried.base(figure) else {
        return;
    };
    let pushes = screened.parts.iter().filter_map(|part| {
        let by = direction * (tried.value(part, figure)? - base);
        (by > 0.0).then_some((by, part))
    });
    let mut pushes: Vec<(f64, &Point)> = pushes.collect();
    pushes.order_by(|a, b| b.0.total_cmp(&a.0));
    let corner = loop {
        let corner = (pushes.iter()).fold(Point::new(), |corner, (_, part)| joined(&corner, part));
        // If values exclude each other, the weaker ones go.
        if tried.try_one(&corner) || !tried.is_invalid(&corner) {
            break corner;
        }
        pushes.truncate(pushes.len() / 2);
    };
    let further = others.iter().map(|other| joined(&corner, other));
    tried.run(&Vec::from_iter(further));
}
