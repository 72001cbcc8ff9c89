//! Runs a model under different loads: quick runs for the search, whole replications for verdicts.
//!
//! Replication r of one load has the same draws as replication r of any other, from 0 on, so that `run` gives
//! the same figures. The quick runs use other replications, so that they reveal nothing about the draws by
//! which loads are judged.

use super::crossing::{Reading, balance};
use super::estimate::{Look, RoughResult};
use super::question::CapacityQuestion;
use crate::bottleneck::resources;
use clock::Duration;
use measure::key::{Figure, Kind};
use measure::objectives::{Judged, Judgement, Objective, Verdict};
use model::Model;
use record::error::StudyError;
use stats::Summary;
use trials::bench::ModelBench;
use trials::conditions::{Conditions, LoadLevel};
use trials::effort::Effort;
use trials::load::Load;
use trials::loss::Loss;
use trials::outcome::Outcome;
use trials::times::Times;
use trials::variant::Variant;

/// The error of an interval of the curve, on each side. It holds for that interval alone.
const POINTWISE: f64 = 0.025;
/// A workload with fewer requests in a replication would keep every load unclear.
const SPARSE: f64 = 30.0;
/// The number of whole replications in a look at a load.
pub(super) const FULL_RUNS: u32 = 2;

/// What the loads of a model have in common.
pub(super) struct LoadRunner<'a> {
    pub(super) model: Model,
    pub(super) load: Load,
    /// Those of the baseline.
    limits: Vec<Objective>,
    workload: Option<String>,
    /// Those of all loads.
    pub(super) conditions: Conditions,
    pub(super) bench: ModelBench<'a>,
}

/// A load, and its measurements.
pub(super) struct MeasuredLoad<'a> {
    pub(super) load: f64,
    pub(super) outcome: Outcome<'a>,
    /// Whether it was tested in the search, with a certain verdict.
    pub(super) searched: bool,
}

impl MeasuredLoad<'_> {
    /// Whether its verdict is unclear, as a push has made it collapse.
    pub(super) fn may_collapse(&self) -> bool {
        self.outcome.judgement.verdict == Verdict::Unclear
            && self.outcome.variant.sample().tally.collapses > 0
    }

    /// Its reading, with the margin by which it was judged, that of all replications together.
    pub(super) fn reading(&self) -> Reading {
        let (variant, judgement) = (&self.outcome.variant, &self.outcome.judgement);
        let each = judgement.each.iter();
        let tightest = each.min_by(|a, b| a.margin.total_cmp(&b.margin));
        let balances = tightest.into_iter().flat_map(|Judged { one, .. }| {
            let values = variant.values(one.objective.key()).into_iter().flatten();
            values.map(|value| balance(one.objective.margin(value)))
        });
        let mut reading = Reading {
            load: self.load,
            balance: balance(judgement.margin()),
            variance: Summary::from_iter(balances).variance().unwrap_or(0.0),
            runs: self.outcome.replications(),
            least_runs: 0.0,
        };
        // The interval of a share of failures shrinks at best in proportion to the number of requests.
        for Judged { one, .. } in &judgement.each {
            if let Some((mean, low)) = one.value.mean.zip(one.value.low)
                && one.objective.is_least()
                && mean > one.objective.target
                && self.outcome.requests(&one.objective) >= Some(SPARSE)
            {
                let runs = f64::from(reading.runs) * (mean - low) / (mean - one.objective.target);
                reading.least_runs = reading.least_runs.max(runs / -libm::log(POINTWISE));
            }
        }
        reading
    }
}

impl<'a> LoadRunner<'a> {
    pub(super) fn new(
        model: Model,
        loss: Option<&Loss>,
        question: &CapacityQuestion<'a>,
    ) -> Result<Self, StudyError> {
        Ok(Self {
            load: Load::of(&model, question.plan.workload.as_deref())?,
            limits: question.bench.baseline.limits_of(&model, |_| None),
            workload: question.plan.workload.clone(),
            conditions: Conditions::without(loss),
            bench: question.bench.clone(),
            model,
        })
    }

    /// The length of a whole run.
    pub(super) fn duration(&self) -> Duration {
        self.conditions
            .times
            .unwrap_or(Times::of(&self.model))
            .duration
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
        let mut judgement = point.outcome.variant.judge(&self.limits, error);
        let counts = |it: &Judged| {
            let issued = point.outcome.requests(&it.one.objective);
            let is_open = it.one.verdict == Verdict::Unclear && it.margin >= 0.0 && !it.is_idle();
            !(is_open && issued.is_some_and(|issued| issued < SPARSE))
        };
        let counted = judgement.only(counts);
        if counted.each.iter().any(|it| !it.is_implied) {
            judgement.verdict = counted.verdict;
        }
        judgement
    }

    /// A load before any of its whole replications.
    pub(super) fn prepare(&self, load: f64) -> Result<MeasuredLoad<'a>, StudyError> {
        self.point(load, self.conditions.clone(), Effort::ONCE)
    }

    fn point(
        &self,
        load: f64,
        conditions: Conditions,
        effort: Effort,
    ) -> Result<MeasuredLoad<'a>, StudyError> {
        let conditions = conditions.at(LoadLevel::Rate(self.workload.clone(), load));
        let model = self.model.clone();
        Ok(MeasuredLoad {
            load,
            outcome: self.bench.prepare(model, &conditions, effort)?,
            searched: false,
        })
    }

    /// Gives all further runs enough requests to show an overload at this load. False if they have those already.
    pub(super) fn lengthen(&mut self, load: f64) -> Result<bool, StudyError> {
        self.conditions.times =
            Times::for_overload(&self.conditions.apply(self.model.clone())?, load);
        Ok(self.conditions.times.is_some())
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
            .map(|(point, count)| (&mut point.outcome, *count));
        let result = self.bench.extend_each(wanted.collect(), None);
        for (point, _) in loads {
            point.outcome.judgement = self.judge(point, POINTWISE);
        }
        result
    }

    /// A quick look at a load, with its own draws.
    pub(super) fn look(&self, load: f64, how: Look, nth: u32) -> Result<RoughResult, StudyError> {
        let (mut conditions, mut runs) = (self.conditions.clone(), FULL_RUNS);
        if how == Look::Short {
            let short = Times::short(&conditions.apply(self.model.clone())?, load);
            (conditions.times, runs) = (short.or(conditions.times), 1);
        }
        let mut point = self.point(load, conditions, Effort::SCREEN.searching(nth * FULL_RUNS))?;
        self.run(&mut [(&mut point, runs)])?;
        let variant = &point.outcome.variant;
        let used = resources(variant).into_iter().map(|used| used.busy);
        Ok(RoughResult {
            reading: point.reading(),
            busiest: used.fold(0.0, f64::max),
            served: self.throughput(variant).mean().unwrap_or(0.0) / load,
        })
    }
}
