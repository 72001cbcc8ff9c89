//! Reads the sources: each module uses only the floors below it, and a command uses another only if it shows that one's result.

use std::fs;
use std::path::Path;

/// What commands share, lowest first. Every other module is a command.
const FLOORS: [&str; 5] = ["units", "style", "words", "media", "sections"];

/// The commands that are built on others.
const BUILT_ON: [(&str, &[&str]); 6] = [
    ("change", &["compare"]),
    ("fit", &["validation"]),
    ("review", &["capacity", "size", "weakest"]),
    ("run", &["explain"]),
    ("tune", &["sweep"]),
    ("view", &["compare", "explain", "run"]),
];

/// The public paths, and what only tests use.
const EXEMPT: [&str; 4] = ["lib", "fixture", "floors", "tests"];

/// The floor or the command to which a module or an item belongs.
fn owner(path: &str) -> &str {
    path.split('/').next().unwrap()
}

/// A re-export of the crate's root is on no floor, so nothing may use it.
fn may_use(user: &str, used: &str) -> bool {
    let mut below = FLOORS.into_iter().take_while(|floor| *floor != user);
    let mut bases = BUILT_ON.iter().filter(|(command, _)| *command == user);
    user == used
        || below.any(|floor| floor == used)
        || bases.any(|(_, bases)| bases.contains(&used))
}

/// The paths in the code of a module that it may not use.
fn violations(module: &str, code: &str) -> Vec<String> {
    let lines = code
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    let ends_a_path = |letter: char| !letter.is_alphanumeric() && !"_:".contains(letter);
    let is_forbidden = |path: &&str| {
        let mut full = Vec::from_iter(module.split('/'));
        for name in path.split("::") {
            match name {
                "crate" => full.clear(),
                "super" => full.truncate(full.len() - 1),
                _ => full.push(name),
            }
        }
        !may_use(owner(module), owner(&full.join("/")))
    };
    lines
        .flat_map(|line| line.split(ends_a_path))
        .filter(|path| path.starts_with("crate::") || path.starts_with("super::"))
        .filter(is_forbidden)
        .map(|path| format!("{module} uses {path}"))
        .collect()
}

fn violations_below(path: &Path) -> Vec<String> {
    if EXEMPT
        .iter()
        .any(|name| path.with_extension("").ends_with(name))
    {
        return Vec::new();
    }
    if let Ok(entries) = path.read_dir() {
        return entries
            .flat_map(|entry| violations_below(&entry.unwrap().path()))
            .collect();
    }
    let relative = path.strip_prefix(env!("CARGO_MANIFEST_DIR")).unwrap();
    let Some(module) = relative.to_str().unwrap().strip_suffix(".rs") else {
        return Vec::new();
    };
    let text = fs::read_to_string(path).unwrap();
    let code = text.split("mod tests {").next().unwrap();
    violations(module.trim_end_matches("/mod"), code)
}

#[test]
fn no_import_runs_upward() {
    let found = violations_below(Path::new(env!("CARGO_MANIFEST_DIR")));
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn each_kind_of_violation_is_found() {
    for (module, line) in [
        ("units/interval", "use crate::words::capital;"),
        (
            "media/chart",
            "let all = super::super::run::chart::pictures(record);",
        ),
        ("tune/words", "use crate::size::title;"),
        ("explain/cures", "use crate::run::text;"),
        ("size", "use crate::tune_document;"),
        ("size", "use crate::{tune, units};"),
    ] {
        assert_eq!(violations(module, line).len(), 1, "{line}");
    }
}
