//! The counts of each window of a run, as whole numbers.
//!
//! Whole numbers can be added over replications in any order, by any number of threads, and give the same
//! bytes. They are divided after all replications have ended.

use super::counters::succeeded;
use crate::counters::{Counter, Ended, counters};
use crate::figures::census::CensusWindows;
use crate::figures::limit::LimitWindow;
use crate::figures::node::NodeUse;
use crate::figures::queue::QueueTotals;
use crate::figures::service::ServiceTotals;
use crate::recovery::Steps;
use clock::{Duration, Instant};
use cluster::{EdgeId, LimitOwner};
use sorted::SortedMap;
use stats::SparseHistogram;

/// What is recorded window by window. The other rows stay empty.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Windowed {
    /// Workloads, edges, breakers and queues.
    pub requests: bool,
    /// Services, whose rows a cascade needs, too.
    pub services: bool,
    /// Instances, nodes, pools, bulkheads and limits. The waits, peaks and exhaustion of services are found only with these.
    pub resources: bool,
    /// The distributions of latencies, which only the time series of several replications needs.
    pub latencies: bool,
}

impl Windowed {
    pub const ALL: Self = Self {
        requests: true,
        services: true,
        resources: true,
        latencies: true,
    };
}

/// Windows of one replication, or the sum of several.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Windows {
    /// The simulated nanoseconds of each window that was reached.
    pub covered: Vec<u128>,
    /// By workload, then window.
    pub workloads: Vec<Vec<WorkloadWindow>>,
    /// By workload, then window: the latencies of its successes.
    pub(crate) latencies: Vec<Vec<SparseHistogram>>,
    /// By service, then window.
    pub services: Vec<Vec<ServiceTotals>>,
    /// By service whose ready instances are counted.
    pub(crate) census: SortedMap<usize, CensusWindows>,
    /// By node, then window.
    pub(crate) nodes: Vec<Vec<NodeUse>>,
    /// By pool of connections, then window: those held × nanoseconds.
    pub(crate) pools: Vec<Vec<u128>>,
    /// By queue, then window.
    pub queues: Vec<Vec<QueueTotals>>,
    /// By edge, then window.
    pub edges: Vec<Vec<EdgeWindow>>,
    /// For each edge with a breaker, in order: open breakers × nanoseconds by window.
    pub breakers: Vec<(EdgeId, Vec<u128>)>,
    /// Concurrency limits by window.
    pub(crate) limits: SortedMap<LimitOwner, Vec<LimitWindow>>,
    /// Only of one replication.
    pub(crate) steps: Steps,
}

/// A workload's requests in one window.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct WorkloadWindow {
    pub issued: u64,
    /// By the number of the outcome.
    pub ended: Ended,
    /// The successes that took longer than the latency SLO allows.
    pub late: u64,
    /// Those that are lost work, which needs no SLO.
    pub overdue: u64,
    /// The requests issued in this window that never end, or fail after the run and more slowly than any in it.
    pub unanswered: u64,
    /// Sums over replications of their [`QUANTILES`], in nanoseconds.
    pub quantiles: [u128; QUANTILES.len()],
    /// Sum of the squares of the 99 % quantiles, from which their interval is computed.
    pub p99_squares: u128,
    /// The number of replications with a success.
    pub measured: u32,
}

/// The quantiles of a window's successful requests that are kept.
pub(crate) const QUANTILES: [f64; 5] = [0.5, 0.9, 0.95, 0.99, 0.999];
/// The position of the one that gets an interval.
pub const P99: usize = 3;

counters! {
    /// The calls of an edge, in one window or up to a time.
    EdgeWindow {
        started: u64,
        attempts: u64,
        /// By the number of the outcome.
        ended: Ended,
        /// Calls in progress × nanoseconds.
        in_flight: u128,
        /// Slots taken in the bulkheads of its callers × nanoseconds.
        bulkheads: u128,
    }
}

impl Windows {
    /// Without windows, but with capacity for this many of what is recorded. `edges` says for each edge whether it has
    /// circuit breakers.
    pub(crate) fn new(
        (windowed, windows): (Windowed, usize),
        workloads: usize,
        services: usize,
        edges: &[bool],
    ) -> Self {
        fn table<T>(components: usize, windows: usize) -> Vec<Vec<T>> {
            let mut table = Vec::with_capacity(components);
            for _ in 0..components {
                table.push(Vec::with_capacity(windows));
            }
            table
        }
        let of_requests = if windowed.requests { windows } else { 0 };
        let of_services = if windowed.services { windows } else { 0 };
        let mut breakers = Vec::new();
        for (edge, has_breaker) in edges.iter().enumerate() {
            if *has_breaker {
                breakers.push((edge, Vec::with_capacity(of_requests)));
            }
        }
        Self {
            covered: Vec::with_capacity(of_requests.max(of_services)),
            workloads: table(workloads, of_requests),
            latencies: table(workloads, 0),
            services: table(services, of_services),
            census: SortedMap::new(),
            nodes: Vec::new(),
            pools: Vec::new(),
            queues: Vec::new(),
            edges: table(edges.len(), of_requests),
            breakers,
            limits: SortedMap::new(),
            steps: Steps::default(),
        }
    }

    /// Adds a window of this length; the caller adds its rows.
    pub(crate) fn cover(&mut self, span: Duration) {
        self.covered.push(u128::from(span.as_nanos()));
    }

    /// Adds another replication of the same model.
    pub(crate) fn merge(&mut self, other: &Self) {
        self.steps = Steps::default();
        add_rows(&mut self.covered, &other.covered, |a, b| *a += b);
        add_tables(&mut self.workloads, &other.workloads, WorkloadWindow::add);
        add_tables(
            &mut self.latencies,
            &other.latencies,
            SparseHistogram::merge,
        );
        add_tables(&mut self.services, &other.services, ServiceTotals::add);
        add_tables(&mut self.nodes, &other.nodes, NodeUse::add);
        add_tables(&mut self.pools, &other.pools, |a, b| *a += b);
        add_tables(&mut self.queues, &other.queues, QueueTotals::add);
        add_tables(&mut self.edges, &other.edges, EdgeWindow::add);
        for ((_, mine), (_, theirs)) in self.breakers.iter_mut().zip(&other.breakers) {
            add_rows(mine, theirs, |a, b| *a += b);
        }
        for (service, theirs) in &other.census {
            let mine = &mut self.census.entry(*service).or_default().rows;
            mine.resize(theirs.rows.len(), Vec::new());
            add_tables(mine, &theirs.rows, |a, b| *a += b);
        }
        for (owner, theirs) in &other.limits {
            let mine = self.limits.entry(*owner).or_default();
            add_rows(mine, theirs, LimitWindow::add);
        }
    }
}

/// The window of an instant, of this many windows; the last one also has the end of the run.
pub(crate) fn window_at(at: Instant, length: Duration, windows: usize) -> usize {
    let window = (at.as_nanos() / length.as_nanos()) as usize;
    window.min(windows.saturating_sub(1))
}

/// Adds the windows of each component to those of the same one.
fn add_tables<T: Clone + Default>(
    mine: &mut [Vec<T>],
    theirs: &[Vec<T>],
    add: impl Fn(&mut T, &T),
) {
    for (mine, theirs) in mine.iter_mut().zip(theirs) {
        add_rows(mine, theirs, &add);
    }
}

/// Adds window by window; the runs may have different lengths.
fn add_rows<T: Clone + Default>(mine: &mut Vec<T>, theirs: &[T], add: impl Fn(&mut T, &T)) {
    if mine.len() < theirs.len() {
        mine.resize(theirs.len(), T::default());
    }
    for (a, b) in mine.iter_mut().zip(theirs) {
        add(a, b);
    }
}

impl WorkloadWindow {
    /// The requests that have ended in it, or were issued in it and are unanswered.
    pub(crate) fn judged(&self) -> u64 {
        self.ended.iter().sum::<u64>() + self.unanswered
    }

    /// The successes within the latency SLO.
    pub fn good(&self) -> u64 {
        succeeded(&self.ended).saturating_sub(self.late)
    }

    /// Sets the quantiles of one replication.
    pub fn measure(&mut self, quantiles: [u64; QUANTILES.len()]) {
        self.quantiles = quantiles.map(u128::from);
        self.p99_squares = self.quantiles[P99].saturating_mul(self.quantiles[P99]);
        self.measured = 1;
    }

    /// Half of the 95 % interval of the `p99` of all replications together, in nanoseconds, by sectioning: Student's t with the
    /// spread of their own quantiles around it. `None` if fewer than two have measured any.
    pub fn p99_half_width(&self, p99: u64) -> Option<f64> {
        let (n, p99) = (u128::from(self.measured), u128::from(p99));
        if n < 2 {
            return None;
        }
        // With whole numbers the difference of large sums is exact.
        let squares = self.p99_squares.checked_add((p99 * p99).checked_mul(n)?)?;
        let spread = squares.checked_sub(self.quantiles[P99].checked_mul(2 * p99)?)? as f64;
        let n = n as f64;
        let variance_of_mean = spread / (n - 1.0) / n;
        Some(stats::student_t_quantile(0.975, n - 1.0) * variance_of_mean.sqrt())
    }

    pub fn add(&mut self, other: &Self) {
        self.issued += other.issued;
        self.ended = self.ended.plus(other.ended);
        self.unanswered += other.unanswered;
        self.late += other.late;
        self.overdue += other.overdue;
        for (a, b) in self.quantiles.iter_mut().zip(other.quantiles) {
            *a += b;
        }
        self.p99_squares = self.p99_squares.saturating_add(other.p99_squares);
        self.measured += other.measured;
    }
}

/// The number of parts from which the busiest one is taken, like the hours of a day.
const PARTS: usize = 24;

/// The highest ratio of the two sums that `terms` gives, in any part of the time after the warm-up. That begins in the window `first`.
pub fn busiest(
    rows: &[ServiceTotals],
    first: usize,
    terms: impl Fn(&ServiceTotals) -> (u128, u128),
) -> Option<f64> {
    let rows = rows.get(first..)?;
    let mut pairs = Vec::with_capacity(rows.len());
    for row in rows {
        pairs.push(terms(row));
    }
    stats::peak_ratio(&pairs, (rows.len() / PARTS).max(1))
}
