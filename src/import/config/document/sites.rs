//! The one way in which readers say where a value can be added.

use super::tree::{Node, Value};
use sorted::SortedSet;
use system::{Addition, Site, System};

/// Values of a model, each with what a file has for it: see [`Site`].
pub type Rows<'a> = &'a [(&'a str, &'a str)];

/// Tells a system where an export may add values.
pub(crate) trait Sites {
    /// Lets an export add these texts at all of these nodes, which are in one file.
    fn allow(&mut self, service: &str, at: &[&Node], addition: Addition, rows: Rows);

    /// Lets it add those of these keys that a map lacks, each to the deepest map on its path.
    fn allow_keys(&mut self, service: &str, map: &Node, rows: Rows);

    /// Lets it set a key below a map to each of these words, for any value of the model within `value`.
    fn allow_switch(&mut self, service: &str, map: &Node, value: &str, path: &str, words: &[&str]);

    /// The same as [`Self::allow_keys`] for rows whose values all begin with `starts[0]`, and whose keys with `starts[1]`.
    fn allow_below(&mut self, service: &str, map: &Node, starts: [&str; 2], rows: Rows);
}

impl Sites for System {
    fn allow(&mut self, service: &str, at: &[&Node], addition: Addition, rows: Rows) {
        let (Some(sites), Some(first)) = (&mut self.sites, at.first()) else {
            return;
        };
        let lines = SortedSet::from_iter(at.iter().map(|node| node.line));
        sites.all.extend(rows.iter().map(|(value, text)| Site {
            service: service.to_owned(),
            value: (*value).to_owned(),
            file: first.file().to_owned(),
            lines: lines.iter().copied().collect(),
            addition,
            text: (*text).to_owned(),
            replaces: None,
        }));
    }

    fn allow_keys(&mut self, service: &str, map: &Node, rows: Rows) {
        let rows = if self.sites.is_some() { rows } else { &[] };
        for (value, text) in rows {
            if let Some((map, rest)) = deepest(map, text) {
                self.allow(service, &[map], Addition::Key, &[(value, rest)]);
            }
        }
    }

    fn allow_switch(&mut self, service: &str, map: &Node, value: &str, path: &str, words: &[&str]) {
        let Some(sites) = &mut self.sites else {
            return;
        };
        for text in words.iter().map(|word| format!("{path}: {word}")) {
            let (at, text, old) = match deepest(map, &text) {
                Some((map, rest)) => (map, rest, None),
                None if map.at(path).peek().is_empty() => continue,
                None => (map.at(path), &*text, Some(map.at(path).peek())),
            };
            sites.all.push(Site {
                service: service.to_owned(),
                value: value.to_owned(),
                file: at.file().to_owned(),
                lines: vec![at.line],
                addition: Addition::Switch,
                text: text.to_owned(),
                replaces: old.map(str::to_owned),
            });
        }
    }

    fn allow_below(&mut self, service: &str, map: &Node, starts: [&str; 2], rows: Rows) {
        for (value, text) in rows {
            let (value, text) = (starts[0].to_owned() + value, starts[1].to_owned() + text);
            self.allow_keys(service, map, &[(&value, &text)]);
        }
    }
}

/// The last map on the path of `a.b: value`, and the rest of that text; `None` if there is a value already.
fn deepest<'a>(map: &'a Node, text: &'a str) -> Option<(&'a Node, &'a str)> {
    let Value::Map(_) = map.value else {
        return None;
    };
    let (key, rest) = text.split_at(text.find(['.', ':'])?);
    let child = map.named(key.trim_end_matches("[]"));
    if child.file().is_empty() {
        return Some((map, text));
    }
    deepest(child.items().first()?, rest.strip_prefix('.')?)
}
