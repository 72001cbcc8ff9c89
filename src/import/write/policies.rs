//! Turns the settings of calls into named policies.

use crate::system::{CallSettings, Slot, Sourced, System};
use std::collections::{BTreeMap, BTreeSet};

/// The policies of all calls, without duplicates.
#[derive(Default)]
pub(super) struct Policies<'a> {
    /// By the service that is called.
    settings: BTreeMap<&'a str, Vec<&'a CallSettings>>,
    /// Layers, outermost first, and the name of the policy.
    pub(super) named: Vec<(Vec<&'a Sourced<String>>, String)>,
    /// The position of each by its layers, whatever their origins.
    places: BTreeMap<Vec<&'a str>, usize>,
    names: BTreeSet<String>,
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
            policies.name("", &workload.service, &workload.endpoint);
        }
        policies
    }

    fn name(&mut self, caller: &str, service: &str, endpoint: &str) {
        let layers = self.layers(caller, service, endpoint);
        if layers.is_empty() || self.places.contains_key(&values(&layers)) {
            return;
        }
        let first = format!("to-{service}");
        let mut names = [first.clone()]
            .into_iter()
            .chain((2..).map(|number| format!("{first}-{number}")));
        let name = names
            .find(|name| self.names.insert(name.clone()))
            .unwrap_or_default();
        self.places.insert(values(&layers), self.named.len());
        self.named.push((layers, name));
    }

    /// The most specific settings of each layer.
    fn layers(&self, caller: &str, service: &str, endpoint: &str) -> Vec<&'a Sourced<String>> {
        let mut closest: [Option<(u8, &Sourced<String>)>; Slot::COUNT] = [None; Slot::COUNT];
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
                if known.is_none_or(|(known, _)| close > known) {
                    *known = Some((close, layer));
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
            .get(&values(&self.layers(caller, service, endpoint)))?;
        Some(&self.named[*place].1)
    }
}

fn values<'a>(layers: &[&'a Sourced<String>]) -> Vec<&'a str> {
    layers.iter().map(|layer| &*layer.value).collect()
}
