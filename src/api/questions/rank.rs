//! A comparison with its settings ranked.

use super::compare::{CompareRequest, MAX_REPLICATIONS, inputs};
use super::layout::Layout;
use crate::values::values;
use crate::{Error, File, Job, Project, Render, Style};
use itertools::{Itertools, chain};
use report::{
    About, Latex, ranking_charts, ranking_document, ranking_latex, ranking_record, ranking_tables,
    scenarios_charts, scenarios_document, scenarios_latex, scenarios_record, scenarios_tables,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::mem::take;
use study::compare::{Comparison, Correction, SettingRecord};
use study::{DecisionContext, Ranking, ScenarioTable, command_line};

/// Several settings, each compared with the first, and their ranking.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RankedComparison {
    /// Each setting against the first.
    #[serde(flatten)]
    pub comparison: Comparison,
    /// The settings, the best first; absent in a comparison of scenarios, and in results of older versions.
    #[serde(default, skip_serializing_if = "is_empty")]
    pub ranking: Ranking,
    /// The settings in each of several scenarios. The other keys then repeat the first scenario.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by_scenario: Option<ScenarioTable>,
    /// The system, the settings and the scenarios in words; absent in results of older versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub context: Option<DecisionContext>,
    #[serde(skip)]
    pub(super) verbose: bool,
}

fn is_empty(ranking: &Ranking) -> bool {
    ranking.settings.is_empty()
}

impl RankedComparison {
    /// The decision record, which may end with the differences of all pairs.
    fn record(&self, has_pairs: bool) -> report::Document {
        let shown = self.for_people();
        let context = shown.context.as_ref();
        match &shown.by_scenario {
            Some(table) => scenarios_record(table, context, has_pairs),
            None => ranking_record(&shown.comparison, &shown.ranking, context, has_pairs),
        }
    }

    /// Its tables for a paper.
    pub fn latex(&self) -> Latex {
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
        let mut described = self.context.iter().filter_map(|all| all.settings.first());
        if settings.iter().any(is_ambiguous) || described.any(|own| !own.keys.is_empty()) {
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
        for described in shown.context.iter_mut().flat_map(|all| &mut all.settings) {
            described.name = name(&described.name);
        }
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
                row.timelines = take(&mut row.timelines)
                    .into_iter()
                    .map(|(own, all)| (name(&own), all))
                    .collect();
            }
        }
        Cow::Owned(shown)
    }
}

impl CompareRequest {
    /// Compares the settings in their scenarios, and ranks them.
    pub(super) fn ranking(self, project: &Project) -> Result<Job<RankedComparison>, Error> {
        let inputs = inputs(project, &self.others, &self.settings)?;
        let (sets, verbose, command) = (&project.sets, self.verbose, self.command(project));
        let layout = Layout::of(&self, &inputs, sets)?;
        let cells = layout.cells(&inputs, sets)?;
        // The job reports the models that cannot be read.
        let context = layout.context(&inputs, sets, &cells[cells.len() - 1]).ok();
        let job = self.in_layout(inputs, sets, layout, cells)?;
        Ok(job.map(move |ranked| RankedComparison {
            context: context.map(|context| DecisionContext { command, ..context }),
            verbose,
            ..ranked
        }))
    }

    /// The same as a command; `None` if it has settings that flags cannot state.
    fn command(&self, project: &Project) -> Option<String> {
        let files = chain([&project.file], &self.others);
        let mut words = Vec::from_iter(files.map(|file| file.display().to_string()));
        let mut add = |flag: &str, values: Vec<String>| {
            words.extend(
                values
                    .into_iter()
                    .flat_map(|value| [format!("--{flag}"), value]),
            );
        };
        add("with", texts(&self.with));
        for own in &self.settings {
            let sets = values(&own.set);
            let sets = sets.strip_prefix(&project.sets[..]);
            let sets = sets.filter(|sets| own.file == project.file && !sets.is_empty())?;
            add(
                "with",
                vec![format!("{}: {}", own.name, sets.iter().join("; "))],
            );
        }
        add("setting", texts(self.setting.iter().flatten()));
        if self.setting.as_ref().is_some_and(Vec::is_empty) {
            return None;
        }
        add("scenario", self.scenario.clone());
        add("set", texts(&project.sets));
        add("seed", texts(self.seed));
        add("replications", texts(self.replications));
        add("metric", self.metrics.clone());
        add("precision", texts(&self.precision));
        let most = self
            .max_replications
            .filter(|most| self.precision.is_some() && *most != MAX_REPLICATIONS);
        add("max-replications", texts(most));
        add(
            "correction",
            texts((self.correction != Correction::default()).then_some("bonferroni")),
        );
        add("time", texts(&self.time));
        words.extend(self.as_assumed.then(|| "--as-assumed".to_owned()));
        Some(command_line(chain(
            ["compare"],
            words.iter().map(String::as_str),
        )))
    }
}

fn texts(all: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    all.into_iter().map(|one| one.to_string()).collect()
}

impl Render for RankedComparison {
    fn page(&self, style: &Style) -> String {
        let (shown, verbose) = (self.for_people(), self.verbose);
        let added = shown.context.as_ref().map_or(&[][..], |all| &all.added);
        let document = match &shown.by_scenario {
            Some(table) => scenarios_document(table, added, verbose),
            None => ranking_document(&shown.comparison, &shown.ranking, added, verbose),
        };
        document.page(style)
    }

    fn markdown(&self) -> String {
        self.record(self.verbose).markdown()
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
        Some(self.record(true).html(&About::titled(title)))
    }
}
