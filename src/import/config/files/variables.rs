//! Puts the values of variables into settings.

use super::addresses::is_secret;
use super::{Files, file_name};
use crate::document::variables::known;
use crate::document::{Node, Value};

/// Replaces each `${…}` by what is known about the inside.
fn replaced(value: &str, of: impl Fn(&str) -> String) -> String {
    let mut text = String::new();
    let mut rest = value;
    while let Some((before, inside)) = rest.split_once("${") {
        let (inside, after) = inside.split_once('}').unwrap_or((inside, ""));
        text += before;
        text += &of(inside);
        rest = after;
    }
    text + rest
}

impl Files {
    /// The value of a variable in a `.env` file, which Compose reads for all services.
    pub fn variable(&self, name: &str) -> Option<String> {
        let files = self.variables.iter();
        let files = files.filter(|(file, _)| file_name(file) == ".env");
        let mut values = files.filter_map(|(_, variables)| known(variables, name));
        values.find(|value| !value.is_empty())
    }

    /// Replaces `${NAME:-default}` (or Spring's `${NAME:default}`) by the value of the variable or, if no file sets it, by
    /// the default or nothing.
    pub fn expanded(&self, value: &str) -> String {
        replaced(value, |inside| {
            let end = inside.find([':', '-', '?']).unwrap_or(inside.len());
            let (name, default) = inside.split_at(end);
            let default = default.strip_prefix(':').unwrap_or(default);
            let default = default.strip_prefix('-').unwrap_or(default);
            let default = if default.starts_with('?') {
                ""
            } else {
                default
            };
            self.variable(name).unwrap_or_else(|| default.to_owned())
        })
    }

    /// Replaces `${NAME}` and HAProxy's `${NAME-default}` in a file by the variables of the containers that read it, or
    /// of `.env`. Secrets are never put in. A host that no file sets is taken from the name: `FRONTEND_HOST` is
    /// `frontend`.
    pub(crate) fn resolve(&self, file: usize, node: &mut Node) {
        let reader = self.reader(file);
        let of_container = |name: &str| {
            let mut own = self
                .containers
                .iter()
                .filter(|one| Some(&*one.service) == reader);
            own.find_map(|container| {
                known(&container.variables, name).filter(|value| !value.is_empty())
            })
        };
        let value_of = |inside: &str| {
            let is_name = |name: &str| {
                name.bytes()
                    .all(|b| b.is_ascii_uppercase() || b.is_ascii_digit() || b == b'_')
            };
            let halves = inside.split_once('-').filter(|(name, _)| is_name(name));
            let name = halves.map_or(inside, |(name, _)| name);
            let value = of_container(name)
                .or_else(|| self.variable(name))
                .or(halves.map(|(_, default)| default.to_owned()))
                .or_else(|| self.host_in(name))
                .or_else(|| Some(stem(name)?.to_ascii_lowercase().replace('_', "-")));
            value
                .filter(|_| !is_secret(name))
                .unwrap_or_else(|| format!("${{{name}}}"))
        };
        node.walk_mut(&mut |node| match &mut node.value {
            Value::Text(text) if text.contains("${") => *text = replaced(text, value_of),
            _ => {}
        });
    }

    /// The host that the name of a variable contains, if it is known.
    pub(crate) fn host_in(&self, variable: &str) -> Option<String> {
        self.hosts.spelled_like(stem(variable)?).cloned()
    }
}

/// What the address in a variable with this name belongs to.
fn stem(variable: &str) -> Option<&str> {
    const ENDS: [&str; 5] = ["_SERVICE_HOST", "_HOST", "_HOSTNAME", "_ADDR", "_ADDRESS"];
    ENDS.iter().find_map(|end| variable.strip_suffix(end))
}
