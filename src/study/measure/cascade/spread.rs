//! What faults do to each service: whether it saturates or fails requests, and by how much its load is amplified.

use crate::exhausted::SATURATED;
use crate::exposure::Exposure;
use crate::figures::service::ServiceSize;
use crate::observed::per;
use crate::recovery::{CHANCE, falls_short};
use crate::windows::Windows;
use model::Model;
use policy::Outcome;
use std::ops::Range;

/// A service fails requests if it loses this share more than before.
const MORE_FAILURES: f64 = 0.01;
/// A busy service is saturated if it holds so many times the most requests that it held before, and so many more.
const BACKLOG_FACTOR: f64 = 3.0;
const MIN_BACKLOG: f64 = 5.0;
/// With fewer requests before the first fault or after it, the amplification of a service is not known.
const MIN_REQUESTS: f64 = 20.0;

/// The windows of a replication with a fault.
pub(super) struct Spread<'a> {
    model: &'a Model,
    windows: &'a Windows,
    exposure: &'a Exposure,
    before: Range<usize>,
    /// By workload.
    issued: Vec<RunningSum>,
}

/// By window: the sum of all before it.
struct RunningSum(Box<[f64]>);

impl RunningSum {
    fn of(count: usize, value: impl Fn(usize) -> u64) -> Self {
        let mut sums = vec![0.0; count + 1].into_boxed_slice();
        for window in 0..count {
            sums[window + 1] = sums[window] + value(window) as f64;
        }
        Self(sums)
    }

    fn over(&self, windows: &Range<usize>) -> f64 {
        self.0[windows.end] - self.0[windows.start]
    }
}

impl<'a> Spread<'a> {
    pub(super) fn new(
        model: &'a Model,
        windows: &'a Windows,
        exposure: &'a Exposure,
        before: Range<usize>,
    ) -> Self {
        let issued = windows
            .workloads
            .iter()
            .map(|rows| RunningSum::of(rows.len(), |window| rows[window].issued));
        Self {
            model,
            windows,
            exposure,
            before,
            issued: issued.collect(),
        }
    }

    /// Whether a service saturates or fails requests in these windows, as it did not before.
    pub(super) fn suffers(&self, service: usize, during: Range<usize>) -> bool {
        !during.is_empty()
            && (self.saturates(service, during.clone()) || self.fails(service, during))
    }

    fn saturates(&self, service: usize, mut during: Range<usize>) -> bool {
        let (rows, covered) = (&*self.windows.services[service], &*self.windows.covered);
        let held = |window: usize| {
            (rows[window].queue + rows[window].held.max(rows[window].busy)) as f64
                / covered[window] as f64
        };
        let limit =
            BACKLOG_FACTOR * self.before.clone().map(held).fold(0.0, f64::max) + MIN_BACKLOG;
        let size = ServiceSize::of(self.model, service);
        during.any(|window| {
            held(window) > limit
                && (rows[window].queue >= covered[window]
                    || size.share_of_up(&rows[window]) >= Some(SATURATED))
        })
    }

    /// Windows are added up for as long as they have too many failures together (Page's CUSUM).
    fn fails(&self, service: usize, mut during: Range<usize>) -> bool {
        let add = |(answered, all): (f64, f64), window: usize| {
            let (failed, requests) = self.own_failures(service, window);
            (
                answered + requests.saturating_sub(failed) as f64,
                all + requests as f64,
            )
        };
        let (answered, all) = self.before.clone().fold((0.0, 0.0), add);
        let noise = CHANCE * (all - answered).sqrt();
        let share = per(answered - noise, all).unwrap_or(1.0) - MORE_FAILURES;
        let mut sum = (0.0, 0.0);
        during.any(|window| {
            let (answered, all) = add(sum, window);
            sum = if answered < share * all {
                (answered, all)
            } else {
                (0.0, 0.0)
            };
            falls_short(answered, all, share)
        })
    }

    /// The requests that a service fails by itself in a window, and all of its requests. It refuses them, is down, or its own
    /// limits reject its calls. An open circuit breaker only passes on the failures of its callee.
    fn own_failures(&self, service: usize, window: usize) -> (u64, u64) {
        let row = &self.windows.services[service][window];
        let ended = |edge: usize, outcome: Outcome| {
            self.windows.edges[edge][window].ended[outcome as usize]
        };
        let edges = self.exposure.edges[service].iter();
        let unreached: u64 = edges.map(|edge| ended(*edge, Outcome::Unavailable)).sum();
        let limited = self.exposure.calls[service].iter().map(|&(edge, callee)| {
            let breaker = self.windows.breakers.iter().find(|(own, _)| *own == edge);
            if breaker.is_some_and(|(_, open)| open[window] > 0) {
                return 0;
            }
            ended(edge, Outcome::Rejected)
                .saturating_sub(self.windows.services[callee][window].refused)
        });
        (
            row.refused + unreached + limited.sum::<u64>(),
            row.arrived + unreached,
        )
    }

    /// The attempts that are sent to a service in some windows ÷ those that the user requests of that time normally cause. The
    /// trouble takes this `part` of these windows, and their rest is normal. `None` if they cannot tell.
    pub(super) fn amplification(
        &self,
        service: usize,
        span: &Range<usize>,
        part: f64,
    ) -> Option<f64> {
        let (users, load) = (&self.exposure.users[service], self.load(service));
        let requests = |windows| {
            users
                .iter()
                .map(|user| self.issued[*user].over(windows))
                .sum::<f64>()
        };
        let (usual_load, usual_requests) = (load.over(&self.before), requests(&self.before));
        let (sample, growth) = (
            usual_load.min(usual_requests),
            requests(span) / usual_requests,
        );
        if sample < MIN_REQUESTS || part * growth * sample < MIN_REQUESTS {
            return None;
        }
        let factor = load.over(span) / usual_load / self.steepest_growth(users, span, growth);
        // If the windows have less load than their normal rest alone would have, that rest was not normal.
        Some(1.0 + (factor - 1.0) / part).filter(|amplification| *amplification >= 0.0)
    }

    /// What is sent to a service counts even while it is down or paused. Only calls are counted where they are sent.
    fn load(&self, service: usize) -> RunningSum {
        let (edges, rows) = (
            &self.exposure.edges[service],
            &*self.windows.services[service],
        );
        let sent = RunningSum::of(rows.len(), |window| {
            edges
                .iter()
                .map(|edge| self.windows.edges[*edge][window].attempts)
                .sum()
        });
        let arrived: u64 = rows[self.before.clone()]
            .iter()
            .map(|row| row.arrived)
            .sum();
        if 2.0 * sent.over(&self.before) >= arrived as f64 {
            sent
        } else {
            RunningSum::of(rows.len(), |window| rows[window].arrived)
        }
    }

    /// The requests of a span as a multiple of those before: `of_all` workloads, unless one has clearly grown more. That one
    /// may cause all of a load. So the amplification is understated while one of several workloads surges.
    fn steepest_growth(&self, workloads: &[usize], span: &Range<usize>, of_all: f64) -> f64 {
        let growth = |workload: &usize| {
            let [before, now] =
                [&self.before, span].map(|windows| self.issued[*workload].over(windows));
            (now - CHANCE * now.sqrt() > of_all * before).then(|| now / before)
        };
        workloads.iter().filter_map(growth).fold(of_all, f64::max)
    }
}
