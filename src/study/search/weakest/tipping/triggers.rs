//! The short faults that may set off a cascade, each with a size to vary.

use crate::search::catalogue::{
    Entry, FAULTS, Kind, Scope, Size, Way, dependencies, paths_of, surging,
};
use crate::trials::quantity::significant;
use clock::Duration;
use model::{Loaded, Model, Place};
use serde_json::Value;
use std::ops::RangeInclusive;

/// The shortest fault in seconds. A shorter crash is no different, as it loses the same state; and TCP,
/// which is not simulated, would hide a shorter partition.
const MIN_PAUSE_S: f64 = 0.125;
const MIN_CRASH_S: f64 = 1.0;
/// What a slowdown and a surge add to a factor of 1.
const SLOWDOWNS: RangeInclusive<f64> = 0.125..=31.0;
const SURGES: RangeInclusive<f64> = 0.05..=3.0;
/// Faults of these sizes rank alike. They are judgement, and decide only the order.
const ORDINARY_S: f64 = 5.0;
const ORDINARY_SLOWDOWN: f64 = 3.0;
const ORDINARY_SURGE: f64 = 2.0;
/// A partition loses messages for good, as a real one does only if it breaks connections. So it counts as a large fault.
const PARTITION: f64 = 3.0;

/// A fault whose size is its seconds, or else what it adds to a factor of 1.
pub(super) struct Trigger {
    pub(super) name: String,
    pub(super) entry: Entry,
    pub(super) sizes: RangeInclusive<f64>,
    /// The seconds of a fault with a factor.
    longest_s: f64,
}

impl Trigger {
    /// Those that most often cascade come first. Of the instances of a service, the first stands for all.
    pub(super) fn all(loaded: &Loaded, catalogue: &[Entry], longest_s: f64) -> Vec<Self> {
        let model = &loaded.model;
        let services = || model.services.iter().enumerate();
        let whole = Vec::from_iter(services().map(|(id, _)| Place::Service(id)));
        let used = Vec::from_iter(dependencies(model).into_iter().map(Place::Service));
        let several =
            services().filter(|(id, service)| service.instances > 1 && !model.is_external(*id));
        let (leaders, firsts): (Vec<_>, Vec<_>) =
            several.partition(|(_, service)| service.has_leader());
        let leaders = Vec::from_iter(
            leaders
                .iter()
                .map(|(id, _)| Place::Instance(*id, Place::LEADER)),
        );
        let firsts = Vec::from_iter(firsts.iter().map(|(id, _)| Place::Instance(*id, 0)));
        let zones = Vec::from_iter(
            (0..model.zones.len())
                .filter(|_| model.zones.len() > 1)
                .map(Place::Zone),
        );
        let at = |places: &[&[Place]], words: &str, way: Way| {
            Vec::from_iter(places.concat().into_iter().map(|place| {
                let entry = match way {
                    Way::Silent => Entry::cut_off(model, place),
                    way => Entry::at(model, place, way),
                };
                (format!("{} {words}", place.label(model)), entry)
            }))
        };
        let own = catalogue
            .iter()
            .filter(|entry| entry.kind == Kind::Own && entry.has_length() && entry.place.is_none());
        let all = [
            at(&[&whole, &leaders], "pauses", Way::Paused(None)),
            at(&[&whole], "slows down", Way::Slow(1.0)),
            surges(model),
            at(&[&leaders, &used], "is cut off", Way::Silent),
            at(
                &[&leaders, &firsts, &zones, &whole],
                "is down",
                Way::Refusing,
            ),
            own.map(|entry| (entry.name.clone(), entry.clone()))
                .collect(),
            at(&[&firsts], "pauses", Way::Paused(None)),
        ];
        let possible = all
            .into_iter()
            .flatten()
            .filter(|(_, entry)| may_happen(loaded, entry));
        Vec::from_iter(possible.map(|(name, entry)| {
            let sizes = match entry.kind {
                Kind::Slow => SLOWDOWNS,
                Kind::Surge => SURGES,
                Kind::Refusing | Kind::Silent => MIN_CRASH_S..=longest_s,
                _ => MIN_PAUSE_S..=longest_s,
            };
            Self {
                name,
                entry,
                sizes,
                longest_s,
            }
        }))
    }

    pub(super) fn factor(&self, size: f64) -> Option<f64> {
        self.entry.size.map(|_| significant(1.0 + size, 4))
    }

    pub(super) fn duration(&self, size: f64) -> Duration {
        Duration::from_secs_f64(self.entry.size.map_or(size, |_| self.longest_s))
    }

    /// Whether both hold up the same service. A crash does more: it loses the service's state.
    pub(super) fn stalls_as(&self, other: &Self) -> bool {
        let stalled = |own: &Self| {
            own.entry
                .service
                .filter(|_| own.entry.kind != Kind::Refusing)
        };
        stalled(self).is_some() && stalled(self) == stalled(other)
    }

    /// As in a model.
    pub(super) fn faults(&self, size: f64, onset: Duration) -> Vec<Value> {
        let mut entry = self.entry.clone();
        entry.size = self.factor(size).map(Size::Factor);
        entry.elements(FAULTS, onset, Some(self.duration(size)))
    }

    /// A size on one scale for all faults, on which 1 is ordinary. Even a short crash is no less than that.
    pub(super) fn magnitude(&self, size: f64) -> f64 {
        match self.entry.kind {
            Kind::Slow => (1.0 + size) / ORDINARY_SLOWDOWN,
            Kind::Surge => (1.0 + size) / ORDINARY_SURGE,
            Kind::Refusing => 1.0 + size / ORDINARY_S,
            Kind::Silent => PARTITION + size / ORDINARY_S,
            _ => size / ORDINARY_S,
        }
    }
}

fn surges(model: &Model) -> Vec<(String, Entry)> {
    let all = surging(model);
    let together = (all.len() > 1).then(|| {
        (
            "all traffic surges".to_owned(),
            Entry::surge(model, &all, 1.0),
        )
    });
    let each = all.iter().map(|&id| {
        (
            format!("traffic of {} surges", model.workloads[id].name),
            Entry::surge(model, &[id], 1.0),
        )
    });
    together.into_iter().chain(each).collect()
}

/// False if `failure_rates` says `none`.
fn may_happen(Loaded { model, sources }: &Loaded, entry: &Entry) -> bool {
    let service = entry.service.map(|id| &*model.services[id].name);
    let key = Vec::from_iter(
        entry
            .scope
            .map(Scope::name)
            .into_iter()
            .chain([entry.kind.name()]),
    )
    .join(".");
    paths_of(sources, service, &key).is_some()
}
