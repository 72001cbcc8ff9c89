//! The recommendations: which changes are tried against which concern, and what all confirmed ones do together.

use super::chooser::{Chooser, Chosen, Doubt};
use super::gauges::{OfCapacity, OfLostWork, OfOutages};
use super::overload::Surge;
use super::planner::Planner;
use super::proposal::{Kind as Does, Proposal, Troubled, advice, merged, proposals};
use super::risks::Classes;
use super::setup::{Part, Setup};
use super::{Concern, Overload, Recommendation, Review, Together, WithinBudget, loads, safeguards};
use crate::catalogue::{DEPLOYMENTS, Kind};
use diagnosis::Price;
use record::error::StudyError;
use sorted::Ordered;
use trials::stress::lost_work;

use trials::bench::Bench;
use trials::effort::Effort;
use trials::regression::{Rules, Worse, regressions};
use trials::variant::Variant;

use itertools::Itertools;
use model::Set;

/// A run that loses a smaller share of its requests needs no change.
const MIN_LOST_IN_OVERLOAD: f64 = 0.02;
const MIN_LOST_OTHERWISE: f64 = 0.001;

/// The most dependencies for which a fallback is tried.
const MAX_FALLBACKS: usize = 2;
/// The most assumptions at whose ends a gain is checked.
const MAX_DOUBTS: usize = 2;

/// Finds the recommendations for what a review has found.
pub(super) struct Adviser<'a> {
    /// The system at its peak, and at the load at which it is studied. They differ if it is overloaded.
    pub(super) at_peak: &'a Setup<'a>,
    pub(super) setup: &'a Setup<'a>,
    /// `None` without a rate.
    pub(super) planned: Option<(&'a Planner<'a>, &'a OfCapacity<'a>)>,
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
        let planner = self.planned.map(|(planner, _)| planner);
        let mut chooser = Chooser::new(self.setup, self.calm, self.doubts(record), planner);
        // Outages are measured against a system that meets its SLOs.
        let holds = record.studied_at.is_some() || record.peak().is_some_and(|row| row.holds(None));
        let outages = record
            .risks
            .as_ref()
            .filter(|_| holds)
            .map(|risks| OfOutages::new(self.setup, risks));
        if let Some((planner, gauge)) = self.planned
            && let Some(size) = planner.proposal()?
        {
            planner.capacity(gauge, (planner.horizon(), &size.sets), None)?;
            chooser.accept_size(size, gauge)?;
        }
        let searched = self.search(record, &mut chooser, outages.as_ref());
        let chosen = in_order(chooser.chosen, record);
        record.not_recommended = chooser.rejected;
        record.recommendations = self.recommendations(&chosen);
        // Where two changes disagree, the plan counts.
        let patched = chosen
            .iter()
            .filter(|one| !self.is_optional(one))
            .ordered_by_key(|one| one.against != Concern::Capacity);
        let patched = Vec::from_iter(patched.map(|one| &one.change));
        let all = merged(self.at_peak, patched.iter().copied());
        searched?;

        self.at_peak.begin(Part::Together);
        let limit = record
            .headroom
            .as_ref()
            .filter(|today| !today.is_open())
            .and_then(|today| today.limit());
        for (
            recommended,
            Chosen {
                against, change, ..
            },
        ) in record.recommendations.iter_mut().zip(&chosen)
        {
            if let Some(surge) = self.surge.filter(|_| *against == Concern::Overload) {
                recommended.overload = surge.overload(self.setup, &change.sets)?;
            }
            let only_adds = matches!(
                change.kind,
                Does::Capacity | Does::Rollback | Does::Fallback(_)
            );
            if let Some((limit, (_, gauge))) = limit.zip(self.planned).filter(|_| !only_adds) {
                recommended.lowers_capacity_to = gauge.if_lower(limit, &change.sets)?;
            }
        }
        if !all.is_empty() {
            self.together(record, &patched, outages.as_ref())?;
        }
        Ok(())
    }

    /// Adds what the plan and the fixes that are not optional do together.
    fn together(
        &self,
        record: &mut Review,
        patched: &[&Proposal],
        outages: Option<&OfOutages<'_>>,
    ) -> Result<(), StudyError> {
        let (setup, all) = (self.at_peak, merged(self.at_peak, patched.iter().copied()));
        let Some(peak) = record.peak().map(|peak| peak.level) else {
            return Ok(());
        };
        let minutes = outages.map_or(Ok(None), |gauge| gauge.total(&all))?;
        let within_budget = record
            .risks
            .as_ref()
            .zip(minutes)
            .and_then(|(today, left)| {
                let range = left..today.bad_minutes_per_year;
                range
                    .contains(&today.budget_minutes_per_year?)
                    .then_some(WithinBudget {
                        changes: patched.len(),
                        bad_minutes_per_year: left,
                    })
            });
        // A fallback would pass off a starved service as more capacity.
        let whole = merged(
            setup,
            patched
                .iter()
                .copied()
                .filter(|change| !change.is_fallback() && change.kind != Does::Rollback),
        );
        let limited = self
            .planned
            .filter(|_| record.headroom.iter().any(|today| !today.is_open()));
        let Price {
            instances,
            nodes,
            cores,
            cost,
            ..
        } = self.price_of_plan();
        record.together = Some(Together {
            advice: Some(advice(setup.file, &setup.with_prices(&all))),
            peak: loads::row(setup, (peak, 1.0), &all)?,
            capacity: limited.map_or(Ok(None), |(planner, gauge)| {
                planner.capacity(gauge, (planner.horizon(), &whole), None)
            })?,
            bad_minutes_per_year: minutes,
            within_budget,
            overload: self
                .surge
                .map_or(Ok(None), |surge| surge.overload(self.setup, &all))?,
            instances,
            nodes,
            cores,
            cost,
        });
        Ok(())
    }

    fn search(
        &self,
        record: &Review,
        chooser: &mut Chooser<'_>,
        outages: Option<&OfOutages<'_>>,
    ) -> Result<(), StudyError> {
        let setup = self.setup;
        let against = |chooser: &mut Chooser<'_>,
                       concern,
                       incident,
                       model: &Troubled<'_>,
                       usual: Option<Proposal>| {
            let proposed = usual
                .into_iter()
                .chain(self.against_losses(model, concern)?);
            chooser.among(
                concern,
                proposed.collect(),
                &OfLostWork::new(setup, incident, model),
            )
        };
        self.at_peak.begin(Part::AgainstOverload);
        // A surge from a load that is not expected needs no fix, as long as the system recovers from it.
        let matters =
            |surge: &&Overload| surge.load <= record.highest_load() || !surge.comes_back();
        let lost = record
            .overloads
            .last()
            .filter(matters)
            .map_or(0.0, |surge| surge.lost);
        if let Some(surge) = self.surge.filter(|_| lost >= MIN_LOST_IN_OVERLOAD) {
            let incident = [setup.steady.clone(), surge.sets(setup, &[])].concat();
            against(
                chooser,
                Concern::Overload,
                incident,
                &|sets| setup.model(&surge.sets(setup, sets)),
                None,
            )?;
        }
        self.at_peak.begin(Part::AgainstOutages);
        if let Some(gauge) = outages {
            let proposed = self.for_outages(record, &gauge.classes);
            chooser.among(Concern::Outages, proposed, gauge)?;
        }
        self.at_peak.begin(Part::AgainstOthers);
        let has = |concern| record.concerns.contains(&concern);
        if (has(Concern::OwnFaults) || record.studied_at.is_none() && record.calm_loss().is_some())
            && self.repeats_own
        {
            against(
                chooser,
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
            against(chooser, Concern::Deployments, incident, &model, usual)?;
        }
        Ok(())
    }

    /// What lowers the lost work, down to a share that is small. More hardware is no fix of a surge.
    fn against_losses(
        &self,
        model: &Troubled<'_>,
        concern: Concern,
    ) -> Result<Vec<Proposal>, StudyError> {
        let may_grow = concern != Concern::Overload;
        let small = if may_grow {
            MIN_LOST_OTHERWISE
        } else {
            MIN_LOST_IN_OVERLOAD
        };
        let today = model(&[])
            .map(|model| self.setup.runs(model, Effort::SCREEN))
            .transpose()?;
        let harm = |bench: &Bench<'_>, model| {
            let found = bench.test_as_is(model, Effort::SCREEN)?;
            let does_harm = found
                .judgement
                .each
                .iter()
                .any(|judged| judged.one.objective.harm().is_some() && judged.margin < 0.0);
            // More degraded responses count as lost.
            let worse = today
                .iter()
                .flat_map(|today| regressions(today, &found.variant, Rules::AS_WRITTEN));
            let degraded = worse.filter(|worse| worse.kind == Worse::DegradedResponses);
            Ok(
                (lost_work(&found.variant)[0].unwrap_or(0.0) - small).max(0.0)
                    + degraded
                        .map(|worse| worse.after - worse.before)
                        .sum::<f64>()
                    + f64::from(does_harm)
                    + 2.0 * f64::from(!found.variant.is_finished()),
            )
        };
        proposals(self.setup, model, &harm, may_grow)
    }

    fn for_outages(&self, record: &Review, classes: &Classes) -> Vec<Proposal> {
        let (setup, own) = (self.setup, self.setup.own);
        let hurt = classes.services(own, |kind| kind != Kind::BadPush);
        let pushed = classes.services(own, |kind| kind == Kind::BadPush);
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
                assumption: all.iter().find(|it| it.first_path() == value.path)?,
                moves_capacity: value.effect.is_some(),
            })
        });
        found.take(MAX_DOUBTS).collect()
    }

    /// Whether a change is left out of those that are tried together: only the plan buys hardware, and a model has a rollback only with a deployment.
    fn is_optional(
        &self,
        Chosen {
            against, change, ..
        }: &Chosen,
    ) -> bool {
        let price = self.at_peak.added_hardware(&change.sets);
        let adds_hardware =
            price.instances + price.nodes > 0 || price.cores + price.memory_mib > 0.0;
        *against != Concern::Capacity
            && (adds_hardware || change.sets.iter().any(|set| set.path == DEPLOYMENTS))
    }

    fn price_of_plan(&self) -> Price {
        match self.planned {
            Some((planner, _)) => planner
                .setup
                .beyond_today(planner.horizon(), &planner.sets(planner.horizon())),
            None => self.at_peak.added_hardware(&[]),
        }
    }

    fn recommendations(&self, chosen: &[Chosen]) -> Vec<Recommendation> {
        let plan = chosen.iter().filter(|one| one.against == Concern::Capacity);
        let cost = |count: usize| {
            self.at_peak
                .added_hardware(&merged(
                    self.at_peak,
                    plan.clone().chain(&chosen[..count]).map(|one| &one.change),
                ))
                .cost
        };
        let each = chosen.iter().enumerate().map(|(at, one)| {
            let (change, gain, is_plan) =
                (&one.change, &one.gain, one.against == Concern::Capacity);
            let price = if is_plan {
                self.price_of_plan()
            } else {
                self.at_peak.added_hardware(&change.sets)
            };
            let added = cost(at)
                .zip(cost(at + 1))
                .map(|(before, with)| with - before);
            let fix = change.change.fix(advice(
                self.at_peak.file,
                &self.at_peak.with_prices(&change.sets),
            ));
            Recommendation {
                against: one.against,
                before: gain.before,
                after: gain.after,
                gain: gain.estimate(),
                instances: price.instances,
                nodes: price.nodes,
                cores: price.cores,
                cost: price.cost,
                added_cost: added.filter(|_| !is_plan).or(price.cost),
                lowers_capacity_to: None,
                drawback: Some(fix.drawbacks.join("; ")).filter(|words| !words.is_empty()),
                fix,
                overload: None,
                not_if: one.not_if.clone(),
                is_optional: self.is_optional(one),
            }
        });
        each.collect()
    }
}

/// First what today's load needs with everything up, then the plan, the best change against each concern that the review has,
/// and the others. What only saves estimated downtime comes last.
fn in_order(chosen: Vec<Chosen>, record: &Review) -> Vec<Chosen> {
    let places = Vec::from_iter(chosen.iter().enumerate().map(|(at, one)| {
        let turn = chosen[..at]
            .iter()
            .filter(|other| other.against == one.against)
            .count();
        let is_urgent = record.concerns.contains(&one.against) && turn == 0;
        let is_needed_today =
            one.against == Concern::OwnFaults && record.calm_loss().is_some() && turn == 0;
        (
            !is_needed_today,
            one.against != Concern::Capacity,
            !is_urgent,
            one.against == Concern::Outages,
            turn,
        )
    }));
    let placed = places
        .into_iter()
        .zip(chosen)
        .ordered_by_key(|(place, _)| *place);
    placed.map(|(_, one)| one).collect()
}
