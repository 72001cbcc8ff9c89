//! The one ranking of settings, for `compare`, `sweep`, `tune` and fixes.
//!
//! Between two settings, the first [`Criterion`] decides in which they differ, by more than noise and by enough to matter.
//! The settings that no other beats share the first rank, and the rest is ranked in the same way. Where there are too many
//! pairs, or their wins go round in a circle, each setting is only tested against the leader of a criterion.

mod contender;
mod cost;
mod criterion;
mod score;
#[cfg(test)]
mod tests;

pub(crate) use contender::{Contender, contenders};
pub(crate) use cost::RESOURCES;
pub(crate) use criterion::UNNOTICED;
pub use criterion::{Criterion, Goal};
pub(crate) use score::Score;

use crate::measure::objectives::Verdict;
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
/// All pairs are tested among up to so many settings. A sweep may have thousands.
const MAX_FOR_ALL_PAIRS: usize = 32;

/// Settings by their positions among the contenders.
pub(crate) struct Ranks {
    /// The settings of each rank, the best first.
    pub(crate) groups: Vec<Vec<usize>>,
    pub(crate) decision: Rationale<usize>,
}

/// Why the first setting of a ranking is first.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Rationale<Setting> {
    /// What puts it ahead; null if it beats no other.
    pub lead: Option<Lead<Setting>>,
    /// The settings of its rank that were shown to be as good.
    pub equal: Vec<Setting>,
    /// The other settings of its rank, which these runs cannot tell from it.
    pub undecided: Vec<Setting>,
}

/// What puts the first setting ahead of another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Lead<Setting> {
    /// The next setting that it beats.
    pub over: Setting,
    /// What decided.
    pub criterion: Criterion,
    /// By how much it is better, with the 95 % interval of the pairs. The values are null unless a single metric has decided.
    pub difference: Estimate,
    /// The metric that counts most for it; null if no metric has decided.
    #[serde(default)]
    pub evidence: Option<Evidence>,
}

/// One metric under one condition, in which the first setting is better than another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Evidence {
    /// Its name.
    pub metric: String,
    /// The position of the scenario, or of the combination of conditions.
    pub condition: usize,
    /// If the SLOs have decided: the verdict on this metric's SLO in the other setting.
    pub verdict: Option<Verdict>,
}

impl Ranks {
    /// Each setting after its rank, which is 1 and the number of settings that are better.
    pub(crate) fn numbered(&self) -> impl Iterator<Item = (u32, usize)> {
        let mut next = 1;
        self.groups.iter().flat_map(move |group| {
            let rank = next;
            next += group.len() as u32;
            group.iter().map(move |setting| (rank, *setting))
        })
    }

    /// Ranks one setting or more, which have the same goals and conditions.
    pub(crate) fn of(all: &[Contender]) -> Self {
        let means = Vec::from_iter(all.iter().map(Contender::means));
        let order = |a: usize, b: usize, from: usize| {
            means[a][from..]
                .partial_cmp(&means[b][from..])
                .unwrap_or(Ordering::Equal)
        };
        let mut groups = Vec::new();
        let mut open = vec![Vec::from_iter(0..all.len())];
        while let Some(mut group) = open.pop() {
            let division = unbeaten(all, &group).or_else(|| {
                (0..all[0].scores.len()).find_map(|at| {
                    group.sort_by(|a, b| order(*a, *b, at).then(a.cmp(b)));
                    divide(all, &group, at)
                })
            });
            if let Some((ahead, behind)) = division.filter(|(_, behind)| !behind.is_empty()) {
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
        let lead = groups[1..].iter().flatten().find_map(|&over| {
            let at = deciding(best, &all[over])?;
            Some(Lead {
                over,
                criterion: best.scores[at].criterion.clone(),
                difference: best.scores[at].lead_over(&all[over].scores[at]),
                evidence: best.evidence(&all[over], at),
            })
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

/// Whether a setting wins against another by the criterion at this position.
fn wins(own: &Contender, other: &Contender, at: usize) -> bool {
    own.beats(other, at, ERROR) && !(0..at).any(|earlier| other.beats(own, earlier, SUSPICION))
}

/// The position of the first criterion by which it wins.
fn deciding(own: &Contender, other: &Contender) -> Option<usize> {
    (0..own.scores.len()).find(|at| wins(own, other, *at))
}

/// That criterion.
pub(crate) fn deciding_criterion<'a>(
    own: &'a Contender,
    other: &Contender,
) -> Option<&'a Criterion> {
    Some(&own.scores[deciding(own, other)?].criterion)
}

/// The settings that no other beats, and the rest; `None` if there are none, or too many to test.
fn unbeaten(all: &[Contender], group: &[usize]) -> Option<(Vec<usize>, Vec<usize>)> {
    if group.len() > MAX_FOR_ALL_PAIRS {
        return None;
    }
    let is_unbeaten = |own: &&usize| {
        group
            .iter()
            .all(|other| other == *own || deciding(&all[*other], &all[**own]).is_none())
    };
    let (ahead, behind): (Vec<usize>, _) = group.iter().partition(is_unbeaten);
    (!ahead.is_empty()).then_some((ahead, behind))
}

/// The settings that keep up with the first in the criterion at this position, and the others; `None` if all do.
fn divide(all: &[Contender], sorted: &[usize], at: usize) -> Option<(Vec<usize>, Vec<usize>)> {
    let mut leaders = vec![&all[sorted[0]]];
    let (mut ahead, mut behind) = (vec![sorted[0]], Vec::new());
    for &position in &sorted[1..] {
        let own = &all[position];
        if leaders.iter().any(|leader| wins(leader, own, at)) {
            behind.push(position);
            continue;
        }
        ahead.push(position);
        // Costs have no total order, so each mix of resources that is not beaten leads as well.
        if own.scores[at].criterion == Criterion::Cost
            && own.is_always_met()
            && leaders
                .iter()
                .all(|leader| leader.cost.differs_from(&own.cost))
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
                evidence: lead.evidence.clone(),
            }),
            equal: self.equal.iter().map(&name).collect(),
            undecided: self.undecided.iter().map(&name).collect(),
        }
    }
}
