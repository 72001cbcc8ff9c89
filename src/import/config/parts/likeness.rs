//! Finds a service that goes by another name: `Basket.API`, `basketservice` and `shop-basket` are one.

use crate::files::Files;
use sorted::SortedSet;
use system::notation::Words;
use system::notation::units::letters;
use system::{Service, System, telling_words};

/// How alike two names are, from the least to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Likeness {
    /// One has all the telling words of the other.
    Part,
    SameWords,
    SameLetters,
}

fn words(name: &str) -> Vec<String> {
    const ENDINGS: Words = Words("microservice service server svc srv api deployment deploy depl");
    let stem = |word: String| {
        let short = ENDINGS.iter().find_map(|end| word.strip_suffix(end));
        short.unwrap_or(&word).trim_end_matches('s').to_owned()
    };
    let stems = telling_words(name).into_iter().map(stem);
    stems.filter(|word| !word.is_empty()).collect()
}

pub(super) fn likeness(one: &str, other: &str) -> Option<Likeness> {
    if !one.is_empty() && letters(one) == letters(other) {
        return Some(Likeness::SameLetters);
    }
    let (one, other) = (words(one), words(other));
    let is_within = |few: &[String], many: &[String]| few.iter().all(|word| many.contains(word));
    if one.is_empty() || other.is_empty() {
        None
    } else if one.concat() == other.concat() {
        Some(Likeness::SameWords)
    } else {
        (is_within(&one, &other) || is_within(&other, &one)).then_some(Likeness::Part)
    }
}

/// `reviews` of `reviews-v2`.
pub(crate) fn without_version(name: &str) -> &str {
    let parts = name
        .rsplit_once("-v")
        .filter(|(_, version)| version.parse::<u32>().is_ok());
    parts.map_or(name, |(stem, _)| stem)
}

/// The service that all of these are, if there is exactly one.
pub(super) fn only<'a>(services: impl Iterator<Item = &'a str>) -> Option<String> {
    let all = SortedSet::from_iter(services);
    let first = all.first()?;
    (all.len() == 1).then(|| (*first).to_owned())
}

/// The service that is more like a name than any other, of those that take requests.
pub(super) fn most_like(name: &str, from: &str, files: &Files, system: &System) -> Option<String> {
    let hosts = files.hosts.iter().filter(|(_, service)| *service != from);
    let mut alike = Vec::from_iter(
        hosts.filter_map(|(host, service)| Some((likeness(name, host)?, &**service))),
    );
    alike.retain(|(_, service)| system.find(service).is_none_or(Service::takes_requests));
    let (best, _) = *alike.iter().max()?;
    only(
        alike
            .iter()
            .filter(|(own, _)| *own == best)
            .map(|(_, service)| *service),
    )
}
