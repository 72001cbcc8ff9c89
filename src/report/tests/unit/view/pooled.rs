//! Tests of `view::pooled`.

use std::collections::BTreeMap;
use stormglass_report::view::pooled::*;

/// Five requests in each window. One fails in every eighth, and all from window 80 to 88.
#[test]
fn steady_failures_become_one_share_and_an_outage_stays() {
    let failures = |at: usize| match at {
        80..88 => 5.0,
        _ => f64::from(at % 8 == 4),
    };
    let mut succeeded = Vec::from_iter((0..240).map(|at| 5.0 - failures(at)));
    let mut kinds = BTreeMap::from([("error".into(), (0..240).map(failures).collect())]);
    pool(&mut succeeded, &mut kinds, 1.0, &[]);
    for (at, failed) in kinds["error"].iter().enumerate() {
        let expected = if (80..88).contains(&at) { 5.0 } else { 0.125 };
        assert!((failed - expected).abs() < 1e-9, "{at}: {failed}");
        assert!((failed + succeeded[at] - 5.0).abs() < 1e-9);
    }
}
