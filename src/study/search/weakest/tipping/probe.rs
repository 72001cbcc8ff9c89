//! Runs a trigger for as long as it takes to see its damage.

use super::damage::Damage;
use super::normal::{Normal, Work, recoveries};
use super::operations::without_batches;
use super::record::TippingEffect as Effect;
use super::triggers::{Nature, Trigger};
use crate::catalogue::{Kind, Stage};
use crate::weakest::glance::Usual;
use crate::weakest::staged::Staged;
use clock::{Duration, Instant};
use measure::history::History;
use model::{Model, Set};
use record::error::StudyError;
use serde_json::Value;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::follow::Following;
use trials::times::Times;

/// The key of a service that says how it is rolled out.
pub(super) const ROLLOUT: &str = ".rollout.strategy";

/// A brief run waits for so many times a slow recovery.
const BRIEF_WAIT: f64 = 1.2;

/// A run ends early once it has been healthy for this share of a slow recovery. Each workload needs so many responses
/// to show that, unless it has fewer in a slow recovery.
const HEALTHY_SPAN: f64 = 0.2;
const MIN_RESPONSES: f64 = 20.0;

/// A run with so many times the usual events has exploded, as a loop of messages does.
const EXPLODES: f64 = 30.0;

/// Runs the triggers of one model.
#[derive(Clone)]
pub(super) struct Probe<'a> {
    pub(super) bench: Bench<'a>,
    pub(super) stage: Stage,
    pub(super) onset: Duration,
    pub(super) awaited: Duration,
    pub(super) longest: Duration,
    pub(super) services: &'a Usual,
    pub(super) normal: Normal,
    /// Whether a fix has given a service a `rollout`, which then replaces the strategy of a trigger.
    has_own_rollout: bool,
}

/// One run of a trigger.
#[derive(Clone, Copy)]
pub(super) struct Case<'t> {
    pub(super) trigger: &'t Trigger,
    pub(super) size: f64,
    pub(super) replication: u32,
}

impl<'t> Case<'t> {
    /// The search has replication 0, so that `run` shows the same.
    pub(super) fn of(trigger: &'t Trigger, size: f64) -> Self {
        Self {
            trigger,
            size,
            replication: 0,
        }
    }
}

impl<'a> Probe<'a> {
    /// `None` if the model cannot be run for so long without a trigger.
    pub(super) fn new(staged: &'a Staged<'a>, model: &Model) -> Result<Option<Self>, StudyError> {
        let mut stage = staged.stage.clone();
        let phases = stage.of_triggers(&stage.scales);
        let (onset, longest, awaited) = (phases.onset, phases.length(), phases.awaited);
        stage.calm.extend(without_batches(model, longest));
        let events_per_s = staged.usual.events as f64 / stage.fitted(&[]).end.as_secs_f64();
        let events = EXPLODES * events_per_s * phases.end.saturating_add(awaited).as_secs_f64();
        let wait = awaited.mul_f64(0.5).max(stage.measured());
        let times = Times::around_fault(onset, Duration::ZERO, wait);
        let calm = stage.with(times, |_| Vec::new());
        let probe = Self {
            bench: staged.bench.capped(events as u64),
            stage,
            onset,
            awaited,
            longest,
            services: &staged.usual,
            normal: Normal::default(),
            has_own_rollout: false,
        };
        let normal = probe.follow(&calm, 0, Following::default(), |run| {
            Normal::of(run, onset, probe.slow_recovery())
        })?;
        Ok(normal.map(|normal| Self { normal, ..probe }))
    }

    /// The same for a changed model.
    pub(super) fn with(&self, changes: &[Set]) -> Self {
        Self {
            bench: self.bench.with(changes),
            has_own_rollout: changes.iter().any(|set| set.path.ends_with(ROLLOUT)),
            ..self.clone()
        }
    }

    /// A run that waits for the recovery briefly, or for the whole time.
    pub(super) fn conditions(
        &self,
        case @ Case { trigger, size, .. }: Case<'_>,
        is_whole: bool,
    ) -> Conditions {
        let wait = match trigger.nature {
            Nature::Growth { .. } => Duration::ZERO,
            _ if is_whole => self.awaited,
            _ => self
                .slow_recovery()
                .mul_f64(BRIEF_WAIT)
                .saturating_add(self.restart(case)),
        };
        let length = Duration::from_secs_f64(trigger.duration(size).as_secs_f64().ceil());
        let mut conditions =
            self.stage
                .with(Times::around_fault(self.onset, length, wait), |list| {
                    let mut elements = trigger.elements(list, size, self.onset);
                    for keys in elements.iter_mut().filter_map(Value::as_object_mut) {
                        keys.retain(|key, _| key != "strategy" || !self.has_own_rollout);
                    }
                    elements
                });
        conditions.scenario.extend(trigger.sets(size, self.onset));
        conditions
    }

    pub(super) fn slow_recovery(&self) -> Duration {
        self.stage.scales.slow_recovery()
    }

    pub(super) fn end_of(&self, case: Case<'_>) -> Duration {
        self.onset.saturating_add(case.trigger.duration(case.size))
    }

    /// The time after a fault that is still a part of it: crashed instances start, and TCP may back off for as long again.
    pub(super) fn restart(&self, Case { trigger, size, .. }: Case<'_>) -> Duration {
        match trigger.entry.kind {
            Kind::Refusing => self.stage.starting,
            Kind::Silent => trigger.duration(size),
            _ => Duration::ZERO,
        }
    }

    /// Whether a case has an effect. `None` if the model is not valid with it, or the run explodes.
    pub(super) fn shows(&self, case: Case<'_>, effect: Effect) -> Result<Option<bool>, StudyError> {
        Ok(self
            .damage(case, effect.needs_whole_run())?
            .map(|damage| damage.has(effect)))
    }

    pub(super) fn damage(
        &self,
        case: Case<'_>,
        is_whole: bool,
    ) -> Result<Option<Damage>, StudyError> {
        let is_over = |run: History<'_>| self.has_recovered(run, case);
        let following = Following {
            is_over: Some(&is_over),
            ..Following::default()
        };
        self.follow(
            &self.conditions(case, is_whole),
            case.replication,
            following,
            |run| self.damage_in(run, case),
        )
    }

    /// Whether all have been healthy for a while, so that a run need not go on.
    fn has_recovered(&self, run: History<'_>, case: Case<'_>) -> bool {
        let window_of = |time: Duration| run.schedule.window_of(Instant::ZERO + time);
        let (over, span) = (
            self.end_of(case),
            window_of(self.slow_recovery().mul_f64(HEALTHY_SPAN)).max(1),
        );
        let since = run
            .len()
            .saturating_sub(window_of(over.saturating_add(self.restart(case))));
        if since < 2 * span || !since.is_multiple_of(span) {
            return false;
        }
        let each = recoveries(run, over)
            .into_iter()
            .zip(&self.normal.subjects)
            .enumerate();
        each.filter(|(_, (_, usual))| usual.is_healthy)
            .all(|(subject, (time, usual))| {
                let healthy = time
                    .map(|time| window_of(over.saturating_add(time))..run.len())
                    .filter(|windows| windows.len() >= span);
                healthy.is_some_and(|windows| {
                    Work::of(run, subject, windows).good()
                        >= MIN_RESPONSES.min(usual.rate * self.slow_recovery().as_secs_f64())
                })
            })
    }

    /// `None` if the model is not valid under these conditions, or the run explodes.
    fn follow<R: Send>(
        &self,
        conditions: &Conditions,
        replication: u32,
        following: Following<'_>,
        read: impl Fn(History<'_>) -> R + Sync,
    ) -> Result<Option<R>, StudyError> {
        let Some(model) = self.bench.model(&conditions.sets()) else {
            return Ok(None);
        };
        let effort = Effort::ONCE.numbered_from(replication);
        let read = |run: History<'_>| (!run.is_cut).then(|| read(run));
        let mut found = self
            .bench
            .follow(model, conditions, effort, following, read)?;
        Ok(found.pop().flatten())
    }
}
