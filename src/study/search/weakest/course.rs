//! The course of an incident: the bad requests of its onset, of the time that it lasts, and of the recovery.
//!
//! Each workload, and each queue with an objective, has a course of its own. `watch` says what is bad.

use super::staged::Staged;
use super::watch::Watch;
use crate::StudyError;
use crate::measure::recorder::Watcher;
use crate::search::catalogue::Entry;
use crate::trials::trial::Trial;
use crate::trials::variant::Variant;
use clock::{Duration, Instant};
use cluster::EndReason;
use itertools::Itertools;
use model::{Model, QuantileLimits, Source};
use std::ops::Range;

/// From this loss on, all requests are bad but those that were under way.
const ALL: f64 = 0.98;

/// What one incident costs, beyond the bad requests without faults.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Course {
    /// Bad seconds from the onset until it has recovered; if it does not, until the faults end.
    pub(super) bad_s: f64,
    /// The share of bad requests in the measured part.
    pub(super) loss: f64,
    /// If a backlog grows for as long as the faults last: the bad seconds that each second of them adds to the recovery.
    pub(super) aftermath: f64,
    /// The share that stays if it does not recover.
    pub(super) left: f64,
    pub(super) recovery_s: f64,
    /// From the onset to the end of the measured part.
    pub(super) length_s: f64,
    /// Whether a longer fault would only cost more of the same: nothing piles up, it recovers, and the measured part has
    /// no loss or a clear one.
    pub(super) is_plain: bool,
}

impl Course {
    pub(super) fn mean(all: &[Self]) -> Self {
        let mean = |of: fn(&Self) -> f64| all.iter().map(of).sum::<f64>() / all.len().max(1) as f64;
        Self {
            bad_s: mean(|it| it.bad_s),
            loss: mean(|it| it.loss),
            aftermath: mean(|it| it.aftermath),
            left: mean(|it| it.left),
            recovery_s: mean(|it| it.recovery_s),
            length_s: mean(|it| it.length_s),
            is_plain: all.iter().all(|it| it.is_plain),
        }
    }
}

/// The courses of some replications, each by the subjects of a [`Scale`].
#[derive(Clone, Debug, Default)]
pub(super) struct Courses(pub(super) Vec<Vec<Course>>);

impl Courses {
    /// By replication.
    pub(super) fn of(&self, subject: usize) -> Vec<Course> {
        self.0.iter().map(|all| all[subject]).collect()
    }

    pub(super) fn are_plain(&self) -> bool {
        self.0.iter().flatten().all(|it| it.is_plain)
    }

    /// Whether another replication may cost something else: not if each subject loses nothing, or plainly everything.
    pub(super) fn may_vary(&self) -> bool {
        let is_none = |it: &Course| it.bad_s == 0.0 && it.left == 0.0;
        let is_all = |it: &Course| it.is_plain && it.loss >= ALL;
        !self.0.iter().flatten().all(|it| is_none(it) || is_all(it))
    }

    /// Whether most replications do not recover.
    pub(super) fn is_stuck(&self) -> bool {
        let is_stuck = |all: &&Vec<Course>| all.iter().any(|it| it.left > 0.0);
        2 * self.0.iter().filter(is_stuck).count() > self.0.len()
    }
}

/// Whose bad minutes are counted: the workloads and queues with a budget, or else all workloads.
#[derive(Clone, Debug)]
pub(super) struct Scale(pub(super) Vec<Subject>);

/// A workload or a queue.
#[derive(Clone, Debug)]
pub(super) struct Subject {
    /// As objectives have it.
    pub(super) name: String,
    pub(super) kind: SubjectKind,
    /// Its position among the workloads, or among the queues.
    pub(super) at: usize,
    /// Its highest limit of a latency or a delay.
    pub(super) limit_ns: u64,
    /// The share of bad requests that its objectives allow.
    pub(super) allowed: Option<f64>,
    /// The share that may be slow beside that.
    may_be_slow: f64,
    /// The share on the stage without faults.
    pub(super) usual: f64,
    /// The share that counts against its budget with everything up.
    pub(super) calm: f64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SubjectKind {
    Open,
    Closed,
    /// With so many groups of consumers.
    Queue(u64),
}

impl Scale {
    /// Measures what is usual by these replications.
    pub(super) fn of(
        model: &Model,
        staged: &Staged<'_>,
        replications: Range<u32>,
    ) -> Result<Self, StudyError> {
        let mut all = Vec::new();
        let mut add = |name, kind, at, limits: &QuantileLimits, availability: Option<f64>| {
            let highest = limits.last();
            let may_be_late = highest.map(|(quantile, _)| 1.0 - quantile.probability());
            all.push(Subject {
                name,
                kind,
                at,
                limit_ns: highest.map_or(u64::MAX, |(_, limit)| limit.as_nanos()),
                allowed: availability.map(|target| 1.0 - target).or(may_be_late),
                may_be_slow: availability.and(may_be_late).unwrap_or(0.0),
                usual: 0.0,
                calm: 0.0,
            });
        };
        for (at, workload) in model.workloads.iter().enumerate() {
            let (name, slo) = (workload.name.clone(), model.slo.of_workload(at));
            let kind = match workload.source {
                Source::Closed { .. } => SubjectKind::Closed,
                _ => SubjectKind::Open,
            };
            add(name, kind, at, &slo.latency, slo.availability);
        }
        // An order is late if one of its messages alone takes longer than the whole may.
        let orders = model
            .orders
            .as_ref()
            .filter(|_| !model.slo.completion.is_empty());
        let of_orders = model
            .publishers()
            .into_iter()
            .positions(|all| orders.is_some_and(|it| all.contains(&it.workload)));
        let own = model.slo.queues.iter().map(|(at, limits)| (*at, limits));
        for (at, limits) in own
            .chain(of_orders.map(|at| (at, &model.slo.completion)))
            .unique_by(|it| it.0)
        {
            let queue = &model.queues[at];
            let kind = SubjectKind::Queue(queue.consumers.len() as u64);
            add(format!("queues.{}", queue.name), kind, at, limits, None);
        }
        if all.iter().any(|it| it.allowed.is_some()) {
            all.retain(|it| it.allowed.is_some());
        }
        let mut scale = Self(all);
        let usual = scale.watch(staged, &[], None, replications)?;
        for (at, subject) in scale.0.iter_mut().enumerate() {
            subject.usual = Course::mean(&usual.of(at)).loss;
            subject.calm = (subject.usual - subject.may_be_slow).max(0.0);
        }
        Ok(scale)
    }

    /// Counts the requests that fail in these runs without faults.
    pub(super) fn add_failures(&mut self, calm: &Variant<'_>) {
        for subject in &mut self.0 {
            let availability = calm.mean(&format!("{}.availability", subject.name));
            subject.calm = subject.calm.max(1.0 - availability.unwrap_or(1.0));
        }
    }

    /// As [`Self::watch`], at a glance as long as the courses are plain.
    pub(super) fn watch_quickly(
        &self,
        staged: &Staged<'_>,
        entries: &[&Entry],
        replications: Range<u32>,
    ) -> Result<Courses, StudyError> {
        let mut courses = Courses::default();
        for at in replications.clone() {
            let look = |brief: &Staged<'_>| {
                Ok(Some(self.watch(brief, entries, None, at..at + 1)?).filter(Courses::are_plain))
            };
            if !staged.usual.swings
                && let Some(found) = staged.at_a_glance(entries, look)?
            {
                courses.0.extend(found.0);
            } else {
                let rest = self.watch(staged, entries, None, at..replications.end)?;
                courses.0.extend(rest.0);
                break;
            }
        }
        Ok(courses)
    }

    /// The courses of some replications, in which the faults end with the measured part, and may have a shorter `length`;
    /// none if they cannot happen together.
    pub(super) fn watch(
        &self,
        staged: &Staged<'_>,
        entries: &[&Entry],
        length: Option<Duration>,
        replications: Range<u32>,
    ) -> Result<Courses, StudyError> {
        let (stage, bench) = (staged.stage.fitted(entries), &staged.bench);
        let length = length.unwrap_or(stage.length());
        let passed = entries.iter().filter_map(|entry| entry.passes);
        let passed = passed.map(|time| stage.settled.saturating_add(time));
        let over = passed.fold(stage.end, Duration::max);
        let duration = over.saturating_add(stage.awaited);
        let Some(model) = bench.model(
            &stage
                .ending(entries, length, duration.saturating_sub(stage.end))
                .sets(),
        ) else {
            return Ok(Courses::default());
        };
        let courses = |replication| {
            let progress = bench.progress;
            progress.claim(duration);
            let mut watch = Watch::new(self, &stage, over, progress);
            let mut trial = Trial::new(&model, &bench.options, progress, replication);
            let ended = trial.run(&mut watch);
            trial.discard();
            progress.go_on()?;
            progress.advance((Instant::ZERO + duration).since(ended.at));
            progress.finish_one();
            bench.count(ended.events, ended.violations.len() as u64);
            Ok(watch.courses(matches!(ended.reason, EndReason::Limit(_))))
        };
        let all = bench
            .progress
            .step(|| replications.map(courses).try_collect());
        all.unwrap_or(Err(StudyError::Stopped)).map(Courses)
    }
}
