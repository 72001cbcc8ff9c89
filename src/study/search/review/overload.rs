//! What is served while the load is twice as high, and whether the system comes back afterwards.

use super::setup::{Setup, time};
use super::{Headroom, Overload, Retries};
use crate::bottleneck::bottleneck;
use clock::{Duration, Instant};
use itertools::Itertools;
use measure::cascade::before_faults;
use measure::causes::calls;
use measure::history::{History, all_recovered};
use measure::key::{Figure, Kind};
use measure::objectives::Judged;
use measure::schedule::Schedule;
use model::{Set, Workload};
use record::error::StudyError;
use sorted::Order;
use trials::effort::Effort;
use trials::quantity::significant;
use trials::times::to_judge;
use trials::variant::Variant;

/// The factor of the surge.
pub const SURGE: f64 = 2.0;
/// A second surge begins at this share of the capacity, if that is clearly above the peak.
const BUSY: f64 = 0.8;
const CLEARLY: f64 = 1.2;
/// The longest surge, in seconds, unless the objectives need a longer run.
const MAX_SECONDS: f64 = 30.0;
/// The time before a surge and after it, as multiples of its length.
const BEFORE: f64 = 0.5;
const AFTER: f64 = 2.0;
/// If the system has not recovered by then, it is watched for this multiple.
const MAX_AFTER: f64 = 5.0;
/// Calls with fewer attempts each are not worth a look.
const MIN_ATTEMPTS: f64 = 1.01;

/// A surge of all workloads.
#[derive(Clone, Copy)]
pub(super) struct Surge {
    /// The load before it, as a multiple of the peak.
    factor: f64,
    from_s: f64,
    lasts_s: f64,
    /// The time after it, as a multiple of its length.
    after: f64,
}

impl Surge {
    /// One from the peak, and one from near the capacity.
    pub(super) fn all(setup: &Setup<'_>, headroom: &Headroom) -> Vec<Self> {
        let found = headroom.limit().filter(|_| !headroom.is_open());
        let busy = found.map(|it| significant(BUSY * it, 2) / setup.peak.unwrap_or(1.0));
        let factors = [1.0].into_iter().chain(busy.filter(|it| *it > CLEARLY));
        let shortest = to_judge(
            &setup.model,
            setup.limit(|slo| matches!(slo.key().figure, Figure::Latency(_))),
        );
        let surge = |factor| {
            let lasts_s = shortest.max(setup.seconds(factor).min(MAX_SECONDS));
            Self {
                factor,
                from_s: setup.warmup_s + BEFORE * lasts_s,
                lasts_s,
                after: AFTER,
            }
        };
        factors.map(surge).collect()
    }

    pub(super) fn sets(self, setup: &Setup<'_>, changes: &[Set]) -> Vec<Set> {
        let (at, lasts) = (time(self.from_s), time(self.lasts_s));
        let mut each = setup.model.workloads.iter().map(|Workload { name, .. }| {
            format!("{{at: {at}, for: {lasts}, surge: {{workload: {name}, factor: {SURGE}}}}}")
        });
        let faults = Set::new("faults", format!("[{}]", each.join(", ")));
        let lasting = setup.lasting((BEFORE + 1.0 + self.after) * self.lasts_s);
        let loaded = setup.loaded(self.factor, changes);
        [changes, &lasting, &loaded, &[faults]].concat()
    }

    /// What it does to the model with these changes.
    pub(super) fn overload(
        self,
        setup: &Setup<'_>,
        changes: &[Set],
    ) -> Result<Option<Overload>, StudyError> {
        let Some(model) = setup.model(&self.sets(setup, changes)) else {
            return Ok(None);
        };
        let events = setup.events * self.factor * model.run.duration.as_secs_f64();
        let (replications, _) = Effort::COURSE.replications(events as u64);
        let over = Instant::ZERO + Duration::from_secs_f64(self.from_s + self.lasts_s);
        let read = |run: History<'_>| Course::of(run, over);
        let (outcome, courses) = setup.bench.test_reading(model, replications, read)?;
        let schedule = Schedule::of(&outcome.variant.model, outcome.variant.warmup());
        let window_s = schedule.window.as_secs_f64();
        let is_harm =
            |judged: &Judged| judged.one.objective.harm().is_some() && judged.margin < 0.0;
        if self.after < MAX_AFTER && courses.iter().any(|course| course.recovery.is_none()) {
            return Self {
                after: MAX_AFTER,
                ..self
            }
            .overload(setup, changes);
        }
        let count = f64::from(replications);
        // The last window may be cut by the end of the run.
        let rates = |of: fn(&Course) -> &[f64]| {
            let windows = 0..courses[0].good.len() - 1;
            let sums = windows.map(|at| courses.iter().map(|it| of(it)[at]).sum::<f64>());
            Vec::from_iter(sums.map(|sum| significant(sum / count / window_s, 4)))
        };
        let (offered, answered) = (rates(|it| &it.offered), rates(|it| &it.good));
        // In its second half, when queues have filled.
        let [from, to] =
            [0.5, 1.0].map(|part| ((self.from_s + part * self.lasts_s) / window_s) as usize);
        let recoveries = Vec::from_iter(courses.iter().filter_map(|it| it.recovery));
        let [came, good] = [&offered, &answered].map(|rates| rates[from..to].iter().sum::<f64>());
        Ok(Some(Overload {
            load: significant(self.factor * setup.peak.unwrap_or_default(), 4),
            from_s: self.from_s,
            lasts_s: self.lasts_s,
            watched_s: self.after * self.lasts_s,
            goodput: good / (to - from).max(1) as f64,
            lost: outcome.variant.share(Figure::LostWork).unwrap_or(0.0),
            lost_in_surge: (came > 0.0).then(|| (1.0 - good / came).max(0.0)),
            replications,
            recovered: recoveries.len() as u32,
            recovery_s: recoveries.into_iter().max().map(Duration::as_secs_f64),
            window_s,
            offered,
            answered,
            harm: outcome.judgement.only(is_harm).shown().into_iter().next(),
            bottleneck: bottleneck(&outcome)?,
            retries: retries(&outcome.variant),
            command: setup.command(&self.sets(setup, changes)),
        }))
    }
}

/// One replication of a surge.
struct Course {
    /// By window: the requests that came, and those that were answered in time.
    offered: Vec<f64>,
    good: Vec<f64>,
    /// The time until all workloads had recovered; `None` if one had not.
    recovery: Option<Duration>,
}

impl Course {
    fn of(run: History<'_>, over: Instant) -> Self {
        let rows = |window: usize| {
            run.windows
                .workloads
                .iter()
                .filter_map(move |rows| rows.get(window))
        };
        let sums = |window| {
            rows(window).fold((0.0, 0.0), |sum, row| {
                (sum.0 + row.issued as f64, sum.1 + row.good() as f64)
            })
        };
        let (offered, good) = (0..run.schedule.windows()).map(sums).unzip();
        let each = run.recoveries(&before_faults(run.model, run.schedule), over, None);
        let recovery = all_recovered(each.into_iter().take(run.model.workloads.len()));
        Self {
            offered,
            good,
            recovery,
        }
    }
}

/// The calls that are retried, the one with the most attempts first.
fn retries(variant: &Variant<'_>) -> Vec<Retries> {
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
    retried.order_by(|a, b| b.attempts.total_cmp(&a.attempts));
    retried
}
