//! Turns the settings of calls into named policies.

use sorted::{SortedMap, SortedSet};
use system::{CallSettings, Origin, Slot, Sourced, System, users_of};

/// Whether a layer is more than an assumption, and how specific its settings are.
type Rank = (bool, u8);

/// A named policy.
pub(super) struct Policy<'a> {
    pub(super) name: String,
    /// The outermost first.
    pub(super) layers: Vec<&'a Sourced<String>>,
    /// The services whose calls use it. It is named after the first.
    pub(super) callees: Vec<&'a str>,
}

/// The policies of all calls. Calls share one if the same settings apply to them; equal values are not enough.
#[derive(Default)]
pub(super) struct Policies<'a> {
    /// By the service that is called.
    settings: SortedMap<&'a str, Vec<&'a CallSettings>>,
    pub(super) named: Vec<Policy<'a>>,
    /// The position of each by its layers.
    places: SortedMap<Vec<(&'a str, &'a Origin)>, usize>,
    names: SortedSet<String>,
}

impl<'a> Policies<'a> {
    pub(super) fn new(system: &'a System) -> Self {
        let mut policies = Self::default();
        for settings in &system.settings {
            policies
                .settings
                .entry(&settings.to)
                .or_default()
                .push(settings);
        }
        for service in &system.services {
            for (callee, endpoint) in service.calls() {
                policies.name(&service.name, callee, endpoint);
            }
        }
        for workload in &system.workloads {
            policies.name(
                &users_of(&workload.name),
                &workload.service,
                &workload.endpoint,
            );
        }
        policies
    }

    fn name(&mut self, caller: &str, service: &'a str, endpoint: &str) {
        let layers = self.layers(caller, service, endpoint);
        if layers.is_empty() {
            return;
        }
        if let Some(place) = self.places.get(&key(&layers)) {
            let callees = &mut self.named[*place].callees;
            if !callees.contains(&service) {
                callees.push(service);
            }
            return;
        }
        let first = format!("to-{service}");
        let mut names = [first.clone()]
            .into_iter()
            .chain((2..).map(|number| format!("{first}-{number}")));
        let name = names
            .find(|name| self.names.insert(name.clone()))
            .unwrap_or_default();
        self.places.insert(key(&layers), self.named.len());
        self.named.push(Policy {
            name,
            layers,
            callees: vec![service],
        });
    }

    /// The most specific settings of each layer. One that is assumed gives way to any other.
    fn layers(&self, caller: &str, service: &str, endpoint: &str) -> Vec<&'a Sourced<String>> {
        let mut closest: [Option<(Rank, &Sourced<String>)>; Slot::COUNT] = [None; Slot::COUNT];
        let fitting = (self.settings.get(service).into_iter().flatten())
            .filter_map(|one| Some((one.fits(caller, service, endpoint)?, one)));
        let exclusive = fitting.clone().filter(|(_, one)| one.is_exclusive);
        let exclusive = exclusive.min_by_key(|(close, _)| std::cmp::Reverse(*close));
        for (close, settings) in fitting
            .filter(|(_, one)| !one.is_exclusive)
            .chain(exclusive)
        {
            for (slot, layer) in &settings.layers {
                let known = &mut closest[*slot as usize];
                let rank = (!layer.origin.is_assumed(), close);
                if known.is_none_or(|(known, _)| rank > known) {
                    *known = Some((rank, layer));
                }
            }
        }
        closest
            .into_iter()
            .flatten()
            .map(|(_, layer)| layer)
            .collect()
    }

    pub(super) fn of_call(&self, caller: &str, service: &str, endpoint: &str) -> Option<&str> {
        let place = self
            .places
            .get(&key(&self.layers(caller, service, endpoint)))?;
        Some(&self.named[*place].name)
    }
}

fn key<'a>(layers: &[&'a Sourced<String>]) -> Vec<(&'a str, &'a Origin)> {
    layers
        .iter()
        .map(|layer| (&*layer.value, &layer.origin))
        .collect()
}
