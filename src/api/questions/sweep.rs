//! Every combination of an experiment.

use crate::error::diagnostics;
use crate::range::CapacityRange;
use crate::request::request;
use crate::{Answer, Destination, Diagnostic, Error, ErrorKind, File, Job};
use crate::{Progress, Project, Question, Render, Set, Style};
use report::About;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError};
use study::Options;
use study::folder::SweepFolder;
use study::objectives::Compliance;
use study::record::Estimate;
use study::sweep::{Cell, CellResult, Cells, Figure, Forecast, MemoryCells};
use study::sweep::{Outline, PlanError, SweepPlan, SweepRecord};

request! {
    /// Runs all cells of the experiment that is the project's main file, in memory. [`PlannedSweep`] can keep cells
    /// elsewhere, and run a part of them.
    SweepRequest with flags {
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
    }
}

impl Question for SweepRequest {
    type Result = SweepResult;

    fn prepare(self, project: &Project) -> Result<Job<SweepResult>, Error> {
        let seed = self.seed.map(|seed| Set::new("run.seed", seed.to_string()));
        let planned = PlannedSweep::new(&project.clone().with_sets(seed), &Progress::new())?;
        let (warnings, destination) = (planned.warnings.clone(), planned.destination());
        let work = move |progress: &_| planned.run(|_| true, &MemoryCells::default(), progress);
        Ok(Job::new(warnings, destination, work))
    }
}

/// A sweep whose cells all have a valid model.
#[derive(Clone, Debug)]
pub struct PlannedSweep {
    /// What is probably unintended in the model.
    pub warnings: Vec<Diagnostic>,
    plan: SweepPlan,
    doubts: Vec<String>,
    /// Which libraries or plugins decide in its models, as sentences.
    pub real_code: BTreeSet<String>,
    /// The model file, then the files that the models of the cells name.
    pub(super) files: Vec<PathBuf>,
}

/// What is left to do in a sweep.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Remaining {
    /// The number of cells that are not finished.
    pub cells: usize,
    /// The minimum and the maximum number of their runs.
    pub runs: [u64; 2],
    /// How long they take on one core; `None` without cells, without a clock, or if trial runs were too slow.
    pub time: Option<Forecast>,
}

impl PlannedSweep {
    /// Reads the experiment and checks the model of every cell, on the current rayon pool. That takes a while where there
    /// are very many.
    ///
    /// # Errors
    /// Errors in the experiment or in the model of a cell, or a metric that no model has.
    pub fn new(project: &Project, progress: &Progress) -> Result<Self, Error> {
        let (experiment, source) = project.experiment()?;
        let named = Arc::default();
        let template = project.template(&experiment.model)?;
        let template = template.map(|it| Arc::new(project.list_files(it, &named)));
        let has_load = experiment.set.iter().any(|set| set.path == "run.load");
        let scaled = template.iter().filter(|_| has_load);
        let scaled = scaled.flat_map(|template| template.loaded(&experiment.set));
        let unscaled: Vec<_> = scaled
            .flat_map(|loaded| model::unscaled_load_warnings(&loaded))
            .collect();
        let (model, program) = (project.source(&experiment.model), &project.program);
        let for_plan = template.clone();
        let plan = SweepPlan::of(&experiment, for_plan, source, model, program, progress);
        let plan = plan.map_err(|error| match &error {
            PlanError::Model { report, .. } => {
                Error::new(ErrorKind::InvalidCell, &error).followed_by(report)
            }
            PlanError::Points(_) => Error::input(error).in_file(&project.file),
        })?;
        let named_metrics = study::check_metrics(&plan);
        named_metrics.map_err(|error| Error::from(error).in_file(&project.file))?;
        // Reading the model of every cell again takes long, so only the range of a capacity is worth it.
        let (outline, template) = (&plan.outline, template?);
        let ends = outline
            .cells
            .first()
            .into_iter()
            .chain(outline.cells.last());
        let model_of = |cell| model::model_of_cell(&template, &outline.sets(cell));
        let mut models = Vec::from_iter(ends.flat_map(model_of));
        if let Some(range) = models.first().and_then(CapacityRange::as_imported) {
            let mut all = outline.cells.iter().flat_map(model_of);
            models.extend(all.find(|loaded| range.contains_load_of(loaded)));
        }
        let doubts = crate::range::doubts(&models);
        let samples = Vec::from_iter(cells_with_new_words(outline).flat_map(model_of));
        let real_code = crate::real_code::of(models.iter().chain(&samples).map(|it| &it.model));
        let warnings = diagnostics(&unscaled);
        let mut files = vec![experiment.model];
        files.append(&mut named.lock().unwrap_or_else(PoisonError::into_inner));
        Ok(Self {
            warnings,
            plan,
            doubts,
            real_code,
            files,
        })
    }

    /// Its cells and their settings.
    pub fn outline(&self) -> &Outline {
        &self.plan.outline
    }

    /// What a folder for its result is named after.
    pub fn destination(&self) -> Destination {
        Destination::of_sweep(self.outline())
    }

    /// What `finished` lacks. The time is judged by short runs of a few cells, by the clock of `progress`.
    pub fn remaining(&self, finished: &dyn Cells, progress: &Progress) -> Remaining {
        let cells = self.outline().cells.iter();
        let missing: Vec<&Cell> = cells.filter(|c| finished.get(&c.key).is_none()).collect();
        let (plan, options) = (&self.plan, Options::default());
        let each = [plan.replications.min, plan.replications.max];
        Remaining {
            cells: missing.len(),
            runs: each.map(|each| missing.len() as u64 * u64::from(each)),
            time: study::sweep::forecast(plan, &missing, &options, progress),
        }
    }

    /// Runs the `wanted` cells that `finished` lacks, and puts each there as soon as it is done.
    ///
    /// # Errors
    /// A cell that cannot be stored, or a stop before the first cell was done.
    pub fn run(
        &self,
        wanted: impl Fn(&Cell) -> bool,
        finished: &dyn Cells,
        progress: &Progress,
    ) -> Result<Answer<SweepResult>, Error> {
        let mut swept =
            study::sweep::sweep(&self.plan, wanted, finished, &Options::default(), progress)?;
        // `merge` and `report` read only cells, and a cell may be from before the doubts were edited.
        for cell in &mut swept.finished {
            let own = cell.warnings.iter();
            let own = own.filter(|it| !it.starts_with(model::DOUBT));
            let warnings = Vec::from_iter(self.doubts.iter().chain(own).cloned());
            if warnings != cell.warnings {
                cell.warnings = warnings;
                finished.put(cell)?;
            }
        }
        let mut answer = SweepResult::answer(swept.outline, swept.finished);
        answer.warnings.clone_from(&self.warnings);
        Ok(answer)
    }
}

/// The first cell with each value that is no number. Only such a value can name a library.
fn cells_with_new_words(outline: &Outline) -> impl Iterator<Item = &Cell> {
    let mut seen = BTreeSet::new();
    outline.cells.iter().filter(move |cell| {
        let known = seen.len();
        let sets = outline.sets(cell).into_iter();
        let words = sets.filter(|set| !set.value.starts_with(|c: char| c.is_ascii_digit()));
        seen.extend(words.map(|set| (set.path, set.value)));
        seen.len() > known
    })
}

impl Destination {
    pub(crate) fn of_sweep(outline: &Outline) -> Self {
        Self::new(outline.name.clone(), Path::new(&outline.experiment.file))
    }
}

/// The finished cells of a sweep.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(transparent)]
pub struct SweepResult(
    #[serde(serialize_with = "as_table")]
    #[schemars(with = "SweepTable<'static>")]
    SweepFolder,
);

impl SweepResult {
    pub(crate) fn answer(outline: Outline, results: Vec<CellResult>) -> Answer<Self> {
        let violations = results.iter().map(|result| result.violations).sum();
        let record = SweepRecord::new(&outline, results);
        let (stopped, is_precise) = (outline.stopped.is_some(), record.imprecise() == 0);
        let result = Self(SweepFolder { outline, record });
        Answer {
            stopped,
            ..Answer::new(violations, is_precise, result)
        }
    }

    /// The cells and their settings.
    pub fn outline(&self) -> &Outline {
        &self.0.outline
    }

    /// Their figures.
    pub fn record(&self) -> &SweepRecord {
        &self.0.record
    }

    pub(crate) fn manifest(&self) -> String {
        study::sweep::manifest(self.outline(), self.record()) + "\n"
    }
}

impl Render for SweepResult {
    fn page(&self, style: &Style) -> String {
        report::sweep_page(self.outline(), self.record(), style)
    }

    fn markdown(&self) -> String {
        report::sweep_document(self.outline(), self.record()).markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::sweep_files(self.outline(), self.record())?)
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        let about = About {
            manifest: Some(self.manifest()),
            ..About::titled(title)
        };
        Some(report::sweep_html(self.outline(), self.record(), &about))
    }
}

/// The finished cells of a sweep.
#[derive(Serialize, JsonSchema)]
struct SweepTable<'a> {
    /// The cells and their settings.
    outline: &'a Outline,
    /// The metrics of the cells, with their units.
    figures: &'a [Figure],
    /// The results of the cells, in their order.
    cells: Vec<SweepRow<'a>>,
}

#[derive(Serialize, JsonSchema)]
struct SweepRow<'a> {
    metrics: BTreeMap<&'a str, Estimate>,
    objectives: Option<&'a Compliance>,
    replications: usize,
    precise: Option<bool>,
    fingerprint: &'a str,
    warnings: &'a [String],
}

fn as_table<S: Serializer>(sweep: &SweepFolder, to: S) -> Result<S::Ok, S::Error> {
    let SweepFolder { outline, record } = sweep;
    let cells = record.results.iter().enumerate().map(|(cell, result)| {
        let figures = record.figures.iter().enumerate();
        let metrics = figures.map(|(at, figure)| (&*figure.name, record.estimate(cell, at)));
        SweepRow {
            metrics: metrics.collect(),
            objectives: result.compliance.as_ref(),
            replications: result.values.len(),
            precise: result.precise,
            fingerprint: &result.fingerprint,
            warnings: &result.warnings,
        }
    });
    let cells = cells.collect();
    let figures = &record.figures;
    SweepTable {
        outline,
        figures,
        cells,
    }
    .serialize(to)
}
