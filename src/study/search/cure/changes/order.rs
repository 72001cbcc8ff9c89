//! Changes of an order: that of the layers of a policy, and that of the participants of a transaction.

use super::owner::values_within;
use super::site::Site;
use crate::catalogue::yaml;
use crate::cure::change::Lever;
use itertools::Itertools;
use model::{CANCELS, Set};
use serde_json::Value;
use sorted::Ordered;

/// Swaps two layers that are next to each other. A preset keeps the order of its library.
pub(super) fn layers(site: &Site<'_>) -> Vec<Lever> {
    let written = site
        .loaded
        .sources
        .json(&site.owner.path)
        .unwrap_or_default();
    let layers = written.as_array().map_or(&[][..], Vec::as_slice);
    let kinds = layers.iter().map(|layer| {
        let mut keys = layer.as_object().into_iter().flat_map(|keys| keys.keys());
        let kind = keys.find(|key| *key != CANCELS).map(String::as_str);
        kind.or(layer.as_str()).unwrap_or_default()
    });
    let pairs = kinds.tuple_windows().enumerate();
    let pairs =
        pairs.filter(|(_, (outer, inner))| outer != inner && ![*outer, *inner].contains(&"preset"));
    Vec::from_iter(pairs.map(|(at, (outer, inner))| {
        let mut swapped = layers.to_vec();
        swapped.swap(at, at + 1);
        let set = Set::new(&site.owner.path, yaml(&Value::from(swapped)));
        site.switch(format!("put `{inner}` around `{outer}` in"), "", [set])
    }))
}

/// Lets a transaction take its locks in the order of another one of its service. Two opposite orders can deadlock.
pub(super) fn participants(site: &Site<'_>) -> Vec<Lever> {
    let service = site
        .owner
        .path
        .split(".endpoints.")
        .next()
        .unwrap_or_default();
    let whole = site.loaded.sources.json(service).unwrap_or_default();
    let lists = values_within(&whole, service).into_iter();
    let lists = lists.filter(|(path, _)| path.ends_with(".transaction.participants"));
    let lists = Vec::from_iter(lists.filter_map(|(path, list)| Some((path, list.as_array()?))));
    let own = lists
        .iter()
        .filter(|(path, _)| crate::is_within(path, &site.owner.path));
    let reordered = own
        .cartesian_product(&lists)
        .filter_map(|((path, own), (_, other))| {
            let position = |one: &Value| {
                other
                    .iter()
                    .position(|it| service_of(it) == service_of(one))
            };
            let sorted = Vec::from_iter(own.iter().ordered_by_key(|one| position(one)).cloned());
            (sorted != **own && own.iter().all(|one| position(one).is_some()))
                .then_some((path, sorted))
        });
    Vec::from_iter(reordered.map(|(path, sorted)| {
        let order = sorted
            .iter()
            .map(|one| format!("`{}`", service_of(one)))
            .join(", ");
        let set = Set::new(path, yaml(&Value::from(sorted)));
        site.switch("let", format!("take its locks in the order {order}"), [set])
    }))
}

fn service_of(participant: &Value) -> &str {
    let work = participant.as_str().or(participant["work"].as_str());
    work.and_then(|it| it.split('.').next()).unwrap_or_default()
}
