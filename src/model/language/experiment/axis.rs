//! `vary`: a path, and the values that it takes.

use crate::language::defs::{Defs, parsed};
use crate::language::quantity::Count;
use crate::language::reader::{Reader, Value};
use crate::language::shape::{choice, record};
use crate::syntax::quantity::{parse_duration, parse_quantity};
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use crate::syntax::yaml::flow_yaml;
use serde_json::{Value as Json, json};

/// A path, and the values that it takes.
#[derive(Clone, PartialEq, Debug)]
pub struct Axis {
    /// A path of the model, such as `policies.interactive.retry.attempts`.
    pub path: String,
    pub values: AxisValues,
}

/// Values of an axis.
#[derive(Clone, PartialEq, Debug)]
pub enum AxisValues {
    /// These, as YAML.
    List(Vec<String>),
    /// These, as YAML, with their labels before them.
    Labelled(Vec<(String, String)>),
    /// Evenly spaced values, both ends included.
    Range {
        from: f64,
        to: f64,
        /// The unit after the numbers, if any.
        unit: String,
        steps: u32,
        /// Whether the logarithms are evenly spaced.
        log: bool,
        /// Whether values are rounded to whole numbers.
        whole: bool,
    },
}

impl Axis {
    /// The number of values in a grid.
    #[allow(clippy::len_without_is_empty)] // there is always one
    pub fn len(&self) -> usize {
        match &self.values {
            AxisValues::List(values) => values.len(),
            AxisValues::Labelled(values) => values.len(),
            AxisValues::Range { steps, .. } => *steps as usize,
        }
    }

    /// The value of a grid, as YAML; `index` is below [`len`](Self::len).
    pub fn value(&self, index: usize) -> String {
        match &self.values {
            AxisValues::List(values) => values[index].clone(),
            AxisValues::Labelled(values) => values[index].1.clone(),
            AxisValues::Range { steps, .. } => {
                self.within_ends(index as f64 / f64::from((steps - 1).max(1)), 0.0)
            }
        }
    }

    /// The label of a value in tables; the value itself if it has none.
    pub fn label<'v>(&'v self, value: &'v str) -> &'v str {
        let AxisValues::Labelled(values) = &self.values else {
            return value;
        };
        let found = values.iter().find(|(_, other)| other == value);
        found.map_or(value, |(label, _)| label)
    }

    /// The value at a place from 0 to 1, as YAML. A list is cut into equal parts, one for each value; a range
    /// gives any value between its ends, and a range of whole numbers has a part for each of them.
    pub fn at(&self, place: f64) -> String {
        self.within_ends(place, 0.5)
    }

    /// A range of whole numbers reaches beyond each end by `margin`, and is then rounded.
    fn within_ends(&self, place: f64, margin: f64) -> String {
        match &self.values {
            AxisValues::List(_) | AxisValues::Labelled(_) => {
                let index = (place * self.len() as f64) as usize;
                self.value(index.min(self.len() - 1))
            }
            AxisValues::Range {
                from,
                to,
                unit,
                log,
                whole,
                ..
            } => {
                let margin = if *whole {
                    margin.copysign(to - from)
                } else {
                    0.0
                };
                let (start, end) = (from - margin, to + margin);
                let value = match place {
                    // The ends are exact, not the result of a power or of rounding.
                    0.0 => *from,
                    1.0 => *to,
                    _ if *log => start * libm::pow(end / start, place),
                    _ => start + (end - start) * place,
                };
                let value = if *whole { value.round() } else { value };
                format!("{}{unit}", shortest(value))
            }
        }
    }
}

/// A number with at most nine significant digits, without an exponent.
fn shortest(value: f64) -> String {
    let rounded: f64 = format!("{value:.8e}").parse().unwrap_or(value);
    format!("{rounded}")
}

/// A list, a range, or labels.
pub(crate) struct AxisShape(pub(crate) AxisValues);

record! {
    /// Evenly spaced values, both ends included.
    RangeShape {
        /// The first value, such as `100/s`.
        required from: Quantity,
        /// The last value, of the same kind.
        required to: Quantity,
        /// The number of values.
        default steps: Count<1, 100_000> = "5",
        /// Whether the values are evenly spaced, or their logarithms.
        default scale: Scale = "linear",
    }
}

choice! {
    /// What is evenly spaced.
    #[derive(Clone, Copy, PartialEq, Eq)]
    "a scale": Scale {
        /// The values.
        "linear" => Linear,
        /// Their logarithms.
        "log" => Log,
    }
}

/// A number and its unit.
pub(crate) struct Quantity {
    number: f64,
    unit: String,
    whole: bool,
}

impl Quantity {
    /// Both in the unit of `high`; `None` unless that is higher. Zero needs no unit.
    pub(super) fn up_to(&self, high: &Self) -> Option<[String; 2]> {
        let low = self
            .in_unit_of(high)
            .or((self.number == 0.0).then_some(0.0))?;
        (low < high.number).then(|| [low, high.number].map(|end| shortest(end) + &high.unit))
    }

    /// Its number in the unit of another; `None` if they are of different kinds.
    fn in_unit_of(&self, other: &Self) -> Option<f64> {
        if self.unit == other.unit {
            return Some(self.number);
        }
        let (kind, size) = parse_quantity(&format!("1{}", self.unit))?;
        let (other_kind, other_size) = parse_quantity(&format!("1{}", other.unit))?;
        (kind == other_kind).then(|| self.number * size / other_size)
    }
}

impl Value for Quantity {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        // A duration with two units, such as `2m30s`, becomes a number of seconds.
        let text = node.text();
        let seconds = parse_duration(text).ok().filter(|_| has_two_units(text));
        let seconds = seconds.map(|duration| format!("{}s", duration.as_secs_f64()));
        let text = seconds.as_deref().unwrap_or(text);
        let end = text.find(|c: char| !(c.is_ascii_digit() || c == '.' || c == '-'));
        let (number, unit) = text.split_at(end.unwrap_or(text.len()));
        let whole = unit.is_empty() && !number.contains('.');
        let parts = number.parse().ok().map(|number| Self {
            number,
            unit: unit.to_owned(),
            whole,
        });
        if parts.is_none() {
            cx.expected("a quantity", node)
                .help("write it like `100/s`, `5ms`, `20%` or `3`");
        }
        parts
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": ["number", "string"]}"#)
    }
}

impl Value for AxisShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        match &node.kind {
            NodeKind::List(items) => {
                if items.is_empty() {
                    cx.problem(node.span, "at least one value is required here");
                    return None;
                }
                Some(Self(AxisValues::List(items.iter().map(unquoted).collect())))
            }
            NodeKind::Map(entries) if !is_range(entries) => labelled(node, entries, cx),
            NodeKind::Map(_) => {
                let range = RangeShape::read(node, cx)?;
                let (from, to) = (&range.from.value, &range.to.value);
                let Some(last) = to.in_unit_of(from) else {
                    cx.problem(range.to.span, "`from` and `to` are not of the same kind")
                        .help("give both a unit of the same kind, as in `50us` and `2ms`");
                    return None;
                };
                let log = *range.scale == Scale::Log;
                if log && !(from.number > 0.0 && to.number > 0.0) {
                    cx.problem(
                        range.scale.span,
                        "`scale: log` needs `from` and `to` above 0",
                    );
                    return None;
                }
                Some(Self(AxisValues::Range {
                    from: from.number,
                    to: last,
                    unit: from.unit.clone(),
                    steps: range.steps.0,
                    log,
                    whole: from.whole && to.whole,
                }))
            }
            _ => {
                cx.expected("a list of values", node).help(
                    "or a range: `{from: 100/s, to: 400/s, steps: 7}`, \
                         or labels: `{small: 100/s, large: 400/s}`",
                );
                None
            }
        }
    }

    fn schema(defs: &mut Defs) -> Json {
        let range = RangeShape::schema(defs);
        let is_range = json!({"anyOf": [{"required": ["from"]}, {"required": ["to"]}]});
        let labels = json!({"type": "object", "minProperties": 1, "not": is_range});
        json!({"oneOf": [{"type": "array", "minItems": 1}, range, labels]})
    }
}

/// A value as YAML. A quantity loses its quotes, which JSON forces on it; a bare number keeps them, as they make it a text.
pub(super) fn unquoted(node: &Node) -> String {
    match node.scalar() {
        Some((text, false)) if parse_quantity(text).is_some() && text.parse::<f64>().is_err() => {
            text.to_owned()
        }
        _ => flow_yaml(node),
    }
}

fn has_two_units(text: &str) -> bool {
    text.bytes()
        .zip(text.bytes().skip(1))
        .any(|(a, b)| a.is_ascii_alphabetic() && b.is_ascii_digit())
}

/// `from` and `to` cannot be labels, so that a typing error in another key of a range is reported.
fn is_range(entries: &[(Key, Node)]) -> bool {
    let mut keys = entries.iter().map(|(key, _)| &*key.text);
    keys.any(|key| matches!(key, "from" | "to"))
}

fn labelled(node: &Node, entries: &[(Key, Node)], cx: &mut Reader<'_>) -> Option<AxisShape> {
    if entries.is_empty() {
        cx.problem(node.span, "at least one value is required here");
        return None;
    }
    let mut values: Vec<(String, String)> = Vec::with_capacity(entries.len());
    for (key, value) in entries {
        let text = unquoted(value);
        if let Some((label, _)) = values.iter().find(|(_, other)| *other == text) {
            let (one, other) = (truncated(label), truncated(&key.text));
            cx.problem(
                value.span,
                format!("the labels `{one}` and `{other}` have the same value"),
            );
            return None;
        }
        values.push((key.text.clone(), text));
    }
    Some(AxisShape(AxisValues::Labelled(values)))
}
