//! Tests of `diagnosis::summary::impact`.

use diagnosis::summary::impact::worst_share;

#[test]
fn a_nearly_empty_window_is_not_the_worst() {
    assert_eq!(
        worst_share(&[(30.0, 3.0), (1.0, 1.0), (19.0, 3.0)], 20.0),
        0.2
    );
    assert_eq!(worst_share(&[(1.0, 1.0), (3.0, 0.0)], 20.0), 0.25);
}
