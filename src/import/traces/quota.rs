//! Finds services that a CPU limit throttles.
//!
//! A container that has used up its limit stands still until the next period, of 100 ms by default. To its callers
//! that looks like a slow network, but it is not: it hits calls in a row, and more load makes it much worse. So the
//! calls in the traces are sent once more, to a server with such a limit, each as long after the answer to the one
//! before as in the traces. The limit and the work with which they take as long as they did are taken for those of
//! the service.

use super::Traces;
use super::requests::{self, EndpointId, Request, Requests, Target};
use super::statistics::Statistics;
use recordings::quantiles::median;
use recordings::spans::Name;
use sorted::{Order, SortedMap};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The period of CPU limits in Linux and Kubernetes, unless it was changed.
const PERIOD: u64 = 100_000_000;
/// How much longer than the callee's work a call takes if the callee was stopped meanwhile.
pub(super) const THROTTLED: std::ops::Range<u64> = PERIOD * 6 / 10..PERIOD * 3;
/// CPU limits that people write, in thousandths of a core.
const LIMITS: [u64; 11] = [50, 100, 150, 200, 250, 300, 400, 500, 750, 1000, 2000];
/// With fewer calls, their times say too little.
const FEW: usize = 100;
/// More calls take longer, and do not make the result better.
pub const ENOUGH: usize = 3_000;
/// The largest mean difference between the quantiles of simulated and measured times, as a logarithmic ratio. If it is
/// larger, the cause is another one, such as lost packets.
const CLOSE: f64 = 0.2;
/// About two weeks. Longer times are mistakes, and must not exceed what a `u64` holds.
pub const LONGEST: u64 = 1 << 50;
/// Errors whose ratio is smaller than this say nothing about which limit is right.
const ALIKE: f64 = 1.25;

/// The CPU limit of a service, and what its calls cost. Times are nanoseconds.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Quota {
    pub(super) cores: f64,
    /// The CPU time of a request outside of its span: reading it, sending the answer, reporting the span.
    pub(super) around: u64,
    /// The network time of a call, both ways together.
    pub(super) transit: u64,
    /// The number of calls that show this.
    pub(super) calls: usize,
}

impl Quota {
    /// Work that takes longer was stopped in between.
    pub(super) fn longest_work(&self) -> u64 {
        (self.cores * PERIOD as f64) as u64
    }
}

/// The limit of a service that is stopped often. `transits` are the times that calls to it took beyond its spans, and
/// beyond any wait for a worker; `declared` is the limit that a file states.
pub(super) fn quota(
    traces: &Traces,
    service: Name,
    mut transits: Vec<u64>,
    declared: Option<f64>,
) -> Option<Quota> {
    let throttled = transits
        .iter()
        .filter(|transit| THROTTLED.contains(transit))
        .count();
    if transits.len() < FEW || throttled * 20 <= transits.len() {
        return None;
    }
    transits.order();
    let instances = traces.processes.get(&service)?.addresses().0 as usize;
    let calls = Calls::to(service, instances, &traces.requests, &traces.stats);
    calls.quota(&transits, declared)
}

/// A call within a handler.
#[derive(Clone, Copy, Debug)]
pub struct Call {
    /// The time since the answer to the call before it, or since the start of that call if they overlap.
    pub after: u64,
    pub overlaps: bool,
    /// The work of the callee, and the time in which it waits for others.
    pub work: u64,
    pub waits: u64,
}

/// The calls to a service.
#[derive(Debug, Default)]
pub struct Calls {
    /// For each handler its start, and its calls in order.
    pub handlers: Vec<(u64, Vec<Call>)>,
    /// How long each call took, sorted.
    pub measured: Vec<u64>,
    pub instances: usize,
}

impl Calls {
    fn to(service: Name, instances: usize, requests: &Requests, stats: &Statistics) -> Self {
        let mut calls = Self {
            instances,
            ..Self::default()
        };
        let calls_it = |call: &requests::Call| match call.target {
            Target::Endpoint(id) => requests.service_of(id) == service,
            Target::Queue(_) => false,
        };
        let mut callers: Vec<&Request> = requests.all.iter().collect();
        callers.retain(|request| requests.calls(request).iter().any(calls_it));
        callers.sort_unstable_by_key(|request| request.start);
        let first = callers.first().map_or(0, |request| request.start);
        // By endpoint: the usual work, and the usual time in which it waits.
        let mut usual: SortedMap<EndpointId, [u64; 2]> = SortedMap::new();
        for request in callers {
            let mut own: Vec<Call> = Vec::new();
            let mut before = [request.start; 2];
            for call in requests.calls(request).iter().filter(|call| calls_it(call)) {
                let Target::Endpoint(id) = call.target else {
                    continue;
                };
                let [work, waits] = *usual
                    .entry(id)
                    .or_insert_with(|| work_and_waits(id, requests, stats));
                let [start, end] = before;
                let overlaps = call.start < end;
                own.push(Call {
                    after: call
                        .start
                        .saturating_sub(if overlaps { start } else { end })
                        .min(LONGEST),
                    overlaps,
                    work,
                    waits: waits.min(LONGEST),
                });
                before = [call.start, call.end];
                calls.measured.push(call.end - call.start);
            }
            calls
                .handlers
                .push(((request.start - first).min(1000 * LONGEST), own));
            if calls.measured.len() >= ENOUGH {
                break;
            }
        }
        calls.measured.order();
        calls
    }

    /// The limit with which the calls take as long as they did, if there is one. `transits` are the times that calls took
    /// beyond the work of the callee, sorted.
    pub fn quota(&self, transits: &[u64], declared: Option<f64>) -> Option<Quota> {
        // Work that lasts for periods hides its stops, and calls that always wait as long have another cause.
        let calls = self.handlers.iter().flat_map(|(_, calls)| calls);
        let longest = calls.map(|call| call.work).max()?;
        if longest.max(transits[transits.len() * 4 / 10]) > PERIOD {
            return None;
        }
        // For each limit, the best error.
        let mut fits: Vec<(f64, Quota)> = Vec::new();
        let usual = LIMITS.map(|limit| limit as f64 / 1000.0);
        for cores in declared.map_or(usual.to_vec(), |cores| vec![cores.max(0.001)]) {
            let mut best = (CLOSE, None);
            // A call that was not stopped takes the CPU time around the request, and the way.
            for undisturbed in [2, 3, 4].map(|tenth| transits[transits.len() * tenth / 10]) {
                for around in (3..=12).map(|twelfth| undisturbed * twelfth / 12) {
                    let quota = Quota {
                        cores,
                        around,
                        transit: undisturbed - around,
                        calls: self.measured.len(),
                    };
                    if self.utilization(quota) >= 1.0 {
                        continue;
                    }
                    let error = difference(&self.simulated(quota), &self.measured);
                    if error < best.0 {
                        best = (error, Some(quota));
                    }
                }
            }
            fits.extend(best.1.map(|quota| (best.0, quota)));
        }
        // A low limit and little work fit nearly as well as a high one and much work. As some of the limit goes to
        // work that belongs to no request, the highest of them is the most likely.
        let least = fits.iter().map(|(error, _)| *error).fold(CLOSE, f64::min);
        let alike = fits.iter().rfind(|(error, _)| *error <= least * ALIKE);
        alike.map(|(_, quota)| *quota)
    }

    /// The share of this limit that the calls need. A service cannot have done more than its limit allows.
    fn utilization(&self, quota: Quota) -> f64 {
        let calls = self.handlers.iter().flat_map(|(_, calls)| calls);
        let work: f64 = calls.map(|call| (call.work + quota.around) as f64).sum();
        let time = self.handlers.last().map_or(0, |(start, _)| *start) + PERIOD;
        work / (time as f64 * quota.cores * self.instances as f64)
    }

    /// How long the calls take with this limit, sorted.
    fn simulated(&self, quota: Quota) -> Vec<u64> {
        let mut servers = vec![Server::default(); self.instances];
        let mut times = Vec::with_capacity(self.measured.len());
        let mut next = BinaryHeap::new();
        for (handler, (start, calls)) in self.handlers.iter().enumerate() {
            next.push(Reverse((start + calls[0].after, handler, 0)));
        }
        while let Some(Reverse((now, handler, at))) = next.pop() {
            let calls = &self.handlers[handler].1;
            let call = calls[at];
            let server = &mut servers[times.len() % self.instances];
            let worked = server.work(now + quota.transit / 2, call.work + quota.around, quota);
            let end = worked + call.waits + quota.transit / 2;
            times.push(end - now);
            if let Some(then) = calls.get(at + 1) {
                let from = if then.overlaps { now } else { end };
                next.push(Reverse((from + then.after, handler, at + 1)));
            }
        }
        times.order();
        times
    }
}

/// An instance that works on one request after the other, until its limit stops it.
#[derive(Clone, Default)]
struct Server {
    free_at: u64,
    /// The number of the period in which it worked last, and the time that it worked in it.
    period: u64,
    used: u64,
}

impl Server {
    /// Returns the end of work that comes at `now`.
    fn work(&mut self, now: u64, mut work: u64, quota: Quota) -> u64 {
        let budget = quota.longest_work();
        let mut now = now.max(self.free_at);
        while work > 0 {
            if now / PERIOD != self.period {
                self.period = now / PERIOD;
                self.used = 0;
            }
            let end = (self.period + 1) * PERIOD;
            let part = work.min(budget.saturating_sub(self.used)).min(end - now);
            work -= part;
            self.used += part;
            now = if work > 0 { end } else { now + part };
        }
        self.free_at = now;
        now
    }
}

/// The usual work of an endpoint, and the usual time in which it waits for others.
fn work_and_waits(id: EndpointId, requests: &Requests, stats: &Statistics) -> [u64; 2] {
    let all = stats.requests_of[id as usize].iter();
    let all = all.map(|place| &requests.all[*place as usize]);
    let work = median(all.clone().map(|request| request.compute));
    let whole = median(all.map(|request| request.duration));
    [work, whole.saturating_sub(work)]
}

/// The mean difference between the quantiles of two sorted lists, as a logarithmic ratio.
fn difference(simulated: &[u64], measured: &[u64]) -> f64 {
    const SHARES: [usize; 10] = [10, 20, 30, 40, 50, 60, 70, 80, 90, 95];
    let at = |times: &[u64], share: usize| times[times.len() * share / 100].max(1) as f64;
    let sum: f64 = SHARES
        .map(|share| libm::log(at(simulated, share) / at(measured, share)).abs())
        .iter()
        .sum();
    sum / SHARES.len() as f64
}
