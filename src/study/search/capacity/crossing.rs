//! Estimates the load at which the objectives change from met to missed, by all measurements.
//!
//! The estimate only determines which load is tested next.

use crate::measure::objectives::{Criterion, Objectives};
use crate::record::replication::ReplicationResult;
use stats::Summary;

/// The result of the worst objective at one load.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Reading {
    /// Requests a second.
    pub(super) load: f64,
    /// -1..=1: above 0 the objective is met, below 0 it is missed.
    pub(super) balance: f64,
    /// The variance of the balance between replications; 0 if there is only one.
    pub(super) variance: f64,
    /// The number of replications.
    pub(super) runs: u32,
}

/// Where the balance crosses zero.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct ZeroCrossing {
    pub(super) load: f64,
    /// The standard deviation of this load, as estimated by a single replication.
    pub(super) deviation: f64,
    /// The loads on both sides from which it was computed.
    pub(super) between: (f64, f64),
}

/// Neighbouring loads whose order is reversed by noise, taken together.
#[derive(Clone, Copy)]
struct Block {
    load: f64,
    balance: f64,
    runs: f64,
    /// The sum of squares within loads, and its degrees of freedom.
    squares: f64,
    freedom: f64,
}

impl Block {
    fn of(reading: &Reading) -> Self {
        let freedom = f64::from(reading.runs.saturating_sub(1));
        Self {
            load: reading.load,
            balance: reading.balance,
            runs: f64::from(reading.runs.max(1)),
            squares: reading.variance * freedom,
            freedom,
        }
    }

    fn with(self, other: Self) -> Self {
        let runs = self.runs + other.runs;
        let mean = |a: f64, b: f64| (a * self.runs + b * other.runs) / runs;
        Self {
            load: mean(self.load, other.load),
            balance: mean(self.balance, other.balance),
            runs,
            squares: self.squares + other.squares,
            freedom: self.freedom + other.freedom,
        }
    }
}

/// The side of the capacity on which a load lies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Side {
    Below,
    Above,
}

/// The load at which the balance is zero, or the side on which all loads are. The balance can only fall with
/// the load, so neighbours that contradict this are pooled (isotonic regression by pooling adjacent violators:
/// R. E. Barlow, D. J. Bartholomew, J. M. Bremner, H. D. Brunk, "Statistical inference under order
/// restrictions", 1972).
pub(super) fn zero_crossing(readings: &[Reading]) -> Result<ZeroCrossing, Side> {
    let blocks = pooled(readings);
    let falls = |pair: &&[Block]| pair[0].balance >= 0.0 && pair[1].balance < 0.0;
    let Some(pair) = blocks.windows(2).find(falls) else {
        let is_good = blocks.first().is_some_and(|first| first.balance >= 0.0);
        return Err(if is_good { Side::Below } else { Side::Above });
    };
    let (a, b) = (pair[0], pair[1]);
    let gap = b.load - a.load;
    let slope = (a.balance - b.balance) / gap;
    let between = ZeroCrossing {
        load: a.load + a.balance / slope,
        deviation: deviation(&[a, b]) / slope,
        between: (a.load, b.load),
    };
    // The slope between two close loads is mostly noise, so all nearby loads are used.
    let near: Vec<Block> = (readings.iter())
        .filter(|reading| reading.balance.abs() < NEAR)
        .map(Block::of)
        .collect();
    let Some((load, slope)) = line(&near) else {
        return Ok(between);
    };
    let deviation = deviation(&near) / slope;
    let runs: f64 = near.iter().map(|block| block.runs).sum();
    let is_inside = a.load - gap < load && load < b.load + gap;
    let is_noisy = deviation / runs.sqrt() > gap / 4.0;
    Ok(ZeroCrossing {
        load: if is_noisy && is_inside {
            load
        } else {
            between.load
        },
        deviation: if deviation > 0.0 {
            deviation
        } else {
            between.deviation
        },
        ..between
    })
}

/// Up to this value, the balance is nearly linear.
const NEAR: f64 = 0.5;

fn pooled(readings: &[Reading]) -> Vec<Block> {
    let mut sorted = readings.to_vec();
    sorted.sort_by(|a, b| a.load.total_cmp(&b.load));
    let mut blocks: Vec<Block> = Vec::new();
    for reading in &sorted {
        let mut block = Block::of(reading);
        while let Some(last) =
            blocks.pop_if(|last| last.balance < block.balance || last.load == block.load)
        {
            block = last.with(block);
        }
        blocks.push(block);
    }
    blocks
}

/// The standard deviation of the balance in single replications; 0 if no load has two.
fn deviation(blocks: &[Block]) -> f64 {
    let freedom: f64 = blocks.iter().map(|block| block.freedom).sum();
    let squares: f64 = blocks.iter().map(|block| block.squares).sum();
    if freedom > 0.0 {
        (squares / freedom).sqrt()
    } else {
        0.0
    }
}

/// Where the least-squares line crosses zero, and its slope downwards; `None` if it does not fall.
fn line(blocks: &[Block]) -> Option<(f64, f64)> {
    let runs: f64 = blocks.iter().map(|block| block.runs).sum();
    let mean = |of: fn(&Block) -> f64| blocks.iter().map(|b| b.runs * of(b)).sum::<f64>() / runs;
    let (load, balance) = (mean(|b| b.load), mean(|b| b.balance));
    let apart = |b: &Block| (b.load - load, b.balance - balance);
    let across: f64 = blocks.iter().map(|b| b.runs * apart(b).0.powi(2)).sum();
    let down: f64 = (blocks.iter())
        .map(|b| -b.runs * apart(b).0 * apart(b).1)
        .sum();
    let slope = down / across;
    (slope.is_finite() && slope > 0.0).then(|| (load + balance / slope, slope))
}

impl Objectives {
    /// The result of the worst objective, for the search for the load at which it changes. No measurement
    /// counts as the worst result.
    pub(super) fn reading(&self, load: f64, runs: &[ReplicationResult]) -> Reading {
        let worst = Reading {
            load,
            balance: -1.0,
            variance: 0.0,
            runs: runs.len() as u32,
        };
        if runs.iter().any(|run| run.cut.is_some()) {
            return worst;
        }
        let readings = self.all().map(|criterion| {
            if runs.iter().any(|run| criterion.value(run).is_none()) {
                return worst;
            }
            let values = runs.iter().filter_map(|run| criterion.value(run));
            let each: Summary = values.clone().map(|v| balance(criterion, v)).collect();
            let all: Summary = values.collect();
            Reading {
                balance: balance(criterion, all.mean().unwrap_or(f64::NAN)),
                variance: each.variance().unwrap_or(0.0),
                ..worst
            }
        });
        readings
            .min_by(|a, b| a.balance.total_cmp(&b.balance))
            .unwrap_or(worst)
    }
}

/// A margin between -1 and 1: 0 at the limit, and nearly linear on both sides of it if latency grows without
/// bound, as in a queue.
fn balance(criterion: &Criterion, value: f64) -> f64 {
    let margin = criterion.margin(value);
    margin / (2.0 - margin)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reading(load: f64, balance: f64, runs: u32) -> Reading {
        Reading {
            load,
            balance,
            variance: 0.01,
            runs,
        }
    }

    #[test]
    fn the_crossing_is_interpolated_between_its_neighbours() {
        let all = [
            reading(120.0, -0.1, 2),
            reading(100.0, 0.3, 2),
            reading(50.0, 0.9, 2),
        ];
        let found = zero_crossing(&all).unwrap();
        assert!((found.load - 115.0).abs() < 1e-9, "{found:?}");
        assert_eq!(found.between, (100.0, 120.0));
        // 0.1 of balance are 5/s.
        assert!((found.deviation - 5.0).abs() < 1e-9, "{found:?}");
    }

    #[test]
    fn neighbours_in_the_wrong_order_are_pooled() {
        let all = [
            reading(80.0, 0.4, 4),
            reading(100.0, -0.1, 1),
            reading(102.0, 0.3, 3),
            reading(120.0, -0.2, 4),
        ];
        // (-0.1 + 3 × 0.3)/4 = 0.2 at 101.5/s, half way down to -0.2 at 120/s.
        let found = zero_crossing(&all).unwrap();
        assert!((found.load - 110.75).abs() < 1e-9, "{found:?}");
    }

    #[test]
    fn all_may_be_on_one_side() {
        assert_eq!(zero_crossing(&[]), Err(Side::Above));
        assert_eq!(
            zero_crossing(&[reading(1.0, 0.2, 1), reading(2.0, 0.1, 1)]),
            Err(Side::Below)
        );
        assert_eq!(
            zero_crossing(&[reading(1.0, -1.0, 1), reading(2.0, -1.0, 1)]),
            Err(Side::Above)
        );
    }
}
