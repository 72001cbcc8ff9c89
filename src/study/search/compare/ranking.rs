//! A table with a single scenario, in the form that its JSON has.

use super::Comparison;
use super::scenarios::{ScenarioTable, TableRow};
use super::timeline::SettingTimeline;
use record::Estimate;
use record::consequences::TableColumn;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use trials::ranking::Rationale;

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
    /// Of a table with one row, whose settings have so many `instances` in the order of its comparison.
    pub fn of(mut table: ScenarioTable, instances: &[u64], scenario: Option<String>) -> Self {
        let mut row = table.scenarios.remove(0);
        let settings = table
            .settings
            .into_iter()
            .filter_map(|TableColumn { name, rank }| {
                let at = row
                    .comparison
                    .settings
                    .iter()
                    .position(|it| it.name == name)?;
                Some(RankedSetting {
                    metrics: row.metrics.remove(&name)?,
                    timeline: row.timelines.remove(&name)?,
                    instances: instances[at],
                    name,
                    rank,
                })
            });
        Self {
            is_fair: table.is_fair,
            settings: settings.collect(),
            decision: table.decision,
            named_metrics: table.named_metrics,
            scenario,
        }
    }

    /// That table again.
    pub fn table(&self, comparison: &Comparison) -> ScenarioTable {
        let all = || self.settings.iter();
        let row = TableRow {
            name: self.scenario.clone().unwrap_or_default(),
            explain: String::new(),
            metrics: all()
                .map(|it| (it.name.clone(), it.metrics.clone()))
                .collect(),
            warnings_on_pairs: Vec::new(),
            timelines: all()
                .map(|it| (it.name.clone(), it.timeline.clone()))
                .collect(),
            comparison: comparison.clone(),
        };
        ScenarioTable {
            is_fair: self.is_fair,
            settings: Vec::from_iter(all().map(|it| TableColumn {
                name: it.name.clone(),
                rank: it.rank,
            })),
            decision: self.decision.clone(),
            named_metrics: self.named_metrics.clone(),
            scenarios: vec![row],
            not_run: Vec::new(),
        }
    }
}
