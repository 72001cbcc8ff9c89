//! Runs a short fault, and tells whether its damage spreads or outlasts it.

use super::record::TippingEffect as Effect;
use super::triggers::Trigger;
use crate::measure::cascade::windows_before;
use crate::measure::exposure::Hit;
use crate::measure::history::History;
use crate::measure::observed::per;
use crate::measure::recovery::{CHANCE, falls_short};
use crate::measure::windows::WorkloadWindow;
use crate::record::error::StudyError;
use crate::search::catalogue::{FAULTS, Kind, Stage};
use crate::search::weakest::staged::Staged;
use crate::trials::bench::Bench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::follow::Following;
use crate::trials::times::Times;
use clock::{Duration, Instant};
use model::internal::{call_sites, fault_events};
use model::{Model, Set, Source};

/// A run first waits for so many times a slow recovery, and is repeated for longer if it has to.
const FIRST_WAIT: f64 = 1.2;
/// A run ends early if it has recovered within this share of a slow recovery, and has then been healthy for as long. Each
/// workload needs so many responses to show that.
const PROMPT_RECOVERY: f64 = 0.2;
const MIN_RESPONSES: f64 = 20.0;
/// Damage has spread if a workload loses this share of its requests for so long, beyond this multiple of the exposed ones.
const MIN_LOSS: f64 = 0.2;
const WORST_SPAN: Duration = Duration::from_secs(10);
const EXPOSURE_MARGIN: f64 = 1.5;
/// A run with so many times the usual events has exploded, as a loop of messages does.
const EXPLODES: f64 = 30.0;

/// Runs the faults of one model.
#[derive(Clone)]
pub(super) struct Probe<'a> {
    pub(super) bench: Bench<'a>,
    stage: &'a Stage,
    pub(super) onset: Duration,
    pub(super) awaited: Duration,
    pub(super) longest_s: f64,
    /// By service: its requests per second.
    rates: &'a [f64],
    /// By workload and then queue; `None` for one that is not healthy even without a fault.
    usual: Vec<Option<Usual>>,
    pub(super) load: f64,
}

/// A workload without faults.
#[derive(Clone, Copy, Default)]
struct Usual {
    rate: f64,
    good_share: f64,
    in_flight: f64,
}

/// One run of a fault.
#[derive(Clone, Copy)]
pub(super) struct Case<'t> {
    pub(super) trigger: &'t Trigger,
    pub(super) size: f64,
    pub(super) replication: u32,
}

/// What a fault did beyond itself.
#[derive(Clone, Copy)]
pub(super) struct Damage {
    /// If a recovery is slow: its subject, and its time unless the run ended before.
    pub(super) lasting: Option<(usize, Option<Duration>)>,
    pub(super) spread: Option<Spread>,
    /// The share of all requests from the onset on that failed or were late.
    pub(super) loss: f64,
}

/// The workload to which most damage has spread.
#[derive(Clone, Copy)]
pub(super) struct Spread {
    pub(super) workload: usize,
    pub(super) loss: f64,
    pub(super) exposed: f64,
}

impl Damage {
    pub(super) fn has(&self, effect: Effect) -> bool {
        match effect {
            Effect::NoRecovery => matches!(self.lasting, Some((_, None))),
            Effect::SlowRecovery => self.lasting.is_some(),
            Effect::Spreads => self.spread.is_some(),
        }
    }
}

impl<'a> Probe<'a> {
    pub(super) fn new(staged: &'a Staged<'a>) -> Result<Self, StudyError> {
        let stage = &staged.stage;
        let phases = stage.of_triggers();
        let (onset, awaited) = (phases.onset, phases.awaited);
        let longest_s = phases.length().as_secs_f64();
        let events_per_s = staged.usual_events as f64 / stage.fitted(&[]).end.as_secs_f64();
        let events =
            EXPLODES * events_per_s * (onset.as_secs_f64() + longest_s + awaited.as_secs_f64());
        let mut probe = Self {
            bench: staged.bench.capped(events as u64),
            stage,
            onset,
            awaited,
            longest_s,
            rates: &staged.usual.rates,
            usual: Vec::new(),
            load: 0.0,
        };
        let times = Times::around_fault(onset, Duration::ZERO, awaited.mul_f64(0.5));
        let calm = stage.with(times, |_| Vec::new());
        let learned = probe.follow(&calm, 0, Following::default(), |run| probe.learn(run))?;
        (probe.load, probe.usual) = learned.unwrap_or_default();
        Ok(probe)
    }

    /// The load of a run without faults, and what is usual in it.
    fn learn(&self, calm: History<'_>) -> (f64, Vec<Option<Usual>>) {
        let (mut load, mut all) = (0.0, Vec::new());
        let (first, seconds) = (
            calm.schedule.window_of(calm.schedule.warmup_end),
            calm.schedule.measured_seconds(),
        );
        for (subject, recovery) in recoveries(calm, self.onset).into_iter().enumerate() {
            let usual = calm
                .windows
                .workloads
                .get(subject)
                .map_or_else(Usual::default, |rows| {
                    let (issued, good) = issued_and_good(&rows[first..]);
                    let in_flight: u128 = calm.windows.edges[subject][first..]
                        .iter()
                        .map(|row| row.in_flight)
                        .sum();
                    Usual {
                        rate: issued / seconds,
                        good_share: per(good, issued).unwrap_or(0.0).min(1.0),
                        in_flight: in_flight as f64 / 1e9 / seconds,
                    }
                });
            load += usual.rate;
            let is_healthy = recovery.is_some_and(|time| time < self.stage.scales.slow_recovery());
            all.push(is_healthy.then_some(usual));
        }
        (load, all)
    }

    /// The workloads and queues that cannot be judged.
    pub(super) fn unhealthy(&self) -> impl Iterator<Item = usize> {
        (0..self.usual.len()).filter(|subject| self.usual[*subject].is_none())
    }

    /// The same for a changed model.
    pub(super) fn with(&self, changes: &[Set]) -> Self {
        Self {
            bench: self.bench.with(changes),
            ..self.clone()
        }
    }

    /// A run that waits for the recovery briefly, or for the whole time.
    pub(super) fn conditions(
        &self,
        Case { trigger, size, .. }: Case<'_>,
        is_whole: bool,
    ) -> Conditions {
        let wait = if is_whole {
            self.awaited
        } else {
            self.stage
                .scales
                .slow_recovery()
                .mul_f64(FIRST_WAIT)
                .saturating_add(self.restart(trigger))
        };
        let length = Duration::from_secs_f64(trigger.duration(size).as_secs_f64().ceil());
        let added = |list| {
            if list == FAULTS {
                trigger.faults(size, self.onset)
            } else {
                Vec::new()
            }
        };
        self.stage
            .with(Times::around_fault(self.onset, length, wait), added)
    }

    /// The time that instances need to start after a crash is a part of the fault.
    fn restart(&self, trigger: &Trigger) -> Duration {
        if trigger.entry.kind == Kind::Refusing {
            self.stage.starting
        } else {
            Duration::ZERO
        }
    }

    /// Whether a case has an effect. `None` if the model is not valid with it, or the run explodes.
    pub(super) fn shows(&self, case: Case<'_>, effect: Effect) -> Result<Option<bool>, StudyError> {
        Ok(self
            .damage_for(case, effect)?
            .map(|damage| damage.has(effect)))
    }

    /// By a run that is as long as it must be to show an effect.
    pub(super) fn damage_for(
        &self,
        case: Case<'_>,
        effect: Effect,
    ) -> Result<Option<Damage>, StudyError> {
        match self.damage(case, false)? {
            Some(brief) if effect == Effect::NoRecovery && brief.has(effect) => {
                self.damage(case, true)
            }
            brief => Ok(brief),
        }
    }

    pub(super) fn damage(
        &self,
        case: Case<'_>,
        is_whole: bool,
    ) -> Result<Option<Damage>, StudyError> {
        let over = self.onset.saturating_add(case.trigger.duration(case.size));
        let is_over = |run: History<'_>| self.has_shrugged_off(run, over, case.trigger);
        let following = Following {
            is_over: Some(&is_over),
            ..Following::default()
        };
        let read = |run: History<'_>| self.damage_in(run, over, case.trigger);
        self.follow(
            &self.conditions(case, is_whole),
            case.replication,
            following,
            read,
        )
    }

    /// Whether a run has just shown that all were healthy right after its fault, so that it need not go on.
    fn has_shrugged_off(&self, run: History<'_>, over: Duration, trigger: &Trigger) -> bool {
        let prompt = self.stage.scales.slow_recovery().mul_f64(PROMPT_RECOVERY);
        let healthy = Instant::ZERO + over + self.restart(trigger) + prompt;
        let [first, last] = [healthy, healthy + prompt].map(|time| run.schedule.window_of(time));
        let is_served = |rows: &Vec<_>| issued_and_good(&rows[first..]).1 >= MIN_RESPONSES;
        let is_prompt = |time: Option<Duration>| {
            time.is_some_and(|time| Instant::ZERO + over + time <= healthy)
        };
        run.len() == last
            && run.windows.workloads.iter().all(is_served)
            && recoveries(run, over).into_iter().all(is_prompt)
    }

    fn damage_in(&self, run: History<'_>, over: Duration, trigger: &Trigger) -> Damage {
        let slow = self
            .stage
            .scales
            .slow_recovery()
            .saturating_add(self.restart(trigger));
        let judged = recoveries(run, over)
            .into_iter()
            .enumerate()
            .filter(|(subject, _)| matches!(self.usual.get(*subject), Some(Some(_))));
        // Of equal ones, the first: a workload rather than a queue.
        let longest = judged
            .rev()
            .max_by_key(|(_, time)| time.unwrap_or(Duration::MAX));
        let first = run.schedule.window_of(run.schedule.warmup_end);
        let (issued, good) =
            issued_and_good(run.windows.workloads.iter().flat_map(|rows| &rows[first..]));
        let exposed = self.exposed(run.model, trigger).into_iter().enumerate();
        let spreads = exposed.filter_map(|(workload, exposed)| self.spread(run, workload, exposed));
        // A run that has ended early would have lost nothing more.
        let seen = (run.len() - first) as f64 / (run.schedule.windows() - first) as f64;
        Damage {
            lasting: longest.filter(|(_, time)| time.is_none_or(|time| time >= slow)),
            spread: spreads.max_by(|a, b| (a.loss - a.exposed).total_cmp(&(b.loss - b.exposed))),
            loss: seen * (1.0 - good / issued.max(1.0)).max(0.0),
        }
    }

    /// By workload: at most this share of its requests needs what the fault hits. That is as if all requests there were its own.
    fn exposed(&self, model: &Model, trigger: &Trigger) -> Vec<f64> {
        let mut needed = call_sites(model);
        needed.retain(|site| !site.is_optional || site.kind.queue().is_some());
        let hits =
            Vec::from_iter(fault_events(model).map(|(_, event)| Hit::of(model, &event, &needed)));
        let is_called = |id: &usize| {
            self.rates[*id] > 0.0 && model.queues.iter().all(|queue| queue.broker != Some(*id))
        };
        let rate =
            trigger
                .entry
                .service
                .filter(is_called)
                .map_or(f64::INFINITY, |id| match trigger.entry.hits[..] {
                    [_] => self.rates[id] / f64::from(model.services[id].instances),
                    _ => self.rates[id],
                });
        let share = |(workload, usual): (usize, &Option<Usual>)| {
            if hits.iter().any(|hit| hit.workloads.contains(&workload)) {
                (rate / usual.unwrap_or_default().rate).min(1.0)
            } else {
                0.0
            }
        };
        self.usual
            .iter()
            .enumerate()
            .take(model.workloads.len())
            .map(share)
            .collect()
    }

    fn spread(
        &self,
        History {
            model,
            schedule,
            windows,
            ..
        }: History<'_>,
        workload: usize,
        exposed: f64,
    ) -> Option<Spread> {
        let (source, unavoidable) = (&model.workloads[workload].source, EXPOSURE_MARGIN * exposed);
        let usual = self.usual[workload]
            .filter(|_| unavoidable + MIN_LOSS < 1.0 && !matches!(source, Source::Batch { .. }))?;
        let length = schedule.window_of(Instant::ZERO + WORST_SPAN).max(1);
        let spans =
            windows.workloads[workload][schedule.window_of(schedule.warmup_end)..].windows(length);
        let losses = spans.filter_map(|rows| {
            let (mut issued, good) = issued_and_good(rows);
            // The number of requests in flight varies by chance.
            let mut variance = usual.in_flight;
            if let Source::Closed { .. } = source {
                issued = usual.rate * length as f64 * schedule.window.as_secs_f64();
                variance += issued;
            }
            let expected = usual.good_share * issued;
            falls_short(
                good + CHANCE * variance.sqrt(),
                expected,
                1.0 - unavoidable - MIN_LOSS / 4.0,
            )
            .then(|| 1.0 - good / expected)
        });
        let loss = losses
            .reduce(f64::max)
            .filter(|loss| *loss >= unavoidable + MIN_LOSS)?;
        Some(Spread {
            workload,
            loss,
            exposed,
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

fn issued_and_good<'w>(rows: impl IntoIterator<Item = &'w WorkloadWindow>) -> (f64, f64) {
    rows.into_iter().fold((0.0, 0.0), |(issued, good), row| {
        (issued + row.issued as f64, good + row.good() as f64)
    })
}

/// By workload and then queue: the `time_to_recover` after a fault that is `over` at some time.
fn recoveries(run: History<'_>, over: Duration) -> Vec<Option<Duration>> {
    let before = windows_before(run.schedule.warmup_end, run.schedule);
    run.recoveries(&before, Instant::ZERO + over, None)
}
