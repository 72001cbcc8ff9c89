//! `scenarios`: named variants of a model, kept in its file.

use crate::language::changes::values_by_path;
use crate::language::defs::{Defs, parsed};
use crate::language::faults::FaultShape;
use crate::language::reader::{List, Reader, Value};
use crate::language::shape::record;
use crate::syntax::suggest::MAX_NAME;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use serde_json::{Value as Json, json};
use std::marker::PhantomData;

record! {
    /// A variant of the model.
    ScenarioShape {
        /// New values, as PATH: VALUE; the paths are those of `--set`.
        optional set: ScenarioSets,
        /// Faults in addition to the model's own.
        optional faults: List<FaultShape, 0>,
        /// How often it happens. With `slo.period`, `compare` adds up the error budget that all scenarios use.
        optional frequency: Frequency,
    }
}

/// Scenarios or options by name; names may have spaces. Reading them only checks their form: the changed models
/// are made by [`read_scenarios`](crate::read_scenarios).
pub(crate) struct Labelled<T>(PhantomData<T>);

/// The name that stands for all scenarios.
const ALL: &str = "all";

impl<T: Value> Value for Labelled<T> {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let NodeKind::Map(entries) = &node.kind else {
            cx.expected("a map with a name for each entry", node)
                .help("write each as `NAME: {…}`");
            return None;
        };
        for (key, value) in entries {
            check_name(key, cx);
            T::read(value, cx);
        }
        Some(Self(PhantomData))
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({
            "type": "object",
            "propertyNames": {"minLength": 1, "maxLength": MAX_NAME, "not": {"const": ALL}},
            "additionalProperties": T::schema(defs),
        })
    }
}

fn check_name(key: &Key, cx: &mut Reader<'_>) {
    let name = key.text.as_str();
    let fits = (1..=MAX_NAME).contains(&name.chars().count());
    if !fits || name.contains(char::is_control) {
        let message = format!("`{}` is not a valid name", truncated(name));
        cx.problem(key.span, message)
            .help(format!("use 1 to {MAX_NAME} printable characters"));
    }
    if name == ALL {
        cx.problem(key.span, "`all` stands for all scenarios")
            .help("choose another name");
    }
}

/// New values by path; they are checked when the changed model is read.
pub(crate) struct ScenarioSets;

impl Value for ScenarioSets {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        values_by_path(node, cx).map(|_| Self)
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(
            r#"{
                "type": "object",
                "description": "Paths of the model, and their new values."
            }"#,
        )
    }
}

/// How often a scenario happens, as `2/year`.
pub(crate) struct Frequency;

/// The units of a frequency, with their days. A month has 30, so that it is the usual `period` of an SLO.
const DAYS_BY_UNIT: [(&str, f64); 4] = [
    ("day", 1.0),
    ("week", 7.0),
    ("month", 30.0),
    ("year", 365.0),
];

impl Frequency {
    /// `None` if the text is no frequency.
    pub(super) fn per_second(text: &str) -> Option<f64> {
        let (count, unit) = text.split_once('/')?;
        let (_, days) = DAYS_BY_UNIT.iter().find(|(name, _)| *name == unit.trim())?;
        let count: f64 = count.trim().parse().ok()?;
        (count.is_finite() && count >= 0.0).then(|| count / (days * 86_400.0))
    }
}

/// A frequency per second as a model writes it, in the shortest unit that makes it a whole number.
pub fn frequency_text(per_second: f64) -> String {
    let counts =
        DAYS_BY_UNIT.map(|(unit, days)| ((per_second * days * 86_400.0 * 1e6).round() / 1e6, unit));
    let whole = counts
        .into_iter()
        .find(|(count, _)| *count >= 1.0 && count.fract() == 0.0);
    let (count, unit) = whole.unwrap_or(counts[counts.len() - 1]);
    format!("{count}/{unit}")
}

impl Value for Frequency {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        if Self::per_second(node.text()).is_none() {
            cx.expected("a frequency", node)
                .help("write a number per `day`, `week`, `month` or `year`, such as `2/year`");
            return None;
        }
        Some(Self)
    }

    fn schema(_: &mut Defs) -> Json {
        json!({"type": "string", "pattern": "^[0-9]+(\\.[0-9]+)?/(day|week|month|year)$", "examples": ["2/year"]})
    }
}
