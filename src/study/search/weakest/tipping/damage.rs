//! Reads from a run what a trigger did beyond itself.

use super::normal::{is_batch, measured, recoveries};
use super::probe::{Case, Probe};
use super::record::TippingEffect as Effect;
use super::triggers::Nature;
use crate::catalogue::Kind;
use clock::{Duration, Instant};
use measure::history::History;
use measure::recovery::falls_short;
use sorted::SortedMap;

/// Damage has spread if a workload loses this share of its requests for so long, beyond those that are exposed.
const MIN_SPREAD: f64 = 0.2;
const WORST_SPAN: Duration = Duration::from_secs(10);

/// A loss must be so many times the unavoidable one, since the backlog of any fault takes some time to drain.
const MARGIN: f64 = 1.5;

/// The least loss beyond that, in seconds of work: of a fault, and of an operation, which happens every day.
const MIN_EXCESS_OF_A_FAULT_S: f64 = 5.0;
const MIN_EXCESS_OF_AN_OPERATION_S: f64 = 0.1;

/// Fewer requests or messages than these may be bad luck.
pub(super) const MIN_COUNT: f64 = 5.0;

/// What a trigger did beyond itself.
#[derive(Clone, Default)]
pub(super) struct Damage {
    /// By subject: the requests or messages that fail or are late beyond the unavoidable ones.
    pub(super) avoidable: SortedMap<usize, f64>,
    /// If a recovery is slow: its subject, and its time unless the run ended before.
    pub(super) lasting: Option<(usize, Option<Duration>)>,
    pub(super) spread: Option<Spread>,
    /// The queue that has lost most messages for good, and their number.
    pub(super) messages: Option<(usize, f64)>,
    /// The subject with the largest clear loss beyond the unavoidable one, and the number of its requests or messages.
    pub(super) excess: Option<(usize, f64)>,
    /// The seconds of work that are lost beyond the unavoidable ones, as a mean over all subjects.
    pub(super) excess_s: f64,
    /// The same with the unavoidable ones.
    pub(super) lost_s: f64,
}

/// The workload to which most damage has spread.
#[derive(Clone, Copy)]
pub(super) struct Spread {
    workload: usize,
    pub(super) loss: f64,
    pub(super) exposed: f64,
}

impl Damage {
    /// The workload or queue that suffers most from an effect, if any does.
    pub(super) fn subject(&self, effect: Effect) -> Option<usize> {
        Some(match effect {
            Effect::NoRecovery => self.lasting.filter(|(_, time)| time.is_none())?.0,
            Effect::SlowRecovery => self.lasting?.0,
            Effect::Spreads => self.spread?.workload,
            Effect::LosesMessages => self.messages?.0,
            Effect::LosesWork => self.excess?.0,
        })
    }

    pub(super) fn has(&self, effect: Effect) -> bool {
        self.subject(effect).is_some()
    }

    pub(super) fn gravest(&self) -> Option<Effect> {
        Effect::BY_GRAVITY
            .into_iter()
            .find(|effect| self.has(*effect))
    }
}

impl Probe<'_> {
    pub(super) fn damage_in(&self, run: History<'_>, case: Case<'_>) -> Damage {
        let (nature, workloads) = (&case.trigger.nature, run.model.workloads.len());
        let exposed = self.exposed(run.model, case.trigger);
        let unavoidable_s = self.unavoidable_s(run.model, case, &exposed);
        let is_batch = |subject: usize| is_batch(run.model, subject);
        let judged = || {
            (0..self.normal.subjects.len())
                .filter(|subject| self.normal.subjects[*subject].is_healthy)
        };
        let least_s = if matches!(nature, Nature::Operation(_)) {
            MIN_EXCESS_OF_AN_OPERATION_S
        } else {
            MIN_EXCESS_OF_A_FAULT_S
        };

        // What a surge must cost has its own reserve.
        let margin = if case.trigger.entry.kind == Kind::Surge {
            1.0
        } else {
            MARGIN
        };
        let (mut damage, mut worst_s) = (Damage::default(), 0.0);
        for subject in
            judged().filter(|subject| !is_batch(*subject) || matches!(nature, Nature::Batch { .. }))
        {
            let mut lost = self.normal.lost(run, subject, measured(run));
            // The requests of a batch wait for each other by design.
            if is_batch(subject) {
                lost.late = 0.0;
            }
            let unavoidable = unavoidable_s[subject] * self.normal.subjects[subject].rate;
            // A fault must delay messages, but a queue is there to keep them.
            let messages = if subject < workloads {
                0.0
            } else {
                lost.failed
            };
            let [excess, clear] = [1.0, margin]
                .map(|times| (lost.failed + lost.late - times * unavoidable).max(messages));
            damage.avoidable.insert(subject, excess);
            damage.lost_s +=
                (lost.failed + lost.late) / lost.rate / self.normal.subjects.len() as f64;
            damage.excess_s += excess / lost.rate / self.normal.subjects.len() as f64;
            if messages >= damage.messages.map_or(MIN_COUNT, |(_, most)| most) {
                damage.messages = Some((subject, messages));
            }
            if clear >= MIN_COUNT.max(least_s * lost.rate) && excess / lost.rate > worst_s {
                (damage.excess, worst_s) = (Some((subject, excess)), excess / lost.rate);
            }
        }
        // When an operation is over is only estimated, and grown traffic stays.
        if matches!(nature, Nature::Operation(_) | Nature::Growth { .. }) {
            return damage;
        }
        let (times, slow) = (
            recoveries(run, self.end_of(case)),
            self.slow_recovery()
                .max(case.trigger.duration(case.size))
                .saturating_add(self.restart(case)),
        );
        // Of equal ones, the first: a workload rather than a queue.
        let longest = judged()
            .filter(|subject| !is_batch(*subject))
            .rev()
            .map(|subject| (subject, times[subject]))
            .max_by_key(|(_, time)| time.unwrap_or(Duration::MAX));
        damage.lasting = longest.filter(|(_, time)| time.is_none_or(|time| time >= slow));
        let spreads = judged()
            .filter(|subject| *subject < workloads && !is_batch(*subject))
            .filter_map(|workload| self.spread(run, workload, exposed[workload]));
        damage.spread =
            spreads.max_by(|a, b| (a.loss - a.exposed).total_cmp(&(b.loss - b.exposed)));
        damage
    }

    fn spread(&self, run: History<'_>, workload: usize, exposed: f64) -> Option<Spread> {
        let least = Some(MARGIN * exposed + MIN_SPREAD).filter(|least| *least < 1.0)?;
        let length = run.schedule.window_of(Instant::ZERO + WORST_SPAN).max(1);
        let spans = measured(run)
            .step_by(length.div_ceil(4))
            .map(|first| first..first + length)
            .filter(|span| span.end <= run.len());
        let losses = spans.filter_map(|span| {
            let lost = self.normal.lost(run, workload, span);
            let (count, all) = (
                lost.failed + lost.late,
                lost.rate * length as f64 * run.schedule.window.as_secs_f64(),
            );
            // The share of the exposed ones varies by chance.
            falls_short(all - count, all, 1.0 - MARGIN * exposed - MIN_SPREAD / 4.0)
                .then_some(count / all)
        });
        let loss = losses.reduce(f64::max).filter(|loss| *loss >= least)?;
        Some(Spread {
            workload,
            loss,
            exposed,
        })
    }
}
