//! A comparison with its settings ranked.

use super::compare::{CompareRequest, MAX_REPLICATIONS, inputs, stem};
use super::decision::Decision;
use crate::values::values;
use crate::{Error, File, Job, Project, Render, Style};
use itertools::{Itertools, chain};
use model::NO_CHANGE;
use report::{About, Answered, Latex, decision_files, decision_latex, decisions_document};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use std::mem::take;
use study::compare::{Comparison, Correction, SettingRecord};
use study::{Consequences, DecisionContext, Ranking, ScenarioTable, command_line};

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
    /// What the settings do, and which to take; absent in results of older versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consequences: Option<Consequences>,
    /// Each of several decisions of the model. The other keys then repeat the first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub decisions: Vec<RankedComparison>,
    /// The question, the system, the settings and the scenarios; absent in results of older versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub context: Option<DecisionContext>,
    #[serde(skip)]
    pub(super) verbose: bool,
}

fn is_empty(ranking: &Ranking) -> bool {
    ranking.settings.is_empty()
}

impl RankedComparison {
    /// The comparison in each scenario.
    pub(super) fn rows(&self) -> Vec<&Comparison> {
        match &self.by_scenario {
            Some(table) => table.scenarios.iter().map(|row| &row.comparison).collect(),
            None => vec![&self.comparison],
        }
    }

    /// Its tables for a paper.
    pub fn latex(&self) -> Latex {
        decision_latex(&Vec::from_iter(
            self.each().iter().filter_map(Self::for_people),
        ))
    }

    fn each(&self) -> &[Self] {
        if self.decisions.is_empty() {
            std::slice::from_ref(self)
        } else {
            &self.decisions
        }
    }

    /// `None` for a stored result that has only pairs.
    fn answered(&self) -> Option<Answered> {
        let table = match &self.by_scenario {
            Some(table) => table.clone(),
            None if is_empty(&self.ranking) => return None,
            None => self.ranking.table(&self.comparison),
        };
        Some(Answered {
            consequences: self
                .consequences
                .clone()
                .unwrap_or_else(|| table.stored_consequences()),
            context: self.context.clone().unwrap_or_default(),
            is_single: self.by_scenario.is_none(),
            table,
        })
    }

    /// JSON and CSV call the baseline by its file, as programs expect. People get the `name` of its model, if it states one.
    fn for_people(&self) -> Option<Answered> {
        let (mut shown, settings) = (self.answered()?, &self.comparison.settings);
        let (first, file) = (&settings[0], stem(std::path::Path::new(&settings[0].file)));
        let has_one_file = settings.iter().all(|it| it.file == first.file);
        let new = if first.model == file && has_one_file && settings.len() > 1 {
            NO_CHANGE
        } else {
            &first.model
        };
        let is_ambiguous = |other: &SettingRecord| {
            other.name == new || other.model == new && other.file != first.file
        };
        if first.name != file
            || shown.context.decision.is_some()
            || settings.iter().any(is_ambiguous)
        {
            return Some(shown);
        }
        let name = |own: &String| {
            if *own == first.name {
                new.to_owned()
            } else {
                own.clone()
            }
        };
        let headings = chain(&mut shown.table.settings, &mut shown.consequences.settings)
            .map(|it| &mut it.name);
        for own in headings.chain(shown.context.settings.iter_mut().map(|it| &mut it.name)) {
            *own = name(own);
        }
        for row in &mut shown.table.scenarios {
            new.clone_into(&mut row.comparison.settings[0].name);
            for warning in chain(&mut row.comparison.warnings, &mut row.warnings_on_pairs) {
                if let Some(rest) = warning.strip_prefix(&format!("{}: ", first.name)) {
                    *warning = format!("{new}: {rest}");
                }
            }
            row.metrics = take(&mut row.metrics)
                .into_iter()
                .map(|(own, all)| (name(&own), all))
                .collect();
            row.timelines = take(&mut row.timelines)
                .into_iter()
                .map(|(own, all)| (name(&own), all))
                .collect();
        }
        Some(shown)
    }

    fn document(&self) -> report::Document {
        match self
            .each()
            .iter()
            .map(Self::for_people)
            .collect::<Option<Vec<_>>>()
        {
            Some(all) => decisions_document(&all, self.verbose),
            None => report::compare_document(&self.comparison),
        }
    }
}

impl CompareRequest {
    /// Compares the settings in their scenarios, and ranks them.
    pub(super) fn ranking(self, project: &Project) -> Result<Job<RankedComparison>, Error> {
        let inputs = inputs(project, &self.others, &self.settings)?;
        let (decisions, command) = (
            Decision::all(&self, &inputs, &project.sets)?,
            self.command(project),
        );
        self.job(inputs, decisions, &project.sets, command)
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
        add("decision", texts(&self.decision));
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
        self.document().page(style)
    }

    fn markdown(&self) -> String {
        self.document().markdown()
    }

    /// The names of the files of several decisions begin with that of their decision.
    fn files(&self) -> Result<Vec<File>, Error> {
        let mut files = Vec::new();
        for own in self.each() {
            let Some((stored, shown)) = own.answered().zip(own.for_people()) else {
                return Ok(report::compare_files(&self.comparison)?);
            };
            let prefix = shown
                .context
                .decision
                .as_ref()
                .filter(|_| !self.decisions.is_empty());
            files.extend(
                decision_files(&stored, &shown)?
                    .into_iter()
                    .map(|mut file| {
                        file.name.insert_str(
                            0,
                            &prefix.map_or_else(String::new, |name| format!("{name}-")),
                        );
                        file
                    }),
            );
        }
        Ok(files)
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        Some(self.document().html(&About::titled(title)))
    }
}
