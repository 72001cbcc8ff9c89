//! What the recorder does at the end of the warm-up and of each window: it takes differences of the world's counters.

use super::Recorder;
use super::marks::begun;
use crate::figures::bulkhead::BulkheadCounts;
use crate::figures::call::CallCounts;
use crate::figures::limit::LimitWindow;
use crate::figures::node::NodeUse;
use crate::figures::service::ServiceTotals;
use crate::growth::Growth;
use crate::sections::Totals;
use crate::windows::{EdgeWindow, QUANTILES, WorkloadWindow};
use clock::Instant;
use cluster::{Counters, Latencies};
use stats::{Histogram, SparseHistogram};

impl Recorder<'_> {
    /// The end of the current window; never, if nothing is recorded by window.
    pub(super) fn window_end(&self) -> Instant {
        if self.windowed.requests || self.windowed.services {
            self.window_start + self.schedule.window
        } else {
            Instant::NEVER
        }
    }

    /// Passes the ends of windows and of the warm-up that are not after `now`, at which nothing has happened
    /// yet. The last window stays open for events at the last instant.
    pub(super) fn pass(&mut self, now: Instant, counters: &mut Counters) {
        while self.next_reading.1 <= now {
            let at = self.next_reading.1;
            for (growth, calls) in self.growth.iter_mut().zip(&counters.calls) {
                let area = calls.time_in_flight(at).max(0) as u128;
                growth.read_with_area(calls.in_flight().unwrap_or(0), calls.started, area);
            }
            for queue in &mut self.queues {
                queue.read_backlog(at);
            }
            for step in &mut self.transactions {
                step.read_backlog();
            }
            let number = self.next_reading.0 + 1;
            self.next_reading = (number, Growth::due(&self.schedule, number));
        }
        while let Some(end) = self.steps.due
            && end <= now
        {
            self.steps
                .close(end, counters, &self.queues, &mut self.windows);
        }
        loop {
            let window_end = self.window_end();
            if !self.warm && self.schedule.warmup_end <= now.min(window_end) {
                self.end_warmup(counters);
            } else if window_end <= now && window_end < self.schedule.end && !self.has_seen_enough {
                self.close_window(window_end, counters);
                if let Some(until) = self.until {
                    self.has_seen_enough = until(&self.windows);
                }
            } else {
                return;
            }
        }
    }

    fn end_warmup(&mut self, counters: &mut Counters) {
        self.warm = true;
        for (marks, calls) in self.calls.iter_mut().zip(&counters.calls) {
            marks.warmup = calls.started;
        }
        for (marks, service) in self.services.iter_mut().zip(&mut counters.services) {
            marks.warmup = ServiceTotals::of(service, self.schedule.warmup_end);
            service.queue.restart_max();
            service.instances.restart_max();
        }
        for ([mark, _], node) in self.nodes.iter_mut().zip(&counters.nodes) {
            *mark = NodeUse::of(node, self.schedule.warmup_end);
        }
        self.busiest.end_warmup(self.schedule.warmup_end, counters);
        for service in &mut self.discovery {
            service.end_warmup(self.schedule.warmup_end);
        }
        for queue in &mut self.queues {
            queue.end_warmup(self.schedule.warmup_end);
        }
        let marks = self.bulkheads.iter_mut().chain(&mut self.pools);
        for (mark, slots) in marks.zip(counters.bulkheads.iter_mut().chain(&mut counters.pools)) {
            *mark = BulkheadCounts::since(mark, slots, self.schedule.warmup_end);
            slots.running.restart_max();
        }
    }

    /// Must be called before the latencies of the window are cleared.
    fn pass_sections(&mut self, end: Instant, counters: &Counters) {
        let Some(sections) = &mut self.sections else {
            return;
        };
        let services = counters.services.iter();
        let totals = || Totals {
            edges: counters.calls.iter().map(CallCounts::of).collect(),
            services: services.map(|s| ServiceTotals::of(s, end)).collect(),
        };
        let latencies = counters.latencies.iter();
        let latencies = latencies.map(|latency| &latency.recent[1]);
        sections.pass(end, totals, latencies);
    }

    pub(super) fn close_window(&mut self, end: Instant, counters: &mut Counters) {
        self.windows.cover(end.since(self.window_start));
        self.pass_sections(end, counters);
        if self.has_edge_windows {
            self.close_edges(end, counters);
        }
        if self.windowed.requests {
            self.close_requests(end, counters);
        }
        if self.windowed.services {
            self.close_services(end, counters);
        }
        if self.windowed.resources {
            self.close_resources(end, counters);
        }
        if let Some(causes) = &mut self.causes {
            causes.close_window();
        }
        self.window_start = end;
    }

    fn close_edges(&mut self, end: Instant, counters: &Counters) {
        for (edge, calls) in counters.calls.iter().enumerate() {
            let (started, attempts) = match &self.before_end {
                Some(starts) => starts.calls[edge],
                None => begun(calls),
            };
            let mark = &mut self.calls[edge].window;
            let totals = EdgeWindow {
                started,
                attempts,
                ended: calls.ended_in_all(),
                // It is lower than before only if a call has ended twice, which is reported as a violation.
                in_flight: calls.time_in_flight(end).max(mark.in_flight as i128) as u128,
                bulkheads: counters.bulkheads[edge].taken(end),
            };
            self.windows.edges[edge].push(totals.since(mark));
            *mark = totals;
        }
    }

    /// Must be called after `close_edges`.
    fn close_requests(&mut self, end: Instant, counters: &mut Counters) {
        self.steps.close_window(counters);
        for (workload, latencies) in counters.latencies.iter_mut().enumerate() {
            let rows = &mut self.windows.workloads[workload];
            let edge = &self.windows.edges[workload][rows.len()];
            let ([of_warmup, measured], limit) = (&latencies.recent, self.late_ns[workload]);
            let above = |limit| of_warmup.count_above(limit) + measured.count_above(limit);
            let mut row = WorkloadWindow {
                issued: edge.started,
                ended: edge.ended,
                late: above(limit),
                overdue: above(self.overdue_after[workload].as_nanos()),
                ..Default::default()
            };
            let of_window = close_latencies(latencies, &mut self.latencies[workload]);
            if let Some(quantiles) = of_window.quantiles(QUANTILES) {
                row.measure(quantiles);
            }
            if self.windowed.latencies {
                self.windows.latencies[workload].push(SparseHistogram::of(of_window));
            }
            of_window.clear();
            rows.push(row);
        }
        for (queue, rows) in self.queues.iter_mut().zip(&mut self.windows.queues) {
            rows.push(queue.close_window(end));
            queue.count_consumers(counters);
        }
        for (edge, rows) in &mut self.windows.breakers {
            let open = counters.calls[*edge].open_breakers.integral(end.as_nanos());
            let mark = &mut self.calls[*edge].open;
            rows.push(open - *mark);
            *mark = open;
        }
    }

    fn close_services(&mut self, end: Instant, counters: &Counters) {
        for (s, service) in counters.services.iter().enumerate() {
            let mut totals = ServiceTotals::of(service, end);
            if let Some(starts) = &self.before_end {
                totals.arrived = starts.arrived[s];
            }
            let mark = &mut self.services[s].window;
            self.windows.services[s].push(totals.since(mark));
            *mark = totals;
        }
    }

    fn close_resources(&mut self, end: Instant, counters: &Counters) {
        for (service, own) in &counters.census {
            self.windows
                .census
                .entry(*service)
                .or_default()
                .close(end, own);
        }
        for (number, node) in counters.nodes.iter().enumerate() {
            let (used, [_, mark]) = (NodeUse::of(node, end), &mut self.nodes[number]);
            self.windows.nodes[number].push(used.since(mark));
            *mark = used;
        }
        for (pool, rows) in counters.pools.iter().zip(&mut self.windows.pools) {
            let before: u128 = rows.iter().sum();
            rows.push(pool.taken(end) - before);
        }
        for (owner, limit) in &counters.limits {
            let rows = self.windows.limits.entry(*owner).or_default();
            rows.push(LimitWindow::of(*limit));
        }
        self.busiest.close_window(self.window_start, end, counters);
    }
}

/// Adds the latencies of a window to the measured ones, and returns them together with those of the warm-up.
fn close_latencies<'a>(
    latencies: &'a mut Latencies,
    measured: &mut Histogram,
) -> &'a mut Histogram {
    let [early, late] = &mut latencies.recent;
    measured.merge(late);
    if !early.is_empty() {
        late.merge(early);
        early.clear();
    }
    late
}
