//! Trouble that comes in rare, long spells. Many requests in a few such spells are little evidence.

use crate::figures::kind;
use crate::observed::{Observed, per};
use crate::reach::Reach;
use model::{Model, ServiceId, Source};
use sorted::SortedSet;

/// Slots are near their limit if it is within so many standard deviations of their mean use, as a Poisson count.
const NEAR: f64 = 5.0;
/// A workload has not yet waited behind another if that one takes this many times as long as its own slowest request.
const SLOWER: f64 = 10.0;
/// Arrivals that switch between rates have shown their highest after so many rounds.
const ENOUGH_ROUNDS: f64 = 10.0;

/// The seconds for which a workload would be shut out if slower ones took all the slots that it shares with them; 0 if
/// these did not come near their limit in this replication.
pub(super) fn spell(model: &Model, observed: &Observed, workload: usize) -> f64 {
    let own = observed.workloads[workload]
        .latency
        .map_or(0.0, |it| it.max);
    let mut longest = 0.0;
    for (other, seen) in observed.workloads.iter().enumerate() {
        let mean = seen.latency.map_or(0.0, |it| it.mean);
        if mean > (SLOWER * own).max(longest) && own > 0.0 {
            let both = [workload, other].map(|id| Reach::of_workload(model, id));
            let is_shared = |id: &ServiceId| both.iter().all(|reach| reach.has_service(*id));
            let shared = SortedSet::from_iter((0..model.services.len()).filter(is_shared));
            if !shared.is_empty() && is_near_a_limit(model, observed, workload, &shared) {
                longest = mean;
            }
        }
    }
    longest / 1e3
}

/// Whether the workers of these services, their pools that a workload holds, or any bulkhead of a service are nearly used up.
fn is_near_a_limit(
    model: &Model,
    observed: &Observed,
    workload: usize,
    services: &SortedSet<ServiceId>,
) -> bool {
    let is_near = |used: f64, count: f64| used * (1.0 + NEAR / count.sqrt()) >= 1.0;
    // Each workload has a bulkhead of its own, whatever policy it shares.
    let calls = observed.calls.iter().skip(model.workloads.len());
    let bulkheads = calls.filter_map(|call| call.bulkhead.as_ref());
    let pools = model.pools().zip(&observed.pools);
    let held = Reach::of_workload(model, workload).pools;
    let pools = pools.filter(|((owner, pool), _)| {
        let is_it = |&(service, at): &(ServiceId, usize)| {
            service == *owner && model.services[service].pools[at] == **pool
        };
        services.contains(owner) && held.iter().any(is_it)
    });
    let mut slots = bulkheads
        .chain(pools.map(|(_, pool)| pool))
        .filter_map(|it| it.utilization.zip(it.max));
    slots.any(|(used, most)| is_near(used, most))
        || services.iter().any(|at| {
            let (service, row) = (&model.services[*at], kind("services").row("workers_held"));
            let used = row.value(observed, *at).unwrap_or(0.0);
            is_near(
                used,
                used * f64::from(service.workers) * f64::from(service.instances),
            )
        })
}

/// The highest rate of a workload that switches between rates.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Bursts {
    /// The seconds that it takes to come often enough.
    pub(crate) needed_s: f64,
    /// Its share of the requests.
    pub(super) share: f64,
    /// The mean rate of the workload.
    rate: f64,
    pub(super) workload: usize,
}

impl Bursts {
    pub(super) fn all(model: &Model) -> Vec<Self> {
        model
            .workloads
            .iter()
            .enumerate()
            .filter_map(|(at, it)| Self::of(at, &it.source))
            .collect()
    }

    fn of(workload: usize, source: &Source) -> Option<Self> {
        let Source::Mmpp(states) = source else {
            return None;
        };
        let highest = states.iter().max_by(|a, b| a.rate.total_cmp(&b.rate))?;
        let round: f64 = states.iter().map(|it| it.hold.mean_ns()).sum();
        let requests: f64 = states.iter().map(|it| it.rate * it.hold.mean_ns()).sum();

        let bursts = Self {
            needed_s: ENOUGH_ROUNDS * round / 1e9,
            share: highest.rate * highest.hold.mean_ns() / requests,
            rate: requests / round,
            workload,
        };
        bursts.share.is_finite().then_some(bursts)
    }

    /// Their requests in the long run ÷ those among the `issued` of these seconds; `None` if they came too seldom to be
    /// scaled. Runs begin at the first rate, so short ones have too few.
    pub(super) fn exposure(&self, issued: u64, seconds: f64) -> Option<f64> {
        let expected = self.rate * seconds;
        let in_bursts = issued as f64 - (1.0 - self.share) * expected;
        per(self.share * expected, in_bursts).filter(|_| seconds >= self.needed_s)
    }
}
