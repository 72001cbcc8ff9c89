//! Tests of `lint::hot_keys`.

use stormglass_model::lint::hot_keys::*;
use stormglass_model::types::Keys;

#[test]
fn the_share_of_the_hottest_key_follows_zipfs_law() {
    // The harmonic number of a million, π² ÷ 6, and 1 + 1/4 + 1/9.
    let sums = [
        (1, 3.0, 1.0),
        (5_000, 0.0, 5_000.0),
        (1_000_000, 1.0, 14.392_727),
        (u32::MAX, 2.0, 1.644_934),
        (3, 2.0, 49.0 / 36.0),
    ];
    for (count, zipf, sum) in sums {
        let share = hottest_share(Keys { count, zipf });
        assert!((share * sum - 1.0).abs() < 1e-6, "{count}, {zipf}: {share}");
    }
}
