//! The course of an incident: the bad requests of its onset, of the time that it lasts, and of the recovery.
//!
//! Each workload, and each queue with an objective, has a course of its own. `subject` says what is bad.

use super::minutes::Odds;
use super::staged::Staged;
use super::subject::{Subject, is_change};
use crate::catalogue::{Entry, Kind, YEAR};
use crate::losses::moving;
use clock::{Duration, Instant};
use measure::cascade::windows_before;
use measure::history::History;
use measure::key::Figure;
use model::Model;
use record::error::StudyError;
use std::ops::Range;
use trials::effort::Effort;
use trials::follow::Following;
use trials::phases::Phases;
use trials::variant::Variant;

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
    /// The share that is still bad when the run ends, and that no draining backlog explains.
    pub(super) left: f64,
    /// Whether it has such a share, and has not recovered.
    is_stuck: bool,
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
            is_stuck: all.iter().any(|course| course.is_stuck),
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
        let is_stuck = |all: &&Vec<Course>| all.iter().any(|course| course.is_stuck);
        2 * self.0.iter().filter(is_stuck).count() > self.0.len()
    }
}

/// Whose bad minutes are counted: the workloads and queues with a budget, or else all workloads.
#[derive(Clone, Debug)]
pub(super) struct Scale(pub(super) Vec<Subject>);

impl Scale {
    /// Measures what is usual by these replications.
    pub(super) fn of(
        model: &Model,
        staged: &Staged<'_>,
        replications: Range<u32>,
    ) -> Result<Self, StudyError> {
        let mut scale = Self(Subject::all(model));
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
            if let Some(workload) = calm.model.workloads.get(subject.at)
                && let Some(availability) = calm.mean(Figure::Availability.of(workload))
            {
                subject.calm = subject.calm.max(1.0 - availability);
            }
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
        let (is_whole, length) = (length.is_none(), length.unwrap_or(stage.length()));
        let passed = entries.iter().filter_map(|entry| entry.passes);
        let passed = passed.map(|time| stage.settled.saturating_add(time));
        let over = passed.fold(stage.end, Duration::max);
        let wait = over.saturating_sub(stage.end).saturating_add(stage.awaited);
        let conditions = stage.ending(entries, length, wait);
        let Some(model) = bench.model(&conditions.sets()) else {
            return Ok(Courses::default());
        };
        let incident = Incident {
            subjects: &self.0,
            phases: *stage,
            started: over.saturating_add(stage.starting),
        };
        let following = Following {
            window: Some(stage.window()),
            has_resources: true,
            is_over: Some(&|run| incident.is_over(run)),
        };
        let effort = Effort::exactly(replications.len() as u32).numbered_from(replications.start);
        let crashes = entries
            .iter()
            .filter(|entry| is_whole && matches!(entry.kind, Kind::Refusing | Kind::Silent));
        let moved = moving(
            &model,
            &Vec::from_iter(crashes.filter_map(|entry| Some(entry.place?.0))),
        );
        let courses = bench.follow(model, &conditions, effort, following, |run| {
            incident.courses(run)
        })?;
        // A loss counts for as long as its fault lasts, unless it ends when the instances have moved to other nodes.
        let (odds, goes_on) = (
            Odds::of(entries, 1.0),
            courses.iter().flatten().any(|course| course.loss > 0.0),
        );
        let is_outlasted = |time: Duration| {
            time.saturating_add(length).as_secs_f64() < odds.share * YEAR / odds.per_year
        };
        match moved.filter(|time| goes_on && *time > stage.reaction() && is_outlasted(*time)) {
            Some(time) => self.watch(&staged.on(stage.delayed(time)), entries, None, replications),
            None => Ok(Courses(courses)),
        }
    }
}

/// Reads the courses from the windows of a run.
struct Incident<'a> {
    subjects: &'a [Subject],
    phases: Phases,
    /// From here on, all instances are back.
    started: Duration,
}

impl Incident<'_> {
    /// The windows in which the faults begin, the measured part begins, and both end.
    fn edges(&self, run: History<'_>) -> [usize; 3] {
        let Phases {
            onset,
            settled,
            end,
            ..
        } = self.phases;
        let [onset, end] = [onset, end].map(|time| run.schedule.window_of(Instant::ZERO + time));
        [
            onset,
            settled
                .as_nanos()
                .div_ceil(run.schedule.window.as_nanos() + 1) as usize,
            end,
        ]
    }

    fn recoveries(&self, run: History<'_>) -> Vec<Option<Duration>> {
        let before = windows_before(Instant::ZERO + self.phases.onset, run.schedule);
        run.recoveries(&before, Instant::ZERO + self.phases.end, None)
    }

    /// What a subject still loses in the last windows, which are half as many as those of the measured part.
    fn left(&self, subject: &Subject, run: History<'_>) -> f64 {
        let [_, settled, end] = self.edges(run);
        let first = run.len().saturating_sub((end - settled) / 2).max(end);
        let (loss, _) = subject.loss(run, first..run.len() + usize::from(run.is_cut));
        if subject.is_negligible(loss) {
            0.0
        } else {
            loss
        }
    }

    /// Whether a longer run would add nothing to the downtime.
    fn is_over(&self, run: History<'_>) -> bool {
        let [_, settled, end] = self.edges(run);
        run.len() >= end + (end - settled) / 2
            && run.end() >= Instant::ZERO + self.started + run.schedule.window
            && self
                .subjects
                .iter()
                .all(|subject| self.left(subject, run) == 0.0)
    }

    /// The mean number of requests and messages that wait in a window.
    fn queued(&self, run: History<'_>, window: usize) -> f64 {
        let Some(span) = run.windows.covered.get(window) else {
            return 0.0;
        };
        let queues = self
            .subjects
            .iter()
            .filter_map(|subject| subject.at.checked_sub(run.model.workloads.len()));
        let messages = queues.map(|queue| run.windows.queues[queue][window].depth);
        let requests = run.windows.services.iter().map(|rows| rows[window].queue);
        requests.chain(messages).sum::<u128>() as f64 / *span as f64
    }

    fn courses(&self, run: History<'_>) -> Vec<Course> {
        let ([onset, settled, end], window_s) =
            (self.edges(run), run.schedule.window.as_secs_f64());
        let edges = [onset, settled.midpoint(end), end, run.len()];
        let [before, middle, most, last] =
            edges.map(|edge| self.queued(run, edge.saturating_sub(1)));
        let grows = !run.is_cut && is_change(most - middle, most + middle);
        let is_queueing = is_change(middle.max(most) - before, before + 1.0);
        // A backlog that is on its way down when the run ends takes this many times as long.
        let draining = (grows && is_change(most - last, most + last)).then(|| most / (most - last));
        let (recoveries, length_s) = (self.recoveries(run), self.phases.length().as_secs_f64());
        let waited = run.end().since(Instant::ZERO + self.phases.end);
        let course = |subject: &Subject| {
            let bad_s = |windows: Range<usize>| {
                window_s * windows.len() as f64 * subject.loss(run, windows).0
            };
            let ((loss, is_plain), left) =
                (subject.loss(run, settled..end), self.left(subject, run));
            let longer = if left > 0.0 { draining } else { Some(1.0) };
            // The faults end within a window, whose first part belongs to them.
            let rest_s = loss * (self.phases.end.as_secs_f64() - window_s * end as f64);
            let after_s: f64 = (end..run.len())
                .map(|window| bad_s(window..window + 1))
                .sum();
            let after_s = longer.unwrap_or(0.0) * (after_s - rest_s).max(0.0);
            let recovery = recoveries[subject.at];
            Course {
                bad_s: bad_s(onset..settled) + bad_s(settled..end) + rest_s + after_s,
                loss,
                aftermath: if grows { after_s / length_s } else { 0.0 },
                left: if longer.is_none() { left } else { 0.0 },
                is_stuck: longer.is_none() && recovery.is_none(),
                recovery_s: recovery
                    .unwrap_or(waited.mul_f64(longer.unwrap_or(1.0)))
                    .as_secs_f64(),
                length_s,
                is_plain: is_plain && left == 0.0 && !is_queueing,
            }
        };
        self.subjects.iter().map(course).collect()
    }
}
