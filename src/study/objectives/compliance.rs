//! Whether settings meet the objectives of their models, for tables of several settings.
//!
//! With several replications, an objective is met, or missed, if the whole 95 % interval of its mean is on one
//! side of the target.

use crate::objectives::{Objective, Objectives, Verdict};
use crate::record::Estimate;
use crate::replicator::{ReplicationResult, Replicator};
use model::Model;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The error of an interval on each side.
const ERROR: f64 = 0.025;

/// Whether a setting meets the objectives of its model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Compliance {
    /// The verdict on all objectives together.
    pub verdict: Verdict,
    /// Whether the confidence in it is 95 %. A single replication without an interval is judged only by its
    /// values.
    pub sure: bool,
    /// The single objectives.
    pub objectives: Vec<ObjectiveVerdict>,
}

/// Whether an objective is met.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ObjectiveVerdict {
    /// The objective.
    #[serde(flatten)]
    pub objective: Objective,
    /// The measured value.
    pub value: Estimate,
    /// Whether the value is good enough.
    pub verdict: Verdict,
}

impl Compliance {
    /// By the measurements of these replications; `None` for a model without objectives.
    pub(crate) fn of(
        model: &Model,
        replicator: &Replicator<'_>,
        runs: &[ReplicationResult],
    ) -> Option<Self> {
        let objectives =
            Objectives::in_run(model, replicator.metrics(), replicator.measured_seconds());
        if objectives.is_empty() || runs.is_empty() {
            return None;
        }
        let judgement = objectives.judge(runs, ERROR);
        let values = objectives.values(runs);
        let each = objectives.all().zip(values).zip(judgement.each);
        let each = each.map(|((objective, values), verdict)| ObjectiveVerdict {
            objective: objective.clone(),
            value: Estimate::of(&values, objective.unit),
            verdict,
        });
        let compliance = Self {
            verdict: judgement.verdict,
            sure: true,
            objectives: each.collect(),
        };
        Some(match runs {
            [only] => compliance.by_one(only, &objectives),
            _ => compliance,
        })
    }

    /// By the interval within the only replication, or by its value if there is no reliable interval.
    fn by_one(mut self, run: &ReplicationResult, objectives: &Objectives) -> Self {
        for (entry, judged) in self.objectives.iter_mut().zip(objectives.judged()) {
            let name = entry.objective.metric();
            let within = run.within.as_ref().and_then(|all| all.metrics.get(&name));
            let ends = within.and_then(|within| within.interval());
            self.sure &= ends.is_some();
            if let Some([low, high]) = ends {
                (entry.value.low, entry.value.high) = (Some(low), Some(high));
            }
            let Some(value) = entry.value.mean else {
                continue;
            };
            let [low, high] = ends.unwrap_or([value; 2]);
            entry.verdict = judged.verdict(low, high);
        }
        let is = |verdict: Verdict| move |entry: &ObjectiveVerdict| entry.verdict == verdict;
        self.verdict = if run.cut.is_some() || self.objectives.iter().any(is(Verdict::Missed)) {
            Verdict::Missed
        } else if self.objectives.iter().all(is(Verdict::Met)) {
            Verdict::Met
        } else {
            Verdict::Unclear
        };
        self
    }

    /// The target of a metric, such as `shoppers.latency.p99`, if it has one.
    pub fn target(&self, metric: &str) -> Option<f64> {
        let mut all = self.objectives.iter();
        let entry = all.find(|entry| entry.objective.metric() == metric)?;
        Some(entry.objective.target)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Options, Progress, run, testing};

    /// Of 200/s, 0.13 % fail: 99.87 % are available, with a standard deviation of 0.01 points in ten minutes.
    fn compliance(slo: &str, replications: u32) -> Option<Compliance> {
        let model = testing::model(&format!(
            "run: {{duration: 10m}}\nslo: {slo}\n\
             services: {{s: {{workers: 9, endpoints: {{e: [{{fail: 0.13%}}]}}}}}}\n\
             workloads: {{u: {{target: s.e, arrivals: {{poisson: {{rate: 200/s}}}}}}}}\n"
        ));
        let (options, progress) = (Options::default(), Progress::new());
        let replicator = Replicator::new(&model, &options, &progress).unwrap();
        let replicator = if replications == 1 {
            replicator.single()
        } else {
            replicator
        };
        let done: Vec<ReplicationResult> = (0..replications)
            .map(|r| replicator.run(r).unwrap())
            .collect();
        Compliance::of(&model, &replicator, &done)
    }

    #[test]
    fn met_missed_and_too_close_to_say() {
        let of = |slo: &str, replications| {
            let compliance = compliance(slo, replications).unwrap();
            (compliance.verdict, compliance.sure)
        };
        assert_eq!(of("{availability: 99.9%}", 4), (Verdict::Missed, true));
        assert_eq!(of("{availability: 99.8%}", 4), (Verdict::Met, true));
        assert_eq!(of("{availability: 99.87%}", 4), (Verdict::Unclear, true));
        assert_eq!(of("{availability: 99.9%}", 1), (Verdict::Missed, true));
        // Nothing takes any time, so no interval can be computed.
        let both = "{availability: 99.8%, latency: {p99: 1s}}";
        assert_eq!(of(both, 1), (Verdict::Met, false));
        assert_eq!(compliance("{}", 4), None);
    }

    /// All answers are substitutes, and one worker handles 100 of the 200 messages a second.
    #[test]
    fn objectives_of_workloads_queues_and_degraded_answers_are_judged_as_in_a_run() {
        let model = testing::model(
            "run: {duration: 60s}\n\
             slo: {availability: 99%, workloads: {u: {degraded: 1%}}, queues: {jobs: {delay: {p99: 1s}}}}\n\
             policies: {p: [{fallback: {}}]}\n\
             services:\n  \
             web: {workers: 99, endpoints: {e: [{publish: jobs}, {call: bank.e, policy: p}]}}\n  \
             bank: {endpoints: {e: [{fail: 100%}]}}\n  \
             w: {workers: 1, endpoints: {e: [{compute: 10ms}]}}\n\
             queues: {jobs: {consumer: w.e}}\n\
             workloads: {u: {target: web.e, arrivals: {poisson: {rate: 200/s}}}}\n",
        );
        let (options, progress) = (Options::default(), Progress::new());
        let replicator = Replicator::new(&model, &options, &progress).unwrap();
        let done = [replicator.run(0).unwrap(), replicator.run(1).unwrap()];
        let compliance = Compliance::of(&model, &replicator, &done).unwrap();
        let each = compliance.objectives.iter();
        let each: Vec<_> = each
            .map(|entry| (entry.objective.metric(), entry.verdict))
            .collect();
        let of = |metric: &str, verdict| (metric.to_owned(), verdict);
        assert_eq!(
            each,
            [
                of("u.availability", Verdict::Met),
                of("u.degraded", Verdict::Missed),
                of("queues.jobs.delay.p99", Verdict::Missed),
            ]
        );
        assert_eq!(compliance.verdict, Verdict::Missed);
    }

    /// 5 of 60 seconds fail. 99.9 % of an hour allow 3.6 s of failure, of a day 86.4 s.
    #[test]
    fn an_error_budget_counts_as_in_a_run() {
        for (period, verdict) in [("1h", Verdict::Missed), ("1d", Verdict::Met)] {
            let model = testing::model(&format!(
                "run: {{duration: 60s}}\nslo: {{availability: 99.9%, period: {period}}}\n\
                 services: {{s: {{workers: 9, endpoints: {{e: []}}}}}}\n\
                 workloads: {{u: {{target: s.e, arrivals: {{deterministic: {{rate: 20/s}}}}}}}}\n\
                 faults: [{{at: 20s, for: 5s, crash: {{service: s}}}}]\n"
            ));
            let (options, progress) = (Options::default(), Progress::new());
            let replicator = Replicator::new(&model, &options, &progress).unwrap();
            let done = [replicator.run(0).unwrap(), replicator.run(1).unwrap()];
            for done in [&done[..1], &done[..]] {
                let compliance = Compliance::of(&model, &replicator, done).unwrap();
                assert_eq!(compliance.verdict, verdict, "{period}");
                assert!(compliance.objectives[0].objective.period_s.is_some());
            }
            let record = run(&model, &options, &progress).unwrap();
            assert_eq!(record.slo[0].met, verdict == Verdict::Met);
        }
    }

    #[test]
    fn an_objective_is_found_by_its_metric() {
        let compliance = compliance("{availability: 99.9%}", 2).unwrap();
        assert_eq!(compliance.target("u.availability"), Some(0.999));
        assert_eq!(compliance.target("u.latency.p99"), None);
        let json = serde_json::to_value(&compliance).unwrap();
        assert_eq!(json["objectives"][0]["objective"], "availability");
        assert_eq!(
            serde_json::from_value::<Compliance>(json).unwrap(),
            compliance
        );
    }
}
