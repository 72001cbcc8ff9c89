//! The workloads and queues whose downtime is counted, and the share of their work that some windows of a run lose.
//!
//! A request is bad if it fails, hangs, or takes longer than the highest latency limit of its workload. A message is bad
//! if it is lost, is later than the highest limit of its queue, or cannot be published.

use clock::Duration;
use measure::figures::queue::delay_limits;
use measure::history::History;
use model::{LatencyQuantile, Model, Source};
use std::ops::Range;

/// Smaller changes, in standard deviations, are noise.
const NOISE: f64 = 3.0;
/// So many bad requests give their share within a third.
const MANY: f64 = 10.0;
/// A loss within the error budget is negligible, if that is within these bounds.
const NEGLIGIBLE: (f64, f64) = (0.005, 0.05);

/// A workload or a queue.
#[derive(Clone, Debug, Default)]
pub(super) struct Subject {
    /// As objectives have it.
    pub(super) name: String,
    /// Its position among the workloads and then the queues.
    pub(super) at: usize,
    /// Its highest limit of a latency or a delay.
    limit_ns: u128,
    /// The share of bad requests that its objectives allow.
    pub(super) allowed: Option<f64>,
    /// The share that may be slow beside that.
    pub(super) may_be_slow: f64,
    /// The share on the stage without faults.
    pub(super) usual: f64,
    /// The share that counts against its budget with everything up.
    pub(super) calm: f64,
}

/// What a subject has had in some windows.
#[derive(Default)]
struct Work {
    issued: f64,
    bad: f64,
    /// By how much its backlog has grown, and the mean of that backlog.
    piled: f64,
    waiting: f64,
    /// Whether nothing arrives because its senders are stuck.
    is_down: bool,
}

impl Subject {
    /// The workloads and queues with a budget, or else all workloads.
    pub(super) fn all(model: &Model) -> Vec<Self> {
        let mut all = Vec::new();
        let mut add = |name, limits: &[(LatencyQuantile, Duration)], availability: Option<f64>| {
            let may_be_late = limits
                .last()
                .map(|(quantile, _)| 1.0 - quantile.probability());
            all.push(Self {
                name,
                at: all.len(),
                limit_ns: limits
                    .last()
                    .map_or(u128::MAX, |(_, limit)| limit.as_nanos().into()),
                allowed: availability.map(|target| 1.0 - target).or(may_be_late),
                may_be_slow: availability.and(may_be_late).unwrap_or(0.0),
                ..Self::default()
            });
        };
        for (at, workload) in model.workloads.iter().enumerate() {
            let slo = model.slo.of_workload(at);
            add(workload.name.clone(), &slo.latency, slo.availability);
        }
        for (at, queue) in model.queues.iter().enumerate() {
            add(
                format!("queues.{}", queue.name),
                delay_limits(model, at),
                None,
            );
        }
        if all.iter().any(|subject| subject.allowed.is_some()) {
            all.retain(|subject| subject.allowed.is_some());
        } else {
            all.truncate(model.workloads.len());
        }
        all
    }

    /// The share of bad requests among those that are usually good, or 0 if it may be noise. The flag tells whether it is
    /// plain: next to none are bad or many are, and none pile up. After a run was cut, all are bad.
    pub(super) fn loss(&self, run: History<'_>, windows: Range<usize>) -> (f64, bool) {
        let work = match self.at.checked_sub(run.model.workloads.len()) {
            _ if windows.end > run.len() => return (1.0, false),
            Some(queue) => self.messages(run, queue, windows),
            None => self.requests(run, windows),
        };
        let (count, usual) = (work.issued.max(1.0), self.usual);
        let share = if work.is_down { 1.0 } else { work.bad / count };
        // Requests may end in a later window than the one that has issued them.
        let beyond = share.clamp(0.0, 1.0) - usual;
        let mut noise = NOISE * (usual * (1.0 - usual) / count).sqrt();
        // Among few requests, a single one that is as bad as some usually are says nothing.
        if usual > 0.0 && !work.is_down {
            noise = noise.max(1.0 / count);
        }
        let is_plain = !is_change(work.piled, 2.0 * work.waiting);
        if beyond > noise {
            (beyond / (1.0 - usual), is_plain && beyond * count >= MANY)
        } else {
            (0.0, is_plain && beyond <= noise / 2.0)
        }
    }

    pub(super) fn is_negligible(&self, loss: f64) -> bool {
        loss <= self
            .allowed
            .unwrap_or(0.0)
            .clamp(NEGLIGIBLE.0, NEGLIGIBLE.1)
    }

    fn requests(&self, run: History<'_>, windows: Range<usize>) -> Work {
        let (mut work, span) = (Work::default(), nanoseconds(run, &windows));
        for window in windows {
            let row = &run.windows.workloads[self.at][window];
            let ended = row.ended.iter().sum::<u64>();
            // Windows count late responses only against a limit for the tail.
            let misses_median = row.late == 0 && row.quantiles[0] > self.limit_ns;
            work.bad += (ended - if misses_median { 0 } else { row.good() }) as f64;
            work.issued += row.issued as f64;
            work.piled += row.issued as f64 - ended as f64;
            work.waiting += run.windows.edges[self.at][window].in_flight as f64 / span;
        }
        // Requests that pile up count at once, and so not again when they end.
        if is_change(work.piled.abs(), 2.0 * work.waiting) {
            work.bad += work.piled;
        }
        let is_closed = matches!(run.model.workloads[self.at].source, Source::Closed { .. });
        work.is_down = is_closed && work.issued == 0.0 && work.piled == 0.0 && work.waiting > 0.0;
        work
    }

    fn messages(&self, run: History<'_>, queue: usize, windows: Range<usize>) -> Work {
        let (mut work, span) = (Work::default(), nanoseconds(run, &windows));
        let (earlier, rows) = run.windows.queues[queue][..windows.end].split_at(windows.start);
        let groups = run.model.queues[queue].consumers.len() as u64;
        for row in rows {
            work.issued += (groups * row.published + row.refused) as f64;
            work.bad += (row.refused + row.lost + row.late) as f64;
            work.piled += (groups * row.published) as f64 - (row.acknowledged + row.lost) as f64;
            work.waiting += row.depth as f64 / span;
        }
        // Once the oldest is late, those that pile up behind it will be.
        if rows.last().is_some_and(|row| row.oldest > self.limit_ns) {
            work.bad += work.piled.max(0.0);
        }
        if work.issued == 0.0
            && let Some(last) = earlier.iter().rposition(|row| row.published > 0)
        {
            let published: u64 = earlier.iter().map(|row| row.published).sum();
            let missing = published as f64 * nanoseconds(run, &(last + 1..windows.end))
                / nanoseconds(run, &(0..last + 1));
            work.is_down = is_change(missing, missing);
        }
        work
    }
}

fn nanoseconds(run: History<'_>, windows: &Range<usize>) -> f64 {
    run.windows.covered[windows.clone()].iter().sum::<u128>() as f64
}

/// Whether a count has risen by more than noise, given the sum of its two values.
pub(super) fn is_change(rise: f64, sum: f64) -> bool {
    rise > NOISE * (sum + 1.0).sqrt()
}
