//! The models of `scenarios`. Each scenario is put into a copy of the model's tree, which is read like any other, so
//! that a mistake in it is reported where it stands.

use crate::language::assumptions::{check_ends, settle};
use crate::language::file::drop_extensions;
use crate::language::reader::Reader;
use crate::language::root;
use crate::syntax::files::Files;
use crate::syntax::problem::{Problem, Span};
use crate::syntax::report::Report;
use crate::syntax::set::{Set, assign};
use crate::syntax::sources::Sources;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use crate::syntax::yaml::flow_yaml;
use crate::types::{Loaded, Model};
use policy::custom::Registry;
use serde_json::Value as Json;

/// A named variant of a model.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// Its name in the file.
    pub name: String,
    /// The changed model, named `MODEL, SCENARIO`.
    pub model: Model,
    /// The same changes as [`Set`]s of the model file.
    pub sets: Vec<Set>,
}

/// The scenarios of a model, in their order. `files` has the files that they name.
///
/// # Errors
/// All mistakes of all scenarios.
pub fn read_scenarios(
    loaded: &Loaded,
    files: &dyn Files,
    registry: &Registry,
) -> Result<Vec<Scenario>, Report> {
    let (scenarios, problems) = read_each(loaded, files, registry);
    if problems.is_empty() {
        return Ok(scenarios);
    }
    let problems = problems.into_iter().map(|(_, problem)| problem);
    Err(loaded.sources.report(problems.collect()))
}

/// The valid scenarios, and the problems of the others after their names.
pub(super) fn read_each(
    loaded: &Loaded,
    files: &dyn Files,
    registry: &Registry,
) -> (Vec<Scenario>, Vec<(String, Problem)>) {
    let sources = &loaded.sources;
    let entries = sources.scenarios.as_ref().map_or(&[][..], Node::entries);
    let mut problems = Vec::new();
    let mut scenarios = Vec::with_capacity(entries.len());
    for (name, changes) in entries {
        let mut cx = root::reader(files, registry);
        let changed = changed(sources, changes, &mut cx);
        let read = changed.and_then(|(mut tree, sets)| {
            let assumed = settle(&mut tree, &mut cx);
            let model = root::read(&tree, &loaded.model.name, &mut cx)?;
            if cx.problems.is_empty() {
                check_ends(&tree, &assumed, &mut cx);
            }
            Some((model, sets))
        });
        match read {
            Some((mut model, mut sets)) if cx.problems.is_empty() => {
                model.name = format!("{}, {}", model.name, name.text);
                sets.push(Set::new(
                    "name",
                    Json::from(model.name.as_str()).to_string(),
                ));
                scenarios.push(Scenario {
                    name: name.text.clone(),
                    model,
                    sets,
                });
            }
            _ => problems.extend(
                cx.problems
                    .into_iter()
                    .map(|p| (name.text.clone(), placed(p, name, changes))),
            ),
        }
    }
    (scenarios, problems)
}

/// Names the scenario in a problem that is reported outside of it.
fn placed(mut problem: Problem, name: &Key, changes: &Node) -> Problem {
    if !changes.extent.holds(problem.span) {
        let name = truncated(&name.text);
        problem.message = format!("with the scenario `{name}`: {}", problem.message);
    }
    problem
}

/// The tree of the model with a scenario's changes, then those of the command line; and the scenario's
/// changes as sets.
fn changed(sources: &Sources, changes: &Node, cx: &mut Reader<'_>) -> Option<(Node, Vec<Set>)> {
    let mut tree = sources.texts[0].tree.clone()?;
    tree.remove_keys(|key| key == "scenarios");
    drop_extensions(&mut tree);
    let mut sets = Vec::new();
    for (path, value) in changes.get("set").map_or(&[][..], Node::entries) {
        sets.push(Set::new(&*path.text, flow_yaml(value)));
        insert(&mut tree, &path.text, value.clone(), path.span, cx);
    }
    if let Some(added) = changes.get("faults") {
        let faults = joined(tree.get("faults"), added);
        sets.push(Set::new("faults", flow_yaml(&faults)));
        insert(&mut tree, "faults", faults, added.span, cx);
    }
    for text in &sources.texts[1..] {
        let end = text.base.len() as u32;
        let span = Span { end, ..Span::START };
        if let Some(value) = &text.tree
            && !text.base.starts_with("scenarios")
        {
            insert(&mut tree, &text.base, value.clone(), span, cx);
        }
    }
    cx.problems.is_empty().then_some((tree, sets))
}

fn insert(tree: &mut Node, path: &str, value: Node, at: Span, cx: &mut Reader<'_>) {
    if let Err(problem) = assign(tree, path, value, at) {
        cx.problems.push(problem);
    }
}

/// The model's own faults, then those of the scenario.
fn joined(own: Option<&Node>, added: &Node) -> Node {
    let mut joined = added.clone();
    if let (Some(NodeKind::List(own)), NodeKind::List(items)) =
        (own.map(|own| &own.kind), &mut joined.kind)
    {
        items.splice(0..0, own.iter().cloned());
    }
    joined
}
