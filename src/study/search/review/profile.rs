//! The rates of a model's workloads over time.

use super::autoscaling::Work;
use super::setup::Setup;
use crate::bottleneck::most_utilized;
use crate::capacity::Bottleneck;
use clock::{Duration, Instant};
use itertools::Itertools;
use model::{Model, RateProfile, RateSegment, Source};
use record::error::StudyError;
use sorted::Ordered;
use trials::effort::Effort;

/// Two mixes are the same if no workload's share differs by more than this part of it.
const SAME_MIX: f64 = 0.01;

/// The requests per second of each workload at some time; 0 without a rate.
#[derive(Clone, PartialEq)]
pub(super) struct Rates(Vec<f64>);

fn segments(source: &Source) -> Option<&[RateSegment]> {
    match source {
        Source::Poisson(profile) | Source::Deterministic(profile) => Some(&profile.0),
        _ => None,
    }
}

/// The times within the run between which all rates change linearly, in order.
pub(super) fn corners(model: &Model) -> Vec<Instant> {
    let parts = model
        .workloads
        .iter()
        .filter_map(|workload| segments(&workload.source))
        .flatten();
    let times = parts.flat_map(|part| [part.at, part.at + part.ramp]);
    times
        .map(|time| time.min(Instant::ZERO + model.run.duration))
        .ordered()
        .dedup()
        .collect()
}

impl Rates {
    /// Just before a time and at it, which differ at a step.
    pub(super) fn around(model: &Model, time: Instant) -> [Self; 2] {
        [false, true].map(|is_reached| {
            let rate = |parts: &[RateSegment]| {
                let begun = parts
                    .iter()
                    .filter(|part| part.at < time || is_reached && part.at == time);
                begun.fold(0.0, |before, part| match time.since(part.at) {
                    since if since >= part.ramp => part.rate,
                    since => {
                        before
                            + (part.rate - before) * since.as_secs_f64() / part.ramp.as_secs_f64()
                    }
                })
            };
            let sources = model.workloads.iter().map(|workload| &workload.source);
            Self(
                sources
                    .map(|source| segments(source).map(rate).or(source.rate()).unwrap_or(0.0))
                    .collect(),
            )
        })
    }

    /// With each workload's share in the mix of a setup.
    pub(super) fn in_mix(mut self, setup: &Setup<'_>) -> Self {
        let each = self.0.iter_mut().zip(&setup.model.workloads);
        let rated = each.filter(|(_, workload)| workload.source.rate().is_some());
        rated
            .zip(&setup.mix)
            .for_each(|((rate, _), share)| *rate *= share);
        self
    }

    pub(super) fn total(&self) -> f64 {
        self.0.iter().sum()
    }

    /// Their share of the peak, if they have its mix.
    pub(super) fn share_of_peak(&self, setup: &Setup<'_>) -> Option<f64> {
        let share = self.total() / setup.peak?;
        let mut each = setup.model.workloads.iter().zip(&self.0);
        let is_same = each.all(|(workload, rate)| {
            workload
                .source
                .rate()
                .is_some_and(|peak| (share * peak - rate).abs() <= SAME_MIX * rate)
        });
        is_same.then_some(share)
    }

    /// What they keep busy, and the most utilized resource, by one run with autoscalers at their maximum.
    pub(super) fn measure(
        &self,
        setup: &Setup<'_>,
    ) -> Result<(Work, Option<Bottleneck>), StudyError> {
        let mut model = setup.scaled_out(1.0, &[])?;
        follow(&mut model, 1.0, &[(Instant::ZERO, Duration::ZERO, self)]);
        let run = setup.runs(model, Effort::ONCE)?;
        Ok((Work::of(&run), most_utilized(&run)))
    }
}

/// Gives a model a multiple of these rates, each from a time on and with a ramp. Batches are left out.
pub(super) fn follow(model: &mut Model, factor: f64, course: &[(Instant, Duration, &Rates)]) {
    for (id, workload) in model.workloads.iter_mut().enumerate() {
        match &mut workload.source {
            Source::Poisson(profile) | Source::Deterministic(profile) => {
                let parts = course.iter().map(|&(at, ramp, rates)| RateSegment {
                    at,
                    ramp,
                    rate: factor * rates.0[id],
                });
                *profile = RateProfile(parts.collect());
            }
            Source::Batch { at, .. } => *at = Instant::ZERO + model.run.duration.saturating_mul(2),
            _ => {}
        }
    }
}
