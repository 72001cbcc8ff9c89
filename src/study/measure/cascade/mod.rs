//! The cascade in one replication: the damage that spreads to other requests, or outlasts a fault.
//!
//! What is normal comes from the time before the first fault. Beside scheduled faults, recurring ones are a part of that.

mod spread;

use super::counters::succeeded;
use super::exposure::{Exposure, Hit};
use super::figures::ModelParts;
use super::figures::queue::QueueTotals;
use super::recovery::{Health, LATEST_END, Subject};
use super::schedule::Schedule;
use super::windows::{QUANTILES, Windows, WorkloadWindow};
use clock::{Duration, Instant};
use model::{EventId, Model, timeline};
use policy::Outcome;
use spread::Spread;
use std::borrow::Cow;
use std::ops::Range;

/// A shorter time between two faults cannot show a recovery.
const MIN_WINDOWS: usize = 3;
/// The same where it is measured in steps.
const MIN_LULL: Duration = Duration::from_secs(2);
/// A queue without an SLO is often empty when it is looked at. Its messages usually count as this old.
const MIN_AGE: Duration = Duration::from_millis(250);

/// What `figures/cascade.rs` reports.
#[derive(Clone, PartialEq, Debug)]
pub struct Cascade {
    /// `None` if no fault ends early enough to tell.
    pub(crate) workloads: Vec<Option<Recovery>>,
    pub(crate) queues: Vec<Option<Recovery>>,
    /// The failed requests of the workloads that no fault has hit, and all their requests.
    pub(crate) collateral: (u64, u64),
    pub(crate) services: usize,
    pub(crate) amplification: Option<f64>,
}

/// When a workload or a queue is healthy again; the better one first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Recovery {
    After(Duration),
    NotInThisRun,
}

impl Recovery {
    pub(crate) fn time(self) -> Option<Duration> {
        match self {
            Self::After(time) => Some(time),
            Self::NotInThisRun => None,
        }
    }
}

/// One occurrence of a fault, a deployment or a config change.
struct Strike<'a> {
    start: Instant,
    /// From when its recovery counts: its end, or its start if it has none. `None` if that is after the run.
    end: Option<Instant>,
    hit: &'a Hit,
}

/// The strikes of a replication, by their start.
struct Strikes<'a> {
    all: Vec<Strike<'a>>,
    are_recurring: bool,
    has_steps: bool,
    schedule: &'a Schedule,
}

impl Cascade {
    /// `None` if no fault has struck, or requests have no windows. `log` has each fault with its start and its end.
    pub(crate) fn of(
        parts: &ModelParts<'_>,
        windows: &Windows,
        schedule: &Schedule,
        log: &[(usize, Instant, Instant)],
    ) -> Option<Self> {
        if !parts.has_faults || windows.workloads.iter().any(Vec::is_empty) {
            return None;
        }
        let model = parts.model;
        let exposure = parts
            .exposure
            .get_or_init(|| Exposure::of(model, &parts.edges));
        let strikes = Strikes::of(exposure, log, schedule, !windows.steps.ends.is_empty());
        let before = windows_before(strikes.all.first()?.start, schedule);
        let count = Some(windows.covered.len()).filter(|count| *count > before.end)?;
        // The windows from the first fault on, until one hits a workload or a service itself.
        let unhit = |is_hit: &dyn Fn(&Hit) -> bool| {
            let own = strikes.all.iter().find(|strike| is_hit(strike.hit));
            before.end..own.map_or(count, |strike| schedule.window_of(strike.start).min(count))
        };
        let subjects = Vec::from_iter(subjects(model, windows, schedule, &before));
        let mut workloads = Vec::from_iter(subjects.iter().map(|one| strikes.recovery(one)));
        let ends = subjects.iter().map(|one| strikes.trouble_end(one));
        let (start, end) = (strikes.all[0].start, ends.max().unwrap_or(schedule.end));
        let span =
            before.end..(end.as_nanos().div_ceil(schedule.window.as_nanos()) as usize).min(count);
        let covered = windows.covered[span.clone()].iter().sum::<u128>();
        let part = (end.since(start).as_nanos() as f64 / covered as f64).min(1.0);
        let queues = workloads.split_off(model.workloads.len());

        let (mut failed, mut requests) = (0, 0);
        for (workload, subject) in subjects[..model.workloads.len()].iter().enumerate() {
            let is_hit = |hit: &Hit| hit.workloads.contains(&workload);
            let own = strikes.all.iter().find(|strike| is_hit(strike.hit));
            let until = own.map_or(end, |strike| strike.start.min(end));
            let (ends, steps) = subject.steps;
            // Only windows have the requests that fail after the end of the run.
            let rows = if strikes.has_steps && until < schedule.end {
                let [first, last] = [start, until].map(|at| ends.partition_point(|end| *end <= at));
                &steps[first..last]
            } else {
                &windows.workloads[workload][before.end..unhit(&is_hit).end.min(span.end)]
            };
            for row in rows {
                let judged = row.judged();
                (failed, requests) = (failed + judged - succeeded(&row.ended), requests + judged);
            }
        }

        let (spread, services) = (
            Spread::new(model, windows, exposure, before.clone()),
            0..model.services.len(),
        );
        let suffers = |service: &usize| {
            spread.suffers(*service, unhit(&|hit| hit.services.contains(service)))
        };
        Some(Self {
            workloads,
            queues,
            collateral: (failed, requests),
            services: services.clone().filter(suffers).count(),
            amplification: services
                .filter_map(|service| spread.amplification(service, &span, part))
                .reduce(f64::max),
        })
    }
}

impl<'a> Strikes<'a> {
    fn of(
        exposure: &'a Exposure,
        log: &[(usize, Instant, Instant)],
        schedule: &'a Schedule,
        has_steps: bool,
    ) -> Self {
        let in_run = |time: Option<Instant>| time.filter(|time| *time < schedule.end);
        let strike = |start, end, hit| {
            Some(Strike {
                start: in_run(start)?,
                end: in_run(end),
                hit,
            })
        };
        let mut all = Vec::from_iter(
            exposure
                .events
                .iter()
                .filter_map(|(event, hit)| strike(event.start, event.end.or(event.start), hit)),
        );
        let are_recurring = all.is_empty();
        if are_recurring {
            all.extend(log.iter().filter_map(|&(fault, start, end)| {
                let (_, hit) = exposure
                    .events
                    .iter()
                    .find(|(event, _)| event.id == EventId::Fault(fault))?;
                strike(Some(start), Some(end), hit)
            }));
        }
        Self {
            all,
            are_recurring,
            has_steps: has_steps && !are_recurring,
            schedule,
        }
    }

    /// The times from the end of all faults that pass until the next one begins; without steps, until its window does.
    fn lulls(&self) -> Vec<(Instant, Instant)> {
        let (schedule, mut lulls, mut over) = (self.schedule, Vec::new(), None);
        for (number, strike) in self.all.iter().enumerate() {
            over = over.max(strike.end);
            let next = self.all.get(number + 1).map(|next| next.start);
            let until = match next {
                Some(start) if self.has_steps => start,
                Some(start) => {
                    Instant::ZERO
                        + schedule
                            .window
                            .saturating_mul(schedule.window_of(start) as u64)
                }
                None => schedule.end,
            };
            let is_long = |from: &mut Instant| match next {
                Some(_) if self.has_steps => *from + MIN_LULL <= until,
                _ => schedule.window_of(*from) + MIN_WINDOWS <= schedule.window_of(until),
            };
            if let Some(from) = over.take_if(is_long) {
                lulls.push((from, until));
            }
        }
        lulls
    }

    /// When it has recovered from the last fault. One without an end, and without a harm that passes, lasts as long as the run.
    fn trouble_end(&self, subject: &Subject<'_>) -> Instant {
        let lull = self
            .lulls()
            .pop()
            .filter(|(_, until)| *until == self.schedule.end);
        let end = lull.and_then(|lull| Some(lull.0 + subject.recovery(lull)?));
        let last_start = self.all.last().map(|strike| strike.start);
        end.filter(|end| Some(*end) > last_start)
            .unwrap_or(self.schedule.end)
    }

    /// The longest recovery. One that the next fault interrupts goes on after that.
    fn recovery(&self, subject: &Subject<'_>) -> Option<Recovery> {
        let (mut longest, mut ill_since, mut waited) = (None, None, Duration::ZERO);
        for (from, until) in self.lulls() {
            let since = *ill_since.get_or_insert(from);
            waited = waited.saturating_add(until.since(from));
            if let Some(time) = subject.recovery((from, until)) {
                longest = longest.max(Some(Recovery::After((from + time).since(since))));
                (ill_since, waited) = (None, Duration::ZERO);
            }
        }
        if waited.as_secs_f64() >= (1.0 - LATEST_END) * self.schedule.end.as_secs_f64() {
            return Some(Recovery::NotInThisRun);
        }
        // A run may always end just after a recurring fault.
        longest.filter(|_| ill_since.is_none() || self.are_recurring)
    }
}

/// Each workload and then each queue.
pub(crate) fn subjects<'a>(
    model: &'a Model,
    windows: &'a Windows,
    schedule: &'a Schedule,
    before: &'a Range<usize>,
) -> impl Iterator<Item = Subject<'a>> {
    let workloads = windows
        .workloads
        .iter()
        .enumerate()
        .map(|(workload, rows)| (Health::of(model, workload), Cow::from(rows)));
    let queues = windows.queues.iter().enumerate().map(|(queue, rows)| {
        let limits = model
            .slo
            .queues
            .iter()
            .filter(|(of, _)| *of == queue)
            .flat_map(|(_, limits)| limits);
        // A backlog that still grows at the end has not recovered just because it is still within its SLO.
        let ages = rows.iter().map(|row| row.oldest);
        let is_growing = !before.is_empty() && ages.clone().next_back() == ages.max();
        let health = Health {
            share: 0.0,
            slowest: limits
                .map(|(_, limit)| *limit)
                .max()
                .filter(|_| !is_growing),
            is_closed: false,
            promised: Default::default(),
        };
        (health, rows.iter().map(as_requests).collect())
    });
    let (all, steps) = (workloads.chain(queues).enumerate(), &windows.steps);
    all.map(|(number, (health, rows))| {
        let own = steps.rows.get(number).map_or(&[][..], Vec::as_slice);
        // If the first event is in the first window, only the step that it ends shows what is normal.
        let normal = if before.is_empty() && steps.ends.first() > Some(&Instant::ZERO) {
            &own[..1]
        } else {
            &rows[before.clone()]
        };
        Subject {
            health: health.as_before(normal),
            windows: (schedule.window, rows),
            steps: (&steps.ends, own),
        }
    })
}

/// The windows that show a model before its first scheduled fault; none if it has no such fault.
pub fn before_faults(model: &Model, schedule: &Schedule) -> Range<usize> {
    let mut faults = timeline(model)
        .into_iter()
        .filter(|event| !event.id.is_load());
    let onset = faults
        .find_map(|event| event.start)
        .filter(|start| *start < schedule.end);
    windows_before(onset.unwrap_or(Instant::ZERO), schedule)
}

/// The second half of the time before it, in which caches have filled and leaders are elected.
pub fn windows_before(onset: Instant, schedule: &Schedule) -> Range<usize> {
    let end = schedule.window_of(onset);
    end / 2..end
}

/// The messages of a window as requests that take as long as the oldest has waited.
pub(super) fn as_requests(row: &QueueTotals) -> WorkloadWindow {
    let mut window = WorkloadWindow {
        issued: row.published.max(row.acknowledged) + row.refused,
        ..WorkloadWindow::default()
    };
    window.ended[Outcome::Success as usize] = window.issued;
    let mut ages = [row.oldest as u64; QUANTILES.len()];
    ages[QUANTILES.len() - 1] = ages[0].max(MIN_AGE.as_nanos());
    window.measure(ages);
    window
}
