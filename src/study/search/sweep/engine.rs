//! Runs the cells of a plan in parallel, each until its figure is precise enough.

use super::cell::{CellResult, Figure};
use super::cells::Cells;
use super::kept::{kept, warning};
use super::outline::{Cell, Outline};
use super::plan::SweepPlan;
use measure::metrics::no_metrics;
use measure::metrics::{Basis, Metric, find_metric, require_metric};
use measure::wanted::Wanted;
use model::{Model, Replications, Until};
use record::error::StudyError;
use record::replication::{fingerprint, violations};
use record::{Estimate, MetricRecord, WithinRunRecord};
use std::collections::{BTreeMap, BTreeSet};
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::evaluate::{each, fill, missing};
use trials::memory_limit::check_memory;
use trials::progress::Progress;
use trials::run::Options;
use trials::stopping::{HalfWidth, until_precise};
use trials::variant::Variant;

/// The results of the requested cells.
#[derive(Clone, Debug)]
pub struct SweepResults {
    /// The finished cells: all requested ones, unless the sweep was stopped early, which [`Outline::stopped`]
    /// then says.
    pub outline: Outline,
    /// The results of these cells, in the same order.
    pub finished: Vec<CellResult>,
    /// The number of results that existed before.
    pub reused: usize,
}

/// Runs the cells that `wanted` accepts and that are not in the store yet, and stores each as soon as it is
/// finished.
///
/// After a stop, the finished cells are in the store, and the same call continues from there.
///
/// # Errors
///
/// [`StudyError::Stopped`] if it was stopped before any cell was finished. [`StudyError::Output`] if a result
/// cannot be stored. [`StudyError::NoMetric`] for a metric that no model has.
pub fn sweep(
    plan: &SweepPlan,
    wanted: impl Fn(&Cell) -> bool,
    store: &dyn Cells,
    options: &Options,
    progress: &Progress,
) -> Result<SweepResults, StudyError> {
    check_metrics(plan)?;
    let wanted: Vec<&Cell> = plan.outline.cells.iter().filter(|c| wanted(c)).collect();
    // Rounding can make two cells equal; then only one of them is run.
    let keys: Vec<&str> = wanted.iter().map(|cell| &*cell.key).collect();
    let by_key = BTreeMap::from_iter(keys.iter().copied().zip(wanted.iter().copied()));
    let stored = each(&keys, |key| Some((*key, store.get(key)?)));
    let reused = stored.iter().flatten().count();
    let mut done = BTreeMap::from_iter(stored.into_iter().flatten());
    let new = missing(&done, &keys);
    progress.expect_cells(new.len());
    for key in &new {
        let once = plan.length(by_key[key]).duration;
        progress.reserve(once.saturating_mul(most(&plan.replications).into()));
    }
    let filled = fill(&mut done, &new, progress, |key| {
        let (model, metrics) = (plan.model(by_key[key]), &plan.outline.metrics);
        let result = run_cell(key, &model, metrics, &plan.replications, options, progress)?;
        store.put(&result)?;
        progress.finish_cell();
        Ok(result)
    });
    if !matches!(filled, Err(StudyError::Stopped)) {
        filled?;
    }
    store.clean_up(&keys);
    let cells = wanted.iter().filter(|cell| done.contains_key(&*cell.key));
    let cells: Vec<Cell> = cells.map(|cell| (*cell).clone()).collect();
    let count = cells.len();
    if count == 0 && !wanted.is_empty() {
        return Err(StudyError::Stopped);
    }
    let stopped = (count < wanted.len()).then(|| {
        format!(
            "stopped by the user after {count} of {} cells; run the same command to continue",
            wanted.len()
        )
    });
    Ok(SweepResults {
        outline: plan.outline.of_cells(cells, stopped),
        finished: in_order(done, &keys),
        reused,
    })
}

/// The results for these keys. Only those of equal cells are copied: all together can fill the memory.
fn in_order(mut done: BTreeMap<&str, CellResult>, keys: &[&str]) -> Vec<CellResult> {
    let last = BTreeMap::from_iter(keys.iter().zip(0..));
    let result = |(key, at): (&&str, usize)| {
        if last[key] == at {
            done.remove(*key)
        } else {
            done.get(*key).cloned()
        }
    };
    keys.iter().zip(0..).filter_map(result).collect()
}

/// The number of replications that a cell may have.
fn most(replications: &Replications) -> u32 {
    match replications.until {
        Some(_) => replications.max.max(replications.min),
        None => replications.min,
    }
}

/// Checks that each requested metric exists in some cell.
///
/// # Errors
/// [`StudyError::NoMetric`], or a model is too large for this machine.
pub fn check_metrics(plan: &SweepPlan) -> Result<(), StudyError> {
    let until = plan.replications.until.iter().map(|until| &until.metric);
    let mut missing: Vec<&String> = plan.outline.metrics.iter().chain(until).collect();
    if missing.is_empty() {
        return Ok(());
    }
    let wanted = Wanted::USERS.and(missing.iter().map(|word| word.as_str()));
    // Figures have the same names in all cells, unless a value changes the parts of the model. So each such
    // value is checked once.
    let mut seen: BTreeSet<(usize, &str)> = BTreeSet::new();
    for cell in &plan.outline.cells {
        let looked_at = seen.len();
        seen.extend(cell.values.iter().map(String::as_str).enumerate());
        if seen.len() == looked_at {
            continue;
        }
        let model = plan.model(cell);
        check_memory(&model)?;
        let found = Metric::of(&model, &wanted);
        missing.retain(|word| find_metric(&found, word).is_none());
        if missing.is_empty() {
            return Ok(());
        }
    }
    let first = plan.outline.cells.first().map(|cell| plan.model(cell));
    let known = first.map_or_else(Vec::new, |model| Metric::of(&model, &Wanted::ALL));
    Err(no_metrics(missing, &known))
}

/// Runs the model of the cell with this key. Each cell decides for itself when it is precise enough, so that it does
/// not matter what else is run, and where. `metrics` are those that the experiment names.
///
/// # Errors
/// The model is too large for this machine or lacks the metric of `replications`, or it was stopped.
pub fn run_cell(
    key: &str,
    model: &Model,
    metrics: &[String],
    replications: &Replications,
    options: &Options,
    progress: &Progress,
) -> Result<CellResult, StudyError> {
    check_memory(model)?;
    let left_out = warning(model, metrics);
    let until = replications.until.iter().map(|until| &*until.metric);
    let wanted = kept(model, metrics).and(until);
    let mut bench = Bench::for_models(None, progress).measuring(wanted);
    bench.options = *options;
    let effort = Effort::between(replications.min, most(replications));
    let mut outcome = bench.prepare(model.clone(), &Conditions::default(), effort)?;
    if replications.min == 1 && replications.until.is_none() {
        outcome.variant = outcome.variant.single();
    }
    let until = match &replications.until {
        Some(until) => Some((
            require_metric(outcome.variant.metrics(), &until.metric)?,
            until,
        )),
        None => None,
    };
    let is_precise = until_precise(replications.min, most(replications), |count| {
        bench.extend([&mut outcome], count)?;
        let width =
            until.and_then(|(at, until)| half_width(&outcome.variant.sample().record(at), until));
        Ok(width.into_iter().collect())
    })?;
    let variant = outcome.variant;
    let done = &variant.runs;
    let spared = u64::from(most(replications)) - done.len() as u64;
    progress.release(model.run.duration.saturating_mul(spared));
    let within = match &**done {
        [only] => only.within.as_ref(),
        _ => None,
    };
    Ok(CellResult {
        estimates: estimates(&variant),
        weights: weights(&variant),
        compliance: variant.compliance(),
        key: key.to_owned(),
        figures: variant.metrics().iter().map(Figure::from).collect(),
        events: variant.events(),
        fingerprint: fingerprint(done.iter().map(|run| run.fingerprint)),
        precise: until.map(|_| is_precise),
        warnings: left_out.into_iter().chain(variant.warnings(done)).collect(),
        violations: violations(done),
        within: within.map(|within| intervals(variant.metrics(), within)),
        values: variant.runs.into_iter().map(|run| run.values).collect(),
    })
}

/// `None` if nothing was measured, so that more replications will not help.
pub fn half_width(observed: &MetricRecord, until: &Until) -> Option<HalfWidth> {
    let mean = observed.mean.unwrap_or_default().abs();
    // An interval that is withheld is not narrow.
    let withheld = observed.withheld.map(|_| f64::INFINITY);
    Some(HalfWidth {
        now: withheld.or(observed.estimate().half_width())?,
        wanted: until.half_width * if until.relative { mean } else { 1.0 },
    })
}

/// The weights of the metrics in which the replications differ.
fn weights(variant: &Variant<'_>) -> BTreeMap<usize, Vec<u64>> {
    let (runs, mut weights) = (&variant.runs, BTreeMap::new());
    for (at, metric) in variant.metrics().iter().enumerate() {
        if metric.is_weighted() && runs.iter().any(|run| run.values[at] != runs[0].values[at]) {
            weights.insert(at, runs.iter().map(|run| run.weights[at]).collect());
        }
    }
    weights
}

/// The estimates that do not follow from the values of the replications alone.
fn estimates(variant: &Variant<'_>) -> BTreeMap<usize, Estimate> {
    let (metrics, sample) = (variant.metrics(), variant.sample());
    let is_special = |at: &usize| variant.runs.len() > 1 && metrics[*at].basis() != Basis::Other;
    let special = (0..metrics.len()).filter(is_special);
    BTreeMap::from_iter(special.map(|at| (at, sample.record(at).estimate())))
}

/// By figure, the ends of the reliable intervals.
fn intervals(metrics: &[Metric], within: &WithinRunRecord) -> Vec<Option<[f64; 2]>> {
    let interval = |metric: &Metric| {
        let found = within.metrics.get(&metric.name)?;
        found.interval().filter(|[_, high]| high.is_finite())
    };
    metrics.iter().map(interval).collect()
}
