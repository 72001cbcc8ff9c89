//! Finds the workload that a load test means by the name of a request.

use model::Model;
use sorted::Order;

const METHODS: [&str; 7] = ["get", "post", "put", "patch", "delete", "head", "options"];

/// The method in a name, and its other words.
fn words(name: &str) -> (Option<String>, Vec<String>) {
    let words = name
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let mut words = Vec::from_iter(words.map(str::to_lowercase));
    let has_method = words
        .first()
        .is_some_and(|first| METHODS.contains(&&**first));
    (has_method.then(|| words.remove(0)), words)
}

/// How far the name of a request is from that of a workload or an endpoint; `None` if it means something else.
fn distance(request: &str, known: &str) -> Option<usize> {
    let ((method, all), (own_method, own)) = (words(request), words(known));
    if method.is_some() && own_method.is_some() && method != own_method {
        return None;
    }
    let (_, fixed) = words(&request.replace(":id", ""));
    let mut rest = own.iter();
    // `/albums/:id` is `GET_albums_int_album`: a route has any words for its values.
    let is_within = !fixed.is_empty() && fixed.iter().all(|word| rest.any(|own| own == word));
    let has_values = fixed.len() < all.len() || !request.contains('/');
    if all == own {
        Some(0)
    } else if is_within && (has_values || own.ends_with(&fixed)) {
        Some(1 + own.len().abs_diff(all.len()))
    } else {
        // A proxy may have cut the beginning of the path, and a label may have a number.
        (!own.is_empty() && own != ["id"] && all.ends_with(&own)).then(|| 1 + all.len() - own.len())
    }
}

/// The only workload whose name, or that of its endpoint, is closest to that of a request.
pub fn workload(model: &Model, request: &str) -> Option<usize> {
    let distances = model.workloads.iter().map(|workload| {
        let endpoint = &model.services[workload.target.service].endpoints[workload.target.endpoint];
        let own = distance(request, &workload.name).map(|distance| 2 * distance);
        let of_endpoint = distance(request, &endpoint.name).map(|distance| 2 * distance + 1);
        own.into_iter().chain(of_endpoint).min()
    });
    let mut close = Vec::from_iter(
        distances
            .enumerate()
            .filter_map(|(at, distance)| Some((distance?, at))),
    );
    close.order();
    match close[..] {
        [(first, _), (second, _), ..] if first == second => None,
        _ => close.first().map(|(_, at)| *at),
    }
}
