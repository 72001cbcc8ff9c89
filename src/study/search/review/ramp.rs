//! Whether the autoscalers keep up with the steepest rise of the load.

use super::autoscaling::Work;
use super::harms::When;
use super::profile::{Rates, corners, follow};
use super::setup::Setup;
use crate::bottleneck::bottleneck;
use crate::rounded;
use clock::{Duration, Instant};
use itertools::Itertools;
use measure::objectives::ObjectiveVerdict;
use model::{Model, Set};
use record::error::StudyError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::effort::Effort;
use trials::peak::scaling;
use trials::pilot::fixed_warmup;
use trials::scales::scaling as scaling_time;
use trials::times::Times;

/// A long ramp is first run in so many times the reaction time of the autoscalers. If they lag, it is run as slowly as
/// so many events allow.
const REACTIONS: f64 = 4.0;
const MAX_EVENTS: f64 = 40e6;

/// A rise of the load, and how the autoscalers follow it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Ramp {
    /// When it begins.
    pub from_s: f64,
    /// How long it takes; 0 for a step.
    pub lasts_s: f64,
    /// The requests per second before it.
    pub from_load: f64,
    /// Those after it.
    pub to_load: f64,
    /// How long it took in the simulation. A long ramp is run faster, which is harder to follow.
    pub simulated_s: f64,
    /// Whether the SLOs are met meanwhile; null if they are also missed at a steady load, or only a faster ramp was run and missed them.
    pub keeps_up: Option<bool>,
    /// If not: the service that has too few instances.
    pub lagging: Option<String>,
    /// The SLO with the smallest margin meanwhile.
    pub objective: Option<ObjectiveVerdict>,
}

/// A part of the load profile in which the load rises.
pub(super) struct Rise {
    from_s: f64,
    lasts_s: f64,
    /// Before and after it.
    rates: [Rates; 2],
    work: [Work; 2],
    /// The time that the slowest autoscaler takes.
    reaction_s: f64,
}

impl Rise {
    /// The one that adds most requests before autoscalers can react; `None` without either.
    pub(super) fn steepest(setup: &Setup<'_>) -> Result<Option<Self>, StudyError> {
        let model = &setup.own.model;
        let reaction_s = model.services.iter().map(scaling_time).fold(0.0, f64::max);
        let [start, end] =
            [fixed_warmup(model), model.run.duration].map(|time| Instant::ZERO + time);
        let points = corners(model)
            .into_iter()
            .flat_map(|time| Rates::around(model, time).map(|rates| (time, rates.in_mix(setup))));
        let rises = points
            .tuple_windows()
            .filter_map(|((from, low), (to, high))| {
                let lasts_s = to.since(from).as_secs_f64();
                let slope = (high.total() - low.total()) / lasts_s.max(reaction_s);
                (slope > 0.0 && to > start && from < end).then_some((
                    slope,
                    from.as_secs_f64(),
                    lasts_s,
                    [low, high],
                ))
            });
        let steepest = scaling(model)
            .next()
            .and_then(|_| rises.max_by(|a, b| a.0.total_cmp(&b.0)));
        let Some((_, from_s, lasts_s, rates)) = steepest else {
            return Ok(None);
        };
        let work = |rates: &Rates| match rates.share_of_peak(setup) {
            Some(share) => Ok(setup.work.times(share)),
            None => rates.measure(setup).map(|(work, _)| work),
        };
        let work = [work(&rates[0])?, work(&rates[1])?];
        Ok(Some(Self {
            from_s,
            lasts_s,
            rates,
            work,
            reaction_s,
        }))
    }

    /// Runs it at a multiple of its load, with these changes.
    pub(super) fn run(
        &self,
        setup: &Setup<'_>,
        factor: f64,
        changes: &[Set],
    ) -> Result<Ramp, StudyError> {
        let steady = setup.valid(&setup.at(factor, changes))?;
        let test = |start, seconds, effort| {
            let model = self.model(steady.clone(), factor, start, seconds);
            setup.allowing_harm(When::Always).test_as_is(model, effort)
        };
        let mut simulated_s = self.lasts_s.min(REACTIONS * self.reaction_s);
        let mut outcome = test(0, simulated_s, Effort::ESTIMATE)?;
        let misses = !outcome.judgement.holds();
        let is_too_high = misses && !test(1, 0.0, Effort::ESTIMATE)?.judgement.holds();
        let slowest = self
            .lasts_s
            .min((setup.effort * MAX_EVENTS / (factor * setup.events)).round());
        if misses && !is_too_high && slowest > simulated_s {
            simulated_s = slowest;
            outcome = test(0, slowest, Effort::ONCE)?;
        }
        let judgement = &outcome.judgement;
        let lags = !judgement.holds() && !is_too_high && simulated_s == self.lasts_s;
        let short = lags.then(|| bottleneck(&outcome)).transpose()?.flatten();
        let [from_load, to_load] = self
            .rates
            .each_ref()
            .map(|rates| rounded(factor * rates.total()));
        Ok(Ramp {
            from_s: self.from_s,
            lasts_s: self.lasts_s,
            from_load,
            to_load,
            simulated_s,
            keeps_up: (lags || judgement.holds()).then_some(!lags),
            lagging: short
                .map(|short| short.service)
                .filter(|name| scaling(&steady).contains(name)),
            objective: judgement.shown().into_iter().next(),
        })
    }

    /// A run that starts settled at one of the two `rates`, reaches the higher in so many seconds, and waits for the autoscalers.
    fn model(&self, mut model: Model, factor: f64, start: usize, seconds: f64) -> Model {
        for (id, service) in model.services.iter_mut().enumerate() {
            service.instances = self.work[start].instances(id, service, factor);
        }
        let (warmup, ramp) = (fixed_warmup(&model), Duration::from_secs_f64(seconds));
        Times::around_fault(warmup, ramp, Duration::from_secs_f64(self.reaction_s))
            .apply(&mut model);
        let course = [
            (Instant::ZERO, Duration::ZERO, &self.rates[start]),
            (Instant::ZERO + warmup, ramp, &self.rates[1]),
        ];
        follow(&mut model, factor, &course);
        model
    }
}
