//! Checks maps and words against their declarations, and reads what they hold.

use super::{Choice, Record};
use crate::language::reader::{Reader, Spanned, Value, read};
use crate::language::synonyms;
use crate::syntax::problem::Span;
use crate::syntax::suggest::{did_you_mean, is_misspelled, listed, nearest};
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use std::borrow::Cow;

/// A set may remove a key that the file does not have. Only a record can tell that from a misspelt key, so the set leaves its
/// `null` in the map.
pub(crate) fn without_removed<'n>(node: &'n Node, record: &Record) -> Cow<'n, Node> {
    let source = node.span.source;
    let is_removed = |(key, value): &(Key, Node)| {
        matches!(value.kind, NodeKind::Null)
            // The set may have made the map, too.
            && (value.span.source != source || source != 0 && !node.extent.holds(value.span))
            && record.fields.iter().any(|field| field.key == key.text)
    };
    let mut node = Cow::Borrowed(node);
    if node.entries().iter().any(is_removed)
        && let NodeKind::Map(entries) = &mut node.to_mut().kind
    {
        entries.retain(|entry| !is_removed(entry));
    }
    node
}

/// Checks that a node is a map, that all its keys are known, and that they go together.
pub(crate) fn check_keys(node: &Node, record: &Record, cx: &mut Reader<'_>) -> Option<()> {
    let before = cx.problems.len();
    let NodeKind::Map(entries) = &node.kind else {
        let problem = cx.expected("a map", node);
        problem.help(format!("its keys are {}", listed(&record.keys())));
        return None;
    };
    for key in unknown_keys(entries, record) {
        let word = key.text.as_str();
        if record.reserved.contains(&word) {
            cx.problem(key.span, format!("`{word}` is not supported yet"));
        } else {
            let doc = |key: &str| record.doc_of(key);
            unknown("key", word, key.span, &record.keys(), &doc, cx);
        }
    }
    // An unknown key may be a misspelt one that is missing: then nothing more is said.
    if cx.clean_since(before) {
        check_groups(node, entries, record, cx);
    }
    Some(())
}

/// Checks the keys that exclude or need each other.
fn check_groups(node: &Node, entries: &[(Key, Node)], record: &Record, cx: &mut Reader<'_>) {
    let find = |word: &str| {
        let mut keys = entries.iter().map(|(key, _)| key);
        keys.find(|key| key.text == word)
    };
    let mut missing: Vec<&str> = Vec::new();
    for group in record.one_of {
        let found: Vec<&Key> = group.iter().filter_map(|word| find(word)).collect();
        match found[..] {
            [] => {
                missing.extend(*group);
                let message = format!("one of {} is required", listed(group));
                cx.problem(node.span, message);
            }
            [first, second, ..] => {
                let (one, other) = (&first.text, &second.text);
                let message = format!("`{one}` and `{other}` cannot be combined");
                cx.problem(second.span, message)
                    .help(format!("keep one of {}", listed(group)))
                    .note(first.span, format!("`{one}` is here"));
            }
            [_] => {}
        }
    }
    for group in record.any_of {
        if group.iter().all(|word| find(word).is_none()) {
            let message = format!("at least one of {} is required", listed(group));
            cx.problem(node.span, message);
        }
    }
    for (word, other) in record.aliases {
        if let (Some(key), Some(same)) = (find(word), find(other)) {
            let message = format!("`{word}` is an alias of `{other}`, and both are set");
            cx.problem(key.span, message)
                .help("keep one of the two")
                .note(same.span, format!("`{other}` is here"));
        }
    }
    for (word, other) in record.requires {
        if let (Some(key), None) = (find(word), find(other))
            && !missing.contains(other)
        {
            cx.problem(key.span, format!("`{word}` needs `{other}` beside it"));
        }
    }
}

/// The first keys that do not belong to a map: enough to see what is wrong with it.
fn unknown_keys<'n>(entries: &'n [(Key, Node)], record: &Record) -> Vec<&'n Key> {
    const MAX: usize = 50;
    let known = |key: &Key| {
        record.fields.iter().any(|field| field.key == key.text)
            || record.aliases.iter().any(|(name, _)| *name == key.text)
    };
    let keys = entries.iter().map(|(key, _)| key);
    keys.filter(|key| !known(key)).take(MAX).collect()
}

/// Reports a word that is none of `known`, with the one that is probably meant.
pub(crate) fn unknown(
    what: &str,
    word: &str,
    at: Span,
    known: &[&str],
    doc: &dyn Fn(&str) -> &'static str,
    cx: &mut Reader<'_>,
) {
    let is_key = matches!(what, "key" | "step" | "policy layer");
    let elsewhere = || {
        let stands_wrong = is_key && !is_misspelled(word, known);
        let place = stands_wrong.then(|| (cx.belongs)(word)).flatten()?;
        Some(format!("{place}; allowed here are {}", listed(known)))
    };
    let help = synonyms::advice(word, known, doc)
        .or_else(elsewhere)
        .unwrap_or_else(|| did_you_mean(word, known, "allowed are", "nothing is allowed here"));
    cx.problem(at, format!("unknown {what} `{}`", truncated(word)))
        .help(help);
}

/// The value of a required key. If an unknown key probably means it, that one has been
/// reported already.
pub(crate) fn required<'n>(
    node: &'n Node,
    key: &str,
    record: &Record,
    cx: &mut Reader<'_>,
) -> Option<&'n Node> {
    let value = node.get(key);
    if let (None, NodeKind::Map(entries)) = (value, &node.kind) {
        let keys = record.keys();
        let stands_for_it = |other: &&Key| {
            let word = other.text.as_str();
            let meant = synonyms::meant(word, &keys).or_else(|| nearest(word, &keys));
            record.reserved.contains(&word) || meant == Some(key)
        };
        if !unknown_keys(entries, record).iter().any(stands_for_it) {
            cx.problem(node.span, format!("`{key}` is missing"));
        }
    }
    value
}

/// The value of a key, which may have another name.
pub(crate) fn named<'n>(node: &'n Node, key: &str, record: &Record) -> Option<&'n Node> {
    let other = || record.aliases.iter().find(|(_, meant)| *meant == key);
    node.get(key).or_else(|| node.get(other()?.0))
}

/// Reads the value of a key, or else its default; also after a bad value, so that the rest can be
/// checked.
pub(crate) fn or_default<T: Value>(
    node: &Node,
    key: &str,
    default: &str,
    cx: &mut Reader<'_>,
) -> Option<Spanned<T>> {
    match read(node.get(key), cx) {
        Some(value) => Some(value),
        None => read(Some(&absent(default, node.span)), cx),
    }
}

fn absent(default: &str, at: Span) -> Node {
    match default {
        "{}" => Node::empty_map(at),
        text => Node::plain(text, at),
    }
}

/// Reads the settings of a word that was chosen.
pub(crate) fn settings<T: Value>(
    node: Option<Cow<'_, Node>>,
    cx: &mut Reader<'_>,
) -> Option<Spanned<T>> {
    read(node.as_deref(), cx)
}

/// The word of a choice and its settings, which are `None` where it takes none.
pub(crate) fn chosen<'n>(
    node: &'n Node,
    choice: &Choice,
    cx: &mut Reader<'_>,
) -> Option<(&'static str, Option<Cow<'n, Node>>)> {
    let (text, at, value) = match &node.kind {
        NodeKind::Scalar(scalar) => (scalar.text.as_str(), node.span, None),
        NodeKind::Map(entries) if entries.len() > 1 => {
            several(node, entries, choice, cx);
            return None;
        }
        NodeKind::Map(entries) if !entries.is_empty() => {
            let (key, value) = &entries[0];
            (key.text.as_str(), key.span, Some(value))
        }
        _ => {
            let problem = cx.expected(choice.what, node);
            problem.help(format!("write one of {}", listed(&choice.words())));
            return None;
        }
    };
    let Some(option) = choice.options.iter().find(|option| option.word == text) else {
        let what = choice.what.split_once(' ').map_or("", |(_, what)| what);
        let doc = |word: &str| choice.doc_of(word);
        unknown(what, text, at, &choice.words(), &doc, cx);
        return None;
    };
    let word = option.word;
    match (value, &option.settings) {
        (None, None) => Some((word, None)),
        (Some(value), Some(_)) => Some((word, Some(Cow::Borrowed(value)))),
        (None, Some(settings)) if settings.optional => {
            Some((word, Some(Cow::Owned(Node::empty_map(node.span)))))
        }
        (None, Some(_)) => {
            cx.problem(node.span, format!("`{word}` needs settings"))
                .help(format!("write `{{{word}: …}}`"));
            None
        }
        (Some(value), None) => {
            cx.problem(value.span, format!("`{word}` takes no settings"))
                .help(format!("write `{word}` alone"));
            None
        }
    }
}

/// Reports a map with several keys where one was to be chosen.
fn several(node: &Node, entries: &[(Key, Node)], choice: &Choice, cx: &mut Reader<'_>) {
    let words = choice.words();
    let is_known = |key: &Key| words.contains(&key.text.as_str());
    if let [(first, _), (second, _)] = entries
        && is_known(first) != is_known(second)
    {
        let (known, other) = if is_known(first) {
            (first, second)
        } else {
            (second, first)
        };
        let message = format!(
            "unknown key `{}` beside `{}`",
            truncated(&other.text),
            known.text
        );
        cx.problem(other.span, message);
        return;
    }
    let found: Vec<&str> = entries.iter().map(|(key, _)| key.text.as_str()).collect();
    let message = format!("{} has one key, found {}", choice.what, listed(&found));
    cx.problem(node.span, message)
        .help(format!("keep one of {}", listed(&words)));
}
