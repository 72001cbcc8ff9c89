//! Tests of `trials::trace::pick`.

use clock::{Duration, Instant};
use policy::Outcome;
use proptest::prelude::*;
use trials::trace::pick::*;
use trials::trace::record::Chosen;

fn request(number: u64) -> Request {
    Request {
        started: Instant::from_nanos(number * 10),
        workload: 0,
        place: number,
        key: number,
    }
}

/// One request every 10 ns, with the given latencies and outcomes.
fn picked(pick: &mut Picker, ends: &[(u64, Outcome)]) -> Vec<(u64, Chosen)> {
    for (number, &(latency, outcome)) in ends.iter().enumerate() {
        let request = request(number as u64);
        let end = request.started + Duration::from_nanos(latency);
        pick.ended(end, request, outcome);
    }
    let chosen = pick.chosen().into_iter();
    chosen.map(|(r, chosen)| (r.key, chosen)).collect()
}

#[test]
fn the_slowest_come_first_and_of_equals_the_earlier() {
    let latencies = [5, 9, 7, 9, 1].map(|l| (l, Outcome::Success));
    let found = picked(&mut Picker::new(3, 3), &latencies);
    let slow = |n| (n, Chosen::Slowest);
    assert_eq!(found, [slow(1), slow(3), slow(2)]);
}

#[test]
fn a_rare_kind_of_failure_is_not_lost_among_many() {
    let mut ends = vec![(1, Outcome::Timeout); 10_000];
    ends[777] = (1, Outcome::Error);
    let mut pick = Picker::new(2, 4);
    let found = picked(&mut pick, &ends);
    assert_eq!(found.len(), 4);
    assert!(found.contains(&(777, Chosen::Failed)));
    assert_eq!(pick.counts[&0].failed["timeout"], 9999);
}

#[test]
fn no_failure_is_picked_unless_requested() {
    assert_eq!(
        picked(
            &mut Picker::new(0, 0),
            &[(1, Outcome::Error), (1, Outcome::Success)]
        ),
        []
    );
}

proptest! {
    #[test]
    fn failures_are_taken_from_the_whole_run(n in 1..3000_u64, most in 1..20_u32) {
        let ends = vec![(3, Outcome::Error); n as usize];
        let found = picked(&mut Picker::new(0, most), &ends);
        prop_assert_eq!(found.len() as u64, n.min(most.into()));
        let numbers: Vec<u64> = found.iter().map(|(number, _)| *number).collect();
        prop_assert!(numbers.is_sorted_by(|a, b| a < b));
        // There is one in every stretch of twice the even share.
        let stretch = 2 * n / numbers.len() as u64 + 1;
        let ends = numbers.iter().copied().chain([n]);
        let starts = [0].into_iter().chain(numbers.iter().copied());
        for (from, to) in starts.zip(ends) {
            prop_assert!(to - from <= stretch, "{:?}", numbers);
        }
    }
}
