//! Chooses requests of a replication: the slowest successful ones, and failed ones of every kind and time. Its
//! memory does not grow with the number of requests.

use super::record::{Chosen, Ended};
use clock::{Duration, Instant};
use itertools::Itertools;
use policy::Outcome;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A request of a workload, by the workload's index and its random key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Request {
    pub(super) started: Instant,
    pub(super) workload: u32,
    /// How many requests have ended before it. Of two that began together, this makes one the earlier.
    pub(super) place: u64,
    pub(super) key: u64,
}

/// Gets every request that has ended, and keeps a few.
#[derive(Debug)]
pub(super) struct Picker {
    slowest: usize,
    failed: usize,
    slow: BTreeSet<(Duration, Reverse<Request>)>,
    /// Requests that take less time are not among the slowest.
    too_fast: Duration,
    /// By number of the outcome.
    failures: BTreeMap<u8, EvenSample>,
    /// The number of each outcome, by workload.
    pub(super) counts: BTreeMap<u32, Ended>,
}

impl Picker {
    pub(super) fn new(slowest: u32, failed: u32) -> Self {
        Self {
            slowest: slowest as usize,
            failed: failed as usize,
            slow: BTreeSet::new(),
            too_fast: Duration::ZERO,
            failures: BTreeMap::new(),
            counts: BTreeMap::new(),
        }
    }

    pub(super) fn ended(&mut self, now: Instant, request: Request, outcome: Outcome) {
        let ended = self.counts.entry(request.workload).or_default();
        if outcome.is_success() {
            ended.succeeded += 1;
            // Of equally slow requests, the first one.
            let key = (now.since(request.started), Reverse(request));
            if key.0 < self.too_fast {
                return;
            }
            self.slow.insert(key);
            if self.slow.len() > self.slowest {
                self.too_fast = self.slow.pop_first().map_or(key.0, |dropped| dropped.0);
            }
            return;
        }
        *ended.failed.entry(outcome.name().to_owned()).or_default() += 1;
        if self.failed > 0 {
            let most = 2 * self.failed;
            let kind = self.failures.entry(outcome as u8);
            kind.or_insert_with(|| EvenSample::new(most)).add(request);
        }
    }

    /// The slowest first; then failed ones in the order in which they began. The kinds of failure take turns,
    /// the most frequent first, until there are enough; each kind is sampled evenly over its failures, in the
    /// order in which they ended.
    pub(super) fn chosen(&self) -> Vec<(Request, Chosen)> {
        let slow = self.slow.iter().rev();
        let slow = slow.map(|(_, Reverse(request))| (*request, Chosen::Slowest));
        let mut kinds: Vec<&EvenSample> = self.failures.values().collect();
        kinds.sort_by_key(|kind| Reverse(kind.seen));
        let mut shares = vec![0; kinds.len()];
        let rounds = kinds.iter().map(|kind| kind.kept.len()).max().unwrap_or(0);
        let turns = |round| kinds.iter().positions(move |kind| round < kind.kept.len());
        for kind in (0..rounds).flat_map(turns).take(self.failed) {
            shares[kind] += 1;
        }
        let taken = kinds.iter().zip(shares);
        let mut failed: Vec<_> = taken.flat_map(|(kind, share)| kind.take(share)).collect();
        failed.sort_unstable();
        let failed = failed.into_iter().map(|request| (request, Chosen::Failed));
        slow.chain(failed).collect()
    }
}

/// Keeps every n-th item, and doubles n when there are more than `most`.
#[derive(Debug)]
struct EvenSample {
    most: usize,
    step: u64,
    seen: u64,
    kept: Vec<Request>,
}

impl EvenSample {
    fn new(most: usize) -> Self {
        Self {
            most,
            step: 1,
            seen: 0,
            kept: Vec::new(),
        }
    }

    fn add(&mut self, request: Request) {
        if self.seen.is_multiple_of(self.step) {
            if self.kept.len() == self.most {
                self.kept = self.kept.iter().copied().step_by(2).collect();
                self.step *= 2;
            }
            if self.seen.is_multiple_of(self.step) {
                self.kept.push(request);
            }
        }
        self.seen += 1;
    }

    /// This many of the kept items, at even steps.
    fn take(&self, share: usize) -> impl Iterator<Item = Request> + '_ {
        let kept = self.kept.len();
        (0..share).map(move |i| self.kept[(2 * i + 1) * kept / (2 * share)])
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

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
}
