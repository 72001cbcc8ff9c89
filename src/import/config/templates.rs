//! Files of Helm and Kustomize, from which manifests are made. They are refused with the command that renders them.

use super::files::file_name;
use super::tree::{Node, ParseError};

/// Refuses a template of Helm.
pub(super) fn refuse_template(text: &str) -> Result<(), ParseError> {
    match text.lines().position(is_template) {
        Some(line) => Err(ParseError {
            line: line + 1,
            message: "this is a Helm template: import the output of `helm template`".into(),
        }),
        None => Ok(()),
    }
}

/// Whether this line takes a value that Helm puts in.
fn is_template(line: &str) -> bool {
    let mut parts = line.split("{{").skip(1);
    parts.any(|part| {
        let inside = part.split("}}").next().unwrap_or_default();
        [".Values", ".Release", "include \""]
            .iter()
            .any(|word| inside.contains(word))
    })
}

/// Refuses the values and the description of a chart, which are known by their names only.
pub(super) fn refuse_values(name: &str, documents: &[Node]) -> Result<(), ParseError> {
    let name = file_name(name);
    let is_yaml = name.ends_with(".yaml") || name.ends_with(".yml");
    let is_values = is_yaml && name.split(['.', '-', '_']).any(|word| word == "values");
    let is_manifest =
        |document: &Node| document.get("apiVersion").exists() && document.get("kind").exists();
    if (is_values || name == "Chart.yaml") && !documents.iter().any(is_manifest) {
        let message = "this is a part of a Helm chart: import the output of `helm template CHART --values FILE`";
        let message = message.into();
        return Err(ParseError { line: 0, message });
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
    const HARMLESS: [&str; 12] = [
        "apiVersion",
        "kind",
        "metadata",
        "resources",
        "bases",
        "namespace",
        "images",
        "labels",
        "commonLabels",
        "commonAnnotations",
        "generatorOptions",
        "sortOptions",
    ];
    let mut entries = kustomization.entries().iter();
    entries.any(|(key, value)| !HARMLESS.contains(&&**key) && !value.items().is_empty())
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
