//! The settings of a comparison in the order of the one ranking, each with its own metrics.

use super::timeline::SettingTimeline;
use super::{ComparePlan, Comparison, Measured, Setting, measure, reserve};
use crate::measure::metrics::Metric;
use crate::record::Estimate;
use crate::record::error::StudyError;
use crate::trials::fairness::conditions;
use crate::trials::progress::Progress;
use crate::trials::ranking::{Ranks, Rationale, contenders};
use crate::trials::variant::Variant;
use itertools::Itertools;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The settings of a comparison, the best first.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Ranking {
    /// Whether all have the same load, faults, SLOs and duration, and ran to their end. Only then is the first one advised.
    pub is_fair: bool,
    /// Within a rank, the baseline comes first, and then the setting with the better means.
    pub settings: Vec<RankedSetting>,
    /// Why the first one is first; empty in results of older versions.
    #[serde(default)]
    pub decision: Rationale<String>,
    /// The metrics that were asked for by name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub named_metrics: Vec<String>,
    /// The scenario in which all settings ran.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenario: Option<String>,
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
    /// Compares settings, and ranks them. It `may_add` replications for an unclear verdict, if the user has named no number.
    ///
    /// Each setting is compared with the first. The record is the same, byte for byte, for any number of threads. If `progress`
    /// requests a stop, it has the replications that were finished in all settings.
    ///
    /// # Errors
    /// [`StudyError::Stopped`] if there is none; [`StudyError::NoMetric`] for a metric that the first model, or all
    /// others, lack; [`StudyError::Width`] for a precision in a unit other than its metric's.
    pub fn with_comparison(
        settings: &[Setting],
        plan: &ComparePlan,
        may_add: bool,
        progress: &Progress,
    ) -> Result<(Comparison, Self), StudyError> {
        reserve(settings, plan, progress);
        let Measured {
            comparison,
            variants,
            pairings,
            ..
        } = measure(settings, plan, may_add, progress)?;
        let metrics = Vec::from_iter(
            pairings
                .iter()
                .unique_by(|pairing| pairing.here)
                .map(|pairing| &pairing.metric),
        );
        let named = metrics.iter().filter(|_| !plan.metrics.is_empty());
        let named_metrics = Vec::from_iter(named.map(|metric| metric.name.clone()));
        let ranks = ranks(&[&variants], &named_metrics);
        let ranked = |(rank, at): (u32, usize)| {
            RankedSetting::of(rank, &settings[at], &variants[at], &metrics)
        };
        let ranking = Self {
            is_fair: is_fair(&variants),
            settings: ranks.numbered().map(ranked).collect(),
            decision: ranks.decision.map(|at| settings[*at].name.clone()),
            named_metrics,
            scenario: None,
        };
        Ok((comparison, ranking))
    }
}

/// Ranks settings by their runs in each scenario; the first is the baseline.
pub(super) fn ranks(scenarios: &[&[Variant<'_>]], named: &[String]) -> Ranks {
    let settings =
        (0..scenarios[0].len()).map(|setting| scenarios.iter().map(|row| &row[setting]).collect());
    Ranks::of(&contenders(&Vec::from_iter(settings), named))
}

/// Whether all settings ran to their end, under the same conditions.
pub(super) fn is_fair(variants: &[Variant<'_>]) -> bool {
    variants.iter().all(Variant::is_finished)
        && variants
            .iter()
            .map(|variant| conditions(&variant.model))
            .all_equal()
}

impl RankedSetting {
    fn of(rank: u32, setting: &Setting, variant: &Variant<'_>, metrics: &[&Metric]) -> Self {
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
                    .record(variant.keyed().position(metric.key())?)
                    .estimate(),
            ))
        };
        Self {
            name: setting.name.clone(),
            rank,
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
