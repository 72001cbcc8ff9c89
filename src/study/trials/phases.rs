//! How long a run with a fault needs to warm up, to react, to be judged, and to recover.

use crate::conditions::Lost;
use crate::loss::Loss;
use crate::scales::{JOBS_PER_RUN, Scales, Timers, rebalance};
use crate::times::{SHORT_RUN_REQUESTS, Times};
use clock::Duration;
use model::Model;
use record::error::StudyError;

/// The measured part has enough requests for this many to fail within the objective, within these bounds.
const ALLOWED_FAILURES: f64 = 3.0;
const REQUESTS: (f64, f64) = (2_000.0, 20_000.0);
/// Breakers and limits learn from so many requests, in at most so many seconds.
const LEARNING: (f64, f64) = (500.0, 30.0);
/// Recovery is awaited for about so many requests.
const AWAITED_REQUESTS: f64 = 30_000.0;
/// The measured part has so many requests of the rarest workload, if that takes no more than the most [`REQUESTS`].
const RAREST_REQUESTS: f64 = 5.0;
/// No phase has more seconds, unless jobs are so slow or requests so rare that it would show nothing.
const MAX_SECONDS: f64 = 600.0;
/// A glance is measured for this share of the usual time, but for so many requests of each workload.
const GLANCE: (f64, f64) = (0.2, 30.0);
/// The measured part needs so many windows to show a trend. Beyond the second number, windows cost more than the run.
const MEASURED_WINDOWS: u64 = 6;
const MAX_WINDOWS: u64 = 240;
/// A glance that takes more than this share of a whole run saves too little.
const MAX_GLANCE_SHARE: f64 = 0.7;
/// A shorter time shows neither what is normal before a fault, nor what a fault does.
const MIN_PHASE: Duration = Duration::from_secs(6);
/// A trigger lasts up to so many times what the model's timeouts, probes and leases need to react, and at least so many seconds.
const LONGEST_TRIGGER: (f64, f64) = (1.5, 30.0);
/// A recovery is slow from the first time on, and is not given up before the second.
const SLOW_RECOVERY: Duration = Duration::from_secs(20);
const MIN_AWAITED_AFTER_TRIGGER: Duration = Duration::from_secs(120);
/// Seconds for queues to settle after a loss was noticed.
const SETTLING: f64 = 10.0;
/// Messages pile up until their partitions have moved, and get this many times as long to be handled. A short run would
/// otherwise measure nothing else.
const DRAINING: f64 = 2.0;

/// The times of a run with a fault, in whole seconds from its start.
#[derive(Clone, Copy, Debug)]
pub struct Phases {
    /// Faults begin.
    pub onset: Duration,
    /// The measured part begins.
    pub settled: Duration,
    /// It ends.
    pub end: Duration,
    /// How long after that instances may still be starting.
    pub starting: Duration,
    /// How long after that recovery is awaited.
    pub awaited: Duration,
}

impl Scales {
    /// The phases of a run that waits for these timers, and for timeouts if an instance `is_silent`.
    pub fn phases(&self, timers: Timers, is_silent: bool) -> Phases {
        // Heavy loads settle in fewer seconds, which cost more.
        let settling = (REQUESTS.1 / self.rate).clamp(2.0, 5.0).max(self.job);
        let learning = (LEARNING.0 / self.rate).min(LEARNING.1);
        let mut reaction = (timers.reaction.max(timers.scaling) + settling).max(learning);
        let silence = reaction
            .max(timers.silence + settling)
            .max(self.timeout + 2.0);
        let mut measured =
            (self.requests() / self.rate).max(JOBS_PER_RUN * settling.max(self.limit));
        if is_silent {
            // Workers that wait for a silent instance are freed once per timeout, so a shorter time shows only a part of that cycle.
            (reaction, measured) = (silence, measured.max(self.timeout));
        }
        let awaited = (AWAITED_REQUESTS / self.rate)
            .max(60.0)
            .max(timers.reconnecting);
        let onset = self.phase(self.warming.max(settling));
        let settled = onset.saturating_add(self.phase(reaction));
        Phases {
            onset,
            settled,
            end: settled.saturating_add(self.phase(measured)),
            starting: self.phase(timers.startup),
            awaited: self.phase(awaited.max(2.0 * (silence + timers.startup))),
        }
    }

    /// Phases with as much time to react as a `whole` run, and far less before and after that. `None` if they would save
    /// little, or say little of this model.
    pub fn glance(&self, whole: Phases) -> Option<Phases> {
        let usual = self.phases(Timers::default(), false).measured();
        let measured = (GLANCE.0 * usual.as_secs_f64())
            .max(GLANCE.1 / self.rarest_rate)
            .max(JOBS_PER_RUN * self.limit.max(self.job));
        let mut glance = whole.with_onset(self.phase(self.filling?.max(self.job)).min(whole.onset));
        glance.end = glance.settled.saturating_add(self.phase(measured));
        (glance.end <= whole.end.mul_f64(MAX_GLANCE_SHARE)).then_some(glance)
    }

    /// The length of a fault to which nothing has to react, under so many requests per second.
    pub fn brief_fault(&self, rate: f64) -> Duration {
        self.phase((SHORT_RUN_REQUESTS / rate).max(JOBS_PER_RUN * self.job))
            .max(MIN_PHASE)
    }

    /// The time from which a recovery is slow. None is quicker than the jobs that are under way.
    pub fn slow_recovery(&self) -> Duration {
        self.phase(self.job).max(SLOW_RECOVERY)
    }

    /// The number of requests in which the strictest availability and the rarest workload can be judged.
    fn requests(&self) -> f64 {
        let strictest =
            (ALLOWED_FAILURES / (1.0 - self.availability)).clamp(REQUESTS.0, REQUESTS.1);
        let rarest = RAREST_REQUESTS * self.rate / self.rarest_rate;
        if rarest <= REQUESTS.1 {
            strictest.max(rarest)
        } else {
            strictest
        }
    }

    fn phase(&self, seconds: f64) -> Duration {
        let needed = (REQUESTS.0 / self.rate)
            .min(self.duration)
            .max(JOBS_PER_RUN * self.job);
        Duration::from_secs_f64(seconds.min(needed.max(MAX_SECONDS)).ceil())
    }
}

impl Phases {
    /// The same phases after another lead-in.
    pub fn with_onset(self, onset: Duration) -> Self {
        let [settled, end] =
            [self.reaction(), self.length()].map(|time| onset.saturating_add(time));
        Self {
            onset,
            settled,
            end,
            ..self
        }
    }

    /// The phases of the longest trigger of a cascade, which is measured from its onset.
    pub fn of_triggers(self, scales: &Scales) -> Self {
        let seconds = (LONGEST_TRIGGER.0
            * self
                .reaction()
                .as_secs_f64()
                .max(scales.liveness.min(MAX_SECONDS)))
        .max(LONGEST_TRIGGER.1);
        let (onset, longest) = (
            self.onset.max(MIN_PHASE),
            Duration::from_secs_f64(seconds.ceil()),
        );
        let awaited = longest.saturating_mul(2).saturating_add(self.starting);
        Self {
            onset,
            settled: onset,
            end: onset.saturating_add(longest),
            awaited: awaited.max(MIN_AWAITED_AFTER_TRIGGER),
            ..self
        }
    }

    /// A run that ends with the measured part, or goes on for some time `after` it.
    pub fn times(self, after: Duration) -> Times {
        Times::measuring(self.settled, self.measured().saturating_add(after))
    }

    /// Windows that are short beside the measured part, and of which one begins at the onset if they are not too many then.
    pub fn window(self) -> Duration {
        let [onset, measured, end] =
            [self.onset, self.measured(), self.end].map(Duration::as_nanos);
        let before = onset.div_ceil(measured / MEASURED_WINDOWS);
        Duration::from_nanos(
            (onset / before).max((end / MAX_WINDOWS).min(measured / MEASURED_WINDOWS)),
        )
    }

    /// From the onset to the measured part.
    pub fn reaction(self) -> Duration {
        self.settled.saturating_sub(self.onset)
    }

    /// From the onset to the end of the measured part.
    pub fn length(self) -> Duration {
        self.end.saturating_sub(self.onset)
    }

    /// The length of the measured part.
    pub fn measured(self) -> Duration {
        self.end.saturating_sub(self.settled)
    }
}

impl Times {
    /// A run that is measured during a fault, and for a time in which the system may recover.
    pub fn around_fault(onset: Duration, length: Duration, recovery: Duration) -> Self {
        Self::measuring(onset, length.saturating_add(recovery))
    }
}

impl Lost {
    /// A loss that is measured from when callers have had time to notice it, and standbys to take over.
    pub fn under_load(
        model: &Model,
        places: Loss,
        awaits_all_services: bool,
    ) -> Result<Self, StudyError> {
        let [noticing, settling] = Self::reaction(model, &places, awaits_all_services)?;
        Ok(Self {
            places,
            reaction: Some(noticing.saturating_add(settling)),
        })
    }

    /// The time until the partitions of lost consumers have moved; 0 if no consumer is lost.
    pub(super) fn rebalance(model: &Model, places: &Loss) -> Result<Duration, StudyError> {
        let mut lost = places
            .places(model)?
            .into_iter()
            .flat_map(|place| model.instances_at(place));
        let consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
        let is_hit =
            lost.any(|(service, ..)| consumers.clone().any(|target| target.service == service));
        Ok(Duration::from_secs_f64(if is_hit {
            rebalance(model)
        } else {
            0.0
        }))
    }

    /// The time in which a loss is noticed, and that in which queues settle afterwards.
    pub(super) fn reaction(
        model: &Model,
        places: &Loss,
        awaits_all_services: bool,
    ) -> Result<[Duration; 2], StudyError> {
        let lost = places
            .places(model)?
            .into_iter()
            .flat_map(|place| model.instances_at(place));
        let lost = Vec::from_iter(lost.map(|(service, ..)| service));
        let is_hit = |id| lost.contains(&id);
        let awaits_all = awaits_all_services || model::infrastructure_services(model).any(is_hit);
        let awaited = (0..model.services.len()).filter(|id| awaits_all || is_hit(*id));
        let noticing = awaited
            .map(|id| Timers::of(model, id).reaction)
            .fold(0.0, f64::max);
        let mut consumers = model
            .slo
            .queues
            .iter()
            .flat_map(|(queue, _)| &model.queues[*queue].consumers);
        let mut settling = SETTLING;
        if !awaits_all_services && consumers.any(|target| is_hit(target.service)) {
            settling = settling.max(DRAINING * rebalance(model));
        }
        Ok([noticing, settling].map(Duration::from_secs_f64))
    }
}
