//! Tests of `measured`.

use stormglass_api::measured::*;

#[test]
fn few_requests_do_not_bound_a_high_quantile() {
    let ranks = |count, share| ranks(count, share, 0.025);
    // The intervals of the median are those of the sign test.
    assert_eq!(ranks(10, 0.5), (Some(2), Some(9)));
    assert_eq!(ranks(20, 0.5), (Some(6), Some(15)));
    assert_eq!(ranks(5, 0.5), (None, None));
    // 0.99^367 > 2.5 % > 0.99^368, and 0.95^71 > 2.5 % > 0.95^72.
    let bounded = |count, share| ranks(count, share).1.is_some();
    assert_eq!([367, 368].map(|count| bounded(count, 0.99)), [false, true]);
    assert_eq!([71, 72].map(|count| bounded(count, 0.95)), [false, true]);
}
