//! The plan of a sweep: its cells, each with a checked model and the hash of what determines it.

use super::check::Checker;
use super::design::SweepDesign;
use super::outline::{Cell, Outline, Program, Source};
use crate::points::points;
use clock::Duration;
use itertools::Itertools;
use measure::recorder::Watcher;
use model::{Experiment, Model, Replications, Report, Template, model_of_cell};
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use trials::evaluate::each;
use trials::progress::Progress;

/// The sweep to run.
#[derive(Clone, Debug)]
pub struct SweepPlan {
    /// Its description.
    pub outline: Outline,
    /// The number of replications of each cell.
    pub replications: Replications,
    /// By cell: the length of one replication.
    lengths: Vec<RunLength>,
    /// From this, the models of all cells are made; storing a model for each of very many cells would fill the
    /// memory.
    template: Arc<Template>,
}

/// The length of a replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct RunLength {
    pub(super) duration: Duration,
    /// Whether one more replication is simulated to find the warm-up.
    pub(super) is_searched: bool,
}

/// Why there is no plan.
#[derive(Debug, thiserror::Error)]
pub enum PlanError {
    /// The model of a cell is invalid.
    #[error("cell {index} ({cell}) has an invalid model")]
    Model {
        /// The number of the cell.
        index: usize,
        /// Its values.
        cell: String,
        /// The errors in the model file, or in the changed values.
        report: Report,
    },
    /// The cells cannot be determined.
    #[error("{0}")]
    Points(String),
}

/// The key, the seed and the length of a cell.
type Checked = (String, u64, RunLength);

impl SweepPlan {
    /// Determines the cells and checks the model of each. A `template` that could not be read is the fault of the first
    /// cell. `program` identifies the code that will run the cells. `progress` is updated for each cell.
    ///
    /// # Errors
    ///
    /// [`PlanError`] for the first cell with an invalid model, or if the cells cannot be determined.
    pub fn of(
        experiment: &Experiment,
        template: Result<Arc<Template>, Report>,
        experiment_file: Source,
        model_file: Source,
        program: &Program,
        progress: &Progress,
    ) -> Result<Self, PlanError> {
        let points = points(experiment, 1).map_err(PlanError::Points)?;
        if points.is_empty() {
            let why = "no cell satisfies the constraints";
            return Err(PlanError::Points(why.to_owned()));
        }
        let template = template.map_err(|report| invalid(experiment, 0, &points[0], report))?;
        progress.expect_cells(points.len());
        progress.expect(EACH.saturating_mul(points.len() as u64));
        let checker = Checker::new(experiment, &template, &points);
        // Cells after one that is wrong need no check.
        let first_wrong = AtomicUsize::new(usize::MAX);
        let check = |index: usize| {
            let parts = checker.parts(index)?;
            let key = parts.key(&experiment.replications, program);
            Ok((key, parts.seed, parts.length))
        };
        let checked: Vec<Option<Result<Checked, Report>>> =
            each(&Vec::from_iter(0..points.len()), |&index| {
                let checked = (index < first_wrong.load(Relaxed)).then(|| check(index));
                if let Some(Err(_)) = checked {
                    first_wrong.fetch_min(index, Relaxed);
                }
                progress.finish_cell();
                progress.advance(EACH);
                checked
            });
        let (mut cells, mut lengths) = (Vec::new(), Vec::new());
        for (index, (checked, values)) in checked.into_iter().flatten().zip(&points).enumerate() {
            let (key, seed, length) =
                checked.map_err(|report| invalid(experiment, index, values, report))?;
            cells.push(Cell {
                index,
                key,
                seed,
                values: values.clone(),
                labels: labels(experiment, values),
            });
            lengths.push(length);
        }
        let design = SweepDesign::new(experiment, &template);
        Ok(Self {
            outline: Outline::new(
                experiment,
                design,
                experiment_file,
                model_file,
                program,
                cells,
            ),
            replications: experiment.replications.clone(),
            lengths,
            template,
        })
    }

    /// The model of a cell.
    pub fn model(&self, cell: &Cell) -> Model {
        let model = model_of_cell(&self.template, &self.outline.sets(cell));
        model.expect("the same sets made a model before").model
    }

    pub(super) fn length(&self, cell: &Cell) -> RunLength {
        self.lengths[cell.index]
    }
}

/// The time that a cell counts for in the progress.
const EACH: Duration = Duration::from_nanos(1);

fn labels(experiment: &Experiment, values: &[String]) -> Vec<String> {
    let all = experiment.vary.iter().zip(values);
    all.map(|(axis, value)| axis.label(value).to_owned())
        .collect()
}

fn invalid(experiment: &Experiment, index: usize, values: &[String], report: Report) -> PlanError {
    let pairs = experiment.vary.iter().zip(labels(experiment, values));
    let cell = pairs.map(|(a, v)| format!("{}={v}", a.path)).join(", ");
    PlanError::Model {
        index,
        cell,
        report,
    }
}
