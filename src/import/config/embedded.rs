//! Configuration files inside of others: the values of a ConfigMap, and those of `configs` in Compose files.

use super::document::{Node, yaml};
use super::{Configuration, formats};

impl Configuration {
    /// Adds the settings of callers and proxies that are values in a document.
    pub(super) fn add_embedded(&mut self, file: usize, document: &Node, text: &str) {
        let namespace = document.at("metadata.namespace").text();
        if !self.files.is_chosen(namespace) {
            return;
        }
        for item in document.get("items").items() {
            self.add_embedded(file, item, text);
        }
        if document.get("kind").text() == Some("ConfigMap") {
            let name = document.at("metadata.name").str();
            for (key, value) in document.get("data").entries() {
                let first = self.files.names.len();
                self.add_value(file, name, value, text);
                let inside = first..self.files.names.len();
                self.manifests.read_apart(document, key, inside);
            }
        }
        for (name, config) in document.get("configs").entries() {
            self.add_value(file, name, config.get("content"), text);
        }
    }

    /// Adds the settings in one value, if their format is known.
    fn add_value(&mut self, file: usize, source: &str, value: &Node, text: &str) {
        // One line is no file.
        let content = value.peek();
        if !content.contains('\n') {
            return;
        }
        let mut found = Vec::new();
        match formats::of_lines(content) {
            Some(known) => found.push(known),
            None => {
                for document in yaml::parse(content).unwrap_or_default() {
                    found.extend(formats::of_document(&document));
                }
            }
        }
        if found.is_empty() {
            return;
        }
        value.dismiss_all();
        let first = first_line(value.line, content, text);
        for (mut document, format) in found {
            let line = |line: usize| first.map_or(value.line, |first| first + line.max(1) - 1);
            document.walk_mut(&mut |node| node.line = line(node.line));
            let inside = self.files.add_inside(file, source);
            self.add_caller(inside, document, format);
        }
    }
}

/// The line on which a value begins that is written as lines of their own.
fn first_line(line: usize, content: &str, text: &str) -> Option<usize> {
    let begin = content.lines().next()?.trim();
    let mut near = (1..).zip(text.lines()).skip(line.saturating_sub(1)).take(2);
    let found = near.find(|(_, known)| known.trim() == begin);
    found.map(|(line, _)| line)
}
