//! Runs a model under different loads: quick runs for the search, whole replications for verdicts.
//!
//! Replication r of one load has the same draws as replication r of any other, from 0 on, so that `run` gives
//! the same figures. The quick runs use other replications, so that they reveal nothing about the draws by
//! which loads are judged.

use super::crossing::{Reading, balance};
use super::estimate::{Effort, RoughResult};
use super::question::CapacityQuestion;
use crate::StudyError;
use crate::measure::key::{Figure, Kind};
use crate::measure::objectives::{Judged, Judgement, Objective, Verdict};
use crate::measure::wanted::Wanted;
use crate::measure::within_run::is_steady;
use crate::search::bottleneck::resources;
use crate::trials::bench::SEARCHING;
use crate::trials::load::Load;
use crate::trials::progress::Progress;
use crate::trials::run::Options;
use crate::trials::variant::{Variant, run_variants};
use clock::Duration;
use model::{Model, Warmup};
use stats::Summary;
use std::borrow::Cow;

/// The error of an interval of the curve, on each side. It holds for that interval alone.
const POINTWISE: f64 = 0.025;
/// A workload with fewer requests in a replication would keep every load unclear.
const SPARSE: f64 = 30.0;
/// The number of whole replications in a look at a load.
pub(super) const FULL_RUNS: u32 = 2;
/// The number of requests that a short run should have, of the workload whose load is varied.
const REQUESTS: f64 = 4000.0;
/// A short run takes at least this share of a whole one.
const SHORTEST: f64 = 0.05;

/// What the loads of a model have in common.
pub(super) struct LoadRunner<'a> {
    pub(super) model: Model,
    pub(super) load: Load,
    /// Those of the baseline.
    limits: Vec<Objective>,
    options: Options,
    pub(super) progress: &'a Progress,
}

/// A load, and its measurements.
pub(super) struct MeasuredLoad<'a> {
    pub(super) load: f64,
    pub(super) variant: Variant<'a>,
    pub(super) judgement: Judgement,
    /// Whether it was tested in the search, with a certain verdict.
    pub(super) searched: bool,
}

impl<'a> LoadRunner<'a> {
    pub(super) fn new(model: Model, question: &CapacityQuestion<'a>) -> Result<Self, StudyError> {
        Ok(Self {
            load: Load::of(&model, question.plan.workload.as_deref())?,
            limits: question.baseline.limits_of(&model, |_| None),
            options: Options::seeded(question.plan.seed),
            progress: question.progress,
            model,
        })
    }

    /// The throughput of the workloads that grow, over the replications.
    pub(super) fn throughput(&self, variant: &Variant<'_>) -> Summary {
        let each = Vec::from_iter(
            self.load
                .names()
                .map(|name| variant.values(Kind::Workload.key(name, Figure::Throughput))),
        );
        let sum = |run: usize| each.iter().map(|values| values[run]).sum::<Option<f64>>();
        (0..variant.runs.len()).filter_map(sum).collect()
    }

    /// Judges a load, so that a wrong verdict has at most this probability. An objective of a sparse workload does not count
    /// while it is unclear and its value is good.
    pub(super) fn judge(&self, point: &MeasuredLoad<'_>, error: f64) -> Judgement {
        let variant = &point.variant;
        let mut judgement = variant.judge(&self.limits, error);
        let counts = |it: &Judged| {
            let issued = variant.mean(it.one.objective.key().with(Figure::Issued));
            let is_open = it.one.verdict == Verdict::Unclear && it.margin >= 0.0 && !it.is_idle();
            !(is_open && issued.is_some_and(|issued| issued < SPARSE))
        };
        let counted = judgement.only(counts);
        if counted.each.iter().any(|it| !it.is_implied) {
            judgement.verdict = counted.verdict;
        }
        judgement
    }

    /// The reading of a load with the margin by which it was judged, that of all replications together.
    pub(super) fn reading(&self, point: &MeasuredLoad<'_>) -> Reading {
        let tightest = point
            .judgement
            .each
            .iter()
            .min_by(|a, b| a.margin.total_cmp(&b.margin));
        let balances = tightest.into_iter().flat_map(|Judged { one, .. }| {
            let values = point
                .variant
                .values(one.objective.key())
                .into_iter()
                .flatten();
            values.map(|value| balance(one.objective.margin(value)))
        });
        let mut reading = Reading {
            load: point.load,
            balance: balance(point.judgement.margin()),
            variance: Summary::from_iter(balances).variance().unwrap_or(0.0),
            runs: point.variant.runs.len() as u32,
            least_runs: 0.0,
        };
        // The interval of a share of failures shrinks at best in proportion to the number of requests.
        for Judged { one, .. } in &point.judgement.each {
            let issued = point.variant.mean(one.objective.key().with(Figure::Issued));
            if let Some((mean, low)) = one.value.mean.zip(one.value.low)
                && one.objective.is_least()
                && mean > one.objective.target
                && issued >= Some(SPARSE)
            {
                let runs = f64::from(reading.runs) * (mean - low) / (mean - one.objective.target);
                reading.least_runs = reading.least_runs.max(runs / -libm::log(POINTWISE));
            }
        }
        reading
    }

    pub(super) fn prepare(&self, load: f64) -> Result<MeasuredLoad<'a>, StudyError> {
        self.point(load, self.load.at(&self.model, load))
    }

    fn point(&self, load: f64, model: Model) -> Result<MeasuredLoad<'a>, StudyError> {
        let model = Cow::Owned(model);
        Ok(MeasuredLoad {
            load,
            variant: Variant::of(model, Wanted::RESOURCES, &self.options, self.progress)?,
            judgement: Judgement::NONE,
            searched: false,
        })
    }

    /// A load after a few replications.
    pub(super) fn glance(&self, load: f64) -> Result<MeasuredLoad<'a>, StudyError> {
        let mut point = self.prepare(load)?;
        self.run(&mut [(&mut point, FULL_RUNS)]).map(|()| point)
    }

    /// Runs several loads at the same time, each up to a total number of replications. Then judges each for itself, also
    /// after a stop.
    pub(super) fn run(&self, loads: &mut [(&mut MeasuredLoad<'_>, u32)]) -> Result<(), StudyError> {
        let wanted = loads
            .iter_mut()
            .map(|(it, count)| (&mut it.variant, *count));
        let result = run_variants(wanted.collect(), None);
        for (point, _) in loads {
            point.judgement = self.judge(point, POINTWISE);
        }
        result
    }

    /// A quick look at a load, with its own draws.
    pub(super) fn look(&self, load: f64, how: Effort, nth: u32) -> Result<RoughResult, StudyError> {
        let mut model = self.load.at(&self.model, load);
        let is_short = how == Effort::Short && is_steady(&model);
        if is_short {
            shorten(&mut model, load);
        }
        let runs = if how == Effort::Short { 1 } else { FULL_RUNS };
        let mut point = self.point(load, model)?;
        point.variant.first = SEARCHING + nth * FULL_RUNS;
        self.run(&mut [(&mut point, runs)])?;
        let used = resources(&point.variant).into_iter().map(|used| used.busy);
        Ok(RoughResult {
            reading: self.reading(&point),
            busiest: used.fold(0.0, f64::max),
            served: self.throughput(&point.variant).mean().unwrap_or(0.0) / load,
        })
    }
}

/// Shortens a run to the time that it takes to see some requests, with a warm-up in proportion.
fn shorten(model: &mut Model, load: f64) {
    let all = model.run.duration.as_secs_f64();
    let warmup = match model.run.warmup {
        Warmup::Fixed(length) => length.as_secs_f64(),
        Warmup::Auto => 0.0,
    };
    let measured = (REQUESTS / load).clamp(SHORTEST * all, all);
    let warmup = warmup.min(measured / 2.0);
    model.run.duration = Duration::from_secs_f64((warmup + measured).min(all));
    model.run.warmup = Warmup::Fixed(Duration::from_secs_f64(warmup));
}
