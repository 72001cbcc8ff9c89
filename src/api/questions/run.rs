//! A run of a model, and one replication up to an event.

use super::scenarios;
use crate::error::diagnostics;
use crate::project::{Input, ranges};
use crate::render::html;
use crate::request::request;
use crate::{Answer, Destination, Error, File, Job, Project, Question, Render, Style, limits};
use model::{Loaded, Model, Set};
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use study::explain::{Explanation, Finding, FindingKind};
use study::folder::{RunFolder, RunManifest, SavedResult};
use study::record::RunRecord;
use study::{Options, Replay};

request! {
    /// Simulates the model. These keys win over the project's changes.
    RunRequest {
        /// One of the model's `scenarios`.
        scenario: Option<String>,
        /// The random seed; by default the model's.
        seed: Option<u64>,
        /// The number of independent replications; by default the model's.
        replications: Option<u32>,
        /// Simulated time, warm-up included, such as `10m`; by default the model's.
        duration: Option<String>,
        /// The initial time that is not measured; by default the model's.
        warmup: Option<String>,
        /// Splits a long run into this many parallel parts, each with its own warm-up.
        split: Option<u32>,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
    }
}

request! {
    /// Runs one replication up to an event, and shows what led to it.
    ReplayRequest {
        /// The run.
        run: RunRequest,
        /// The replication, counted from 0.
        replication: u32,
        /// The number of the event.
        until: u64,
    }
}

/// A run and its origin. Its JSON is that of the record.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(transparent)]
pub struct RunResult(
    #[serde(serialize_with = "only_record")]
    #[schemars(with = "RunRecord")]
    pub(crate) RunFolder,
);

fn only_record<S: Serializer>(run: &RunFolder, to: S) -> Result<S::Ok, S::Error> {
    run.record.serialize(to)
}

impl RunResult {
    /// The metrics, their series and the verdicts.
    pub fn record(&self) -> &RunRecord {
        &self.0.record
    }

    /// What was run, and the command that repeats it.
    pub fn manifest(&self) -> &RunManifest {
        &self.0.manifest
    }

    /// The text of the model, without the changes that the manifest lists.
    pub fn model_text(&self) -> &str {
        &self.0.model
    }

    /// Why requests failed, and the doubts about the model. Nothing is simulated, so it has no fixes.
    pub fn explain(&self) -> Explanation {
        let mut explanation = study::explain::explain(self.record());
        let warnings = self.record().warnings.iter();
        for doubt in warnings.filter(|it| it.starts_with(model::DOUBT)) {
            explanation.findings.push(Finding::new(
                FindingKind::Doubt,
                &explanation.model,
                doubt.clone(),
            ));
        }
        explanation
    }
}

impl Render for RunResult {
    fn page(&self, style: &Style) -> String {
        report::text::page(self.record(), style)
    }

    fn markdown(&self) -> Option<String> {
        Some(report::text::document(self.record()).markdown())
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::files(self.record())?)
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        let manifest = study::to_json(self.manifest()) + "\n";
        let saved = SavedResult::Run(Box::new(self.0.clone()));
        Some(html(&saved, title, Some(manifest)))
    }
}

/// The model of a run.
struct Chosen {
    input: Input,
    sets: Vec<Set>,
    loaded: Loaded,
    /// The run as it was asked for, in case its parts do not stand for it.
    whole: Option<(Vec<Set>, Model)>,
}

impl RunRequest {
    /// The changes of the project, then those of the request.
    pub(super) fn sets(&self, project: &Project) -> Vec<Set> {
        let own = [
            ("run.seed", self.seed.map(|n| n.to_string())),
            ("run.replications", self.replications.map(|n| n.to_string())),
            ("run.duration", self.duration.clone()),
            ("run.warmup", self.warmup.clone()),
        ];
        let set = |(path, value): (_, Option<String>)| Some(Set::new(path, value?));
        project.sets_and(own.into_iter().filter_map(set))
    }

    fn choose(&self, project: &Project) -> Result<Chosen, Error> {
        limits::check("split", self.split, limits::PARTS)?;
        let (input, mut sets) = (project.input()?, self.sets(project));
        if let Some(name) = &self.scenario {
            sets = scenarios::sets_of(name, &input, &sets)?;
        }
        let (mut loaded, mut whole) = (input.model(&sets)?, None);
        if let Some(parts) = self.split.filter(|parts| *parts > 1) {
            whole = Some((sets.clone(), loaded.model.clone()));
            let parts = study::split(&loaded.model, parts);
            sets.extend(parts.map_err(|error| Error::located(error, &input.file, &loaded))?);
            loaded = input.model(&sets)?;
        }
        Ok(Chosen {
            input,
            sets,
            loaded,
            whole,
        })
    }
}

impl Question for RunRequest {
    type Result = RunResult;

    fn prepare(self, project: &Project) -> Result<Job<RunResult>, Error> {
        let Chosen {
            input,
            mut sets,
            loaded,
            whole,
        } = self.choose(project)?;
        let warnings = [input.warnings(), diagnostics(&model::lint_effects(&loaded))].concat();
        let doubts = crate::range::doubts([&loaded]);
        let real_code = crate::real_code::of([&loaded.model]);
        let Loaded { mut model, sources } = loaded;
        let text = sources.text().to_owned();
        let (file, program) = (project.file.clone(), project.program.clone());
        let destination = Destination {
            model: Some(text.clone()),
            ..Destination::new(model.name.clone(), &file)
        };
        // The syntax tree is larger than the model.
        let input = (!sources.assumptions().is_empty()).then_some(input);
        let is_parallel = model.run.replications > 1 || input.is_some();
        let mut job = Job::new(warnings, destination, move |progress| {
            let mut record = study::run(&model, &Options::default(), progress)?;
            if let Some(whole) = whole.filter(|_| record.stopped.is_none())
                && let Some(why) = study::unsettled(&record)
            {
                (sets, model) = whole;
                record = study::run(&model, &Options::default(), progress)?;
                let warning = format!(
                    "the run was simulated in one piece, as its parts would mislead: {why}"
                );
                record.warnings.insert(0, warning);
            } else if let Some(parts) = self.split.filter(|parts| *parts > 1)
                && record.slo.iter().any(|one| one.doubt.is_some())
            {
                record.warnings.push(format!(
                    "advice on `run.duration` is for one part, and on replications for all: with `--split {parts}`, multiply \
                     the first by {parts}, and divide the second"
                ));
            }
            if let Some(assumed) = input.as_ref().and_then(|input| input.assumed(&sets)) {
                let as_assumed = self.as_assumed || record.stopped.is_some();
                let search = || study::assumptions::of_run(&assumed, &record, progress);
                let ranges = ranges(std::slice::from_ref(&assumed), as_assumed, progress, search);
                record.set_assumptions(ranges);
            }
            record.warnings.splice(..0, doubts);
            let violations = record.violations.len() as u64;
            let run = RunFolder {
                record,
                manifest: RunManifest::new(&file, &text, &sets, &model, program),
                model: text,
            };
            Ok(Answer::new(violations, true, RunResult(run)))
        });
        job.is_parallel = is_parallel;
        Ok(job.with_real_code(real_code))
    }
}

impl Question for ReplayRequest {
    type Result = Replay;

    fn prepare(self, project: &Project) -> Result<Job<Replay>, Error> {
        let Chosen { input, loaded, .. } = self.run.choose(project)?;
        let mut job = Job::unsaved(input.warnings(), move |progress| {
            let replay = study::replay(&loaded.model, self.replication, self.until, progress);
            Ok(Answer::plain(replay))
        });
        job.is_parallel = false;
        Ok(job)
    }
}
