//! What single faults cost in a year, as `weakest` ranks them.

use super::bench::Bench;
use crate::StudyError;
use crate::search::advice::ModelFile;
use crate::search::weakest::{Weakest, WeakestOutcome, WeakestPlan, weakest};
use model::Set;

/// The number of faults on which a search tries its changes.
const LARGEST: usize = 16;
/// The share of the usual effort of `weakest` that a ranking with changes gets.
const EFFORT: f64 = 0.25;

/// The ranking of the model as it is; `None` if it fails without any fault, or has turned all off.
pub(super) fn risks(bench: &Bench<'_>) -> Result<Option<Weakest>, StudyError> {
    let mut found = rank(bench, &[], WeakestPlan::default())?;
    if let Some(found) = found.as_mut().filter(|_| bench.is_derived()) {
        // No budget was promised.
        found.budget_minutes_per_year = None;
        for weakness in &mut found.weaknesses {
            (weakness.budget_share, weakness.times_per_year_for_budget) = (None, None);
        }
    }
    Ok(found)
}

/// Ranks the faults with these names, or all, with changes and another seed.
pub(super) fn again(
    bench: &Bench<'_>,
    changes: &[Set],
    names: Vec<String>,
    number: u32,
) -> Result<Option<Weakest>, StudyError> {
    let plan = WeakestPlan {
        names,
        seed: Some(bench.model.run.seed.wrapping_add(number.into())),
        effort: EFFORT,
        rank_only: true,
        ..WeakestPlan::default()
    };
    rank(bench, changes, plan)
}

/// The names of the faults that cost most; of mirror images, one.
pub(super) fn largest(risks: &Weakest) -> Vec<String> {
    let groups = risks.groups().into_iter().take(LARGEST);
    groups.map(|group| group[0].name.clone()).collect()
}

/// The services whose own faults hurt, the most costly first.
pub(super) fn services(risks: &Weakest) -> Vec<&str> {
    let mut services = Vec::new();
    let parts = risks.weaknesses.iter().flat_map(|it| &it.parts);
    for name in parts.filter_map(|part| part.service.as_deref()) {
        services.extend((!services.contains(&name)).then_some(name));
    }
    services
}

fn rank(
    bench: &Bench<'_>,
    changes: &[Set],
    plan: WeakestPlan,
) -> Result<Option<Weakest>, StudyError> {
    let sets = bench.as_written(changes);
    let Ok(loaded) = bench.template.loaded(&sets) else {
        return Ok(None);
    };
    let plan = WeakestPlan {
        effort: plan.effort * bench.effort,
        max_faults: 1,
        as_assumed: true,
        ..plan
    };
    let file = ModelFile {
        sets: &sets,
        ..bench.file
    };
    let found = match weakest(bench.template, &loaded, file, &plan, bench.progress) {
        Err(StudyError::NoFaults { .. }) => return Ok(None),
        other => other?,
    };
    bench.count(found.violations);
    bench.goes_on()?;
    Ok((found.outcome != WeakestOutcome::MissedWithoutFaults).then_some(found))
}
