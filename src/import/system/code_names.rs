//! The services that names in code stand for, such as the breaker `paymentCB` or the interface `StockClient`.

use super::{CallSettings, Service, System, roles};
use crate::notation::Words;
use crate::notation::units::letters;
use sorted::{SortedMap, SortedSet};

/// Words that say what a thing is, and not whom it calls.
const GENERAL: Words = Words(
    "service svc server ms app api rest http feign client remote call backend cb circuit breaker circuitbreaker retry \
     rate time limit limiter ratelimiter timelimiter bulkhead instance config",
);

#[derive(Clone, PartialEq, Debug, Default)]
pub struct CodeNames {
    /// The user's answers: by `NAME` or `CALLER/NAME`, the service.
    pub aliases: SortedMap<String, String>,
    /// Those of the aliases that a file has, and the matches that need more than the configuration.
    pub settled: SortedMap<String, String>,
    /// The settings whose callee is not known.
    pub unmatched: Vec<Unmatched>,
    /// By caller and name: the calls per second that metrics have counted under it.
    pub rates: SortedMap<(String, String), f64>,
}

/// Settings for the calls that have a name in code.
#[derive(Clone, PartialEq, Debug)]
pub struct Unmatched {
    pub name: String,
    /// The file and the line.
    pub location: String,
    pub settings: CallSettings,
}

/// The words of a name that may be those of a service, in lower case.
pub fn telling_words(name: &str) -> Vec<String> {
    let (mut spaced, mut before) = (String::new(), ' ');
    for letter in name.chars() {
        if before.is_lowercase() && letter.is_uppercase() {
            spaced.push(' ');
        }
        spaced.extend(letter.to_lowercase());
        before = letter;
    }
    let words = spaced.split(|letter: char| !letter.is_alphanumeric());
    let telling = words.filter(|word| !word.is_empty() && !GENERAL.has(word));
    telling.map(str::to_owned).collect()
}

impl Service {
    /// Whether others send it requests, and not statements or messages.
    pub fn takes_requests(&self) -> bool {
        !self.is_store
            && self.role != roles::Role::Store
            && !self.is_broker
            && !self.is_database()
            && roles::store(&self.name).is_none()
    }
}

impl System {
    /// The service that the user has given for a name in the code of `from`.
    pub fn alias(&mut self, from: &str, name: &str) -> Option<String> {
        let keys = [format!("{from}/{name}"), name.to_owned()];
        let names = &mut self.code_names;
        let (key, service) = keys
            .iter()
            .find_map(|key| names.aliases.get_key_value(key))?;
        names.settled.insert(key.clone(), service.clone());
        Some(service.clone())
    }

    /// The only service whose name has the same telling words. Failing that, the only one with which it shares all the
    /// words of the shorter name. The known callees of `from` come first.
    pub fn named_like(&self, from: &str, name: &str) -> Option<String> {
        let singular = |name: &str| {
            let words = telling_words(name);
            SortedSet::from_iter(
                words
                    .iter()
                    .map(|word| word.trim_end_matches('s').to_owned()),
            )
        };
        let (own, callees) = (singular(name), self.find(from).map(Service::all_callees));
        let is_same = |other: &str| {
            letters(other) == letters(name) || !own.is_empty() && singular(other) == own
        };
        let is_part = |other: &str| {
            let other = singular(other);
            !own.is_disjoint(&other) && (own.is_subset(&other) || other.is_subset(&own))
        };
        let tests: [&dyn Fn(&str) -> bool; 2] = [&is_same, &is_part];
        // A name like the caller's own says nothing about the callee.
        if is_same(from) {
            return None;
        }
        tests.into_iter().find_map(|fits| {
            let mut found = self.names_of(|other| {
                other.name != from && other.takes_requests() && fits(&other.name)
            });
            if found.len() > 1 {
                found.retain(|other| callees.iter().flatten().any(|callee| callee == other));
            }
            found.pop().filter(|_| found.is_empty())
        })
    }
}
