//! Tests of `system::notation::numbers`.

use system::notation::numbers::*;

#[test]
fn durations_have_three_digits() {
    let shown = [0.2, 999.0, 999.9, 1234.0, 790_000.0, 2.5e9, 9.999e8, 1.2e12].map(duration);
    assert_eq!(
        shown,
        [
            "0s", "999ns", "1us", "1.23us", "790us", "2.5s", "1s", "1200s"
        ]
    );
}
