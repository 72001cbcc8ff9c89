//! What the container of a Spring or .NET application sets over its files.

use super::settings::Settings;
use crate::document::{Node, Value};
use crate::files::Files;
use system::notation::units::letters;

/// Options and variables, by their names without punctuation; the first of a name counts.
pub(crate) struct Overrides<'a> {
    options: Vec<(String, Node)>,
    variables: Option<Vec<(String, &'a Node)>>,
}

impl<'a> Overrides<'a> {
    pub(crate) fn of(service: &str, files: &'a Files) -> Self {
        let program = files
            .programs
            .iter()
            .find(|program| program.service == service);
        let options = program.map(|program| Settings::new(program, Vec::new(), files).options);
        let options = options.into_iter().flatten().rev();
        let variables = program.map(|program| {
            program
                .variables
                .iter()
                .map(|(name, value)| (letters(name), value))
        });
        Self {
            options: options
                .map(|(name, value)| (letters(&name), value))
                .collect(),
            variables: variables.map(Iterator::collect),
        }
    }

    pub(crate) fn has_container(&self) -> bool {
        self.variables.is_some()
    }

    /// Replaces the values of a document that are set here.
    pub(crate) fn apply(&self, document: &mut Node) {
        document.visit_texts("", &mut |path, node| {
            if let Some(value) = self.get(path) {
                *node = value.with(Value::Text(value.str().to_owned()));
            }
        });
    }

    /// The value of a property in any spelling: `a.max-size` is also `A_MAXSIZE`, `A__MaxSize` and `-Da.maxSize`.
    pub(crate) fn get(&self, path: &str) -> Option<&Node> {
        let path = letters(path);
        let options = self.options.iter().map(|(name, value)| (name, value));
        let variables = self
            .variables
            .iter()
            .flatten()
            .map(|(name, value)| (name, *value));
        let found = options.chain(variables).find(|(name, _)| **name == path);
        found.map(|(_, value)| value)
    }
}
