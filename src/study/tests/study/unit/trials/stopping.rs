//! Tests of `trials::stopping`.

use trials::stopping::*;

/// A half-width of 10/√n is 1.6 from 39.06 replications on.
#[test]
fn the_widest_interval_decides() {
    let asked = |max| {
        let mut counts = Vec::new();
        let is_precise = until_precise(6, max, |count| {
            counts.push(count);
            let now = 10.0 / f64::from(count).sqrt();
            Ok([5.0, 1.6].map(|wanted| HalfWidth { now, wanted }).into())
        });
        (counts, is_precise.unwrap())
    };
    assert_eq!(asked(100), (vec![6, 12, 24, 40], true));
    assert_eq!(asked(30), (vec![6, 12, 24, 30], false));
}
