//! The share of a metric's variance in which a factor has any part, alone or with others: `E[Var(Y | all others)] ÷ Var(Y)`.
//!
//! This is the total effect of Homma and Saltelli (1996), on a full grid. The noise of each contrast is estimated from its own
//! runs and taken off, so the cells of a run may share their random numbers. Intervals are the jackknife's.

use crate::interval::Summary;
use crate::variance_shares::{Factor, Share, jackknife};
use std::collections::BTreeMap;

/// The total effect of each factor, and last the share of the noise between runs, which is 0 with a single run. `None` if
/// the metric does not vary.
///
/// `runs` has the value of each cell of a full grid in each run.
pub fn total_effects(factors: &[Factor], runs: &[Vec<f64>]) -> Option<Vec<Share>> {
    let lines = Vec::from_iter((0..factors.len()).map(|own| lines(factors, own)));
    let without = |left_out: Option<usize>| {
        let kept = (0..runs.len()).filter(|run| Some(*run) != left_out);
        shares(&lines, &Vec::from_iter(kept.map(|run| &*runs[run])))
    };
    let repeats = if runs.len() > 2 { runs.len() } else { 0 };
    let others = Vec::from_iter((0..repeats).map(|run| without(Some(run))));
    let share = |(at, value): (usize, f64)| {
        let half = jackknife(others.iter().map(|all| Some(all.as_ref()?[at])));
        Share::around(value, (repeats > 0).then_some(half))
    };
    Some(without(None)?.into_iter().enumerate().map(share).collect())
}

/// The groups of cells that differ in nothing but one factor.
fn lines(factors: &[Factor], own: usize) -> Vec<Vec<usize>> {
    let mut lines = BTreeMap::<Vec<usize>, Vec<usize>>::new();
    for cell in 0..factors[own].of_cell.len() {
        let others = (0..factors.len()).filter(|other| *other != own);
        let levels = others.map(|other| factors[other].of_cell[cell]);
        lines.entry(levels.collect()).or_default().push(cell);
    }
    lines.into_values().collect()
}

fn shares(lines: &[Vec<Vec<usize>>], runs: &[&[f64]]) -> Option<Vec<f64>> {
    let cells = runs.first()?.len();
    let of_cell = |cell: usize| Summary::from_iter(runs.iter().map(|run| run[cell]));
    let noise = (0..cells)
        .filter_map(|cell| of_cell(cell).variance())
        .sum::<f64>()
        / cells as f64;
    // The mean square of the cells' true deviations from the mean of their line.
    let deviations = |lines: &[Vec<usize>]| {
        let mut sum = 0.0;
        for line in lines {
            let mean =
                |run: &&[f64]| line.iter().map(|cell| run[*cell]).sum::<f64>() / line.len() as f64;
            let means = Vec::from_iter(runs.iter().map(mean));
            for cell in line {
                let own = Summary::from_iter(
                    runs.iter().zip(&means).map(|(run, mean)| run[*cell] - mean),
                );
                sum += own.mean().unwrap_or(0.0).powi(2)
                    - own.variance().unwrap_or(0.0) / runs.len() as f64;
            }
        }
        sum / cells as f64
    };
    let variance = deviations(&[Vec::from_iter(0..cells)]) + noise;
    let parts = lines.iter().map(|own| deviations(own)).chain([noise]);
    (variance > 0.0).then(|| parts.map(|part| part / variance).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Factors of two levels; the bits of a cell's number are its levels.
    fn switches(count: usize) -> Vec<Factor> {
        Vec::from_iter((0..count).map(|bit| Factor {
            of_cell: (0..1 << count).map(|cell| cell >> bit & 1).collect(),
            levels: 2,
            is_ordered: false,
        }))
    }

    fn values(shares: Option<Vec<Share>>) -> Vec<f64> {
        shares.unwrap().iter().map(|share| share.value).collect()
    }

    /// The variance is 31/1024. Each of the five matters in 1 of 16 lines, with a variance of 1/4.
    #[test]
    fn each_part_of_a_conjunction_has_a_large_total() {
        let run = Vec::from_iter((0..64).map(|cell| f64::from(cell & 31 == 31)));
        let found = values(total_effects(&switches(6), &[run.clone(), run]));
        for (found, truth) in found
            .iter()
            .zip([16.0 / 31.0; 5].into_iter().chain([0.0, 0.0]))
        {
            assert!((found - truth).abs() < 1e-12, "{found}");
        }
    }

    /// The first factor has a variance of 1, and uniform noise of a width of 6 one of 3.
    #[test]
    fn noise_is_no_effect_whether_cells_share_it_or_not() {
        for is_shared in [false, true] {
            let mut state = 1_u64;
            let mut noise = || {
                state = state
                    .wrapping_mul(6_364_136_223_846_793_005)
                    .wrapping_add(1_442_695_040_888_963_407);
                6.0 * (state >> 11) as f64 / (1_u64 << 53) as f64
            };
            let (bits, repeats) = if is_shared { (2, 800) } else { (11, 4) };
            let runs = Vec::from_iter((0..repeats).map(|_| {
                let shared = noise();
                Vec::from_iter((0..1 << bits).map(|cell| {
                    f64::from(cell & 1) * 2.0 + if is_shared { shared } else { noise() }
                }))
            }));
            let found = values(total_effects(&switches(bits), &runs));
            for (at, truth) in [(0, 0.25), (1, 0.0), (bits, 0.75)] {
                assert!((found[at] - truth).abs() < 0.02, "{found:?}");
            }
        }
    }
}
