//! The keys of an experiment file.

use super::axis::{Axis, AxisShape};
use super::design::{ByPath, FigureShape};
use super::{Comparison, Constraint};
use crate::language::defs::{Defs, parsed};
use crate::language::quantity::{Count, PositiveNumber};
use crate::language::reader::{List, Reader, ShortOrMap, Spanned, Value};
use crate::language::shape::{choice, record};
use crate::syntax::set::Set;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use crate::syntax::yaml::flow_yaml;
use serde_json::{Value as Json, json};

record! {
    /// A stormglass experiment: a model, what is varied in it, and what is measured.
    ExperimentShape {
        /// The experiment's name; the file name when absent.
        optional name: String,
        /// The model file, relative to this one.
        required model: String,
        /// New values for every cell, as PATH: VALUE.
        optional set: Sets,
        /// The varied paths, each with a list of values, `{from, to, steps}`, or `{LABEL: VALUE, …}`; `scenario` varies the model's scenarios.
        required vary: Axes,
        /// How the values are combined into cells.
        default sampling: SamplingShape = "grid",
        /// Only cells for which all of these are true are run, such as `policies.p.timeout < 1s`.
        optional constraints: List<ConstraintShape>,
        /// How often each cell is run: a count, or `{min, max, until}`.
        default replications: ReplicationsShape = "10",
        /// The metrics in the table, such as `shoppers.latency.p99`; all when absent.
        optional metrics: List<String, 1>,
        /// The varied paths that are no choices, beside load, faults and network; service times and `fail` when absent.
        optional conditions: List<Spanned<String>>,
        /// The values that the others are compared with, as PATH: VALUE or LABEL; the first of each choice when absent.
        optional baseline: ByPath,
        /// How the charts are laid out.
        optional figure: FigureShape,
    }
}

choice! {
    /// How the values are combined into cells.
    "a sampling method": SamplingShape {
        /// Every combination.
        "grid" => Grid,
        /// The first value of each path, then the second of each, and so on.
        "zip" => Zip,
        /// Random points, evenly spread along each path.
        "latin_hypercube" => LatinHypercube(SamplesShape),
        /// Points of a scrambled Sobol sequence, evenly spread over all paths together.
        "sobol" => Sobol(SamplesShape),
    }
}

record! {
    /// The number of points.
    SamplesShape {
        /// The number of points; for `sobol` best a power of 2.
        required samples: Count<1, 1_000_000>,
    }
}

record! {
    /// Replications until a metric is known precisely enough.
    ReplicationRange {
        /// The minimum number.
        default min: Count<1, 1_000_000> = "10",
        /// The maximum number; `min` when absent.
        optional max: Count<1, 1_000_000>,
        /// When to stop.
        optional until: UntilShape,
    }
    requires { "until" => "max" }
}

record! {
    /// When a cell has been run often enough.
    UntilShape {
        /// The metric, such as `shoppers.availability`.
        required metric: String,
        /// The half-width of its 95 % interval: a number in the metric's unit (milliseconds for times), or a
        /// percentage: of the mean for times and rates, in percentage points for shares.
        required half_width: HalfWidth,
    }
}

/// A number, or a percentage.
pub(crate) struct HalfWidth {
    pub(crate) value: f64,
    pub(crate) percent: bool,
}

impl Value for HalfWidth {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let (number, percent) = match node.text().strip_suffix('%') {
            Some(number) => (&Node::plain(number, node.span), true),
            None => (node, false),
        };
        let PositiveNumber(number) = PositiveNumber::read(number, cx)?;
        let value = if percent { number / 100.0 } else { number };
        Some(Self { value, percent })
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": ["number", "string"]}"#)
    }
}

/// A count, or a range.
pub(crate) type ReplicationsShape = ShortOrMap<Count<1, 1_000_000>, ReplicationRange>;

/// Values by path, in the order of the file.
pub(crate) struct Sets(pub(crate) Vec<Set>);

impl Value for Sets {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let entries = by_path(node, cx)?;
        let sets = entries
            .iter()
            .filter(|(key, _)| check_path(key, cx))
            .map(|(key, value)| Set::new(&*key.text, flow_yaml(value)));
        Some(Self(sets.collect()))
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": "object"}"#)
    }
}

/// Axes by path, in the order of the file.
pub(crate) struct Axes(pub(crate) Vec<Axis>);

impl Value for Axes {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let entries = by_path(node, cx)?;
        if entries.is_empty() {
            cx.problem(node.span, "at least one path is required here");
        }
        let axes = entries.iter().filter_map(|(key, value)| {
            let good = check_path(key, cx);
            let values = AxisShape::read(value, cx)?;
            good.then(|| Axis {
                path: key.text.clone(),
                values: values.0,
            })
        });
        Some(Self(axes.collect()))
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({"type": "object", "minProperties": 1, "additionalProperties": AxisShape::schema(defs)})
    }
}

pub(super) fn by_path<'n>(node: &'n Node, cx: &mut Reader<'_>) -> Option<&'n [(Key, Node)]> {
    match &node.kind {
        NodeKind::Map(entries) => Some(entries),
        _ => {
            cx.expected("a map of paths", node)
                .help("write it like `policies.interactive.retry.attempts: …`");
            None
        }
    }
}

fn check_path(key: &Key, cx: &mut Reader<'_>) -> bool {
    let good = key.text.split('.').all(|segment| !segment.is_empty());
    if !good {
        let text = truncated(&key.text).into_owned();
        cx.problem(
            key.span,
            format!("`{text}` is not a path: write keys joined by dots"),
        );
    }
    good
}

/// `LEFT OPERATOR RIGHT`.
pub(crate) struct ConstraintShape(pub(crate) Constraint);

const ORDERS: [(&str, Comparison); 6] = [
    ("<=", Comparison::AtMost),
    (">=", Comparison::AtLeast),
    ("==", Comparison::Same),
    ("!=", Comparison::Other),
    ("<", Comparison::Less),
    (">", Comparison::More),
];

impl Value for ConstraintShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        const HELP: &str = "write it like `policies.p.timeout < policies.q.timeout`; \
                            the operators are `<`, `<=`, `>`, `>=`, `==` and `!=`";

        let found = ORDERS.iter().find_map(|(word, order)| {
            let (left, right) = node.text().split_once(&format!(" {word} "))?;
            Some(Constraint {
                left: left.trim().to_owned(),
                order: *order,
                right: right.trim().to_owned(),
            })
        });
        if found.is_none() {
            cx.expected("a comparison", node).help(HELP);
        }
        found.map(Self)
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": "string"}"#)
    }
}
