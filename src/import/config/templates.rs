//! Files that Helm, Kustomize, Maven or a template engine must fill in before they apply.

use super::document::{Node, ParseError, Value, yaml};
use super::files::file_name;
use regex_lite::Regex;
use std::borrow::Cow;
use std::sync::LazyLock;
use system::notation::Words;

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

/// What Jinja, Go's templates and ERB replace: `{{ name }}`, `{% if a %}`, `<%= name %>`.
static ACTION: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\{\{[- ].*?\}\}|\{\{[^{}=]+\}\}|\{%[-+ ].*?%\}|<%.*?%>")
        .expect("the pattern is valid")
});

fn template_error(line: usize) -> ParseError {
    let message = "this is a template (Jinja, Go or ERB): render it, and import the result";
    ParseError::at(line, message)
}

/// The numbers of the lines with an action outside of quotes and comments.
fn lines_with_bare_actions(text: &str) -> Vec<usize> {
    let has_one = |line: &str| {
        ACTION.find_iter(line).any(|action| {
            let before = &line[..action.start()];
            let is_closed = |quote: char| before.matches(quote).count().is_multiple_of(2);
            !before.contains('#') && is_closed('"') && is_closed('\'')
        })
    };
    let lines = (1..).zip(text.lines());
    let lines = lines.filter(|(_, line)| may_have_action(line) && has_one(line));
    lines.map(|(number, _)| number).collect()
}

/// Much faster than the pattern, and rules out nearly all texts.
fn may_have_action(text: &str) -> bool {
    Words("{{ {% <%").occur_in(text)
}

/// Refuses the template of a proxy's configuration.
pub(super) fn refuse_actions(text: &str) -> Result<(), ParseError> {
    let lines = lines_with_bare_actions(text);
    lines
        .first()
        .map_or(Ok(()), |line| Err(template_error(*line)))
}

/// Refuses YAML in which an action stands for a whole value. Within texts, actions may be for other programs.
pub(super) fn refuse_placeholders(text: &str, documents: &[Node]) -> Result<(), ParseError> {
    fn first(node: &Node, lines: &[usize]) -> Option<usize> {
        // To YAML, `{{ name }}` is a map with a key and no value.
        let is_placeholder = match &node.value {
            Value::Map(entries) => entries.iter().all(|(_, it)| it.value == Value::Null),
            _ => node.peek().starts_with("<%") && node.peek().ends_with("%>"),
        };
        if is_placeholder && lines.binary_search(&node.line).is_ok() {
            return Some(node.line);
        }
        node.children().find_map(|child| first(child, lines))
    }
    let lines = lines_with_bare_actions(text);
    let line = documents.iter().find_map(|it| first(it, &lines));
    line.map_or(Ok(()), |line| Err(template_error(line)))
}

/// Why a text is no YAML: it is a template if the error goes away when its actions are filled in.
pub(super) fn explained(text: &str, error: ParseError) -> ParseError {
    let Some(first) = text
        .lines()
        .position(|line| may_have_action(line) && ACTION.is_match(line))
    else {
        return error;
    };
    let mut filled = String::new();
    for line in text.lines() {
        // Actions on a line of their own are conditions and loops.
        if !ACTION.replace_all(line, "").trim().is_empty() {
            filled += &ACTION.replace_all(line, "x");
        }
        filled.push('\n');
    }
    match yaml::parse(&filled) {
        Err(other) if other.line == error.line => error,
        _ => template_error(
            *lines_with_bare_actions(text)
                .first()
                .unwrap_or(&(first + 1)),
        ),
    }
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
