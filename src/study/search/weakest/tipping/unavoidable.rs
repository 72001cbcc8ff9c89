//! What a trigger alone must cost: the work that needs what it has hit, for as long as no setting could serve it.
//!
//! This is an estimate from the model's call graph and its measured rates. A request with several calls is lost only once.

use super::probe::{Case, Probe};
use super::triggers::{Nature, Trigger};
use crate::catalogue::{self, Kind};
use measure::exposure::{Hit, publishers};
use measure::lost_work::{message_limit, request_limit};
use measure::topology::falls_back;
use model::{Model, call_sites, fault_events};

/// The seconds that callers may take to avoid an instance that has failed, which is one period of Kubernetes' probes.
const NOTICING_S: f64 = 10.0;

/// An instance that hangs is only noticed after three such probes.
const NOTICING_A_HANG_S: f64 = 3.0 * NOTICING_S;

/// Up to this utilization of its busiest service, a system should carry a surge.
const USABLE_UTILIZATION: f64 = 0.8;

impl Probe<'_> {
    /// By workload: at most so many calls of each request need what the fault hits. That is as if all requests there were its own.
    pub(super) fn exposed(&self, model: &Model, trigger: &Trigger) -> Vec<f64> {
        let mut needed = call_sites(model);
        needed.retain(|site| {
            !(site.is_optional || falls_back(model, site)) || site.kind.queue().is_some()
        });
        let hits =
            Vec::from_iter(fault_events(model).map(|(_, event)| Hit::of(model, &event, &needed)));
        let rates = &self.services.rates;
        let is_called = |id: &usize| {
            rates[*id] > 0.0 && model.queues.iter().all(|queue| queue.broker != Some(*id))
        };
        let rate =
            trigger
                .entry
                .service
                .filter(is_called)
                .map_or(f64::INFINITY, |id| match trigger.entry.hits[..] {
                    [_] => rates[id] / f64::from(model.services[id].instances),
                    _ => rates[id],
                });
        Vec::from_iter((0..model.workloads.len()).map(|workload| {
            let is_hit = hits.iter().any(|hit| hit.workloads.contains(&workload));
            if is_hit {
                rate / self.normal.subjects[workload].rate
            } else {
                0.0
            }
        }))
    }

    /// By workload and then queue: the seconds of its usual work that are lost in any case. Every queue counts as `exposed`.
    pub(super) fn unavoidable_s(
        &self,
        model: &Model,
        case @ Case { trigger, size, .. }: Case<'_>,
        exposed: &[f64],
    ) -> Vec<f64> {
        let seconds = trigger
            .duration(size)
            .saturating_add(self.restart(case))
            .as_secs_f64();
        Vec::from_iter((0..self.normal.subjects.len()).map(|subject| {
            let calls = exposed.get(subject).copied().unwrap_or(1.0);
            match (&trigger.nature, trigger.entry.kind) {
                (Nature::Operation(_) | Nature::Growth { .. } | Nature::Batch { .. }, _) => 0.0,
                (Nature::Failover, _) => calls.min(1.0) * (seconds + NOTICING_S),
                (_, Kind::Surge) => {
                    let is_surging = |workload| {
                        trigger
                            .entry
                            .hits
                            .contains(&catalogue::Hit::Workload(workload))
                    };
                    let surges = match subject.checked_sub(exposed.len()) {
                        Some(queue) => publishers(model, queue).any(is_surging),
                        None => is_surging(subject),
                    };
                    f64::from(surges) * seconds * (1.0 + size - self.headroom()).max(0.0)
                }
                (_, Kind::Slow) if let Some(service) = trigger.entry.service => {
                    calls.min(1.0)
                        * self.lost_to_slowness(model, (subject, service), 1.0 + size)
                        * seconds
                }
                (_, Kind::Failing) => (calls * size).min(1.0) * seconds,
                (_, Kind::Paused) if trigger.has_peers(model) => {
                    calls.min(1.0) * seconds.min(NOTICING_A_HANG_S)
                }
                _ if trigger.has_peers(model) => calls.min(1.0) * seconds.min(NOTICING_S),
                _ => calls.min(1.0) * seconds,
            }
        }))
    }

    /// The share of a subject's work that a slower service has no capacity for, or else makes late. The second is Markov's bound.
    fn lost_to_slowness(
        &self,
        model: &Model,
        (subject, service): (usize, usize),
        factor: f64,
    ) -> f64 {
        let limit = subject.checked_sub(model.workloads.len()).map_or_else(
            || request_limit(model, subject),
            |queue| message_limit(model, queue),
        );
        let in_time =
            1.0 - factor * self.normal.subjects[subject].mean_time_s() / limit.as_secs_f64();
        let carried = USABLE_UTILIZATION * self.services.instances[service]
            / (factor * self.services.busy[service]);
        1.0 - carried.min(1.0) * in_time.max(0.0)
    }

    /// The multiple of the load that today's instances can carry.
    fn headroom(&self) -> f64 {
        let each = self.services.busy.iter().zip(&self.services.instances);
        (USABLE_UTILIZATION
            / each
                .map(|(busy, instances)| busy / instances)
                .fold(0.0, f64::max))
        .max(1.0)
    }
}
