//! How much of a handler's own time is CPU time, by what requests do to each other. On a shared core they slow each
//! other down; in an event loop, or under an interpreter's lock, one does not begin while another computes. Time that
//! is spent asleep or waiting does neither.

use super::occupancy::{AtLevel, Integral, Occupancy, Stay};

/// A share from 0 to 1, and the highest one that the traces do not refute.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Share {
    pub value: f64,
    pub high: f64,
    /// Whether the traces refute that it is 0.
    pub is_shown: bool,
}

/// One stretch of own time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Piece {
    pub stay: Stay,
    /// The step of the model that it belongs to; `None` if something else may have made it longer.
    pub step: Option<usize>,
}

/// A test statistic above this many standard errors is no chance.
pub const SIGNIFICANT_Z_SCORE: f64 = 4.0;
/// A share that is more standard errors off is refuted.
pub const REFUTING_Z_SCORE: f64 = 2.5;
/// More pieces take longer, and do not make the result better.
const ENOUGH: usize = 20_000;
/// The shares that are tried are the multiples of one over this.
const STEPS: u32 = 20;

impl Share {
    /// Nothing is known.
    pub const ANY: Self = Self {
        value: 0.0,
        high: 1.0,
        is_shown: false,
    };
}

pub fn occupancy(pieces: &[Piece], slack: u64) -> Occupancy {
    Occupancy::new(pieces.iter().map(|piece| piece.stay).collect(), slack)
}

/// The time that pieces in one place have lost to each other.
pub fn lost(occupancy: &Occupancy, share: f64, cores: u32) -> Integral {
    let speeds: Vec<f64> = (0..=occupancy.peak())
        .map(|n| speed(n, share, cores))
        .collect();
    occupancy.integral(|n| 1.0 - speeds[n as usize])
}

/// How fast each of `n` requests gets on, if it needs one of the cores for this share of its time. This is the machine
/// repair model (Scherr, 1967), which holds for any distribution of times.
fn speed(n: u32, share: f64, cores: u32) -> f64 {
    let at_most = (f64::from(cores) / (share * f64::from(n))).min(1.0);
    if n <= cores || share <= 0.0 || share >= 1.0 || n > 100 {
        return at_most;
    }
    // The odds that so many need a core.
    let (mut odds, mut all, mut busy) = (1.0, 1.0, 0.0);
    for needing in 1..=n {
        let served = f64::from(needing.min(cores));
        odds *= f64::from(n - needing + 1) * share / (1.0 - share) / served;
        (all, busy) = (all + odds, busy + odds * served);
    }
    busy / all / share / f64::from(n)
}

/// The share with which a piece's work does not depend on how many others were there when it began, and how much the
/// work then still varies. Later arrivals are no evidence: a long piece meets more of them anyway.
/// The pieces of each place are ordered by start.
pub fn by_slowdown(places: &[Vec<Piece>], cores: u32) -> (Share, f64) {
    let first =
        |pieces: &Vec<Piece>| pieces[..pieces.len().min(ENOUGH / places.len() + 1)].to_vec();
    let places: &Vec<_> = &places
        .iter()
        .map(first)
        .map(|pieces| (occupancy(&pieces, 1), pieces))
        .collect();
    if places
        .iter()
        .all(|(occupancy, _)| occupancy.peak() <= cores)
    {
        return (Share::ANY, f64::INFINITY);
    }
    let (none, spread) = dependence(places, 0.0, cores);
    let (mut share, mut best) = (
        Share {
            high: 0.0,
            is_shown: none > SIGNIFICANT_Z_SCORE,
            ..Share::ANY
        },
        (none.abs(), spread),
    );
    for step in 1..=STEPS {
        let value = f64::from(step) / f64::from(STEPS);
        let (left, spread) = dependence(places, value, cores);
        if left < -REFUTING_Z_SCORE {
            share.high = value;
            return (share, best.1);
        }
        if left.abs() < best.0 {
            (share.value, best) = (value, (left.abs(), spread));
        }
    }
    (Share { high: 1.0, ..share }, best.1)
}

/// How much the work grows with the crowd at its start, in standard errors, and the variance of its logarithm.
fn dependence(places: &[(Occupancy, Vec<Piece>)], share: f64, cores: u32) -> (f64, f64) {
    let mut points = Vec::new();
    for (occupancy, pieces) in places {
        let lost = lost(occupancy, share, cores);
        for Piece { stay, step } in pieces {
            let Stay { start, end, .. } = stay;
            let Some(step) = step else { continue };
            let crowd = f64::from(occupancy.before(*start) + 1) / f64::from(cores);
            let time = (end - start) as f64;
            let work = time - lost.between(*start, *end);
            points.push(Dependence::point(*step, crowd, work, time));
        }
    }
    let dependence = Dependence::of(points);
    (dependence.sureness(), dependence.spread())
}

/// How much work grows with a crowd, both as logarithms. Pieces are compared with those of their own step, and long
/// steps count more.
#[derive(Clone, Copy, Debug, Default)]
pub struct Dependence {
    pub sum: f64,
    variance: f64,
    squares: f64,
    weights: f64,
}

/// A step, and the logarithms of a crowd and of work, with the time that this took.
type Point = (usize, [f64; 3]);

impl Dependence {
    /// `crowd` is the number of requests for each core.
    pub fn point(step: usize, crowd: f64, work: f64, time: f64) -> Point {
        (
            step,
            [libm::log(crowd.max(1.0)), libm::log(work.max(1e3)), time],
        )
    }

    pub fn of(mut points: Vec<Point>) -> Self {
        points.sort_by_key(|(step, _)| *step);
        let mut all = Self::default();
        for step in points.chunk_by(|a, b| a.0 == b.0) {
            let count = step.len() as f64;
            let [crowd, work, time] =
                [0, 1, 2].map(|at| step.iter().map(|(_, point)| point[at]).sum::<f64>() / count);
            let (mut both, mut crowds, mut works) = (0.0, 0.0, 0.0);
            for (_, [x, y, _]) in step {
                both += (x - crowd) * (y - work);
                crowds += (x - crowd) * (x - crowd);
                works += (y - work) * (y - work);
            }
            all = all.with(&Self {
                sum: time * both,
                // No time is more regular than to a twentieth.
                variance: time * time * crowds * (works / count).max(0.05 * 0.05),
                squares: time * works,
                weights: time * count,
            });
        }
        all
    }

    /// That of the pieces of both.
    pub fn with(&self, other: &Self) -> Self {
        Self {
            sum: self.sum + other.sum,
            variance: self.variance + other.variance,
            squares: self.squares + other.squares,
            weights: self.weights + other.weights,
        }
    }

    /// The standard error of its sum; 0 if the crowd never differed.
    pub fn error(&self) -> f64 {
        if self.variance > 1e-6 {
            self.variance.sqrt()
        } else {
            0.0
        }
    }

    /// Its sum in standard errors.
    pub fn sureness(&self) -> f64 {
        if self.error() > 0.0 {
            self.sum / self.error()
        } else {
            0.0
        }
    }

    /// The variance of the logarithm of the work.
    pub fn spread(&self) -> f64 {
        self.squares / self.weights.max(1.0)
    }
}

/// The share of own time in which no other request of the process begins any: those that would have, by chance, less
/// those that did. With it, the time that the process needs from one piece to the next, if that shows.
pub fn by_exclusion(processes: &[&Occupancy]) -> (Share, Option<u64>) {
    let busy = AtLevel::new(processes, 1);
    let inside = |place: &&Occupancy| {
        place
            .stays
            .iter()
            .filter(|stay| place.before(stay.start) > 0)
            .count()
    };
    let (seen, expected) = (
        processes.iter().map(inside).sum::<usize>() as f64,
        busy.held_back,
    );
    if expected < 7.0 {
        return (Share::ANY, None);
    }
    let error = seen.max(1.0).sqrt();
    let share = Share {
        value: (1.0 - seen / expected).max(0.0),
        high: (1.0 - (seen - REFUTING_Z_SCORE * error) / expected).clamp(0.05, 1.0),
        is_shown: seen < expected - SIGNIFICANT_Z_SCORE * expected.sqrt()
            && busy.handover.is_some(),
    };
    (share, busy.handover.filter(|_| share.is_shown))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With two requests on one core, each is in the other's way for `share` of its own `share`.
    #[test]
    fn the_speed_is_that_of_mean_value_analysis() {
        assert!((speed(2, 0.5, 1) - 1.0 / 1.25).abs() < 1e-12);
        assert!((speed(2, 0.2, 1) - 1.0 / 1.04).abs() < 1e-12);
        assert_eq!(
            [speed(4, 1.0, 2), speed(2, 0.7, 2), speed(9, 0.0, 1)],
            [0.5, 1.0, 1.0]
        );
    }
}
