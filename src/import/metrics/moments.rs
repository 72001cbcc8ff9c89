//! The mean and the variance of durations that follow each other, or run side by side.

use system::notation::normal_below;

#[derive(Clone, Copy, Default)]
pub struct Moments {
    pub mean: f64,
    pub variance: f64,
}

impl Moments {
    pub(super) fn then(self, next: Self) -> Self {
        Self {
            mean: self.mean + next.mean,
            variance: self.variance + next.variance,
        }
    }

    /// So many in a row. A fraction is the chance of one more.
    pub(super) fn repeated(self, times: f64) -> Self {
        let chance = times.fract();
        let variance = times * self.variance + chance * (1.0 - chance) * self.mean * self.mean;
        Self {
            mean: times * self.mean,
            variance,
        }
    }

    /// The longer of two, as if both were normal (Clark, 1961).
    pub fn beside(self, other: Self) -> Self {
        let spread = (self.variance + other.variance).sqrt().max(1e-9);
        let z = (self.mean - other.mean) / spread;
        let (chance, density) = (
            normal_below(z),
            libm::exp(-0.5 * z * z) / std::f64::consts::TAU.sqrt(),
        );
        let square = |one: Self| one.variance + one.mean * one.mean;
        let mean = self.mean * chance + other.mean * (1.0 - chance) + spread * density;
        let squares = square(self) * chance
            + square(other) * (1.0 - chance)
            + (self.mean + other.mean) * spread * density;
        Self {
            mean,
            variance: (squares - mean * mean).max(0.0),
        }
    }
}
