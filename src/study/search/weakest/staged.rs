//! Tests whether the objectives hold under some faults, on a stage and within budgets of work.

use super::glance::Usual;
use crate::bottleneck::{bottleneck, fullest, is_short};
use crate::catalogue::{Entry, Stage};
use measure::objectives::{Judgement, Objective, Verdict};
use model::Model;
use record::bottleneck::Bottleneck;
use record::error::StudyError;
use std::collections::BTreeMap;
use trials::bench::{Bench, OVERHEAD};
use trials::effort::{Depth, Effort};
use trials::evaluate::fill;
use trials::outcome::Outcome;

/// The work between two looks at the budget, in events.
const BATCH: u64 = 2_000_000;

/// Runs the tests of a search.
#[derive(Clone)]
pub(super) struct Staged<'a> {
    pub(super) bench: Bench<'a>,
    pub(super) stage: Stage,
    /// Scales all budgets.
    pub(super) effort: f64,
    /// Scales the budgets for sets of several faults, and for the details of weaknesses.
    pub(super) detail: f64,
    pub(super) depth: Depth,
    pub(super) usual: Usual,
}

/// The result of a test.
#[derive(Clone, Debug)]
pub(super) struct Tested {
    pub(super) judgement: Judgement,
    pub(super) degrades: bool,
    pub(super) is_glance: bool,
    /// Whether the luck of the search can have played no part in it.
    pub(super) is_confirmed: bool,
    pub(super) replications: u32,
    pub(super) bottleneck: Option<Bottleneck>,
}

impl Tested {
    pub(super) fn margin(&self) -> f64 {
        self.judgement.margin()
    }
}

impl<'a> Staged<'a> {
    /// For the `model` of a bench, at the usual effort and depth.
    pub(super) fn new(mut bench: Bench<'a>, model: &Model, stage: Stage) -> Self {
        // A fault buys nothing with the requests that it fails, so it is judged by the SLOs alone, as in `run`.
        bench.baseline.lift(model, |_| true);
        Self {
            bench,
            stage,
            effort: 1.0,
            detail: 1.0,
            depth: Depth::FULL,
            usual: Usual::default(),
        }
    }

    pub(super) fn tested(&self, outcome: Outcome<'_>) -> Result<Tested, StudyError> {
        let is_confirmed = outcome.is_fresh();
        let (variant, judgement) = (&outcome.variant, &outcome.judgement);
        let limits = self.usual.baseline.limits(variant);
        let is_exceeded =
            |limit: &Objective| !limit.is_least() && variant.mean(limit.key()) > Some(limit.target);
        let is_missed = judgement.verdict == Verdict::Missed;
        let mut found = is_missed.then(|| fullest(variant, judgement)).flatten();
        // A diagnosis takes a run, which only a confirmed overload is worth.
        if self.depth.has_details && is_confirmed && found.as_ref().is_some_and(is_short) {
            found = bottleneck(&outcome)?;
        }
        Ok(Tested {
            degrades: limits.iter().any(is_exceeded),
            is_glance: false,
            is_confirmed,
            replications: outcome.replications(),
            bottleneck: found,
            judgement: outcome.judgement,
        })
    }

    /// A test by one replication of the search. `None` if these faults cannot happen together, as two deployments
    /// of one service.
    pub(super) fn screen(&self, entries: &[&Entry]) -> Result<Option<Tested>, StudyError> {
        let tested = self.test(entries, Effort::SCREEN)?;
        tested.map(|runs| self.tested(runs)).transpose()
    }

    /// A test by fresh replications, which are doubled from `first` on until the verdict is clear.
    pub(super) fn confirm(
        &self,
        entries: &[&Entry],
        first: u32,
    ) -> Result<Option<Tested>, StudyError> {
        let tested = self.test(entries, self.depth.confirmation.starting_with(first))?;
        tested.map(|runs| self.tested(runs)).transpose()
    }

    pub(super) fn test(
        &self,
        entries: &[&Entry],
        effort: Effort,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        self.bench
            .test(&[], &self.stage.fitted(entries).lasting(entries), effort)
    }

    /// So many events at the usual effort, scaled to this one.
    pub(super) fn budget(&self, events: f64) -> u64 {
        (events * self.effort) as u64
    }

    /// Does the work for each key that the cache does not have, in their order, until it has taken a `budget` of events.
    /// One piece of work takes about so many `runs`.
    pub(super) fn within<K: Ord + Clone + Sync, V: Send>(
        &self,
        (budget, runs): (f64, u64),
        cache: &mut BTreeMap<K, V>,
        keys: &[K],
        work: impl Fn(&K) -> Result<V, StudyError> + Sync,
    ) -> Result<(), StudyError> {
        let left = self.bench.allowance(self.budget(budget));
        let each = runs * (self.usual.events + OVERHEAD);
        let size = (BATCH / each).clamp(4, 64) as usize;
        for (done, batch) in keys.chunks(size).enumerate() {
            if left() == 0 {
                break;
            }
            let ahead = ((keys.len() - done * size) as u64).min(left() / each + 1);
            let time = self.stage.end.saturating_mul(ahead * runs);
            self.bench.progress.reserve_ahead(time);
            fill(cache, batch, self.bench.progress, &work)?;
        }
        Ok(())
    }
}
