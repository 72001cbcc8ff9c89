//! Every source path that ARCHITECTURE.md names exists.

use super::pages::{read, root};
use std::path::{Path, PathBuf};

/// Installed or generated, and large.
const NOT_SOURCES: [&str; 4] = [".git", ".venv", "node_modules", "target"];

fn paths_below(folder: &Path) -> Vec<PathBuf> {
    let entries = folder.read_dir().into_iter().flatten();
    entries
        .map(|entry| entry.unwrap().path())
        .filter(|path| !NOT_SOURCES.iter().any(|name| path.ends_with(name)))
        .flat_map(|path| paths_below(&path).into_iter().chain([path]))
        .collect()
}

/// The spans of code that look like a path, and are not the end of any. A module needs no `.rs`, and a path ends before a
/// placeholder such as `NAME`.
fn missing_paths(text: &str) -> Vec<&str> {
    let existing = paths_below(&root());
    let is_path = |span: &&str| {
        let endings = [".rs", ".js", ".py", ".toml", ".txt"];
        !span.contains(char::is_whitespace)
            && (span.contains('/') || endings.iter().any(|ending| span.ends_with(ending)))
    };
    let is_placeholder = |name: &str| name.trim_end_matches(".rs").chars().all(char::is_uppercase);
    let exists = |span: &str| {
        let end = PathBuf::from_iter(span.split('/').take_while(|name| !is_placeholder(name)));
        let module = end.with_added_extension("rs");
        existing
            .iter()
            .any(|path| path.ends_with(&end) || path.ends_with(&module))
    };
    let spans = text.split('`').skip(1).step_by(2);
    spans.filter(is_path).filter(|span| !exists(span)).collect()
}

#[test]
fn every_path_exists() {
    assert_eq!(missing_paths(&read("ARCHITECTURE.md")), [""; 0]);
}

#[test]
fn wrong_paths_are_found() {
    let text = "`cli/lib.rs`, `cli/tests/NAME.rs`, `World`, `cli/world.rs`, `cli/gone/NAME.rs` and `gone.js`";
    assert_eq!(
        missing_paths(text),
        ["cli/world.rs", "cli/gone/NAME.rs", "gone.js"]
    );
}
