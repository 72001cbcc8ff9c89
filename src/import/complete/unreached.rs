//! Finds the timeouts, retries and limits that files declare, and that apply to no call of the model.

use crate::system::{CallSettings, Origin, System};
use std::collections::{BTreeMap, BTreeSet};

/// Adds one doubt for each service with such settings.
pub(super) fn check(system: &mut System) {
    let mut calls = BTreeMap::<&str, Vec<(&str, &str)>>::new();
    for service in &system.services {
        for (to, endpoint) in service.calls() {
            calls.entry(to).or_default().push((&service.name, endpoint));
        }
    }
    for workload in &system.workloads {
        calls
            .entry(&workload.service)
            .or_default()
            .push(("", &workload.endpoint));
    }
    let applies = |settings: &&CallSettings| {
        let mut calls = calls.get(&*settings.to).into_iter().flatten();
        calls.any(|(from, endpoint)| settings.fits(from, &settings.to, endpoint).is_some())
    };
    // One line may be for several services, and routes that are alike stand for each other.
    let applied = system.settings.iter().filter(applies).flat_map(declared);
    let applied =
        BTreeSet::from_iter(applied.flat_map(|[to, place, layer]| [(to, layer), (place, layer)]));
    let routes = system.services.iter().flat_map(|service| &service.paths);
    let all = system
        .settings
        .iter()
        .chain(routes.map(|route| &route.settings));
    let unreached = all.flat_map(declared).filter(|[to, place, layer]| {
        !applied.contains(&(*to, *layer)) && !applied.contains(&(*place, *layer))
    });
    for [to, place] in
        Vec::from_iter(unreached.map(|[to, place, _]| [to, place].map(str::to_owned)))
    {
        let text = format!(
            "these timeouts, retries or limits are left out, because no file shows a call to {to} that has them. Import traces, too"
        );
        system.doubt(place, text);
    }
}

/// The callee, the place and the text of each layer that a file declares.
fn declared(settings: &CallSettings) -> impl Iterator<Item = [&str; 3]> {
    settings
        .layers
        .iter()
        .filter_map(|(_, layer)| match &layer.origin {
            Origin::Declared(place) if layer.value != "timeout: 0s" => {
                Some([&*settings.to, place, &layer.value])
            }
            _ => None,
        })
}
