//! The faults and ordinary operations that may set off an incident, most of them with a size to vary.

use crate::catalogue::{Entry, FAULTS, Kind, Scope, Size, paths_of};
use clock::Duration;
use model::{Loaded, Model, Set};
use serde_json::Value;
use std::ops::RangeInclusive;
use trials::quantity::significant;

/// A trigger is ranked by so many sizes, each of which is this many times smaller than the one before.
const RANKED_SIZES: usize = 3;
const SIZE_STEP: f64 = 3.0;

/// Something that happens to a healthy system.
pub(super) struct Trigger {
    pub(super) name: String,
    pub(super) entry: Entry,
    pub(super) nature: Nature,
    /// Seconds, a ratio, or what is added to a factor of 1. Both ends are equal if it has no size.
    pub(super) sizes: RangeInclusive<f64>,
    /// How long it lasts, unless that is its size.
    pub(super) length: Option<Duration>,
}

/// How a trigger is staged, which also decides what it must cost.
pub(super) enum Nature {
    /// A fault that ends.
    Fault,
    /// A primary is lost for good. The trigger is over once another one can have been promoted.
    Failover,
    /// A rollout, a scale-down or a drain, with the changes that prepare it.
    Operation(Vec<Set>),
    /// The load rises over a `ramp`, and stays. Each workload has its path, and its usual rate before the factor `load`.
    Growth {
        ramp: Duration,
        rates: Vec<(String, f64)>,
        load: f64,
    },
    /// A batch of the model, with its path and its usual size.
    Batch { path: String, size: f64 },
}

impl Trigger {
    /// A trigger without a size, which takes about so many seconds.
    pub(super) fn fixed(name: String, entry: Entry, nature: Nature, seconds: f64) -> Self {
        let seconds = seconds.ceil();
        Self {
            name,
            entry,
            nature,
            sizes: seconds..=seconds,
            length: Some(Duration::from_secs_f64(seconds)),
        }
    }

    pub(super) fn has_size(&self) -> bool {
        self.sizes.start() < self.sizes.end()
    }

    /// The sizes by which it is ranked, the largest first.
    pub(super) fn ranked_sizes(&self) -> Vec<f64> {
        let sizes = std::iter::successors(Some(*self.sizes.end()), |size| {
            Some(significant(size / SIZE_STEP, 2))
        });
        sizes
            .take(RANKED_SIZES)
            .filter(|size| self.sizes.contains(size))
            .collect()
    }

    pub(super) fn factor(&self, size: f64) -> Option<f64> {
        matches!(self.entry.size, Some(Size::Factor(_))).then(|| significant(1.0 + size, 4))
    }

    pub(super) fn ratio(&self, size: f64) -> Option<f64> {
        matches!(self.entry.size, Some(Size::Ratio(_))).then(|| size.min(1.0))
    }

    pub(super) fn duration(&self, size: f64) -> Duration {
        self.length.unwrap_or_else(|| Duration::from_secs_f64(size))
    }

    /// Whether instances fail that have peers to take their requests.
    pub(super) fn has_peers(&self, model: &Model) -> bool {
        let Entry { scope, hits, .. } = &self.entry;
        matches!(scope, Some(Scope::Instance | Scope::Zone))
            && !hits.is_empty()
            && self.entry.whole_services(model).next().is_none()
    }

    /// Whether both hold up the same service. A crash does more: it loses the service's state.
    pub(super) fn stalls_as(&self, other: &Self) -> bool {
        let stalled = |own: &Self| {
            own.entry.service.filter(|_| {
                matches!(own.nature, Nature::Fault)
                    && matches!(own.entry.kind, Kind::Paused | Kind::Silent | Kind::Slow)
            })
        };
        stalled(self).is_some() && stalled(self) == stalled(other)
    }

    /// What it adds to a list of the model.
    pub(super) fn elements(&self, list: &str, size: f64, onset: Duration) -> Vec<Value> {
        let mut entry = self.entry.clone();
        entry.size = self
            .factor(size)
            .map(Size::Factor)
            .or(self.ratio(size).map(Size::Ratio));
        let ends = list == FAULTS && !matches!(self.nature, Nature::Failover);
        entry.elements(list, onset, ends.then(|| self.duration(size)))
    }

    /// Its other changes of the model.
    pub(super) fn sets(&self, size: f64, onset: Duration) -> Vec<Set> {
        let factor = self.factor(size).unwrap_or(1.0);
        match &self.nature {
            Nature::Fault | Nature::Failover => Vec::new(),
            Nature::Operation(sets) => sets.clone(),
            Nature::Growth { ramp, rates, load } => Vec::from_iter(rates.iter().map(|(path, rate)| {
                let [usual, high] = [*rate, factor * rate].map(|rate| significant(rate, 4));
                Set::new(path, format!("[{{at: 0s, rate: {usual}/s}}, {{at: {onset}, rate: {high}/s, ramp: {ramp}}}]")) }).chain([Set::new("run.load", format!("{load}x"))])),
            Nature::Batch { path, size } => vec![
                Set::new(format!("{path}.at"), onset.to_string()),
                Set::new(format!("{path}.size"), (factor * size).round().to_string()),
            ],
        }
    }

    /// False if `failure_rates` says `none`.
    pub(super) fn may_happen(&self, Loaded { model, sources }: &Loaded) -> bool {
        let Entry {
            service,
            scope,
            kind,
            ..
        } = self.entry;
        let key = Vec::from_iter(scope.map(Scope::name).into_iter().chain([kind.name()])).join(".");
        paths_of(sources, service.map(|id| &*model.services[id].name), &key).is_some()
    }
}
