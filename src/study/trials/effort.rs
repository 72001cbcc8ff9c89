//! How often a model is run. This is also the only place that knows how a large model is treated.

use measure::objectives::Judgement;

/// The first replication of a search. Confirmations begin at 0, as `run` does, so that the luck which a search has picked
/// does not lead them.
pub(crate) const SEARCHING: u32 = 1 << 31;
/// With this margin, an SLO is missed beyond doubt: six times what it allows is used.
pub const FAR_MISSED: f64 = -5.0;
/// Two replications are enough for a mean that meets its SLO with this margin.
const CLEAR_MARGIN: f64 = 0.2;
/// With this margin after four replications, further ones would hardly show a miss.
const SAFE_MARGIN: f64 = 0.3;

/// The replications of a test. It gets the `least`, which are doubled up to the `most` while its verdict is unclear.
#[derive(Clone, Copy, Debug)]
pub struct Effort {
    /// The number of the first one. Tests with the same number have the same random numbers.
    pub(super) first: u32,
    pub(super) least: Replications,
    pub(super) most: Replications,
    /// Whether an unclear verdict may stay so, after some of the most replications.
    pub(super) is_enough: fn(&Judgement, u32, u32) -> bool,
}

/// As many replications as a number of events pays for, within bounds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Replications {
    events: u64,
    pub(super) min: u32,
    max: u32,
}

impl Effort {
    /// The first replication of `run`, for a measurement that needs no verdict.
    pub const ONCE: Self = Self::exactly(1);

    /// One run, which tells a search what to try next.
    pub const SCREEN: Self = Self::ONCE.searching(0);

    /// A step towards a threshold. It errs only close to the answer, so only short runs are repeated.
    pub const NARROW: Self = Self {
        most: Replications::within(400_000, 1, 4),
        is_enough: |judgement, _, _| judgement.margin() <= FAR_MISSED,
        ..Self::SCREEN
    };

    /// A verdict by the means. One rare failure can make a short run miss a strict SLO, so such a miss gets all runs.
    pub const AVERAGE: Self = Self {
        is_enough: |judgement, done, most| {
            judgement.margin() > CLEAR_MARGIN || 2 * done >= most && judgement.holds()
        },
        ..Self::between(2, 8)
    };

    /// The same for one of the many loads or changes that a search compares. Long runs differ little.
    pub const ESTIMATE: Self = Self {
        least: Replications::within(700_000, 1, 2),
        most: Replications::within(2_600_000, 4, 8),
        ..Self::AVERAGE
    };

    /// Shows how an incident goes, and whether each replication recovers.
    pub const COURSE: Self = Self {
        least: Replications::within(3_000_000, 2, 4),
        ..Self::ONCE
    };

    /// Makes sure of a miss. If all means hold after half of the replications, the other half would hardly show one.
    pub const CONFIRM_MISS: Self = Self {
        most: Replications::within(1_500_000, 4, 16),
        is_enough: |judgement, done, most| {
            done >= 4
                && (2 * done >= most && judgement.holds() || judgement.is_met_or_has(SAFE_MARGIN))
        },
        ..Self::exactly(2)
    };

    /// Makes sure that a change meets the SLOs. A few seeds may all avoid a bad case, and with two seeds a 95 % interval is
    /// three times as wide as with three.
    pub const CONFIRM_FIX: Self = Self {
        first: 0,
        least: Replications::within(500_000, 3, 12),
        most: Replications::within(3_000_000, 6, 32),
        is_enough: |judgement, _, _| !judgement.holds(),
    };

    /// Decides whether a model needs a fix. That is usually clear, so it begins with one seed less than the test of a fix.
    pub const VERDICT: Self = Self {
        least: Replications::within(450_000, 2, 11),
        is_enough: |_, _, _| false,
        ..Self::CONFIRM_FIX
    };

    /// The fewest replications that can show with certainty that a fix also works under other conditions.
    pub const SPOT_CHECK: Self = Self::exactly(Self::CONFIRM_FIX.least.min);

    /// A cell in the table of fixes. Long runs differ little, but a single one can neither give a verdict nor rank.
    pub const TABLE: Self = Self {
        least: Replications::within(600_000, 2, 12),
        most: Replications::within(1_000_000, 4, 24),
        ..Self::ONCE
    };
    /// A share of the requests of an almost idle system, which has few.
    pub(crate) const IDLE: Self = Self {
        least: Replications::within(200_000, 1, 8),
        ..Self::ONCE
    };
    /// Settles an unclear verdict that a user will read, while all runs together take about a second.
    pub const SETTLE: Self = Self {
        most: Replications::within(10_000_000, 1, 40),
        ..Self::ONCE
    };

    /// What `run` makes if a single run has no interval. An outcome that one run in ten has shows in nearly all sets of 40.
    pub(crate) const INTERVAL: Self = Self {
        least: Replications::within(5_000_000, 5, 40),
        ..Self::ONCE
    };

    /// A number that the user has chosen, or that another test has had.
    pub const fn exactly(count: u32) -> Self {
        Self::between(count, count)
    }

    /// A range that the user has chosen.
    pub const fn between(least: u32, most: u32) -> Self {
        Self {
            first: 0,
            least: Replications::within(0, least, least),
            most: Replications::within(0, most, most),
            is_enough: |_, _, _| false,
        }
    }

    /// This effort on the random numbers of a search, of which some are `skipped`.
    pub const fn searching(self, skipped: u32) -> Self {
        self.numbered_from(SEARCHING + skipped)
    }

    /// This effort from another replication on.
    pub const fn numbered_from(self, first: u32) -> Self {
        Self { first, ..self }
    }

    /// This effort with another number of replications before the first verdict.
    pub const fn starting_with(self, count: u32) -> Self {
        Self {
            least: Replications::within(0, count, count),
            ..self
        }
    }

    /// This effort with the numbers that it has for runs of so many events, so that all changes of a model get the same.
    pub fn at_cost(self, events: u64) -> Self {
        let (least, most) = self.replications(events);
        self.starting_with(least).up_to(most)
    }

    /// This effort with another maximum, whatever the runs cost.
    pub const fn up_to(self, count: u32) -> Self {
        Self {
            most: Replications::within(0, count, count),
            ..self
        }
    }

    /// The least and the most replications, if each takes so many events.
    pub fn replications(self, events: u64) -> (u32, u32) {
        let [least, most] = [self.least, self.most].map(|count| {
            let paid = count.events / (events + super::bench::OVERHEAD);
            paid.clamp(count.min.into(), count.max.into()) as u32
        });
        (least, most.max(least))
    }
}

impl Replications {
    const fn within(events: u64, min: u32, max: u32) -> Self {
        Self { events, min, max }
    }
}

/// How a search divides its runs between many cases and the certainty of each.
#[derive(Clone, Copy, Debug)]
pub struct Depth {
    /// The test of a fault that seems to break an SLO.
    pub confirmation: Effort,
    /// A single run that certainly misses an SLO by this margin needs no such test.
    pub obvious_miss: f64,
    /// Whether the downtime of a fault is measured more than once even if the system recovers.
    pub repeats_downtime: bool,
    /// Whether runs go to what hardly changes a ranking: smallest sizes, thresholds, diagnoses and slight costs.
    pub has_details: bool,
    /// If more instances than these may be lost, the hardest are lost alone and all others together. The second number
    /// applies on shared cores, where one loss may make up for another.
    pub max_single_losses: (usize, usize),
    /// Whether a loss is measured only when all services have had time to react, or already when those that it hits have.
    pub awaits_all_services: bool,
    /// If only the worst loss needs a certain verdict: the margin with which one run of another is enough. Four runs need half of it.
    pub clear_margin: Option<f64>,
    /// Runs with more events get fewer replications than were asked for.
    events_per_run: u64,
}

impl Depth {
    /// Every case gets a certain verdict.
    pub const FULL: Self = Self {
        confirmation: Effort::CONFIRM_MISS,
        obvious_miss: f64::NEG_INFINITY,
        repeats_downtime: true,
        has_details: true,
        max_single_losses: (12, usize::MAX),
        awaits_all_services: true,
        clear_margin: None,
        events_per_run: u64::MAX,
    };

    /// The runs go to further cases, and not to repeating the obvious ones.
    pub const BROAD: Self = Self {
        confirmation: Effort {
            most: Replications::within(600_000, 1, 16),
            ..Effort::CONFIRM_MISS
        },
        obvious_miss: FAR_MISSED,
        repeats_downtime: false,
        has_details: false,
        max_single_losses: (4, 4),
        awaits_all_services: false,
        clear_margin: Some(2.0 * CLEAR_MARGIN),
        events_per_run: 300_000,
    };

    /// How many of the `wanted` replications are run, if each takes so many events.
    pub fn affordable(self, wanted: u32, events: u64) -> u32 {
        let paid = self.events_per_run.saturating_mul(wanted.into()) / events.max(1);
        paid.max(Effort::CONFIRM_MISS.most.min.into())
            .min(wanted.into()) as u32
    }
}
