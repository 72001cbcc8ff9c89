//! Numbers in warnings: three digits, and the units of the model language.

use clock::Duration;

/// A time in nanoseconds, rounded up so that it stays above what it is compared with.
pub fn format_ns(ns: f64) -> String {
    // A duration would show NaN as 0.
    debug_assert!(!ns.is_nan());
    if ns >= 1e18 {
        return "an unlimited time".to_owned();
    }
    Duration::from_nanos_f64(rounded(ns, f64::ceil)).to_string()
}

/// A rate per second.
pub fn rate(per_second: f64) -> String {
    format!("{}/s", figure(per_second))
}

/// A plain number.
pub fn figure(x: f64) -> String {
    rounded(x, f64::round).to_string()
}

/// A plain number, rounded up.
pub fn at_least(x: f64) -> String {
    rounded(x, f64::ceil).to_string()
}

/// To three significant digits.
fn rounded(x: f64, to: fn(f64) -> f64) -> f64 {
    if !(x > 0.0 && x.is_finite()) {
        return x;
    }
    let digits = libm::floor(libm::log10(x)) as i32;
    if digits >= 2 {
        let unit = libm::pow(10.0, f64::from(digits - 2));
        // Removes the rounding error of floats above a round figure.
        return to(x / unit * (1.0 - 1e-12)) * unit;
    }
    let parts = libm::pow(10.0, f64::from(2 - digits));
    to(x * parts * (1.0 - 1e-12)) / parts
}
