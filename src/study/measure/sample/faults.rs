//! Faults that recur at random, and what runs may have missed of them.
//!
//! The model says for which share of the time such a fault is active. What it does to requests is only known from the
//! times that it struck.

use crate::measure::fault_log::Strikes;
use model::{Model, Occurrence};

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
pub(crate) struct Recurring {
    /// Its position among the faults of the model.
    pub(super) number: usize,
    pub(crate) label: String,
    /// The mean time from one strike to the next, in seconds.
    pub(crate) cycle_s: f64,
    /// The mean number of places at which it is active, or instances start after it.
    share: f64,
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
