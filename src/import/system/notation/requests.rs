//! The names of kinds of requests in metrics and load tests.

use crate::notation::names::shown;
use recordings::naming::{self, Operation, path};
use sorted::SortedSet;

/// Stands for what differs between requests.
pub const MASK: &str = ":id";

/// The note about an operation whose path has lost a segment.
pub fn joined(operation: &str) -> String {
    format!(
        "paths that differ only in segments that may be values, or that have too few requests to tell, are joined as `{operation}`"
    )
}

/// The route in a label of a metric, without its host.
pub fn route(label: &str) -> String {
    Vec::from_iter(label.split(' ').map(path)).join(" ")
}

/// The names of the requests in one file of a load test.
#[derive(Default)]
pub struct RequestNames(path::Reader);

/// What the requests of a load test are called.
pub struct SettledNames {
    pub names: Vec<String>,
    /// About the names that may stand for several paths.
    pub notes: SortedSet<String>,
}

impl RequestNames {
    /// The method and the name of a request, without a host. A raw path in it must not be shown before it is [`settled`].
    pub fn read(&mut self, method: &str, name: &str) -> String {
        let method = naming::declared(method);
        let name = route(&Operation::of_label(name, &mut self.0).text);
        let has_path = name.contains('/');
        let mut words = Vec::new();
        for word in name.split_whitespace().take(12) {
            // Scripts fill even short numbers into their labels.
            let is_number = !has_path && word.parse::<u64>().is_ok();
            words.push(if is_number {
                MASK.to_owned()
            } else {
                without_variables(word)
            });
        }
        if !method.is_empty() && words.first() != Some(&method) {
            words.insert(0, method);
        }
        if words.is_empty() {
            return "unnamed".into();
        }
        shown(&String::from_iter(words.join(" ").chars().take(120)))
    }
}

/// The final names of all that [`RequestNames`] has read, each of which has so many requests.
pub fn settled(requests: &[(&str, f64)]) -> SettledNames {
    let raw = requests.iter().filter(|(name, _)| path::is_raw(name));
    let raw: Vec<_> = raw.copied().collect();
    let mut of_raw = path::settle(&raw, MASK, &|_| false).into_iter();
    let mut names = Vec::new();
    let mut notes = SortedSet::new();
    for (name, _) in requests {
        let settled = if path::is_raw(name) {
            of_raw.next()
        } else {
            None
        };
        let settled = settled.unwrap_or_else(|| (*name).to_owned());
        if settled != *name {
            notes.insert(joined(&settled));
        } else if !name.contains('/') && (name.contains(MASK) || name.contains(naming::MASK)) {
            notes.insert(format!(
                "names that differ only in a number or a mail address are joined as `{name}`"
            ));
        }
        names.push(settled);
    }
    SettledNames { names, notes }
}

/// Scripts write a variable in many ways.
fn without_variables(word: &str) -> String {
    let parts = word.split('/').map(|part| {
        let is_variable =
            part.starts_with([':', '{', '<', '[', '$', '*']) && !part.starts_with(MASK);
        if is_variable { MASK } else { part }
    });
    Vec::from_iter(parts).join("/")
}

/// An address without its scheme and host.
fn path(address: &str) -> &str {
    match address.split_once("://") {
        Some((_, rest)) => rest.find('/').map_or("/", |at| &rest[at..]),
        None => address,
    }
}
