//! `--set PATH=VALUE`: changes of a model's tree before it is interpreted, so that they are checked like
//! the file.

mod path;
mod presets;
mod reshape;

use super::yaml::MAX_DEPTH;
use crate::syntax::problem::{Problem, Span};
use crate::syntax::tree::{Node, NodeKind, truncated};
use crate::syntax::yaml::parse;
pub use path::ModelPath;
pub(crate) use path::{find, holds_names, keys, put, value_at};
pub(crate) use presets::{expand_presets, expanded, policy_to_expand, preset_layers};
pub(crate) use reshape::{Reshape, unused_name};
use std::fmt;
use std::str::FromStr;

/// A change to a model: a new value at a path.
///
/// A path is the model's keys joined by dots. An element of a list is named by its index, counted from 0;
/// a layer of a policy, and any other map in a list, also by its key: `policies.browser.timeout`. A set can also add a
/// layer, or a whole service or anything else with a name. `LIST.new` and `LIST.before_2` add an element to a list, and
/// `null` removes what is at its path. A set that names a layer of a policy's `preset` first writes out its layers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Set {
    /// The path, such as `policies.interactive.retry.attempts`.
    pub path: String,
    /// The value as YAML: `3`, `50ms`, `{exponential: {mean: 1ms}}`.
    pub value: String,
}

/// A text that is not `PATH=VALUE`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SetError(String);

impl Set {
    /// Sets the value at `path` to `value`, which is YAML.
    pub fn new(path: impl Into<String>, value: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            value: value.into(),
        }
    }
}

impl FromStr for Set {
    type Err = SetError;

    fn from_str(text: &str) -> Result<Self, SetError> {
        let Some((path, value)) = text.split_once('=') else {
            return Err(SetError(format!(
                "expected PATH=VALUE, found `{}`",
                truncated(text)
            )));
        };
        let (path, value) = (path.trim(), value.trim());
        if path.is_empty() || path.split('.').any(str::is_empty) {
            return Err(SetError(format!(
                "`{}` is not a path: write keys joined by dots",
                truncated(path)
            )));
        }
        if value.is_empty() {
            return Err(SetError(format!("`{}` has no value", truncated(path))));
        }
        Ok(Self::new(path, value))
    }
}

impl fmt::Display for SetError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for SetError {}

impl fmt::Display for Set {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.path, self.value)
    }
}

/// Reads the value of a set and puts it into the tree; `source` is the number of the set's text. Returns
/// the tree of the value, for the paths of problems in it.
///
/// A removal may repeat one of the `earlier` sets. For any other key that is not there, it leaves a `null`, which the reader
/// refuses if the key is misspelt.
pub(crate) fn apply(
    root: &mut Node,
    set: &Set,
    earlier: &[Set],
    source: u32,
    problems: &mut Vec<Problem>,
) -> Option<Node> {
    let end = set.path.len() as u32;
    let whole = Span {
        source,
        end,
        ..Span::START
    };
    let before = problems.len();
    let value = parse(&set.value, source, problems);
    // The text of a set is `PATH=VALUE`, so the value begins after the path.
    let offset = set.path.len() as u32 + 1;
    for problem in &mut problems[before..] {
        problem.span = shifted(problem.span, offset);
        problem
            .notes
            .iter_mut()
            .for_each(|(at, _)| *at = shifted(*at, offset));
    }
    if problems.len() > before {
        return None;
    }
    let Some(mut value) = value else {
        problems.push(Problem::new(whole, "`--set` needs a value"));
        return None;
    };
    shift(&mut value, offset);
    let is_repeated = matches!(value.kind, NodeKind::Null) && earlier.contains(set);
    if is_repeated && Reshape::of(root, &set.path, true).is_none() {
        return Some(value);
    }
    let copy = value.clone();
    match assign(root, &set.path, value, whole) {
        Ok(()) => Some(copy),
        Err(problem) => {
            problems.push(problem);
            None
        }
    }
}

/// As [`put`], but it may also add a layer or a name, and `null` removes.
pub(crate) fn assign(root: &mut Node, path: &str, value: Node, at: Span) -> Result<(), Problem> {
    if path.split('.').count() > MAX_DEPTH {
        return Err(Problem::new(
            at,
            format!("a path may have at most {MAX_DEPTH} keys"),
        ));
    }
    expand_presets(root, path);
    if let Some(reshape) = Reshape::of(root, path, matches!(value.kind, NodeKind::Null))
        && reshape.apply(root, &value, at).is_some()
        && matches!(reshape, Reshape::Remove(_) | Reshape::Insert { .. })
    {
        return Ok(());
    }
    if matches!(value.kind, NodeKind::Null) && reshape::is_absent_layer(root, path) {
        return Ok(());
    }
    put(root, path, value, at)
}

fn shifted(span: Span, offset: u32) -> Span {
    Span {
        start: span.start + offset,
        end: span.end + offset,
        ..span
    }
}

fn shift(node: &mut Node, offset: u32) {
    node.span = shifted(node.span, offset);
    node.extent = shifted(node.extent, offset);
    match &mut node.kind {
        NodeKind::List(items) => items.iter_mut().for_each(|item| shift(item, offset)),
        NodeKind::Map(entries) => {
            for (key, value) in entries.iter_mut() {
                key.span = shifted(key.span, offset);
                shift(value, offset);
            }
        }
        NodeKind::Null | NodeKind::Refused | NodeKind::Scalar(_) => {}
    }
}
