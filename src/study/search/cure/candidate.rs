//! The levers that a search moves in one step.

use super::change::{Id, Lever, Prior};
use super::changes::Recipe;
use crate::is_within;
use diagnosis::Effort;
use itertools::Itertools;
use sorted::SortedMap;
use std::sync::Arc;

/// One lever is moved at all places together that have this share of its highest relevance.
const BUNDLED: f64 = 0.3;

/// Levers that are moved together; most are one.
pub(super) struct Candidate {
    pub(super) levers: Vec<Arc<Lever>>,
    /// Whether they act in a block in which harmed requests were held up.
    pub(super) is_near: bool,
    pub(super) relevance: f64,
}

/// One kind of change at all places that have a lead for it, as an outage of a node hits many services alike. Lost instances must
/// be noticed at every hop of a request, so that is changed everywhere.
pub(super) fn bundles(singles: &[Candidate]) -> Vec<Candidate> {
    let mut kinds = SortedMap::<_, Vec<_>>::new();
    for single in singles {
        let lever = &single.levers[0];
        let word = matches!(lever.id, Id::Set(_)).then(|| &lever.rungs[0].words);
        kinds
            .entry((&lever.id, word, lever.effort))
            .or_default()
            .push(single);
    }
    let bundles = kinds
        .into_iter()
        .filter_map(|((id, _, effort), mut alike)| {
            let Candidate {
                is_near,
                relevance: most,
                ..
            } = *alike[0];
            let is_for_every_hop = match id {
                Id::Lower(key) => is_within(key, "discovery"),
                id => matches!(id, Id::Apply(Recipe::HealthCheck | Recipe::Drain)),
            };
            alike.retain(|single| {
                is_for_every_hop || single.is_near && single.relevance >= BUNDLED * most
            });
            // The last step of a change is the last to be dropped, so the most relevant one comes last.
            let levers = Vec::from_iter(
                alike
                    .iter()
                    .rev()
                    .map(|single| Arc::clone(&single.levers[0])),
            );
            let is_bundle =
                levers.len() > 1 && levers.iter().flat_map(|lever| lever.paths()).all_unique();
            (is_bundle && is_near && effort == Effort::Setting).then(|| Candidate {
                levers,
                is_near,
                relevance: f64::midpoint(most, alike[1].relevance),
            })
        });
    bundles.collect()
}

/// One value that a part of the model states in several blocks, as the timeout of both its probes. Each may do nothing alone.
pub(super) fn twins(singles: &[Candidate]) -> Vec<Candidate> {
    let mut groups = Vec::<Vec<&Candidate>>::new();
    for single in singles.iter().filter(|it| it.is_near) {
        let own = &single.levers[0];
        let is_twin = |other: &Lever| {
            other.owner == own.owner
                && other.id.block() != own.id.block()
                && other.kind_of_move() == own.kind_of_move()
        };
        match groups.iter_mut().find(|it| is_twin(&it[0].levers[0])) {
            _ if own.prior > Prior::Stated || own.moves.is_none() => {}
            Some(group) => group.push(single),
            None => groups.push(vec![single]),
        }
    }
    let several = groups.into_iter().filter(|group| group.len() > 1);
    Vec::from_iter(several.map(|group| Candidate {
        levers: Vec::from_iter(group.iter().rev().map(|it| Arc::clone(&it.levers[0]))),
        ..*group[0]
    }))
}

/// A short queue and a retry budget may each do nothing alone: what the one refuses is retried, and what the other lets through
/// waits too long.
pub(super) fn against_a_storm(all: &[Candidate]) -> Option<Candidate> {
    let named = |id: Id| {
        all.iter()
            .find(|one| one.is_near && one.levers.len() == 1 && one.levers[0].id == id)
    };
    let (queue, budget) =
        named(Id::Lower("queue.capacity".to_owned())).zip(named(Id::Apply(Recipe::RetryBudget)))?;
    Some(Candidate {
        levers: [&queue.levers[..], &budget.levers].concat(),
        ..*queue
    })
}
