//! Reads the sources: each layer uses only those below it.

use std::fs;
use std::path::Path;

/// Modules, and the layers in each, the lowest first. The parts of one layer do not use each other. What is not listed
/// is on top: so are `lib.rs` and `config/mod.rs`, with all that they re-export.
const LAYERS: [(&[&str], &[&str]); 2] = [
    (
        &[],
        &[
            "notation",
            "system",
            "config load_tests metrics traces",
            "complete",
            "write",
        ],
    ),
    (
        &["config"],
        &[
            "document",
            "files",
            "illegal memory parts templates traced",
            "grpc kafka proxies resilience4j servers",
            "compose dotnet envoy haproxy kubernetes nginx spring",
            "mesh",
        ],
    ),
];

/// The paths and texts of the sources at a path or below it, without tests.
fn sources(path: &Path) -> Vec<(String, String)> {
    if ["tests", "tests.rs", "data"]
        .iter()
        .any(|it| path.ends_with(it))
    {
        return Vec::new();
    }
    if let Ok(entries) = path.read_dir() {
        let paths = entries.map(|entry| entry.unwrap().path());
        return paths.flat_map(|path| sources(&path)).collect();
    }
    let name = path.strip_prefix(env!("CARGO_MANIFEST_DIR")).unwrap();
    let text = fs::read_to_string(path).unwrap();
    let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
    vec![(name.to_string_lossy().replace('\\', "/"), code.to_owned())]
}

/// Reads a path or a group such as `a::{b, c::d}`, which begins at the module `at`. Returns the rest of the text.
fn read_paths<'a>(text: &'a str, mut at: Vec<&'a str>, all: &mut Vec<Vec<&'a str>>) -> &'a str {
    if let Some(mut rest) = text.strip_prefix('{') {
        loop {
            rest = rest.trim_start_matches([',', ' ', '\n']);
            if let Some(after) = rest.strip_prefix('}') {
                return after;
            }
            rest = read_paths(rest, at.clone(), all);
            rest = &rest[rest.find([',', '}']).unwrap()..];
        }
    }
    let rest = text.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
    match &text[..text.len() - rest.len()] {
        "crate" => at.clear(),
        "super" => drop(at.pop()),
        name => at.push(name),
    }
    if let Some(rest) = rest.strip_prefix("::") {
        return read_paths(rest, at, all);
    }
    all.push(at);
    rest
}

fn may_use(user: &[&str], used: &[&str]) -> bool {
    LAYERS.iter().all(|&(module, layers)| {
        let (Some([user, ..]), Some(used)) = (user.strip_prefix(module), used.strip_prefix(module))
        else {
            return true;
        };
        let used = used.first().unwrap_or(&"");
        let layer = |name: &str| {
            let has_name = |layer: &&str| layer.split(' ').any(|part| part == name);
            layers.iter().position(has_name)
        };
        user == used || layer(user).is_none_or(|own| layer(used).is_some_and(|other| other < own))
    })
}

/// What a file uses and must not.
fn faults(path: &str, text: &str) -> Vec<String> {
    let module = path.trim_end_matches(".rs").trim_end_matches("/mod");
    let module = Vec::from_iter(module.split('/'));
    let lines = text.lines().map(str::trim_start);
    let code = Vec::from_iter(lines.filter(|line| !line.starts_with("//"))).join("\n");
    let (mut rest, mut used) = (&*code, Vec::new());
    let starts = ["crate::", "super::"];
    while let Some(at) = starts.iter().filter_map(|start| rest.find(start)).min() {
        rest = read_paths(&rest[at..], module.clone(), &mut used);
    }
    let wrong = used.iter().filter(|used| !may_use(&module, used));
    wrong
        .map(|used| format!("{path}: {}", used.join("::")))
        .collect()
}

#[test]
fn each_layer_uses_only_those_below_it() {
    let all = sources(Path::new(env!("CARGO_MANIFEST_DIR")));
    let found = Vec::from_iter(all.iter().flat_map(|(path, text)| faults(path, text)));
    assert!(found.is_empty(), "{found:#?}");
    for (module, layers) in LAYERS {
        for part in layers.iter().flat_map(|layer| layer.split(' ')) {
            let part = [module, &[part]].concat().join("/");
            let exists = all.iter().any(|(path, _)| path.starts_with(&part));
            assert!(exists, "{part} is listed, and has no source");
        }
    }
}

#[test]
fn each_way_to_name_a_higher_layer_is_found() {
    for (path, text) in [
        ("system/a.rs", "use crate::config::files::Files;"),
        ("system/mod.rs", "use super::complete;"),
        ("traces/a.rs", "let rate = crate::config::rate();"),
        (
            "write/a.rs",
            "use crate::{\n  system::{A, B},\n  input,\n};",
        ),
        ("notation/a.rs", "use crate::Note;"),
        ("complete/a.rs", "use super::super::*;"),
        ("config/files/a.rs", "use crate::config::ParseError;"),
        ("config/files/a.rs", "use crate::config;"),
        ("config/grpc.rs", "use super::{files::A as B, mesh::C};"),
        ("config/nginx/a.rs", "use super::super::haproxy::parse;"),
    ] {
        assert_eq!(faults(path, text).len(), 1, "{path}: {text}");
    }
}
