//! The ordered map against `BTreeMap`.

use proptest::prelude::*;
use std::collections::BTreeMap;
use stormglass_protocol::ordered_map::OrderedMap;

proptest! {
    #[test]
    fn it_does_what_a_btree_map_does(
        steps in prop::collection::vec((0..7u8, 0..40u32, any::<u16>()), 0..200),
    ) {
        let mut map = OrderedMap::new();
        let mut model = BTreeMap::new();
        for (step, key, value) in steps {
            match step {
                0 | 1 => prop_assert_eq!(map.insert(key, value), model.insert(key, value)),
                2 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                3 if key == 0 => {
                    map.retain(|_, _| false);
                    model.clear();
                }
                3 => prop_assert_eq!(map.get_mut(&key), model.get_mut(&key)),
                4 => prop_assert_eq!(map.get_or_default(key), model.entry(key).or_default()),
                5 => {
                    map.retain(|k, v| k % 3 != key % 3 || *v < value);
                    model.retain(|k, v| k % 3 != key % 3 || *v < value);
                }
                _ => {
                    map.values_mut().for_each(|v| *v ^= value);
                    model.values_mut().for_each(|v| *v ^= value);
                }
            }
            prop_assert_eq!(map.get(&key), model.get(&key));
            prop_assert_eq!((map.len(), map.is_empty()), (model.len(), model.is_empty()));
            prop_assert!(map.iter().eq(model.iter()));
        }
        prop_assert_eq!(format!("{map:?}"), format!("{model:?}"));
    }
}

#[test]
fn it_keeps_its_entries_while_it_grows_and_shrinks() {
    // Keys that differ only in their upper half, only in the lower one, or in both.
    let key = |n: u64| [(n, 0), (0, n << 32), (n, n)][n as usize % 3];
    let mut map = OrderedMap::new();
    for n in 0..20_000 {
        assert_eq!(map.insert(key(n), n), None);
    }
    for n in (0..20_000).filter(|n| n % 100 != 0) {
        assert_eq!(map.remove(&key(n)), Some(n));
    }
    let left: BTreeMap<_, _> = (0..200).map(|n| (key(100 * n), 100 * n)).collect();
    assert!(map.iter().eq(left.iter()));
    assert!((0..20_000).all(|n| map.get(&key(n)) == left.get(&key(n))));
}
