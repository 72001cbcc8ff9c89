//! Counts requests and messages in the [`Steps`] that follow each scheduled event.

use crate::cascade::as_requests;
use crate::counters::{Counter, succeeded};
use crate::figures::queue::{QueueRecorder, QueueTotals};
use crate::recovery::{Health, Steps};
use crate::schedule::{Schedule, window_length};
use crate::windows::{QUANTILES, Windows, WorkloadWindow};
use clock::{Duration, Instant};
use cluster::{Counters, Latencies};
use model::{Model, timeline};
use sorted::Order;

const SHORTEST: Duration = Duration::from_millis(50);
/// Steps are as long as the windows of a run that has this many, and that lasts from the event until now.
const PER_TIME: u64 = 50;
/// A model has no steps if its events times its workloads and queues are more. This bounds their memory.
const MAX_SERIES: usize = 1_000;

#[derive(Default)]
pub(super) struct StepRecorder {
    /// The starts and ends of events that are still to come, the next one last. Steps begin anew at each that is
    /// marked, which is an end, or the start of an event without one.
    moments: Vec<(Instant, bool)>,
    /// The last moment that was marked.
    origin: Option<Instant>,
    /// When the present step ends.
    pub(super) due: Option<Instant>,
    workloads: Vec<Marks>,
    /// By queue: its totals when the step began.
    queues: Vec<QueueTotals>,
}

struct Marks {
    health: Health,
    /// The late responses in the windows that have ended.
    late: u64,
    /// The totals when the step began.
    before: WorkloadWindow,
}

impl Marks {
    fn late_in(&self, latencies: &Latencies) -> u64 {
        let [early, late] = &latencies.recent;
        match self.health.slowest {
            Some(most) => early.count_above(most.as_nanos()) + late.count_above(most.as_nanos()),
            None => 0,
        }
    }
}

impl StepRecorder {
    pub(super) fn of(model: &Model, schedule: &Schedule) -> Self {
        let mut events = timeline(model);
        events.retain(|event| event.start.is_some_and(|start| start < schedule.end));
        // What is normal comes from the time before the first fault, also if the load changes before it.
        let first_fault = events.iter().position(|event| !event.id.is_load());
        let events = &events[first_fault.unwrap_or(0)..];
        let series = events.len() * (model.workloads.len() + model.queues.len());
        if !(1..=MAX_SERIES).contains(&series) {
            return Self::default();
        }
        let mut moments = vec![(schedule.end, false)];
        for event in events {
            moments.extend(event.start.map(|start| (start, event.end.is_none())));
            moments.extend(event.end.map(|end| (end, true)));
        }
        moments.retain(|(at, _)| *at <= schedule.end);
        moments.order_by(|a, b| b.cmp(a));
        let marks = |workload| Marks {
            health: Health::of(model, workload),
            late: 0,
            before: WorkloadWindow::default(),
        };
        Self {
            due: moments.last().map(|(at, _)| *at),
            moments,
            origin: None,
            workloads: (0..model.workloads.len()).map(marks).collect(),
            queues: vec![QueueTotals::default(); model.queues.len()],
        }
    }

    /// Must be called before the latencies of a window are cleared.
    pub(super) fn close_window(&mut self, counters: &Counters) {
        for (workload, marks) in self.workloads.iter_mut().enumerate() {
            marks.late += marks.late_in(&counters.latencies[workload]);
        }
    }

    /// Ends the step that is due.
    pub(super) fn close(
        &mut self,
        end: Instant,
        counters: &Counters,
        queues: &[QueueRecorder],
        windows: &mut Windows,
    ) {
        if windows.steps.ends.is_empty() {
            self.learn_usual_latency(counters, windows);
        }
        let Steps { ends, rows } = &mut windows.steps;
        ends.push(end);
        for (workload, marks) in self.workloads.iter_mut().enumerate() {
            let (calls, before) = (&counters.calls[workload], marks.before);
            marks.before.issued = calls.started;
            marks.before.ended = calls.ended_in_all();
            marks.before.late = marks.late + marks.late_in(&counters.latencies[workload]);
            let mut row = marks.before;
            row.issued -= before.issued;
            row.ended = row.ended.minus(before.ended);
            row.late = (row.late - before.late).min(succeeded(&row.ended));
            rows[workload].push(row);
        }
        for (queue, mark) in self.queues.iter_mut().enumerate() {
            let totals = queues[queue].since(mark, end);
            rows[self.workloads.len() + queue].push(as_requests(&totals));
        }
        self.plan_after(end);
    }

    /// The window that is open counts, too, as the first event may be in the first window.
    fn learn_usual_latency(&mut self, counters: &Counters, windows: &mut Windows) {
        for (workload, marks) in self.workloads.iter_mut().enumerate() {
            let rows = &windows.workloads[workload];
            let mut before = rows[rows.len() / 2..].to_vec();
            for latencies in &counters.latencies[workload].recent {
                if let Some(quantiles) = latencies.quantiles(QUANTILES) {
                    let mut open = WorkloadWindow::default();
                    open.measure(quantiles);
                    before.push(open);
                }
            }
            marks.health = marks.health.as_before(&before);
        }
        windows.steps.rows = vec![Vec::new(); self.workloads.len() + self.queues.len()];
    }

    fn plan_after(&mut self, now: Instant) {
        while let Some((at, is_origin)) = self.moments.pop_if(|(at, _)| *at <= now) {
            if is_origin {
                self.origin = Some(at);
            }
        }
        self.due = self.moments.last().map(|(at, _)| *at);
        if let (Some(origin), Some(due)) = (self.origin, &mut self.due) {
            let since = now.since(origin).saturating_add(Duration::from_nanos(1));
            *due = (*due).min(now + window_length(since, PER_TIME).max(SHORTEST));
        }
    }
}
