//! Which files a Compose service mounts, or is built from.

use crate::document::{Node, Value};
pub(super) use crate::files::folder as parent;

/// Whether a part of a service names this file, or a folder that it is in.
pub(super) fn mentions(node: &Node, file: &str, base: &str) -> bool {
    match &node.value {
        Value::Null => false,
        Value::Text(text) => is_path(text.split(':').next().unwrap_or_default(), file, base),
        Value::List(items) => items.iter().any(|item| mentions(item, file, base)),
        Value::Map(entries) => {
            // Of these, all services of a project may have the same.
            const SHARED: [&str; 3] = ["context", "dockerfile", "target"];
            let is_own = |(key, value): &&(String, Node)| {
                !SHARED.contains(&&**key) && (key != "build" || value.text().is_none())
            };
            let mut values = entries.iter().filter(is_own).map(|(_, value)| value);
            values.any(|value| mentions(value, file, base))
        }
    }
}

/// Whether a file is in the folder of which a service is built, which must not be that of the Compose file.
pub(super) fn is_built_of(node: &Node, file: &str, base: &str) -> bool {
    let build = node.get("build");
    let context = build
        .text()
        .or(build.get("context").text())
        .unwrap_or_default();
    // The Dockerfile of one of several projects is in its folder.
    let dockerfile = build
        .get("dockerfile")
        .text()
        .and_then(|path| path.rsplit_once('/'));
    let inside = dockerfile.map_or("", |(folder, _)| folder);
    let folder = build
        .exists()
        .then(|| resolved(&format!("{context}/{inside}"), base));
    folder.is_some_and(|folder| {
        let inside = file.strip_prefix(&*folder);
        !resolved("", base).starts_with(&folder) && inside.is_some_and(|rest| rest.starts_with('/'))
    })
}

/// Whether a path in the Compose file `base` leads to this file, or to a folder around it. A file with the same name
/// elsewhere may have been moved.
pub fn is_path(path: &str, file: &str, base: &str) -> bool {
    let full = resolved(path, base);
    let end = path.trim_start_matches("./");
    let moved = |rest: &str| rest.is_empty() || rest.ends_with('/');
    let is_folder = || {
        let below = !full.is_empty() && !resolved("", base).starts_with(&*full);
        let rest = file.strip_prefix(&*full);
        path.contains('/') && below && rest.is_some_and(|rest| rest.starts_with('/'))
    };
    end.contains('.') && file.strip_suffix(end).is_some_and(moved) || is_folder()
}

/// A path from the folder of the file `base`, without `.` and `..`.
pub(super) fn resolved(path: &str, base: &str) -> String {
    let mut parts: Vec<&str> = Vec::new();
    let path = ["$PWD/", "${PWD}/"]
        .iter()
        .find_map(|start| path.strip_prefix(start))
        .unwrap_or(path);
    let start = if path.starts_with('/') {
        ""
    } else {
        parent(base)
    };
    let is_absolute = start.starts_with('/') || path.starts_with('/');
    for part in start.split(['/', '\\']).chain(path.split(['/', '\\'])) {
        match part {
            "" if parts.is_empty() && is_absolute => parts.push(""),
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| !matches!(*last, "" | "..")) => {
                parts.pop();
            }
            part => parts.push(part),
        }
    }
    parts.join("/")
}
