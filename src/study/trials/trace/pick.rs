//! Chooses requests of a replication: the slowest successful ones, and failed ones of every kind and time. Its
//! memory does not grow with the number of requests.

use super::record::{Chosen, Ended};
use clock::{Duration, Instant};
use itertools::Itertools;
use policy::Outcome;
use sorted::Order;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A request of a workload, by the workload's index and its random key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Request {
    pub started: Instant,
    pub workload: u32,
    /// How many requests have ended before it. Of two that began together, this makes one the earlier.
    pub place: u64,
    pub key: u64,
}

/// Gets every request that has ended, and keeps a few.
#[derive(Debug)]
pub struct Picker {
    slowest: usize,
    failed: usize,
    slow: BTreeSet<(Duration, Reverse<Request>)>,
    /// Requests that take less time are not among the slowest.
    too_fast: Duration,
    /// By number of the outcome.
    failures: BTreeMap<u8, EvenSample>,
    /// The number of each outcome, by workload.
    pub counts: BTreeMap<u32, Ended>,
}

impl Picker {
    pub fn new(slowest: u32, failed: u32) -> Self {
        Self {
            slowest: slowest as usize,
            failed: failed as usize,
            slow: BTreeSet::new(),
            too_fast: Duration::ZERO,
            failures: BTreeMap::new(),
            counts: BTreeMap::new(),
        }
    }

    pub fn ended(&mut self, now: Instant, request: Request, outcome: Outcome) {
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
    pub fn chosen(&self) -> Vec<(Request, Chosen)> {
        let slow = self.slow.iter().rev();
        let slow = slow.map(|(_, Reverse(request))| (*request, Chosen::Slowest));
        let mut kinds: Vec<&EvenSample> = self.failures.values().collect();
        kinds.order_by_key(|kind| Reverse(kind.seen));
        let mut shares = vec![0; kinds.len()];
        let rounds = kinds.iter().map(|kind| kind.kept.len()).max().unwrap_or(0);
        let turns = |round| kinds.iter().positions(move |kind| round < kind.kept.len());
        for kind in (0..rounds).flat_map(turns).take(self.failed) {
            shares[kind] += 1;
        }
        let taken = kinds.iter().zip(shares);
        let mut failed: Vec<_> = taken.flat_map(|(kind, share)| kind.take(share)).collect();
        failed.order();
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
