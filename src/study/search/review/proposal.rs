//! A change that a review may recommend, and the searches that find them.

use super::setup::Setup;
use crate::advice::advise;
use crate::advice::{Advice, ModelFile};
use crate::catalogue::DEPLOYMENTS;
use crate::cure::{Budget, Change, Id, Leads, Lever, Outcome, Recipe, Search};
use crate::overlap;
use itertools::Itertools;
use model::{Model, Set};
use record::error::StudyError;
use sorted::Ordered;
use trials::bench::Bench;
use trials::quantity::number;

/// The events of a search at the usual effort, once it has a fix and at most.
const WORK: (f64, f64) = (3e6, 7e6);
/// So many of its changes are measured in full.
const FINALISTS: usize = 3;

/// A change, as a review merges it with others.
#[derive(Clone, Debug)]
pub struct Proposal {
    pub(super) change: Change,
    /// Those of the change, of which none lies within another.
    pub sets: Vec<Set>,
    /// Only the best proposal of each kind is recommended.
    pub(super) kind: Kind,
}

/// What a change does.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Kind {
    Retries,
    Capacity,
    Redundancy,
    Standby,
    Avoidance,
    Timeout,
    /// For the service at this position.
    Fallback(usize),
    Rollback,
    Other,
}

impl Kind {
    fn of(lever: &Lever) -> Self {
        use Recipe::*;
        match &lever.id {
            _ if lever.is_resource => Self::Capacity,
            Id::Apply(
                Retry | RetryWithTimeout | RetryWithBackoff | RetryBudget | Backoff | Hedge,
            ) => Self::Retries,
            Id::Apply(MinInstances | ScaleOnBacklog | ReadReplicas) => Self::Capacity,
            Id::Apply(HealthCheck | SecondInstance | ThirdZone) => Self::Redundancy,
            Id::Mend(key) if key.starts_with("zone") => Self::Redundancy,
            Id::Apply(Standby) => Self::Standby,
            Id::Apply(Balancer | Ejection) => Self::Avoidance,
            Id::Apply(Timeout) => Self::Timeout,
            Id::Raise(key) | Id::Lower(key) | Id::Set(key) => match key.split('.').next() {
                Some("retry" | "hedge") => Self::Retries,
                Some("instances" | "autoscale") => Self::Capacity,
                Some("discovery") => Self::Redundancy,
                Some("balancer" | "outlier_ejection") => Self::Avoidance,
                Some("timeout") => Self::Timeout,
                _ => Self::Other,
            },
            _ => Self::Other,
        }
    }
}

impl Proposal {
    /// `None` if it changes nothing.
    pub(super) fn of(setup: &Setup<'_>, change: &Change) -> Option<Self> {
        Some(Self {
            kind: Kind::of(change.levers().next()?),
            sets: change.folded(&setup.bench),
            change: change.clone(),
        })
    }

    /// The same for a change that no search has found.
    pub(super) fn given(kind: Kind, change: Change) -> Option<Self> {
        let sets = change.sets();
        (!sets.is_empty()).then_some(Self { change, sets, kind })
    }

    /// Whether it sets the same paths.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let paths = |it: &'_ Self| Vec::from_iter(it.sets.iter().map(|set| set.path.clone()));
        paths(self) == paths(other)
    }

    /// Its sets after the `given` ones, of which it may repeat some.
    pub(super) fn after(&self, given: &[Set]) -> Vec<Set> {
        let others = given.iter().filter(|set| !self.sets.contains(set));
        others.chain(&self.sets).cloned().collect()
    }

    pub(super) fn is_fallback(&self) -> bool {
        matches!(self.kind, Kind::Fallback(_))
    }
}

/// The model with some changes, under the conditions in which it has trouble; `None` if it is not valid.
pub(super) type Troubled<'a> = dyn Fn(&[Set]) -> Option<Model> + Sync + 'a;

/// The best changes without a drawback. `harm` runs a model, and is 0 if all is well. If it `may_grow`, hardware may be
/// added, and further levers to the first.
pub(super) fn proposals(
    setup: &Setup<'_>,
    model: &Troubled<'_>,
    harm: &(dyn Fn(&Bench<'_>, Model) -> Result<f64, StudyError> + Sync),
    may_grow: bool,
) -> Result<Vec<Proposal>, StudyError> {
    let Some(today) = model(&[]) else {
        return Ok(Vec::new());
    };
    let record = setup.bench.record(&today, Some(1))?;
    let (leads, capped) = (Leads::of(&record), setup.capped(&record));
    let harm = |model| harm(&capped, model);
    let measure = |sets: &[Set]| Ok(model(sets).map(harm).transpose()?.map(Outcome::of));

    let [usual, most] = [WORK.0, WORK.1].map(|events| (events * setup.effort) as u64);
    let diagnose = |sets: &[Set]| {
        let record = model(sets).map(|model| capped.record(&model, Some(1)));
        Ok(record.transpose()?.as_ref().map(Leads::of))
    };
    let allows = |lever: &Lever| match lever.id {
        // More zones are against outages, and not a way to get more nodes.
        Id::Apply(Recipe::ThirdZone) => false,
        Id::Apply(Recipe::SecondInstance) => may_grow,
        _ => lever.is_plain() && (may_grow || Kind::of(lever) != Kind::Capacity),
    };
    let mut search = Search::new(
        (&setup.bench, setup.own),
        &leads,
        &measure,
        Budget { usual, most },
    );
    (search.allows, search.diagnose, search.combines) = (&allows, &diagnose, may_grow);
    let found = search.run()?.into_iter();
    let all = Vec::from_iter(found.filter_map(|it| Proposal::of(setup, &it.change)));
    // The best of each kind before the second of any.
    let is_second = |at: usize| all[..at].iter().any(|it| it.kind == all[at].kind);
    let order = (0..all.len()).ordered_by_key(|at| is_second(*at) && *at > 1);
    Ok(order.take(FINALISTS).map(|at| all[at].clone()).collect())
}

/// The sets of several changes. Of two values for one path the higher counts, or else the first. A change that does not
/// fit those before it is left out.
pub(super) fn merged<'p>(
    setup: &Setup<'_>,
    proposals: impl Iterator<Item = &'p Proposal>,
) -> Vec<Set> {
    let mut known = Vec::<Set>::new();
    for next in proposals {
        let mut all = known.clone();
        for set in &next.sets {
            match all.iter_mut().find(|old| overlap(&old.path, &set.path)) {
                Some(old) if old.path == set.path && number(&set.value) > number(&old.value) => {
                    *old = set.clone()
                }
                Some(_) => {}
                None => all.push(set.clone()),
            }
        }
        if setup.model(&all).is_some() {
            known = all;
        }
    }
    known
}

/// A deployment that was only added to try a rollback is no part of it.
pub(super) fn advice(file: ModelFile<'_>, sets: &[Set]) -> Advice {
    let sets = sets.iter().filter(|set| set.path != DEPLOYMENTS).cloned();
    advise(file, &sets.collect_vec(), |_| true)
}
