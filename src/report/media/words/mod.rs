//! The words that several commands use for the same thing.

pub mod bottleneck;
pub mod doubts;
pub mod metric;
pub mod ranking;
pub mod search;
pub mod shorten;
pub mod slo;

/// The items with the same key, in the order in which the keys first occur.
pub fn by_key<K: PartialEq, T>(items: impl IntoIterator<Item = (K, T)>) -> Vec<(K, Vec<T>)> {
    let mut groups: Vec<(K, Vec<T>)> = Vec::new();
    for (key, item) in items {
        match groups.iter_mut().find(|(known, _)| *known == key) {
            Some((_, all)) => all.push(item),
            None => groups.push((key, vec![item])),
        }
    }
    groups
}

pub fn capital(words: &str) -> String {
    let mut letters = words.chars();
    let first = letters.next().map(|c| c.to_uppercase().collect::<String>());
    first.unwrap_or_default() + letters.as_str()
}
