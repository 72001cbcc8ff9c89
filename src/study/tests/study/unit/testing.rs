//! What tests share: models as text, and a check against a JSON Schema.

use clock::Duration;
use measure::figures::ComponentKind;
use measure::observed::Observed;
use measure::schedule::{MAX_WINDOWS, Schedule};
use model::Model;
use serde_json::Value;
use stormglass_study::Progress;

/// Reads a model that needs no other file.
pub(crate) fn model(text: &str) -> Model {
    match model::read(text, "test.yaml", &(), &[]) {
        Ok(loaded) => loaded.model,
        Err(report) => panic!("{}", report.render(100, false)),
    }
}

/// Does the work on a pool of this many threads.
pub(crate) fn on_threads<T: Send>(threads: usize, work: impl FnOnce() -> T + Send) -> T {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build();
    pool.unwrap().install(work)
}

/// Stops its study as soon as there is enough.
pub(crate) fn stopping(enough: impl Fn(&Progress) -> bool + Send + Sync + 'static) -> Progress {
    Progress::new().with_callback(move |progress| {
        if enough(progress) {
            progress.stop();
        }
    })
}

/// Checks a result against the schema of its type.
pub(crate) fn matches_its_schema<T: serde::Serialize + schemars::JsonSchema>(result: &T) {
    let texts = [
        stormglass_study::to_json(result),
        stormglass_study::schema_of::<T>(),
    ];
    let [value, schema] = texts.map(|text| serde_json::from_str(&text).unwrap());
    conforms_to(&value, &schema);
}

/// Checks a value against a schema, as far as the schemas of this crate go.
pub(crate) fn conforms_to(value: &Value, schema: &Value) {
    conforms(value, schema, schema, "it");
}

/// The part of JSON Schema that the schema of results uses: references, types, the keys of objects.
fn conforms(value: &Value, schema: &Value, root: &Value, at: &str) {
    if let Some(reference) = schema["$ref"].as_str() {
        let target = root.pointer(reference.trim_start_matches('#'));
        return conforms(
            value,
            target.unwrap_or_else(|| panic!("{at}: {reference}")),
            root,
            at,
        );
    }
    if let Some(branches) = schema["oneOf"].as_array().or(schema["anyOf"].as_array()) {
        let is_it = |branch: &&Value| {
            let words = branch["enum"].as_array();
            branch.get("const") == Some(value)
                || (value.is_null() && branch["type"] == "null")
                || words.is_some_and(|words| words.contains(value))
                || (!value.is_null() && branch["$ref"].is_string())
        };
        let branch = branches.iter().find(is_it);
        let branch = branch.unwrap_or_else(|| panic!("{at} is {value}: {branches:?}"));
        if branch["$ref"].is_string() {
            conforms(value, branch, root, at);
        }
        return;
    }
    let name = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    };
    let types = match &schema["type"] {
        Value::Array(types) => types.clone(),
        one => vec![one.clone()],
    };
    assert!(
        types.iter().any(|t| t == name),
        "{at} is {name}, the schema has {types:?}"
    );
    if let Value::Object(map) = value {
        for (key, value) in map {
            let at = format!("{at}.{key}");
            let inside = schema["properties"]
                .get(key)
                .unwrap_or(&schema["additionalProperties"]);
            assert!(inside.is_object(), "{at} is not in the schema");
            conforms(value, inside, root, &at);
        }
        for key in schema["required"].as_array().into_iter().flatten() {
            assert!(map.contains_key(key.as_str().unwrap()), "{at} lacks {key}");
        }
    } else if let Value::Array(items) = value {
        items
            .iter()
            .for_each(|item| conforms(item, &schema["items"], root, at));
    }
}

/// The figure with this key of the first component in one replication.
pub(crate) fn value_of(kind: &ComponentKind, observed: &Observed, key: &str) -> Option<f64> {
    kind.row(key).value(observed, 0)
}

/// The windows of a run with few services.
pub(crate) fn schedule(duration: Duration, warmup: Duration) -> Schedule {
    Schedule::with_windows(duration, warmup, MAX_WINDOWS)
}
