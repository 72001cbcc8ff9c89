//! Tests of `core::nodes::cores`.

use engine::{Bits, Keyed};
use std::collections::BTreeMap;
use stormglass_cluster::core::SlotId;
use stormglass_cluster::core::nodes::cores::*;

/// The shares by their definition: the highest level at which all fit, found by bisection.
fn by_definition(capacity: f64, claims: &BTreeMap<SlotId, Claim>) -> Vec<f64> {
    let share = |claim: &Claim, level: f64| (claim.wanted as f64).min(level * claim.weight as f64);
    let (mut low, mut high) = (0.0, 1e3);
    for _ in 0..80 {
        let level = (low + high) / 2.0;
        let sum: f64 = claims.values().map(|claim| share(claim, level)).sum();
        *(if sum > capacity { &mut high } else { &mut low }) = level;
    }
    claims.values().map(|claim| share(claim, low)).collect()
}

#[test]
fn shares_follow_the_weights_after_any_change() {
    let (mut cores, mut claims, mut bits) = (Cores::new(4.0), BTreeMap::new(), Keyed::new(7));
    let mut short = BTreeMap::new();
    for _ in 0..3_000 {
        let id = SlotId::new(bits.below(9));
        if let Some(old) = claims.remove(&id) {
            cores.remove(id, old, short[&id]);
        }
        if bits.below(2) == 0 {
            let [wanted, weight] = [8, 4].map(|most| u64::from(1 + bits.below(most)) * 250_000);
            claims.insert(id, Claim { wanted, weight });
            short.insert(id, cores.insert(id, claims[&id]));
        }
        while let Some((moved, is_short)) = cores.rebalance() {
            short.insert(moved, is_short);
        }
        let shares = BTreeMap::from_iter(cores.shares());
        assert_eq!(shares.len(), claims.len());
        for (share, right) in shares.values().zip(by_definition(4.0 * PARTS, &claims)) {
            assert!((share - right).abs() < 1e-3, "{shares:?} of {claims:?}");
        }
    }
}
