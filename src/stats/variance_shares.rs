//! The share of a metric's variance that each factor explains alone: `Var(E[Y | factor]) ÷ Var(Y)`.
//!
//! It fits a sum with one term for each factor, by backfitting (Hastie and Tibshirani 1990). On a grid, these terms are the main effects of the
//! analysis of variance. In a sample, their variances estimate Sobol's first-order indices (Li, Wang and Rabitz 2002). Intervals are the jackknife's.

use crate::interval::{Interval, Summary};
use crate::student::student_t_quantile;

/// The jackknife leaves out each of so many blocks of a sample. A power of 2 keeps the blocks of a Sobol sequence evenly spread.
const BLOCKS: usize = 16;
/// A sample has at least so many cells for each coefficient of the fit.
const CELLS_PER_COEFFICIENT: usize = 4;
/// The degrees of the polynomial that a numeric factor gets in a sample. A line alone would miss an optimum.
const DEGREES: std::ops::RangeInclusive<usize> = 2..=16;
/// The terms of a sample are nearly orthogonal, so backfitting converges within so many passes.
const PASSES: usize = 8;
/// A polynomial misses a part of a cliff. Steps of so many cells make up for that, …
const CELLS_PER_STEP: usize = 8;
/// … if they explain more than chance would, by so many standard deviations.
const EVIDENCE_FOR_STEPS: f64 = 4.0;
/// Steps miss a part of a cliff, too. An interval allows for this share of what they have found.
const UNRESOLVED: f64 = 0.5;
/// A smaller standard deviation, as a share of the mean, comes from rounding.
const ROUNDING: f64 = 1e-12;

/// What was varied, independently of all other factors.
#[derive(Clone, Debug)]
pub struct Factor {
    /// By cell: the number of its value. Each number below `levels` occurs.
    pub of_cell: Vec<usize>,
    /// The number of its values.
    pub levels: usize,
    /// Whether these are numbered in the order of a quantity.
    pub is_ordered: bool,
}

/// A share of the variance, from 0 to 1.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Share {
    /// Its estimate.
    pub value: f64,
    /// With 95 % confidence; `None` for a grid with a single run of each cell.
    pub interval: Option<Interval>,
}

impl Share {
    /// An estimate may be negative, as chance is taken off; a share is not.
    pub(crate) fn around(estimate: f64, half_width: Option<f64>) -> Self {
        let value = estimate.max(0.0);
        let interval = half_width.map(|half| Interval {
            low: (value - half).max(0.0),
            high: (value + half).min(1.0),
        });
        Self { value, interval }
    }
}

impl Factor {
    /// The number of cells that a sample of these factors needs.
    pub fn cells_needed(all: &[Self]) -> usize {
        let coefficients: usize = all.iter().map(|it| it.coefficients(*DEGREES.start())).sum();
        BLOCKS.max(CELLS_PER_COEFFICIENT * coefficients)
    }

    fn coefficients(&self, degree: usize) -> usize {
        if self.is_ordered {
            degree.min(self.levels - 1)
        } else {
            self.levels - 1
        }
    }
}

/// The share of each factor, and last that of interactions and noise; `None` if the metric does not vary.
///
/// `runs` has the value of each cell in each run. The cells of one run may share their random numbers. They are a full grid, unless
/// they are a sample of at least [`Factor::cells_needed`].
pub fn variance_shares(
    factors: &[Factor],
    runs: &[Vec<f64>],
    is_sample: bool,
) -> Option<Vec<Share>> {
    let cells = runs.first()?.len();
    let mut degree = usize::MAX;
    if is_sample {
        let wanted = (1.5 * libm::cbrt(cells as f64)) as usize;
        let fits = |degree: &usize| {
            let coefficients: usize = factors.iter().map(|it| it.coefficients(*degree)).sum();
            *degree <= wanted && CELLS_PER_COEFFICIENT * coefficients <= cells
        };
        degree = DEGREES.rev().find(fits)?;
    }
    let design = Design {
        factors,
        runs,
        is_sample,
        degree,
    };
    let all = design.shares(0..0, None)?;
    let blocks = if is_sample { BLOCKS } else { 0 };
    let without_block =
        |block: usize| design.shares(block * cells / BLOCKS..(block + 1) * cells / BLOCKS, None);
    let by_blocks = Vec::from_iter((0..blocks).map(without_block));
    let repeats = if runs.len() > 1 { runs.len() } else { 0 };
    let by_runs = Vec::from_iter((0..repeats).map(|run| design.shares(0..0, Some(run))));
    let share = |(at, value): (usize, &f64)| {
        let [of_blocks, of_runs] = [&by_blocks, &by_runs]
            .map(|all| jackknife(all.iter().map(|shares| Some(shares.as_ref()?.values[at]))));
        let half = libm::hypot(of_blocks, of_runs) + UNRESOLVED * all.cliffs[at];
        Share::around(*value, (blocks + repeats > 0).then_some(half))
    };
    Some(all.values.iter().enumerate().map(share).collect())
}

/// Half of the jackknife's interval, from the shares that each lack one part of the data.
pub(crate) fn jackknife(estimates: impl Iterator<Item = Option<f64>>) -> f64 {
    // If all variation is in one part, the share may be anything.
    let Some(spread) = estimates.collect::<Option<Summary>>() else {
        return 1.0;
    };
    let count = spread.count() as f64;
    spread.variance().map_or(0.0, |variance| {
        student_t_quantile(0.975, count - 1.0) * (count - 1.0) * libm::sqrt(variance / count)
    })
}

struct Design<'a> {
    factors: &'a [Factor],
    runs: &'a [Vec<f64>],
    is_sample: bool,
    degree: usize,
}

/// By factor, and last for the rest.
struct Shares {
    /// One is negative if its factor explains less than chance does on average. The jackknife needs to see that vary.
    values: Vec<f64>,
    /// The parts of these that [`Term::cliffs`] has moved.
    cliffs: Vec<f64>,
}

/// The fitted effect of one factor.
struct Term {
    /// By cell that is fitted.
    levels: Vec<usize>,
    /// By level: the number of these cells, and the effect.
    counts: Vec<f64>,
    effects: Vec<f64>,
    coefficients: usize,
}

impl Design<'_> {
    /// The shares without some cells, and without a run.
    fn shares(&self, no_cells: std::ops::Range<usize>, no_run: Option<usize>) -> Option<Shares> {
        let cells = Vec::from_iter((0..self.runs[0].len()).filter(|cell| !no_cells.contains(cell)));
        let runs = self
            .runs
            .iter()
            .enumerate()
            .filter(|(run, _)| Some(*run) != no_run);
        let runs = Vec::from_iter(runs.map(|(_, values)| values));
        let (count, repeats) = (cells.len() as f64, runs.len() as f64);
        let by_cell = Vec::from_iter(
            cells
                .iter()
                .map(|cell| runs.iter().map(|run| run[*cell]).collect::<Summary>()),
        );
        let by_run: Summary = runs
            .iter()
            .map(|run| cells.iter().map(|cell| run[*cell]).sum::<f64>() / count)
            .collect();
        let mean = by_run.mean()?;
        let noise = by_cell.iter().filter_map(Summary::variance).sum::<f64>() / count;
        let common_noise = by_run.variance().unwrap_or(0.0);

        let mut residuals =
            Vec::from_iter(by_cell.iter().filter_map(|cell| Some(cell.mean()? - mean)));
        let mut terms = Vec::from_iter(
            self.factors
                .iter()
                .map(|factor| Term::new(factor, &cells, self.degree)),
        );
        for _ in 0..if self.is_sample { PASSES } else { 1 } {
            terms.iter_mut().for_each(|term| term.refit(&mut residuals));
        }
        let unexplained = residuals.iter().map(|it| it * it).sum::<f64>() / count;
        // Each coefficient explains this much by chance. In a sample, interactions act like noise.
        let chance = if self.is_sample {
            let coefficients: usize = terms.iter().map(|term| term.coefficients).sum();
            unexplained / (count - 1.0 - coefficients as f64)
        } else {
            (noise - common_noise).max(0.0) / repeats / (count - 1.0)
        };
        let fitted: f64 = terms.iter().map(Term::variance).sum();
        let total = fitted + unexplained + (noise * (repeats - 1.0) + common_noise) / repeats;
        if total <= (ROUNDING * mean).powi(2) {
            return None;
        }
        let mut cliffs = Vec::from_iter(
            terms
                .iter()
                .map(|term| term.cliffs(&mut residuals, chance) / total),
        );
        let mut values = Vec::from_iter(terms.iter().zip(&cliffs).map(|(term, cliffs)| {
            (term.variance() - chance * term.coefficients as f64) / total + cliffs
        }));
        values.push(1.0 - values.iter().map(|share| share.max(0.0)).sum::<f64>());
        cliffs.push(cliffs.iter().sum());
        Some(Shares { values, cliffs })
    }
}

impl Term {
    fn new(factor: &Factor, cells: &[usize], degree: usize) -> Self {
        let levels = Vec::from_iter(cells.iter().map(|cell| factor.of_cell[*cell]));
        let mut counts = vec![0.0; factor.levels];
        levels.iter().for_each(|level| counts[*level] += 1.0);
        let present = counts.iter().filter(|count| **count > 0.0).count();
        Self {
            coefficients: factor.coefficients(degree).min(present - 1),
            effects: vec![0.0; factor.levels],
            levels,
            counts,
        }
    }

    /// Takes from the residuals what it can explain.
    fn refit(&mut self, residuals: &mut [f64]) {
        let mut means = vec![0.0; self.counts.len()];
        for (level, residual) in self.levels.iter().zip(&*residuals) {
            means[*level] += residual / self.counts[*level];
        }
        if !self.is_saturated() {
            means = polynomial(&means, &self.counts, self.coefficients);
        }
        for (level, residual) in self.levels.iter().zip(residuals) {
            *residual -= means[*level];
        }
        self.effects
            .iter_mut()
            .zip(means)
            .for_each(|(effect, more)| *effect += more);
    }

    /// Whether each level has a coefficient.
    fn is_saturated(&self) -> bool {
        self.coefficients + 1 == self.counts.iter().filter(|count| **count > 0.0).count()
    }

    fn variance(&self) -> f64 {
        let effects = self.effects.iter().zip(&self.counts);
        effects
            .map(|(effect, count)| effect * effect * count)
            .sum::<f64>()
            / self.levels.len() as f64
    }

    /// The variance that steps explain beyond the polynomial and beyond chance. They take it from the residuals.
    fn cliffs(&self, residuals: &mut [f64], chance: f64) -> f64 {
        if self.is_saturated() {
            return 0.0;
        }
        let count = (self.levels.len() / CELLS_PER_STEP).min(self.counts.len());
        let step = |level: &usize| level * count / self.counts.len();
        let mut steps = vec![Summary::new(); count];
        for (level, residual) in self.levels.iter().zip(&*residuals) {
            steps[step(level)].add(*residual);
        }
        let squares = steps
            .iter()
            .filter_map(|step| Some(step.mean()?.powi(2) * step.count() as f64));
        let free = count.saturating_sub(self.coefficients + 1).max(1) as f64;
        let explained = squares.sum::<f64>() / self.levels.len() as f64;
        if explained <= chance * (free + EVIDENCE_FOR_STEPS * libm::sqrt(2.0 * free)) {
            return 0.0;
        }
        let before = residuals.iter().map(|it| it * it).sum::<f64>() / self.levels.len() as f64;
        for (level, residual) in self.levels.iter().zip(residuals) {
            *residual -= steps[step(level)].mean().unwrap_or(0.0);
        }
        explained - free * chance * (1.0 - explained / before)
    }
}

/// The weighted least-squares polynomial through equally spaced values, from orthogonal ones (Forsythe 1957).
fn polynomial(values: &[f64], weights: &[f64], degree: usize) -> Vec<f64> {
    let count = values.len();
    let place = |at: usize| (2 * at + 1) as f64 / count as f64 - 1.0;
    let (mut fit, mut before, mut basis) = (vec![0.0; count], vec![0.0; count], vec![1.0; count]);
    let mut norm_before = 1.0;
    for _ in 0..=degree {
        let (mut norm, mut centre, mut product) = (0.0, 0.0, 0.0);
        for at in 0..count {
            let weighted = weights[at] * basis[at];
            norm += weighted * basis[at];
            centre += weighted * basis[at] * place(at);
            product += weighted * values[at];
        }
        for at in 0..count {
            fit[at] += product / norm * basis[at];
            before[at] = (place(at) - centre / norm) * basis[at] - norm / norm_before * before[at];
        }
        std::mem::swap(&mut before, &mut basis);
        norm_before = norm;
    }
    fit
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::f64::consts::PI;

    /// SplitMix64, from 0 to 1.
    fn uniform(state: &mut u64) -> f64 {
        *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (*state ^ *state >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ bits >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((bits ^ bits >> 31) >> 11) as f64 / (1u64 << 53) as f64
    }

    /// Over 20 seeds, the mean error is at most 0.03, and 90 % of the intervals contain the truth.
    fn assert_estimates(truth: &[f64], estimate: impl Fn(&mut u64) -> Vec<Share>) {
        const SEEDS: u64 = 20;
        let all = Vec::from_iter((0..SEEDS).map(|mut seed| estimate(&mut seed)));
        let mut covered = 0;
        for (at, truth) in truth.iter().enumerate() {
            let errors = all.iter().map(|shares| (shares[at].value - truth).abs());
            let error = errors.sum::<f64>() / SEEDS as f64;
            assert!(error <= 0.03, "share {at} is off by {error}");
            let intervals = all.iter().map(|shares| shares[at].interval.unwrap());
            covered += intervals
                .filter(|it| (it.low..=it.high).contains(truth))
                .count();
        }
        assert!(
            10 * covered >= 9 * truth.len() * all.len(),
            "{covered} intervals contain the truth"
        );
    }

    /// A Latin hypercube of three factors from 0 to 1.
    fn of_sample(state: &mut u64, metric: fn([f64; 3]) -> f64) -> Vec<Share> {
        const CELLS: usize = 512;
        let factors = [(); 3].map(|()| {
            let mut of_cell = Vec::from_iter(0..CELLS);
            of_cell.sort_by_cached_key(|_| uniform(state).to_bits());
            Factor {
                of_cell,
                levels: CELLS,
                is_ordered: true,
            }
        });
        let point = |cell: usize| {
            factors
                .each_ref()
                .map(|it| (it.of_cell[cell] as f64 + uniform(state)) / CELLS as f64)
        };
        let values = (0..CELLS).map(point).map(metric).collect();
        variance_shares(&factors, &[values], true).unwrap()
    }

    /// Ishigami and Homma 1990, with a = 7 and b = 0.1.
    #[test]
    fn a_sample_with_an_interaction() {
        assert_estimates(&[0.3139, 0.4424, 0.0, 0.2437], |state| {
            of_sample(state, |point| {
                let [x, y, z] = point.map(|it| PI * (2.0 * it - 1.0));
                libm::sin(x) * (1.0 + 0.1 * z.powi(4)) + 7.0 * libm::sin(y).powi(2)
            })
        });
    }

    /// The variances are 0.7 × 0.3 and 1 ÷ 12.
    #[test]
    fn a_sample_with_a_cliff() {
        let cliff = 0.21 / (0.21 + 1.0 / 12.0);
        assert_estimates(&[cliff, 1.0 - cliff, 0.0, 0.0], |state| {
            of_sample(state, |[x, y, _]| f64::from(x > 0.7) + y)
        });
    }

    fn grid() -> [Factor; 2] {
        [(3, 3), (1, 3)].map(|(stride, levels)| Factor {
            of_cell: (0..9).map(|cell| cell / stride % levels).collect(),
            levels,
            is_ordered: false,
        })
    }

    /// With x and y of 0, 1 and 2, the variances of `x y` are 2/3 for each, and 4/9 for both together.
    #[test]
    fn a_grid_without_noise_is_exact() {
        let values = Vec::from_iter((0..9).map(|cell| f64::from(cell / 3 * (cell % 3))));
        let shares = variance_shares(&grid(), &[values], false).unwrap();
        for (share, truth) in shares.iter().zip([0.375, 0.375, 0.25]) {
            assert!((share.value - truth).abs() < 1e-12 && share.interval.is_none());
        }
        assert_eq!(
            variance_shares(&grid(), &[vec![0.1; 9], vec![0.1; 9]], false),
            None
        );
    }

    /// The variances are 2/3 for the first factor, and 1/12 each for the noise of a cell and for that of a whole run.
    #[test]
    fn noise_is_no_effect() {
        assert_estimates(&[0.8, 0.0, 0.2], |state| {
            let runs = [(); 20].map(|()| {
                let common = uniform(state);
                Vec::from_iter((0..9).map(|cell| f64::from(cell / 3) + common + uniform(state)))
            });
            variance_shares(&grid(), &runs, false).unwrap()
        });
    }
}
