//! The one choice among changes: a search proposes its finalists, and the ranking of `compare --scenario all` orders them.

use super::change::Change;
use super::other_faults::FaultPrice;
use itertools::Itertools;
use record::error::StudyError;
use sorted::Order;
use trials::bench::OVERHEAD;
use trials::ranking::{Lead, RankInput, Ranks, contenders};
use trials::stress::{Row, StressTest, of_slos};

/// The most runs of a finalist under one condition. What these cannot tell apart hardly matters.
const MAX_RUNS: u32 = 24;

/// A change with its runs under each condition of the test, and what else is `known` of it.
pub(super) struct Finalist<'a, T = ()> {
    pub(super) change: Change,
    pub(super) known: T,
    pub(super) row: Row<'a>,
    /// In instances or nodes of today's sizes.
    pub(super) hardware: f64,
    /// What it costs under the standard faults, once it has faced them.
    pub(super) price: Option<FaultPrice>,
    /// Its place in the ranking.
    place: usize,
    /// What that follows from.
    pub(super) inputs: Vec<RankInput>,
    /// Its place in the order in which they were proposed.
    proposed: usize,
    /// By that place: what puts each of the others ahead of it, if anything does.
    beaten_by: Vec<Option<Lead<()>>>,
}

impl<'a, T> Finalist<'a, T> {
    pub(super) fn new(change: Change, known: T, row: Row<'a>, hardware: f64) -> Self {
        Self {
            change,
            known,
            row,
            hardware,
            price: None,
            place: 0,
            inputs: Vec::new(),
            proposed: 0,
            beaten_by: Vec::new(),
        }
    }

    /// What puts another finalist ahead of it; `None` if the runs do not show that.
    pub(super) fn behind(&self, other: &Self) -> Option<&Lead<()>> {
        self.beaten_by.get(other.proposed)?.as_ref()
    }

    /// Whether neither the ranking nor its risk tells it from another one.
    pub(super) fn is_tied_with(&self, other: &Self) -> bool {
        self.behind(other).or(other.behind(self)).is_none() && self.risk() == other.risk()
    }

    /// Whether it misses an SLO or does lasting harm in a standard fault, where today's model does not.
    pub(super) fn does_harm(&self) -> bool {
        self.price.as_ref().is_some_and(|price| price.does_harm)
    }

    /// 0 unless it does harm, or else switches a protection off; more with more harm.
    pub(super) fn risk(&self) -> f64 {
        match &self.price {
            Some(price) if price.does_harm => 2.0 + price.rise,
            _ => self.change.unprotects().into(),
        }
    }

    /// Whether the incident takes the same course with both.
    pub(super) fn has_same_effect(&self, other: &Self) -> bool {
        let [own, other] = [self, other].map(|it| &it.row.as_written().variant.runs);
        own.iter()
            .zip(other)
            .all(|(a, b)| a.fingerprint == b.fingerprint)
    }

    /// Whether the runs cannot tell it from another one, and it needs no hardware, or else assumes nothing, or else has fewer steps.
    fn is_smaller_tie(&self, other: &Self) -> bool {
        let verdict = |it: &Self| {
            let judgement = of_slos(it.row.as_written());
            (judgement.holds(), judgement.is_met())
        };
        let size = |it: &Self| {
            let assumes = it.change.caveats().next().is_some();
            (it.hardware > 0.0, assumes, it.change.kind().len())
        };
        size(self) < size(other) && self.behind(other).is_none() && verdict(self) >= verdict(other)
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

/// Sorts finalists that have passed the `test`, the best first. Of tied ones, the smallest lead, and then the first proposed.
///
/// Those that are undecided get twice the runs, the leading ones first, as far as so many `events` pay for that.
/// After an error, they are sorted by the runs so far.
pub(super) fn choose<'a, T>(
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
    finalists.order_by_key(|finalist| finalist.place);
    for mut at in 1..finalists.len() {
        while at > 0 && finalists[at].is_smaller_tie(&finalists[at - 1]) {
            finalists.swap(at, at - 1);
            at -= 1;
        }
    }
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
