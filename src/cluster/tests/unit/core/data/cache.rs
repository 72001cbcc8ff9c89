//! Tests of `core::data::cache`.

use clock::{Duration, Instant};
use engine::Bits;
use stormglass_cluster::core::data::cache::*;

fn at(seconds: u64) -> Instant {
    Instant::ZERO + Duration::from_secs(seconds)
}

fn has(contents: &mut Contents, now: Instant, key: u32) -> bool {
    contents.find(now, key, Duration::from_secs(10), Duration::ZERO) != Lookup::Miss
}

#[test]
fn the_least_recently_used_leaves_first() {
    let mut contents = Contents::default();
    for key in [1, 2] {
        contents.put(key, at(0), 1.0, 2, false);
    }
    assert!(has(&mut contents, at(0), 1));
    contents.put(3, at(0), 1.0, 2, false);
    let found = [1, 2, 3].map(|key| has(&mut contents, at(0), key));
    assert_eq!(found, [true, false, true]);
}

#[test]
fn an_entry_lives_for_its_time_and_is_there_once() {
    let mut contents = Contents::default();
    contents.put(1, at(0), 1.0, 2, false);
    assert!(has(&mut contents, at(9), 1));
    assert!(!has(&mut contents, at(10), 1));
    assert!(!has(&mut contents, at(9), 1));
    contents.put(1, at(10), 1.0, 2, false);
    contents.put(1, at(20), 1.0, 2, false);
    contents.put(2, at(20), 1.0, 2, false);
    assert!(has(&mut contents, at(25), 1) && has(&mut contents, at(25), 2));
}

/// Compared with a list of the keys in the order of their last use.
#[test]
fn it_matches_an_lru_list_in_bounded_memory() {
    let (mut contents, mut list) = (Contents::default(), Vec::new());
    let mut bits = engine::Stream::new(1);
    for _ in 0..5_000 {
        let key = bits.below(24);
        assert_eq!(has(&mut contents, at(0), key), list.contains(&key));
        if !list.contains(&key) {
            contents.put(key, at(0), 1.0, 20, false);
        }
        list.retain(|&other| other != key);
        list.insert(0, key);
        list.truncate(20);
        assert!(contents.used.len() <= 4 * 21);
    }
}

#[test]
fn a_cache_of_capacity_zero_keeps_nothing() {
    let mut contents = Contents::default();
    contents.put(1, at(0), 1.0, 0, false);
    assert!(!has(&mut contents, at(0), 1));
}
