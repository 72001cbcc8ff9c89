//! A change of a policy in the keys of the library that its presets name, as YAML to merge into that configuration.
//!
//! Unlike an export, this needs no files. `layers` gives the settings before and after the change, and `keys` their names.

mod eureka;
mod kafka;
mod keys;
mod layers;
pub mod names;

pub use eureka::eureka_change;
pub use kafka::kafka_change;
pub use names::native_name;

use super::numbers::filled;
use keys::{Library, Place};
use layers::{ATTEMPTS, Layer, Part, entries, layers_of, number, preset_of};
use serde_json::Value as Json;
use sorted::SortedMap;
use system::Note;

/// What changes in the configuration of one library.
#[derive(Debug)]
pub struct LibraryChange {
    /// Such as `Resilience4j`.
    pub library: &'static str,
    /// The keys that change, each part after a comment that says where it belongs. It may be empty.
    pub yaml: String,
    /// What the YAML cannot say.
    pub by_hand: Vec<Note>,
}

/// The changes between two results of `model::effective_layers`, for the calls to these services.
pub fn library_changes(before: &Json, after: &Json, services: &[&str]) -> Vec<LibraryChange> {
    let mut layers = entries(before).chain(entries(after));
    let Some(first_preset) = layers.find_map(|(kind, settings)| preset_of(kind, settings)) else {
        return Vec::new();
    };
    let change = |library: Library| {
        let mut edits = Edits {
            library,
            keys: Vec::new(),
            by_hand: Vec::new(),
        };
        let [before, after] =
            [before, after].map(|policy| layers_of(library, policy, first_preset));
        edits.compare(before, &after);
        (!edits.keys.is_empty() || !edits.by_hand.is_empty()).then(|| LibraryChange {
            library: library.name(),
            yaml: edits.yaml(services),
            by_hand: edits.by_hand,
        })
    };
    Library::ALL.into_iter().filter_map(change).collect()
}

struct Edits {
    library: Library,
    /// Texts such as `retries.attempts: 2`.
    keys: Vec<(&'static Place, String)>,
    by_hand: Vec<Note>,
}

impl Edits {
    fn compare(&mut self, mut before: Vec<Layer>, after: &[Layer]) {
        for layer in after {
            let is_same = |old: &Layer| (&old.kind, old.part) == (&layer.kind, layer.part);
            let old = before.iter().position(is_same).map(|at| before.remove(at));
            self.change(old.as_ref(), layer);
        }
        for old in before {
            if old.part == Part::Retry {
                self.change(Some(&old), &old.single_attempt());
            } else if old.part == Part::AttemptTimeout && self.library != Library::Resilience4j {
                self.remove(&old, "timeout");
            } else {
                self.note(&old.kind, "remove this layer");
            }
        }
        // Istio takes the other settings of retries only together with their number.
        let sets_retries = self.keys.iter().any(|(_, key)| key.starts_with("retries."));
        if let Some(retry) = after.iter().find(|layer| layer.part == Part::Retry)
            && let Some(attempts) = retry.values.get(ATTEMPTS).filter(|_| sets_retries)
        {
            self.write(retry, ATTEMPTS, attempts);
        }
    }

    /// A key of a layer that is a map, such as `backoff`, is written as a whole if anything in it changes.
    fn change(&mut self, old: Option<&Layer>, new: &Layer) {
        let none = SortedMap::new();
        let old_values = old.map_or(&none, |old| &old.values);
        let is_changed = |path: &&String| match (old_values.get(*path), new.values.get(*path)) {
            (Some(old), Some(new)) => {
                old != new && number(old).is_none_or(|old| number(new) != Some(old))
            }
            _ => true,
        };
        let paths = old_values.keys().chain(new.values.keys());
        let mut changed = Vec::from_iter(paths.filter(is_changed).map(|path| key_of(path)));
        // Resilience4j reads how a pause is randomised, or how a wait grows, only beside its length.
        if self.library == Library::Resilience4j && changed.contains(&"jitter") {
            changed.push("backoff");
        }
        // It reads the maximum of a randomised pause only beside the share.
        if self.library == Library::Resilience4j
            && new.values.contains_key(layers::MAX)
            && changed.contains(&"backoff")
        {
            changed.push("jitter");
        }
        if changed.contains(&"open_factor") || changed.contains(&"max_open_for") {
            changed.extend(["open_for", "open_factor"]);
        }
        if old.is_none() && self.rows(new.part).next().is_none() {
            let values = new
                .values
                .iter()
                .map(|(path, value)| format!("{path}={value}"));
            let values = Vec::from_iter(values).join(", ");
            return self.lacks(if values.is_empty() {
                &new.kind
            } else {
                &values
            });
        }
        for (path, value) in &new.values {
            if changed.contains(&key_of(path)) {
                self.write(new, path, value);
            }
        }
        for path in old_values
            .keys()
            .filter(|path| !new.values.contains_key(*path))
        {
            self.remove(new, path);
        }
        // Envoy retries nothing without a condition. This is that of the preset.
        if old.is_none() && (self.library, new.part) == (Library::Envoy, Part::Retry) {
            self.keys
                .push((&keys::RETRY_POLICY, "retry_on: 5xx".into()));
        }
        if old.is_none() && self.library == Library::Resilience4j {
            self.note(
                &new.kind,
                "this layer is new, so the call also needs its annotation",
            );
        }
    }

    /// The paths that the library has keys for, each with the place and the text of its key.
    fn rows(
        &self,
        part: Part,
    ) -> impl Iterator<Item = (&'static str, &'static Place, &'static str)> + use<> {
        let sections = self.library.sections().iter();
        let sections = sections.filter(move |(own, ..)| *own == part);
        sections
            .flat_map(|(_, place, rows)| rows.iter().map(move |(path, text)| (*path, place, *text)))
    }

    fn keys_for(&self, layer: &Layer, path: &str) -> Vec<(&'static Place, &'static str)> {
        let within = path.split_once('.').map(|(_, within)| within);
        let rows = self.rows(layer.part);
        let rows = rows.filter(|(own, ..)| *own == path || Some(*own) == within);
        rows.map(|(_, place, text)| (place, text)).collect()
    }

    fn write(&mut self, layer: &Layer, path: &str, value: &str) {
        // Proxies count the retries, without the first attempt.
        let counts_retries = path == ATTEMPTS && self.library != Library::Resilience4j;
        let amount = number(value).map(|amount| amount - f64::from(u8::from(counts_retries)));
        let key = |(place, text): (&'static Place, &str)| {
            let is_switch = !text.contains('{');
            let text = if is_switch {
                text.to_owned()
            } else {
                filled(text, amount?)?
            };
            Some((place, text))
        };
        let keys: Option<Vec<_>> = self.keys_for(layer, path).into_iter().map(key).collect();
        match keys.filter(|keys| !keys.is_empty()) {
            Some(keys) => self.keys.extend(keys),
            None => self.lacks(&format!("{path}={value}")),
        }
    }

    fn remove(&mut self, layer: &Layer, path: &str) {
        let keys = self.keys_for(layer, path);
        if keys.is_empty() {
            self.note(path, "remove this setting");
        }
        for (_, text) in keys {
            if self
                .keys
                .iter()
                .all(|(_, new)| name_of(new) != name_of(text))
            {
                self.note(path, &format!("remove `{}`", name_of(text)));
            }
        }
    }

    fn lacks(&mut self, setting: &str) {
        let library = self.library.name();
        self.note(setting, &format!("no key of {library} is known for this"));
    }

    fn note(&mut self, about: &str, text: &str) {
        let (about, text) = (about.to_owned(), text.to_owned());
        self.by_hand.push(Note { about, text });
    }

    fn yaml(&self, services: &[&str]) -> String {
        // The title of a place is the first of the keys, so that they are sorted into a tree.
        let mut values = SortedMap::new();
        for service in services {
            for (place, text) in &self.keys {
                let (path, value) = text.split_once(": ").unwrap_or_default();
                let start = [place.title].into_iter().chain(place.start.iter().copied());
                let keys = start.chain(path.split('.'));
                values.insert(
                    Vec::from_iter(keys.map(|key| key.replace("{service}", service))),
                    value,
                );
            }
        }
        let (mut yaml, mut previous) = (String::new(), &[][..]);
        for (keys, value) in &values {
            let shared = keys
                .iter()
                .zip(previous)
                .take_while(|(own, other)| own == other)
                .count();
            if shared == 0 {
                yaml += &format!("# {}\n", keys[0]);
            }
            for (depth, key) in keys.iter().enumerate().skip(shared.max(1)) {
                let mut indent = "  ".repeat(depth - 1);
                if depth > shared && keys[depth - 1].ends_with("[]") {
                    indent.replace_range(indent.len() - 2.., "- ");
                }
                let value = if depth + 1 == keys.len() { value } else { "" };
                yaml += format!("{indent}{}: {value}", key.trim_end_matches("[]")).trim_end();
                yaml.push('\n');
            }
            previous = keys;
        }
        yaml
    }
}

/// `window` of `circuit_breaker.window.count`.
fn key_of(path: &str) -> &str {
    path.split('.').nth(1).unwrap_or_default()
}

/// `maxAttempts` of `maxAttempts: 3`.
fn name_of(text: &str) -> &str {
    text.split(':').next().unwrap_or_default()
}
