//! The exponential function for random draws: the same bits on every machine, in half the time of `libm`.

/// `2^(i/16)`.
const ROOTS: [f64; 16] = [
    1.0,
    1.044_273_782_427_413_8,
    1.090_507_732_665_257_7,
    1.138_788_634_756_691_6,
    1.189_207_115_002_721,
    1.241_857_812_073_484,
    1.296_839_554_651_009_6,
    1.354_255_546_936_892_7,
    std::f64::consts::SQRT_2,
    1.476_826_145_939_499_3,
    1.542_210_825_407_940_7,
    1.610_490_331_949_254_3,
    1.681_792_830_507_429,
    1.756_252_160_373_299_5,
    1.834_008_086_409_342_4,
    1.915_206_561_397_147_4,
];

const STEPS: f64 = ROOTS.len() as f64;
/// A step, `ln 2 / 16`, in two parts: products of the first with whole numbers up to 2^21 are exact.
const STEP: f64 = 0.043_321_698_773_070_24;
const STEP_REST: f64 = 1.192_634_330_794_117_3e-11;

/// With this added, a number has no room for a fraction, and its lowest bits are a whole number.
const ROUND: f64 = 1.5 * (1_u64 << 52) as f64;

/// `e^x`, at most 2^-51 of it away.
#[inline(always)]
pub(crate) fn exp(x: f64) -> f64 {
    if !(-700.0..700.0).contains(&x) {
        std::hint::cold_path();
        return libm::exp(x);
    }
    // x = k steps + rest, with at most half a step as the rest.
    let steps = x * (STEPS / std::f64::consts::LN_2) + ROUND;
    let (k, whole) = (steps.to_bits() as i32, steps - ROUND);
    let rest = x - whole * STEP - whole * STEP_REST;
    // Taylor's series: the next term is below 2^-59.
    let tail = 1.0 / 24.0 + rest * (1.0 / 120.0 + rest * (1.0 / 720.0 + rest * (1.0 / 5040.0)));
    let square = rest * rest;
    let beyond = rest + square * (0.5 + rest * (1.0 / 6.0)) + square * square * tail;
    let root = ROOTS[(k & 15) as usize];
    let power = f64::from_bits(((1023 + (k >> 4)) as u64) << 52);
    (root + root * beyond) * power
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn as_exact_as_it_says() {
        let bound = 2_f64.powi(-51);
        for i in -699_999..700_000 {
            let x = f64::from(i) / 1000.0;
            let exact = libm::exp(x);
            assert!((exp(x) / exact - 1.0).abs() <= bound, "e^{x}");
        }
    }

    #[test]
    fn beyond_its_range_it_is_that_of_libm() {
        assert_eq!(exp(0.0), 1.0);
        assert_eq!(exp(-1e9), 0.0);
        assert_eq!(exp(710.0), f64::INFINITY);
        assert!(exp(f64::NAN).is_nan());
    }
}
