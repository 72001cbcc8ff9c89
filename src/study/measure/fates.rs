//! Follows the requests, messages and orders that are unfinished at the end of a run.
//!
//! They are the slow ones, so leaving them out would flatter every percentile. The world runs on under its load until
//! they have ended, for at most as long again. What is unfinished then has failed. Nothing else is measured in that time.

use super::causes::CauseRecorder;
use super::figures::call::CallCounts;
use super::figures::queue::QueueRecorder;
use super::figures::tenants::MessageRecorder;
use super::figures::workload::Fates;
use super::lost_work::request_limit;
use super::recorder::{Measured, Watcher};
use super::schedule::Schedule;
use super::unsent::Unsent;
use super::windows::window_at;
use clock::{Duration, Instant};
use cluster::{ChainId, EdgeId, EndReason, Limits, MessageFact, Observer, OrderState, World};
use model::Model;
use policy::Outcome;
use stats::Histogram;
use std::ops::RangeInclusive;

/// The first look at what is unfinished comes after this share of the run. Most requests have ended by then.
const FIRST_STEP: f64 = 0.001;
/// Each further step extends the time after the end by this share, which bounds the time that is simulated needlessly.
const FURTHER_STEP: f64 = 0.5;

/// The times after the end of a run at which to look whether anything is still unfinished.
pub fn steps_after(end: Instant) -> impl Iterator<Item = Instant> {
    let longest = end.since(Instant::ZERO);
    let first = longest.mul_f64(FIRST_STEP).max(Duration::from_nanos(1));
    let next = move |time: &Duration| {
        (*time < longest).then(|| {
            time.saturating_add(time.mul_f64(FURTHER_STEP).max(first))
                .min(longest)
        })
    };
    std::iter::successors(Some(first), next).map(move |time| end + time)
}

/// Whether time series and incidents show a request that fails after the end, given its age then. Failures as slow as
/// those of the run would only double the rate just before its end. Slower ones are an outage that nothing else shows.
fn is_shown(age: Duration, slowest_failure_ns: Option<u64>) -> bool {
    Some(age.as_nanos()) > slowest_failure_ns
}

/// A run that has ended, and what was measured until then.
pub struct Follower<'a> {
    pub model: &'a Model,
    pub world: &'a mut World,
    pub measured: &'a mut Measured,
    pub schedule: &'a Schedule,
    /// When it has ended, which may be earlier than in the schedule.
    pub end: Instant,
}

impl Follower<'_> {
    /// Runs on until all has ended, or has failed. False if the watcher has stopped it.
    pub fn follow(mut self, limits: &Limits, watcher: &dyn Watcher) -> bool {
        let waiting = self.waiting();
        let reason = self.run_on(limits, watcher);
        let has_failed = reason != EndReason::Stopped;
        self.count(&waiting, has_failed);
        has_failed
    }

    /// For a run that does not go on. What is unfinished `has_failed`, or else does not count.
    pub fn leave(mut self, has_failed: bool) {
        let waiting = self.waiting();
        self.count(&waiting, has_failed);
    }

    fn span(&self) -> RangeInclusive<Instant> {
        self.schedule.warmup_end..=self.end
    }

    /// By workload: when the requests were issued that the run has left waiting, including those of the warm-up.
    fn waiting(&self) -> Vec<Vec<Instant>> {
        let mut waiting = vec![Vec::new(); self.model.workloads.len()];
        for (workload, issued) in self.world.waiting_requests() {
            if issued <= self.end {
                waiting[workload].push(issued);
            }
        }
        waiting
    }

    fn has_unfinished(&self) -> bool {
        let (world, span) = (&*self.world, self.span());
        world
            .waiting_requests()
            .any(|(_, issued)| issued <= self.end)
            || (world.unhandled_messages().iter()).any(|(.., started)| span.contains(started))
            || (world.placed_orders().into_iter().flatten())
                .any(|order| order.state == OrderState::Open && order.placed <= self.end)
    }

    fn run_on(&mut self, limits: &Limits, watcher: &dyn Watcher) -> EndReason {
        self.world.counters.measure_until(self.end);
        let slowest_failures =
            Vec::from_iter(self.world.counters.failure_times.iter().map(Histogram::max));
        for until in steps_after(self.end) {
            if !self.has_unfinished() {
                break;
            }
            let mut listener = Listener {
                span: self.span(),
                window: self.schedule.window,
                slowest_failures: &slowest_failures,
                queues: &mut self.measured.queues,
                queue_workloads: &mut self.measured.queue_workloads,
                causes: self.measured.causes.as_mut(),
                watcher,
            };
            match self.world.run_on(&mut listener, until, limits) {
                EndReason::Finished => {}
                reason => return reason,
            }
        }
        EndReason::Finished
    }

    /// `at_end` has the requests that were waiting at the end of the run.
    fn count(&mut self, at_end: &[Vec<Instant>], has_failed: bool) {
        let (span, now) = (self.span(), self.world.now().max(self.end));
        for (workload, mut left) in self.waiting().into_iter().enumerate() {
            left.retain(|_| has_failed);
            let fates = self.count_requests(workload, &at_end[workload], &left, now);
            self.measured.fates.push(fates);
        }
        self.count_failures_by_window();
        for (queue, workload, started) in self.world.unhandled_messages() {
            if span.contains(&started) {
                self.measured.queues[queue].unhandled(now.since(started));
                (self.measured.queue_workloads).add_delay(
                    queue,
                    workload,
                    now.since(started),
                    None,
                );
            }
        }
        if let Some(causes) = &mut self.measured.causes {
            let sessions = &self.measured.has_sessions;
            let is_unanswered = |_, issued| has_failed && span.contains(&issued);
            for (workload, issued, chain) in self.world.causes_of_waiting(is_unanswered) {
                let since = failing_since(sessions[workload], issued, self.end);
                causes.count_later(since, self.schedule.window, workload, None, chain);
            }
        }
    }

    fn count_requests(
        &mut self,
        workload: usize,
        at_end: &[Instant],
        left: &[Instant],
        now: Instant,
    ) -> Fates {
        let (span, counters) = (self.span(), &mut self.world.counters);
        let (by_end, has_sessions) = (
            self.measured.edges[workload],
            self.measured.has_sessions[workload],
        );
        let latencies = &mut self.measured.pooled.latencies[workload];
        let limit = request_limit(self.model, workload).as_nanos();
        let mut fates = Fates {
            requests: CallCounts {
                ended: CallCounts::of(&counters.calls[workload]).ended,
                ..by_end
            },
            followed: by_end.in_flight(),
            succeeded_by_end: by_end.succeeded(),
            late_by_end: latencies.count_above(limit),
            hanging: left.len() as u64,
            ..Fates::default()
        };
        let failed_later = counters
            .late_failures
            .iter()
            .filter(|(own, _)| *own == workload)
            .count();
        let waits = at_end
            .iter()
            .map(|issued| self.end.since(*issued.max(span.start())));
        fates.unsent = Unsent::of(
            (self.model, workload),
            [latencies, &counters.failure_times[workload]],
            waits.collect(),
            failed_later + left.len(),
        );

        latencies.merge(&counters.latencies[workload].recent[1]);
        fates.late = latencies.count_above(limit);
        let rows = &mut self.measured.pooled.windows.workloads[workload];
        for issued in left.iter().filter(|issued| span.contains(issued)) {
            fates.unanswered += 1;
            // Without its time so far, a request that hangs would improve the percentiles.
            latencies.record(now.since(*issued).as_nanos());
            let since = failing_since(has_sessions, *issued, self.end);
            let window = window_at(since, self.schedule.window, rows.len());
            if let Some(row) = rows.get_mut(window) {
                row.unanswered += 1;
            }
        }
        fates
    }

    /// Adds failures after the end to the windows in which their requests were issued.
    fn count_failures_by_window(&mut self) {
        let (counters, sessions) = (&self.world.counters, &self.measured.has_sessions);
        for &(workload, issued) in &counters.late_failures {
            let rows = &mut self.measured.pooled.windows.workloads[workload];
            let since = failing_since(sessions[workload], issued, self.end);
            let window = window_at(since, self.schedule.window, rows.len());
            let slowest = counters.failure_times[workload].max();
            if let Some(row) = rows.get_mut(window) {
                row.unanswered += u64::from(is_shown(self.end.since(issued), slowest));
            }
        }
    }
}

/// When a request that fails after the end is shown. A session may have been connected for most of its time.
fn failing_since(is_session: bool, issued: Instant, end: Instant) -> Instant {
    if is_session { end } else { issued }
}

/// Hears what becomes of the requests and messages that began in a span of time. The world counts the outcomes itself.
struct Listener<'a> {
    span: RangeInclusive<Instant>,
    window: Duration,
    /// By workload: the nanoseconds of its slowest failure in the run.
    slowest_failures: &'a [Option<u64>],
    queues: &'a mut [QueueRecorder],
    queue_workloads: &'a mut MessageRecorder,
    causes: Option<&'a mut CauseRecorder>,
    watcher: &'a dyn Watcher,
}

impl Observer for Listener<'_> {
    fn should_stop(&mut self) -> bool {
        self.watcher.poll()
    }

    fn wants_details(&self) -> bool {
        false
    }

    fn request_failed(
        &mut self,
        _now: Instant,
        edge: EdgeId,
        started: Instant,
        outcome: Outcome,
        chain: ChainId,
    ) {
        if let Some(causes) = &mut self.causes
            && self.span.contains(&started)
            && is_shown(self.span.end().since(started), self.slowest_failures[edge])
        {
            causes.count_later(started, self.window, edge, Some(outcome), chain);
        }
    }

    fn degraded(&mut self, _now: Instant, edge: EdgeId, started: Instant, chain: ChainId) {
        if let Some(causes) = &mut self.causes
            && self.span.contains(&started)
        {
            causes.count_later(started, self.window, edge, Some(Outcome::Degraded), chain);
        }
    }

    fn message_done(
        &mut self,
        now: Instant,
        queue: usize,
        workload: usize,
        started: Instant,
        loss: Option<MessageFact>,
    ) {
        if self.span.contains(&started) {
            self.queues[queue].done(now.since(started), loss.is_some());
            self.queue_workloads
                .add_delay(queue, workload, now.since(started), loss);
        }
    }
}
