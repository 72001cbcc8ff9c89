//! The bench of all searches: it tests a choice under some [`Conditions`] with some [`Effort`], and counts the work.

use crate::baseline::Baseline;
use crate::conditions::Conditions;
use crate::effort::Effort;
use crate::memory_limit::check_memory;
use crate::outcome::Outcome;
use crate::progress::Progress;
use crate::run::{Options, run};
use crate::variant::{Reader, Variant, run_variants};
use measure::history::History;
use measure::objectives::{Judged, Judgement, Verdict};
use measure::wanted::Wanted;
use model::{Loaded, Model, Set, Template};
use record::RunRecord;
use record::error::StudyError;
use std::borrow::Cow;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

/// Reading a model and summing up a run take about as long as so many events.
pub const OVERHEAD: u64 = 20_000;
/// A run with a cap gets so many events more, so that a small one is never ended.
const SPARE_EVENTS: u64 = 300_000;

/// A model with the changes of a question. Its clones share their counts.
#[derive(Clone)]
pub struct Bench<'a, T = &'a Template> {
    pub template: T,
    pub sets: Vec<Set>,
    /// Every verdict includes its limits.
    pub baseline: Baseline,
    /// The probability of a wrong verdict at one look.
    pub error: f64,
    /// The metrics of its outcomes.
    wanted: Wanted,
    pub options: Options,
    pub progress: &'a Progress,
    /// The replications that were finished before it was made.
    before: u32,
    work: Arc<AtomicU64>,
    violations: Arc<AtomicU64>,
}

/// A bench without a model file, on which each choice is a finished model.
pub type ModelBench<'a> = Bench<'a, ()>;

impl<'a> ModelBench<'a> {
    pub fn for_models(seed: Option<u64>, progress: &'a Progress) -> Self {
        Self::new((), &[], seed, progress)
    }
}

impl<'a> Bench<'a> {
    /// Tests the model with the changes of a `choice`. `None` if it is not valid with them, or too large.
    pub fn test(
        &self,
        choice: &[Set],
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        let model = self.model(&[choice, &conditions.sets()].concat());
        model
            .map(|model| self.test_model(model, conditions, effort))
            .transpose()
    }

    /// This bench with further changes.
    pub fn with(&self, changes: &[Set]) -> Self {
        self.of(self.template, &[&self.sets, changes].concat())
    }

    /// A bench with these counts and options for another model.
    pub fn of(&self, template: &'a Template, sets: &[Set]) -> Self {
        Self {
            template,
            sets: sets.to_vec(),
            ..self.clone()
        }
    }

    /// A bench with this baseline and these options, and with counts of its own.
    pub fn without_file(&self) -> ModelBench<'a> {
        ModelBench {
            baseline: self.baseline.clone(),
            options: self.options,
            ..ModelBench::for_models(None, self.progress)
        }
    }

    /// `None` if the model is not valid with these changes, or too large.
    pub fn model(&self, changes: &[Set]) -> Option<Model> {
        let model = self.template.assuming(&[&self.sets, changes].concat());
        model.filter(|model| check_memory(model).is_ok())
    }

    /// The changed model with its sources.
    pub fn loaded(&self, changes: &[Set]) -> Option<Loaded> {
        self.template.loaded(&[&self.sets, changes].concat()).ok()
    }
}

impl<'a, T: Clone> Bench<'a, T> {
    pub fn new(template: T, sets: &[Set], seed: Option<u64>, progress: &'a Progress) -> Self {
        Self {
            template,
            sets: sets.to_vec(),
            baseline: Baseline::default(),
            error: 0.025,
            wanted: Wanted::RESOURCES,
            options: Options::seeded(seed),
            progress,
            before: progress.finished(),
            work: Arc::default(),
            violations: Arc::default(),
        }
    }

    /// This bench with other metrics than those that find a bottleneck.
    pub fn measuring(&self, wanted: Wanted) -> Self {
        Self {
            wanted,
            ..self.clone()
        }
    }

    /// This bench for runs that are ended after about so many events.
    pub fn capped(&self, events: u64) -> Self {
        let (mut bench, most) = (self.clone(), events.saturating_add(SPARE_EVENTS));
        bench.options.limits.events = most;
        bench.options.limits.steps_at_one_instant = most;
        bench
    }

    /// This bench with a count of work of its own.
    pub fn apart(&self) -> Self {
        Self {
            work: Arc::default(),
            ..self.clone()
        }
    }

    /// Tests a finished model, which has the scenario of its conditions already.
    pub fn test_model(
        &self,
        model: Model,
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Outcome<'a>, StudyError> {
        let mut outcome = self.prepare(model, conditions, effort)?;
        self.decide(&mut outcome, effort, |_| false)?;
        Ok(outcome)
    }

    /// Tests a model that has its faults, its load and its times already.
    pub fn test_as_is(&self, model: Model, effort: Effort) -> Result<Outcome<'a>, StudyError> {
        self.test_model(model, &Conditions::default(), effort)
    }

    /// The same by so many replications, with what `read` finds in the windows of each.
    pub fn test_reading<R: Send + Sync>(
        &self,
        model: Model,
        count: u32,
        read: impl Fn(History<'_>) -> R + Sync,
    ) -> Result<(Outcome<'a>, Vec<R>), StudyError> {
        let mut outcome = self.prepare(model, &Conditions::default(), Effort::ONCE)?;
        let slots = Vec::from_iter((0..count).map(|_| OnceLock::new()));
        let keep = |number: u32, run: History<'_>| drop(slots[number as usize].set(read(run)));
        self.extend_each(vec![(&mut outcome, count)], Some(&keep))?;
        let found = slots.into_iter().filter_map(OnceLock::into_inner);
        Ok((outcome, found.collect()))
    }

    /// The outcome of a finished model before any replication. It will get the random numbers of this effort.
    pub fn prepare(
        &self,
        model: Model,
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Outcome<'a>, StudyError> {
        let model = Cow::Owned(conditions.apply(model)?);
        let mut variant = Variant::of(model, self.wanted.clone(), &self.options, self.progress)?;
        variant.first = effort.first;
        Ok(Outcome {
            variant,
            judgement: Judgement::NONE,
            conditions: conditions.clone(),
        })
    }

    /// Gives each outcome at least so many replications in one parallel step, and judges it anew, even after a stop.
    pub fn extend<'o, 'm: 'o>(
        &self,
        outcomes: impl IntoIterator<Item = &'o mut Outcome<'m>>,
        count: u32,
    ) -> Result<(), StudyError> {
        let open = outcomes.into_iter().map(|outcome| (outcome, count));
        self.extend_each(open.collect(), None)
    }

    /// The same with a number for each outcome. The caller may also `read` the windows of each replication.
    pub fn extend_each(
        &self,
        mut open: Vec<(&mut Outcome<'_>, u32)>,
        read: Option<&Reader<'_>>,
    ) -> Result<(), StudyError> {
        open.retain(|(outcome, count)| outcome.replications() < *count);
        let done = Vec::from_iter(open.iter().map(|(outcome, _)| outcome.variant.runs.len()));
        let wanted = open
            .iter_mut()
            .map(|(outcome, count)| (&mut outcome.variant, *count));
        let result = run_variants(wanted.collect(), read);
        for ((outcome, _), done) in open.into_iter().zip(done) {
            for run in &outcome.variant.runs[done..] {
                self.count(run.events, run.violations.len() as u64);
            }
            if outcome.variant.runs.len() > done {
                outcome.judgement = self.judge(&outcome.variant);
            }
        }
        result
    }

    /// Doubles the replications up to the `most` while an SLO seems to be missed, even if another one has decided the verdict.
    pub fn settle_misses(&self, outcome: &mut Outcome<'_>, most: u32) -> Result<(), StudyError> {
        let may_miss =
            |it: &Judged| !it.is_implied && it.margin < 0.0 && it.one.verdict == Verdict::Unclear;
        while outcome.replications() < most
            && (outcome.judgement.verdict == Verdict::Unclear
                || outcome.judgement.each.iter().any(may_miss))
        {
            let count = (2 * outcome.replications()).min(most);
            self.extend([&mut *outcome], count)?;
        }
        Ok(())
    }

    /// Adds replications until the verdict is clear, the effort is spent, or the search knows enough.
    pub fn decide(
        &self,
        outcome: &mut Outcome<'_>,
        effort: Effort,
        is_enough: impl Fn(&Outcome<'_>) -> bool,
    ) -> Result<(), StudyError> {
        self.extend([&mut *outcome], effort.least.min)?;
        let (mut count, most) = effort.replications(outcome.events_per_run());
        loop {
            self.extend([&mut *outcome], count)?;
            let (judgement, done) = (&outcome.judgement, outcome.replications());
            if done >= most
                || judgement.verdict != Verdict::Unclear
                || (effort.is_enough)(judgement, done, most)
                || is_enough(outcome)
            {
                return Ok(());
            }
            count = (2 * done).min(most);
        }
    }

    /// Runs a model as `run` does, with the causes of failures; by default with its own number of replications.
    pub fn record(
        &self,
        model: &Model,
        replications: Option<u32>,
    ) -> Result<RunRecord, StudyError> {
        let mut options = self.options;
        options.replications = replications;
        let record = run(model, &options, self.progress)?;
        self.count(record.events, record.violations.len() as u64);
        self.progress.go_on().map(|()| record)
    }

    pub fn judge(&self, variant: &Variant<'_>) -> Judgement {
        variant.judge(&self.baseline.limits(variant), self.error)
    }

    /// Adds a replication that was run in another way.
    pub fn count(&self, events: u64, violations: u64) {
        self.work.fetch_add(events + OVERHEAD, Relaxed);
        self.violations.fetch_add(violations, Relaxed);
    }

    /// In events, with the [`OVERHEAD`].
    pub fn work(&self) -> u64 {
        self.work.load(Relaxed)
    }

    /// Allows a part of a search so many further events. The function tells how many of them are left.
    pub fn allowance(&self, events: u64) -> impl Fn() -> u64 {
        let limit = self.work().saturating_add(events);
        move || limit.saturating_sub(self.work())
    }

    pub fn runs(&self) -> u32 {
        self.progress.finished() - self.before
    }

    pub fn violations(&self) -> u64 {
        self.violations.load(Relaxed)
    }
}
