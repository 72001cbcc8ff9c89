//! Variables in configuration, and the files that set them: `.env` of Compose, and those that a service names.

use super::files::{Files, file_name};
use super::tree::{Node, Value};

/// Names and values, in the order of the file.
pub(super) type Variables = Vec<(String, String)>;

/// Reads lines of `NAME=value`, whose values may refer to earlier ones.
pub(super) fn read(text: &str) -> Variables {
    let mut variables = Variables::new();
    for line in text.lines().filter(|line| !line.trim().starts_with('#')) {
        if let Some((name, value)) = line.split_once('=') {
            let name = name.trim().trim_start_matches("export ").to_owned();
            let value = plain(value.trim());
            let earlier = |inside: &str| known(&variables, inside).unwrap_or_default();
            let value = replaced(value, earlier);
            variables.push((name, value));
        }
    }
    variables
}

/// A value without its quotes or the comment behind it.
fn plain(value: &str) -> &str {
    for quote in ['"', '\''] {
        if let Some(inside) = value.strip_prefix(quote) {
            return inside.split(quote).next().unwrap_or_default();
        }
    }
    value.split(" #").next().unwrap_or_default().trim_end()
}

fn known(variables: &Variables, name: &str) -> Option<String> {
    let found = variables.iter().rfind(|(known, _)| known == name);
    found.map(|(_, value)| value.clone())
}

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
    pub(super) fn variable(&self, name: &str) -> Option<String> {
        let files = self.variables.iter();
        let files = files.filter(|(file, _)| file_name(file) == ".env");
        let mut values = files.filter_map(|(_, variables)| known(variables, name));
        values.find(|value| !value.is_empty())
    }

    /// The variables in the file with this path.
    pub(super) fn variables_of(&self, path: &str) -> &[(String, String)] {
        let path = path.trim_start_matches("./");
        let same = |file: &str| {
            let before = file.strip_suffix(path);
            before.is_some_and(|before| before.is_empty() || before.ends_with('/'))
        };
        let found = self.variables.iter().find(|(file, _)| same(file));
        found.map_or(&[], |(_, variables)| variables)
    }

    /// Replaces `${NAME:-default}` (or Spring's `${NAME:default}`) by the value of the variable or, if no file sets it, by
    /// the default or nothing.
    pub(super) fn expanded(&self, value: &str) -> String {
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
            let property = || self.properties.get(name).cloned();
            let value = self.variable(name).or_else(property);
            value.unwrap_or_else(|| default.to_owned())
        })
    }

    /// Replaces variables in the configuration of a proxy. Of those that no file sets, the names of hosts are taken from
    /// their own: `FRONTEND_HOST` is `frontend`.
    pub(super) fn resolve(&self, node: &mut Node) {
        let value_of = |name: &str| {
            let property = || self.properties.get(name).cloned();
            let host = || stem(name).map(|stem| stem.to_ascii_lowercase().replace('_', "-"));
            let value = self.variable(name).or_else(property);
            let value = value.or_else(|| self.host_in(name)).or_else(host);
            value.unwrap_or_else(|| format!("${{{name}}}"))
        };
        node.walk_mut(&mut |node| match &mut node.value {
            Value::Text(text) if text.contains("${") => *text = replaced(text, value_of),
            _ => {}
        });
    }

    /// The host that the name of a variable contains, if it is known.
    pub(super) fn host_in(&self, variable: &str) -> Option<String> {
        let service = self.similar(stem(variable)?);
        let host = (self.hosts.iter()).find(|(_, to)| Some(to) == service.as_ref());
        host.map(|(host, _)| host.clone())
    }
}

/// What the address in a variable with this name belongs to.
fn stem(variable: &str) -> Option<&str> {
    const ENDS: [&str; 5] = ["_SERVICE_HOST", "_HOST", "_HOSTNAME", "_ADDR", "_ADDRESS"];
    ENDS.iter().find_map(|end| variable.strip_suffix(end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_come_from_files_or_have_a_default() {
        let mut files = Files::default();
        let set = "# shop\nHOST=stock   # in the cluster\nURL='http://${HOST}:80'\nEMPTY=\n";
        files.variables.push(("shop/.env".into(), read(set)));
        files.variables.push(("shop/web.env".into(), read("A=1")));
        let shown = [
            "${URL}/x",
            "${EMPTY:-9}",
            "${NONE:5}",
            "${NONE:?it is needed}",
            "plain",
        ];
        let right = ["http://stock:80/x", "9", "5", "", "plain"];
        assert_eq!(shown.map(|text| files.expanded(text)), right);
        assert_eq!(files.variables_of("./web.env").len(), 1);
        assert_eq!(files.variable("A"), None);
    }
}
