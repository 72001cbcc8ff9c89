//! What is served while the load is twice as high, and whether the system comes back afterwards.

use super::episode::{Course, Episode, episode, retries};
use super::setup::{Setup, time};
use super::{Headroom, Overload};
use crate::StudyError;
use crate::measure::key::Figure;
use crate::search::bottleneck::bottleneck;
use crate::trials::quantity::significant;
use clock::{Duration, Instant};
use itertools::Itertools;
use model::{Set, Workload};
use std::ops::Range;

/// The factor of the surge.
pub const SURGE: f64 = 2.0;
/// A second surge begins at this share of the capacity, if that is clearly above the peak.
const BUSY: f64 = 0.8;
const CLEARLY: f64 = 1.2;
/// The longest surge, in seconds, unless the objectives need a longer run.
const MAX_SECONDS: f64 = 30.0;
/// The time before a surge and after it, as multiples of its length.
const BEFORE: f64 = 0.5;
const AFTER: f64 = 5.0;
const REPLICATIONS: u32 = 4;
/// A large model is watched for longer only if it has not recovered by then.
const AFTER_IF_LARGE: f64 = 2.0;
const REPLICATIONS_IF_LARGE: u32 = 2;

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
        let busy = found.map(|it| significant(BUSY * it, 2) / headroom.capacity.own_load);
        let factors = [1.0].into_iter().chain(busy.filter(|it| *it > CLEARLY));
        let shortest = setup.shortest(|slo| matches!(slo.key().figure, Figure::Latency(_)));
        let surge = |factor| {
            let lasts_s = setup.by_size(
                shortest.max(setup.seconds(factor).min(MAX_SECONDS)),
                shortest,
            );
            Self {
                factor,
                from_s: setup.warmup_s + BEFORE * lasts_s,
                lasts_s,
                after: setup.by_size(AFTER, AFTER_IF_LARGE),
            }
        };
        factors.map(surge).collect()
    }

    /// For a search: the same with just enough time after it to tell a quick recovery, and its share of the whole run.
    pub(super) fn briefly_watched(self) -> (Self, f64) {
        let (after, end) = (1.5, |after: f64| self.from_s + (1.0 + after) * self.lasts_s);
        (Self { after, ..self }, end(after) / end(self.after))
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

    /// `None` if the changes are not valid.
    pub(super) fn run<'a>(
        self,
        setup: &Setup<'a>,
        changes: &[Set],
        numbers: Range<u32>,
    ) -> Result<Option<Episode<'a>>, StudyError> {
        let over = Instant::ZERO + Duration::from_secs_f64(self.from_s + self.lasts_s);
        let model = setup.model(&self.sets(setup, changes));
        let episode = model.map(|model| episode(&setup.bench, model, over, numbers));
        episode.transpose()
    }

    /// What it does to the model with these changes.
    pub(super) fn overload(
        self,
        setup: &Setup<'_>,
        changes: &[Set],
    ) -> Result<Option<Overload>, StudyError> {
        let replications = setup.by_size(REPLICATIONS, REPLICATIONS_IF_LARGE);
        let Some(episode) = self.run(setup, changes, 0..replications)? else {
            return Ok(None);
        };
        let (courses, window_s) = (&episode.courses, episode.window_s);
        if self.after < AFTER && courses.iter().any(|course| course.recovery.is_none()) {
            return Self {
                after: AFTER,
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
            lost: episode.lost(),
            lost_in_surge: (came > 0.0).then(|| (1.0 - good / came).max(0.0)),
            replications,
            recovered: recoveries.len() as u32,
            recovery_s: recoveries.into_iter().max().map(Duration::as_secs_f64),
            window_s,
            offered,
            answered,
            harm: episode.harm(),
            bottleneck: bottleneck(&episode.variant, &episode.judgement)?,
            retries: retries(&episode.variant),
            command: setup.command(&self.sets(setup, changes)),
        }))
    }
}
