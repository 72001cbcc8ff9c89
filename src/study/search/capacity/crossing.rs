//! Estimates the load at which the objectives change from met to missed, by all measurements.
//!
//! The estimate only determines which load is tested next.

use sorted::Ordered;

/// The result of the worst objective at one load.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Reading {
    /// Requests a second.
    pub load: f64,
    /// -1..=1: above 0 the objective is met, below 0 it is missed.
    pub balance: f64,
    /// The variance of the balance between replications; 0 if there is only one.
    pub variance: f64,
    /// The number of replications.
    pub runs: u32,
    /// Times -ln(error): the fewest replications that have enough requests to show that the objectives are met.
    pub least_runs: f64,
}

/// Where the balance crosses zero.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ZeroCrossing {
    pub load: f64,
    /// The standard deviation of this load, as estimated by a single replication.
    pub deviation: f64,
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
pub enum Side {
    Below,
    Above,
}

/// The load at which the balance is zero, or the side on which all loads are. The balance can only fall with
/// the load, so neighbours that contradict this are pooled (isotonic regression by pooling adjacent violators:
/// R. E. Barlow, D. J. Bartholomew, J. M. Bremner, H. D. Brunk, "Statistical inference under order
/// restrictions", 1972).
pub fn zero_crossing(readings: &[Reading]) -> Result<ZeroCrossing, Side> {
    let blocks = pooled(readings);
    let falls = |pair: &&[Block]| pair[0].balance >= 0.0 && pair[1].balance < 0.0;
    let Some(pair) = blocks.windows(2).find(falls) else {
        let is_good = blocks.first().is_some_and(|first| first.balance >= 0.0);
        return Err(if is_good { Side::Below } else { Side::Above });
    };
    let (a, b) = (pair[0], pair[1]);
    let gap = b.load - a.load;
    let slope = (a.balance - b.balance) / gap;
    let mut zero = ZeroCrossing {
        load: a.load + a.balance / slope,
        deviation: deviation(&[a, b]) / slope,
    };
    // The slope between two close loads is mostly noise, so all nearby loads are used.
    let near = readings.iter().filter(|it| it.balance.abs() < NEAR);
    let near = Vec::from_iter(near.map(Block::of));
    if let Some((load, slope)) = line(&near) {
        let deviation = deviation(&near) / slope;
        let runs: f64 = near.iter().map(|block| block.runs).sum();
        let is_noisy = deviation / runs.sqrt() > gap / 4.0;
        if is_noisy && a.load - gap < load && load < b.load + gap {
            zero.load = load;
        }
        if deviation > 0.0 {
            zero.deviation = deviation;
        }
    }
    Ok(zero)
}

/// Up to this value, the balance is nearly linear.
const NEAR: f64 = 0.5;

fn pooled(readings: &[Reading]) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    for reading in readings.iter().ordered_by(|a, b| a.load.total_cmp(&b.load)) {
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
    // The degrees of freedom are a whole number, and without any there are no squares.
    (squares / freedom.max(1.0)).sqrt()
}

/// Where the least-squares line crosses zero, and its slope downwards; `None` if it does not fall.
fn line(blocks: &[Block]) -> Option<(f64, f64)> {
    let sum = |of: &dyn Fn(&Block) -> f64| blocks.iter().map(of).sum::<f64>();
    let runs = sum(&|it| it.runs);
    let load = sum(&|it| it.runs * it.load) / runs;
    let balance = sum(&|it| it.runs * it.balance) / runs;
    let across = sum(&|it| it.runs * (it.load - load).powi(2));
    let down = sum(&|it| -it.runs * (it.load - load) * (it.balance - balance));
    let slope = down / across;
    (slope.is_finite() && slope > 0.0).then(|| (load + balance / slope, slope))
}

/// A margin between -1 and 1: 0 at the limit, and nearly linear on both sides of it if latency grows without
/// bound, as in a queue.
pub(super) fn balance(margin: f64) -> f64 {
    margin / (2.0 - margin)
}
