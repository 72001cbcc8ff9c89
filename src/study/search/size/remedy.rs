//! What helps when no number of instances is enough: more of the resources that stay short, or else another change.

use super::Trial;
use super::knobs::{self, SizedKnob};
use super::search;
use super::tester::{Rigor, Tested, Tester};
use crate::bottleneck::is_short;
use crate::cure::{Budget, Change, Fixer, Id, Leads, Lever, Outcome, Recipe, Search, moved};
use itertools::Itertools;
use model::{Loaded, Set};
use record::error::StudyError;
use record::mechanism::Mechanism;
use trials::bench::Bench;

const BUDGET: Budget = Budget {
    usual: 5_000_000,
    most: 20_000_000,
};
/// A change that is not enough must leave less than this share of the harm.
const CLOSER: f64 = 0.7;

/// Changes of a model, and its numbers with them.
#[derive(Default)]
pub(super) struct Resized {
    pub(super) sets: Vec<Set>,
    pub(super) clauses: Vec<String>,
    pub(super) drawbacks: Vec<String>,
    /// Whether the SLOs hold with them. Otherwise they only come closer, and there are no numbers.
    pub(super) holds: bool,
}

impl Resized {
    /// Names the new value of a knob, or leaves it out if it is today's.
    fn describe(&mut self, knob: &SizedKnob) {
        let today = knob.today.clone().unwrap_or_default();
        self.sets
            .retain(|set| set.path != knob.path || set.value != today);
        if let Some(Set { value, .. }) = self.sets.iter().find(|set| set.path == knob.path)
            && let Some((_, owner, key)) = knob.path.splitn(3, '.').collect_tuple()
        {
            self.clauses.push(if key.contains('.') {
                format!("raise `{key}` of `{owner}` from {today} to {value}")
            } else {
                format!("scale `{owner}` from {today} to {value} {key}")
            });
        }
    }
}

/// The numbers with which the SLOs hold, if there are any.
fn solved(search: &mut search::Search<'_>) -> Result<Option<Vec<Set>>, StudyError> {
    let best = search.solve()?;
    Ok(search
        .holds(&best)?
        .then(|| knobs::sets(search.knobs, &best)))
}

/// What helps after a search has `failed`; `None` if nothing brings the SLOs closer.
pub(super) fn remedy(
    failed: &search::Search<'_>,
    loaded: &Loaded,
) -> Result<Option<Resized>, StudyError> {
    let (tester, mut found) = (failed.tester, Resized::default());
    relieve(failed, loaded, &mut found)?;
    if let Some((closest, tested)) = failed.closest().filter(|_| !found.holds)
        && let ample = search::Search::new(tester, failed.knobs, Vec::new()).ample()?
        && let Some(change) = other_change(
            tester,
            [
                &knobs::sets(failed.knobs, closest),
                &knobs::sets(failed.knobs, &ample),
            ],
            tested,
        )?
    {
        (found.sets, found.clauses) = (change.folded(&tester.bench), change.clauses());
        found.drawbacks = change.drawbacks();
        relieve(failed, loaded, &mut found)?;
    }
    Ok(Some(found).filter(|found| !found.clauses.is_empty()))
}

/// Sizes the model again with the changes so far. Each resource that is the bottleneck with ample instances is sized, too.
fn relieve(
    failed: &search::Search<'_>,
    loaded: &Loaded,
    found: &mut Resized,
) -> Result<(), StudyError> {
    let mut knobs = failed.knobs.to_vec();
    loop {
        let mut search = search::Search::new(failed.tester, &knobs, found.sets.clone());
        let ample = search.ample()?;
        let holds = search.holds(&ample)? || search.confirm(&ample)?;
        let missed = search
            .result(&ample)
            .filter(|tested| !holds && !tested.trial.fails_at_any_load());
        let short = missed
            .and_then(|tested| tested.trial.bottleneck.clone())
            .filter(is_short);
        let knob = short.and_then(|short| SizedKnob::relieving(&short, loaded));
        if let Some(knob) = knob.filter(|new| knobs.iter().all(|knob| knob.path != new.path)) {
            knobs.push(knob);
            continue;
        }
        let added = &knobs[failed.knobs.len()..];
        if (!found.sets.is_empty() || holds && !added.is_empty())
            && let Some(sets) = solved(&mut search)?
        {
            found.sets.extend(sets);
            found.holds = true;
            added.iter().for_each(|knob| found.describe(knob));
        }
        return Ok(());
    }
}

/// The best change at the numbers that came closest; `None` if none brings the objectives closer.
///
/// It gets the test of every fix with `ample` numbers: under more load, the closest ones would only show their own overload.
pub(crate) fn other_change(
    tester: &Tester<'_>,
    [numbers, ample]: [&[Set]; 2],
    now: &Tested,
) -> Result<Option<Change>, StudyError> {
    let bench = tester.bench.with(numbers);
    let Some(today) = bench.loaded(&[]) else {
        return Ok(None);
    };
    let (trial, mut leads) = (&now.trial, Leads::default());
    trial
        .bottleneck
        .iter()
        .for_each(|full| leads.name_bottleneck(full));
    for (mechanism, services) in [
        (Mechanism::StaleEndpoints, &trial.unaware),
        (Mechanism::Down, &trial.lost),
        (Mechanism::Failover, &trial.no_majority),
        (Mechanism::NoRoom, &trial.no_room),
    ] {
        services
            .iter()
            .for_each(|service| leads.name(mechanism, service));
    }
    leads.add_all_parts(&today.model);
    let test =
        |sets: &[Set], rigor| tester.test(&[numbers, sets].concat(), rigor, &now.demand.instances);
    let measure = |sets: &[Set]| Ok(test(sets, Rigor::Quick)?.map(|it| Outcome::of(it.harm)));
    let is_sized = |path: &str| numbers.iter().any(|number| number.path == path);
    let any = |lever: &Lever| lever.is_plain() && !lever.paths().any(is_sized);
    // A retry would hide a lost instance, too, but only with more instances than a health check needs.
    let notices = |lever: &Lever| match &lever.id {
        Id::Lower(key) => any(lever) && key.starts_with("discovery."),
        id => any(lever) && *id == Id::Apply(Recipe::HealthCheck),
    };
    let search = |allows: &(dyn Fn(&Lever) -> bool + Sync)| {
        let mut search = Search::new((&bench, &today), &leads, &measure, BUDGET);
        search.allows = allows;
        search.run()
    };
    let mut found = if trial.would_dilute() {
        search(&notices)?
    } else {
        Vec::new()
    };
    if found.is_empty() {
        found = search(&any)?;
    }
    let sized = (&tester.bench.with(ample), &now.conditions);
    let harm = |change: &Change| Ok(test(&change.sets(), Rigor::Long)?.map(|it| it.harm));
    let enough = found.iter().filter(|it| it.holds());
    if let Some(change) = Fixer::best(sized, enough, |it| Ok(harm(it)? == Some(0.0)))? {
        return Ok(Some(change));
    }
    let is_closer = |harm: f64| harm < CLOSER * now.harm;
    Fixer::best(sized, &found, |it| {
        harm(it).map(|harm| harm.is_some_and(is_closer))
    })
}

/// What no amount replaces, for each service that needs it: a second instance, a standby, or callers that notice a loss.
pub(crate) fn redundancy(bench: &Bench<'_>, trial: &Trial) -> Vec<Change> {
    use Recipe::{HealthCheck, SecondInstance, Standby};
    let Some(loaded) = bench.loaded(&[]) else {
        return Vec::new();
    };
    let unaware = trial.unaware.iter().filter(|_| trial.would_dilute());
    let each = trial.lost.iter().chain(unaware).unique().flat_map(|name| {
        let is_wanted = |lever: &Lever| {
            lever.owner == format!("services.{name}")
                && match &lever.id {
                    Id::Apply(SecondInstance | Standby) => trial.lost.contains(name),
                    Id::Mend(key) if key.starts_with("zone") => trial.lost.contains(name),
                    Id::Apply(HealthCheck) => !trial.lost.contains(name),
                    _ => false,
                }
        };
        moved(&loaded, 1.0, &[&is_wanted])
    });
    each.filter(|change| change.levers().next().is_some())
        .collect()
}
