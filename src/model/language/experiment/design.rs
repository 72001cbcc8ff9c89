//! `conditions`, `baseline` and `figure`: how the cells of an experiment are compared and drawn.

use super::Axis;
use super::axis::{Quantity, Scale, unquoted};
use super::shape::{ExperimentShape, by_path};
use crate::language::defs::{Defs, parsed};
use crate::language::reader::{List, Reader, Spanned, Value};
use crate::language::shape::record;
use crate::syntax::problem::Span;
use crate::syntax::quantity::parse_quantity;
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::{Key, Node, truncated};
use serde_json::Value as Json;
use std::collections::BTreeMap;

/// What an experiment states about its axes, each of which is given by its path.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct StatedDesign {
    /// `None` without the key.
    pub conditions: Option<Vec<String>>,
    /// The values of the baseline, as YAML.
    pub baseline: BTreeMap<String, String>,
    /// `x`, `lines` and `panels`.
    pub places: [Option<String>; 3],
    /// Whether `x_scale` is `log`; `None` without the key.
    pub is_x_log: Option<bool>,
    /// The same for `y_scale`.
    pub is_y_log: Option<bool>,
    /// The ends of the axis of the metrics, as they are written.
    pub y_range: Option<[String; 2]>,
    /// By path or metric.
    pub labels: BTreeMap<String, String>,
}

record! {
    /// How the charts of a sweep are laid out.
    FigureShape {
        /// The varied path on the horizontal axis.
        optional x: String,
        /// The varied path with a line for each value.
        optional lines: String,
        /// The varied path with a panel for each value.
        optional panels: String,
        /// The scale of the horizontal axis; chosen by its values when absent.
        optional x_scale: Scale,
        /// The scale of the metrics; chosen by their values when absent.
        optional y_scale: Scale,
        /// The lower and the upper end of the figures of all metrics with that unit, such as `[0%, 100%]`.
        optional y_range: List<Quantity, 2>,
        /// Your own words for varied paths and for `metrics`, as NAME: TEXT.
        optional labels: ByPath,
    }
}

/// A map whose entries are checked once the axes are known.
pub(crate) struct ByPath(Vec<(Key, Node)>);

impl Value for ByPath {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        Some(Self(by_path(node, cx)?.to_vec()))
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(r#"{"type": "object"}"#)
    }
}

pub(super) fn resolve(shape: &ExperimentShape, cx: &mut Reader<'_>) -> StatedDesign {
    let axes = &shape.vary.value.0;
    let mut design = StatedDesign::default();
    if let Some(list) = &shape.conditions {
        let known = list
            .value
            .0
            .iter()
            .filter_map(|path| Some(varied(axes, &path.value, path.span, cx)?.path.clone()));
        design.conditions = Some(known.collect());
    }
    for (path, value) in shape.baseline.iter().flat_map(|map| &map.value.0) {
        let value =
            varied(axes, &path.text, path.span, cx).and_then(|axis| value_of(axis, value, cx));
        design
            .baseline
            .extend(value.map(|value| (path.text.clone(), value)));
    }
    let Some(figure) = &shape.figure else {
        return design;
    };
    [design.is_x_log, design.is_y_log] =
        [&figure.x_scale, &figure.y_scale].map(|scale| Some(scale.as_ref()?.value == Scale::Log));
    if let Some(range) = &figure.y_range {
        design.y_range = match &range.value.0[..] {
            [low, high] => low.up_to(high),
            _ => None,
        };
        if design.y_range.is_none() {
            cx.problem(
                range.span,
                "`y_range` needs a lower and a higher value of the same kind",
            )
            .help("write it like `[0%, 100%]` or `[0ms, 2s]`");
        }
    }
    for (place, path) in [&figure.x, &figure.lines, &figure.panels]
        .into_iter()
        .enumerate()
    {
        let Some(Spanned { value: path, span }) = path else {
            continue;
        };
        if design.places.iter().flatten().any(|taken| taken == path) {
            cx.problem(
                *span,
                format!("`{}` has a place in the figure already", truncated(path)),
            )
            .help("give `x`, `lines` and `panels` different paths");
        }
        design.places[place] = varied(axes, path, *span, cx).map(|axis| axis.path.clone());
    }
    let metrics = shape.metrics.iter().flat_map(|list| &list.value.0);
    let names = Vec::from_iter(
        axes.iter()
            .map(|axis| &axis.path)
            .chain(metrics)
            .map(String::as_str),
    );
    for (name, label) in figure.labels.iter().flat_map(|map| &map.value.0) {
        if !names.contains(&&*name.text) {
            cx.problem(
                name.span,
                format!(
                    "`{}` is neither in `vary` nor in `metrics`",
                    truncated(&name.text)
                ),
            )
            .help(did_you_mean(
                &name.text,
                &names,
                "they have",
                "both are empty",
            ));
        }
        design
            .labels
            .extend(String::read(label, cx).map(|label| (name.text.clone(), label)));
    }
    design
}

/// The axis with this path; a problem if there is none.
pub(super) fn varied<'a>(
    axes: &'a [Axis],
    path: &str,
    at: Span,
    cx: &mut Reader<'_>,
) -> Option<&'a Axis> {
    let found = axes.iter().find(|axis| axis.path == path);
    if found.is_none() {
        let paths = Vec::from_iter(axes.iter().map(|axis| axis.path.as_str()));
        cx.problem(at, format!("`{}` is not varied", truncated(path)))
            .help(did_you_mean(path, &paths, "`vary` has", "`vary` is empty"));
    }
    found
}

/// The value of an axis that is written here, as its label, as itself, or in another unit.
fn value_of(axis: &Axis, written: &Node, cx: &mut Reader<'_>) -> Option<String> {
    let values = Vec::from_iter((0..axis.len()).map(|at| axis.value(at)));
    let labels = Vec::from_iter(values.iter().map(|value| axis.label(value)));
    let yaml = unquoted(written);
    let quantity = parse_quantity(&yaml);
    let found = labels
        .iter()
        .position(|label| *label == written.text())
        .or_else(|| values.iter().position(|value| *value == yaml))
        .or_else(|| {
            let is_equal = |value: &String| quantity.is_some() && parse_quantity(value) == quantity;
            values.iter().position(is_equal)
        });
    if found.is_none() {
        cx.problem(
            written.span,
            format!("`{}` is not a value of `{}`", truncated(&yaml), axis.path),
        )
        .help(did_you_mean(
            &yaml,
            &labels,
            "its values are",
            "it has no values",
        ));
    }
    Some(values[found?].clone())
}
