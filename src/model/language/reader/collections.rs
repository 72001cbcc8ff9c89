//! Lists, maps with names of the user's choice, and values with two forms.

use super::{Reader, Spanned, Value};
use crate::language::defs::{Defs, parsed};
use crate::syntax::problem::Span;
use crate::syntax::suggest::MAX_NAME;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use serde_json::{Value as Json, json};

/// A value, or the word `none` in place of a default or of what a preset says.
#[derive(Clone, Copy)]
pub(crate) struct Nullable<T>(pub(crate) Option<T>);

impl<T: Value> Value for Nullable<T> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        if matches!(node.scalar(), Some(("none", _))) {
            return Some(Self(None));
        }
        T::read(node, cx).map(|value| Self(Some(value)))
    }

    fn schema(defs: &mut Defs) -> Json {
        none_or(T::schema(defs))
    }
}

/// A short form, such as a duration, or a map with all settings.
pub(crate) enum ShortOrMap<S, M> {
    Short(S),
    Map(M),
}

impl<S: Value, M: Value> Value for ShortOrMap<S, M> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        match node.kind {
            NodeKind::Map(_) => M::read(node, cx).map(Self::Map),
            _ => S::read(node, cx).map(Self::Short),
        }
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({"oneOf": [S::schema(defs), M::schema(defs)]})
    }
}

fn none_or(schema: Json) -> Json {
    json!({"oneOf": [{"const": "none"}, schema]})
}

/// A value of a map, and the place of each of its keys: for mistakes that are found later.
pub(crate) struct WithKeySpans<T> {
    pub(crate) value: T,
    /// The keys in order, each with the place of its value.
    pub(crate) keys: Vec<(String, Span)>,
}

impl<T: Value> Value for WithKeySpans<T> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let value = T::read(node, cx)?;
        Some(Self {
            value,
            keys: places(node),
        })
    }

    fn schema(defs: &mut Defs) -> Json {
        T::schema(defs)
    }

    const MAY_BE_EMPTY: bool = T::MAY_BE_EMPTY;
}

fn places(node: &Node) -> Vec<(String, Span)> {
    let place = |(key, value): &(Key, Node)| (key.text.clone(), value.span);
    node.entries().iter().map(place).collect()
}

/// A list of at least `MIN` entries. Entries that could not be read are left out.
#[derive(Clone)]
pub(crate) struct List<T, const MIN: usize = 0>(pub(crate) Vec<T>);

impl<T: Value, const MIN: usize> Value for List<T, MIN> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let items = items(node, MIN, cx)?;
        let mut read = Vec::with_capacity(items.len());
        for item in items {
            let value = T::read(item, cx);
            debug_assert!(
                value.is_some() || !cx.problems.is_empty(),
                "left out silently"
            );
            read.extend(value);
        }
        Some(Self(read))
    }

    fn schema(defs: &mut Defs) -> Json {
        list_schema(T::schema(defs), MIN)
    }
}

fn items<'n>(node: &'n Node, min: usize, cx: &mut Reader<'_>) -> Option<&'n [Node]> {
    let NodeKind::List(items) = &node.kind else {
        let problem = cx.expected("a list", node);
        if matches!(node.kind, NodeKind::Null) && min == 0 {
            problem.help("an empty list is `[]`");
        }
        return None;
    };
    if items.len() < min {
        let entries = if min == 1 { "entry" } else { "entries" };
        let found = items.len();
        let message = format!("this list needs at least {min} {entries}, and has {found}");
        cx.problem(node.span, message);
    }
    Some(items)
}

fn list_schema(items: Json, min: usize) -> Json {
    let mut schema = json!({"type": "array", "items": items});
    if min > 0 {
        schema["minItems"] = json!(min);
    }
    schema
}

/// A map whose keys are names of the user's choice, at least `MIN`, in the order of the file. An entry
/// that could not be read keeps its name, so that references to it are not called unknown.
#[derive(Clone)]
pub(crate) struct NamedMap<T, const MIN: usize = 0>(pub(crate) Vec<(Spanned<String>, Option<T>)>);

/// What a name may consist of; dots and arrows separate names in paths and results.
const NAME: &str = "^[A-Za-z0-9_-]+$";
/// How many entries a map of names may have.
const MAX_NAMES: usize = 10_000;

impl<T, const MIN: usize> NamedMap<T, MIN> {
    pub(crate) fn empty() -> Self {
        Self(Vec::new())
    }

    /// The names, in order.
    pub(crate) fn names(&self) -> Vec<String> {
        self.0.iter().map(|(name, _)| name.value.clone()).collect()
    }
}

impl<T: Value, const MIN: usize> Value for NamedMap<T, MIN> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let entries = named_entries(node, MIN, cx)?;
        let mut read = Vec::with_capacity(entries.len());
        for (key, value) in entries {
            let name = Spanned {
                value: key.text.clone(),
                span: key.span,
            };
            check_name(key, cx);
            read.push((name, T::read(value, cx)));
        }
        Some(Self(read))
    }

    fn schema(defs: &mut Defs) -> Json {
        named_schema(T::schema(defs), MIN)
    }
}

fn named_entries<'n>(node: &'n Node, min: usize, cx: &mut Reader<'_>) -> Option<&'n [(Key, Node)]> {
    let NodeKind::Map(entries) = &node.kind else {
        let problem = cx.expected("a map with a name for each entry", node);
        if matches!(node.kind, NodeKind::Null) && min == 0 {
            problem.help("an empty map is `{}`");
        }
        return None;
    };
    if entries.len() < min {
        cx.problem(node.span, "at least one entry is required here");
    }
    if entries.len() > MAX_NAMES {
        let message = format!("at most {MAX_NAMES} entries are allowed here");
        cx.problem(node.span, message);
        return None;
    }
    Some(entries)
}

fn check_name(key: &Key, cx: &mut Reader<'_>) {
    if !is_name(&key.text) {
        let message = format!("`{}` is not a valid name", truncated(&key.text));
        cx.problem(key.span, message).help(format!(
            "use only the letters A to Z and a to z, digits, `-` and `_`, up to {MAX_NAME} characters"
        ));
    }
}

fn named_schema(values: Json, min: usize) -> Json {
    let mut schema = parsed(r#"{"type": "object"}"#);
    schema["propertyNames"] = json!({"pattern": NAME, "maxLength": MAX_NAME});
    schema["additionalProperties"] = values;
    if min > 0 {
        schema["minProperties"] = json!(min);
    }
    schema
}

/// Whether a text is a valid name.
pub(crate) fn is_name(text: &str) -> bool {
    let good = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
    !text.is_empty() && text.len() <= MAX_NAME && text.bytes().all(good)
}
