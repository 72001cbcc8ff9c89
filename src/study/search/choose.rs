//! The one choice among changes: a search proposes its finalists, and the ranking of `compare --scenario all` orders them.

use crate::StudyError;
use crate::trials::bench::{Bench, OVERHEAD};
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::ranking::{Lead, RankInput, Ranks, contenders};
use crate::trials::stress::{Row, StressTest};
use itertools::Itertools;
use model::Set;

/// The most runs of a finalist under one condition. What these cannot tell apart hardly matters.
const MAX_RUNS: u32 = 24;
/// The events for undecided finalists, where the choice is only a part of another answer.
const EVENTS_OF_A_SIDE_CHOICE: u64 = 1_000_000;

/// A change with its runs under each condition of the test.
pub(crate) struct Finalist<'a, T> {
    pub(crate) change: T,
    pub(crate) row: Row<'a>,
    /// Its place in the ranking.
    place: usize,
    /// What that follows from.
    pub(crate) inputs: Vec<RankInput>,
    /// Its place in the order in which they were proposed.
    proposed: usize,
    /// By that place: what puts each of the others ahead of it, if anything does.
    beaten_by: Vec<Option<Lead<()>>>,
}

impl<'a, T> Finalist<'a, T> {
    pub(crate) fn new(change: T, row: Row<'a>) -> Self {
        Self {
            change,
            row,
            place: 0,
            inputs: Vec::new(),
            proposed: 0,
            beaten_by: Vec::new(),
        }
    }

    /// What puts another finalist ahead of it; `None` if the runs do not show that.
    pub(crate) fn behind(&self, other: &Self) -> Option<&Lead<()>> {
        self.beaten_by.get(other.proposed)?.as_ref()
    }

    fn runs(&self) -> u32 {
        let each = self.row.outcomes().map(|outcome| outcome.replications());
        each.min().unwrap_or_default()
    }

    /// The events that it takes to give it so many runs under each condition.
    fn events_for(&self, runs: u32) -> u64 {
        let each = self.row.outcomes().map(|outcome| {
            let missing = runs.saturating_sub(outcome.replications());
            u64::from(missing) * (outcome.events_per_run() + OVERHEAD)
        });
        each.sum()
    }
}

/// Sorts finalists that have passed the `test`, the best first. Of tied ones that are as close to the SLOs, the first proposed leads.
///
/// Those that are undecided get twice the runs, the leading ones first, as far as so many `events` pay for that.
/// After an error, they are sorted by the runs so far.
pub(crate) fn choose<'a, T>(
    test: &StressTest<'a>,
    finalists: &mut [Finalist<'a, T>],
    mut events: u64,
) -> Result<(), StudyError> {
    let mut result = Ok(());
    while !finalists.is_empty() {
        let undecided = rank(finalists);
        let affordable = undecided.into_iter().find_map(|group| {
            let runs = 2 * group.iter().map(|at| finalists[*at].runs()).min()?;
            let cost: u64 = group.iter().map(|at| finalists[*at].events_for(runs)).sum();
            (runs <= MAX_RUNS && cost <= events).then_some((group, runs, cost))
        });
        let Some((group, runs, cost)) = affordable.filter(|_| result.is_ok()) else {
            break;
        };
        events -= cost;
        let open = finalists
            .iter_mut()
            .enumerate()
            .filter(|(at, _)| group.contains(at));
        result = test.extend(open.map(|(_, finalist)| &mut finalist.row), runs);
    }
    finalists.sort_by_key(|finalist| finalist.place);
    result
}

/// Gives each finalist its place. Returns the positions of each tie that more runs may settle.
fn rank<T>(finalists: &mut [Finalist<'_, T>]) -> Vec<Vec<usize>> {
    let settings = finalists
        .iter()
        .map(|finalist| Vec::from_iter(finalist.row.outcomes().map(|outcome| &outcome.variant)));
    let all = contenders(&Vec::from_iter(settings), &[]);
    let ranks = Ranks::nearest_first(&all);
    for (place, own) in ranks.decision.standings.into_iter().enumerate() {
        let (at, finalist) = (own.setting, &mut finalists[own.setting]);
        (finalist.place, finalist.proposed, finalist.inputs) = (place, at, own.inputs);
        finalist.beaten_by = all.iter().map(|it| it.lead_over(&all[at])).collect();
    }
    let mut groups = ranks.groups;
    groups.retain(|group| {
        group
            .iter()
            .tuple_windows()
            .any(|(a, b)| !all[*a].equals(&all[*b]))
    });
    groups
}

/// Tests changes against what happens to the model of a bench under some conditions, and returns those that pass, the best first.
/// For searches that confirm their answer on other seeds.
pub(crate) fn best_first<T>(
    bench: &Bench<'_>,
    conditions: &Conditions,
    effort: Effort,
    changes: Vec<T>,
    sets: impl Fn(&T) -> Vec<Set>,
) -> Result<Vec<T>, StudyError> {
    if changes.is_empty() {
        return Ok(changes);
    }
    let Some(test) = StressTest::under(bench, conditions, effort)? else {
        return Ok(changes);
    };
    let mut finalists = Vec::new();
    for change in changes {
        let row = test.row(&sets(&change), None)?;
        finalists.extend(row.objection.is_none().then(|| Finalist::new(change, row)));
    }
    if finalists.len() > 1 {
        choose(&test, &mut finalists, EVENTS_OF_A_SIDE_CHOICE)?;
    }
    Ok(finalists
        .into_iter()
        .map(|finalist| finalist.change)
        .collect())
}
