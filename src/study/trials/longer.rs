//! Tests by longer runs what holds in short ones, which miss slow growth, rare spells and collapses.

use crate::bench::Bench;
use crate::conditions::Conditions;
use crate::effort::Effort;
use crate::outcome::Outcome;
use crate::times::Times;
use clock::Instant;
use measure::metrics::Unit;
use measure::objectives::{Judgement, NOT_STEADY};
use measure::wanted::Wanted;
use model::{EventId, FaultKind, Model, Source, timeline};
use record::error::StudyError;

/// Longer runs have random numbers of their own.
const LONGER: Effort = Effort::exactly(4).numbered_from(1 << 30);
/// Their events, after a clear verdict and after a doubtful one.
const EVENTS: (f64, f64) = (3e6, 8e6);
/// How many times as long they are; the last number if something happens only once.
const TIMES: (f64, f64, f64) = (2.0, 256.0, 32.0);
/// A time has not settled if it rises with this power of the length of a run. In a queue at its limit that is a half.
const UNSETTLED: f64 = 0.3;
/// No backlog makes it rise so many times faster than the length: that is a step, as when a cache first expires.
const STEP: f64 = 4.0;
/// A rise does not matter while it is below this share of its limit.
const NEGLIGIBLE: f64 = 0.05;

impl<'a> Bench<'a> {
    /// The outcome of longer runs, if they tell more. They get a `share` of their usual events.
    pub fn test_longer(
        &self,
        outcome: &Outcome<'_>,
        share: f64,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        let (short, found) = (&outcome.variant, &outcome.judgement);
        let last = last_change(&short.model).filter(|_| found.holds());
        // What begins after the end of its run is not part of the question.
        let Some((_, ended)) =
            last.filter(|(begun, _)| begun.since(Instant::ZERO) < short.model.run.duration)
        else {
            return Ok(None);
        };
        // Otherwise a longer run dilutes what happens once: it can only find fault.
        let is_steady = ended <= Instant::ZERO + short.warmup();
        let is_clear = !is_steady || found.is_met() && !short.tally.is_near_a_limit;
        let events = if is_clear { EVENTS.0 } else { EVENTS.1 };
        let most = if is_steady { TIMES.1 } else { TIMES.2 };
        let once = (short.events() + 1) as f64 / short.runs.len() as f64;
        let times = share * events / once / f64::from(LONGER.least.min);
        let times = times.clamp(TIMES.0, most).floor();
        let longer = Times::given(short.warmup(), short.model.run.duration).longer(times);
        // The model has the other conditions already.
        let (model, bench) = (
            short.model.clone().into_owned(),
            self.measuring(Wanted::RESOURCES),
        );
        let long = bench.test_model(model, &Conditions::default().lasting(longer), LONGER)?;
        let (variant, mut judgement) = (long.variant, long.judgement);
        for (now, before) in judgement.each.iter_mut().zip(&found.each) {
            let least = (1.0 - before.margin) * libm::pow(times.max(8.0), UNSETTLED);
            let most = ((1.0 - before.margin) * times * STEP).min(1.0);
            let is_time = now.one.objective.unit == Unit::Milliseconds;
            if is_steady
                && is_time
                && (least.max(NEGLIGIBLE)..=most).contains(&(1.0 - now.margin))
                && !before.is_idle()
            {
                now.doubt(NOT_STEADY.to_owned());
                now.margin = -NEGLIGIBLE;
            }
        }
        let judgement = Judgement::of(judgement.each, variant.is_finished());
        let is_worse = !judgement.is_met() && judgement.margin() < found.margin() / 2.0;
        let tells_more = !judgement.holds() || is_steady && (is_worse || !found.is_met());
        Ok(tells_more.then_some(Outcome {
            variant,
            judgement,
            conditions: outcome.conditions.clone().lasting(longer),
        }))
    }
}

/// Whether a `share` of the usual events pays for longer runs.
pub fn is_cheap_to_lengthen(outcome: &Outcome<'_>, share: f64) -> bool {
    TIMES.0 * f64::from(LONGER.least.min) * outcome.events_per_run() as f64 <= share * EVENTS.1
}

/// When the last scheduled change (a fault, load step, batch or rollout) begins, and when all are over. `None` if the
/// arrivals run out.
fn last_change(model: &Model) -> Option<(Instant, Instant)> {
    let mut changes = vec![(Instant::ZERO, Instant::ZERO)];
    for event in timeline(model) {
        let is_rollout = match event.id {
            EventId::Fault(number) => matches!(model.faults[number].kind, FaultKind::Config { .. }),
            EventId::Deployment(_) | EventId::Push(_) => true,
            EventId::Flush(_) | EventId::Purge(_) | EventId::Kill(_) => false,
            // A load may change several times, or run out.
            EventId::Batch(_) | EventId::RateChange(_) => continue,
        };
        let end = if is_rollout {
            Some(Instant::NEVER)
        } else {
            event.end
        };
        changes.extend(event.start.map(|start| (start, end.unwrap_or(start))));
    }
    for workload in &model.workloads {
        match &workload.source {
            Source::Poisson(profile) | Source::Deterministic(profile) => {
                changes.extend(profile.0.iter().map(|part| (part.at, part.at + part.ramp)));
            }
            Source::Batch {
                at, every: None, ..
            } if model.workloads.len() > 1 => changes.push((*at, Instant::NEVER)),
            Source::Times(_) | Source::Batch { every: None, .. } => return None,
            _ => {}
        }
    }
    let (begins, ends): (Vec<_>, Vec<_>) = changes.into_iter().unzip();
    begins.into_iter().max().zip(ends.into_iter().max())
}
