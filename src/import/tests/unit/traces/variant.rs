//! Tests of `traces::variant`.

use sorted::SortedMap;
use traces::requests::Target;
use traces::variant::*;

fn steps(text: &str) -> Vec<Group> {
    let call = |letter: u8| vec![(Target::Endpoint(u32::from(letter)), 1)];
    text.bytes().map(call).collect()
}

#[test]
fn a_subset_of_the_calls_is_the_same_variant() {
    let variant = |text: &str, weight: u32| {
        let mut variant = Variant {
            weight,
            ..Variant::new(&steps(text))
        };
        variant
            .stages
            .iter_mut()
            .for_each(|stage| stage.count(1, weight));
        variant
    };
    let mut all = variant("abcd", 2);
    assert!(all.take_in(&mut variant("acd", 1)));
    assert_eq!(all.stages[1].times, SortedMap::from([(0, 1), (1, 2)]));
    assert_eq!(all.weight, 3);
    assert!(!all.take_in(&mut variant("acb", 1)));
    assert!(!all.take_in(&mut variant("", 1)));
}
