//! Tries single faults, then pairs of harmless ones, then larger sets; the likeliest first, and within a budget.
//!
//! Nothing is concluded from a larger or smaller fault, because faults can mask each other.

use super::Coverage;
use super::examiner::{Effect, Examiner, Finding};
use super::minutes::Odds;
use super::staged::Tested;
use crate::catalogue::{Entry, Kind, Mirrors, Shape};
use itertools::Itertools;
use record::error::StudyError;
use sorted::{Order, Ordered};
use std::collections::BTreeMap;

/// The events for single faults, for pairs, and for each larger size.
const BUDGETS: [f64; 3] = [400e6, 120e6, 10e6];
/// No more sets of one size are looked at.
const MAX_SETS: f64 = 12_000.0;
/// A part of a weakness that leaves less than this is confirmed to be harmless.
const CLOSE: f64 = 0.6;

/// Positions in the catalogue, rising.
pub(super) type Faults = Vec<usize>;

/// The state of a search.
pub(super) struct Search<'a> {
    pub(super) examiner: Examiner<'a>,
    mirrors: Mirrors,
    findings: BTreeMap<Shape, Finding>,
    /// All that were looked at, also those for which the budget did not last.
    sets: BTreeMap<Faults, Shape>,
    pub(super) coverage: Vec<Coverage>,
    /// The share of time in which a set is there that was not run.
    pub(super) not_run: f64,
}

impl<'a> Search<'a> {
    pub(super) fn new(examiner: Examiner<'a>, mirrors: Mirrors) -> Self {
        Self {
            examiner,
            mirrors,
            findings: BTreeMap::new(),
            sets: BTreeMap::new(),
            coverage: Vec::new(),
            not_run: 0.0,
        }
    }

    /// After an error, it has what was found until then.
    pub(super) fn run(&mut self, max_faults: usize) -> Result<(), StudyError> {
        let entries = &self.examiner.entries;
        let shares = Vec::from_iter(entries.iter().map(|entry| Odds::of(&[entry], 1.0).share));
        let mut parts = Vec::from_iter(0..entries.len());
        parts.order_by(|a, b| shares[*b].total_cmp(&shares[*a]));
        let (mut outcome, mut is_complete) = (Ok(()), true);
        for size in 1..=max_faults + 1 {
            let is_wanted = size <= max_faults && outcome.is_ok() && is_complete;
            let pool = match size {
                _ if !is_wanted => 0,
                1 => parts.len(),
                _ => pool(parts.len(), size),
            };
            let mut sets = subsets(&parts[..pool], size);
            sets.retain(|set| self.may_be_minimal(set));
            let share = |set: &Faults| set.iter().map(|at| shares[*at]).product::<f64>();
            if !sets.is_empty() {
                outcome = self.try_all(&sets, &share);
            }
            let untried = Vec::from_iter(sets.iter().filter(|set| self.finding(set).is_none()));
            is_complete = is_wanted && untried.is_empty();
            let outside = |of: &dyn Fn(usize) -> f64| {
                let sum = |parts: &[usize]| sum_of_products(parts.iter().map(|at| of(*at)), size);
                (sum(&parts) - sum(&parts[..pool])).max(0.0)
            };
            self.not_run +=
                untried.iter().map(|set| share(set)).sum::<f64>() + outside(&|at| shares[at]);
            if size <= max_faults {
                self.coverage.push(Coverage {
                    faults: size as u32,
                    sets: (sets.len() as u64).saturating_add(outside(&|_| 1.0) as u64),
                    tried: (sets.len() - untried.len()) as u64,
                });
            }
            parts.retain(|at| self.effect(&[*at]).is_none_or(|it| it == Effect::None));
        }
        outcome
    }

    /// Whether all its parts are harmless, and none only repeats a part of another.
    fn may_be_minimal(&self, set: &[usize]) -> bool {
        if let [a, b] = set {
            let (a, b) = (&self.examiner.entries[*a], &self.examiner.entries[*b]);
            let within =
                |a: &Entry, b: &Entry| a.hits.iter().all(|hit| b.hits.binary_search(hit).is_ok());
            if a.effect == b.effect && (within(a, b) || within(b, a)) {
                return false;
            }
        }
        // Surges of all workloads together are an entry of their own, with its own rate.
        let entries = &self.examiner.entries;
        let is_surge = |entry: &Entry| entry.kind == Kind::Surge;
        if set.len() > 1
            && set.iter().all(|at| is_surge(&entries[*at]))
            && entries
                .iter()
                .any(|entry| is_surge(entry) && entry.hits.len() == set.len())
        {
            return false;
        }
        let is_harmless = |part: &Faults| self.effect(part) == Some(Effect::None);
        set.len() == 1 || subsets(set, set.len() - 1).iter().all(is_harmless)
    }

    fn try_all(
        &mut self,
        sets: &[Faults],
        share: &dyn Fn(&Faults) -> f64,
    ) -> Result<(), StudyError> {
        let mut shapes: BTreeMap<Shape, (&Faults, f64)> = BTreeMap::new();
        for set in sets {
            let shape = self.mirrors.shape(set);
            self.sets.insert(set.clone(), shape);
            // Single faults that more requests meet come first, and before them those that cost no run.
            let reach = match set[..] {
                [at] => Some(self.examiner.reach(at))
                    .filter(|it| *it > 0.0)
                    .unwrap_or(f64::MAX),
                _ => 1.0,
            };
            let (first, sum) = shapes.entry(shape).or_insert((set, 0.0));
            (*first, *sum) = ((*first).min(set), *sum + share(set) * reach);
        }
        let mut order = Vec::from_iter(shapes.keys().copied());
        order.order_by(|a, b| shapes[b].1.total_cmp(&shapes[a].1));
        let (examiner, size) = (&self.examiner, sets[0].len());
        let budget = BUDGETS[size.min(BUDGETS.len()) - 1];
        let work = if size == 1 {
            (budget, 6)
        } else {
            (examiner.staged.detail * budget, 1)
        };
        let examine = |shape: &Shape| {
            let set = shapes[shape].0;
            let parts = subsets(set, size - 1);
            let parts = parts.iter().filter_map(|part| self.finding(part));
            examiner.examine(set, &Vec::from_iter(parts))
        };
        let mut found = BTreeMap::new();
        let outcome = (examiner.staged).within(work, &mut found, &order, examine);
        self.findings.append(&mut found);
        outcome?;

        // A part that only looked harmless by chance would make many false weaknesses.
        let mut close = BTreeMap::new();
        let hurts = |set: &&Faults| size > 1 && self.effect(set) == Some(Effect::Hurts);
        let hurting = sets.iter().filter(hurts);
        for part in hurting.flat_map(|set| subsets(set, size - 1)) {
            let tested = self.tested(&part);
            if tested.is_some_and(|it| !it.is_confirmed && it.margin() < CLOSE) {
                close.entry(self.sets[&part]).or_insert(part);
            }
        }
        let (shapes, mut again) = (Vec::from_iter(close.keys().copied()), BTreeMap::new());
        let examine =
            |shape: &Shape| examiner.complete(&close[shape], self.findings[shape].clone(), true);
        let outcome = (examiner.staged).within((work.0, 6), &mut again, &shapes, examine);
        self.findings.append(&mut again);
        outcome
    }

    pub(super) fn finding(&self, set: &[usize]) -> Option<&Finding> {
        self.findings.get(self.sets.get(set)?)
    }

    pub(super) fn tested(&self, set: &[usize]) -> Option<&Tested> {
        self.finding(set)?.judged.as_ref()
    }

    pub(super) fn effect(&self, set: &[usize]) -> Option<Effect> {
        self.finding(set).map(|finding| finding.effect)
    }

    /// The sets with this effect of which no part has any, in groups of mirror images. The first of each was run.
    pub(super) fn minimal(&self, effect: Effect) -> Vec<Vec<&Faults>> {
        let mut groups: BTreeMap<(usize, Shape), Vec<&Faults>> = BTreeMap::new();
        for (set, shape) in &self.sets {
            let mut parts = (1..set.len()).flat_map(|size| subsets(set, size));
            let is_harmless = |part: Faults| self.effect(&part) == Some(Effect::None);
            if self.effect(set) == Some(effect) && parts.all(is_harmless) {
                groups.entry((set.len(), *shape)).or_default().push(set);
            }
        }
        groups.into_values().ordered().collect()
    }

    /// The single faults that were tried, and are no weakness.
    pub(super) fn tolerated(&self) -> impl Iterator<Item = usize> {
        let all = 0..self.examiner.entries.len();
        all.filter(|at| self.effect(&[*at]).is_some_and(|it| it != Effect::Hurts))
    }

    /// One of each group of mirror images among them.
    pub(super) fn distinct_tolerated(&self) -> impl Iterator<Item = usize> {
        self.tolerated().unique_by(|at| self.sets[&[*at][..]])
    }
}

/// How many of so many parts can be combined into all sets of a size.
fn pool(parts: usize, size: usize) -> usize {
    let sets = |parts: usize| sum_of_products(std::iter::repeat_n(1.0, parts), size);
    let fitting = (0..=parts).take_while(|parts| sets(*parts) <= MAX_SETS);
    fitting.last().unwrap_or(0)
}

/// All subsets of a size, each rising.
fn subsets(parts: &[usize], size: usize) -> Vec<Faults> {
    parts.iter().copied().ordered().combinations(size).collect()
}

/// The sum, over all subsets of a size, of the product of their values.
fn sum_of_products(values: impl Iterator<Item = f64>, size: usize) -> f64 {
    let mut sums = vec![0.0; size + 1];
    sums[0] = 1.0;
    for value in values {
        for at in (1..=size).rev() {
            sums[at] += sums[at - 1] * value;
        }
    }
    sums[size]
}
