//! Tests of `core::slot_set`.

use stormglass_cluster::core::slot_set::*;

#[test]
fn strides_are_those_of_a_sorted_list() {
    let mut slots = Vec::from_iter((0..30).map(|n| n * n));
    let mut set = SlotSet::default();
    slots.iter().rev().for_each(|slot| set.insert(*slot));
    set.remove(slots.remove(8));
    assert_eq!(set.len(), slots.len());
    for (skipped, stride) in [(0, 1), (2, 3), (0, 29), (28, 29), (29, 1)] {
        let expected = slots.iter().copied().skip(skipped).step_by(stride);
        assert!(
            set.strided(skipped, stride).eq(expected),
            "{skipped}, {stride}"
        );
    }
}
