//! Tests of `metrics::moments`.

use metrics::moments::*;

#[test]
fn the_longer_of_two_normal_times_has_the_known_moments() {
    let one = Moments {
        mean: 10.0,
        variance: 1.0,
    };
    let (both, pi) = (one.beside(one), std::f64::consts::PI);
    assert!(
        (both.mean - 10.0 - 1.0 / pi.sqrt()).abs() < 1e-9
            && (both.variance - 1.0 + 1.0 / pi).abs() < 1e-9
    );
}
