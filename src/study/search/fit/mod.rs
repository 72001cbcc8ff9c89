//! Finds unknown values of a model, such as the size of a thread pool, with which its figures agree best with
//! measured ones.
//!
//! All runs have the same random numbers, so that the disagreement changes little between similar values. The search
//! begins at points that are spread evenly, and then walks from the best of them in smaller and smaller steps. How sure
//! a value is follows from how far it can be moved, with the others adjusted, before the disagreement exceeds what
//! chance explains.

mod load;
mod search;

pub use load::{MeasuredLoad, compare};

use crate::validation::{CheckedFigure, KnownAnswer};
use clock::Duration;
use measure::key::{Kind, MetricKey};
use measure::metrics::{Metric, Unit, require_metric};
use measure::wanted::Wanted;
use model::{Model, Set};
use record::error::StudyError;
use record::replication::summary;
use schemars::JsonSchema;
use search::Search;
use serde::Serialize;
use std::collections::BTreeMap;
use trials::bench::ModelBench;
use trials::effort::Effort;
use trials::knob::Knob;
use trials::progress::Progress;
use trials::times::Times;

/// The maximum number of unknown values: each one more makes the search longer, and the result less sure.
pub const MOST_UNKNOWN: usize = 6;

/// How many models a search tries for each unknown value, to estimate how long it takes.
const USUAL_TRIES: u64 = 60;

/// A measured figure.
#[derive(Clone, PartialEq, Debug)]
pub struct Target {
    /// The figure.
    pub known: KnownAnswer,
    /// The part of the run that it is about, such as an outage, as `run.warmup` and `run.duration`; otherwise those of
    /// the model.
    pub during: Option<(String, String)>,
}

/// What to fit, and to what.
#[derive(Clone, Debug)]
pub struct FitPlan {
    /// The values to find.
    pub unknowns: Vec<Knob>,
    /// The figures that the result should agree with.
    pub fitted: Vec<Target>,
    /// Figures that the search does not see, to judge its result.
    pub held_back: Vec<Target>,
    /// The replications of each run; at least 2.
    pub replications: u32,
}

/// A value that was found.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct FittedValue {
    /// Where it stands in the model.
    pub path: String,
    /// The value with the best agreement.
    pub best: String,
    /// The ends of its 95 % interval. `None` if the data agree with everything on that side.
    pub low: Option<String>,
    /// The upper end.
    pub high: Option<String>,
    /// The range in which it was searched.
    pub range: [String; 2],
    /// For a value with alternatives instead of a range: all of them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<String>,
    /// The alternatives that agree with the data.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub possible: Vec<String>,
}

impl FittedValue {
    /// Whether the data exclude any of its values.
    pub fn is_limited(&self) -> bool {
        self.low.is_some()
            || self.high.is_some()
            || (1..self.choices.len()).contains(&self.possible.len())
    }
}

/// The result.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Fit {
    /// Why the search was stopped before the intervals were known; absent if it was not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// The model's name.
    pub model: String,
    /// The replications of each run.
    pub replications: u32,
    /// Whether the best values explain the figures. If not, they are only the least wrong ones, and have no intervals.
    pub fits: bool,
    /// The values, in the order of the plan.
    pub found: Vec<FittedValue>,
    /// The figures of the best model beside the measured ones: those that were fitted, then those held back.
    pub comparisons: Vec<CheckedFigure>,
    /// The number of models that were tried.
    pub tried: usize,
}

/// Searches for the values. `model_with` makes the changed model; `None` if the changes exclude each other. Further figures may
/// have been measured under other loads: those to fit, and those to hold back.
///
/// # Errors
/// [`StudyError::Stopped`] if it was stopped before the first values were found, [`StudyError::NoMetric`] for a figure
/// that the model does not have.
pub fn fit(
    plan: &FitPlan,
    [loads, other_loads]: [&[MeasuredLoad]; 2],
    model_with: &(dyn Fn(&[Set]) -> Option<Model> + Sync),
    progress: &Progress,
) -> Result<Fit, StudyError> {
    let measure = |sets: &[Set], targets: &[Target], loads: &[MeasuredLoad]| {
        let own = measure(sets, targets, plan.replications, model_with, progress)?;
        let others = under(loads, sets, model_with, progress)?;
        Ok(own.zip(others).map(|(own, others)| [own, others].concat()))
    };
    let of_fitted = |sets: &[Set]| measure(sets, &plan.fitted, loads);
    let mut search = Search::new(&plan.unknowns, &plan.fitted, loads, &of_fitted, progress);
    let mut name = String::new();
    if let Some(model) = model_with(&[]) {
        name.clone_from(&model.name);
        // Wrong names are reported before anything is simulated.
        let metrics = Metric::of(&model, &Wanted::ALL);
        for target in plan.fitted.iter().chain(&plan.held_back) {
            require_metric(&metrics, &target.known.metric)?;
        }
        let own = model.run.duration.saturating_mul(plan.replications.into());
        let own = (!plan.fitted.is_empty()).then_some(own);
        for time in loads.iter().map(MeasuredLoad::time).chain(own) {
            progress.reserve(time.saturating_mul(USUAL_TRIES * plan.unknowns.len() as u64));
        }
    }
    search.spread()?;
    let mut fits = false;
    let walked = search.walk().and_then(|()| {
        let compared = search.best_figures();
        let mut figures = compared.iter().zip(search.is_off());
        fits = compared.iter().any(CheckedFigure::agrees)
            && figures.all(|(figure, is_off)| figure.agrees() || !is_off);
        if fits { search.intervals() } else { Ok(()) }
    });
    let mut stopped = match walked {
        Err(StudyError::Stopped) => true,
        other => other.map(|()| false)?,
    };
    progress.reserve_at_most(Duration::ZERO);
    let mut comparisons = search.best_figures().to_vec();
    let has_others = other_loads.iter().any(|load| !load.targets.is_empty());
    if !stopped && (has_others || !plan.held_back.is_empty()) {
        match measure(&search.best_sets(), &plan.held_back, other_loads) {
            Err(StudyError::Stopped) => stopped = true,
            judged => comparisons.extend(judged?.unwrap_or_default()),
        }
    }
    Ok(Fit {
        stopped: stopped.then(|| progress.why_stopped()),
        model: name,
        replications: plan.replications,
        fits,
        found: search.values(),
        comparisons,
        tried: search.tried(),
    })
}

/// Changes as few of many assumed values as explain the figures under these loads, in about so many `models`. Returns
/// those that it has changed, with rough intervals.
///
/// # Errors
/// As [`fit`].
pub fn calibrate(
    unknowns: &[Knob],
    loads: &[MeasuredLoad],
    model_with: &(dyn Fn(&[Set]) -> Option<Model> + Sync),
    models: usize,
    progress: &Progress,
) -> Result<Vec<FittedValue>, StudyError> {
    let measure = |sets: &[Set]| under(loads, sets, model_with, progress);
    let mut search = Search::new(unknowns, &[], loads, &measure, progress);
    for load in loads {
        progress.reserve(load.time().saturating_mul(models as u64));
    }
    search.few(models)?;
    progress.reserve_at_most(Duration::ZERO);
    let mut found = search.values();
    found.retain(|value| !value.best.is_empty());
    Ok(found)
}

/// The simulated figures of these loads; `None` if there is no such model.
fn under(
    loads: &[MeasuredLoad],
    sets: &[Set],
    model_with: &(dyn Fn(&[Set]) -> Option<Model> + Sync),
    progress: &Progress,
) -> Result<Option<Vec<CheckedFigure>>, StudyError> {
    let mut figures = Vec::new();
    if !loads.is_empty() {
        let Some(model) = model_with(sets) else {
            return Ok(None);
        };
        for load in loads {
            figures.extend(load.measure(&model, progress)?.0);
        }
    }
    Ok(Some(figures))
}

/// Looks up the units of the metrics of a model, by their names.
pub fn units(model: &Model) -> impl Fn(&str) -> Result<Unit, StudyError> + use<> {
    let metrics = Metric::of(model, &Wanted::ALL);
    move |name| Ok(metrics[require_metric(&metrics, name)?].unit)
}

/// The simulated figures for these targets; `None` if there is no such model.
fn measure(
    sets: &[Set],
    targets: &[Target],
    replications: u32,
    model_with: &(dyn Fn(&[Set]) -> Option<Model> + Sync),
    progress: &Progress,
) -> Result<Option<Vec<CheckedFigure>>, StudyError> {
    let mut figures = Vec::with_capacity(targets.len());
    // Targets of the same part of the run are measured together.
    for part in targets.chunk_by(|a, b| a.during == b.during) {
        let mut sets = sets.to_vec();
        if let Some((from, to)) = &part[0].during {
            sets.extend(Times::written(from, to));
        }
        let Some(model) = model_with(&sets) else {
            return Ok(None);
        };
        let wanted = Wanted::USERS.and(part.iter().map(|target| &*target.known.metric));
        let bench = ModelBench::for_models(None, progress).measuring(wanted);
        let effort = Effort::exactly(replications);
        let variant = bench.test_as_is(model, effort)?.variant;
        let metrics = variant.metrics();
        for target in part {
            let at = require_metric(metrics, &target.known.metric)?;
            let values = summary(&variant.runs, at);
            figures.push(CheckedFigure {
                known: target.known.clone(),
                simulated: values.mean(),
                half: values.half_width(0.95),
                unit: metrics[at].unit,
            });
        }
    }
    Ok(Some(figures))
}

/// The most figures of the same requests, such as the mean, p50 and p95 of a workload. They err together, so that at
/// worst they tell no more than one of them.
fn together(targets: &[Target]) -> usize {
    let mut counts = BTreeMap::new();
    for target in targets {
        // The figures of all services, or of all queues, follow from the same requests.
        let of = MetricKey::parse(&target.known.metric).map(|key| {
            (
                key.kind,
                (key.kind == Kind::Workload).then_some(key.component),
            )
        });
        *counts.entry((of, &target.during)).or_insert(0) += 1;
    }
    counts.into_values().max().unwrap_or(1)
}

/// The standard error that a measured figure is given at least: models are simpler than systems.
fn least_error(expected: f64, unit: Unit) -> f64 {
    const SHARE: f64 = 0.02;
    match unit {
        Unit::Ratio => SHARE * (expected * (1.0 - expected)).max(1e-4).sqrt(),
        _ => SHARE * expected.abs(),
    }
}
