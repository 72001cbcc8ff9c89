//! The exponential function for random draws: the same bits on every machine, in half the time of `libm`.

/// The steps from one power of two to the next.
const STEPS: usize = 256;
/// A step, `ln 2 / 256`, in two parts: products of the first with whole numbers up to 2^21 are exact.
const STEP: f64 = 0.693_147_180_369_123_8 / STEPS as f64;
const STEP_REST: f64 = 1.908_214_929_270_587_7e-10 / STEPS as f64;

/// `2^(i/256)`, computed with 63 binary places.
static ROOTS: [f64; STEPS] = {
    const ONE: u128 = 1 << 63;
    let (mut root, mut i) = (2 * ONE, 1);
    while i < STEPS {
        (root, i) = ((root * ONE).isqrt(), 2 * i);
    }
    let (mut roots, mut power, mut i) = ([0.0; STEPS], ONE, 0);
    while i < STEPS {
        roots[i] = power as f64 / ONE as f64;
        (power, i) = (power * root / ONE, i + 1);
    }
    roots
};

/// Adding this rounds a float to a whole number, which is then in its lowest bits.
const ROUND: f64 = 1.5 * (1_u64 << 52) as f64;

/// `e^x`, with a relative error of at most 2^-51.
#[inline(always)]
pub fn exp(x: f64) -> f64 {
    // x = k steps + rest, with at most half a step as the rest.
    let steps = x * (STEPS as f64 / std::f64::consts::LN_2) + ROUND;
    // Counted from 2^-1022, where the exponents of floats begin.
    let k = (steps.to_bits()).wrapping_sub(ROUND.to_bits() - 1022 * STEPS as u64);
    if k >= 2045 * STEPS as u64 {
        std::hint::cold_path();
        return libm::exp(x);
    }
    let rest = x - (steps - ROUND) * STEP - (steps - ROUND) * STEP_REST;
    // Taylor's series: the next term is below 2^-54.
    let beyond = rest + rest * rest * (0.5 + rest * (1.0 / 6.0 + rest * (1.0 / 24.0)));
    let power = ROOTS[k as usize % STEPS] * f64::from_bits((k / STEPS as u64 + 1) << 52);
    power + power * beyond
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
