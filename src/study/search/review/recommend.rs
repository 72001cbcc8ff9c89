//! The recommendations: which changes are tried against which concern, and what all confirmed ones do together.

use super::chooser::{Chooser, Chosen, Doubt};
use super::episode::episode;
use super::gauges::{OfCapacity, OfEpisode, OfOutages};
use super::overload::Surge;
use super::plan::Planner;
use super::proposal::{Kind as Does, Proposal, Troubled, advice, merged, proposals};
use super::risks::Classes;
use super::setup::{Part, Setup};
use super::{
    Case, Concern, Headroom, Overload, Recommendation, Review, Together, WithinBudget, loads,
    needs, safeguards,
};
use crate::StudyError;
use crate::measure::exhausted::QUEUEING;
use crate::measure::explain::Price;
use crate::search::catalogue::Kind;
use crate::search::cure::Hardware;
use crate::trials::bench::Bench;
use crate::trials::effort::{Effort, SEARCHING};
use crate::trials::regression::{Rules, Worse, regressions};
use crate::trials::variant::Variant;
use clock::Instant;
use itertools::Itertools;
use model::Set;
use std::ops::Range;

/// A run that loses a smaller share of its requests needs no change.
const MIN_LOST_IN_OVERLOAD: f64 = 0.02;
const MIN_LOST_OTHERWISE: f64 = 0.001;
/// A change costs capacity if the SLOs are missed with it at this share of today's capacity.
const KEPT_CAPACITY: f64 = 0.9;
/// The most dependencies for which a fallback is tried.
const MAX_FALLBACKS: usize = 2;
/// The most assumptions at whose ends a gain is checked.
const MAX_DOUBTS: usize = 2;

/// Finds the recommendations for what a review has found.
pub(super) struct Adviser<'a> {
    pub(super) setup: &'a Setup<'a>,
    /// The hardest surge.
    pub(super) surge: Option<Surge>,
    /// Whether the model as it is written is short enough to be run often.
    pub(super) repeats_own: bool,
    pub(super) as_assumed: bool,
    /// The runs at the peak, with everything up.
    pub(super) calm: &'a Variant<'a>,
}

impl<'a> Adviser<'a> {
    /// After an error, the record has what was confirmed until then.
    pub(super) fn fill(&self, record: &mut Review) -> Result<(), StudyError> {
        let planner = Planner::new(self.setup, record)?;
        if let Some((day, planner)) = record.day.as_mut().zip(planner.as_ref()) {
            day.ramp_with_plan.clone_from(&planner.ramp);
        }
        let mut chooser =
            Chooser::new(self.setup, self.calm, self.doubts(record), planner.as_ref());
        // Outages are measured at the peak, so the objectives must hold there.
        let holds = record.peak().is_some_and(|row| row.cells[0].trial.holds);
        let risks = record.risks.as_ref().filter(|_| holds);
        let outages = risks.map(|it| OfOutages::new(self.setup, it));
        let limited = record.headroom.as_ref().filter(|it| !it.is_open());
        let capacity = record
            .headroom
            .as_ref()
            .map(|today| OfCapacity::new(self.setup, today));
        let planned = planner.as_ref().zip(capacity.as_ref());
        if let Some((planner, gauge)) = planned
            && let Some(size) = planner.proposal()
        {
            planner.capacity(gauge, &size.sets)?;
            chooser.accept_size(size, gauge)?;
        }
        let searched = self.search(record, &mut chooser, outages.as_ref());
        let mut chosen = in_order(chooser.chosen, record);
        record.not_recommended = chooser.rejected;
        record.recommendations = self.recommendations(&chosen);
        // Where two changes disagree, the size counts.
        let size_first = chosen
            .iter()
            .sorted_by_key(|one| one.against != Concern::Capacity);
        let all = merged(self.setup, size_first.map(|one| &one.change));
        record.advice = advice(self.setup.file, &self.priced(&all, &chosen));
        searched?;
        let others = chosen.iter().filter(|one| one.against != Concern::Capacity);
        let for_peak = planner
            .as_ref()
            .map(|planner| planner.now.proposal(self.setup));
        let now = merged(
            self.setup,
            for_peak.iter().chain(others.map(|one| &one.change)),
        );
        let factor = planner.as_ref().map_or(1.0, |planner| planner.factor);
        record.needs = needs::needs(self.setup, [&now, &all], factor, &|sets| {
            self.price(sets, &chosen)
        });
        self.setup.begin(Part::Together);
        if let Some((planner, gauge)) = planned {
            record.plan =
                Some(planner.plan(record, &all, gauge, &|sets| self.priced(sets, &chosen))?);
        }
        for (recommended, chosen) in record.recommendations.iter_mut().zip(&chosen) {
            if let Some(surge) = self.surge.filter(|_| chosen.against == Concern::Overload) {
                recommended.overload = surge.overload(self.setup, &chosen.change.sets)?;
            }
            if let Some((headroom, gauge)) = limited.zip(capacity.as_ref()) {
                recommended.lowers_capacity_to = self.lower_capacity(chosen, headroom, gauge)?;
            }
        }
        let is_valid = !all.is_empty() && self.setup.model(&all).is_some();
        if let Some(peak) = record.peak().filter(|_| is_valid) {
            let price = self.price(&all, &chosen);
            let minutes = outages.as_ref().map_or(Ok(None), |it| it.total(&all))?;
            let within_budget = risks.zip(minutes).and_then(|(today, left)| {
                let range = left..today.bad_minutes_per_year;
                range
                    .contains(&today.budget_minutes_per_year?)
                    .then_some(WithinBudget {
                        changes: chosen.len(),
                        bad_minutes_per_year: left,
                    })
            });
            // A fallback would pass off a starved service as more capacity.
            chosen.retain(|one| !one.change.is_fallback() && one.change.kind != Does::Rollback);
            let whole = merged(self.setup, chosen.iter().map(|it| &it.change));
            let capacity = limited
                .and(planned)
                .map_or(Ok(None), |(planner, gauge)| planner.capacity(gauge, &whole))?;
            record.together = Some(Together {
                peak: loads::row(self.setup, (peak.level, 1.0), &all)?,
                capacity,
                bad_minutes_per_year: minutes,
                within_budget,
                overload: self
                    .surge
                    .map_or(Ok(None), |it| it.overload(self.setup, &all))?,
                instances: price.instances,
                nodes: price.nodes,
                cores: price.cores,
                cost: price.cost,
            });
        }
        Ok(())
    }

    /// The capacity with a change alone, if it is clearly lower than today's.
    fn lower_capacity(
        &self,
        chosen: &Chosen,
        headroom: &Headroom,
        gauge: &OfCapacity<'_>,
    ) -> Result<Option<f64>, StudyError> {
        let change = &chosen.change;
        let only_adds = matches!(
            change.kind,
            Does::Capacity | Does::Rollback | Does::Fallback(_)
        );
        let Some(today) = headroom
            .limit()
            .filter(|_| !only_adds && chosen.against != Concern::Capacity)
        else {
            return Ok(None);
        };
        if gauge.judge(KEPT_CAPACITY * today, &change.sets)?.holds() {
            return Ok(None);
        }
        let found = gauge
            .near(KEPT_CAPACITY * today, 0.0, &change.sets)?
            .map(|found| found.value);
        Ok(found.filter(|capacity| *capacity < KEPT_CAPACITY * today))
    }

    fn search(
        &self,
        record: &Review,
        chooser: &mut Chooser<'_>,
        outages: Option<&OfOutages<'_>>,
    ) -> Result<(), StudyError> {
        let setup = self.setup;
        setup.begin(Part::AgainstOverload);
        // A surge from a load that is not expected needs no fix, as long as the system recovers from it.
        let matters =
            |surge: &&Overload| surge.load <= record.highest_load() || !surge.comes_back();
        let lost = record
            .overloads
            .last()
            .filter(matters)
            .map_or(0.0, |surge| surge.lost);
        if let Some(surge) = self.surge.filter(|_| lost >= MIN_LOST_IN_OVERLOAD) {
            let run = |sets: &[Set], numbers: Range<u32>| surge.run(setup, sets, numbers);
            let (brief, share) = surge.briefly_watched();
            let model = |sets: &[Set]| setup.model(&brief.sets(setup, sets));
            let proposed =
                self.against_losses((&model, share), MIN_LOST_IN_OVERLOAD / share, false)?;
            let incident = [setup.steady.clone(), brief.sets(setup, &[])].concat();
            chooser.among(
                Concern::Overload,
                proposed,
                &OfEpisode::new(setup, incident, &run),
            )?;
        }
        setup.begin(Part::AgainstOutages);
        if let Some(gauge) = outages {
            let proposed = self.for_outages(record, &gauge.classes);
            chooser.among(Concern::Outages, proposed, gauge)?;
        }
        setup.begin(Part::AgainstOthers);
        let mut against = |concern, incident, model: &Troubled<'_>, usual: Option<Proposal>| {
            let run = |sets: &[Set], numbers| {
                let run = |model| episode(&setup.bench, model, Instant::ZERO, numbers);
                model(sets).map(run).transpose()
            };
            let mut proposed = Vec::from_iter(usual);
            proposed.extend(self.against_losses((model, 1.0), MIN_LOST_OTHERWISE, true)?);
            chooser.among(concern, proposed, &OfEpisode::new(setup, incident, &run))
        };
        let has = |concern| record.concerns.contains(&concern);
        if (has(Concern::OwnFaults) || record.calm_loss().is_some()) && self.repeats_own {
            against(
                Concern::OwnFaults,
                Vec::new(),
                &|sets| setup.bench.model(sets),
                None,
            )?;
        }
        if has(Concern::Deployments) {
            let model = |sets: &[Set]| setup.model(&loads::deploying(setup, 1.0, sets));
            let usual = safeguards::pre_stop(
                setup,
                &loads::deploying(setup, 1.0, &[]),
                &record.deployment_causes,
            );
            let incident = [setup.steady.clone(), loads::deploying(setup, 1.0, &[])].concat();
            against(Concern::Deployments, incident, &model, usual)?;
        }
        Ok(())
    }

    /// What lowers the share of requests that fail or are late, down to one that is `small`.
    fn against_losses(
        &self,
        (model, share): (&Troubled<'_>, f64),
        small: f64,
        may_grow: bool,
    ) -> Result<Vec<Proposal>, StudyError> {
        let seeds = || SEARCHING..SEARCHING + 1;
        let today = model(&[])
            .map(|model| self.setup.runs(model, Effort::SCREEN))
            .transpose()?;
        let harm = |bench: &Bench<'_>, model| {
            let found = episode(bench, model, Instant::ZERO, seeds())?;
            // More degraded responses count as lost.
            let worse = today
                .iter()
                .flat_map(|today| regressions(today, &found.variant, Rules::AS_WRITTEN));
            let degraded = worse.filter(|worse| worse.kind == Worse::DegradedResponses);
            Ok((found.lost() - small).max(0.0)
                + degraded
                    .map(|worse| worse.after - worse.before)
                    .sum::<f64>()
                + f64::from(found.harm().is_some())
                + 2.0 * f64::from(!found.variant.is_finished()))
        };
        proposals(self.setup, (model, share), &harm, may_grow)
    }

    fn for_outages(&self, record: &Review, classes: &Classes) -> Vec<Proposal> {
        let (setup, own) = (self.setup, self.setup.own);
        let hurt = classes.services(own, |kind| kind != Kind::BadPush);
        let pushed = classes.services(own, |kind| kind == Kind::BadPush);
        // What is left after a loss may be too little.
        let cells = record.peak().into_iter().flat_map(|row| &row.cells);
        let losses = cells.filter(|it| matches!(it.case, Case::Instance | Case::Node | Case::Zone));
        let missed = losses.filter(|it| !it.trial.holds && it.trial.lost.is_empty());
        let short = Vec::from_iter(
            missed
                .filter_map(|it| it.trial.bottleneck.as_ref())
                .filter(|found| found.busy >= QUEUEING),
        );
        // What fills first does the main work.
        let first = record.headroom.as_ref().and_then(|it| it.fills.first());
        let is_minor = |name: &&&str| first.is_none_or(|it| it.used.service != **name);
        let minor = hurt.iter().filter(is_minor);
        let fallbacks = minor.filter_map(|it| safeguards::fallback(own, it));
        // A fault that only degrades answers costs no bad minutes, and may still break an objective.
        let weaknesses = record.risks.iter().flat_map(|it| &it.weaknesses);
        let parts = weaknesses.flat_map(|it| &it.parts);
        let lost = parts.filter(|it| matches!(it.kind, Kind::Refusing | Kind::Silent));
        let lost = lost.filter_map(|it| it.service.as_deref());
        let weak = Vec::from_iter(hurt.iter().copied().chain(lost).unique());
        let mut all = safeguards::common(setup, &weak);
        // A loss that was asked for is a matter of the plan.
        if setup.survive.is_none() {
            all.extend(safeguards::more(setup, &short));
        }
        all.extend(safeguards::rollback(own, &pushed));
        all.extend(fallbacks.take(MAX_FALLBACKS));
        all
    }

    /// The assumed values that change the capacity most, and then the alternatives.
    fn doubts(&self, record: &Review) -> Vec<Doubt<'a>> {
        let ranges = record.assumptions.iter().filter(|_| !self.as_assumed);
        let values = ranges.flat_map(|it| &it.values);
        let values = values.filter(|it| it.effect.is_some() || !it.or.is_empty());
        let all = self.setup.own.sources.assumptions();
        let found = values.filter_map(|value| {
            Some(Doubt {
                assumption: all.iter().find(|it| it.path() == value.path)?,
                moves_capacity: value.effect.is_some(),
            })
        });
        found.take(MAX_DOUBTS).collect()
    }

    fn recommendations(&self, chosen: &[Chosen]) -> Vec<Recommendation> {
        let cost = |first: &[Chosen]| {
            self.price(
                &merged(self.setup, first.iter().map(|one| &one.change)),
                first,
            )
            .cost
        };
        let costs = Vec::from_iter((0..=chosen.len()).map(|count| cost(&chosen[..count])));
        let each = chosen.iter().zip(costs.windows(2)).map(|(one, costs)| {
            let alone = self.recommendation(one);
            let added = costs[0].zip(costs[1]).map(|(before, with)| with - before);
            Recommendation {
                added_cost: added.or(alone.cost),
                ..alone
            }
        });
        each.collect()
    }

    fn recommendation(&self, chosen: &Chosen) -> Recommendation {
        let (change, gain) = (&chosen.change, &chosen.gain);
        let price = self.price(&change.sets, std::slice::from_ref(chosen));
        Recommendation {
            against: chosen.against,
            change: change.words.clone(),
            advice: advice(
                self.setup.file,
                &self.priced(&change.sets, std::slice::from_ref(chosen)),
            ),
            before: gain.before,
            after: gain.after,
            gain: gain.estimate(),
            instances: price.instances,
            nodes: price.nodes,
            cores: price.cores,
            cost: price.cost,
            added_cost: None,
            lowers_capacity_to: None,
            drawback: change.drawback.clone(),
            overload: None,
            not_if: chosen.not_if.clone(),
            is_optional: false,
        }
    }

    fn priced(&self, changes: &[Set], chosen: &[Chosen]) -> Vec<Set> {
        needs::priced(self.setup, changes, &|sets| self.price(sets, chosen))
    }

    fn price(&self, changes: &[Set], chosen: &[Chosen]) -> Price {
        let sharing = Vec::from_iter(
            chosen
                .iter()
                .flat_map(|one| one.change.sharing_cores.clone()),
        );
        let changed = self.setup.model(changes);
        changed
            .map(|it| Hardware::between(self.setup.own, &it, &sharing).price)
            .unwrap_or_default()
    }
}

/// First what today's load needs with everything up, then the hardware for the growth and against the loss of an instance,
/// then the best change against each other concern. What only saves estimated downtime comes last.
fn in_order(chosen: Vec<Chosen>, record: &Review) -> Vec<Chosen> {
    let misses = record.peak().is_some_and(|row| !row.cells[0].trial.holds);
    let has = |concern| record.concerns.contains(&concern);
    let mut ranks = Vec::new();
    for (at, one) in chosen.iter().enumerate() {
        let earlier = chosen[..at]
            .iter()
            .filter(|other| other.against == one.against);
        let turn = earlier.count();
        let urgency = match one.against {
            Concern::Capacity if misses && turn == 0 => 0,
            Concern::OwnFaults if record.calm_loss().is_some() && turn == 0 => 0,
            Concern::Capacity if has(Concern::Capacity) && turn == 0 => 1,
            Concern::Outages if has(Concern::Outages) && one.change.kind == Does::Redundancy => 2,
            Concern::Capacity => 3,
            Concern::Outages => 6,
            concern if has(concern) => 4,
            _ => 5,
        };
        ranks.push((urgency, turn, one.against));
    }
    let ranked = ranks
        .into_iter()
        .zip(chosen)
        .sorted_by_key(|(rank, _)| *rank);
    ranked.map(|(_, one)| one).collect()
}
