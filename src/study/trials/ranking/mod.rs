//! The one ranking of settings, for `compare`, `sweep`, `tune` and fixes.
//!
//! The order follows from the means alone, so that noise gains a setting nothing: those that keep up with the best in one
//! [`Criterion`] go on to the next. The replications only decide where a new rank begins.

mod contender;
mod cost;
mod criterion;
mod score;
mod terms;

pub use contender::{Contender, contenders};
pub use cost::RESOURCES;
pub use criterion::{UNNOTICED, goal_of};
pub use record::ranking::{
    Criterion, Evidence, Goal, Lead, Placing, RankInput, Rationale, TradeOff,
};
pub use score::Score;

use cost::Cost;
use sorted::Order;

/// The significance level of the test of one criterion. With one goal, nine criteria are tested, so Bonferroni's correction divides 5 % by 9.
/// It does not depend on the number of settings, so that the same two get the same test among any others.
const CRITERION_SIGNIFICANCE: f64 = 0.05 / 9.0;
/// The significance level for a trade-off. It is not corrected, because a false finding only withholds advice.
const TRADE_OFF_SIGNIFICANCE: f64 = 0.05;
/// Among tied settings, a search prefers the smallest change whose shortfall is at most this multiple of the best one.
const SIMILAR_SHORTFALL_FACTOR: f64 = 1.2;
/// A setting is tested against so many of the rank before it, and so many trade-offs are kept. A sweep may have thousands.
pub const MAX_RIVALS: usize = 32;

/// Settings by their positions among the contenders.
pub struct Ranks {
    /// The settings of each rank, the best first.
    pub groups: Vec<Vec<usize>>,
    pub decision: Rationale<usize>,
}

impl Ranks {
    /// Ranks one setting or more, which have the same goals and conditions.
    pub fn of(all: &[Contender]) -> Self {
        Self::explained(all, groups(all))
    }

    /// The same ranks for a search. Within one, it prefers the smallest change among those that are about as close to the SLOs.
    pub fn nearest_first(all: &[Contender]) -> Self {
        let mut groups = groups(all);
        for group in &mut groups {
            let first = &all[group[0]];
            let limit = SIMILAR_SHORTFALL_FACTOR * first.score(&Criterion::Shortfall).total();
            let distance = |own: &Contender| {
                let is_as_close = own.is_always_met == first.is_always_met
                    && own.score(&Criterion::Shortfall).total() <= limit;
                if is_as_close {
                    own.distance
                } else {
                    f64::INFINITY
                }
            };
            group.order_by(|a, b| distance(&all[*a]).total_cmp(&distance(&all[*b])));
        }
        Self::explained(all, groups)
    }

    fn explained(all: &[Contender], groups: Vec<Vec<usize>>) -> Self {
        let best = &all[groups[0][0]];
        let (equal, undecided) = groups[0][1..]
            .iter()
            .partition(|tie| best.equals(&all[**tie]));
        let mut behind = groups[1..].iter().flatten();
        let lead = behind.find_map(|&over| Some(best.lead_over(&all[over])?.named(over)));
        let rivals = groups.iter().flatten().filter(|_| !best.meets_slos());
        let trade_offs = rivals.filter_map(|&rival| trade_off(best, all, rival));
        let resources = Cost::differing(&Vec::from_iter(all.iter().map(|own| &own.cost)));
        let mut standings = Vec::new();
        for group in &groups {
            let rank = standings.len() as u32 + 1;
            standings.extend(group.iter().map(|&setting| Placing {
                setting,
                rank,
                inputs: all[setting].inputs(&resources),
            }));
        }
        let decision = Rationale {
            lead,
            equal,
            undecided,
            trade_offs: trade_offs.take(MAX_RIVALS).collect(),
            standings,
        };
        Self { groups, decision }
    }

    /// Each setting after its rank.
    pub fn numbered(&self) -> impl Iterator<Item = (u32, usize)> {
        let all = self.decision.standings.iter();
        all.map(|own| (own.rank, own.setting))
    }
}

/// A new rank begins at each setting that one of the rank before it beats by more than noise.
fn groups(all: &[Contender]) -> Vec<Vec<usize>> {
    let mut groups = Vec::<Vec<usize>>::new();
    for own in order(all) {
        let is_beaten = |rank: &[usize]| {
            let mut rivals = rank.iter().take(MAX_RIVALS);
            rivals.any(|rival| all[*rival].lead_over(&all[own]).is_some())
        };
        match groups.last_mut() {
            Some(rank) if !is_beaten(rank) => rank.push(own),
            _ => groups.push(vec![own]),
        }
    }
    groups
}

/// The settings by their means, the best first.
fn order(all: &[Contender]) -> Vec<usize> {
    let mut order = Vec::new();
    let mut open = vec![(Vec::from_iter(0..all.len()), 0)];
    while let Some((mut group, at)) = open.pop() {
        if group.len() < 2 || at == all[0].scores.len() {
            group.order_by(|a, b| all[*a].distance.total_cmp(&all[*b].distance));
            order.extend(group);
            continue;
        }
        let leaders = leaders(all, &group, at);
        let (behind, ahead) = group.iter().partition(|own| {
            leaders
                .iter()
                .any(|leader| leader.is_ahead(&all[**own], at))
        });
        open.extend([(behind, at), (ahead, at + 1)]);
    }
    order
}

/// The best of a group in the criterion at this position. Costs have no total order, so several mixes of resources may lead.
fn leaders<'a>(all: &'a [Contender], group: &[usize], at: usize) -> Vec<&'a Contender> {
    let group = group.iter().map(|own| &all[*own]);
    let loss = |own: &Contender| own.scores[at].total();
    match all[0].scores[at].criterion {
        Criterion::Slos => Vec::from_iter(group.filter(|own| own.is_always_met).take(1)),
        Criterion::Cost => {
            let mut leaders = Vec::<&Contender>::new();
            for own in group.filter(|own| own.meets_slos()) {
                let is_new =
                    |it: &&Contender| !it.is_ahead(own, at) && it.cost.differs_from(&own.cost);
                if leaders.iter().all(is_new) {
                    leaders.retain(|leader| !own.is_ahead(leader, at));
                    leaders.push(own);
                }
            }
            leaders
        }
        _ => Vec::from_iter(group.min_by(|a, b| loss(a).total_cmp(&loss(b)))),
    }
}

/// `None` if the setting at this position is nowhere clearly better than the `best`.
fn trade_off(best: &Contender, all: &[Contender], position: usize) -> Option<TradeOff<usize>> {
    let rival = &all[position];
    let gains = Some(advantages(rival, best)).filter(|gains| !gains.is_empty())?;
    let (mut saved, mut added) = (0.0, 0.0);
    for condition in 0..best.verdicts.len() {
        let [own, theirs] = [best, rival].map(|it| it.yardstick().under(condition).total());
        if gains.iter().any(|(gained, _)| *gained == condition) {
            saved += own - theirs;
        } else {
            added += theirs - own;
        }
    }
    Some(TradeOff {
        rival: position,
        gains,
        losses: advantages(best, rival),
        break_even: (saved > 0.0).then(|| added.max(0.0) / saved),
    })
}

/// Each condition under which a setting clearly recovers more often than another, does less harm, or falls less short.
fn advantages(own: &Contender, other: &Contender) -> Vec<(usize, Criterion)> {
    let yardstick = own.yardstick().criterion.clone();
    let criteria = [Criterion::Recovery, Criterion::Harm, yardstick];
    Vec::from_iter((0..own.verdicts.len()).filter_map(|condition| {
        let first = criteria.iter().find(|criterion| {
            let [own, other] = [own, other].map(|it| it.score(criterion).under(condition));
            own.beats(&other, TRADE_OFF_SIGNIFICANCE)
        });
        Some((condition, first?.clone()))
    }))
}
