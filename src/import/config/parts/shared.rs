//! The variables of containers. A list of addresses that several services share does not say who calls whom.

use super::calls::{Mention, Source};
use super::likeness::likeness;
use crate::document::Node;
use crate::files::Files;
use crate::files::addresses::{addresses, names_address};
use sorted::{SortedMap, SortedSet};
use system::{Service, System, roles};

/// Reports the variables of all containers: each has its service, its name, its value and its place.
pub(crate) fn report_variables(
    all: &[(&str, (String, String, &Node))],
    files: &Files,
    system: &mut System,
) {
    type Services<'a> = SortedSet<&'a str>;
    let mut holders: SortedMap<(&str, &str), Services<'_>> = SortedMap::new();
    for (service, (key, value, _)) in all {
        holders.entry((key, value)).or_default().insert(service);
    }
    // By the services that share them: the variables with an address, and its service.
    let mut lists: SortedMap<&Services<'_>, Vec<(_, &Service)>> = SortedMap::new();
    for (variable @ (key, value), holders) in holders.iter().filter(|(_, all)| all.len() > 1) {
        let mut hosts = addresses(value)
            .into_iter()
            .filter(|(host, is_marked)| *is_marked || host.contains(':') || names_address(key));
        let target = hosts.find_map(|(host, _)| system.find(files.service(host)?));
        lists
            .entry(holders)
            .or_default()
            .extend(target.map(|target| (*variable, target)));
    }
    // By variable: the only services that are likely to use it.
    let mut users: SortedMap<(&str, &str), Services<'_>> = SortedMap::new();
    for (holders, list) in lists {
        let (applications, mut stores): (Vec<_>, Vec<_>) = list
            .into_iter()
            .partition(|(_, target)| target.is_application());
        // No service needs its own address, so such a list was written for all.
        let has_own = applications
            .iter()
            .any(|(_, target)| holders.contains(&*target.name));
        if has_own && (applications.len() > 1 || holders.len() > 2) {
            let among = |fits: fn(&str) -> bool| {
                Services::from_iter(holders.iter().copied().filter(|name| fits(name)))
            };
            let (gateways, fronts) = (among(roles::is_gateway), among(roles::is_front));
            for (variable, target) in applications {
                let callers = if gateways.is_empty() || gateways.contains(&*target.name) {
                    &fronts
                } else {
                    &gateways
                };
                users.insert(variable, callers.clone());
            }
        }
        // Of several databases, `orders-db` is that of `orders`.
        stores.retain(|(_, store)| store.is_database());
        let are_several = stores
            .iter()
            .any(|(_, store)| store.name != stores[0].1.name);
        for (variable, store) in stores.iter().filter(|_| are_several) {
            let owners = Services::from_iter(
                holders
                    .iter()
                    .copied()
                    .filter(|name| *name != store.name && likeness(name, &store.name).is_some()),
            );
            users.extend((!owners.is_empty()).then_some((*variable, owners)));
        }
    }
    for (from, (key, value, place)) in all {
        let source = match users.get(&(&**key, &**value)) {
            Some(users) if !users.contains(from) => Source::SharedVariable,
            _ => Source::Variable,
        };
        Mention::new(from, source, key, value, place).report(files, system);
    }
}
