//! A comparison with its settings ranked.

use super::compare::{CompareRequest, inputs};
use crate::request::request;
use crate::values::values;
use crate::{Error, File, Job, Project, Question, Render, Style};
use report::internal::{ranking_document, ranking_files, scenarios_document, scenarios_files};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use study::compare::Comparison;
use study::internal::{Ranking, ScenarioTable};

request! {
    /// What `stormglass compare` does: compares settings, ranks them, and says which to take.
    RankRequest {
        /// The settings, and how they are compared.
        compare: CompareRequest,
        /// The scenarios to compare them in, or `all`. Without other settings, the scenarios that change neither faults nor load
        /// are the settings.
        scenario: Vec<String>,
        /// Its page has every pair, and not only the ranked table.
        verbose: bool,
    }
}

/// Several settings, each compared with the first, and their ranking.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RankedComparison {
    #[serde(flatten)]
    pub(super) comparison: Comparison,
    /// The settings, the best first; absent in a comparison of scenarios, and in results of older versions.
    #[serde(default, skip_serializing_if = "is_empty")]
    pub(super) ranking: Ranking,
    /// The settings in each of several scenarios. The other keys then repeat the first scenario.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) by_scenario: Option<ScenarioTable>,
    #[serde(skip)]
    pub(super) verbose: bool,
}

fn is_empty(ranking: &Ranking) -> bool {
    ranking.settings.is_empty()
}

impl RankedComparison {
    fn document(&self, verbose: bool) -> report::Document {
        match &self.by_scenario {
            Some(table) => scenarios_document(table, verbose),
            None => ranking_document(&self.comparison, &self.ranking, verbose),
        }
    }

    /// Each setting against the first.
    pub fn comparison(&self) -> &Comparison {
        &self.comparison
    }

    /// The name of the setting to take; `None` if the settings ran under different conditions.
    pub fn best(&self) -> Option<&str> {
        if let Some(table) = &self.by_scenario {
            return Some(&table.settings.first().filter(|_| table.is_fair)?.name);
        }
        Some(
            &self
                .ranking
                .settings
                .first()
                .filter(|_| self.ranking.is_fair)?
                .name,
        )
    }
}

impl Question for RankRequest {
    type Result = RankedComparison;

    fn prepare(self, project: &Project) -> Result<Job<RankedComparison>, Error> {
        let inputs = inputs(project, &self.compare.others, &self.compare.settings)?;
        let variants = values(&self.compare.with);
        let job = match &self.scenario[..] {
            [] => self.compare.job(inputs, &project.sets, variants)?,
            names => self
                .compare
                .in_scenarios(inputs, &project.sets, variants, names)?,
        };
        Ok(if self.verbose {
            job.map(|ranked| RankedComparison {
                verbose: true,
                ..ranked
            })
        } else {
            job
        })
    }
}

impl Render for RankedComparison {
    fn page(&self, style: &Style) -> String {
        report::internal::page(&self.document(self.verbose), style)
    }

    fn markdown(&self) -> Option<String> {
        Some(self.document(self.verbose).markdown())
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        if let Some(table) = &self.by_scenario {
            return Ok(scenarios_files(table)?);
        }
        Ok([
            self.comparison.files()?,
            ranking_files(&self.comparison, &self.ranking)?,
        ]
        .concat())
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        Some(report::internal::html(&self.document(true), title))
    }
}
