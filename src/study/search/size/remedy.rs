//! Another change, for when no number is enough. It is sought at the numbers that came closest.

use super::tester::{Effort, Tested, Tester};
use crate::StudyError;
use crate::search::cure::{Budget, Change, Lever, Outcome, Search, Suspects};
use model::Set;

const BUDGET: Budget = Budget {
    usual: 15_000_000,
    most: 60_000_000,
};
/// So many changes are tested on fresh seeds.
const FINALISTS: usize = 3;
/// A change that is not enough must leave less than this share of the harm.
const CLOSER: f64 = 0.7;

/// The best change; `None` if none brings the objectives closer.
pub(super) fn remedy(
    tester: &Tester<'_>,
    numbers: &[Set],
    now: &Tested,
) -> Result<Option<Change>, StudyError> {
    let bench = tester.bench.with(numbers);
    let Some(today) = bench.loaded(&[]) else {
        return Ok(None);
    };
    let (trial, mut suspects) = (&now.trial, Suspects::default());
    let full = trial
        .bottleneck
        .iter()
        .flat_map(|it| it.queue.iter().chain([&it.service]));
    for place in full
        .chain(&trial.unaware)
        .chain(&trial.lost)
        .chain(&trial.no_majority)
        .chain(&trial.no_room)
    {
        suspects.suspect(place, 1.0);
    }
    let test = |sets: &[Set], effort| {
        tester.test(&[numbers, sets].concat(), effort, &now.demand.instances)
    };
    let measure = |sets: &[Set]| Ok(test(sets, Effort::Quick)?.map(|it| Outcome::of(it.harm)));
    let is_sized = |set: &Set| numbers.iter().any(|number| number.path == set.path);
    let is_open = |it: &&Lever| it.is_plain() && !it.sets.iter().any(is_sized);
    let any = |levers: &[&Lever]| levers.iter().all(is_open);
    // A retry would hide a lost instance, too, but only with more instances than a health check needs.
    let notices = |levers: &[&Lever]| any(levers) && levers[0].key == "discovery";
    let mut search = Search::new((&bench, &today), &suspects, &measure, BUDGET);
    let mut found = Vec::new();
    if trial.would_dilute() {
        search.allows = &notices;
        found = search.run()?;
    }
    if found.is_empty() {
        search.allows = &any;
        found = search.run()?;
    }
    let mut closer = None;
    for change in found.into_iter().take(FINALISTS).map(|it| it.change) {
        match test(&change.sets(), Effort::Long)?.map(|it| it.harm) {
            Some(0.0) => return Ok(Some(change)),
            Some(harm) if harm < CLOSER * now.harm => closer = closer.or(Some(change)),
            _ => {}
        }
    }
    Ok(closer)
}
