//! How long and how often an incident is run again: to confirm its triggers, and to try and to confirm its fixes.

use crate::bench::{Bench, OVERHEAD};
use crate::effort::Effort;
use crate::outcome::Outcome;
use crate::times::{Times, shortest};
use clock::{Duration, Instant};
use model::{Model, fault_events};
use record::RunRecord;
use record::error::StudyError;

/// A run of so many events is short enough to try a candidate. A longer one is cut, and a far shorter one is repeated.
const EVENTS_PER_SCREEN: u64 = 150_000;
/// The most seeds of a candidate; the second number if the first seeds miss a rare failure.
const MAX_SCREEN_SEEDS: (u32, u32) = (2, 16);
/// A steady run keeps at least so many seconds after its warm-up, in which queues can fill.
const MIN_STEADY_S: f64 = 20.0;
/// A changed model with so many times today's events has exploded, as a loop of messages does.
const EXPLOSION_FACTOR: u64 = 8;
/// A change may add so many events without any load, as instances do while they drain.
const TIMERS_PER_SECOND: f64 = 200.0;
/// The most events that this adds, and the most of a longer run of a small model.
const MAX_EVENTS_OF_A_SMALL_RUN: u64 = 3_000_000;
/// A model of fewer events is also run for longer, with this share of the usual events of such a test.
const LONGER_RUN: (u64, f64) = (100_000, 0.1);
/// With more events, a run is not repeated for what only adds to an answer.
const MAX_EVENTS_OF_A_CHEAP_RUN: u64 = 500_000;
/// The events with which a fix is tried under other assumed values.
pub const EVENTS_OF_ASSUMPTIONS: u64 = 1_000_000;
/// So many triggers are checked by reruns in any case, which takes three times as long as the run alone.
pub const MIN_RERUNS: usize = 2;
/// Up to so many are checked while they have fewer events than this in all: about half a minute of one core.
const MAX_RERUNS: (usize, u64) = (10, 80_000_000);
/// The budget of a search, in runs of its screen and within these bounds of events: once a fix is known, and at most.
const BUDGETS: [(u64, [u64; 2]); 2] = [
    (250, [5_000_000, 9_000_000]),
    (500, [10_000_000, 30_000_000]),
];
/// A run with longer faults lasts at least so many times as long as it takes them to end.
const AFTERMATH: f64 = 1.3;

/// The events of one replication of an incident, from which follows what its reruns can afford.
#[derive(Clone, Copy)]
pub struct RunCost(pub u64);

impl RunCost {
    pub fn of(run: &RunRecord) -> Self {
        Self((run.events / u64::from(run.replications.max(1))).max(1))
    }

    /// The events after which the run of a changed model is ended.
    pub fn cap(run: &RunRecord) -> u64 {
        EXPLOSION_FACTOR * Self::of(run).0
            + ((TIMERS_PER_SECOND * run.simulated_s) as u64).min(MAX_EVENTS_OF_A_SMALL_RUN)
    }

    pub fn is_cheap(self) -> bool {
        self.0 < MAX_EVENTS_OF_A_CHEAP_RUN
    }

    /// The fewest replications that can give a fix a certain verdict. Long runs differ little.
    pub fn least_for_a_verdict(self) -> u32 {
        if self.is_cheap() {
            Effort::SPOT_CHECK.least.min
        } else {
            2
        }
    }

    /// Whether candidates can be tried on the whole run.
    pub fn fits_a_screen(self) -> bool {
        self.0 <= EVENTS_PER_SCREEN
    }

    /// The number of seeds on which each candidate is tried.
    pub fn screen_seeds(self) -> u32 {
        ((EVENTS_PER_SCREEN / 2 / self.0) as u32).clamp(1, MAX_SCREEN_SEEDS.0)
    }

    /// The same after so many seeds have promised what fresh ones do not keep.
    pub fn more_screen_seeds(self, before: u32) -> u32 {
        (4 * before).min(Effort::CONFIRM_FIX.replications(self.0).0)
    }

    /// The part of a steady run on which candidates are tried.
    pub fn steady_screen(self, model: &Model, warmup: Duration) -> Times {
        let paid = model.run.duration.as_secs_f64() * EVENTS_PER_SCREEN as f64 / self.0 as f64;
        let measured = paid.max(MIN_STEADY_S).max(shortest(model).as_secs_f64());
        Times::given(
            warmup,
            Duration::from_secs_f64((warmup.as_secs_f64() + measured).ceil()),
        )
    }

    /// Longer runs of a fix, if they are cheap and tell more.
    pub fn test_longer<'a>(
        self,
        bench: &Bench<'a>,
        fix: &Outcome<'_>,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        if self.0 >= LONGER_RUN.0 {
            return Ok(None);
        }
        bench
            .capped(MAX_EVENTS_OF_A_SMALL_RUN)
            .test_longer(fix, LONGER_RUN.1)
    }
}

/// The sets of seeds in which a screen looks for an incident, each with whether any harm in it will do. Rare failures
/// take more seeds. From four on, the harm need not be today's, as every candidate runs on all of them.
pub fn screen_efforts(least: u32) -> impl Iterator<Item = (Effort, bool)> {
    let counts = std::iter::successors(Some(least), |count| {
        (*count < MAX_SCREEN_SEEDS.1).then_some(4 * count)
    });
    counts.flat_map(|count| {
        let blocks = if count < MAX_SCREEN_SEEDS.1 { 4 } else { 1 };
        (0..blocks).map(move |block| (Effort::exactly(count).searching(block * count), count >= 4))
    })
}

/// The events that a search may take if each candidate costs as much as this outcome: once a fix is known, and at most.
pub fn search_budgets(screen: &Outcome<'_>) -> [u64; 2] {
    let each = screen.variant.events() + OVERHEAD * u64::from(screen.replications());
    BUDGETS.map(|(runs, [least, most])| (runs * each).clamp(least, most))
}

/// How many triggers of a run are checked before a search for fixes.
pub fn affordable_reruns(run: &RunRecord) -> usize {
    ((MAX_RERUNS.1 / run.events.max(1)) as usize).clamp(MIN_RERUNS, MAX_RERUNS.0)
}

impl Times {
    /// A run of up to twice the model's own; `None` if that already shows whether the system recovers from its faults.
    pub(crate) fn outlasting_faults(model: &Model) -> Option<Self> {
        let last = fault_events(model)
            .filter_map(|(_, event)| event.end)
            .max()?;
        let (own, needed) = (
            Self::of(model),
            last.since(Instant::ZERO).mul_f64(AFTERMATH),
        );
        (needed > own.duration)
            .then(|| Self::given(own.warmup, needed.min(own.duration.saturating_mul(2))))
    }
}
