//! Turns the settings of calls into named policies.

use crate::settings::{CallSettings, Slot};
use crate::system::{Sourced, System};

/// The policies of all calls, without duplicates.
pub(super) struct Policies<'a> {
    settings: &'a [CallSettings],
    /// Layers, outermost first, and the name of the policy.
    pub(super) named: Vec<(Vec<&'a Sourced<String>>, String)>,
}

impl<'a> Policies<'a> {
    pub(super) fn new(system: &'a System) -> Self {
        let mut policies = Self {
            settings: &system.settings,
            named: Vec::new(),
        };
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
        if layers.is_empty() || self.name_of(&layers).is_some() {
            return;
        }
        let like = format!("to-{service}");
        let same = self
            .named
            .iter()
            .filter(|(_, name)| name.starts_with(&like))
            .count();
        let name = if same == 0 {
            like
        } else {
            format!("{like}-{}", same + 1)
        };
        self.named.push((layers, name));
    }

    /// The most specific settings of each layer.
    fn layers(&self, caller: &str, service: &str, endpoint: &str) -> Vec<&'a Sourced<String>> {
        let mut closest: [Option<(u8, &Sourced<String>)>; Slot::COUNT] = [None; Slot::COUNT];
        let fitting = self
            .settings
            .iter()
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
        self.name_of(&self.layers(caller, service, endpoint))
    }

    /// The name of the policy with these layers, whatever their origins.
    fn name_of(&self, layers: &[&Sourced<String>]) -> Option<&str> {
        let same = |known: &[&Sourced<String>]| {
            let values = known.iter().map(|layer| &layer.value);
            values.eq(layers.iter().map(|layer| &layer.value))
        };
        let named = self.named.iter().find(|(known, _)| same(known));
        named.map(|(_, name)| &**name)
    }
}
