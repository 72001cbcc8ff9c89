//! A change that a review may recommend, and the searches that find them.

use super::setup::Setup;
use crate::StudyError;
use crate::search::advice::{Advice, ModelFile};
use crate::search::catalogue::DEPLOYMENTS;
use crate::search::cure::{Budget, Change, Lever, Outcome, Search, Suspects};
use crate::trials::quantity::number;
use itertools::Itertools;
use model::{Loaded, Model, Set};

/// The events of a search at the usual effort, once it has a cure and at most.
const WORK: (f64, f64) = (15e6, 36e6);
/// So many of its changes are measured in full.
const FINALISTS: usize = 3;

/// A change in words, and as sets.
#[derive(Clone, Debug)]
pub(super) struct Proposal {
    pub(super) words: String,
    pub(super) sets: Vec<Set>,
    /// What it costs besides hardware.
    pub(super) drawback: Option<String>,
    /// Only the best proposal of each kind is recommended.
    pub(super) kind: Kind,
}

/// What a change does.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Kind {
    Retries,
    Capacity,
    Redundancy,
    Avoidance,
    Timeout,
    /// For the service at this position.
    Fallback(usize),
    Rollback,
    Other,
}

impl Kind {
    fn of(lever: &Lever) -> Self {
        match lever.key.split('.').next().unwrap_or_default() {
            "retry" | "hedge" => Self::Retries,
            "instances" | "workers" | "cores" | "nodes" | "autoscale" | "partitions"
            | "prefetch" => Self::Capacity,
            "discovery" | "redundancy" | "zones" | "zone" => Self::Redundancy,
            "balancer" | "outlier_ejection" => Self::Avoidance,
            "timeout" => Self::Timeout,
            _ => Self::Other,
        }
    }
}

impl Proposal {
    /// `None` if it changes nothing.
    pub(super) fn of(setup: &Setup<'_>, change: &Change) -> Option<Self> {
        let drawbacks = change.drawback_words();
        Some(Self {
            kind: Kind::of(change.levers().next()?),
            words: change.words(),
            sets: change.folded(&setup.bench),
            drawback: (!drawbacks.is_empty()).then(|| drawbacks.join("; ")),
        })
    }

    /// Whether it sets the same paths.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let paths = |it: &'_ Self| Vec::from_iter(it.sets.iter().map(|set| set.path.clone()));
        paths(self) == paths(other)
    }

    pub(super) fn is_fallback(&self) -> bool {
        matches!(self.kind, Kind::Fallback(_))
    }
}

/// Where a search looks.
pub(super) struct Quest<'a> {
    /// The model with some changes, under the conditions in which it has trouble; `None` if it is not valid.
    pub(super) model: &'a (dyn Fn(&[Set]) -> Option<Model> + Sync),
    /// Runs such a model; 0 if all is well.
    pub(super) harm: &'a (dyn Fn(Model) -> Result<f64, StudyError> + Sync),
    /// Whether hardware may be added, and further levers to the first.
    pub(super) may_grow: bool,
}

impl Quest<'_> {
    /// The best changes without a drawback.
    pub(super) fn proposals(
        &self,
        setup: &Setup<'_>,
        own: &Loaded,
    ) -> Result<Vec<Proposal>, StudyError> {
        let Some(today) = (self.model)(&[]) else {
            return Ok(Vec::new());
        };
        let suspects = Suspects::of(&setup.bench.record(&today, Some(1))?);
        let measure = |sets: &[Set]| {
            (self.model)(sets)
                .map(|it| (self.harm)(it).map(Outcome::of))
                .transpose()
        };
        let [usual, most] = [WORK.0, WORK.1].map(|it| (it * setup.effort) as u64);
        let is_allowed = |it: &&Lever| {
            let grows = Kind::of(it) == Kind::Capacity || it.key == "redundancy";
            // More zones are against outages, and not a way to get more nodes.
            it.is_plain() && it.key != "zone" && (self.may_grow || !grows)
        };
        let allows = |levers: &[&Lever]| levers.iter().all(is_allowed);
        let mut search = Search::new(
            (&setup.bench, own),
            &suspects,
            &measure,
            Budget { usual, most },
        );
        search.allows = &allows;
        if !self.may_grow {
            search.depth = 1;
        }
        let found = search.run()?.into_iter();
        let all = found.filter_map(|it| Proposal::of(setup, &it.change));
        // The best of each kind before the second of any.
        let all = all.collect_vec();
        let turn = |at: usize| {
            all[..at]
                .iter()
                .filter(|it| it.kind == all[at].kind)
                .count()
        };
        let order = (0..all.len()).sorted_by_key(|at| turn(*at) > 0 && *at > 1);
        Ok(order.take(FINALISTS).map(|at| all[at].clone()).collect())
    }
}

/// The sets of several changes. Of two values for one path the higher counts, or else the first. A change that does not
/// fit those before it is left out.
pub(super) fn merged<'p>(
    setup: &Setup<'_>,
    proposals: impl Iterator<Item = &'p Proposal>,
) -> Vec<Set> {
    proposals.fold(Vec::<Set>::new(), |known, next| {
        let mut all = known.clone();
        for set in &next.sets {
            let is_nested = |a: &Set, b: &Set| a.path.starts_with(&format!("{}.", b.path));
            match all
                .iter()
                .position(|it| it.path == set.path || is_nested(it, set) || is_nested(set, it))
            {
                Some(at)
                    if all[at].path == set.path && number(&set.value) > number(&all[at].value) =>
                {
                    all[at] = set.clone()
                }
                Some(_) => {}
                None => all.push(set.clone()),
            }
        }
        if setup.model(&all).is_some() {
            all
        } else {
            known
        }
    })
}

/// A deployment that was only added to try a rollback is no part of it.
pub(super) fn advice(file: ModelFile<'_>, sets: &[Set]) -> Advice {
    let sets = sets.iter().filter(|set| set.path != DEPLOYMENTS).cloned();
    Advice::new(file, &sets.collect_vec(), |_| true)
}
