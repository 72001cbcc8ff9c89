//! The replications that decide whether a model needs a fix. Its headline and its diagnosis must agree with them.

use measure::key::MetricKey;
use measure::objectives::Verdict;
use measure::wanted::Wanted;
use model::{Model, Set, Template};
use record::RunRecord;
use record::error::StudyError;
use trials::baseline::Baseline;
use trials::bench::Bench;
use trials::effort::Effort;
use trials::incident::RunCost;
use trials::outcome::Outcome;
use trials::progress::Progress;
use trials::run::{Options, run_with_profile};

/// A model as it is written, with enough replications to judge it.
pub struct Decision<'a> {
    /// With the baseline of these replications.
    pub(super) bench: Bench<'a>,
    pub(super) today: Outcome<'a>,
}

impl<'a> Decision<'a> {
    /// Judges the model of a run. It gets further replications unless their number `is_fixed`.
    ///
    /// # Errors
    /// Only those of any run.
    pub fn of(
        (template, sets, model): (&'a Template, &[Set], &Model),
        run: &RunRecord,
        is_fixed: bool,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        Self::on(
            Bench::new(template, sets, None, progress),
            model,
            run,
            is_fixed,
        )
    }

    pub(super) fn on(
        mut bench: Bench<'a>,
        model: &Model,
        run: &RunRecord,
        is_fixed: bool,
    ) -> Result<Self, StudyError> {
        let effort = if is_fixed {
            Effort::ONCE
        } else {
            Effort::VERDICT
        };
        let (least, most) = effort.replications(RunCost::of(run).0);
        let first = Effort::exactly(least.max(run.replications));
        // An open verdict needs a record of more runs. Made first, it leaves them in the cache.
        let is_open = run.slo.iter().any(|slo| slo.verdict == Verdict::Unclear);
        if is_open && least > run.replications && !RunCost::of(run).is_cheap() {
            bench.record(model, Some(least))?;
        }
        let measuring = bench.measuring(Wanted::RESOURCES.with_cascade(true));
        let mut today = measuring.test_as_is(model.clone(), first)?;
        bench.baseline = Baseline::for_fixes(&today.variant);
        today.judgement = bench.judge(&today.variant);
        bench.settle_misses(&mut today, most)?;
        Ok(Self { bench, today })
    }

    /// The record of its replications, if the fewer ones of a run have another verdict, miss other SLOs, or leave a miss in doubt.
    ///
    /// # Errors
    /// Only those of any run.
    pub fn correct(&self, run: &RunRecord) -> Result<Option<RunRecord>, StudyError> {
        let missed = self
            .today
            .judgement
            .each
            .iter()
            .filter(|judged| !judged.is_limit() && (judged.margin < 0.0 || judged.is_idle()));
        let seen = run.slo.iter().filter(|slo| !slo.met);
        let mut pairs = missed.clone().zip(seen.clone());
        let agrees = missed
            .map(|judged| judged.one.objective.key())
            .eq(seen.map(MetricKey::from))
            && !pairs.any(|(judged, slo)| {
                (slo.verdict, judged.one.verdict) == (Verdict::Unclear, Verdict::Missed)
            })
            && self.today.variant.compliance().map(|all| all.verdict)
                == Verdict::weakest(run.slo.iter().map(|slo| slo.verdict));
        let count = self.today.replications();
        if agrees || count == run.replications || run.stopped.is_some() {
            return Ok(None);
        }
        let options = Options {
            replications: Some(count),
            ..self.bench.options
        };
        let record = run_with_profile(
            &self.today.variant.model,
            &options,
            self.bench.progress,
            true,
        )?;
        self.bench.progress.go_on().map(|()| Some(record))
    }
}
