//! What the replications of a model add up to. These are whole numbers, so their order does not matter.

use super::faults::{CrashSteps, MAX_UNSEEN_EPISODES, Recurring, unseen_share};
use super::heavy_tails::HeavyTails;
use super::spells::{Bursts, spell};
use super::{Phases, Spread, latency_ceiling};
use crate::metrics::{Metric, Timed};
use crate::observed::{Observed, Pooled};
use crate::windows::Windows;
use crate::within_run::is_steady;
use clock::Duration;
use model::{Model, WhenFull};
use policy::config::LayerConfig;
use sorted::{Order, SortedMap, SortedSet};
use stats::{Histogram, Interval, Transient};
use std::mem::take;

/// The counts and distributions of all replications, and what has to be known of their model.
#[derive(Clone, PartialEq, Debug)]
pub struct Tally {
    /// Whether nothing in the model changes at a set time.
    pub(crate) is_steady: bool,
    /// Whether it is steady, and has no faults either.
    pub(super) is_calm: bool,
    pub(crate) duration: Duration,
    pub replications: u32,
    /// Nanoseconds after the warm-up.
    measured: u128,
    /// By metric: the cases of which a share was counted.
    trials: Vec<u64>,
    times: SortedMap<Timed, Histogram>,
    recurring: Vec<Recurring>,
    crash_steps: Vec<CrashSteps>,
    /// By replication, then workload. Sorted, so that the order in which threads finish does not matter.
    pub(super) phases: Vec<Vec<Phases>>,
    unseen_share: f64,
    /// By workload, and then by queue; empty unless it is calm.
    pub(super) transients: Vec<Transient>,
    /// The windows of the workloads, if they are kept.
    pub timeline: Windows,
    /// By workload: the seconds of a [`spell`].
    spells: Vec<f64>,
    bursts: Vec<Bursts>,
    /// By workload: its [`latency_ceiling`].
    pub(super) ceilings: Vec<f64>,
    /// Whether a replication [was](is_near_a_limit).
    pub is_near_a_limit: bool,
    /// The largest [`near_full_depth`] of a replication, if it is steady.
    pub(super) near_full_depth: f64,
    /// Whether a backlog of requests still grew at the end of one.
    pub(super) is_overloaded: bool,
    /// The replications that did not recover from a push.
    pub collapses: u32,
    /// By workload.
    issued: Vec<u64>,
    /// By workload: the requests that its users did not send while they waited for a response.
    unsent: Vec<u64>,
    pub(super) heavy_tails: HeavyTails,
    /// The positions of the metrics that have an interval within the only replication.
    pub(crate) within_run: SortedSet<usize>,
    /// By metric: its spread within the only replication. Empty without sections.
    pub(crate) sections: Vec<Option<Spread>>,
}

impl Tally {
    /// An empty tally.
    pub fn new(model: &Model) -> Self {
        let is_steady = is_steady(model);
        Self {
            is_steady,
            is_calm: is_steady && model.faults.is_empty(),
            duration: model.run.duration,
            replications: 0,
            measured: 0,
            trials: Vec::new(),
            times: SortedMap::new(),
            recurring: Recurring::all(model),
            crash_steps: CrashSteps::all(model),
            phases: Vec::new(),
            unseen_share: 0.0,
            transients: Vec::new(),
            timeline: Windows::default(),
            spells: vec![0.0; model.workloads.len()],
            bursts: Bursts::all(model),
            ceilings: Vec::from_iter(
                (0..model.workloads.len()).map(|at| latency_ceiling(model, at)),
            ),
            is_near_a_limit: false,
            near_full_depth: 0.0,
            is_overloaded: false,
            collapses: 0,
            issued: vec![0; model.workloads.len()],
            unsent: vec![0; model.workloads.len()],
            heavy_tails: HeavyTails::of(model),
            within_run: SortedSet::new(),
            sections: Vec::new(),
        }
    }

    /// The tally of these replications; takes the distributions out of their pool.
    pub fn of(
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
    pub fn take_times(&mut self, pooled: &mut Pooled) {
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
            if self.is_steady {
                self.near_full_depth = self.near_full_depth.max(near_full_depth(model, observed));
            }
            self.collapses += u32::from(observed.has_collapsed);
            for (at, workload) in observed.workloads.iter().enumerate() {
                self.issued[at] += workload.fates.requests.calls;
                self.unsent[at] += workload.fates.unsent.late;
                self.is_overloaded |= workload.growth > 0.0;
            }
            for (at, longest) in self.spells.iter_mut().enumerate() {
                *longest = longest.max(spell(model, observed, at));
            }
            for steps in &mut self.crash_steps {
                steps.count(observed);
            }
            for fault in &mut self.recurring {
                let strikes = observed.strikes.get(fault.number);
                fault.strikes.add(&strikes.copied().unwrap_or_default());
            }
        }
        self.phases.order();
        self.unseen_share = unseen_share(&self.recurring, self.measured);
    }

    /// Adds other replications of the same model.
    pub fn add(&mut self, other: Self) {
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
        self.is_overloaded |= other.is_overloaded;
        self.near_full_depth = self.near_full_depth.max(other.near_full_depth);
        self.collapses += other.collapses;
        let counts = self.unsent.iter_mut().zip(other.unsent);
        for (mine, theirs) in counts.chain(self.issued.iter_mut().zip(other.issued)) {
            *mine += theirs;
        }
        self.sections.clear();
        self.within_run = SortedSet::new();
        self.add_transients(&other.transients);
        self.timeline.merge(&other.timeline);
        self.phases.extend(other.phases);
        self.phases.order();
        for (mine, theirs) in self.spells.iter_mut().zip(other.spells) {
            *mine = mine.max(theirs);
        }
        for (mine, theirs) in self.trials.iter_mut().zip(other.trials) {
            *mine += theirs;
        }
        for (mine, theirs) in self.times.values_mut().zip(other.times.values()) {
            mine.merge(theirs);
        }
        for (mine, theirs) in self.crash_steps.iter_mut().zip(&other.crash_steps) {
            mine.add(theirs);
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
    pub fn trials(&self, at: usize) -> u64 {
        self.trials.get(at).copied().unwrap_or_default()
    }

    pub fn times(&self, of: Timed) -> Option<&Histogram> {
        self.times.get(&of)
    }

    /// The mean number of measured seconds of a replication.
    pub(crate) fn seconds(&self) -> f64 {
        self.measured as f64 / 1e9 / f64::from(self.replications.max(1))
    }

    /// The recurring faults that struck too seldom.
    pub fn seldom(&self) -> impl Iterator<Item = &Recurring> {
        self.recurring.iter().filter(|fault| fault.is_seldom())
    }

    /// The share of the time that trouble takes in the long run, but may not have taken here: recurring faults and
    /// crashes, bursts of arrivals, collapses, and the spells of a workload.
    pub(super) fn unseen_share(&self, of: Option<Timed>) -> f64 {
        let restarts: f64 = self.crash_steps.iter().map(CrashSteps::unseen_s).sum();
        let spells =
            (MAX_UNSEEN_EPISODES * self.spell(of) + restarts) / (self.measured.max(1) as f64 / 1e9);
        self.unseen_share
            + self.collapse_share()
            + spells
            + self.seldom_bursts().map(|it| it.share).sum::<f64>()
    }

    /// The share of the requests that collapses may take which no replication has had. Each replication that a push
    /// could tip is one trial, and a collapse takes half of a run on average.
    pub(crate) fn collapse_share(&self) -> f64 {
        let replications = f64::from(self.replications.max(1));
        f64::from(self.collapses) / replications * MAX_UNSEEN_EPISODES / replications / 2.0
    }

    /// The share of the latencies that is missing, because users did not send the requests that would have been slow.
    pub(crate) fn unsent_share(&self, of: Timed) -> f64 {
        let (Timed::Latency(workload), Some(times)) = (of, self.times(of)) else {
            return 0.0;
        };
        self.unsent[workload] as f64 / (self.unsent[workload] + times.count()).max(1) as f64
    }

    /// The factors by which recurring faults and bursts are at least and at most as active in the long run as they were here.
    pub(super) fn exposure(&self) -> Interval {
        let factors = self
            .recurring
            .iter()
            .filter_map(|fault| fault.exposure(self.measured));
        let of_bursts = self
            .bursts
            .iter()
            .filter_map(|it| it.exposure(self.issued[it.workload], self.measured as f64 / 1e9));
        factors.chain(of_bursts).fold(
            Interval {
                low: 1.0,
                high: 1.0,
            },
            |range, factor| Interval {
                low: range.low.min(factor),
                high: range.high.max(factor),
            },
        )
    }

    pub(super) fn has_recurring_faults(&self) -> bool {
        !self.recurring.is_empty()
    }

    /// The seconds of a spell in which a workload would be shut out; 0 if none came near.
    pub(crate) fn spell(&self, of: Option<Timed>) -> f64 {
        match of {
            Some(Timed::Latency(workload)) => self.spells[workload],
            _ => 0.0,
        }
    }

    /// The bursts that came too seldom.
    pub(crate) fn seldom_bursts(&self) -> impl Iterator<Item = &Bursts> {
        let measured = self.measured as f64 / 1e9;
        self.bursts.iter().filter(move |it| measured < it.needed_s)
    }
}

/// The most messages in a queue that was at least half full. Its publishers do not wait for it, so their latency does
/// not show that it fills in bursts.
fn near_full_depth(model: &Model, observed: &Observed) -> f64 {
    let queues = model.queues.iter().zip(&observed.queues);
    let depths = queues.filter_map(|(queue, seen)| {
        let (capacity, depth) = queue.capacity.zip(seen.depth_max)?;
        (2.0 * depth >= capacity as f64 && queue.when_full != WhenFull::DropOldest).then_some(depth)
    });
    depths.fold(0.0, f64::max)
}

/// Whether a request took half as long as a timeout, or a bounded queue was half full.
pub fn is_near_a_limit(model: &Model, observed: &Observed) -> bool {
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
