//! The named parts of a JSON Schema, to which every value adds its own.

use serde_json::{Map, Value as Json, json};

/// The named parts of a JSON Schema.
#[derive(Default)]
pub struct Defs {
    pub(super) made: Map<String, Json>,
    /// The paths of the types that were described.
    types: Vec<&'static str>,
}

impl Defs {
    /// A reference to the definition of a type, which `build` makes when it is first asked for. The
    /// last part of the type's path is its name.
    ///
    /// # Panics
    /// When two types have the same name; every test that makes the schema finds that.
    pub(crate) fn named(&mut self, path: &'static str, build: &dyn Fn(&mut Self) -> Json) -> Json {
        let name = last(path);
        if !self.types.contains(&path) {
            let is_new = self.types.iter().all(|other| last(other) != name);
            assert!(is_new, "two types are named {name}");
            // Before it is built: steps contain steps.
            self.types.push(path);
            let schema = build(self);
            self.made.insert(name.to_owned(), schema);
        }
        json!({"$ref": format!("#/$defs/{name}")})
    }

    /// The same for a definition that is written as JSON text.
    pub(crate) fn literal(&mut self, name: &'static str, text: &str) -> Json {
        self.named(name, &|_| parsed(text))
    }

    /// A definition that has been made.
    pub(crate) fn get(&self, name: &str) -> &Json {
        &self.made[name]
    }

    /// The whole schema, pretty-printed; `root` refers to one of the definitions.
    pub(crate) fn document(self, title: &str, root: &Json) -> String {
        let schema = json!({
            "$schema": "https://json-schema.org/draft/2020-12/schema",
            "title": title,
            "$ref": root["$ref"],
            "$defs": self.made,
        });
        format!("{schema:#}\n")
    }
}

fn last(path: &str) -> &str {
    path.rsplit(':').next().unwrap_or(path)
}

/// A part of a schema that is written as JSON text: far less code than `json!` makes.
pub(crate) fn parsed(text: &str) -> Json {
    serde_json::from_str(text).expect("the crate's own text is JSON")
}
