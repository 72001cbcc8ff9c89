//! The work of each workload and queue without a trigger, and what a run loses beyond that.

use clock::{Duration, Instant};
use measure::cascade::windows_before;
use measure::counters::succeeded;
use measure::history::History;
use measure::recovery::{CHANCE, falls_short};
use model::{Model, Source};
use std::ops::Range;

/// Late work comes in bursts, so up to this share more than usual is no finding. An SLO for the p99 allows as much.
const TOLERATED_LATENESS: f64 = 0.01;

/// A system without a trigger.
#[derive(Clone, Default)]
pub(super) struct Normal {
    /// The requests per second of all workloads.
    pub(super) load: f64,
    /// Workloads, and then queues.
    pub(super) subjects: Vec<Subject>,
}

/// A workload or a queue without a trigger.
#[derive(Clone, Copy, Default)]
pub(super) struct Subject {
    pub(super) rate: f64,
    /// If not, it cannot be judged.
    pub(super) is_healthy: bool,
    work: Work,
}

/// The requests or messages of some windows.
#[derive(Clone, Copy, Default)]
pub(super) struct Work {
    pub(super) seconds: f64,
    pub(super) issued: f64,
    pub(super) ended: f64,
    failed: f64,
    late: f64,
    in_flight: f64,
}

/// The work that is lost beyond what is usual, and beyond chance.
pub(super) struct Lost {
    pub(super) failed: f64,
    /// It has ended late, or is still waiting.
    pub(super) late: f64,
    /// The work that a second of these windows has on average.
    pub(super) rate: f64,
}

impl Normal {
    /// A subject is healthy if it never needs as long as a `slow_recovery`.
    pub(super) fn of(calm: History<'_>, onset: Duration, slow_recovery: Duration) -> Self {
        let subjects = Vec::from_iter(recoveries(calm, onset).into_iter().enumerate().map(
            |(subject, recovery)| {
                let work = Work::of(calm, subject, measured(calm));
                Subject {
                    rate: work.issued / work.seconds,
                    is_healthy: recovery.is_some_and(|time| time < slow_recovery),
                    work,
                }
            },
        ));
        Self {
            load: subjects[..calm.model.workloads.len()]
                .iter()
                .map(|subject| subject.rate)
                .sum(),
            subjects,
        }
    }

    pub(super) fn lost(&self, run: History<'_>, subject: usize, windows: Range<usize>) -> Lost {
        let (
            Subject {
                rate, work: usual, ..
            },
            own,
        ) = (self.subjects[subject], Work::of(run, subject, windows));
        let beyond = |count: f64, usually: f64, tolerated: f64| {
            // The run without a trigger is short, so its own count is uncertain.
            let at_most =
                (usually + CHANCE / 2.0 * usually.sqrt()) / usual.ended.max(1.0) + tolerated;
            let is_more = count > 0.0
                && (at_most == 0.0 || falls_short(own.ended - count, own.ended, 1.0 - at_most));
            if is_more {
                count - own.ended * usually / usual.ended.max(1.0)
            } else {
                0.0
            }
        };
        // Users who wait for a response send nothing meanwhile.
        let is_closed = run
            .model
            .workloads
            .get(subject)
            .is_some_and(|workload| matches!(workload.source, Source::Closed { .. }));
        let wanted = if is_closed {
            own.issued.max(rate * own.seconds)
        } else {
            own.issued
        };
        // More load has more work in flight.
        let in_flight =
            usual.in_flight * (wanted / own.seconds / rate.max(f64::MIN_POSITIVE)).max(1.0);
        let variance = 1.0
            + 2.0 * in_flight
            + if is_closed {
                wanted * (1.0 + own.seconds / usual.seconds)
            } else {
                0.0
            };
        let waiting = Some(wanted - own.ended).filter(|waiting| {
            *waiting > 2.0 * (in_flight - usual.in_flight) + CHANCE * variance.sqrt()
        });
        Lost {
            failed: beyond(own.failed, usual.failed, 0.0),
            late: beyond(own.late, usual.late, TOLERATED_LATENESS) + waiting.unwrap_or(0.0),
            rate: wanted.max(own.ended).max(1.0) / own.seconds,
        }
    }
}

impl Subject {
    /// By Little's law.
    pub(super) fn mean_time_s(&self) -> f64 {
        self.work.in_flight / self.rate
    }
}

impl Work {
    pub(super) fn of(run: History<'_>, subject: usize, windows: Range<usize>) -> Self {
        let nanoseconds = run.windows.covered[windows.clone()].iter().sum::<u128>() as f64;
        let mut sum = Self {
            seconds: nanoseconds / 1e9,
            ..Self::default()
        };
        for window in windows {
            let (issued, done, failed, late, in_flight) =
                match subject.checked_sub(run.model.workloads.len()) {
                    Some(queue) => {
                        let (row, groups) = (
                            &run.windows.queues[queue][window],
                            run.model.queues[queue].consumers.len() as u64,
                        );
                        (
                            groups * row.published,
                            row.acknowledged,
                            row.lost,
                            row.overdue,
                            row.depth,
                        )
                    }
                    None => {
                        let row = &run.windows.workloads[subject][window];
                        let done = succeeded(&row.ended);
                        (
                            row.issued,
                            done,
                            row.ended.iter().sum::<u64>() - done,
                            row.overdue,
                            run.windows.edges[subject][window].in_flight,
                        )
                    }
                };
            sum.issued += issued as f64;
            sum.ended += (done + failed) as f64;
            sum.failed += failed as f64;
            sum.late += late as f64;
            sum.in_flight += in_flight as f64 / nanoseconds;
        }
        sum
    }

    pub(super) fn good(&self) -> f64 {
        self.ended - self.failed - self.late
    }
}

/// The windows from the onset on.
pub(super) fn measured(run: History<'_>) -> Range<usize> {
    run.schedule.window_of(run.schedule.warmup_end)..run.len()
}

/// By workload and then queue: the `time_to_recover` after a trigger that is `over` at some time.
pub(super) fn recoveries(run: History<'_>, over: Duration) -> Vec<Option<Duration>> {
    let before = windows_before(run.schedule.warmup_end, run.schedule);
    run.recoveries(&before, Instant::ZERO + over, None)
}

pub(super) fn is_batch(model: &Model, subject: usize) -> bool {
    model
        .workloads
        .get(subject)
        .is_some_and(|workload| matches!(workload.source, Source::Batch { .. }))
}
