//! Whether settings meet the objectives of their models, for tables of several settings.

use crate::measure::objectives::{Harm, Objective, Verdict, WORST};
use crate::record::{Doubt, Estimate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;

/// Whether a setting meets the objectives of its model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Compliance {
    /// The weakest verdict of its objectives.
    pub verdict: Verdict,
    /// Whether the confidence in it is 95 %. A single replication without an interval is judged by how far
    /// its values are from the targets.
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
    /// Why the verdict is unclear, and what would settle it; or that the target is a limit which the search has set itself.
    #[serde(flatten)]
    pub doubt: Option<Doubt>,
}

/// Whether an objective holds; by the `mean` of the run where its verdict is unclear. That mean cannot show that an error
/// budget is exceeded.
pub fn holds(objective: &Objective, verdict: Verdict, mean: Option<f64>) -> bool {
    match verdict {
        Verdict::Unclear => {
            objective.period_s.is_some() || mean.is_none_or(|mean| objective.is_met_by(mean))
        }
        clear => clear == Verdict::Met,
    }
}

/// The SLO that is missed by most, or else is nearest to being missed. A backlog that grows has no value to show, and comes last.
pub fn at_stake(slos: &[ObjectiveVerdict]) -> Option<&ObjectiveVerdict> {
    let margins = slos.iter().filter_map(|slo| {
        let is_growth = slo.objective.harm() == Some(Harm::Growth);
        let margin = slo.value.mean.map(|mean| slo.objective.margin(mean));
        let margin = margin.or((slo.verdict == Verdict::Missed).then_some(WORST))?;
        Some(((is_growth, slo.verdict.strength(), margin), slo))
    });
    let worst = margins.min_by(|a, b| a.0.partial_cmp(&b.0).unwrap_or(Ordering::Equal));
    worst.map(|(_, slo)| slo)
}

impl Compliance {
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
    use crate::{Options, Progress, Variant, run, testing};

    /// Of 200/s, 0.13 % fail: 99.87 % are available, with a standard deviation of 0.01 points in ten minutes.
    fn compliance(slo: &str, replications: u32) -> Option<Compliance> {
        let model = testing::model(&format!(
            "run: {{duration: 10m}}\nslo: {slo}\n\
             services: {{s: {{workers: 9, endpoints: {{e: [{{fail: 0.13%}}]}}}}}}\n\
             workloads: {{u: {{target: s.e, arrivals: {{poisson: {{rate: 200/s}}}}}}}}\n"
        ));
        let (options, progress) = (Options::default(), Progress::new());
        let mut variant = Variant::new(&model, &options, &progress).unwrap();
        if replications == 1 {
            variant = variant.single();
        }
        variant.run_up_to(replications).unwrap();
        variant.compliance()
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
        let both = "{availability: 99.8%, latency: {p99: 1s}}";
        assert_eq!(of(both, 1), (Verdict::Met, true));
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
        let mut variant = Variant::new(&model, &options, &progress).unwrap();
        variant.run_up_to(2).unwrap();
        let compliance = variant.compliance().unwrap();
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
                of("queues.jobs.growth", Verdict::Missed),
            ]
        );
        assert_eq!(compliance.verdict, Verdict::Missed);
    }

    /// 5 of 60 seconds fail. 99.9 % of half an hour allow 1.8 s of failure, of a day 86.4 s.
    #[test]
    fn an_error_budget_counts_as_in_a_run() {
        for (period, verdict) in [("30m", Verdict::Missed), ("1d", Verdict::Met)] {
            let model = testing::model(&format!(
                "run: {{duration: 60s}}\nslo: {{availability: 99.9%, period: {period}}}\n\
                 services: {{s: {{workers: 9, endpoints: {{e: []}}}}}}\n\
                 workloads: {{u: {{target: s.e, arrivals: {{deterministic: {{rate: 200/s}}}}}}}}\n\
                 faults: [{{at: 20s, for: 5s, crash: {{service: s}}}}]\n"
            ));
            let (options, progress) = (Options::default(), Progress::new());
            let mut variant = Variant::new(&model, &options, &progress).unwrap();
            for replications in 2..=3 {
                variant.run_up_to(replications).unwrap();
                let compliance = variant.compliance().unwrap();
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
