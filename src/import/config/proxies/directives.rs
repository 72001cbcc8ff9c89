//! Settings that are lists of words, as HAProxy and nginx have them. Each knows whether a reader has taken it.

use crate::document::Node;
use crate::document::Notes;
use crate::document::unread::{add_unread, harmless, malformed};
use std::cell::Cell;
use system::notation::{Words, units};
use system::{Origin, System};

pub(crate) struct Directive<'a> {
    pub(crate) node: &'a Node,
    pub(crate) words: Vec<&'a str>,
    is_taken: Cell<bool>,
}

impl<'a> Directive<'a> {
    pub(crate) fn new(node: &'a Node, text: &'a str) -> Self {
        Self {
            node,
            words: text.split_whitespace().collect(),
            is_taken: Cell::new(false),
        }
    }

    /// The word at this position; empty if there are fewer.
    pub(crate) fn word(&self, at: usize) -> &'a str {
        self.words.get(at).copied().unwrap_or_default()
    }

    pub(crate) fn take(&self) {
        self.is_taken.set(true);
    }

    pub(crate) fn origin(&self) -> Origin {
        self.node.origin()
    }

    /// Lists it as left out, unless it was taken or is harmless. Only its name is shown, as values may be secrets.
    pub(crate) fn note_unread(&self, system: &mut System) {
        const WITH_A_SECOND_WORD: Words =
            Words("timeout option http-request http-response tcp-request http-check");
        let length = match self.word(0) {
            "no" => 3,
            first => 1 + usize::from(WITH_A_SECOND_WORD.has(first)),
        };
        let name = self.words[..length.min(self.words.len())].join(" ");
        if !self.is_taken.get() && !Words(harmless::DIRECTIVES).has(&name.replace(' ', "-")) {
            unread(&name, self.node, system);
        }
    }
}

/// Lists a directive or one of its options as left out.
pub(crate) fn unread(name: &str, node: &Node, system: &mut System) {
    let name = name.split(['(', '=']).next().unwrap_or_default();
    add_unread(name, node, system);
}

/// The value that a directive or an option has, or `None` and a doubt if it is not valid.
pub(crate) fn valid<T>(
    value: Option<T>,
    [name, text]: [&str; 2],
    node: &Node,
    system: &mut System,
) -> Option<T> {
    if value.is_none() {
        system.doubt_at(node, malformed(name, text));
    }
    value
}

/// The directives that apply at some place; of two with one name, the first.
#[derive(Clone, Default)]
pub(crate) struct Scope<'a>(pub(crate) Vec<&'a Directive<'a>>);

impl<'a> Scope<'a> {
    /// Takes all that begin with these words.
    pub(crate) fn all(&self, name: &str) -> Vec<&'a Directive<'a>> {
        let name: Vec<&str> = name.split(' ').collect();
        let mut found = self.0.clone();
        found.retain(|directive| directive.words.starts_with(&name));
        found.iter().for_each(|directive| directive.take());
        found
    }

    pub(crate) fn get(&self, name: &str) -> Option<&'a Directive<'a>> {
        self.all(name).first().copied()
    }

    /// The word behind a name, if `parse` understands it.
    pub(crate) fn value<T>(
        &self,
        name: &str,
        parse: impl Fn(&str) -> Option<T>,
        system: &mut System,
    ) -> Option<(T, &'a Directive<'a>)> {
        let directive = self.get(name)?;
        let text = directive.word(name.split(' ').count());
        let value = valid(parse(text), [name, text], directive.node, system)?;
        Some((value, directive))
    }

    pub(crate) fn number(
        &self,
        name: &str,
        system: &mut System,
    ) -> Option<(u32, &'a Directive<'a>)> {
        self.value(name, |text| text.parse().ok(), system)
    }

    /// A time above 0, in nanoseconds; without a unit it is one of `bare` nanoseconds.
    pub(crate) fn time(
        &self,
        name: &str,
        bare: f64,
        system: &mut System,
    ) -> Option<(f64, &'a Directive<'a>)> {
        let time = self.value(name, |text| units::nanos(text, bare), system);
        time.filter(|(nanos, _)| *nanos >= 1.0)
    }
}
