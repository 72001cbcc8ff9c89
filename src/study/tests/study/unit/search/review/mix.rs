//! Tests of `search::review::mix`.

use search::review::mix::{dot, subtract, weighted_sums};

#[test]
fn mixes_between_two_others_need_no_runs() {
    let mixes = [
        [1.0, 1.0, 1.0],
        [1.2, 0.8, 1.0],
        [1.8, 0.2, 1.0],
        [0.5, 0.5, 2.0],
    ]
    .map(Vec::from);
    assert_eq!(weighted_sums(mixes[..3].iter()).0, [2, 0]);
    let (chosen, weights) = weighted_sums(mixes.iter());
    assert_eq!(chosen.len(), 3);
    for (mut rest, weights) in mixes.clone().into_iter().zip(weights) {
        for (weight, at) in weights.into_iter().zip(&chosen) {
            subtract(&mut rest, weight, &mixes[*at]);
        }
        assert!(dot(&rest, &rest) < 1e-20, "{rest:?}");
    }
}
