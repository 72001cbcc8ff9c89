//! Files that Helm, Kustomize or Maven must fill in before they apply.

use super::document::{Node, ParseError};
use super::files::file_name;
use crate::notation::Words;
use regex_lite::Regex;
use std::borrow::Cow;
use std::sync::LazyLock;

/// Refuses a template of Helm. `documents` are those of its text, if that is YAML: in rendered manifests, the files in
/// ConfigMaps may be templates of other programs.
pub(super) fn refuse_template(text: &str, documents: &[Node]) -> Result<(), ParseError> {
    fn in_files(node: &Node) -> usize {
        let file = Some(node.peek()).filter(|text| text.contains('\n'));
        let own = file.map_or(0, |text| {
            text.lines().filter(|line| is_template(line)).count()
        });
        own + node.children().map(in_files).sum::<usize>()
    }
    let lines = (1..)
        .zip(text.lines())
        .filter(|(_, line)| is_template(line));
    let lines = Vec::from_iter(lines.map(|(line, _)| line));
    if lines.is_empty() || lines.len() <= documents.iter().map(in_files).sum() {
        return Ok(());
    }
    let message = "this is a Helm template: import the output of `helm template`";
    Err(ParseError::at(lines[0], message))
}

/// Whether this line takes a value that Helm puts in.
fn is_template(line: &str) -> bool {
    const MARKS: [&str; 3] = [".Values", ".Release", "include \""];
    let mut actions = line
        .split("{{")
        .skip(1)
        .filter_map(|part| part.split("}}").next());
    !line.trim_start().starts_with('#')
        && actions.any(|action| MARKS.iter().any(|mark| action.contains(mark)))
}

pub(super) fn is_yaml(name: &str) -> bool {
    name.ends_with(".yaml") || name.ends_with(".yml")
}

pub(super) fn is_manifest(document: &Node) -> bool {
    !document.get("apiVersion").str().is_empty() && document.get("kind").exists()
}

/// Refuses the values and the description of a chart, which are known by their names only.
pub(super) fn refuse_values(name: &str, documents: &[Node]) -> Result<(), ParseError> {
    let name = file_name(name);
    let is_values = is_yaml(name) && name.split(['.', '-', '_']).any(|word| word == "values");
    if (is_values || name == "Chart.yaml") && !documents.iter().any(is_manifest) {
        let message = "this is a part of a Helm chart: import the output of `helm template CHART --values FILE`";
        return Err(ParseError::of_file(message));
    }
    Ok(())
}

pub(super) fn is_kustomization(document: &Node) -> bool {
    let version = document.get("apiVersion").text();
    let is_named = file_name(document.file())
        .to_ascii_lowercase()
        .starts_with("kustomization");
    version.map_or(is_named, |version| {
        version.starts_with("kustomize.config.k8s.io/")
    })
}

/// Whether a kustomization changes what a model takes from its resources.
pub(super) fn changes_resources(kustomization: &Node) -> bool {
    const HARMLESS: Words = Words(
        "apiVersion kind metadata resources bases namespace images labels commonLabels commonAnnotations \
         generatorOptions sortOptions",
    );
    let mut entries = kustomization.entries().iter();
    entries.any(|(key, value)| !HARMLESS.has(key) && !value.items().is_empty())
}

/// What to do about a kustomization.
pub(super) fn render(kustomization: &Node) -> String {
    let folder = kustomization.file().rsplit_once(['/', '\\']);
    let folder = folder.map_or(".", |(folder, _)| folder);
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "./_-".contains(c);
    let folder = if folder.chars().all(is_plain) {
        folder
    } else {
        "FOLDER"
    };
    format!(
        "a kustomization is not applied: use `kubectl kustomize {folder} | stormglass import -`"
    )
}

/// Turns each `@name@` in Spring's settings, which Maven fills in and YAML forbids, into a variable that nothing sets.
pub(super) fn without_maven_placeholders<'a>(name: &str, text: &'a str) -> Cow<'a, str> {
    static PLACEHOLDER: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#"([\s=\[,"'])@([\w.-]+)@"#).expect("the pattern is valid"));
    let is_spring = Words("application bootstrap").begin(file_name(name))
        || text.lines().any(|line| line.starts_with("spring"));
    if is_spring {
        PLACEHOLDER.replace_all(text, "${1}$$(${2})")
    } else {
        text.into()
    }
}
