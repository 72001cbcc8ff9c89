//! The same random operations on these types and on those of the standard library give the same results.

use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use stormglass_sorted::{Order, Ordered, SortedMap, SortedSet};

/// Few keys, so that many are equal. The values tell the equal ones apart.
fn entries() -> impl Strategy<Value = Vec<(u8, u16)>> {
    prop::collection::vec((0..24u8, any::<u16>()), 0..60)
}

proptest! {
    #[test]
    fn sorts_are_stable(items in entries()) {
        let mut expected = items.clone();
        expected.sort_by_key(|item| item.0);
        let mut by_key = items.clone();
        by_key.order_by_key(|item| item.0);
        prop_assert_eq!(&by_key, &expected);
        let by_cached_key = items.iter().copied().ordered_by_cached_key(|item| item.0);
        prop_assert_eq!(&Vec::from_iter(by_cached_key), &expected);
        expected.sort();
        prop_assert_eq!(Vec::from_iter(items.into_iter().ordered()), expected);
    }

    #[test]
    fn a_map_is_a_b_tree(start in entries(), changes in entries()) {
        let mut map = SortedMap::from_iter(start.clone());
        let mut tree = BTreeMap::from_iter(start);
        for (key, value) in changes {
            let map_before = map.clone();
            let tree_before = tree.clone();
            match value % 5 {
                0 => prop_assert_eq!(map.insert(key, value), tree.insert(key, value)),
                1 => prop_assert_eq!(map.remove(&key), tree.remove(&key)),
                2 => prop_assert_eq!(
                    map.entry(key).and_modify(|old| *old /= 2).or_insert(value),
                    tree.entry(key).and_modify(|old| *old /= 2).or_insert(value)
                ),
                3 => {
                    let is_taken = |own: &u8, _: &mut u16| own % 12 == key;
                    prop_assert!(map.take_if(is_taken).into_iter().eq(tree.extract_if(.., is_taken)));
                }
                _ => prop_assert!(map.range(key..=key + 4).rev().eq(tree.range(key..=key + 4).rev())),
            }
            prop_assert_eq!(map.get_key_value(&key), tree.get_key_value(&key));
            prop_assert_eq!(map.cmp(&map_before), tree.cmp(&tree_before));
            prop_assert_eq!(format!("{map:?}"), format!("{tree:?}"));
        }
    }

    #[test]
    fn a_set_is_a_b_tree(start in entries(), changes in entries()) {
        let mut set = SortedSet::from_iter(start.iter().map(|entry| entry.0));
        let mut tree = BTreeSet::from_iter(start.iter().map(|entry| entry.0));
        let first_set = set.clone();
        let first_tree = tree.clone();
        for (key, choice) in changes {
            if choice % 2 == 0 {
                prop_assert_eq!(set.insert(key), tree.insert(key));
            } else {
                prop_assert_eq!(set.remove(&key), tree.remove(&key));
            }
            let bounds = (Bound::Excluded(key / 2), Bound::Excluded(key + 1));
            prop_assert!(set.range(bounds).eq(tree.range(bounds)));
            prop_assert!(set.difference(&first_set).eq(tree.difference(&first_tree)));
            prop_assert!(set.intersection(&first_set).eq(tree.intersection(&first_tree)));
            prop_assert_eq!(set.is_subset(&first_set), tree.is_subset(&first_tree));
            prop_assert_eq!(set.is_disjoint(&first_set), tree.is_disjoint(&first_tree));
            prop_assert!(set.iter().eq(&tree));
        }
    }
}
