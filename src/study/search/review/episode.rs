//! Runs in which something happens: how many requests are lost, and whether the system comes back.

use super::Retries;
use crate::StudyError;
use crate::measure::cascade::before_faults;
use crate::measure::causes::calls;
use crate::measure::history::History;
use crate::measure::key::{Figure, Kind};
use crate::measure::objectives::{Judged, Judgement, ObjectiveVerdict};
use crate::measure::schedule::Schedule;
use crate::measure::windows::Windows;
use crate::record::replication::ReplicationResult;
use crate::trials::bench::Bench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::variant::Variant;
use clock::{Duration, Instant};
use model::Model;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// Calls with fewer attempts each are not worth a look.
const MIN_ATTEMPTS: f64 = 1.01;

/// The replications of a run in which something happens.
pub(super) struct Episode<'a> {
    pub(super) courses: Vec<Course>,
    pub(super) window_s: f64,
    pub(super) variant: Variant<'a>,
    pub(super) judgement: Judgement,
}

impl Episode<'_> {
    /// The worst harm that it does for good.
    pub(super) fn harm(&self) -> Option<ObjectiveVerdict> {
        let is_harm =
            |judged: &Judged| judged.one.objective.harm().is_some() && judged.margin < 0.0;
        self.judgement.only(is_harm).shown().into_iter().next()
    }

    /// The share of its requests that fail or are late.
    pub(super) fn lost(&self) -> f64 {
        self.courses.iter().map(|it| it.lost).sum::<f64>() / self.courses.len() as f64
    }
}

/// One replication.
pub(super) struct Course {
    /// By window: the requests that came, and those that were answered in time.
    pub(super) offered: Vec<f64>,
    pub(super) good: Vec<f64>,
    /// The share of the requests after the warm-up that failed or were late.
    pub(super) lost: f64,
    /// The time until it was healthy again; `None` if it was not.
    pub(super) recovery: Option<Duration>,
}

/// Runs these replications of a model, whose trouble is `over` at some time.
pub(super) fn episode<'a>(
    bench: &Bench<'a>,
    model: Model,
    over: Instant,
    numbers: Range<u32>,
) -> Result<Episode<'a>, StudyError> {
    let effort = Effort::ONCE.numbered_from(numbers.start);
    let mut outcome = bench.prepare(model.clone(), &Conditions::default(), effort)?;
    let schedule = Schedule::of(&model, outcome.variant.warmup());
    let courses = Mutex::new(BTreeMap::new());
    let read = |run: &mut ReplicationResult, windows: &Windows, schedule: &Schedule| {
        let (model, is_cut) = (&model, run.cut.is_some());
        let course = course(
            History {
                model,
                schedule,
                windows,
                is_cut,
            },
            over,
        );
        let mut all = courses.lock().unwrap_or_else(PoisonError::into_inner);
        all.insert(run.replication, course);
    };
    bench.extend_reading(vec![(&mut outcome, numbers.len() as u32)], Some(&read))?;
    let courses = courses.into_inner().unwrap_or_else(PoisonError::into_inner);

    Ok(Episode {
        courses: courses.into_values().collect(),
        window_s: schedule.window.as_secs_f64(),
        judgement: outcome.judgement,
        variant: outcome.variant,
    })
}

fn course(run: History<'_>, over: Instant) -> Course {
    let (windows, schedule) = (run.windows, run.schedule);
    let (mut offered, mut good) = (vec![0.0; schedule.windows()], vec![0.0; schedule.windows()]);
    for rows in &windows.workloads {
        for ((row, offered), good) in rows.iter().zip(&mut offered).zip(&mut good) {
            *offered += row.issued as f64;
            *good += row.good() as f64;
        }
    }
    let first = schedule.window_of(schedule.warmup_end);
    let [all, answered] = [&offered, &good].map(|counts| counts.iter().skip(first).sum::<f64>());
    let recoveries = run.recoveries(&before_faults(run.model, schedule), over, None);
    let mut recoveries = recoveries.into_iter().take(windows.workloads.len());
    Course {
        lost: (1.0 - answered / all.max(1.0)).max(0.0),
        recovery: recoveries.try_fold(Duration::ZERO, |longest, next| Some(longest.max(next?))),
        offered,
        good,
    }
}

/// The calls that are retried, the one with the most attempts first.
pub(super) fn retries(variant: &Variant<'_>) -> Vec<Retries> {
    let mut retried = Vec::new();
    for (call, settings) in calls(&variant.model) {
        if settings.layers.iter().any(|layer| layer == "retry")
            && let Some(policy) = settings.policy
            && let Some(attempts) = variant.mean(Kind::Call.key(&call, Figure::Amplification))
            && attempts >= MIN_ATTEMPTS
        {
            retried.push(Retries {
                call,
                policy,
                attempts,
            });
        }
    }
    retried.sort_by(|a, b| b.attempts.total_cmp(&a.attempts));
    retried
}
