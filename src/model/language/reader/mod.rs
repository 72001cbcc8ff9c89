//! How a tree becomes values: one trait that reads a value and describes it to editors.
//!
//! A reader never stops at the first mistake: it reports it and reads on, so that a user sees all
//! mistakes that do not follow from each other. What it returns is a model only if nothing was
//! reported.

mod collections;
pub mod optional;

use crate::language::defs::{Defs, parsed};
use crate::syntax::files::Files;
use crate::syntax::problem::{Problem, Span};
use crate::syntax::report::DiagnosticKind;
use crate::syntax::tree::{Node, NodeKind};
use crate::types::{Distribution, FallbackCall, TokenCost, Variable};
pub(crate) use collections::{List, NamedMap, Nullable, ShortOrMap, WithKeySpans, is_name};
pub(crate) use optional::{OptionalKey, Plain, apply_keys};
use policy::custom::Registry;
use serde_json::Value as Json;
use std::ops::Deref;

/// Something that can be written in a model.
pub trait Value: Sized {
    /// Reads it; `None` after a problem that leaves no usable value.
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self>;

    /// Its JSON Schema; a named type adds itself to `defs` and returns a reference.
    fn schema(defs: &mut Defs) -> Json;

    /// Whether `{}` is a valid value, so that a choice with these settings may be a bare word.
    const MAY_BE_EMPTY: bool = false;

    /// Its documentation, if it is declared.
    const DOC: &'static str = "";
}

/// What is gathered while a model is read.
pub struct Reader<'a> {
    pub(crate) files: &'a dyn Files,
    /// Policies of other crates that a model may name.
    pub(crate) registry: &'a Registry,
    /// Help for a key in the wrong map; only the whole language knows the right one.
    pub(crate) belongs: fn(&str) -> Option<String>,
    pub problems: Vec<Problem>,
    /// How files were read, where the model does not show it.
    pub(crate) notes: Vec<Problem>,
    /// The number of steps read so far.
    pub(crate) steps: u32,
    /// How deep the current step is nested.
    pub(crate) depth: u32,
    /// The factor of all `compute` steps.
    pub(crate) work: f64,
    /// By store: the tables that steps have named so far.
    pub(crate) tables: Vec<Vec<String>>,
    /// The distributions that policies draw from, each once.
    pub(crate) policy_spans: Vec<Distribution>,
    /// The costs of rate limits, each once.
    pub(crate) token_costs: Vec<TokenCost>,
    /// Where detectors watch how fast the error budget burns.
    pub(crate) burn_rates: Vec<Span>,
    /// Whether the model is read again, with changes that are made while it runs.
    pub(crate) is_revision: bool,
    /// The names of the policies that have a `fallback`.
    pub(crate) policies_with_fallback: Vec<String>,
    /// The calls that fallbacks make, each once.
    pub(crate) fallback_calls: Vec<FallbackCall>,
    /// The variables of the model.
    pub(crate) variables: Vec<Variable>,
    /// How the events are written.
    pub(crate) events: crate::types::timeline::WrittenEvents,
}

impl<'a> Reader<'a> {
    pub fn new(
        files: &'a dyn Files,
        registry: &'a Registry,
        belongs: fn(&str) -> Option<String>,
    ) -> Self {
        Self {
            files,
            registry,
            belongs,
            problems: Vec::new(),
            notes: Vec::new(),
            steps: 0,
            depth: 0,
            work: 1.0,
            tables: Vec::new(),
            policy_spans: Vec::new(),
            token_costs: Vec::new(),
            burn_rates: Vec::new(),
            is_revision: false,
            policies_with_fallback: Vec::new(),

            fallback_calls: Vec::new(),
            variables: Vec::new(),
            events: Default::default(),
        }
    }

    /// Reports an error.
    pub(crate) fn problem(&mut self, at: Span, message: impl Into<String>) -> &mut Problem {
        /// Enough for any report, and a bound for files that are wrong all over.
        const MAX: usize = 10_000;
        self.problems.truncate(MAX);
        self.problems.push(Problem::new(at, message));
        self.problems.last_mut().expect("just pushed")
    }

    /// Reports a value of the wrong type, or out of range.
    pub(crate) fn invalid_value(&mut self, at: Span, message: impl Into<String>) -> &mut Problem {
        let problem = self.problem(at, message);
        problem.kind = DiagnosticKind::InvalidValue;
        problem
    }

    /// Reports "expected …, found …" at a node.
    pub(crate) fn expected(&mut self, what: &str, node: &Node) -> &mut Problem {
        let message = format!("expected {what}, found {}", node.shown());
        let problem = self.invalid_value(node.span, message);
        problem.implied = matches!(node.kind, NodeKind::Refused);
        problem
    }

    /// Whether nothing was reported since there were `before` problems. Checks that compare several
    /// values only make sense then.
    pub(crate) fn clean_since(&self, before: usize) -> bool {
        self.problems.len() == before
    }
}

/// A value and its place in the text.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Spanned<T> {
    pub(crate) value: T,
    pub(crate) span: Span,
}

impl<T> Deref for Spanned<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.value
    }
}

/// Reads a value, if there is one.
pub(crate) fn read<T: Value>(node: Option<&Node>, cx: &mut Reader<'_>) -> Option<Spanned<T>> {
    // Compiled for each type: without `?` and closures it is half the code.
    match node {
        Some(node) => match T::read(node, cx) {
            Some(value) => Some(Spanned {
                value,
                span: node.span,
            }),
            None => None,
        },
        None => None,
    }
}

impl<T: Value> Value for Spanned<T> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        read(Some(node), cx)
    }

    fn schema(defs: &mut Defs) -> Json {
        T::schema(defs)
    }

    const MAY_BE_EMPTY: bool = T::MAY_BE_EMPTY;
}

impl<T: Value> Value for Box<T> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        T::read(node, cx).map(Self::new)
    }

    fn schema(defs: &mut Defs) -> Json {
        T::schema(defs)
    }

    const MAY_BE_EMPTY: bool = T::MAY_BE_EMPTY;
    const DOC: &'static str = T::DOC;
}

/// A name that refers to something, or a text.
impl Value for String {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        match &node.kind {
            NodeKind::Scalar(scalar) if scalar.text.is_empty() => {
                cx.problem(node.span, "this value must not be empty");
            }
            NodeKind::Scalar(scalar)
                if scalar.plain && matches!(&*scalar.text, "true" | "false") =>
            {
                cx.expected("a string", node)
                    .help("to use it as a string, put it in quotes");
            }
            NodeKind::Scalar(scalar) => return Some(scalar.text.clone()),
            _ => {
                cx.expected("a string", node);
            }
        }
        None
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": ["string", "number"], "minLength": 1}"#)
    }
}

impl Value for bool {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let (text, plain) = node.scalar().unwrap_or_default();
        match text {
            "true" if plain => return Some(true),
            "false" if plain => return Some(false),
            _ => {}
        }
        let meant = match &*text.to_lowercase() {
            "yes" | "on" | "y" | "true" => Some("true"),
            "no" | "off" | "n" | "false" => Some("false"),
            _ => None,
        };
        let problem = cx.expected("`true` or `false`", node);
        if let Some(meant) = meant {
            problem.help(format!("write `{meant}`, without quotes"));
        }
        None
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": "boolean"}"#)
    }
}
