//! The JSON Schema of the model language, for editors: it comes from the same declarations as the
//! readers.

use crate::Role;
use crate::language::assumptions::AssumedShape;
use crate::language::defs::Defs;
use crate::language::reader::Value;
use crate::language::root::Root;
use serde_json::{Map, Value as Json, json};

/// The JSON Schema (draft 2020-12) of a model file, pretty-printed.
pub fn schema() -> String {
    let mut defs = Defs::default();
    let root = Root::schema(&mut defs);
    // A place for anchors.
    defs.made["Root"]["patternProperties"] = json!({"^x-": {}});
    let assumed = AssumedShape::schema(&mut defs);
    let known = defs.made.clone();
    for (name, definition) in &mut defs.made {
        if name != "AssumedShape" {
            allow_assumptions(definition, &assumed, &known);
        }
    }
    defs.document("stormglass model", &root)
}

/// The named parts of the schema, without assumptions; `Root` is a whole model.
pub fn schema_definitions() -> &'static Map<String, Json> {
    static DEFINITIONS: std::sync::LazyLock<Map<String, Json>> = std::sync::LazyLock::new(|| {
        let mut defs = Defs::default();
        Root::schema(&mut defs);
        defs.made
    });
    &DEFINITIONS
}

/// Lets every single value within a schema be an assumption.
fn allow_assumptions(schema: &mut Json, assumed: &Json, known: &Map<String, Json>) {
    let allow = |value: &mut Json| {
        allow_assumptions(value, assumed, known);
        if is_single(value, known) {
            let mut either = json!({});
            for key in ["description", "default", Role::KEYWORD] {
                if let Some(note) = value.as_object_mut().and_then(|own| own.remove(key)) {
                    either[key] = note;
                }
            }
            either["oneOf"] = json!([value.take(), assumed]);
            *value = either;
        }
    };
    for (keyword, rule) in schema.as_object_mut().into_iter().flatten() {
        match (keyword.as_str(), rule) {
            ("properties", Json::Object(properties)) => properties.values_mut().for_each(&allow),
            ("items" | "additionalProperties", value) => allow(value),
            ("oneOf", Json::Array(forms)) => {
                (forms.iter_mut()).for_each(|form| allow_assumptions(form, assumed, known));
            }
            _ => {}
        }
    }
}

/// Whether a schema accepts a word or a number.
fn is_single(schema: &Json, known: &Map<String, Json>) -> bool {
    if let Some(name) = schema["$ref"].as_str().and_then(|to| to.rsplit('/').next()) {
        return is_single(&known[name], known);
    }
    match (&schema["type"], schema["oneOf"].as_array()) {
        (Json::Null, Some(forms)) => forms.iter().any(|form| is_single(form, known)),
        (Json::Null, None) => !schema["const"].is_null(),
        (kind, _) => kind != "object" && kind != "array",
    }
}
