//! Other names for the keys of a model, as other tools and teams use them: `replicas` are `instances` here. An
//! unknown key that is one of them leads to the right one.

mod misplaced;
pub mod table;

pub(crate) use misplaced::{Places, belongs, places};
use table::ENTRIES;

/// Names of one meaning.
pub struct Synonyms {
    /// The other names, separated by commas.
    pub names: &'static str,
    /// The keys that may be meant, the most likely first.
    keys: &'static [&'static str],
    /// Where it is in a model, in Markdown.
    here: &'static str,
}

/// Units that people put into the name of a key, and how they are written behind a number.
const UNITS: [(&str, &str); 14] = [
    ("ms", "ms"),
    ("millis", "ms"),
    ("msec", "ms"),
    ("milliseconds", "ms"),
    ("s", "s"),
    ("sec", "s"),
    ("secs", "s"),
    ("seconds", "s"),
    ("us", "us"),
    ("micros", "us"),
    ("ns", "ns"),
    ("min", "m"),
    ("minutes", "m"),
    ("hours", "h"),
];

/// Only letters and digits, in lower case: `maxThreads`, `max_threads` and `max threads` are equal.
pub fn normalized(name: &str) -> String {
    let letters = name.chars().filter(|c| c.is_alphanumeric());
    letters.flat_map(char::to_lowercase).collect()
}

/// The entry with this name, or else with its singular or plural.
fn find(name: &str) -> Option<&'static Synonyms> {
    let name = normalized(name);
    let singular = name.trim_end_matches('s');
    let with = |same: &dyn Fn(&str) -> bool| {
        let mut entries = ENTRIES.iter();
        entries.find(|entry| {
            entry
                .names
                .split(", ")
                .any(|known| same(&normalized(known)))
        })
    };
    with(&|known| known == name).or_else(|| with(&|known| known.trim_end_matches('s') == singular))
}

/// A name that ends in a unit, such as `timeout_ms` or `timeoutMs`, as name and unit.
fn split_unit(name: &str) -> Option<(&str, &'static str)> {
    let underscore = name.rfind('_').map(|at| (at, at + 1));
    let capital = name.rfind(|c: char| c.is_ascii_uppercase());
    let (end, start) = underscore.or(capital.map(|at| (at, at)))?;
    let unit = name[start..].to_lowercase();
    let (_, unit) = UNITS.iter().find(|(known, _)| *known == unit)?;
    let name = name[..end].trim_end_matches("_in").trim_end_matches("In");
    (!name.is_empty()).then_some((name, unit))
}

/// The key among `known` that another name means.
pub fn meant<'k>(name: &str, known: &[&'k str]) -> Option<&'k str> {
    if let Some((name, _)) = split_unit(name) {
        let same = known.iter().find(|key| normalized(key) == normalized(name));
        if let Some(key) = same.copied().or_else(|| meant(name, known)) {
            return Some(key);
        }
    }
    let keys = find(name)?.keys;
    keys.iter()
        .find_map(|key| known.iter().find(|known| *known == key).copied())
}

/// Help for an unknown key that is another name for something, where `known` keys are allowed. `doc` gives the
/// documentation of one of these.
pub fn advice(name: &str, known: &[&str], doc: &dyn Fn(&str) -> &'static str) -> Option<String> {
    let unit = split_unit(name);
    let Some(key) = meant(name, known) else {
        let entry = find(name).or_else(|| find(unit?.0))?;
        // The right key in the wrong place.
        if entry.here.trim_matches('`') == name {
            return None;
        }
        return Some(format!("use {}", entry.here));
    };
    let mut help = format!("use `{key}`");
    if let Some((_, unit)) = unit {
        help += &format!(", with the unit after the number, such as `5{unit}`");
    }
    let doc = summary(doc(key));
    if !doc.is_empty() {
        help += &format!(": {doc}");
    }
    Some(help)
}

/// The first clause of a documentation, as a part of a sentence.
pub fn summary(doc: &str) -> String {
    let doc = doc.trim();
    let end = doc.find([';', ':']).into_iter().chain(doc.find(". "));
    let clause = &doc[..end.min().unwrap_or(doc.len())];
    let clause = clause.trim_end_matches('.');
    let Some(first) = clause.chars().next() else {
        return String::new();
    };
    let rest = &clause[first.len_utf8()..];
    // A name such as TCP stays as it is.
    if rest.starts_with(char::is_uppercase) {
        clause.to_owned()
    } else {
        format!("{}{rest}", first.to_lowercase())
    }
}
