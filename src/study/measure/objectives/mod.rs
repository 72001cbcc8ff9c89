//! The objectives of a model, and whether a run met them.
//!
//! An objective is judged by the metric of the same name. A share that is promised over a period is judged by
//! its value over that period (`sample/period.rs`).

pub(crate) mod compliance;
pub(crate) mod doubt;
mod judge;
mod judgement;

pub use crate::record::{Harm, Verdict};
pub use compliance::{Compliance, ObjectiveVerdict};
pub(crate) use doubt::{NOT_STEADY, seldom};
pub(crate) use judge::{Criterion, Objectives};
pub(crate) use judgement::{Judged, Judgement, WORST};

use crate::measure::figures::times::Statistic;
use crate::measure::key::{Figure, Kind, MetricKey};
use crate::measure::metrics::Unit;
use crate::measure::sample::Sample;
use crate::record::{Budget, Doubt, ObjectiveRecord};
use model::{Model, QuantileLimits};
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

    pub(crate) fn key(&self) -> MetricKey<'_> {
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
    pub(crate) fn share(of: &str, objective: &str, target: f64) -> Self {
        Self {
            objective: objective.to_owned(),
            workload: of.to_owned(),
            target,
            unit: Unit::Ratio,
            period_s: None,
        }
    }

    /// A limit of a metric that is a share, without a period.
    pub(crate) fn of(key: MetricKey<'_>, target: f64) -> Self {
        Self::share(&key.subject(), &key.figure.to_string(), target)
    }

    pub(crate) fn can_be_stated(&self) -> bool {
        matches!(
            self.harm(),
            None | Some(Harm::Wrong | Harm::Lost | Harm::LostWrites)
        )
    }

    /// Whether a model states it, and allows a share of bad requests or of a harm.
    pub(crate) fn has_budget(&self) -> bool {
        self.harm().is_none() || self.can_be_stated() && self.target > 0.0
    }

    /// The metric from which its share of bad requests follows, and the share that it allows.
    pub(crate) fn bad_requests(&self) -> (MetricKey<'_>, f64) {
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
    pub(crate) fn path(&self) -> String {
        let section = match self.key().kind {
            Kind::Workload => "slo.workloads",
            _ => "slo",
        };
        format!("{section}.{}", self.metric())
    }

    /// The share of bad requests at this value; a time stays as it is.
    pub(crate) fn bad_share(&self, value: f64) -> f64 {
        if self.is_least() { 1.0 - value } else { value }
    }
}

/// All objectives of a model: those of its workloads in their order, then those of its queues and orders.
pub(crate) fn objectives_of(model: &Model) -> Vec<Objective> {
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
pub(crate) fn records(
    model: &Model,
    sample: &Sample<'_>,
    is_finished: bool,
) -> Vec<ObjectiveRecord> {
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
fn budget(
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

#[cfg(test)]
mod tests {
    use super::*;

    use crate::{Options, Progress, Variant, run, testing};

    fn availability(period_s: Option<f64>) -> Objective {
        Objective {
            period_s,
            ..Objective::share("w", "availability", 0.99)
        }
    }

    /// 99 % of a day allow 864 s of failure. Four minutes in which a tenth of the requests fails use 24 s of
    /// them.
    #[test]
    fn a_share_that_is_promised_over_a_period_has_a_budget() {
        let day = availability(Some(86_400.0));
        assert!(day.limit(240.0) < 0.9);
        let budget = budget(&day, 0.9, (86_400.0, 240.0 / 86_400.0), 48_000.0);
        let near = |a: f64, b: f64| assert!((a / b - 1.0).abs() < 1e-9, "{a} for {b}");
        near(budget.allowed_s, 864.0);
        near(budget.used_s, 24.0);
        near(budget.used.unwrap(), 24.0 / 864.0);
        near(budget.used_requests, 4_800.0);
        // 200 requests a second over a day, of which one in a hundred may fail.
        near(budget.allowed_requests, 172_800.0);
        // Four hours of the same use more than a day allows; and two days are judged as they are.
        near(day.limit(14_400.0), 0.94);
        near(day.limit(172_800.0), 0.99);
    }

    /// The database vanishes half-way, and no caller has a timeout: half of the requests never end.
    #[test]
    fn requests_that_hang_miss_the_objectives() {
        let model = testing::model(
            "
run: {duration: 2m, warmup: 0s}
slo: {availability: 99.9%, latency: {p50: 500ms, p90: 500ms}}
services:
  web: {workers: 100, endpoints: {page: [{call: db.get}]}}
  db: {workers: 50, endpoints: {get: [{compute: 5ms}]}}
workloads: {u: {target: web.page, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 61s, crash: {service: db, mode: blackhole}}]
",
        );
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        let met: Vec<bool> = record.slo.iter().map(|o| o.met).collect();
        assert_eq!(met, [false, true, false, false]);
        assert_eq!(record.slo[3].implied(), Some(Harm::Growth));
        let value = record.slo[0].value.unwrap();
        assert!((value - 61.0 / 120.0).abs() < 0.001, "{value}");
        // The slowest tenth of 120 s began in the first 12 s after the crash, and are followed until 240 s.
        let p90 = record.slo[2].value.unwrap();
        assert!((p90 / 167_000.0 - 1.0).abs() < 0.01, "{p90}");
    }

    /// A batch of 100 requests, none of which the provider answers: the fallback answers all of them.
    #[test]
    fn degraded_answers_stand_beside_the_availability_and_have_an_objective() {
        let model = testing::model(
            "
name: fallback
run: {duration: 10s}
slo: {availability: 99%, degraded: 1%, workloads: {robots: {degraded: none}}}
policies: {or_later: [{fallback: {}}]}
services:
  shop: {workers: 99, endpoints: {buy: [{call: bank.pay, policy: or_later}]}}
  bank: {workers: 99, endpoints: {pay: [{fail: 100%}]}}
workloads:
  users: {target: shop.buy, batch: {size: 100}}
  robots: {target: shop.buy, batch: {size: 100}}
",
        );
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        let found = record.slo.iter();
        let found: Vec<_> = found
            .map(|o| (&*o.workload, &*o.objective, o.value, o.degraded, o.met))
            .collect();
        assert_eq!(
            found,
            [
                ("users", "availability", Some(1.0), Some(1.0), true),
                ("users", "degraded", Some(1.0), None, false),
                ("robots", "availability", Some(1.0), Some(1.0), true),
            ]
        );
    }

    #[test]
    fn a_queue_without_messages_is_not_met() {
        let model = testing::model(
            "
run: {duration: 10s}
slo: {queues: {failed: {delay: {p99: 1m}}}}
services: {shop: {endpoints: {buy: [{compute: 1ms}], look: [{compute: 1ms}]}}}
queues: {failed: {consumer: shop.look}}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 10/s}}}}
",
        );
        let (options, progress) = (Options::default(), Progress::new());
        let record = run(&model, &options, &progress).unwrap();
        assert_eq!((record.slo[0].value, record.slo[0].met), (None, false));
        let mut variant = Variant::new(&model, &options, &progress).unwrap();
        variant.run_up_to(2).unwrap();
        let compliance = variant.compliance().unwrap();
        assert_eq!(compliance.verdict, Verdict::Unclear);
    }
}
