//! The objectives of a model, and whether a run met them.
//!
//! An objective is judged by the metric of the same name. A share that is promised over a period is judged by
//! its value over that period (`sample/period.rs`).

pub mod compliance;
pub mod doubt;
pub mod judge;
mod judgement;

pub use compliance::{Compliance, ObjectiveVerdict};
pub use doubt::{NOT_STEADY, seldom};
pub(crate) use judge::Criterion;
pub use judge::Objectives;
pub use judgement::{Judged, Judgement, WORST};
pub use record::{Harm, Verdict};

use crate::figures::times::Statistic;
use crate::key::{Figure, Kind, MetricKey};
use crate::metrics::Unit;
use crate::sample::Sample;
use model::{Model, QuantileLimits};
use record::{Budget, Doubt, ObjectiveRecord};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An objective of a workload or a message queue.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Objective {
    /// `availability`, `degraded`, `latency.p99`, …; `delay.p99` of a queue; or the name of a harm.
    pub objective: String,
    /// What it applies to: a workload, `queues.NAME`, `orders` or `transactions.NAME`.
    pub workload: String,
    /// A ratio, or milliseconds.
    pub target: f64,
    /// The unit of the target.
    pub unit: Unit,
    /// Seconds of the period over which the share is promised; absent if it is promised over any time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub period_s: Option<f64>,
}

impl Objective {
    /// Its metric, such as `shoppers.latency.p99`.
    pub fn metric(&self) -> String {
        format!("{}.{}", self.workload, self.objective)
    }

    pub fn key(&self) -> MetricKey<'_> {
        MetricKey::of_slo(&self.workload, &self.objective)
    }

    /// Whether the target is a minimum; otherwise it is a maximum.
    pub fn is_least(&self) -> bool {
        self.objective == "availability"
    }

    /// Whether a value is good enough, regardless of the period.
    pub fn is_met_by(&self, value: f64) -> bool {
        if self.is_least() {
            value >= self.target
        } else {
            value <= self.target
        }
    }

    /// The limit for the value of a run with this many measured seconds, if nothing fails in the rest of the period.
    pub fn limit(&self, seconds: f64) -> f64 {
        let times = self.period_s.map_or(1.0, |period| period / seconds);
        if times > 1.0 && self.is_least() && self.target < 1.0 {
            1.0 - (1.0 - self.target) * times
        } else if times > 1.0 && !self.is_least() && self.target > 0.0 {
            self.target * times
        } else {
            self.target
        }
    }

    /// The harm that it limits, if it is about one.
    pub fn harm(&self) -> Option<Harm> {
        Harm::named(&self.objective)
    }

    /// A limit of a share, without a period.
    pub fn share(of: &str, objective: &str, target: f64) -> Self {
        Self {
            objective: objective.to_owned(),
            workload: of.to_owned(),
            target,
            unit: Unit::Ratio,
            period_s: None,
        }
    }

    /// A limit of a metric that is a share, without a period.
    pub fn of(key: MetricKey<'_>, target: f64) -> Self {
        Self::share(&key.subject(), &key.figure.to_string(), target)
    }

    pub fn can_be_stated(&self) -> bool {
        matches!(
            self.harm(),
            None | Some(Harm::Wrong | Harm::Lost | Harm::LostWrites)
        )
    }

    /// Whether a model states it, and allows a share of bad requests or of a harm.
    pub fn has_budget(&self) -> bool {
        self.harm().is_none() || self.can_be_stated() && self.target > 0.0
    }

    /// The metric from which its share of bad requests follows, and the share that it allows.
    pub fn bad_requests(&self) -> (MetricKey<'_>, f64) {
        let figure = match self.key().figure {
            Figure::Latency(Statistic::Quantile(at)) | Figure::Delay(Statistic::Quantile(at)) => {
                Figure::AboveSlo(at)
            }
            Figure::Completion(Statistic::Quantile(at)) => Figure::CompletionAboveSlo(at),
            Figure::Availability if self.period_s.is_some() => Figure::AvailabilityOverPeriod,
            Figure::Degraded if self.period_s.is_some() => Figure::DegradedOverPeriod,
            share => share,
        };
        let allowed = match figure {
            Figure::AboveSlo(at) | Figure::CompletionAboveSlo(at) => 1.0 - at.probability(),
            _ => self.bad_share(self.target),
        };
        (self.key().with(figure), allowed)
    }

    /// Where a model states it.
    pub fn path(&self) -> String {
        let section = match self.key().kind {
            Kind::Workload => "slo.workloads",
            _ => "slo",
        };
        format!("{section}.{}", self.metric())
    }

    /// The share of bad requests at this value; a time stays as it is.
    pub fn bad_share(&self, value: f64) -> f64 {
        if self.is_least() { 1.0 - value } else { value }
    }
}

/// All objectives of a model: those of its workloads in their order, then those of its queues and orders.
pub fn objectives_of(model: &Model) -> Vec<Objective> {
    let mut objectives = Vec::new();
    let period_s = model.slo.period.map(|period| period.as_secs_f64());
    for (number, workload) in model.workloads.iter().enumerate() {
        let slo = model.slo.of_workload(number);
        for (figure, target) in [
            (Figure::Availability, slo.availability),
            (Figure::Degraded, slo.degraded),
        ] {
            objectives.extend(target.map(|target| Objective {
                period_s,
                ..Objective::of(figure.of(workload), target)
            }));
        }
        objectives.extend(quantiles(&slo.latency, |at| {
            Figure::Latency(at).of(workload)
        }));
    }
    for (queue, limits) in &model.slo.queues {
        objectives.extend(quantiles(limits, |at| {
            Figure::Delay(at).of(&model.queues[*queue])
        }));
    }
    for (queue, limit) in &model.slo.lost_messages {
        objectives.push(Objective::of(
            Figure::Lost.of(&model.queues[*queue]),
            *limit,
        ));
    }
    for (service, limit) in &model.slo.lost_writes {
        let key = Kind::Group.key(&model.services[*service].name, Figure::LostWrites);
        objectives.push(Objective::of(key, *limit));
    }
    let wrong = Kind::Orders.key("", Figure::Wrong);
    objectives.extend(quantiles(&model.slo.completion, |at| {
        wrong.with(Figure::Completion(at))
    }));
    objectives.extend(
        model
            .slo
            .wrong_orders
            .map(|limit| Objective::of(wrong, limit)),
    );
    objectives
}

fn quantiles<'a>(
    limits: &QuantileLimits,
    key: impl Fn(Statistic) -> MetricKey<'a>,
) -> impl Iterator<Item = Objective> {
    limits.iter().map(move |(quantile, limit)| Objective {
        unit: Unit::Milliseconds,
        ..Objective::of(key(Statistic::Quantile(*quantile)), limit.as_millis_f64())
    })
}

/// The objectives of a run with their verdicts.
pub fn records(model: &Model, sample: &Sample<'_>, is_finished: bool) -> Vec<ObjectiveRecord> {
    let seconds = sample.tally.seconds();
    let objectives = Objectives::of(model, sample.metrics);
    let record = |(criterion, judged): (&Criterion, Judged)| {
        let Judged {
            one: judged,
            margin,
            ..
        } = judged;
        let (objective, value) = (judged.objective, judged.value.mean);
        let degraded = sample
            .metrics
            .position(objective.key().with(Figure::Degraded));
        let degraded = degraded.filter(|_| objective.is_least());
        let degraded = degraded.and_then(|at| sample.record(at).mean);
        let requests = sample.tally.trials(criterion.at) as f64;
        let requests = requests / f64::from(sample.tally.replications);

        let implied = criterion.is_implied.then(|| {
            let allowed_by = objective.can_be_stated().then(|| objective.path());
            Doubt::implied(allowed_by)
        });
        ObjectiveRecord {
            target: objective.target,
            value,
            verdict: judged.verdict,
            doubt: implied.or(judged.doubt),
            met: is_finished && value.is_some() && margin >= 0.0,
            confidence: match (judged.verdict, criterion.is_sure(sample)) {
                (Verdict::Unclear, _) => "unclear",
                (_, false) => "unknown",
                (Verdict::Met, true) => "yes",
                (Verdict::Missed, true) => "no",
            }
            .into(),
            degraded: degraded.filter(|share| *share > 0.0),
            budget: value.zip(objective.period_s).map(|(value, period_s)| {
                let period_s = period_s.max(seconds);
                let run_share = sample
                    .share_of_period(criterion.at, period_s)
                    .unwrap_or(seconds / period_s);
                budget(&objective, value, (period_s, run_share), requests)
            }),
            objective: objective.objective,
            workload: objective.workload,
        }
    };
    let shown = objectives.shown(sample, is_finished);
    shown.into_iter().map(record).collect()
}

/// What a replication with this value and these requests has used, which are a share of those of a period.
pub fn budget(
    objective: &Objective,
    value: f64,
    (period_s, run_share): (f64, f64),
    requests: f64,
) -> Budget {
    let [allowed, bad] = [objective.target, value].map(|share| objective.bad_share(share));
    Budget {
        period_s,
        allowed_s: allowed * period_s,
        used_s: bad * run_share * period_s,
        allowed_requests: allowed * requests / run_share,
        used_requests: bad * requests,
        used: (allowed > 0.0).then(|| bad * run_share / allowed),
    }
}
