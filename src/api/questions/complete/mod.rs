//! What can be written at a place in a model: keys and words from the schema, and names from the text.

mod cursor;

use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Style};
use cursor::{Cursor, Level};
use itertools::Itertools;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value as Json;
use std::sync::LazyLock;

static SCHEMA: LazyLock<Json> =
    LazyLock::new(|| serde_json::from_str(&model::schema()).expect("the schema is JSON"));

request! {
    /// Lists what can be written at a place in the model's text, which need not be valid.
    CompleteRequest {
        /// Counted from 1.
        line: usize = 1,
        /// In characters, counted from 1.
        column: usize = 1,
    }
}

/// What can be written at a place.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Completions {
    /// The characters before the place, which an item replaces.
    pub typed: String,
    /// Those that begin with them.
    pub items: Vec<Completion>,
}

/// A key with its colon, or a value.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Completion {
    /// What to insert.
    pub text: String,
    /// What it means; may be empty.
    pub about: String,
}

impl Question for CompleteRequest {
    type Result = Completions;

    fn prepare(self, project: &Project) -> Result<Job<Completions>, Error> {
        let text = project.text(&project.file)?;
        let mut lines = text.split_inclusive('\n');
        let mut before: String = lines.by_ref().take(self.line.saturating_sub(1)).collect();
        let line = lines.next().unwrap_or_default().trim_end_matches('\n');
        before.extend(line.chars().take(self.column.saturating_sub(1)));
        let cursor = Cursor::after(&before);
        let mut items: Vec<Completion> = Vec::new();
        // A value needs a space after the colon.
        if !cursor.is_in_comment && !before.ends_with(':') {
            let all = names(&cursor, &text).into_iter().chain(of_schema(&cursor));
            let fitting = all.filter(|item| item.text.starts_with(&cursor.typed));
            items.extend(fitting.unique_by(|item| item.text.clone()));
        }
        let typed = cursor.typed;
        let work = |_: &_| Ok(Answer::plain(Completions { typed, items }));
        Ok(Job::unsaved(Vec::new(), work))
    }
}

impl Render for Completions {
    fn page(&self, _: &Style) -> String {
        let line = |item: &Completion| format!("{}\t{}\n", item.text, item.about);
        self.items.iter().map(line).collect()
    }
}

/// The names in the text that the key before the cursor can refer to.
fn names(cursor: &Cursor, text: &str) -> Vec<Completion> {
    let Some(Level::Key(key)) = cursor.path().next_back().filter(|_| cursor.is_value) else {
        return Vec::new();
    };
    let name = |path: Vec<String>| {
        let text = match (&**key, &Vec::from_iter(path.iter().map(String::as_str))[..]) {
            ("call" | "target", ["services", service, "endpoints", endpoint]) => {
                format!("{service}.{endpoint}")
            }
            ("policy", ["policies", name])
            | ("service" | "leader", ["services", name])
            | ("workload", ["workloads", name])
            | ("zone", ["zones", name])
            | ("publish", ["queues", name]) => (*name).to_owned(),
            _ => return None,
        };
        let about = String::new();
        Some(Completion { text, about })
    };
    let keys = Cursor::after(text).keys;
    keys.into_iter().filter_map(name).collect()
}

fn of_schema(cursor: &Cursor) -> Vec<Completion> {
    let mut schemas = forms(&SCHEMA);
    for level in cursor.path() {
        let inner = |schema: &'static Json| match level {
            Level::Key(key) => schema["properties"]
                .get(key)
                .or(schema.get("additionalProperties")),
            _ => schema.get("items"),
        };
        schemas = Vec::from_iter(schemas.into_iter().filter_map(inner).flat_map(forms));
    }
    let item = |text: String, schema: &Json| {
        let mut forms = forms(schema).into_iter();
        let about = forms.find_map(|form| form["description"].as_str());
        let about = about.unwrap_or_default().to_owned();
        Completion { text, about }
    };
    let takes_word = cursor.is_value || cursor.path().next_back() == Some(&Level::Item);
    let mut items = Vec::new();
    for schema in schemas {
        if !cursor.is_value {
            let keys = schema["properties"].as_object().into_iter().flatten();
            items.extend(keys.map(|(key, value)| item(format!("{key}: "), value)));
        }
        if takes_word {
            let examples = schema["examples"].as_array().into_iter().flatten();
            for value in examples.chain(schema.get("const")) {
                let word = value.to_string().replace('"', "");
                items.push(item(word.replace(':', ": ").replace(',', ", "), schema));
            }
            if schema["type"] == "boolean" {
                items.extend(["true", "false"].map(|word| item(word.to_owned(), schema)));
            }
        }
    }
    items
}

/// A schema and all that it refers to or may be. Assumptions, which fit everywhere, are left out.
fn forms(schema: &Json) -> Vec<&Json> {
    let target = schema["$ref"].as_str();
    let target = target.filter(|to| !to.ends_with("/AssumedShape"));
    let target = target.and_then(|to| SCHEMA.pointer(to.strip_prefix('#')?));
    let choices = schema["oneOf"].as_array().into_iter().flatten();
    let inner = choices.chain(target).flat_map(forms);
    std::iter::once(schema).chain(inner).collect()
}
