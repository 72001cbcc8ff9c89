//! What a container runs: its image, its command and its variables.

use super::file_name;
use crate::document::{Node, Value};

/// The main container of a service.
#[derive(Clone, Default)]
pub(crate) struct Program {
    pub(crate) service: String,
    pub(crate) image: String,
    /// What replaces the entry point of the image.
    pub(crate) entrypoint: Vec<Node>,
    pub(crate) arguments: Vec<Node>,
    /// The last of a name counts.
    pub(crate) variables: Vec<(String, Node)>,
}

impl Program {
    pub(crate) fn new(service: &str, image: &str) -> Self {
        Self {
            service: service.to_owned(),
            image: image.to_owned(),
            ..Self::default()
        }
    }

    /// Each is a text or a list of them.
    pub(crate) fn with_command(mut self, entrypoint: &Node, arguments: &Node) -> Self {
        self.entrypoint = entrypoint.items().to_vec();
        self.arguments = arguments.items().to_vec();
        self
    }

    /// Names, values and their places.
    pub(crate) fn with_variables(mut self, variables: Vec<(String, String, &Node)>) -> Self {
        for (name, value, place) in variables {
            // Spring Boot takes its properties from this one, too.
            if name == "SPRING_APPLICATION_JSON"
                && let Ok(json) = serde_json::from_str(&value)
            {
                self.set_all("", &json, place);
            } else {
                self.set(name, value, place);
            }
        }
        self
    }

    fn set(&mut self, name: String, value: String, place: &Node) {
        self.variables.retain(|(known, _)| *known != name);
        self.variables.push((name, place.with(Value::Text(value))));
    }

    /// Sets a variable for each value in JSON, with its path as its name.
    fn set_all(&mut self, path: &str, json: &serde_json::Value, place: &Node) {
        match json {
            serde_json::Value::Object(entries) => {
                for (key, value) in entries {
                    self.set_all(
                        format!("{path}.{key}").trim_start_matches('.'),
                        value,
                        place,
                    );
                }
            }
            serde_json::Value::String(text) => self.set(path.to_owned(), text.clone(), place),
            other => self.set(path.to_owned(), other.to_string(), place),
        }
    }

    /// Whether its command line names a file with the name of this one.
    pub(crate) fn names_file(&self, path: &str) -> bool {
        let parts = self.entrypoint.iter().chain(&self.arguments);
        let mut words = parts.flat_map(|part| part.str().split([' ', '=', '"', '\'']));
        words.any(|word| file_name(word) == file_name(path))
    }
}
