//! Changes of the keys of a map that users name freely: those of scenarios, options and their paths.

use super::{Document, difference, is_same};
use crate::syntax::set::{keys, value_at};
use crate::syntax::tree::{Key, Node, NodeKind};
use crate::syntax::yaml;
use sorted::Order;

impl Document {
    /// With a new last entry in the map at a path. The key may be any text.
    pub fn with_key(self, map: &str, key: &str, value: &str) -> Option<Self> {
        let (keys, rest) = keys(&self.meaning, map);
        let (own, nodes) = self.unshared(&keys, false).filter(|_| rest.is_empty())?;
        own.with_entry(nodes.last()?, &yaml_text(key), value)
    }

    /// Gives keys of the map at a path new names, all at once.
    pub fn with_keys_renamed(self, map: &str, names: &[(&str, String)]) -> Option<Self> {
        let (keys, rest) = keys(&self.meaning, map);
        let (own, nodes) = self.unshared(&keys, false).filter(|_| rest.is_empty())?;
        let map = nodes.last()?;
        let place = |(old, new): &(&str, String)| {
            Some((map.key_of(map.own(old)?)?.range.clone(), yaml_text(new)))
        };
        let mut places = names.iter().map(place).collect::<Option<Vec<_>>>()?;
        places.order_by_key(|(range, _)| range.start);
        let mut text = own.into_text();
        for (range, new) in places.into_iter().rev() {
            text.replace_range(range, &new);
        }
        Self::new(text)
    }

    /// Replaces the value at a path. Only what differs is written, so that the comments within it stay.
    pub(crate) fn with_value(self, path: &str, value: &str) -> Option<Self> {
        const KEY: &str = "value";
        let wrapped = |node: &Node| {
            let (text, span) = (KEY.to_owned(), node.span);
            Node::new(
                NodeKind::Map(vec![(Key { text, span }, node.clone())].into()),
                span,
            )
        };
        let new = yaml::parse(value, 1, &mut Vec::new())?;
        let sets = difference(
            &wrapped(value_at(&self.meaning, path)?),
            &wrapped(&new),
            &[],
        );
        let in_parts = sets
            .filter(|sets| sets.iter().all(|set| set.path != KEY))
            .and_then(|sets| {
                sets.iter().try_fold(self.clone(), |document, set| {
                    document.set(&set.path.replacen(KEY, path, 1), &set.value)
                })
            });
        let is_right = |it: &Self| value_at(&it.meaning, path).is_some_and(|it| is_same(it, &new));
        in_parts.filter(is_right).or_else(|| self.put(path, value))
    }

    /// The keys and indexes, one for each level, that lead along a path as far as it exists.
    pub fn keys(&self, path: &str) -> Vec<String> {
        keys(&self.meaning, path).0
    }
}

/// Any text as YAML; in quotes unless it is plain words.
pub fn yaml_text(text: &str) -> String {
    let is_plain = text.starts_with(char::is_alphanumeric)
        && !text.ends_with(' ')
        && !text.eq_ignore_ascii_case("null")
        && text
            .chars()
            .all(|it| it.is_alphanumeric() || " ._-/%?".contains(it));
    if is_plain {
        text.to_owned()
    } else {
        serde_json::Value::from(text).to_string()
    }
}
