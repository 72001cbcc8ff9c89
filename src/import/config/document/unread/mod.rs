//! Lists what no reader took from a file: every key, unless a reader has dismissed it, and every value that cannot be
//! read.

pub(crate) mod harmless;

use super::tree::{Node, Value};
use crate::notation::Words;
use crate::system::{Note, System};
use std::collections::{BTreeMap, BTreeSet};

/// The most keys by which a section with a single setting is named.
const MAX_PATH: usize = 4;

/// Notes the keys in a document that no reader has asked for or dismissed. Of a section of which nothing was read,
/// only the section is named.
pub(crate) fn note_unread(node: &Node, system: &mut System) {
    if node.is_dismissed() {
        return;
    }
    for (key, value) in node.entries() {
        note_value(key, value, system);
    }
}

fn note_value(key: &str, value: &Node, system: &mut System) {
    match &value.value {
        _ if value.is_dismissed() => {}
        Value::Text(text) if value.is_malformed() && !matches!(&**text, "" | "true" | "false") => {
            system.note_at(value, malformed(key, text));
        }
        _ if !is_touched(value) && is_set(value) => add_unread(key, value, system),
        Value::List(items) => items.iter().for_each(|item| note_value(key, item, system)),
        _ => note_unread(value, system),
    }
}

/// Whether anything in a node was read or dismissed.
fn is_touched(node: &Node) -> bool {
    node.is_used() || node.is_dismissed() || node.children().any(is_touched)
}

/// An empty map may switch something on; an empty text or list does not.
fn is_set(node: &Node) -> bool {
    match &node.value {
        Value::Null => false,
        Value::Text(text) => !text.is_empty(),
        Value::List(items) => !items.is_empty(),
        Value::Map(_) => true,
    }
}

pub(crate) fn add_unread(key: &str, node: &Node, system: &mut System) {
    let (mut path, mut inner) = (shown(key).to_owned(), node);
    // `cloud` alone says little. Below a few keys follow the user's own names.
    while let ([(key, value)], 0..MAX_PATH) = (inner.entries(), path.matches('.').count() + 1) {
        (path, inner) = (format!("{path}.{}", shown(key)), value);
    }
    let setting = (node.file().to_owned(), path);
    system.unread.entry(setting).or_default().push(node.line);
}

/// A key, if it looks like the name of a setting: a token or a line of a certificate may stand where a key should.
fn shown(key: &str) -> &str {
    let is_plain = |c: char| c.is_alphanumeric() || " _-./@".contains(c);
    let digits = key.bytes().filter(u8::is_ascii_digit).count();
    // An annotation begins with a domain.
    let halves = key
        .split_once('/')
        .filter(|(domain, _)| domain.contains('.'));
    if halves.map_or(key, |(_, name)| name).len() <= 60 && digits <= 3 && key.chars().all(is_plain)
    {
        key
    } else {
        "…"
    }
}

pub(crate) fn malformed(key: &str, value: &str) -> String {
    const SECRETS: Words = Words("pass pwd secret key token credential");
    let name = key.to_ascii_lowercase();
    let is_safe = value.len() <= 16 && !SECRETS.occur_in(&name);
    let value = if is_safe {
        format!("`{value}`")
    } else {
        "this".into()
    };
    format!(
        "{value} is not a valid value for `{}`: the default is used",
        shown(key)
    )
}

/// Notes all of them by file, and adds one doubt for them together.
pub(crate) fn note_all(system: &mut System) {
    /// The doubt is repeated by every command, so it names only so many keys.
    const SHOWN: usize = 8;
    let mut files: BTreeMap<String, Vec<String>> = BTreeMap::default();
    let mut all = BTreeSet::new();
    for ((file, key), mut lines) in std::mem::take(&mut system.unread).into_iter() {
        lines.sort_unstable();
        lines.dedup();
        let shown: Vec<String> = lines.iter().take(6).map(usize::to_string).collect();
        let more = if lines.len() > 6 { ", …" } else { "" };
        files
            .entry(file)
            .or_default()
            .push(format!("`{key}` ({}{more})", shown.join(", ")));
        all.insert(format!("`{key}`"));
    }
    if !all.is_empty() {
        let mut about = Vec::from_iter(all.iter().take(SHOWN).map(String::as_str)).join(", ");
        if all.len() > SHOWN {
            about += &format!(" and {} other settings", all.len() - SHOWN);
        }
        let text = "not in the model, and may change its results. `import --verbose` gives the files and lines".into();
        system.doubts.push(Note { about, text });
    }
    for (file, keys) in files {
        system.note(
            file,
            format!(
                "not read, and may change the results (line): {}",
                keys.join(", ")
            ),
        );
    }
}
