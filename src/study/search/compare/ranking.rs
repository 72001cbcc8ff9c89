//! The settings of a comparison in the order of the one ranking, each with its own metrics.

use super::pairing::Pairing;
use super::timeline::SettingTimeline;
use super::{ComparePlan, Comparison, Setting};
use crate::measure::metrics::Metric;
use crate::record::Estimate;
use crate::record::error::StudyError;
use crate::trials::progress::Progress;
use crate::trials::ranking::{Contender, Goal, Ranks, Rationale, Score};
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::Model;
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
    /// # Errors
    /// Those of [`super::compare`].
    pub fn with_comparison(
        settings: &[Setting],
        plan: &ComparePlan,
        may_add: bool,
        progress: &Progress,
    ) -> Result<(Comparison, Self), StudyError> {
        super::compare_and_rank(settings, plan, may_add, progress)
    }

    /// If the user has `named` the metrics, they are the goals.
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
        let named = metrics.iter().filter(|metric| {
            are_named
                && variants
                    .iter()
                    .all(|variant| variant.keyed().position(metric.key()).is_some())
        });
        let goals = Vec::from_iter(
            named.filter_map(|metric| Some((metric.key(), Goal::of(metric.key())?))),
        );
        let contenders = variants.iter().enumerate().map(|(position, variant)| {
            let scores = goals
                .iter()
                .map(|(key, goal)| Score::of_goal(goal, [variant.values(*key)]));
            let mut contender = Contender::of(scores.collect(), &[variant]);
            contender.distance = f64::from(position > 0);
            contender
        });
        let (ranks, mut ranked) = (Ranks::of(&contenders.collect_vec()), Vec::new());
        for group in ranks.groups {
            let rank = ranked.len() as u32 + 1;
            ranked.extend(
                group
                    .into_iter()
                    .map(|at| RankedSetting::of(rank, &settings[at], &variants[at], &metrics)),
            );
        }
        let is_fair = variants.iter().all(Variant::is_finished)
            && settings
                .iter()
                .map(|setting| conditions(&setting.model))
                .all_equal();
        Self {
            is_fair,
            settings: ranked,
            decision: ranks.decision.map(|at| settings[*at].name.clone()),
        }
    }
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
