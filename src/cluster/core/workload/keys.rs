//! Which key (customer) a request comes from: Zipf's law over any number of keys, without a table.
//!
//! Rejection-inversion (Hörmann and Derflinger, "Rejection-inversion to generate variates from
//! monotone discrete distributions", ACM TOMACS 6, 1996): exact, and never more than a few draws. The
//! functions are `libm`'s, so that a key is the same on every machine.

use engine::Bits;

/// The keys of one workload.
#[derive(Clone, Debug)]
pub struct Keys {
    count: u32,
    zipf: f64,
    /// The hat's integral from the first key's left to the last key's right.
    pub low: f64,
    pub high: f64,
    /// A value closer than this to the key below is accepted without a look at the hat.
    pub close: f64,
}

impl Keys {
    pub fn new(keys: model::Keys) -> Self {
        let mut distribution = Self {
            count: keys.count,
            zipf: keys.zipf,
            low: 0.0,
            high: 0.0,
            close: 0.0,
        };
        distribution.low = distribution.integral(1.5) - 1.0;
        distribution.high = distribution.integral(f64::from(keys.count) + 0.5);
        distribution.close =
            2.0 - distribution.inverse(distribution.integral(2.5) - distribution.weight(2.0));
        distribution
    }

    /// A key below the count: the k-th has a share proportional to `k^-zipf`.
    pub fn draw(&self, bits: &mut impl Bits) -> u32 {
        if self.zipf == 0.0 {
            return bits.below(self.count);
        }
        loop {
            let area = self.high + bits.open_unit() * (self.low - self.high);
            if let Some(key) = self.quickly(area) {
                return key;
            }
            let x = self.inverse(area);
            let k = libm::floor(x + 0.5).clamp(1.0, f64::from(self.count));
            if k - x <= self.close || area >= self.integral(k + 0.5) - self.weight(k) {
                return k as u32 - 1;
            }
        }
    }

    /// The key of an area if a quicker, less exact [`inverse`](Self::inverse) leaves no doubt, as it nearly always does.
    #[inline(always)]
    pub fn quickly(&self, area: f64) -> Option<u32> {
        let power = 1.0 - self.zipf;
        let x = engine::exp(match power.abs() {
            0.0 => area,
            ..MIN_POWER => return None,
            _ => libm::log(1.0 + power * area) * power.recip(),
        });
        let k = engine::quickly_rounded(x)?.as_nanos();
        let is_sure = (k as f64 - x).abs() < self.close.min(0.5) - x * MAX_ERROR;
        (is_sure && (1..=self.count.into()).contains(&k)).then(|| k as u32 - 1)
    }

    /// `x^-zipf`.
    fn weight(&self, x: f64) -> f64 {
        libm::exp(-self.zipf * libm::log(x))
    }

    /// The integral of the weight from 1: `(x^(1-zipf) - 1) / (1 - zipf)`, or the logarithm.
    pub fn integral(&self, x: f64) -> f64 {
        let (log, power) = (libm::log(x), 1.0 - self.zipf);
        if libm::fabs(power * log) < TINY {
            return log;
        }
        libm::expm1(power * log) / power
    }

    pub fn inverse(&self, area: f64) -> f64 {
        let power = 1.0 - self.zipf;
        let scaled = power * area;
        if libm::fabs(scaled) < TINY {
            return libm::exp(area);
        }
        // Rounding must not take it below the pole.
        libm::exp(libm::log1p(scaled.max(-1.0)) / power)
    }
}

/// So near to 0 the ratio's limit is exact.
const TINY: f64 = 1e-12;

/// The quick inverse divides an error of 2^-53 by the power. From this power on, its relative error is far below the
/// maximum.
const MIN_POWER: f64 = 1e-3;
const MAX_ERROR: f64 = 1e-10;
