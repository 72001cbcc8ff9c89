//! Which metrics of a setting can become rows of the table.

use crate::variant::Variant;
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind, MetricKey};
use measure::objectives::{Compliance, Harm, ObjectiveVerdict};
use record::consequences::Subject;
use record::ranking::Goal;
use record::replication::contributions;
use record::unit::{Better, Unit};
use record::{Estimate, Verdict};

/// Without an SLO, these differences are too small for a row: a few requests, a millisecond, and a second of recovery.
const NEGLIGIBLE_SHARE: f64 = 0.001;
const NEGLIGIBLE_MS: f64 = 1.0;
const NEGLIGIBLE_RECOVERY_MS: f64 = 1e3;
/// Users notice if this share of their requests is lost, and without it a p99 says something else.
pub(super) const NOTICED_SHARE: f64 = 0.01;
/// What is negligible in a mean count, such as that of the instances of a rollout.
const NEGLIGIBLE_COUNT: f64 = 0.25;

/// One metric of one setting in one scenario.
#[derive(Clone)]
pub struct Reading {
    pub(crate) scenario: Option<usize>,
    pub(crate) subject: Subject,
    pub metric: String,
    pub(crate) unit: Unit,
    pub(crate) is_more_better: bool,
    pub(crate) value: Estimate,
    /// What each run contributes to it; empty if that is not known.
    pub(crate) runs: Vec<Option<f64>>,
    /// A difference up to this size never matters.
    pub negligible: f64,
    pub verdict: Option<Verdict>,
    /// For a latency: the availability of its workload.
    pub(super) served: Option<f64>,
    pub(super) target: Option<f64>,
    pub(super) period_s: Option<f64>,
    pub count: Option<f64>,
    /// For a time to recover, and for an error budget: the share of the runs that recover.
    pub(super) recovered: Option<Box<Self>>,
    pub is_named: bool,
    /// Whether its row is shown even if the settings do not differ.
    pub is_needed: bool,
    /// Another row says the same.
    pub(super) repeats_a_row: bool,
    /// Lost work does, where there is none.
    pub(super) stands_for_an_slo: bool,
}

impl Reading {
    /// A value of which less is better, about all scenarios.
    pub(crate) fn new(subject: Subject, metric: String, unit: Unit, value: Estimate) -> Self {
        Self {
            scenario: None,
            subject,
            metric,
            unit,
            is_more_better: false,
            value,
            runs: Vec::new(),
            negligible: 0.0,
            verdict: None,
            served: None,
            target: None,
            period_s: None,
            count: None,
            recovered: None,
            is_named: false,
            is_needed: false,
            repeats_a_row: false,
            stands_for_an_slo: false,
        }
    }

    /// The amount of a resource.
    pub fn cost(name: String, amount: f64) -> Self {
        Self::new(Subject::Cost, name, Unit::Count, exactly(amount))
    }

    /// A goal of a search, with its value in each run.
    pub fn goal(goal: &Goal, value: Estimate, runs: Vec<Option<f64>>) -> Self {
        Self {
            is_more_better: goal.maximize,
            is_named: true,
            runs,
            ..Self::new(Subject::Named, goal.name.clone(), goal.unit, value)
        }
    }

    pub(super) fn zeroed(&self) -> Self {
        Self {
            value: exactly(0.0),
            runs: vec![Some(0.0); self.runs.len()],
            verdict: self.verdict.map(|_| Verdict::Met),
            count: self.count.map(|_| 0.0),
            ..self.clone()
        }
    }

    /// A value as something of which less is better. For an availability, that is what it lacks.
    pub(super) fn loss(&self, value: f64) -> f64 {
        match (self.is_more_better, self.unit) {
            (false, _) => value,
            (true, Unit::Ratio) => 1.0 - value,
            (true, _) => -value,
        }
    }

    pub(super) fn losses(&self) -> Vec<Option<f64>> {
        Vec::from_iter(self.runs.iter().map(|run| Some(self.loss((*run)?))))
    }
}

pub(super) fn exactly(value: f64) -> Estimate {
    let value = Some(value);
    Estimate {
        mean: value,
        low: value,
        high: value,
    }
}

/// The results of a setting in a scenario. The functions take the position of a key.
pub struct Results<'a> {
    pub scenario: usize,
    pub compliance: Option<&'a Compliance>,
    pub keys: &'a [(usize, MetricKey<'a>)],
    pub estimate: &'a dyn Fn(usize) -> Estimate,
    pub runs: &'a dyn Fn(usize) -> Vec<Option<f64>>,
    /// The cases in a run of which a metric is a share.
    pub cases: &'a dyn Fn(usize) -> Option<f64>,
}

impl Variant<'_> {
    /// Its readings as the scenario at this position. The user has `named` some metrics.
    pub fn readings(
        &self,
        scenario: usize,
        compliance: Option<&Compliance>,
        named: &[String],
    ) -> Vec<Reading> {
        let (keys, sample) = (
            Vec::from_iter(self.metrics().iter().map(|it| it.key()).enumerate()),
            self.sample(),
        );
        let results = Results {
            scenario,
            compliance,
            keys: &keys,
            estimate: &|at| sample.record(at).estimate(),
            runs: &|at| contributions(&self.runs, at),
            cases: &|at| {
                Some(
                    self.runs.iter().map(|run| run.weights[at]).sum::<u64>() as f64
                        / self.runs.len() as f64,
                )
            },
        };
        results.readings(named)
    }
}

impl Results<'_> {
    pub fn readings(&self, named: &[String]) -> Vec<Reading> {
        Vec::from_iter(self.keys.iter().filter_map(|&(at, key)| {
            let is_named = named.iter().any(|name| MetricKey::parse(name) == Some(key));
            let subject = match self.subject(key) {
                Some(subject @ (Subject::Harm | Subject::Slo)) => subject,
                _ if is_named && key.row()?.better != Better::Neither => Subject::Named,
                _ if is_named => Subject::Other,
                subject => subject?,
            };
            let mut reading = self.reading(at, key, subject)?;
            if is_named {
                (reading.is_named, reading.negligible) = (true, 0.0);
            }
            // More or less of such a metric is no price.
            if is_named && self.subject(key).is_none() && subject == Subject::Other {
                reading.negligible = f64::MAX;
            }
            Some(reading)
        }))
    }

    fn slos(&self) -> &[ObjectiveVerdict] {
        self.compliance.map_or(&[], |it| &it.objectives)
    }

    fn slo(&self, key: MetricKey<'_>) -> Option<&ObjectiveVerdict> {
        self.slos().iter().find(|slo| slo.objective.key() == key)
    }

    fn subject(&self, key: MetricKey<'_>) -> Option<Subject> {
        use Figure as F;
        let is_released = || {
            let mut releases = self
                .keys
                .iter()
                .filter(|(_, it)| it.kind == Kind::Deployment);
            releases.any(|(_, it)| {
                it.component
                    .rsplit_once('.')
                    .is_some_and(|(service, _)| service == key.component)
            })
        };
        Some(match (key.kind, key.figure) {
            // The judge does not list a backlog that only seems to grow by chance.
            _ if key.harm() == Some(Harm::Growth) => self.slo(key).map(|_| Subject::Harm)?,
            _ if key.harm().is_some() => Subject::Harm,
            (Kind::Deployment, F::WrongWritesLeft) => Subject::Harm,
            _ if self.slo(key).is_some() => Subject::Slo,
            (Kind::Workload, F::Degraded) => Subject::Degraded,
            (_, F::TimeToRecover) => Subject::Recovery,
            (Kind::Service, F::PeakArrivals) => Subject::Load,
            (Kind::Service, F::MostPods) if is_released() => Subject::Cost,
            (Kind::Deployment, F::FailedRequests | F::TimeToAlarm | F::TimeToRollback) => {
                Subject::Release
            }
            (Kind::Workload, F::Latency(Statistic::P99) | F::Availability)
            | (Kind::Queue, F::Delay(Statistic::P99))
            | (_, F::Completion(Statistic::P99) | F::LostWork | F::Anomalies | F::Unacknowledged)
            | (_, F::LeftHalfDone | F::LeftInDoubt | F::LongestHalfDone | F::LongestInDoubt) => {
                Subject::Other
            }
            _ => return None,
        })
    }

    fn related(&self, key: MetricKey<'_>, subject: Subject) -> Option<Reading> {
        let (at, _) = self.keys.iter().find(|(_, it)| *it == key)?;
        self.reading(*at, key, subject)
    }

    fn reading(&self, at: usize, key: MetricKey<'_>, subject: Subject) -> Option<Reading> {
        let (row, slo) = (key.row()?, self.slo(key));
        let mut reading = Reading::new(subject, key.to_string(), row.unit, (self.estimate)(at));
        (reading.scenario, reading.runs) = (Some(self.scenario), (self.runs)(at));
        reading.is_more_better = row.better == Better::More;
        reading.negligible = match (subject, row.unit) {
            (Subject::Harm | Subject::Degraded, _) | (Subject::Slo, Unit::Ratio) => 0.0,
            (Subject::Recovery | Subject::Release, Unit::Milliseconds) => NEGLIGIBLE_RECOVERY_MS,
            _ if matches!(key.figure, Figure::LongestHalfDone | Figure::LongestInDoubt) => {
                NEGLIGIBLE_RECOVERY_MS
            }
            (_, Unit::Milliseconds) => NEGLIGIBLE_MS,
            (_, Unit::Ratio) => NEGLIGIBLE_SHARE,
            (_, Unit::Count | Unit::PerSecond) => NEGLIGIBLE_COUNT,
        };
        // A harm without an SLO is judged only where it occurs.
        reading.verdict = slo
            .map(|it| it.verdict)
            .or(key.harm().map(|_| Verdict::Met));
        if let Some(slo) = slo.filter(|it| it.objective.has_budget()) {
            (reading.target, reading.period_s) =
                (Some(slo.objective.target), slo.objective.period_s);
        }
        let is_counted = key.harm().is_some() && row.is_weighted()
            || key.figure == Figure::Availability && reading.period_s.is_some();
        if is_counted {
            reading.count = reading
                .value
                .mean
                .zip((self.cases)(at))
                .map(|(share, all)| reading.loss(share) * all);
        }
        match key.figure {
            Figure::TimeToRecover => {
                reading.recovered = self
                    .related(key.with(Figure::Recovered), subject)
                    .map(Box::new);
            }
            // A setting that fails fewer requests has more responses, and so more degraded ones. That is no price.
            Figure::Degraded if subject == Subject::Degraded => {
                let served = self.related(key.with(Figure::Availability), subject);
                for (own, served) in reading
                    .runs
                    .iter_mut()
                    .zip(served.iter().flat_map(|it| &it.runs))
                {
                    *own = own
                        .zip(served.filter(|it| *it > 0.0))
                        .map(|(own, all)| own / all);
                }
            }
            // Without an SLO, it has a row of its own only if lost work includes late responses.
            Figure::Availability if subject == Subject::Other => {
                let lost = self
                    .related(key.with(Figure::LostWork), subject)
                    .and_then(|it| it.value.mean);
                let late = lost
                    .zip(reading.value.mean)
                    .map(|(lost, served)| lost + served - 1.0);
                reading.repeats_a_row = late.is_some_and(|late| late < NEGLIGIBLE_SHARE);
                reading.is_needed = lost.is_none()
                    && reading
                        .value
                        .mean
                        .is_some_and(|it| 1.0 - it > NOTICED_SHARE);
            }
            Figure::Latency(_) => {
                let served = self.related(key.with(Figure::Availability), Subject::Slo);
                reading.served = served.and_then(|it| it.value.mean);
            }
            Figure::FailedRequests => {
                reading.repeats_a_row =
                    self.slos().iter().any(|it| it.objective.period_s.is_some());
            }
            Figure::LostWork => {
                reading.repeats_a_row = self.slo(key.with(Figure::Availability)).is_some();
                reading.stands_for_an_slo = !reading.repeats_a_row;
                reading.is_needed = key.kind == Kind::Workload
                    && reading.stands_for_an_slo
                    && reading.value.mean > Some(NOTICED_SHARE);
            }
            _ => {}
        }
        Some(reading)
    }
}
