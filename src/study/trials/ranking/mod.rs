//! The one ranking of settings, for `compare`, `sweep` and `tune`.
//!
//! The first [`Criterion`] in which settings differ, by more than noise and by enough to matter, divides them into those
//! that keep up with its leader and those that do not. Each part is then divided in the same way. Settings that no
//! criterion divides share a rank. Unlike a count of wins between all pairs, this cannot go round in a circle, and it is
//! quick for thousands of settings.

mod contender;
mod criterion;
mod score;
#[cfg(test)]
mod tests;

pub(crate) use contender::{Contender, RESOURCES};
pub use criterion::{Criterion, Goal};
pub(crate) use score::Score;

use crate::record::Estimate;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;

/// The probability that one criterion divides two equal settings. The eight that are measured, with one goal, share 5 %.
/// It does not depend on the number of settings, so that the same two get the same test among any others.
const ERROR: f64 = 0.05 / 8.0;
/// A setting cannot win by a later criterion while it seems to lose an earlier one with this p-value. With few
/// replications, a steady p99 would otherwise outweigh a large but noisy loss.
const SUSPICION: f64 = 0.1;

/// Settings by their positions among the contenders.
pub(crate) struct Ranks {
    /// The settings of each rank, the best first.
    pub(crate) groups: Vec<Vec<usize>>,
    pub(crate) decision: Rationale<usize>,
}

/// Why the first setting of a ranking is first.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Rationale<Setting> {
    /// What puts it ahead of the next rank; null if there is none.
    pub lead: Option<Lead<Setting>>,
    /// The settings of its rank that were shown to be as good.
    pub equal: Vec<Setting>,
    /// The other settings of its rank, which these runs cannot tell from it.
    pub undecided: Vec<Setting>,
}

/// What puts the first setting ahead of another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Lead<Setting> {
    /// The first setting of the next rank.
    pub over: Setting,
    /// What decided.
    pub criterion: Criterion,
    /// By how much it is better, with the 95 % interval of the pairs. The values are null unless a single metric has decided.
    pub difference: Estimate,
}

impl Ranks {
    /// Ranks one setting or more, which have the same goals and conditions.
    pub(crate) fn of(all: &[Contender]) -> Self {
        let means = Vec::from_iter(all.iter().map(Contender::means));
        let order = |a: usize, b: usize, from: usize| {
            means[a][from..]
                .partial_cmp(&means[b][from..])
                .unwrap_or(Ordering::Equal)
        };
        let (mut groups, mut deciding) = (Vec::new(), None);
        let mut open = vec![Vec::from_iter(0..all.len())];
        while let Some(mut group) = open.pop() {
            let division = (0..all[0].scores.len()).find_map(|at| {
                group.sort_by(|a, b| order(*a, *b, at).then(a.cmp(b)));
                Some((at, divide(all, &group, at)?))
            });
            if let Some((at, (ahead, behind))) = division {
                if groups.is_empty() {
                    deciding = Some(at);
                }
                open.extend([behind, ahead]);
            } else {
                group.sort_by(|a, b| {
                    all[*a]
                        .distance
                        .total_cmp(&all[*b].distance)
                        .then(order(*a, *b, 0))
                });
                groups.push(group);
            }
        }
        let best = &all[groups[0][0]];
        let (equal, undecided) = groups[0][1..]
            .iter()
            .partition(|tie| best.equals(&all[**tie]));
        let lead = deciding.map(|at| Lead {
            over: groups[1][0],
            criterion: best.scores[at].criterion.clone(),
            difference: best.scores[at].lead_over(&all[groups[1][0]].scores[at]),
        });
        Self {
            groups,
            decision: Rationale {
                lead,
                equal,
                undecided,
            },
        }
    }
}

/// The settings that keep up with the first in the criterion at this position, and the others; `None` if all do.
fn divide(all: &[Contender], sorted: &[usize], at: usize) -> Option<(Vec<usize>, Vec<usize>)> {
    let mut leaders = vec![&all[sorted[0]]];
    let (mut ahead, mut behind) = (vec![sorted[0]], Vec::new());
    for &position in &sorted[1..] {
        let own = &all[position];
        let wins = |leader: &&Contender| {
            leader.beats(own, at, ERROR)
                && !(0..at).any(|earlier| own.beats(leader, earlier, SUSPICION))
        };
        if leaders.iter().any(wins) {
            behind.push(position);
            continue;
        }
        ahead.push(position);
        // Costs have no total order, so each mix of resources that is not beaten leads as well.
        if own.scores[at].criterion == Criterion::Cost
            && own.is_always_met()
            && leaders
                .iter()
                .all(|leader| leader.resources != own.resources)
        {
            leaders.push(own);
        }
    }
    (!behind.is_empty()).then_some((ahead, behind))
}

impl<Setting> Rationale<Setting> {
    /// The same with other names for the settings.
    pub fn map<Other>(&self, name: impl Fn(&Setting) -> Other) -> Rationale<Other> {
        Rationale {
            lead: self.lead.as_ref().map(|lead| Lead {
                over: name(&lead.over),
                criterion: lead.criterion.clone(),
                difference: lead.difference,
            }),
            equal: self.equal.iter().map(&name).collect(),
            undecided: self.undecided.iter().map(&name).collect(),
        }
    }
}
