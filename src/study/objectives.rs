//! The objectives of a model, and whether a run met them.
//!
//! An objective is judged by the metric of the same name. A share that is promised over a period is judged by
//! how much of the period's error budget the run used.

mod compliance;
mod judge;

pub use compliance::{Compliance, ObjectiveVerdict};
pub use judge::Verdict;
pub(crate) use judge::{Criterion, Judgement, Objectives};

use crate::combine::Combined;
use crate::metrics::Unit;
use crate::record::{Budget, Estimate, MetricRecord, ObjectiveRecord};
use model::{Model, QuantileLimits};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An objective of a workload or a message queue.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Objective {
    /// `availability`, `degraded`, `latency.p99`, …; `delay.p99` of a queue.
    pub objective: String,
    /// The workload that it applies to, or `queues.NAME` for a message queue.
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

    /// Whether the target is a minimum; otherwise it is a maximum.
    pub fn is_least(&self) -> bool {
        self.objective == "availability"
    }

    /// Whether a value is good enough, regardless of the period.
    pub fn is_met_by(&self, value: f64) -> bool {
        match self.is_least() {
            true => value >= self.target,
            false => value <= self.target,
        }
    }

    /// The limit for the value of a run with this many measured seconds. A run that is shorter than the period may use
    /// the whole error budget of the period; a longer one must meet the target.
    pub fn limit(&self, seconds: f64) -> f64 {
        let times = self.period_s.map_or(1.0, |period| period / seconds);
        match self.is_least() {
            _ if times <= 1.0 => self.target,
            true if self.target < 1.0 => 1.0 - (1.0 - self.target) * times,
            false if self.target > 0.0 => self.target * times,
            _ => self.target,
        }
    }

    /// What counts as measured where nothing was: messages that never came were not late.
    fn unmeasured(&self) -> Option<f64> {
        self.workload.starts_with("queues.").then_some(0.0)
    }

    /// The share of bad requests at this value.
    fn bad_share(&self, value: f64) -> f64 {
        if self.is_least() { 1.0 - value } else { value }
    }
}

/// All objectives of a model: those of its workloads in their order, then those of its queues.
pub(crate) fn objectives_of(model: &Model) -> Vec<Objective> {
    let mut objectives = Vec::new();
    let period_s = model.slo.period.map(|period| period.as_secs_f64());
    for (number, workload) in model.workloads.iter().enumerate() {
        let name = &workload.name;
        let slo = model.slo.of_workload(number);
        let share = |objective: &str, target| Objective {
            objective: objective.to_owned(),
            workload: name.clone(),
            target,
            unit: Unit::Ratio,
            period_s,
        };
        objectives.extend(slo.availability.map(|t| share("availability", t)));
        objectives.extend(slo.degraded.map(|t| share("degraded", t)));
        objectives.extend(quantiles(name, "latency", &slo.latency));
    }
    for (queue, limits) in &model.slo.queues {
        let name = format!("queues.{}", model.queues[*queue].name);
        objectives.extend(quantiles(&name, "delay", limits));
    }
    objectives
}

fn quantiles<'a>(
    of: &'a str,
    what: &'a str,
    limits: &'a QuantileLimits,
) -> impl Iterator<Item = Objective> {
    limits.iter().map(move |(quantile, limit)| Objective {
        objective: format!("{what}.{}", quantile.name()),
        workload: of.to_owned(),
        target: limit.as_millis_f64(),
        unit: Unit::Milliseconds,
        period_s: None,
    })
}

impl Combined<'_> {
    pub(crate) fn objectives(
        &self,
        metrics: &BTreeMap<String, MetricRecord>,
    ) -> Vec<ObjectiveRecord> {
        let objectives = objectives_of(self.parts.model).into_iter();
        objectives
            .map(|objective| {
                let measured = metrics
                    .get(&objective.metric())
                    .map_or_else(Estimate::default, MetricRecord::estimate);
                let degraded = (objective.objective == "availability")
                    .then(|| {
                        metrics
                            .get(&format!("{}.degraded", objective.workload))?
                            .mean
                    })
                    .flatten();
                ObjectiveRecord {
                    degraded: degraded.filter(|share| *share > 0.0),
                    ..judge(
                        &objective,
                        measured,
                        self.seconds(),
                        self.ended(&objective.workload),
                    )
                }
            })
            .collect()
    }

    /// The mean number of measured seconds of a replication.
    fn seconds(&self) -> f64 {
        let seconds = self.replications.iter().map(|r| r.seconds).sum::<f64>();
        seconds / self.replications.len().max(1) as f64
    }

    /// The mean number of requests of a workload that ended in a replication.
    fn ended(&self, workload: &str) -> f64 {
        let mut workloads = self.parts.model.workloads.iter();
        let Some(w) = workloads.position(|known| known.name == workload) else {
            return 0.0;
        };
        let ended = self
            .replications
            .iter()
            .map(|r| r.workloads[w].requests.all_ended());
        ended.sum::<u64>() as f64 / self.replications.len().max(1) as f64
    }
}

/// Judges what replications of this many seconds have measured, in which this many requests ended.
fn judge(objective: &Objective, measured: Estimate, seconds: f64, ended: f64) -> ObjectiveRecord {
    let period = objective.period_s.map(|period| period.max(seconds));
    let allowed = objective.bad_share(objective.target);
    let in_run = Objective {
        target: objective.limit(seconds),
        ..objective.clone()
    };
    let good = |value: f64| in_run.is_met_by(value);
    let budget = |(period_s, value): (f64, f64)| {
        let bad_share = objective.bad_share(value);
        let allowed_s = allowed * period_s;
        let used_s = bad_share * seconds;
        Budget {
            period_s,
            allowed_s,
            used_s,
            allowed_requests: allowed_s * ended / seconds,
            used_requests: bad_share * ended,
            used: (allowed_s > 0.0).then(|| used_s / allowed_s),
        }
    };
    let ends = measured.low.zip(measured.high);
    ObjectiveRecord {
        objective: objective.objective.clone(),
        workload: objective.workload.clone(),
        target: objective.target,
        value: measured.mean,
        met: (measured.mean.or(objective.unmeasured())).is_some_and(good),
        confidence: match ends.map(|(low, high)| (good(low), good(high))) {
            None => "unknown",
            Some((true, true)) => "yes",
            Some((false, false)) => "no",
            Some(_) => "unclear",
        }
        .into(),
        degraded: None,
        budget: period.zip(measured.mean).map(budget),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::{Options, Progress, Replicator, run, testing};

    fn availability(period_s: Option<f64>) -> Objective {
        Objective {
            objective: "availability".into(),
            workload: "w".into(),
            target: 0.99,
            unit: Unit::Ratio,

            period_s,
        }
    }

    fn measured(mean: f64, low: f64, high: f64) -> Estimate {
        Estimate {
            mean: Some(mean),
            low: Some(low),
            high: Some(high),
        }
    }

    #[test]
    fn an_objective_is_met_by_its_mean_and_sure_by_its_interval() {
        let confidence = |measured: Estimate| {
            let found = judge(&availability(None), measured, 60.0, 600.0);
            assert_eq!(found.budget, None);
            (found.met, found.confidence.into_owned())
        };
        for (value, met, sure) in [
            (measured(0.995, 0.991, 0.999), true, "yes"),
            (measured(0.995, 0.98, 1.0), true, "unclear"),
            (measured(0.985, 0.98, 0.991), false, "unclear"),
            (measured(0.9, 0.89, 0.91), false, "no"),
        ] {
            assert_eq!(confidence(value), (met, sure.to_owned()));
        }
        let single = Estimate {
            mean: Some(1.0),
            ..Estimate::default()
        };
        assert_eq!(confidence(single), (true, "unknown".into()));
        assert_eq!(confidence(Estimate::default()), (false, "unknown".into()));
    }

    /// 99 % of a day allow 864 s of failure. Four minutes in which a tenth of the requests fails use 24 s of
    /// them.
    #[test]
    fn a_share_that_is_promised_over_a_period_has_a_budget() {
        let day = availability(Some(86_400.0));
        let found = judge(&day, measured(0.9, 0.89, 0.91), 240.0, 48_000.0);
        assert!(found.met && found.confidence == "yes");
        let budget = found.budget.unwrap();
        let near = |a: f64, b: f64| assert!((a / b - 1.0).abs() < 1e-9, "{a} for {b}");
        near(budget.allowed_s, 864.0);
        near(budget.used_s, 24.0);
        near(budget.used.unwrap(), 24.0 / 864.0);
        near(budget.used_requests, 4_800.0);
        // 200 requests a second over a day, of which one in a hundred may fail.
        near(budget.allowed_requests, 172_800.0);
        // Four hours of the same use more than a day allows; and two days are judged as they are.
        assert!(!judge(&day, measured(0.9, 0.9, 0.9), 14_400.0, 1e6).met);
        assert!(!judge(&day, measured(0.98, 0.98, 0.98), 172_800.0, 1e6).met);
        assert!(judge(&day, measured(0.991, 0.991, 0.991), 172_800.0, 1e6).met);
    }

    /// The database vanishes half-way, and no caller has a timeout: half of the requests wait for up to a
    /// minute, 98 % of them for longer than 600 ms.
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
        assert_eq!(met, [false, true, false]);
        let value = record.slo[0].value.unwrap();
        assert!((value - 61.0 / 120.0).abs() < 0.001, "{value}");
        // The slowest tenth of 120 s began in the first 12 s after the crash.
        let p90 = record.slo[2].value.unwrap();
        assert!((p90 / 47_000.0 - 1.0).abs() < 0.01, "{p90}");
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
    fn messages_that_never_came_were_not_late() {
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
        assert_eq!((record.slo[0].value, record.slo[0].met), (None, true));
        let replicator = Replicator::new(&model, &options, &progress).unwrap();
        let done = [0, 1].map(|replication| replicator.run(replication).unwrap());
        let compliance = Compliance::of(&model, &replicator, &done).unwrap();
        assert_eq!(compliance.verdict, Verdict::Met);
    }
}
