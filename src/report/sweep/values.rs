//! Names for the values of an axis that are maps or lists, by what differs between them:
//! `{window: {time: 10s}, open_for: 5s}` is `window.time 10s` if all values have that `open_for`.

use super::names::ending;
use itertools::Itertools;
use media::units::significant;
use std::collections::BTreeSet;

/// Names are made shorter until they have at most this many letters, if they can.
const LONGEST: usize = 32;

/// A value that contains no other, and the keys that lead to it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Leaf {
    path: String,
    /// Empty for an empty map.
    value: String,
}

/// A name for each of these different values in YAML's flow style. No two names are the same.
pub fn names(values: &[&str]) -> Vec<String> {
    let as_written = || values.iter().map(|value| (*value).to_owned()).collect();
    let all: Vec<Vec<Leaf>> = values.iter().map(|value| leaves(value)).collect();
    if all.len() < 2 || all.iter().flatten().all(|leaf| leaf.path.is_empty()) {
        return rounded(values).unwrap_or_else(as_written);
    }
    let differs = |leaf: &&Leaf| all.iter().any(|other| !other.contains(leaf));
    let own: Vec<Vec<&Leaf>> = all
        .iter()
        .map(|one| one.iter().filter(differs).collect())
        .collect();
    let paths = BTreeSet::from_iter(own.iter().flatten().map(|leaf| &*leaf.path));
    let paths = Vec::from_iter(paths);
    let whole = |leaf: &Leaf| words(&leaf.path, &leaf.value);
    let short = |leaf: &Leaf| words(&ending(&leaf.path, &paths), &leaf.value);
    // A word such as `polly` says enough without its key, unlike `true` or `5s`.
    let shortest = |leaf: &Leaf| {
        let is_word = leaf.value.starts_with(char::is_alphabetic)
            && !["true", "false", "none"].contains(&&*leaf.value);
        if is_word {
            leaf.value.clone()
        } else {
            short(leaf)
        }
    };
    let few = Vec::from_iter(own.iter().map(|one| telling(one, &own)));
    type Way<'a> = &'a dyn Fn(&Leaf) -> String;
    let ways: [(_, Way<'_>); 5] = [
        (&own, &whole),
        (&own, &short),
        (&few, &whole),
        (&few, &short),
        (&few, &shortest),
    ];
    let ways = ways.into_iter().map(|(chosen, word)| {
        let name = |leaves: &Vec<&Leaf>| match &leaves[..] {
            [] => lacking(&paths),
            leaves => leaves.iter().map(|leaf| word(leaf)).join(", "),
        };
        Vec::from_iter(chosen.iter().map(name))
    });
    // Lists that differ only in their order have the same leaves.
    let ways = Vec::from_iter(ways.filter(|names| names.iter().all_unique()));
    let fits = |names: &&Vec<String>| names.iter().all(|name| name.chars().count() <= LONGEST);
    let best = ways.iter().find(fits).or(ways.last());
    best.cloned().unwrap_or_else(as_written)
}

/// A sampled number with three digits; `None` for any other value.
pub(super) fn short(value: &str) -> Option<String> {
    rounded(&[value])?.pop()
}

/// Sampled numbers with as few digits as tell them apart: `398ms` for `398.228855ms`. `None` unless some are that long.
fn rounded(values: &[&str]) -> Option<Vec<String>> {
    const LONG: usize = 8;
    let numbers = values.iter().map(|value| {
        let unit = value.trim_start_matches(|c: char| c == '.' || c.is_ascii_digit());
        let digits = value.strip_suffix(unit)?;
        let is_long = digits.len() > LONG && digits.contains('.');
        Some((digits.parse::<f64>().ok()?, unit, is_long))
    });
    let numbers: Vec<(f64, &str, bool)> = numbers.collect::<Option<_>>()?;
    numbers.iter().find(|(.., is_long)| *is_long)?;
    let with = |digits| {
        let short = |number| significant(number, digits).replace(',', "");
        Vec::from_iter(numbers.iter().map(|&(it, unit, _)| short(it) + unit))
    };
    (3..LONG as i32)
        .map(with)
        .find(|names| names.iter().all_unique())
}

fn words(path: &str, value: &str) -> String {
    format!("{path} {value}").trim().to_owned()
}

/// The name of a value that has only what all have.
fn lacking(paths: &[&str]) -> String {
    let keys = BTreeSet::from_iter(paths.iter().filter_map(|path| path.split('.').next()));
    match paths {
        [only] => format!("no {only}"),
        _ if keys.len() == 1 => format!("plain {}", Vec::from_iter(keys).concat()),
        _ => "plain".to_owned(),
    }
}

/// The first leaf of a value, and as few others as tell it from all values that have those, too.
fn telling<'a>(one: &[&'a Leaf], all: &[Vec<&'a Leaf>]) -> Vec<&'a Leaf> {
    let mut chosen = Vec::from_iter(one.first().copied());
    loop {
        let has = |other: &&Vec<&Leaf>| chosen.iter().all(|leaf| other.contains(leaf));
        let alike = Vec::from_iter(all.iter().filter(has));
        let shared = |leaf: &&Leaf| alike.iter().filter(|other| other.contains(leaf)).count();
        match one.iter().copied().min_by_key(shared) {
            Some(leaf) if shared(&leaf) < alike.len() => chosen.push(leaf),
            _ => break,
        }
    }
    let in_order = one.iter().filter(|leaf| chosen.contains(leaf));
    in_order.copied().collect()
}

/// The leaves of a value in flow style. Places in lists are no part of paths.
fn leaves(text: &str) -> Vec<Leaf> {
    let mut leaves = Vec::new();
    // For each open bracket and for the whole: the key that was read last.
    let mut keys = vec![String::new()];
    let (mut word, mut quote, mut before) = (String::new(), None, ' ');
    let mut letters = text.chars().chain([',']).peekable();
    while let Some(letter) = letters.next() {
        match letter {
            _ if quote.is_some() => {
                quote = quote.filter(|quote| *quote != letter);
                word.push(letter);
            }
            '"' | '\'' if word.trim().is_empty() => (word, quote) = (letter.into(), Some(letter)),
            ':' if keys.len() > 1 && letters.peek() == Some(&' ') => {
                keys.pop();
                keys.push(std::mem::take(&mut word).trim().to_owned());
            }
            '{' | '[' => keys.push(String::new()),
            ',' | '}' | ']' => {
                let value = std::mem::take(&mut word).trim().to_owned();
                if !value.is_empty() || matches!(before, '{' | '[') {
                    let path = keys.iter().filter(|key| !key.is_empty()).join(".");
                    leaves.push(Leaf { path, value });
                }
                if letter != ',' && keys.len() > 1 {
                    keys.pop();
                }
            }
            _ => word.push(letter),
        }
        before = letter;
    }
    leaves.retain(|leaf| !(leaf.path.is_empty() && leaf.value.is_empty()));
    leaves
}
