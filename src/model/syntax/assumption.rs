//! Assumptions in a tree: `{assumed: 64, between: [4, 1000]}` may stand for any value.

use crate::syntax::suggest::is_misspelled;
use crate::syntax::tree::Node;
use std::fmt;

/// The keys of an assumption.
pub const KEYS: [&str; 4] = ["assumed", "between", "or", "see"];

/// A value that a model does not know. Values are YAML.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Assumption {
    /// Where it stands, as for `--set`: one path, or several if it has an anchor.
    pub paths: Vec<String>,
    /// The value with which the model runs.
    pub assumed: String,
    /// What else it may be.
    pub range: Alternatives,
    /// Where an owner of the system looks it up.
    pub see: Option<String>,
}

/// What an assumed value may be.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Alternatives {
    /// Any quantity from the first to the second.
    Between(String, String),
    /// One of these; at least one.
    Or(Vec<String>),
}

impl Assumption {
    /// The first of its paths, which names it.
    pub fn first_path(&self) -> &str {
        &self.paths[0]
    }

    /// The ends of its range, or its alternatives, without the assumed value.
    pub fn ends(&self) -> Vec<&str> {
        let all = match &self.range {
            Alternatives::Between(low, high) => vec![&**low, high],
            Alternatives::Or(others) => others.iter().map(String::as_str).collect(),
        };
        all.into_iter().filter(|end| *end != self.assumed).collect()
    }
}

/// `4 to 1000`, `or blocking`.
impl fmt::Display for Alternatives {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Between(low, high) => write!(f, "{low} to {high}"),
            Self::Or(others) => write!(f, "or {}", others.join(", ")),
        }
    }
}

/// Whether a value is meant as an assumption; a service may be named `assumed`.
pub(crate) fn is_assumption(node: &Node) -> bool {
    let has_range = node.get("between").or(node.get("or")).is_some();
    match node.get("assumed") {
        Some(value) => has_range || value.scalar().is_some(),
        None => {
            let mut keys = node.entries().iter();
            has_range && keys.any(|(key, _)| is_misspelled(&key.text, &["assumed"]))
        }
    }
}

/// The assumed value, if a path goes on into it with this key. The keys of the assumption itself do not.
pub(crate) fn passed<'n>(node: &'n Node, key: &str) -> Option<&'n Node> {
    let is_own = KEYS.contains(&key);
    node.get("assumed")
        .filter(|_| !is_own && is_assumption(node))
}
