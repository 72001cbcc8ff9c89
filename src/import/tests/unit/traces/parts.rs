//! Tests of `traces::parts`.

use traces::parts::*;

#[test]
fn values_are_repeated_by_their_weights() {
    assert_eq!(unweighted(vec![(1, 5), (2, 5), (3, 5)]), [1, 2, 3]);
    assert_eq!(
        unweighted(vec![(1, 1), (2, 1), (3, 49), (4, 49)]),
        [3, 3, 4, 4]
    );
}
