//! What went wrong in a run and why, and the changes that help.

use super::scenarios::changes;
use crate::project::Input;
use crate::range::CapacityRange;
use crate::request::request;
use crate::values::values;
use crate::{
    Answer, Destination, Error, ErrorKind, File, Job, Progress, Project, Question, Render,
    RunRequest, RunResult, Set, Style, Variant, Written,
};
use itertools::Itertools;
use model::{Loaded, Scenario};
use schemars::JsonSchema;
use serde::Serialize;
use study::advice::ModelFile;
use study::cure::{CurePlan, Decision, confirm_triggers, diagnose_and_cure, with_profile};
use study::explain::{CureOutcome, CureSearch, Explanation, Price};
use study::{Diagnosis, StudyError, TimeLimit, changes_conditions, diagnose};

request! {
    /// Runs the model, finds the triggers and root causes of its incidents, and searches for fixes.
    ExplainRequest with flags {
        /// Only explain, and do not search for fixes.
        no_fixes: bool,
        /// Test a change of your own beside the fixes; `;` separates several settings.
        #[arg(value_name = "[NAME:] PATH=VALUE", conflicts_with = "no_fixes")]
        with: Vec<Written<Variant>>,
        /// Show all incidents, the chains of causes, and every change that was tried.
        verbose: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
        /// Explain one of the model's `scenarios`.
        #[arg(value_name = "NAME")]
        scenario: Option<String>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Use the assumed values as they are, and skip the sensitivity check of their ranges.
        as_assumed: bool,
    } and without flags {
        /// The number of independent replications; by default the model's.
        replications: Option<u32>,
        /// Simulated time, warm-up included, such as `10m`; by default the model's.
        duration: Option<String>,
        /// The initial time that is not measured; by default the model's.
        warmup: Option<String>,
        /// Splits a long run into this many parallel parts, each with its own warm-up.
        split: Option<u32>,
    }
}

/// What went wrong in a run and why, and the fixes.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ExplainResult {
    /// The bursts of failures, and the fixes.
    #[serde(flatten)]
    pub explanation: Explanation,
    /// The incidents with their triggers and root causes, and where slow requests spent their time.
    pub diagnosis: Diagnosis,
    #[serde(skip)]
    verbose: bool,
}

impl ExplainResult {
    /// The diagnosis of a run without any rerun, so that no trigger is confirmed.
    pub fn of_run(run: &RunResult) -> Self {
        Self {
            explanation: run.explain(),
            diagnosis: with_native_names(diagnose(run.record())),
            verbose: false,
        }
    }

    fn document(&self) -> report::Document {
        report::diagnosis_document(&self.explanation, &self.diagnosis, self.verbose)
    }
}

impl Render for ExplainResult {
    fn page(&self, style: &Style) -> String {
        self.document().page(style)
    }

    fn markdown(&self) -> String {
        self.document().markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        let chart = report::diagnosis_files(&self.diagnosis, &self.explanation)?;
        Ok([report::cure_files(&self.explanation)?, chart].concat())
    }
}

impl Question for ExplainRequest {
    type Result = ExplainResult;

    fn prepare(self, project: &Project) -> Result<Job<ExplainResult>, Error> {
        let input = project.input()?;
        // The file is read once: it may be a pipe.
        let project = (project.clone()).with_file(&project.file, input.template.text());
        let run = RunRequest {
            seed: self.seed,
            scenario: self.scenario.clone(),
            replications: self.replications,
            split: self.split,
            duration: self.duration.clone(),
            warmup: self.warmup.clone(),
            as_assumed: true,
            verbose: false,
        };
        // The `Decision` adds the runs that a verdict needs.
        let run = run.job(&project, false)?;
        let (warnings, destination) = (
            run.warnings.clone(),
            folder(&run.destination.name, &project),
        );
        let time = self.time.as_deref().copied();
        let real_code = run.real_code.clone();
        let work = move |progress: &Progress| {
            progress.keeping_replications(|| {
                self.answer(run.answer(progress)?.result, &project, Ok(input), progress)
            })
        };
        Ok(Job::new(warnings, destination, work)
            .with_real_code(real_code)
            .within(time))
    }
}

impl ExplainRequest {
    /// The job for a run that exists, with the model that it has kept; the keys that describe a run do not count. `project`
    /// gives the files that the model names, and the policies of other crates.
    pub fn of_run(self, run: RunResult, project: Project) -> Job<ExplainResult> {
        let file = &run.manifest().model.file;
        let project = project.with_file(file, run.model_text()).with_main(file);
        let (destination, time) = (
            folder(&run.record().model, &project),
            self.time.as_deref().copied(),
        );
        let work = move |progress: &Progress| self.answer(run, &project, project.input(), progress);
        Job::new(Vec::new(), destination, work).within(time)
    }

    fn answer(
        &self,
        mut run: RunResult,
        project: &Project,
        input: Result<Input, Error>,
        progress: &Progress,
    ) -> Result<Answer<ExplainResult>, Error> {
        let unconfirmed = |run: &RunResult| ExplainResult {
            verbose: self.verbose,
            ..ExplainResult::of_run(run)
        };
        if self.no_fixes && !self.with.is_empty() {
            let why = "`with` adds to the table of fixes, which `no_fixes` leaves out; remove one of them";
            return Err(Error::input(why).of_key("with"));
        }
        let sets =
            Vec::from_iter((run.manifest().set.iter()).filter_map(|set| set.parse::<Set>().ok()));
        let (loaded, input) = match input.and_then(|input| Ok((input.model(&sets)?, input))) {
            Ok(read) => read,
            Err(error) => {
                let (mut result, mut search) = (unconfirmed(&run), CureSearch::default());
                result.diagnosis.notes.push(format!(
                    "no trigger was checked, as the model cannot be read here: {error}"
                ));
                search.warnings.push(format!(
                    "no change was tried, as the model cannot be read here: {error}"
                ));
                result.explanation.search = (!self.no_fixes).then_some(search);
                return Ok(Answer::plain(result));
            }
        };
        // A scenario can remove what `sets` change. The explanation does not depend on it.
        let (scenarios, invalid) = input.template.valid_scenarios(&loaded);
        let given = if self.no_fixes {
            Vec::new()
        } else {
            given(&self.with, &scenarios, &input, &loaded, &sets)?
        };
        // Without a search, further replications are only worth their time while a verdict lacks confidence.
        let is_fixed = self.replications.is_some();
        let is_open =
            |slo: &study::record::ObjectiveRecord| !["yes", "no"].contains(&&*slo.confidence);
        let decide = || {
            let decision = Decision::of(
                (&input.template, &sets, &loaded.model),
                run.record(),
                is_fixed,
                progress,
            )?;
            Ok((decision.correct(run.record())?, Some(decision)))
        };
        let needs_decision = !self.no_fixes || !is_fixed && run.record().slo.iter().any(is_open);
        let (record, decision) = match needs_decision.then(decide) {
            None | Some(Err(StudyError::Stopped)) => (None, None),
            Some(decided) => decided?,
        };
        let record = match record {
            None if !progress.is_stopped() => with_profile(&loaded.model, run.record(), progress)?,
            corrected => corrected,
        };
        if let Some(record) = record {
            let (warnings, assumptions) = (
                std::mem::take(&mut run.folder.record.warnings),
                run.folder.record.assumptions.take(),
            );
            run.folder.record = study::record::RunRecord {
                warnings,
                assumptions,
                ..record
            };
        }
        let (mut explanation, mut violations) = (run.explain(), 0);
        let diagnosis = if self.no_fixes {
            confirm_triggers(&input.template, &loaded, &sets, run.record(), progress)?
        } else {
            let name = input.file.display().to_string();
            let plan = CurePlan {
                has_border: self.verbose,
                given,
                as_assumed: self.as_assumed,
                ..CurePlan::default()
            };
            let file = ModelFile::new(&name, &loaded, &sets);
            let (diagnosis, (mut cures, mut search)) = diagnose_and_cure(
                &input.template,
                &loaded,
                file,
                (run.record(), decision),
                &plan,
                progress,
            )?;
            if CapacityRange::as_imported(&loaded).is_some_and(|range| range.has_open_bottleneck())
            {
                let buys = |price: &Price| price.instances + price.nodes > 0 || price.cores > 0.0;
                for cure in cures.iter_mut().filter(|cure| buys(&cure.price)) {
                    cure.fix.drawbacks.insert(
                        0,
                        "do not buy this yet: no recording confirms the bottleneck".to_owned(),
                    );
                }
            }
            if search.outcome == CureOutcome::NotNeeded && !self.with.is_empty() {
                let warning = "your changes were not tested, as nothing needs a fix; `stormglass compare` tests them";
                search.warnings.push(warning.to_owned());
            }
            if search.outcome != CureOutcome::NotNeeded {
                search.warnings.extend(invalid.iter().map(|(name, why)| {
                    format!("the scenario `{name}` cannot run, and was not tested as a fix: {why}")
                }));
            }
            let advice = cures.iter_mut().map(|cure| &mut cure.fix.advice);
            super::export::add_to(advice, project, &input, &sets);
            violations = search.violations;
            explanation.check_causes(run.record(), &mut search);
            explanation.set_cures(cures, search);
            diagnosis
        };
        let result = ExplainResult {
            explanation,
            diagnosis: with_native_names(diagnosis),
            verbose: self.verbose,
        };
        Ok(Answer::new(violations, true, result))
    }
}

/// The user's own changes by their names: those of `with`, and the scenarios of the model that only change settings.
fn given(
    with: &[Written<Variant>],
    scenarios: &[Scenario],
    input: &Input,
    loaded: &Loaded,
    sets: &[Set],
) -> Result<Vec<(String, Vec<Set>)>, Error> {
    let mut all = Vec::new();
    for variant in values(with) {
        let name = variant
            .name
            .unwrap_or_else(|| variant.sets.iter().join("; "));
        let changed = input.model(&[sets, &variant.sets].concat())?;
        if changes_conditions(&loaded.model, &changed.model, &variant.sets) {
            let why =
                format!("`{name}` changes the faults, the load or the SLOs, and so is no fix");
            return Err(Error::input(why)
                .of_key("with")
                .help("to explain the model with it, use `--set`"));
        }
        all.push((name, variant.sets));
    }
    for scenario in scenarios {
        let own = changes(scenario);
        let is_known = own.iter().all(|set| sets.contains(set));
        if !is_known && !changes_conditions(&loaded.model, &scenario.model, own) {
            all.push((scenario.name.clone(), own.to_vec()));
        }
    }
    if let Some(name) = all.iter().map(|(name, _)| name).duplicates().next() {
        let why = format!("two changes or scenarios are called `{name}`");
        return Err(
            Error::new(ErrorKind::SameName, why).help("write `NAME: PATH=VALUE` to name a change")
        );
    }
    Ok(all)
}

/// Adds the names that the software of presets has for its limits, which only the importer knows.
fn with_native_names(mut diagnosis: Diagnosis) -> Diagnosis {
    for limit in diagnosis
        .incidents
        .iter_mut()
        .flat_map(|incident| &mut incident.limits)
    {
        let preset = limit.origin.preset.as_deref();
        limit.known_as = preset
            .and_then(|preset| import::native_name(preset, &limit.key))
            .map(str::to_owned);
    }
    diagnosis
}

fn folder(model: &str, project: &Project) -> Destination {
    Destination::new(format!("{model}-explain"), &project.file)
}
