//! Writes changes into the text of a model, and leaves its comments and its layout as they are.
//!
//! A [`Document`] makes the changes, in the [`tree`] of the values as they are written.

mod difference;
mod document;
mod keys;
mod tree;

use crate::syntax::set::{Set, apply};
use crate::syntax::tree::{Node, NodeKind};
pub(crate) use difference::{aligned, difference, followed, texts_of};
pub use document::Document;
pub use keys::yaml_text;
pub use tree::WrittenValue;

/// Up to so many sets are written and checked one by one, each of which reads the whole text.
const FEW: usize = 16;
/// The entries of this map are layers, which act in their order.
const ORDERED_MAP: &str = "admission";

/// The text of a model with these sets, which means what the text and the sets mean. What a changed place shares with
/// others by an anchor or a merge is written out. `None` if a set is not valid, or cannot be written.
pub fn edited(text: &str, sets: &[Set]) -> Option<String> {
    let document = Document::new(text.to_owned())?;
    let wanted = sets.iter().try_fold(document.meaning.clone(), with)?;
    let written = |(document, sets): (Document, Vec<&Set>)| {
        let set = |document: Document, set: &Set| document.set(&set.path, &set.value);
        let new = sets.into_iter().try_fold(document, set)?;
        is_same(&new.meaning, &wanted).then(|| new.into_text())
    };
    let at_once = (sets.len() > FEW).then(|| document.with_simple_sets(sets));
    // Backwards, less is written out: a map that merges another gets its own value before the shared one changes.
    at_once
        .flatten()
        .and_then(written)
        .or_else(|| written((document.clone(), sets.iter().rev().collect())))
        .or_else(|| written((document, sets.iter().collect())))
}

/// A tree after a set; `None` if that is not valid.
pub(crate) fn with(mut tree: Node, set: &Set) -> Option<Node> {
    apply(&mut tree, set, &[], 1, &mut Vec::new())?;
    Some(tree)
}

/// Whether two trees have the same values, in any order of keys where that means nothing.
pub(crate) fn is_same(a: &Node, b: &Node) -> bool {
    match (&a.kind, &b.kind) {
        (NodeKind::Null, NodeKind::Null) => true,
        (NodeKind::Scalar(_), NodeKind::Scalar(_)) => a.scalar() == b.scalar(),
        (NodeKind::List(a), NodeKind::List(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| is_same(a, b))
        }
        (NodeKind::Map(own), NodeKind::Map(other)) => {
            let mut entries = own.iter();
            own.len() == other.len()
                && entries.all(|(key, a)| {
                    b.get(&key.text).is_some_and(|b| {
                        is_same(a, b) && (&*key.text != ORDERED_MAP || has_same_order(a, b))
                    })
                })
        }
        _ => false,
    }
}

fn has_same_order(a: &Node, b: &Node) -> bool {
    match (&a.kind, &b.kind) {
        (NodeKind::Map(a), NodeKind::Map(b)) => {
            a.iter().zip(b.iter()).all(|(a, b)| a.0.text == b.0.text)
        }
        _ => true,
    }
}
