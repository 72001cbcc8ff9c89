//! The limits and timers of the model language, as their keys declare them with `#[limit(…)]`.
//!
//! A stored result knows a key only by its id, which is the key with its block: `lease.expiry`.

use super::signal::Signal;
use crate::diagnosis::content::diagnosis::Side;
use model::{LIMIT, STEP, forms_in_schema, schema_definitions};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Sections that describe the experiment and its surroundings, and not the settings of the system.
const OTHER_SECTIONS: [&str; 10] = [
    "run",
    "slo",
    "workloads",
    "faults",
    "failure_rates",
    "network",
    "scenarios",
    "decisions",
    "variables",
    "orders",
];

/// The part that a key has in a signal.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Part {
    /// It is the limit that was reached.
    Bound,
    /// It shapes that limit, or is another way to avoid it.
    Detail,
    /// It is one of several timers, of which the shortest fires.
    Deadline,
    /// It is one of several times that add up to a delay.
    Delay,
    /// It is the number of the `interval`s of its block in such a delay.
    Rounds,
    /// It is the size of nodes, or what an instance takes of that.
    Room,
}

/// A signal of a key, on which side the key then errs, and its part in that.
type Use = (Signal, Side, Part);

/// By the id of a key.
pub(crate) static USES: LazyLock<BTreeMap<String, Vec<Use>>> = LazyLock::new(|| {
    let mut uses = BTreeMap::<_, Vec<_>>::new();
    for (id, schemas) in declarations() {
        for words in schemas
            .iter()
            .filter_map(|schema| schema[LIMIT].as_array())
            .flatten()
        {
            if words[3].is_null() || words[3].as_str() == id.split('.').next() {
                let known = Value::from_iter((0..3).map(|position| words[position].clone()));
                uses.entry(id.clone())
                    .or_default()
                    .push(Use::deserialize(known).expect("a limit is declared with known words"));
            }
        }
    }
    uses
});

pub(crate) fn is_limit(id: &str) -> bool {
    USES.contains_key(id)
}

/// By the id of a key: its schemas, and those of its elements.
type Declarations = BTreeMap<String, Vec<&'static Value>>;

pub(crate) fn declarations() -> Declarations {
    let mut found = Declarations::new();
    for (section, schema) in schema_definitions()["Root"]["properties"]
        .as_object()
        .into_iter()
        .flatten()
    {
        if !OTHER_SECTIONS.contains(&&**section) {
            add(&mut found, section, section, schema);
        }
    }
    found
}

fn add(found: &mut Declarations, block: &str, id: &str, schema: &'static Value) {
    let known = found.entry(id.to_owned()).or_default();
    if !schema.is_object() || known.iter().any(|other| std::ptr::eq(*other, schema)) {
        return;
    }
    known.push(schema);
    for (name, form) in forms_in_schema(schema)
        .into_iter()
        .filter(|(name, _)| *name != "DistributionShape")
    {
        add(found, block, id, &form["items"]);
        add(found, block, id, &form["additionalProperties"]);
        let block = if name.ends_with("Step") { STEP } else { block };
        for (key, inner) in form["properties"].as_object().into_iter().flatten() {
            add(found, key, &format!("{block}.{key}"), inner);
        }
    }
}
