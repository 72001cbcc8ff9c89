//! Faults that recur at random, and what runs may have missed of them.
//!
//! The model says for which share of the time such a fault is active. What it does to requests is only known from the
//! times that it struck.

use crate::fault_log::Strikes;
use crate::observed::Observed;
use model::{Model, Occurrence, ServiceId, Step};

/// What did not happen in some episodes may still happen in this many of them (the rule of three).
pub(super) const MAX_UNSEEN_EPISODES: f64 = 3.0;

/// A fault that struck less often than this has not shown what it can do.
pub(crate) const ENOUGH_STRIKES: u64 = 10;

/// Two faults that are expected to meet less often than this may never have met.
const ENOUGH_OVERLAPS: f64 = 3.0;
/// A state of one fault, such as "four instances are down", is known after it was expected so often.
const ENOUGH_EPISODES: f64 = 5.0;

/// A fault that struck seldom may harm requests for this many times as long as it lasts.
const AFTERMATH: f64 = 2.0;

/// A fault with `mtbf` and `mttr`.
#[derive(Clone, PartialEq, Debug)]
pub struct Recurring {
    /// Its position among the faults of the model.
    pub(super) number: usize,
    pub(crate) label: String,
    /// The mean time from one strike to the next, in seconds.
    pub(crate) cycle_s: f64,
    /// The mean number of places at which it is active, or instances start after it.
    share: f64,
    /// The share of the time in which it is active at any place, in the long run.
    active_share: f64,
    /// The number of places that it strikes independently.
    clocks: usize,
    pub(crate) strikes: Strikes,
}

impl Recurring {
    /// The recurring faults of a model, before any has struck.
    pub(super) fn all(model: &Model) -> Vec<Self> {
        let startups = model.services.iter().map(|s| s.lifecycle.startup.mean_ns());
        let startup = startups.fold(0.0, f64::max);
        let faults = model.faults.iter().enumerate();
        let recurring = faults.filter_map(|(number, fault)| {
            let Occurrence::Renewal { mtbf, mttr, .. } = &fault.when else {
                return None;
            };
            let clocks = fault.kinds_by_clock(model).len();
            if clocks == 0 {
                return None;
            }
            let cycle = (mtbf.mean_ns() + mttr.mean_ns()) / clocks as f64;
            Some(Self {
                number,
                label: fault.kind.label(model),
                cycle_s: cycle / 1e9,
                // `min` also takes care of means that are infinite.
                share: ((mttr.mean_ns() + startup) / cycle).min(clocks as f64),
                active_share: 1.0
                    - libm::pow(
                        mtbf.mean_ns() / (mtbf.mean_ns() + mttr.mean_ns()),
                        clocks as f64,
                    ),
                clocks,
                strikes: Strikes::default(),
            })
        });
        recurring.collect()
    }

    /// The share of the time in which it is active at more places at once than its strikes are likely to have shown.
    /// The number of these places is binomial.
    fn unseen_overlaps(&self) -> f64 {
        let (all, down) = (self.clocks as f64, self.share / self.clocks as f64);
        if down >= 1.0 {
            return 0.0;
        }
        // How many of the other places are down when it strikes.
        let (mut others, mut unseen) = (libm::pow(1.0 - down, all - 1.0), 0.0);
        for before in (0..self.clocks).map(|count| count as f64) {
            let is_rare = others * (self.strikes.count as f64) < ENOUGH_EPISODES;
            if is_rare && before > self.share {
                unseen += others * self.share / (before + 1.0);
            }
            others *= (all - 1.0 - before) / (before + 1.0) * down / (1.0 - down);
        }
        unseen
    }

    /// Its active time in the long run ÷ that in these nanoseconds; `None` if it struck too seldom to be scaled.
    pub(super) fn exposure(&self, measured: u128) -> Option<f64> {
        let factor = self.active_share * measured as f64 / self.strikes.active as f64;
        Some(factor).filter(|factor| factor.is_finite() && !self.is_seldom())
    }

    pub(super) fn is_seldom(&self) -> bool {
        self.strikes.count < ENOUGH_STRIKES
    }
}

/// The share of the time that faults take in the long run, but may not have taken in these nanoseconds: that of faults
/// that struck seldom, and of those that hardly met. Any request in it may fail.
pub(super) fn unseen_share(faults: &[Recurring], measured: u128) -> f64 {
    let mut unseen = 0.0;
    for (at, fault) in faults.iter().enumerate() {
        if fault.is_seldom() {
            let seen = fault.strikes.active as f64 / measured.max(1) as f64;
            unseen += (AFTERMATH * fault.share.min(1.0) - seen).max(0.0);
            continue;
        }
        unseen += fault.unseen_overlaps();
        for other in faults[..at].iter().filter(|other| !other.is_seldom()) {
            let overlaps =
                fault.strikes.count as f64 * other.share + other.strikes.count as f64 * fault.share;
            if overlaps < ENOUGH_OVERLAPS {
                unseen += fault.share * other.share;
            }
        }
    }
    unseen
}

/// The `crash` steps of a service: a rare one takes far more requests than the one that runs it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct CrashSteps {
    service: ServiceId,
    /// The sum of their probabilities.
    ratio: f64,
    startup_s: f64,
    arrived: u64,
    restarts: u64,
}

impl CrashSteps {
    pub(super) fn all(model: &Model) -> Vec<Self> {
        let all = model.services.iter().enumerate().map(|(service, it)| {
            let mut ratio = 0.0;
            for endpoint in &it.endpoints {
                Step::walk(&endpoint.steps, &mut |step| {
                    if let Step::Crash(own) = step {
                        ratio += own;
                    }
                });
            }
            let startup_s = it.lifecycle.startup.mean_ns() / 1e9;
            Self {
                service,
                ratio,
                startup_s,
                arrived: 0,
                restarts: 0,
            }
        });
        all.filter(|it| it.ratio > 0.0).collect()
    }

    pub(super) fn count(&mut self, observed: &Observed) {
        let totals = &observed.services[self.service].totals;
        self.arrived += totals.arrived;
        self.restarts += totals.restarts;
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.arrived += other.arrived;
        self.restarts += other.restarts;
    }

    /// The seconds of the restarts that were to be expected, if there were too few to show their harm.
    pub(super) fn unseen_s(&self) -> f64 {
        if self.restarts >= ENOUGH_STRIKES {
            return 0.0;
        }
        // Not every request of the service may come to the step.
        let expected =
            (self.ratio * self.arrived as f64).min(self.restarts as f64 + MAX_UNSEEN_EPISODES);
        (AFTERMATH * expected - self.restarts as f64).max(0.0) * self.startup_s
    }
}
