//! The same settings in several scenarios: a comparison for each scenario, and one ranking over all of them.

use super::pairing::usual;
use super::ranking::{is_fair, ranks};
use super::timeline::SettingTimeline;
use super::{ComparePlan, Comparison, Difference, Setting, Verdict, measure, reserve};
use crate::StudyError;
use crate::measure::figures::times::Statistic;
use crate::measure::key::Figure;
use crate::measure::metrics::{Metric, find_metric};
use crate::measure::wanted::Wanted;
use crate::record::Estimate;
use crate::record::Verdict::Missed;
use crate::trials::progress::Progress;
use crate::trials::ranking::Rationale;
use crate::trials::variant::Variant;
use itertools::{Itertools, chain};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The least differences that separate settings: of a share of the requests, and of a p99 in relation to the baseline's.
const MIN_SHARE: f64 = 0.001;
const MIN_TIME_RATIO: f64 = 0.25;

/// Settings by scenarios.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ScenarioTable {
    /// Whether all runs ended, and the settings have the same load, faults, SLOs and duration. Only then is one advised.
    pub is_fair: bool,
    /// The settings, the best first.
    pub settings: Vec<TableColumn>,
    /// Why the first one is first.
    pub decision: Rationale<String>,
    /// The metrics that were asked for by name.
    pub named_metrics: Vec<String>,
    /// In the order in which they were asked for.
    pub scenarios: Vec<TableRow>,
    /// The scenarios that a stop has left out.
    pub not_run: Vec<String>,
}

/// A setting, ranked over all scenarios.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TableColumn {
    /// Its name.
    pub name: String,
    /// 1 and the number of settings that are better.
    pub rank: u32,
}

/// All settings in one scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TableRow {
    /// The name of the scenario; `no fault` or `as written` for the model itself.
    pub name: String,
    /// The command that diagnoses the baseline in it.
    pub explain: String,
    /// By setting, then by metric, as `run` reports them.
    pub metrics: BTreeMap<String, BTreeMap<String, Estimate>>,
    /// Those of the `warnings` that concern only the `differences`, and not these metrics.
    pub warnings_on_pairs: Vec<String>,
    /// By setting: its workloads over time; absent unless the scenario separates the settings.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub timelines: BTreeMap<String, SettingTimeline>,
    /// Each setting against the first.
    #[serde(flatten)]
    pub comparison: Comparison,
}

/// A row before it is run. All rows have the same settings, in the same order.
#[derive(Clone, Debug)]
pub struct PlannedRow {
    /// As in [`TableRow`].
    pub name: String,
    /// As in [`TableRow`].
    pub explain: String,
    /// Their models have the scenario.
    pub settings: Vec<Setting>,
}

impl ScenarioTable {
    /// Runs one row or more. It `may_add` replications to a row with an unclear verdict.
    ///
    /// # Errors
    /// Those of [`Ranking::with_comparison`](super::ranking::Ranking::with_comparison).
    pub fn of(
        rows: &[PlannedRow],
        plan: &ComparePlan,
        may_add: bool,
        progress: &Progress,
    ) -> Result<Self, StudyError> {
        let known = Vec::from_iter(
            rows.iter()
                .map(|row| Metric::of(&row.settings[0].model, &Wanted::ALL)),
        );
        let name = |word: &String| {
            let found = known
                .iter()
                .find_map(|all| Some(all[find_metric(all, word)?].name.clone()));
            found.ok_or_else(|| StudyError::no_metric(word, &known[known.len() - 1]))
        };
        let named_metrics: Vec<_> = plan.metrics.iter().map(name).try_collect()?;
        plan.precision
            .as_ref()
            .map(|precision| name(&precision.metric))
            .transpose()?;
        rows.iter()
            .for_each(|row| reserve(&row.settings, plan, progress));
        let (mut scenarios, mut variants) = (Vec::new(), Vec::new());
        for (row, known) in rows.iter().zip(&known) {
            // Some metrics, such as the time to recover, exist only with a fault.
            let mut plan = plan.clone();
            plan.metrics
                .retain(|word| find_metric(known, word).is_some());
            plan.precision
                .take_if(|precision| find_metric(known, &precision.metric).is_none());
            let measured = match measure(&row.settings, &plan, may_add, progress) {
                Err(StudyError::Stopped) if !scenarios.is_empty() => break,
                other => other?,
            };
            let cells = row.settings.iter().zip(&measured.variants);
            let charted = cells.clone().filter(|_| separates(&measured.comparison));
            scenarios.push(TableRow {
                timelines: charted
                    .map(|(setting, variant)| (setting.name.clone(), SettingTimeline::of(variant)))
                    .collect(),
                name: row.name.clone(),
                explain: row.explain.clone(),
                metrics: cells
                    .map(|(setting, variant)| {
                        (setting.name.clone(), estimates(variant, &named_metrics))
                    })
                    .collect(),
                warnings_on_pairs: measured.warnings_on_pairs,
                comparison: measured.comparison,
            });
            variants.push(measured.variants);
        }
        let ranks = ranks(
            &Vec::from_iter(variants.iter().map(Vec::as_slice)),
            &named_metrics,
        );
        let setting = |at: &usize| rows[0].settings[*at].name.clone();
        let not_run = Vec::from_iter(rows[scenarios.len()..].iter().map(|row| row.name.clone()));
        Ok(Self {
            is_fair: not_run.is_empty() && variants.iter().all(|row| is_fair(row)),
            settings: ranks
                .numbered()
                .map(|(rank, at)| TableColumn {
                    name: setting(&at),
                    rank,
                })
                .collect(),
            decision: ranks.decision.map(setting),
            named_metrics,
            scenarios,
            not_run,
        })
    }
}

/// Whether only some settings miss an SLO, or users clearly get something else from them.
fn separates(row: &Comparison) -> bool {
    let verdicts = row.settings.iter().map(|own| own.objectives.as_ref());
    let mut misses = verdicts.map(|all| all.is_some_and(|all| all.verdict == Missed));
    let is_notable = |d: &Difference| {
        let size = d.mean.unwrap_or_default().abs();
        match Figure::of_metric(&d.metric) {
            Some(
                Figure::Availability | Figure::LostWork | Figure::Degraded | Figure::Recovered,
            ) => size >= MIN_SHARE,
            Some(Figure::Latency(Statistic::P99) | Figure::Delay(Statistic::P99)) => {
                size >= MIN_TIME_RATIO * d.baseline.unwrap_or_default()
            }
            _ => false,
        }
    };
    let is_clear = |d: &&Difference| matches!(d.verdict, Verdict::Better | Verdict::Worse);
    !misses.all_equal() || row.differences.iter().filter(is_clear).any(is_notable)
}

/// The usual metrics, the `named` ones, and those with an SLO.
fn estimates(variant: &Variant<'_>, named: &[String]) -> BTreeMap<String, Estimate> {
    let (all, sample) = (variant.metrics(), variant.sample());
    let slos = variant
        .compliance()
        .into_iter()
        .flat_map(|compliance| compliance.objectives);
    let further = chain(
        slos.flat_map(|slo| {
            [
                slo.objective.metric(),
                slo.objective.bad_requests().0.to_string(),
            ]
        }),
        named.iter().cloned(),
    );
    let positions = chain(
        usual(all),
        further.filter_map(|name| find_metric(all, &name)),
    );
    positions
        .map(|at| (all[at].name.clone(), sample.record(at).estimate()))
        .collect()
}
