//! Suggestions for a word that is not known: the nearest one, and the list of what is allowed.

use crate::syntax::tree::truncated;

/// The longest name, in bytes.
pub(crate) const MAX_NAME: usize = 100;

/// The name among `known` that is probably meant: one or two typing errors away, or much alike.
pub(crate) fn nearest<'k>(word: &str, known: &[&'k str]) -> Option<&'k str> {
    let word: String = word.chars().take(MAX_NAME).collect();
    let word = word.to_lowercase();
    let typos = match word.chars().count() {
        0..=1 => 0,
        2..=4 => 1,
        _ => 2,
    };
    let mut best: Option<(usize, &str)> = None;
    for name in known.iter().filter(|name| name.len() <= MAX_NAME) {
        let lower = name.to_lowercase();
        let distance = strsim::osa_distance(&word, &lower);
        let alike = distance <= typos || strsim::jaro_winkler(&word, &lower) > 0.85;
        if alike && best.is_none_or(|(least, _)| distance < least) {
            best = Some((distance, name));
        }
    }
    best.map(|(_, name)| name)
}

/// Whether a word is one typing error away from one of `known`.
pub(crate) fn is_misspelled(word: &str, known: &[&str]) -> bool {
    word.len() <= MAX_NAME
        && known
            .iter()
            .any(|name| strsim::osa_distance(word, name) == 1)
}

/// "`a`, `b`, `c`", cut where it would fill the screen.
pub(crate) fn listed(names: &[&str]) -> String {
    const MAX: usize = 50;
    let shown = names.iter().take(MAX);
    let mut text: Vec<String> = shown.map(|name| format!("`{}`", truncated(name))).collect();
    if names.len() > MAX {
        text.push(format!("and {} more", names.len() - MAX));
    }
    text.join(", ")
}

/// Help for a word that is none of `known`: the nearest one, and all after the words of `allowed`,
/// such as "the model has"; `none` where nothing is known.
pub(crate) fn did_you_mean(word: &str, known: &[&str], allowed: &str, none: &str) -> String {
    let all = listed(known);
    match nearest(word, known) {
        Some(name) if known.len() > 1 => {
            let (first, rest) = allowed.split_at(1);
            let first = first.to_uppercase();
            format!("did you mean `{name}`? {first}{rest} {all}")
        }
        Some(name) => format!("did you mean `{name}`?"),
        None if all.is_empty() => none.to_owned(),
        None => format!("{allowed} {all}"),
    }
}
