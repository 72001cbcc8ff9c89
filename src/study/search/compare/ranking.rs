//! Ranks the settings of a comparison. Of two, the better one wins the first criterion in which they really differ.

use super::judge::CONFIDENCE;
use super::pairing::Pairing;
use super::timeline::SettingTimeline;
use super::{ComparePlan, Comparison, Setting};
use crate::measure::metrics::{Better, Metric, Unit, find_metric};
use crate::record::error::StudyError;
use crate::record::{Estimate, Verdict};
use crate::trials::baseline::Baseline;
use crate::trials::progress::Progress;
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::Model;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stats::Paired;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// Smaller differences decide nothing: a part of a value, or of what an availability lacks.
const NEGLIGIBLE: f64 = 0.03;
/// After the SLOs, the criteria in their order. Each is the sum over the metrics that it accepts.
const CRITERIA: [fn(&Metric) -> bool; 5] = [
    Metric::is_recovered,
    |metric| metric.harm().is_some(),
    |metric| metric.figure().1 == "availability",
    |metric| metric.figure().1 == "time_to_recover",
    |metric| metric.figure().1.ends_with(".p99"),
];

/// The settings of a comparison, the best first.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Ranking {
    /// Whether all have the same load, faults, SLOs and duration, and ran to their end. Only then is the first one advised.
    pub is_fair: bool,
    /// Of equal ones, that with the fewest instances first, and then the one that was named first.
    pub settings: Vec<RankedSetting>,
}

/// A setting with its own metrics.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RankedSetting {
    /// Its name in the comparison.
    pub name: String,
    /// 1 and the number of settings that are better.
    pub rank: u32,
    /// The instances of all services, at the start.
    pub instances: u64,
    /// The compared metrics, as `run` reports them.
    pub metrics: BTreeMap<String, Estimate>,
    /// Its workloads over time.
    pub timeline: SettingTimeline,
}

impl Ranking {
    /// Compares settings, and ranks them.
    ///
    /// # Errors
    /// Those of [`super::compare`].
    pub fn with_comparison(
        settings: &[Setting],
        plan: &ComparePlan,
        progress: &Progress,
    ) -> Result<(Comparison, Self), StudyError> {
        super::compare_and_rank(settings, plan, progress)
    }

    /// If the user has `named` the metrics, they are the criteria.
    pub(super) fn of(
        settings: &[Setting],
        variants: &[Variant<'_>],
        pairings: &[Pairing],
        are_named: bool,
    ) -> Self {
        let metrics = Vec::from_iter(
            pairings
                .iter()
                .unique_by(|pairing| pairing.here)
                .map(|pairing| &pairing.metric),
        );
        let criteria: Vec<Vec<&Metric>> = if are_named {
            metrics.iter().map(|metric| vec![*metric]).collect()
        } else {
            CRITERIA
                .map(|accepts| {
                    metrics
                        .iter()
                        .copied()
                        .filter(|metric| accepts(metric))
                        .collect()
                })
                .into()
        };
        // No setting may meet its latency SLO by failing more requests than the baseline.
        let baseline = Baseline::of(&variants[0]);
        let misses = Vec::from_iter(variants.iter().map(|variant| {
            variant
                .judge(&baseline.limits(variant), (1.0 - CONFIDENCE) / 2.0)
                .verdict
                == Verdict::Missed
        }));
        let error = (1.0 - CONFIDENCE) / (criteria.len() * (settings.len() - 1)).max(1) as f64;
        let mut ranked = Vec::from_iter(
            settings
                .iter()
                .zip(variants)
                .map(|(setting, variant)| RankedSetting::of(setting, variant, &metrics)),
        );
        for [a, b] in (0..variants.len()).array_combinations() {
            let by_criteria = || {
                criteria
                    .iter()
                    .find_map(|metrics| order([&variants[a], &variants[b]], metrics, error))
            };
            match misses[a]
                .cmp(&misses[b])
                .then_with(|| by_criteria().unwrap_or(Ordering::Equal))
            {
                Ordering::Less => ranked[b].rank += 1,
                Ordering::Greater => ranked[a].rank += 1,
                Ordering::Equal => {}
            }
        }
        ranked.sort_by_key(|setting| (setting.rank, setting.instances));
        let is_fair = variants.iter().all(Variant::is_finished)
            && settings
                .iter()
                .map(|setting| conditions(&setting.model))
                .all_equal();
        Self {
            is_fair,
            settings: ranked,
        }
    }
}

impl RankedSetting {
    fn of(setting: &Setting, variant: &Variant<'_>, metrics: &[&Metric]) -> Self {
        let sample = variant.sample();
        // A time to recover means little without the share that recovers.
        let shares = variant
            .metrics()
            .iter()
            .filter(|metric| metric.is_recovered());
        let estimate = |metric: &Metric| {
            Some((
                metric.name.clone(),
                sample
                    .record(find_metric(variant.metrics(), &metric.name)?)
                    .estimate(),
            ))
        };
        Self {
            name: setting.name.clone(),
            rank: 1,
            instances: setting
                .model
                .services
                .iter()
                .map(|service| u64::from(service.instances))
                .sum(),
            metrics: metrics
                .iter()
                .copied()
                .chain(shares)
                .filter_map(estimate)
                .collect(),
            timeline: SettingTimeline::of(variant),
        }
    }
}

/// The duration, load, SLOs and faults, which must be equal for a fair ranking.
fn conditions(model: &Model) -> impl PartialEq {
    let workloads = model.workloads.iter().enumerate().map(|(id, workload)| {
        (
            &workload.name,
            (&workload.source, model.slo.of_workload(id)),
        )
    });
    let faults = model
        .faults
        .iter()
        .map(|fault| (&fault.when, fault.kind.label(model)));
    (
        model.run.duration,
        BTreeMap::from_iter(workloads),
        Vec::from_iter(faults),
    )
}

/// The better of two variants first, if the sum of some metrics differs by more than chance and by enough to matter.
fn order(both: [&Variant<'_>; 2], metrics: &[&Metric], error: f64) -> Option<Ordering> {
    let mut sums = vec![[0.0; 2]; both[0].runs.len()];
    for metric in metrics
        .iter()
        .filter(|metric| metric.better != Better::Neither)
    {
        if both
            .iter()
            .any(|variant| find_metric(variant.metrics(), &metric.name).is_none())
        {
            continue;
        }
        let [first, second] = both.map(|variant| variant.values(&metric.name));
        let loss = |value: Option<f64>| match (metric.better, metric.unit) {
            // What has not ended takes at least the whole run.
            (_, Unit::Milliseconds) => value.or(Some(both[0].model.run.duration.as_millis_f64())),
            (Better::More, Unit::Ratio) => value.map(|share| 1.0 - share),
            (Better::More, _) => value.map(|value| -value),
            _ => value,
        };
        for (sum, (first, second)) in sums.iter_mut().zip(first.into_iter().zip(second)) {
            if let Some((first, second)) = first.or(second).and(loss(first).zip(loss(second))) {
                *sum = [sum[0] + first, sum[1] + second];
            }
        }
    }
    let pairs: Paired = sums.into_iter().map(<(f64, f64)>::from).collect();
    let (first, second) = (pairs.first().mean()?, pairs.second().mean()?);
    let matters = (first - second).abs() > NEGLIGIBLE * first.abs().min(second.abs());
    (matters && pairs.p_value()? <= error).then(|| first.total_cmp(&second))
}
