//! Writes what an edit has added in YAML's block style, so that it can be read and changed by hand.

use model::{Document, WrittenValue};
use std::collections::BTreeSet;

/// The longest line in flow style. The enlarged editor of the page shows it whole on a small laptop.
const MAX_COLUMNS: usize = 64;

/// The new text, in which the lines that the edit has added or restructured are unfolded if they are hard to read. A line
/// in which only names and values changed keeps the layout that the user gave it.
pub fn unfolded(old: &str, new: &str) -> String {
    let [old_lines, new_lines] = [old, new].map(|text| BTreeSet::from_iter(text.lines()));
    let replaced = BTreeSet::from_iter(
        old_lines
            .difference(&new_lines)
            .map(|line| punctuation(line)),
    );
    let line_end = if new.contains("\r\n") { "\r\n" } else { "\n" };
    let (mut text, mut rest) = (String::new(), new);
    for whole in new.split_inclusive('\n') {
        let line = whole.trim_end_matches(['\r', '\n']);
        let is_restructured = !old_lines.contains(line) && !replaced.contains(&punctuation(line));
        let after = &rest[line.len()..];
        let block = is_restructured
            .then(|| block_of(line))
            .flatten()
            .map(|lines| lines.join(line_end));
        // The line may be a part of a longer value in brackets or quotes, where block style is not allowed.
        let block = block.filter(|block| means_the_same(new, &format!("{text}{block}{after}")));
        text += block.as_deref().unwrap_or(line);
        text += &whole[line.len()..];
        rest = &rest[whole.len()..];
    }
    text
}

fn punctuation(line: &str) -> String {
    line.matches(['{', '}', '[', ']', ',', ':']).collect()
}

/// `None` if the line is readable as it is. Its comment stays on the first line.
fn block_of(line: &str) -> Option<Vec<String>> {
    let code = split(line, " #")[0].trim_end();
    let value = code.trim_start_matches([' ', '-']);
    let mut lines = entry(&code[..code.len() - value.len()], value);
    lines[0] += &line[code.len()..];
    (lines.len() > 1 || lines[0] != line).then_some(lines)
}

/// The lines of `key: value`, or of a value alone, after an indentation that may end with the dash of an element.
fn entry(lead: &str, text: &str) -> Vec<String> {
    let key = Some(split(text, ": ")[0]).filter(|key| key.len() < text.len());
    let value = key.map_or(text, |key| text[key.len() + 1..].trim_start());
    let within = |open, close| value.strip_prefix(open)?.strip_suffix(close);
    let has_steps = value.contains("[{");
    let is_readable = lead.len() + text.chars().count() <= MAX_COLUMNS && !has_steps;
    let (inner, dash) = match (within('{', '}'), within('[', ']')) {
        (Some(inner), _) => (inner, ""),
        (_, Some(inner)) => (inner, "- "),
        _ => ("", ""),
    };
    let parts = Vec::from_iter(
        split(inner, ",")
            .into_iter()
            .map(str::trim)
            .filter(|part| !part.is_empty()),
    );
    if parts.is_empty() || is_readable {
        return vec![format!("{lead}{text}")];
    }
    let indent = " ".repeat(lead.len() + if key.is_some() { 2 } else { 0 });
    let mut lines = Vec::from_iter(key.map(|key| format!("{lead}{key}:")));
    for part in parts {
        let lead = if lines.is_empty() { lead } else { &indent };
        lines.extend(entry(&format!("{lead}{dash}"), without_braces(part)));
    }
    lines
}

/// An element of a list with one key needs no braces: `- timeout: 1s`.
pub(super) fn without_braces(element: &str) -> &str {
    let pair = element
        .strip_prefix('{')
        .and_then(|rest| rest.strip_suffix('}'));
    let pair = pair.filter(|pair| !pair.is_empty() && split(pair, ",").len() == 1);
    pair.map_or(element, str::trim)
}

/// Splits a text at each separator that is outside of brackets and quotes.
fn split<'a>(text: &'a str, separator: &str) -> Vec<&'a str> {
    let (mut parts, mut start, mut depth, mut quote) = (Vec::new(), 0, 0, None);
    for (at, letter) in text.char_indices() {
        match letter {
            _ if quote.is_some() => quote = quote.filter(|quote| *quote != letter),
            '"' | '\'' => quote = Some(letter),
            '{' | '[' => depth += 1,
            '}' | ']' => depth -= 1,
            _ if depth == 0 && at >= start && text[at..].starts_with(separator) => {
                parts.push(&text[start..at]);
                start = at + separator.len();
            }
            _ => {}
        }
    }
    parts.push(&text[start..]);
    parts
}

fn means_the_same(one: &str, other: &str) -> bool {
    fn is_same(one: &WrittenValue, other: &WrittenValue) -> bool {
        let (ours, theirs) = (one.children(), other.children());
        one.word() == other.word()
            && ours.len() == theirs.len()
            && (ours.iter().zip(&theirs)).all(|(a, b)| a.0 == b.0 && is_same(&a.1, &b.1))
    }
    let both = Document::new(one.to_owned()).zip(Document::new(other.to_owned()));
    both.is_some_and(|(one, other)| is_same(one.root(), other.root()))
}
