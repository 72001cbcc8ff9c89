//! Experiment files: which model is varied, how, how often it runs, and what is measured.
//!
//! They are read like models, with the same diagnostics. Whether a path exists in the model, and whether a
//! metric exists, is checked when a cell is loaded.

pub mod axis;
mod design;
pub(crate) mod scenario;
mod shape;

use crate::language::defs::Defs;
use crate::language::file::{drop_extensions, file_stem};
use crate::language::quantity::Count;
use crate::language::reader::{OptionalKey, Reader, ShortOrMap, Spanned, Value};
use crate::language::root;
use crate::syntax::problem::Span;
use crate::syntax::report::Report;
use crate::syntax::set::Set;
use crate::syntax::sources::{Sources, read_file};
pub use axis::Axis;
pub use design::StatedDesign;
use policy::custom::Registry;
use shape::{ExperimentShape, ReplicationsShape, SamplingShape};
use std::path::{Path, PathBuf};

/// An experiment: a model, what is varied in it, and what is measured.
#[derive(Clone, PartialEq, Debug)]
pub struct Experiment {
    /// The name in the file; the file's own when absent.
    pub name: String,
    /// The model file, as found from the folder of the experiment.
    pub model: PathBuf,
    /// Changes that apply to every cell.
    pub set: Vec<Set>,
    /// What is varied, in the order of the file; at least one.
    pub vary: Vec<Axis>,
    /// How the cells are chosen from the axes.
    pub sampling: Sampling,
    /// Only cells for which all of these are true are run.
    pub constraints: Vec<Constraint>,
    /// How often each cell is run.
    pub replications: Replications,
    /// The metrics in the table, such as `shoppers.latency.p99`; empty: all.
    pub metrics: Vec<String>,
    /// How the cells are compared and drawn.
    pub design: StatedDesign,
}

/// How cells are chosen from the axes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sampling {
    /// Every combination; the last axis moves fastest.
    Grid,
    /// The first value of each axis, then the second of each, and so on; all axes are equally long.
    Zip,
    /// This many points; each axis is cut into as many equal parts, with one point in each.
    LatinHypercube(u32),
    /// This many points of a scrambled Sobol sequence.
    Sobol(u32),
}

/// How often a cell is run.
#[derive(Clone, PartialEq, Debug)]
pub struct Replications {
    /// The minimum.
    pub min: u32,
    /// The maximum.
    pub max: u32,
    /// Stops when the interval of this metric is narrow enough; `None`: `max` is `min`.
    pub until: Option<Until>,
}

/// When a cell has been run often enough.
#[derive(Clone, PartialEq, Debug)]
pub struct Until {
    /// Such as `shoppers.availability`.
    pub metric: String,
    /// The half-width of its 95 % interval; in the metric's unit, or a share of the mean if `relative`.
    pub half_width: f64,
    /// Whether `half_width` is a share of the mean.
    pub relative: bool,
}

/// A comparison of two paths or numbers.
#[derive(Clone, PartialEq, Debug)]
pub struct Constraint {
    /// A varied path.
    pub left: String,
    /// How they must compare.
    pub order: Comparison,
    /// A varied path, or a quantity.
    pub right: String,
}

/// How two values compare.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Comparison {
    /// `<`
    Less,
    /// `<=`
    AtMost,
    /// `>`
    More,
    /// `>=`
    AtLeast,
    /// `==`
    Same,
    /// `!=`
    Other,
}

/// Reads an experiment file.
///
/// # Errors
/// All mistakes of the file, or why it cannot be read.
pub fn load_experiment(path: &Path) -> Result<Experiment, Report> {
    read_experiment(&read_file(path)?, &path.display().to_string())
}

/// Reads an experiment from its text. `name` is the path of its file: for messages, for an experiment
/// without a name, and for the path of the model, which is relative to it.
///
/// # Errors
/// All mistakes of the text.
pub fn read_experiment(text: &str, name: &str) -> Result<Experiment, Report> {
    let mut sources = Sources::new(text, name, &[]);
    let registry = Registry::new();
    let mut cx = root::reader(&(), &registry);
    let required = "an experiment has at least `model` and `vary`";
    let mut tree = sources.parse(required, &mut cx.problems)?;
    sources.texts[0].tree = Some(tree.clone());
    drop_extensions(&mut tree);
    if let (Some(services), None) = (tree.get("services"), tree.get("vary")) {
        cx.problem(services.span, "this is a model, not an experiment")
            .help("an experiment has `model: FILE` and `vary`");
        return Err(sources.report(cx.problems));
    }
    let experiment =
        ExperimentShape::read(&tree, &mut cx).and_then(|shape| resolve(shape, name, &mut cx));
    match experiment {
        Some(experiment) if cx.problems.is_empty() => Ok(experiment),
        _ => Err(sources.report(cx.problems)),
    }
}

/// The JSON Schema (draft 2020-12) of an experiment file, pretty-printed.
pub fn experiment_schema() -> String {
    let mut defs = Defs::default();
    let root = ExperimentShape::schema(&mut defs);
    // A place for anchors.
    defs.made["ExperimentShape"]["patternProperties"] = serde_json::json!({"^x-": {}});
    defs.document("stormglass experiment", &root)
}

fn resolve(shape: ExperimentShape, name: &str, cx: &mut Reader<'_>) -> Option<Experiment> {
    let file = Path::new(name);
    let folder = file.parent().map_or_else(PathBuf::new, Path::to_path_buf);
    let sampling = match &shape.sampling.value {
        SamplingShape::Grid => Sampling::Grid,
        SamplingShape::Zip => Sampling::Zip,
        SamplingShape::LatinHypercube(points) => Sampling::LatinHypercube(points.samples.0),
        SamplingShape::Sobol(points) => Sampling::Sobol(points.samples.0),
    };
    let design = design::resolve(&shape, cx);
    let vary = shape.vary.value.0;
    if sampling == Sampling::Zip
        && let [first, rest @ ..] = &*vary
        && let Some(other) = rest.iter().find(|axis| axis.len() != first.len())
    {
        cx.problem(
            shape.sampling.span,
            format!(
                "`zip` needs axes of the same length, but `{}` has {} values and `{}` has {}",
                first.path,
                first.len(),
                other.path,
                other.len()
            ),
        );
    }
    let constraints = shape
        .constraints
        .as_ref()
        .map_or(&[][..], |list| &list.value.0);
    for constraint in constraints {
        let at = shape.constraints.as_ref().map_or(Span::START, |c| c.span);
        design::varied(&vary, &constraint.0.left, at, cx);
    }
    Some(Experiment {
        name: shape
            .name
            .map_or_else(|| file_stem(name), |name| name.value),
        model: folder.join(&shape.model.value),
        set: shape.set.map_or_else(Vec::new, |set| set.value.0),
        vary,
        sampling,
        constraints: constraints.iter().map(|c| c.0.clone()).collect(),
        replications: resolve_replications(&shape.replications, cx),
        metrics: shape.metrics.map_or_else(Vec::new, |list| list.value.0),
        design,
    })
}

fn resolve_replications(shape: &Spanned<ReplicationsShape>, cx: &mut Reader<'_>) -> Replications {
    let range = match &shape.value {
        &ShortOrMap::Short(Count(count)) => {
            return Replications {
                min: count,
                max: count,
                until: None,
            };
        }
        ShortOrMap::Map(range) => range,
    };
    let min = range.min.0;
    let max = range.max.as_ref().map_or(min, |max| max.0);
    if max < min {
        let span = range.max.span().unwrap_or(shape.span);
        cx.problem(span, format!("`max` is below `min`, which is {min}"));
    }
    if let Some(until) = &range.until
        && min < 2
    {
        cx.problem(until.span, "`until` needs at least two replications")
            .help("set `min` to 8 or so: intervals of fewer replications are often too narrow");
    }
    Replications {
        min,
        max,
        until: range.until.as_ref().map(|until| {
            let metric = until.metric.value.clone();
            // For a share a percentage means percentage points, for other metrics a part of the mean.
            let share = ["availability", "utilization", "wasted"]
                .iter()
                .any(|word| metric.ends_with(word));
            Until {
                half_width: until.half_width.value.value,
                relative: until.half_width.value.percent && !share,
                metric,
            }
        }),
    }
}
