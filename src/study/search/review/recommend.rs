//! The recommendations: which changes are tried against which concern, and what all confirmed ones do together.

use super::changes::{Change, Changes, short};
use super::choice::{Choice, Chosen};
use super::episode::{Episode, episode};
use super::gauges::{OfCapacity, OfEpisode, OfOutages};
use super::overload::Surge;
use super::patch::{advice, merged};
use super::risks::Classes;
use super::setup::{Part, Setup};
use super::{Case, Concern, Headroom, Recommendation, Review, Together, loads};
use crate::StudyError;
use crate::search::capacity::Bottleneck;
use crate::search::catalogue::Kind;
use crate::search::price;
use crate::search::size::Trial;
use crate::trials::quantity::significant;
use clock::Instant;
use itertools::chain;
use model::{Assumption, Loaded, Model, Set};
use std::ops::Range;

/// A change aims at a capacity of this many times the load of the last row.
const RESERVE: f64 = 1.2;
/// If no more is needed: what fills within this factor of the bottleneck is enlarged with it.
const CLOSE: f64 = 1.5;
/// A resource is short from this share on. If no load meets the objectives, it is multiplied by the second number.
const BUSY: f64 = 0.7;
const MUCH_MORE: f64 = 4.0;
/// An overload that loses fewer requests needs no change.
const MIN_LOST: f64 = 0.02;
/// A timeout is this many times the slowest p99 of a workload, and requests may wait for the second factor of it.
const TIMEOUT: f64 = 3.0;
const WAIT: f64 = 0.5;
/// The most dependencies for which a fallback is tried.
const MAX_FALLBACKS: usize = 2;
/// The most assumptions at whose ends a gain is checked.
const MAX_DOUBTS: usize = 2;

/// Finds the recommendations for what a review has found.
pub(super) struct Adviser<'a> {
    pub(super) setup: &'a Setup<'a>,
    pub(super) own: &'a Loaded,
    /// The hardest one.
    pub(super) surge: Option<Surge>,
    /// Whether the model as it is written is short enough to be run often.
    pub(super) repeats_own: bool,
    pub(super) as_assumed: bool,
}

impl<'a> Adviser<'a> {
    /// After an error, the record has what was confirmed until then.
    pub(super) fn fill(&self, record: &mut Review) -> Result<(), StudyError> {
        let mut choice = Choice::new(self.setup, self.doubts(record))?;
        // Outages are measured at the peak, so the objectives must hold there.
        let holds = record.peak().is_some_and(|row| row.cells[0].trial.holds);
        let risks = record.risks.as_ref().filter(|_| holds);
        let outages = risks.map(|it| OfOutages::new(self.setup, Classes::of(self.own, it), it));
        let limited = record.headroom.as_ref().filter(|it| !it.is_open());
        let capacity =
            limited.map(|it| OfCapacity::new(self.setup, &it.capacity, 1.5 * it.factor()));
        let searched = self.search(record, &mut choice, capacity.as_ref(), outages.as_ref());
        let mut chosen = choice.chosen;
        in_turns(&mut chosen, &record.concerns);
        record.not_recommended = choice.rejected;
        record.recommendations = chosen.iter().map(|it| self.recommendation(it)).collect();
        let all = merged(&chosen);
        record.advice = advice(self.setup.file, &all);
        searched?;
        self.setup.begin(Part::Together);
        for (recommended, chosen) in record.recommendations.iter_mut().zip(&chosen) {
            if let Some(surge) = self.surge.filter(|_| chosen.against == Concern::Overload) {
                recommended.overload = surge.overload(self.setup, &chosen.change.sets)?;
            }
        }
        let is_valid = !all.is_empty() && self.setup.model(&all).is_some();
        if let Some(peak) = record.peak().filter(|_| is_valid) {
            let (instances, nodes, cost) = self.price(&all);
            // A fallback would pass off a starved service as more capacity.
            chosen.retain(|it| !it.change.is_fallback());
            let whole = merged(&chosen);
            let capacity = capacity.map_or(Ok(None), |it| it.with(&whole))?;
            record.together = Some(Together {
                peak: loads::row(self.setup, self.own, (peak.level, 1.0), &all)?,
                capacity: capacity.map(|[_, estimate, _]| estimate),
                bad_minutes_per_year: outages.map_or(Ok(None), |it| it.total(&all))?,
                overload: self
                    .surge
                    .map_or(Ok(None), |it| it.overload(self.setup, &all))?,
                instances,
                nodes,
                cost,
            });
        }
        Ok(())
    }

    fn search(
        &self,
        record: &Review,
        choice: &mut Choice<'_>,
        capacity: Option<&OfCapacity<'_>>,
        outages: Option<&OfOutages<'_>>,
    ) -> Result<(), StudyError> {
        let (setup, changes) = (self.setup, Changes::of(self.own));
        if let Some((headroom, gauge)) = record.headroom.as_ref().zip(capacity) {
            let proposed = self.for_capacity(record, headroom);
            choice.among(Concern::Capacity, proposed, gauge)?;
        }
        setup.begin(Part::AgainstOverload);
        let lost = record.overloads.last().map_or(0.0, |it| it.lost);
        if let Some(surge) = self.surge.filter(|_| lost >= MIN_LOST) {
            let run = |sets: &[Set], numbers: Range<u32>| surge.run(setup, sets, numbers);
            let proposed = run(&[], 0..1)?.map_or(Vec::new(), |it| self.for_overload(record, &it));
            choice.among(Concern::Overload, proposed, &OfEpisode::new(&run))?;
        }
        setup.begin(Part::AgainstOutages);
        if let Some(gauge) = outages {
            let proposed = self.for_outages(record, &gauge.classes);
            choice.among(Concern::Outages, proposed, gauge)?;
        }
        setup.begin(Part::AgainstOthers);
        let run = |model: Option<Model>, numbers| {
            model
                .map(|it| episode(setup, it, Instant::ZERO, numbers))
                .transpose()
        };
        let all = Vec::from_iter(self.own.model.services.iter().map(|it| &*it.name));
        if record.concerns.contains(&Concern::OwnFaults) && self.repeats_own {
            let run = |sets: &[Set], numbers: Range<u32>| run(setup.bench.model(sets), numbers);
            let mut proposed = Vec::new();
            if let Some(seen) = run(&[], 0..1)? {
                proposed = self.for_overload(record, &seen);
                let short = Vec::from_iter(seen.bottleneck.iter().map(|it| (it, 2.0)));
                let others = [
                    changes.larger(&short),
                    changes.more(&short),
                    changes.health_checks(),
                    changes.second_instances(&all),
                    changes.pre_stop(),
                ];
                proposed.extend(others.into_iter().flatten());
            }
            choice.among(Concern::OwnFaults, proposed, &OfEpisode::new(&run))?;
        }
        if record.concerns.contains(&Concern::Deployments) {
            let deploying = |sets: &[Set]| loads::deploying(setup, self.own, 1.0, sets);
            let run = |sets: &[Set], numbers| run(setup.model(&deploying(sets)), numbers);
            let proposed = [
                changes.pre_stop(),
                changes.health_checks(),
                changes.second_instances(&all),
            ];
            let proposed = proposed.into_iter().flatten().collect();
            choice.among(Concern::Deployments, proposed, &OfEpisode::new(&run))?;
        }
        Ok(())
    }

    /// Twice the bottleneck, or as much as the last row needs: in larger instances, or in more.
    fn for_capacity(&self, record: &Review, headroom: &Headroom) -> Vec<Change> {
        let needed = RESERVE * record.highest_load();
        let short = match (&headroom.capacity.cases[0].bottleneck, headroom.limit()) {
            _ if headroom.is_open() => Vec::new(),
            (Some(first), Some(limit)) => {
                short(first, &headroom.fills, (needed / limit).max(CLOSE))
            }
            (_, None) => {
                let full = record.peak().and_then(|row| full(&row.cells[0].trial));
                Vec::from_iter(full.map(|it| (it, MUCH_MORE)))
            }
            _ => Vec::new(),
        };
        let changes = Changes::of(self.own);
        chain(changes.larger(&short), changes.more(&short)).collect()
    }

    fn for_overload(&self, record: &Review, seen: &Episode) -> Vec<Change> {
        let changes = Changes::of(self.own);
        let most = seen.retries.first().map_or(1.0, |it| it.attempts);
        let often = seen
            .retries
            .partition_point(|it| it.attempts - 1.0 >= (most - 1.0) / 2.0);
        let mut proposed = changes.fewer_retries(&seen.retries[..often]);
        if let Some(full) = &seen.bottleneck {
            proposed.extend(changes.shedding(&full.service, seen.served, WAIT * slowest_s(record)));
        }
        proposed
    }

    fn for_outages(&self, record: &Review, classes: &Classes) -> Vec<Change> {
        let changes = Changes::of(self.own);
        let hurt = classes.services(self.own, |kind| kind != Kind::BadPush);
        let pushed = classes.services(self.own, |kind| kind == Kind::BadPush);
        // What is left after a loss may be too little.
        let cells = record.peak().into_iter().flat_map(|row| &row.cells);
        let losses = cells.filter(|it| matches!(it.case, Case::Instance | Case::Node | Case::Zone));
        let missed = losses.filter(|it| !it.trial.holds && it.trial.lost.is_empty());
        let short = Vec::from_iter(missed.filter_map(|it| Some((full(&it.trial)?, 1.5))));
        let proposed = [
            changes.health_checks(),
            changes.second_instances(&hurt),
            changes.more(&short),
            changes.rollback(&pushed),
            changes.timeouts(&hurt, significant(TIMEOUT * slowest_s(record), 1)),
        ];
        // What fills first does the main work.
        let first = record.headroom.as_ref().and_then(|it| it.fills.first());
        let is_minor = |name: &&&str| first.is_none_or(|it| it.used.service != **name);
        let fallbacks = hurt
            .iter()
            .filter(is_minor)
            .filter_map(|it| changes.fallback(it));
        let proposed = chain(proposed.into_iter().flatten(), changes.avoidance(&hurt));
        proposed.chain(fallbacks.take(MAX_FALLBACKS)).collect()
    }

    /// The assumed values that change the capacity most, and then the alternatives.
    fn doubts(&self, record: &Review) -> Vec<&'a Assumption> {
        let ranges = record.assumptions.iter().filter(|_| !self.as_assumed);
        let values = ranges.flat_map(|it| &it.values);
        let values = values.filter(|it| it.effect.is_some() || !it.or.is_empty());
        let all = self.own.sources.assumptions();
        let found = values.filter_map(|value| all.iter().find(|it| it.path() == value.path));
        found.take(MAX_DOUBTS).collect()
    }

    fn recommendation(&self, chosen: &Chosen) -> Recommendation {
        let (change, gain) = (&chosen.change, &chosen.gain);
        let (instances, nodes, cost) = self.price(&change.sets);
        Recommendation {
            against: chosen.against,
            change: change.words.clone(),
            advice: advice(self.setup.file, &change.sets),
            before: gain.before,
            after: gain.after,
            gain: gain.estimate(),
            instances,
            nodes,
            cost,
            drawback: change.drawback.clone(),
            overload: None,
            not_if: chosen.not_if.clone(),
        }
    }

    /// The instances and the nodes that changes add, and what they cost. The price of a larger node is not known.
    fn price(&self, changes: &[Set]) -> (u32, u32, Option<f64>) {
        let own = &self.own.model;
        let changed = self.setup.model(changes).unwrap_or_else(|| own.clone());
        let (mut instances, mut nodes, mut cost) = (0, 0, Some(0.0));
        for (at, (before, after)) in own.services.iter().zip(&changed.services).enumerate() {
            let added = after.max_instances().saturating_sub(before.max_instances());
            let added = added.max(after.instances.saturating_sub(before.instances));
            let each = price(self.own, before).or(own.needs_room(at).then_some(0.0));
            if added > 0 {
                instances += added;
                cost = cost.and_then(|sum| Some(sum + each? * f64::from(added)));
            }
        }
        for (at, (before, after)) in own.zones.iter().zip(&changed.zones).enumerate() {
            let added = after
                .nodes
                .unwrap_or(0)
                .saturating_sub(before.nodes.unwrap_or(0));
            nodes += added;
            let size = Some(own.node_size(at)).filter(|size| *size == changed.node_size(at));
            let each = size.and_then(|it| it.price.or((added == 0).then_some(0.0)));
            cost = cost.and_then(|sum| Some(sum + each? * f64::from(added)));
        }
        (instances, nodes, cost)
    }
}

/// The bottleneck of a trial, if it is short.
fn full(trial: &Trial) -> Option<&Bottleneck> {
    trial.bottleneck.as_ref().filter(|it| it.busy >= BUSY)
}

/// The highest p99 of a workload at the peak.
fn slowest_s(record: &Review) -> f64 {
    let times = record.workloads.iter().filter_map(|it| it.p99);
    times.fold(1.0, f64::max) / 1e3
}

/// The best change against each concern comes before the second best of any; `concerns` come before what is fine.
fn in_turns(chosen: &mut Vec<Chosen>, concerns: &[Concern]) {
    let turn = |at: usize| {
        let before = chosen[..at].iter();
        before.filter(|it| it.against == chosen[at].against).count()
    };
    let turns = Vec::from_iter((0..chosen.len()).map(turn));
    let mut all = Vec::from_iter(turns.into_iter().zip(chosen.drain(..)));
    all.sort_by_key(|(turn, it)| (*turn, !concerns.contains(&it.against), it.against));
    chosen.extend(all.into_iter().map(|(_, it)| it));
}
