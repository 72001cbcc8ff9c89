//! Tests whether the objectives hold under some faults, and counts the work that this takes.

use crate::StudyError;
use crate::measure::objectives::{ObjectiveVerdict, Objectives, Verdict};
use crate::measure::wanted::Wanted;
use crate::record::replication::violations;
use crate::search::capacity::{Bottleneck, bottleneck};
use crate::search::catalogue::{Entry, Stage};
use crate::trials::evaluate::fill;
use crate::trials::memory_limit::check_memory;
use crate::trials::progress::Progress;
use crate::trials::run::Options;
use crate::trials::variant::Variant;
use model::{Model, Set, Source, Template};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The probability of a wrong verdict at one look.
const ERROR: f64 = 0.025;
/// Searching uses replications from here on, and confirming those from 0, which `run` uses, too.
const SEARCHING: u32 = 1 << 31;
/// Confirming ends after about so many events, within these numbers of replications.
const CONFIRMING: u64 = 1_000_000;
const REPLICATIONS: (u64, u64) = (4, 16);
/// With so much of each objective left after four replications, no further ones are run.
const WELL_MET: f64 = 0.3;
/// The margin of an objective of which nothing was measured because no request was answered.
const WORST: f64 = -1e6;
/// Reading a model and summing up a run take about as long as so many events.
const OVERHEAD: u64 = 20_000;
/// The work between two looks at the budget, in events.
const BATCH: u64 = 2_000_000;

/// Runs the tests of a search.
#[derive(Clone)]
pub(super) struct Bench<'a> {
    pub(super) template: &'a Template,
    /// The changes with which the question was asked.
    pub(super) sets: Vec<Set>,
    pub(super) stage: Stage,
    pub(super) options: Options,
    pub(super) progress: &'a Progress,
    pub(super) meter: &'a Meter,
    /// Scales all budgets.
    pub(super) effort: f64,
    /// The events of a run without faults.
    pub(super) usual_events: u64,
}

/// Sums over all runs.
#[derive(Default)]
pub(super) struct Meter {
    events: AtomicU64,
    pub(super) violations: AtomicU64,
}

impl Meter {
    pub(super) fn add(&self, events: u64, violations: u64) {
        self.events.fetch_add(events + OVERHEAD, Relaxed);
        self.violations.fetch_add(violations, Relaxed);
    }
}

/// The result of a test.
#[derive(Clone, Debug)]
pub(super) struct Judged {
    pub(super) verdict: Verdict,
    /// By objective, with its margin: below 0 if it is missed.
    pub(super) each: Vec<(f64, ObjectiveVerdict)>,
    pub(super) replications: u32,
    pub(super) events: u64,
    /// By workload: the requests of a replication.
    pub(super) issued: Vec<f64>,
    pub(super) bottleneck: Option<Bottleneck>,
}

impl Judged {
    pub(super) fn margin(&self) -> f64 {
        self.each
            .iter()
            .map(|(margin, _)| *margin)
            .fold(1.0, f64::min)
    }
}

impl Bench<'_> {
    /// `None` if the model is not valid with these changes, as with two deployments of one service at a time.
    pub(super) fn model(&self, sets: &[Set]) -> Option<Model> {
        let model = self.template.assuming(&[&self.sets, sets].concat());
        model.filter(|model| check_memory(model).is_ok())
    }

    /// A test by so many replications of the search.
    pub(super) fn screen(
        &self,
        entries: &[&Entry],
        count: u32,
    ) -> Result<Option<Judged>, StudyError> {
        self.test(entries, SEARCHING, count, count)
    }

    /// A test by fresh replications, which are doubled from `first` on until the verdict is clear.
    pub(super) fn confirm(
        &self,
        entries: &[&Entry],
        first: u32,
    ) -> Result<Option<Judged>, StudyError> {
        let affordable = (CONFIRMING / self.usual_events.max(1))
            .max(1)
            .next_power_of_two();
        let most = affordable.clamp(REPLICATIONS.0, REPLICATIONS.1);
        self.test(entries, 0, first, most as u32)
    }

    fn test(
        &self,
        entries: &[&Entry],
        first_replication: u32,
        mut count: u32,
        most: u32,
    ) -> Result<Option<Judged>, StudyError> {
        let Some(model) = self.model(&self.stage.fitted(entries).sets(entries)) else {
            return Ok(None);
        };
        let mut variant = Variant::of(
            Cow::Owned(model),
            Wanted::RESOURCES,
            &self.options,
            self.progress,
        )?;
        variant.first = first_replication;
        loop {
            variant.run_up_to(count)?;
            let judged = judge(&variant);
            let is_well_met = count >= 4 && judged.margin() >= WELL_MET;
            if count >= most || judged.verdict != Verdict::Unclear || is_well_met {
                for run in variant.runs.chunks(1) {
                    self.meter.add(run[0].events, violations(run));
                }
                return Ok(Some(judged));
            }
            count *= 2;
        }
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
        let limit = self
            .meter
            .events
            .load(Relaxed)
            .saturating_add(self.budget(budget));
        let each = runs * (self.usual_events + OVERHEAD);
        let size = (BATCH / each).clamp(4, 64) as usize;
        for (done, batch) in keys.chunks(size).enumerate() {
            let left = limit.saturating_sub(self.meter.events.load(Relaxed));
            if left == 0 {
                break;
            }
            let ahead = ((keys.len() - done * size) as u64).min(left / each + 1);
            self.progress
                .reserve_at_least(self.stage.end.saturating_mul(ahead * runs));
            fill(cache, batch, self.progress, &work)?;
        }
        Ok(())
    }
}

fn judge(variant: &Variant<'_>) -> Judged {
    let (model, metrics, runs) = (&*variant.model, variant.metrics(), &variant.runs);
    let objectives = Objectives::lasting(model, metrics);
    let judgement = objectives.judge(&variant.sample(), variant.is_finished(), ERROR);
    let mut each = Vec::from_iter(judgement.margins.into_iter().zip(judgement.each));
    let mut verdict = judgement.verdict;
    for (margin, one) in &mut each {
        if one.value.mean.is_none() && one.verdict == Verdict::Unclear {
            // Users who wait for their answers send no request if all of them hang.
            let mut workloads = model.workloads.iter();
            let workload = workloads.find(|it| it.name == one.objective.workload);
            if workload.is_some_and(|it| matches!(it.source, Source::Closed { .. })) {
                (verdict, one.verdict) = (Verdict::Missed, Verdict::Missed);
            } else {
                *margin = 1.0;
            }
        }
        *margin = if variant.is_finished() {
            margin.max(WORST)
        } else {
            WORST
        };
    }
    let issued = model.workloads.iter().map(|workload| {
        let issued = variant.mean(&format!("{}.issued", workload.name));
        issued.unwrap_or(0.0)
    });
    let is_missed = verdict == Verdict::Missed;
    Judged {
        verdict,
        each,
        replications: runs.len() as u32,
        events: variant.events(),
        issued: issued.collect(),
        bottleneck: is_missed
            .then(|| bottleneck(model, metrics, runs))
            .flatten(),
    }
}
