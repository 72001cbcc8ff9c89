//! The instances that autoscalers run at a steady load. Runs start with these, and so need not wait for them.

use measure::exhausted::QUEUEING;
use measure::key::Figure;
use model::{ScaleMetric, Service, ServiceId};
use trials::variant::Variant;

/// By service: the instances that a load keeps busy, and those whose workers it holds.
#[derive(Clone, Default)]
pub(super) struct Work(Vec<[f64; 2]>);

impl Work {
    /// Of runs in which autoscalers were at their maximum.
    pub(super) fn of(runs: &Variant<'_>) -> Self {
        let each = runs.model.services.iter().map(|service| {
            // Only a service that shares its cores tells held workers from busy ones.
            [Figure::Utilization, Figure::WorkersHeld]
                .map(|share| runs.in_instances(share, service))
        });
        Self(each.collect())
    }

    pub(super) fn times(&self, factor: f64) -> Self {
        Self(
            self.0
                .iter()
                .map(|both| both.map(|count| factor * count))
                .collect(),
        )
    }

    /// Adds a multiple of another work.
    pub(super) fn add(&mut self, weight: f64, other: &Self) {
        let both = self.0.iter_mut().flatten().zip(other.0.iter().flatten());
        both.for_each(|(all, own)| *all += weight * own);
    }

    /// The instances that run at a multiple of this work.
    pub(super) fn instances(&self, id: ServiceId, service: &Service, factor: f64) -> u32 {
        let wanted = self.wanted(id, service, factor);
        service
            .autoscale
            .as_ref()
            .map_or(wanted, |scale| wanted.clamp(scale.min.max(1), scale.max))
    }

    /// The fewest instances that keep an autoscaler within its tolerance at a multiple of this work, which is what a
    /// rising load leaves it at. One that follows a queue is taken to stop where requests begin to queue.
    pub(super) fn wanted(&self, id: ServiceId, service: &Service, factor: f64) -> u32 {
        let Some((scale, &[busy, held])) = service.autoscale.as_ref().zip(self.0.get(id)) else {
            return service.instances;
        };
        let wanted = scale.metrics.iter().map(|followed| match followed.metric {
            ScaleMetric::Utilization => busy / followed.target,
            ScaleMetric::Concurrency => {
                (held * f64::from(service.workers) / followed.target).max(busy)
            }
            ScaleMetric::QueueLength | ScaleMetric::Backlog(_) => busy.max(held) / QUEUEING,
        });
        wanted.reduce(f64::max).map_or(service.instances, |wanted| {
            (factor * wanted / (1.0 + scale.tolerance_up)).ceil() as u32
        })
    }
}
