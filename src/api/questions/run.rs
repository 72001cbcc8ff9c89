//! A run of a model, and one replication up to an event.

use super::scenarios;
use crate::error::diagnostics;
use crate::project::{Input, ranges};
use crate::request::request;
use crate::{Answer, Destination, Error, File, Job, Project, Question, Render, Style, limits};
use model::{Loaded, Model, Set, Slo};
use report::About;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use study::assumptions::Assumed;
use study::assumptions::set_assumptions;
use study::explain::{Explanation, Finding, FindingKind};
use study::folder::{RunFolder, RunManifest};
use study::record::RunRecord;
use study::{Options, Replay};

request! {
    /// Simulates the model. These keys win over the project's changes.
    RunRequest with flags {
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Run one of the model's `scenarios`.
        #[arg(value_name = "NAME", help = "Run one of the model's `scenarios`; `all` compares the model with each of them")]
        scenario: Option<String>,
        /// Number of independent replications; by default the model's, or as many as a ✓ needs for its confidence interval.
        #[arg(value_name = "N")]
        replications: Option<u32>,
        /// Split a long run into N parallel parts, each with its own warm-up.
        #[arg(conflicts_with = "scenario")]
        #[range(limits::PARTS)]
        split: Option<u32>,
        /// Simulated time, warm-up included; by default the model's.
        #[arg(value_name = "D")]
        duration: Option<String>,
        /// Initial time that is not measured; by default the model's.
        #[arg(value_name = "D")]
        warmup: Option<String>,
        /// Use the assumed values as they are, and skip the sensitivity check of their ranges.
        as_assumed: bool,
        /// Show all SLOs, incidents and tables, and not only one screen.
        verbose: bool,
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
pub struct RunResult {
    #[serde(serialize_with = "only_record")]
    #[schemars(with = "RunRecord")]
    pub(crate) folder: RunFolder,
    #[serde(skip)]
    pub(crate) verbose: bool,
}

fn only_record<S: Serializer>(run: &RunFolder, to: S) -> Result<S::Ok, S::Error> {
    run.record.serialize(to)
}

impl RunResult {
    /// The metrics, their series and the verdicts.
    pub fn record(&self) -> &RunRecord {
        &self.folder.record
    }

    /// What was run, and the command that repeats it.
    pub fn manifest(&self) -> &RunManifest {
        &self.folder.manifest
    }

    /// The text of the model, without the changes that the manifest lists.
    pub fn model_text(&self) -> &str {
        &self.folder.model
    }

    /// Its page. The commands on it name the `folder` of its files, which is given as a shell accepts it.
    pub fn page_in(&self, folder: Option<&str>, style: &Style) -> String {
        if self.verbose {
            report::verbose_run_page(self.record(), folder, style)
        } else {
            report::run_page(self.record(), folder, style)
        }
    }

    /// Why requests failed, and the doubts about the model. Nothing is simulated, so it has no fixes.
    pub(super) fn explain(&self) -> Explanation {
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
        self.page_in(None, style)
    }

    fn markdown(&self) -> String {
        report::run_document(self.record()).markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::run_files(self.record())?)
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        let manifest = Some(study::to_json(self.manifest()) + "\n");
        let about = About {
            manifest,
            ..About::titled(title)
        };
        Some(report::run_html(&self.folder, &about))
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
    /// Its seed, replications, duration and warm-up as changes of the model.
    pub fn sets(&self) -> Vec<Set> {
        let own = [
            ("run.seed", self.seed.map(|n| n.to_string())),
            ("run.replications", self.replications.map(|n| n.to_string())),
            ("run.duration", self.duration.clone()),
            ("run.warmup", self.warmup.clone()),
        ];
        let set = |(path, value): (_, Option<String>)| Some(Set::new(path, value?));
        own.into_iter().filter_map(set).collect()
    }

    fn choose(&self, project: &Project) -> Result<Chosen, Error> {
        self.check_ranges()?;
        let (input, mut sets) = (project.input()?, project.sets_and(self.sets()));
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
        self.job(project, true)
    }
}

impl RunRequest {
    /// If it `adds_runs`, a single run that meets an SLO without an interval is replaced by several.
    pub(super) fn job(self, project: &Project, adds_runs: bool) -> Result<Job<RunResult>, Error> {
        let Chosen {
            input,
            mut sets,
            loaded,
            whole,
        } = self.choose(project)?;
        let warnings = [
            input.warnings(),
            diagnostics(&model::lint_for_runs(&loaded)),
        ]
        .concat();
        let doubts = crate::range::doubts([&loaded]);
        let real_code = crate::real_code::of([&loaded.model]);
        let redraws = loaded
            .redrawn_work(&loaded.model, [&loaded.model])
            .is_some();
        let Loaded { mut model, sources } = loaded;
        let text = sources.text().to_owned();
        let (file, program) = (project.file.clone(), project.program.clone());
        let destination = Destination {
            model: Some(text.clone()),
            ..Destination::new(model.name.clone(), &file)
        };
        // The syntax tree is larger than the model.
        let input = (redraws || !sources.assumptions().is_empty()).then_some(input);
        let may_add_runs =
            adds_runs && sources.value("run.replications").is_none() && model.slo != Slo::default();
        let is_parallel = model.run.replications > 1 || may_add_runs || input.is_some();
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
            if let Some(count) = study::replications_for_intervals(&record).filter(|_| may_add_runs)
            {
                sets.push(Set::new("run.replications", count.to_string()));
                model.run.replications = count;
                record = study::run(&model, &Options::default(), progress)?;
            }
            if let Some(input) = &input
                && let Ok(loaded) = input.template.loaded(&sets)
                && let Some(assumed) = Assumed::compared(&[(&input.template, &sets, &loaded)]).pop()
            {
                let as_assumed = self.as_assumed || record.stopped.is_some();
                let search = || study::assumptions::of_run(&assumed, &record, progress);
                let ranges = ranges(std::slice::from_ref(&assumed), as_assumed, progress, search);
                set_assumptions(&mut record, ranges);
            }
            record.warnings.splice(..0, doubts);
            let violations = record.violations.len() as u64;
            let folder = RunFolder {
                record,
                manifest: RunManifest::new(&file, &text, &sets, &model, program),
                model: text,
            };
            let verbose = self.verbose;
            Ok(Answer::new(violations, true, RunResult { folder, verbose }))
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
