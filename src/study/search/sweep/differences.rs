//! The paired differences of the cells of a sweep from its baseline.

use super::{Outline, SweepRecord};
use itertools::{Itertools, iproduct};
use measure::key::MetricKey;
use record::Estimate;
use record::unit::Better;
use sorted::SortedMap;
use stats::Paired;
use trials::difference::paired;
use trials::verdict::{CONFIDENCE, Verdict, is_tested, verdict};

/// Two means that differ by less than this share of them are the same.
const SAME_MEAN_WITHIN: f64 = 1e-9;

/// A metric in one cell, minus that in the baseline under the same conditions.
#[derive(Clone, Copy, Debug)]
pub struct CellDifference {
    /// The position of the cell.
    pub cell: usize,
    /// The position of the baseline's cell.
    pub baseline: usize,
    /// The position of the metric among the record's figures.
    pub figure: usize,
    /// The replications in which both have a value.
    pub pairs: u64,
    /// The estimates of the baseline and of the cell, as all other tables have them.
    pub means: [Option<f64>; 2],
    /// With Bonferroni's correction, so that all intervals of the sweep hold together with 95 % confidence. It has
    /// no interval if no run has differed.
    pub difference: Estimate,
    /// The p-value of this difference alone.
    pub p: Option<f64>,
    /// The same after the correction.
    pub p_adjusted: Option<f64>,
    /// It agrees with the interval.
    pub verdict: Verdict,
}

impl CellDifference {
    /// The differences in these `figures`, of all cells that have a baseline.
    pub fn all(outline: &Outline, record: &SweepRecord, figures: &[usize]) -> Vec<Self> {
        let baselines = baselines(outline, record).into_iter().enumerate();
        let cells = baselines.filter_map(|(cell, baseline)| {
            Some((cell, baseline.filter(|baseline| *baseline != cell)?))
        });
        let all = Vec::from_iter(
            iproduct!(cells, figures).map(|((cell, baseline), &figure)| {
                (
                    cell,
                    baseline,
                    figure,
                    pairs_of(record, [baseline, cell], figure),
                )
            }),
        );
        let family = all
            .iter()
            .filter(|(.., pairs)| is_tested(pairs))
            .count()
            .max(1) as f64;
        let judged = |(cell, baseline, figure, pairs): (_, _, usize, Paired)| {
            let row = MetricKey::parse(&record.figures[figure].name).and_then(MetricKey::row);
            let interval = pairs
                .difference()
                .interval(1.0 - (1.0 - CONFIDENCE) / family)
                .filter(|interval| (interval.low, interval.high) != (0.0, 0.0));
            let p = pairs.p_value();
            let p_adjusted = p.map(|p| (p * family).min(1.0));
            Self {
                cell,
                baseline,
                figure,
                pairs: pairs.difference().count(),
                means: [baseline, cell].map(|own| record.estimate(own, figure).mean),
                difference: Estimate {
                    mean: pairs.difference().mean(),
                    low: interval.map(|interval| interval.low),
                    high: interval.map(|interval| interval.high),
                },
                p,
                p_adjusted,
                verdict: verdict(
                    row.map_or(Better::Neither, |row| row.better),
                    &pairs,
                    p_adjusted,
                ),
            }
        };
        all.into_iter().map(judged).collect()
    }
}

/// The runs of two cells, moved so that their means are the cells' estimates. A percentile of all runs together is not the mean of
/// those of the runs; as in sectioning, the spread is then that of the differences around the difference of the estimates.
fn pairs_of(record: &SweepRecord, cells: [usize; 2], figure: usize) -> Paired {
    let [first, second] = cells.map(|cell| record.column(cell, figure));
    let pairs = paired(&first, &second);
    let [old, new] = cells.map(|cell| record.estimate(cell, figure).mean);
    let means = pairs.first().mean().zip(pairs.difference().mean());
    let Some(((old, new), (mean, difference))) = old.zip(new).zip(means) else {
        return pairs;
    };
    let shift = new - old - difference;
    if shift.abs() <= SAME_MEAN_WITHIN * old.abs().max(new.abs()) {
        return pairs;
    }
    let count = pairs.difference().count() as f64;
    let variance = pairs
        .difference()
        .variance()
        .filter(|variance| *variance > 0.0);
    let stretch = variance.map_or(1.0, |variance| {
        (1.0 + shift * shift * count / (count - 1.0) / variance).sqrt()
    });
    let both = first.iter().zip(&second).filter_map(|(a, b)| a.zip(*b));
    Paired::from_iter(both.map(|(a, b)| {
        let moved = a - mean + old;
        (moved, moved + new - old + stretch * (b - a - difference))
    }))
}

/// By cell: the cell that has the baseline's values, and else its own. Where there is none, as with `zip`, it is the first
/// with the baseline's values under the same conditions. Sampled or excluded cells may have none at all.
pub fn baselines(outline: &Outline, record: &SweepRecord) -> Vec<Option<usize>> {
    let (design, cells) = (&record.design, &outline.cells[..record.results.len()]);
    let is_condition = Vec::from_iter(
        outline
            .axes
            .iter()
            .map(|axis| design.is_condition(outline, &axis.path)),
    );
    let fixed = Vec::from_iter(outline.axes.iter().enumerate().map(|(at, axis)| {
        if !design.baseline.is_empty() {
            return design.baseline.get(&axis.path);
        }
        (!is_condition[at] || !is_condition.contains(&false)).then_some(&cells.first()?.values[at])
    }));
    let key = |cell: usize, with_choices: bool| {
        let free = (0..fixed.len())
            .filter(|at| fixed[*at].is_none() && (with_choices || is_condition[*at]));
        (
            with_choices,
            free.map(|at| &cells[cell].values[at]).collect_vec(),
        )
    };
    let candidates = cells.iter().positions(|cell| {
        fixed
            .iter()
            .zip(&cell.values)
            .all(|(wanted, own)| wanted.is_none_or(|wanted| wanted == own))
    });
    let known = SortedMap::from_iter(
        candidates
            .rev()
            .flat_map(|cell| [true, false].map(|with_choices| (key(cell, with_choices), cell))),
    );
    Vec::from_iter((0..cells.len()).map(|cell| {
        known
            .get(&key(cell, true))
            .or(known.get(&key(cell, false)))
            .copied()
    }))
}
