//! What the replications of a model add up to. These are whole numbers, so their order does not matter.

use super::faults::{Recurring, unseen_share};
use super::spells::{bursts, spell};
use super::{Phases, Spread, latency_ceiling};
use crate::measure::metrics::{Metric, Timed};
use crate::measure::observed::{Observed, Pooled};
use crate::measure::windows::Windows;
use crate::measure::within_run::is_steady;
use clock::Duration;
use model::Model;
use policy::config::LayerConfig;
use stats::{Histogram, Transient};
use std::collections::BTreeMap;
use std::mem::take;

/// What did not happen in some episodes may still happen in this many of them (the rule of three).
const UNSEEN: f64 = 3.0;

/// The counts and distributions of all replications, and what has to be known of their model.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Tally {
    /// Whether nothing in the model changes at a set time.
    pub(crate) is_steady: bool,
    /// Whether it is steady, and has no faults either.
    pub(super) is_calm: bool,
    pub(crate) duration: Duration,
    pub(crate) replications: u32,
    /// Nanoseconds after the warm-up.
    measured: u128,
    /// By metric: the cases of which a share was counted.
    trials: Vec<u64>,
    times: BTreeMap<Timed, Histogram>,
    recurring: Vec<Recurring>,
    /// By replication, then workload. Sorted, so that the order in which threads finish does not matter.
    pub(super) phases: Vec<Vec<Phases>>,
    unseen_share: f64,
    /// By workload, and then by queue; empty unless it is calm.
    pub(super) transients: Vec<Transient>,
    /// The windows of the workloads, if they are kept.
    pub(crate) timeline: Windows,
    /// By workload: the seconds of a [`spell`].
    spells: Vec<f64>,
    bursts: Vec<(f64, f64)>,
    /// By workload: its [`latency_ceiling`].
    pub(super) ceilings: Vec<f64>,
    /// Whether a request took half as long as a timeout, or a bounded queue was half full.
    pub(crate) is_near_a_limit: bool,
    /// By metric: its spread within the only replication. Empty without sections.
    pub(crate) sections: Vec<Option<Spread>>,
}

impl Tally {
    /// An empty tally.
    pub(crate) fn new(model: &Model) -> Self {
        let is_steady = is_steady(model);
        Self {
            is_steady,
            is_calm: is_steady && model.faults.is_empty(),
            duration: model.run.duration,
            replications: 0,
            measured: 0,
            trials: Vec::new(),
            times: BTreeMap::new(),
            recurring: Recurring::all(model),
            phases: Vec::new(),
            unseen_share: 0.0,
            transients: Vec::new(),
            timeline: Windows::default(),
            spells: vec![0.0; model.workloads.len()],
            bursts: bursts(model),
            ceilings: Vec::from_iter(
                (0..model.workloads.len()).map(|at| latency_ceiling(model, at)),
            ),
            is_near_a_limit: false,
            sections: Vec::new(),
        }
    }

    /// The tally of these replications; takes the distributions out of their pool.
    pub(crate) fn of(
        model: &Model,
        metrics: &[Metric],
        replications: &[Observed],
        pooled: &mut Pooled,
    ) -> Self {
        let mut tally = Self::new(model);
        tally.count(model, metrics, replications);
        tally.take_times(pooled);
        tally
    }

    /// Takes the distributions of all its replications out of their pool.
    pub(crate) fn take_times(&mut self, pooled: &mut Pooled) {
        for (at, latencies) in pooled.latencies.iter_mut().enumerate() {
            self.times.insert(Timed::Latency(at), take(latencies));
        }
        for (at, delays) in pooled.delays.iter_mut().enumerate() {
            self.times.insert(Timed::Delay(at), take(delays));
        }
        let completion = pooled.completion.take();
        self.times
            .extend(completion.map(|times| (Timed::Completion, times)));
    }

    /// Adds further replications, but for their distributions.
    pub(crate) fn count(&mut self, model: &Model, metrics: &[Metric], replications: &[Observed]) {
        self.replications += replications.len() as u32;
        self.trials.resize(metrics.len(), 0);
        for (trials, metric) in self.trials.iter_mut().zip(metrics) {
            for observed in replications {
                *trials += metric.trials(observed);
            }
        }
        for observed in replications {
            self.phases
                .extend((!observed.phases.is_empty()).then(|| observed.phases.clone()));
            self.add_transients(&observed.transients);
            self.measured += (observed.seconds * 1e9) as u128;
            self.is_near_a_limit |= is_near_a_limit(model, observed);
            for (at, longest) in self.spells.iter_mut().enumerate() {
                *longest = longest.max(spell(model, observed, at));
            }
            for fault in &mut self.recurring {
                let strikes = observed.strikes.get(fault.number);
                fault.strikes.add(&strikes.copied().unwrap_or_default());
            }
        }
        self.phases.sort();
        self.unseen_share = unseen_share(&self.recurring, self.measured);
    }

    /// Adds other replications of the same model.
    pub(crate) fn add(&mut self, other: Self) {
        if other.replications == 0 {
            return;
        }
        if self.replications == 0 {
            *self = other;
            return;
        }
        self.replications += other.replications;
        self.measured += other.measured;
        self.is_near_a_limit |= other.is_near_a_limit;
        self.sections.clear();
        self.add_transients(&other.transients);
        self.timeline.merge(&other.timeline);
        self.phases.extend(other.phases);
        self.phases.sort();
        for (mine, theirs) in self.spells.iter_mut().zip(other.spells) {
            *mine = mine.max(theirs);
        }
        for (mine, theirs) in self.trials.iter_mut().zip(other.trials) {
            *mine += theirs;
        }
        for (mine, theirs) in self.times.values_mut().zip(other.times.values()) {
            mine.merge(theirs);
        }
        for (mine, theirs) in self.recurring.iter_mut().zip(&other.recurring) {
            mine.strikes.add(&theirs.strikes);
        }
        self.unseen_share = unseen_share(&self.recurring, self.measured);
    }

    fn add_transients(&mut self, other: &[Transient]) {
        if self.transients.is_empty() && self.is_calm {
            self.transients = other.to_vec();
            return;
        }
        for (mine, theirs) in self.transients.iter_mut().zip(other) {
            mine.add(theirs);
        }
    }

    /// The cases of which the share at a position was counted.
    pub(crate) fn trials(&self, at: usize) -> u64 {
        self.trials.get(at).copied().unwrap_or_default()
    }

    pub(crate) fn times(&self, of: Timed) -> Option<&Histogram> {
        self.times.get(&of)
    }

    /// The mean number of measured seconds of a replication.
    pub(crate) fn seconds(&self) -> f64 {
        self.measured as f64 / 1e9 / f64::from(self.replications.max(1))
    }

    /// The recurring faults that struck too seldom.
    pub(crate) fn seldom(&self) -> impl Iterator<Item = &Recurring> {
        self.recurring.iter().filter(|fault| fault.is_seldom())
    }

    /// The share of the time that trouble takes in the long run, but may not have taken here: recurring faults, bursts
    /// of arrivals, and the spells of a workload.
    pub(super) fn unseen_share(&self, of: Option<Timed>) -> f64 {
        let spells = UNSEEN * self.spell(of) / (self.measured.max(1) as f64 / 1e9);
        self.unseen_share + spells + self.seldom_bursts().map(|it| it.1).sum::<f64>()
    }

    /// The seconds of a spell in which a workload would be shut out; 0 if none came near.
    pub(crate) fn spell(&self, of: Option<Timed>) -> f64 {
        match of {
            Some(Timed::Latency(workload)) => self.spells[workload],
            _ => 0.0,
        }
    }

    /// The [`bursts`] that came too seldom.
    pub(crate) fn seldom_bursts(&self) -> impl Iterator<Item = &(f64, f64)> {
        let measured = self.measured as f64 / 1e9;
        self.bursts
            .iter()
            .filter(move |(needed, _)| measured < *needed)
    }
}

fn is_near_a_limit(model: &Model, observed: &Observed) -> bool {
    let latencies = observed.workloads.iter().filter_map(|w| w.latency);
    let slowest = latencies.map(|times| times.max).fold(0.0, f64::max);
    let layers = model.policies.iter().flat_map(|p| &p.config.layers);
    let timeouts = layers.filter_map(LayerConfig::constant_timeout);
    let mut waits = timeouts.chain(model.pools().map(|(_, pool)| pool.max_wait));
    let mut services = model.services.iter().zip(&observed.services);
    waits.any(|limit| 2.0 * slowest >= limit.as_millis_f64())
        || services.any(|(service, seen)| {
            let both = service.queue_capacity.zip(seen.extremes.as_ref());
            both.is_some_and(|(capacity, extremes)| 2 * extremes.queue >= u64::from(capacity))
        })
}
