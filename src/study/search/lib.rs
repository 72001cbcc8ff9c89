//! The questions that take many runs, one folder each. A search asks `trials` for figures and decides what to try next;
//! it knows no threads, clock or files.
//!
//! No question uses another, except `review`. They share the `catalogue` of what can go wrong, the `assumptions`, the search for a `cure`,
//! `choose`, which ranks its finalists as `compare` does, and the single files here. `saved` has runs and sweeps as folders keep them. Below is what searches for a load share.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod advice;
pub mod assumptions;
pub mod bottleneck;
pub mod capacity;
pub(crate) mod catalogue;
pub mod change;
pub mod compare;
pub mod cure;
pub mod fit;
pub mod hash;
pub mod losses;
pub mod points;
pub mod review;
pub(crate) mod saturation;
pub mod saved;
pub mod shell;
pub mod size;
pub mod stability;
pub mod sweep;
pub mod tune;
pub mod validation;
pub mod weakest;

use model::{Loaded, Model, Service, is_stateful};
use trials::quantity::significant;

/// A search ends at this many times the first load, or at the first load divided by the second number. Higher loads
/// are expensive: each step up takes as long as all steps before it.
pub(crate) const FURTHEST_UP: f64 = 16.0;
pub(crate) const FURTHEST_DOWN: f64 = 1024.0;

/// The price of an instance, if the model states one.
pub(crate) fn price(loaded: &Loaded, service: &Service) -> Option<f64> {
    let mut services = loaded.model.services.iter();
    services.find(|own| own.name == service.name)?.price
}

/// The single instances that an `answer` multiplies, although the `baseline` does not tell whether they hold data.
pub(crate) fn assumed_stateless(baseline: &Model, answer: Option<Model>) -> Vec<String> {
    let is_unknown = |name: &str| {
        let at = baseline
            .services
            .iter()
            .position(|service| service.name == name);
        at.is_some_and(|at| is_stateful(baseline, at).is_none())
    };
    let services = answer.into_iter().flat_map(|model| model.services);
    let cloned = services.filter(|service| service.max_replicas() > 1 && !service.has_leader());
    Vec::from_iter(
        cloned
            .map(|service| service.name)
            .filter(|name| is_unknown(name)),
    )
}

/// Rounds to four digits, so that the load can be written down and used again.
pub(crate) fn rounded(load: f64) -> f64 {
    significant(load, 4)
}

/// A point of a search with another value at one position.
pub(crate) fn with<T: Clone>(point: &[T], at: usize, value: T) -> Vec<T> {
    [&point[..at], &[value], &point[at + 1..]].concat()
}

/// Whether a path is another one, or leads below it.
pub(crate) fn is_within(path: &str, outer: &str) -> bool {
    let rest = path.strip_prefix(outer);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether setting one path changes the value at the other.
pub(crate) fn overlap(a: &str, b: &str) -> bool {
    is_within(a, b) || is_within(b, a)
}
