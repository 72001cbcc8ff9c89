//! Guesses the figures of settings that were not tried from those that were: a Gaussian process with a fixed kernel
//! (Rasmussen and Williams, *Gaussian Processes for Machine Learning*, algorithm 2.1).

/// The share of a figure's variance that is noise.
const NOISE: f64 = 0.002;
/// How quickly a figure changes along an axis: its values at both ends have a correlation of 0.4.
const SCALE: f64 = 2.0;

/// How alike the tried settings are: the Cholesky factor of their covariances.
pub struct Guesser(Vec<Vec<f64>>);

/// The values of one figure at the tried settings.
pub struct Figure {
    mean: f64,
    deviation: f64,
    weights: Vec<f64>,
}

/// A setting that was not tried.
pub struct Untried(Vec<f64>);

/// A normal distribution.
pub struct Guess {
    pub mean: f64,
    pub deviation: f64,
}

/// How alike the values of an axis are that are so far apart, from 0 to 1: Matérn's function of order 3/2.
pub(super) fn likeness(distance: f64) -> f64 {
    let scaled = SCALE * distance;
    (1.0 + scaled) * libm::exp(-scaled)
}

/// The covariance of two settings.
pub(super) struct Kernel(
    /// The axes with several values: the position of each, and the [`likeness`] of values by the steps between them.
    pub(super) Vec<(usize, Vec<f64>)>,
);

impl Kernel {
    /// Half of it is from effects that add up, and half from those of all axes together.
    pub(super) fn covariance(&self, a: &[usize], b: &[usize]) -> f64 {
        let (mut sum, mut product) = (0.0, 1.0);
        for (axis, by_steps) in &self.0 {
            let alike = by_steps.as_slice()[a[*axis].abs_diff(b[*axis])];
            sum += alike;
            product *= alike;
        }
        f64::midpoint(sum / self.0.len() as f64, product)
    }
}

impl Guesser {
    /// A guesser for so many settings, with the covariance of any two.
    pub fn new(count: usize, covariance: impl Fn(usize, usize) -> f64) -> Self {
        let mut guesser = Self(Vec::new());
        for at in 0..count {
            let mut row = guesser.solve((0..at).map(|other| covariance(at, other)));
            row.push((1.0 + NOISE - dot(&row, &row)).max(NOISE).sqrt());
            guesser.0.push(row);
        }
        guesser
    }

    /// A figure with these finite values.
    pub fn figure(&self, values: &[f64]) -> Figure {
        let count = values.len() as f64;
        let mean = values.iter().sum::<f64>() / count;
        let weights = self.solve(values.iter().map(|value| value - mean));
        Figure {
            mean,
            deviation: (dot(&weights, &weights) / count).sqrt(),
            weights,
        }
    }

    /// A setting by its covariance with each tried one.
    pub fn untried(&self, covariances: impl Iterator<Item = f64>) -> Untried {
        Untried(self.solve(covariances))
    }

    /// Forward substitution.
    fn solve(&self, values: impl Iterator<Item = f64>) -> Vec<f64> {
        let mut solved = Vec::new();
        for (row, value) in self.0.iter().zip(values) {
            solved.push((value - dot(row, &solved)) / row[solved.len()]);
        }
        solved
    }
}

impl Figure {
    pub fn at(&self, Untried(known): &Untried) -> Guess {
        let unknown = (1.0 - dot(known, known)).max(0.0).sqrt();
        Guess {
            mean: self.mean + dot(known, &self.weights),
            deviation: (self.deviation * unknown).max(1e-9),
        }
    }
}

impl Guess {
    /// The probability of a value below the limit.
    pub fn below(&self, limit: f64) -> f64 {
        libm::erfc((self.mean - limit) / self.deviation / std::f64::consts::SQRT_2) / 2.0
    }

    /// By how much the value is below the limit on average, if one above it counts as 0: the expected improvement.
    pub fn gain(&self, limit: f64) -> f64 {
        let z = (limit - self.mean) / self.deviation;
        let density = libm::exp(-z * z / 2.0) / std::f64::consts::TAU.sqrt();
        self.deviation * (z * self.below(limit) + density)
    }
}

/// Most of the time of a guess is spent here, and `release` does not optimise iterators away in this crate.
fn dot(a: &[f64], b: &[f64]) -> f64 {
    let (mut sum, mut at, count) = (-0.0, 0, a.len().min(b.len()));
    while at < count {
        sum += a[at] * b[at];
        at += 1;
    }
    sum
}
