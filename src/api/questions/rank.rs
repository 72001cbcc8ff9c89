//! A comparison with its settings ranked.

use super::compare::{CompareRequest, inputs};
use crate::request::request;
use crate::values::values;
use crate::{Error, File, Job, Project, Question, Render, Style};
use report::internal::{Latex, ranking_charts, ranking_document, ranking_latex, ranking_tables};
use report::internal::{scenarios_charts, scenarios_document, scenarios_latex, scenarios_tables};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::mem::take;
use study::compare::{Comparison, SettingRecord};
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
        let shown = self.for_people();
        match &shown.by_scenario {
            Some(table) => scenarios_document(table, verbose),
            None => ranking_document(&shown.comparison, &shown.ranking, verbose),
        }
    }

    pub(crate) fn latex(&self) -> Latex {
        let shown = self.for_people();
        match &shown.by_scenario {
            Some(table) => scenarios_latex(table),
            None => ranking_latex(&shown.comparison, &shown.ranking),
        }
    }

    /// The same with the baseline called by the `name` of its model. JSON and CSV call it by its file, as programs expect.
    fn for_people(&self) -> Cow<'_, Self> {
        let settings = &self.comparison.settings;
        let Some(first) = settings.first() else {
            return Cow::Borrowed(self);
        };
        let is_ambiguous = |other: &SettingRecord| {
            other.name == first.model || other.model == first.model && other.file != first.file
        };
        if settings.iter().any(is_ambiguous) {
            return Cow::Borrowed(self);
        }
        let name = |own: &String| {
            if *own == first.name {
                first.model.clone()
            } else {
                own.clone()
            }
        };
        let mut shown = self.clone();
        shown.comparison.settings[0].name.clone_from(&first.model);
        shown.ranking.decision = self.ranking.decision.map(name);
        shown
            .ranking
            .settings
            .iter_mut()
            .for_each(|it| it.name = name(&it.name));
        if let Some(table) = &mut shown.by_scenario {
            table.decision = table.decision.map(name);
            table
                .settings
                .iter_mut()
                .for_each(|it| it.name = name(&it.name));
            for row in &mut table.scenarios {
                row.comparison.settings[0].name.clone_from(&first.model);
                row.metrics = take(&mut row.metrics)
                    .into_iter()
                    .map(|(own, all)| (name(&own), all))
                    .collect();
            }
        }
        Cow::Owned(shown)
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
        let shown = self.for_people();
        let files = match self.by_scenario.as_ref().zip(shown.by_scenario.as_ref()) {
            Some((table, shown)) => [scenarios_tables(table)?, scenarios_charts(shown)?],
            None => [
                ranking_tables(&self.comparison, &self.ranking)?,
                ranking_charts(&shown.comparison, &shown.ranking)?,
            ],
        };
        Ok(files.concat())
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        Some(report::internal::html(&self.document(true), title))
    }
}
