//! The `tipping` points of a model, and the smallest sets of faults that hurt, ranked by bad minutes a year.
//!
//! `search` decides which sets of the catalogue to try, and leaves out mirror images. The `examiner` has them `staged`
//! against the model when it is `calm`, at a `glance` if that is enough. `course` measures what one incident
//! costs each `subject`, and `minutes` what a year does. `ranking` makes the record, with what `shrink` finds and with `scenarios`;
//! `assumed` tries other assumed values.

mod assumed;
mod calm;
mod costs;
mod course;

mod examiner;
mod glance;
mod minutes;
mod ranking;
pub(crate) mod record;
mod scenarios;
mod search;
mod shrink;
mod staged;
mod subject;
pub mod tipping;

pub use crate::catalogue::{Kind, Rate, Scope};
pub(crate) use costs::Costs;
pub use record::{
    Budget, Coverage, Dependence, Part, Scenario, Threshold, Tolerated, Uncertainty, Weakest,
    WeakestOutcome, Weakness,
};
pub use tipping::{Tipping, TippingEffect, TippingFix, TippingPoint};

use crate::advice::ModelFile;
use crate::catalogue::{Entry, Level, Mirrors, Stage, catalogue, manual_recovery};
use crate::saturation;
use ::record::error::StudyError;
use examiner::Examiner;
use itertools::Itertools;
use model::{Loaded, Template};
use ranking::Ranking;
use search::Search;
use staged::Staged;
use trials::bench::Bench;
use trials::effort::Depth;
use trials::progress::Progress;

/// Where all rates are guesses, the tipping points get the rest of the budgets for the ranking by downtime.
const DETAIL_AT_GUESSED_RATES: f64 = 0.2;
/// The parts of a search, in their order.
const PARTS: [&str; 5] = [
    "further sets",
    "tipping points",
    "causes and smallest sizes",
    "thresholds",
    "any assumed values",
];

/// The settings of a search for the weakest points.
#[derive(Clone, Debug)]
pub struct WeakestPlan {
    /// Only these kinds of faults; all if it is empty.
    pub kinds: Vec<Kind>,
    /// Only these kinds of places; all if it is empty. It does not affect faults without a place.
    pub places: Vec<Scope>,
    /// The largest number of faults in a set.
    pub max_faults: u32,
    /// Multiplies the budgets of events.
    pub effort: f64,
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// Whether it also searches for tipping points.
    pub finds_tipping_points: bool,
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
    /// Replaces the usual stage.
    pub(crate) stage: Option<Stage>,
    pub(crate) depth: Depth,
}

impl Default for WeakestPlan {
    fn default() -> Self {
        Self {
            kinds: Vec::new(),
            places: Vec::new(),
            max_faults: 3,
            effort: 1.0,
            seed: None,
            finds_tipping_points: false,
            as_assumed: false,
            stage: None,
            depth: Depth::FULL,
        }
    }
}

impl WeakestPlan {
    fn includes(&self, kind: Kind, scope: Option<Scope>) -> bool {
        (self.kinds.is_empty() || self.kinds.contains(&kind))
            && scope.is_none_or(|scope| self.places.is_empty() || self.places.contains(&scope))
    }

    fn catalogue(&self, loaded: &Loaded) -> Vec<Entry> {
        catalogue(loaded, &|kind, scope| self.includes(kind, scope))
    }
}

/// Searches the model that a template has `loaded` with the sets of `file`.
///
/// The record is the same for any number of threads. If `progress` requests a stop, it has what was found so far.
///
/// # Errors
/// [`StudyError::Stopped`] when it was stopped before the model was run without faults; [`StudyError::NoObjective`]
/// for a model without `slo` that answers nothing;
/// [`StudyError::NoFaults`] if there is nothing to try.
pub fn weakest(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    plan: &WeakestPlan,
    progress: &Progress,
) -> Result<Weakest, StudyError> {
    let model = &loaded.model;
    let bench = Bench::new(template, file.sets, plan.seed, progress);
    if let Some(objectives) = saturation::derived_set(model, &bench)? {
        let sets = &[file.sets, &[objectives]].concat();
        let loaded = template.loaded(sets).map_err(StudyError::InvalidModel)?;
        let file = ModelFile { sets, ..file };
        let mut record = weakest(template, &loaded, file, plan, progress)?;
        record.drop_budgets();
        record.warnings.insert(0, saturation::JUDGED.to_owned());
        return Ok(record);
    }
    let entries = plan.catalogue(loaded);
    // Pauses have no default rate, but tipping points.
    if entries.is_empty() && !(plan.finds_tipping_points && plan.kinds.contains(&Kind::Paused)) {
        let why = "the model has none of the chosen kinds at the chosen places, or `failure_rates` has turned them off";
        return Err(StudyError::NoFaults { why: why.into() });
    }
    let stage = plan.stage.clone();
    let stage = stage.unwrap_or_else(|| Stage::of(loaded, Level::Peak));
    let mut staged = Staged::new(bench.clone(), model, stage);
    (staged.effort, staged.depth) = (plan.effort, plan.depth);
    progress.reserve(staged.stage.end.saturating_mul(entries.len() as u64));
    let mut rates = entries.iter().flat_map(|entry| &entry.rates);
    if plan.finds_tipping_points && rates.all(|rate| rate.assumed) {
        staged.detail = DETAIL_AT_GUESSED_RATES;
    }
    let mut warnings = Vec::new();
    let calm = calm::settle(&mut staged, loaded, &mut warnings)?;
    let mut record = blank(&staged, loaded, &entries, warnings);

    let (mut result, mut open) = (Ok(()), &PARTS[..0]);
    if let Some(calm) = calm.zip(staged.screen(&[])?) {
        staged.glance_at_calm(&entries)?;
        let mirrors = Mirrors::of(model, &entries);
        let examiner = Examiner::new(model, staged, entries, calm);
        let search = Search::new(examiner, mirrors);
        result = fill(&mut record, &mut open, search, loaded, file, plan);
        if result.is_err() {
            record.outcome = WeakestOutcome::Unfinished;
        }
    } else if plan.finds_tipping_points {
        let found = tipping::as_written(&bench, loaded, &mut record.warnings);
        result = found.map(|found| record.as_written = found);
    }
    record.warnings.extend(progress.end_search(result, open)?);
    record.runs = bench.runs();
    record.violations = bench.violations();
    Ok(record)
}

/// After an error, the record has what was found until then, and these parts are `open`.
fn fill(
    record: &mut Weakest,
    open: &mut &[&str],
    mut search: Search<'_>,
    loaded: &Loaded,
    file: ModelFile<'_>,
    plan: &WeakestPlan,
) -> Result<(), StudyError> {
    *open = &PARTS;
    let searched = search.run(plan.max_faults as usize);
    let search = &search;
    let ranking = Ranking {
        search,
        loaded,
        file,
    };
    let sets = ranking.rank(record);
    record.outcome = if sets.is_empty() {
        WeakestOutcome::NoneFound
    } else {
        WeakestOutcome::Found
    };
    searched?;
    *open = &PARTS[1..];
    if plan.finds_tipping_points {
        let Examiner {
            staged, entries, ..
        } = &search.examiner;
        record.as_written = tipping::as_written(&staged.bench, loaded, &mut record.warnings)?;
        tipping::search(staged, (loaded, file), (plan, entries), record)?;
    }
    *open = &PARTS[2..];
    ranking.deepen(record, &sets)?;
    *open = &PARTS[3..];
    if plan.depth.has_details {
        ranking.thresholds(record)?;
    }
    *open = &PARTS[4..];
    assumed::depends(search, loaded, plan, record)
}

/// The record before any fault was tried.
fn blank(
    staged: &Staged<'_>,
    loaded: &Loaded,
    entries: &[Entry],
    warnings: Vec<String>,
) -> Weakest {
    let rates = entries.iter().flat_map(|entry| &entry.rates);
    let (manual_recovery_s, manual_recovery_assumed) = manual_recovery(&loaded.sources);
    let stage = staged.stage.fitted(&[]);
    Weakest {
        model: loaded.model.name.clone(),
        rates: rates.unique_by(|rate| &rate.key).cloned().collect(),
        manual_recovery_s,
        manual_recovery_assumed,
        reaction_s: stage.reaction().as_secs_f64(),
        reaction_to_silence_s: staged.stage.reaction().as_secs_f64(),
        measured_s: stage.measured().as_secs_f64(),
        awaited_s: stage.awaited.as_secs_f64(),
        seed: staged.bench.options.seed_for(&loaded.model),
        warnings,
        ..Weakest::default()
    }
}

/// `db slow x2 + users surge x2`.
fn name<'e>(entries: impl IntoIterator<Item = &'e Entry>) -> String {
    entries.into_iter().map(Entry::label).join(" + ")
}
