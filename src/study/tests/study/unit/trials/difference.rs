//! Tests of `trials::difference`.

use stats::Paired;
use trials::difference::*;

/// The differences -1, -2 and -3 have a standard error of 0.577. Student's factors for them are 2.920 at 90 %, and
/// 4.303 at 95 %. So the intervals are -2 ± 1.686 and -2 ± 2.484, however much the replications differ.
#[test]
fn a_difference_and_its_absence_both_need_evidence() {
    let pairs = Paired::from_iter([(10.0, 9.0), (50.0, 48.0), (90.0, 87.0)]);
    let Difference::Better(estimate) = Difference::of(&pairs, 1.0, 0.1) else {
        panic!("the interval excludes 0");
    };
    assert!((estimate.low.unwrap() + 3.686).abs() < 1e-3);
    assert!(Difference::is_better(&pairs, 1.0, 0.1));
    for (tolerance, error, expected) in [
        (1.0, 0.05, Difference::Unknown),
        (3.68, 0.1, Difference::Unknown),
        (3.69, 0.1, Difference::Same),
    ] {
        assert_eq!(Difference::of(&pairs, tolerance, error), expected);
        assert!(!Difference::is_better(&pairs, tolerance, error));
    }
}

#[test]
fn one_pair_shows_nothing() {
    let pairs = paired(&[Some(1.0), None], &[Some(1.0), Some(9.0)]);
    assert_eq!(Difference::of(&pairs, 1.0, 0.05), Difference::Unknown);
}
