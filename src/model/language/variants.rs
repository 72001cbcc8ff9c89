//! The models of `scenarios`, and of the options of `decisions`. Each is put into a copy of the model's tree, which is read like any other, so
//! that a mistake in it is reported where it stands.

use crate::language::assumptions::{check_ends, settle};
use crate::language::decisions::{self, options, scenario_names};
use crate::language::file::drop_extensions;
use crate::language::reader::Reader;
use crate::language::root;
use crate::language::scenarios::Frequency;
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
use std::collections::BTreeMap;

/// A named variant of a model.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// Its name in the file.
    pub name: String,
    /// The changed model, named `MODEL, SCENARIO`.
    pub model: Model,
    /// The same changes as [`Set`]s of the model file.
    pub sets: Vec<Set>,
    /// How often it happens in a second.
    pub frequency: Option<f64>,
    /// For an option of a decision: its own changes. `sets` also have the scenario whose events it changes.
    pub option_sets: Option<Vec<Set>>,
}

/// Whether a section of a model only describes variants of it.
pub(crate) fn is_of_variants(section: &str) -> bool {
    matches!(section, "scenarios" | "decisions")
}

/// A scenario or an option, as it is written.
struct Written<'a> {
    name: String,
    scenario: Option<&'a Node>,
    option: Option<&'a Node>,
}

impl<'a> Written<'a> {
    /// The scenarios, and then the options. An option whose name is not unique is called `DECISION.OPTION`.
    fn all(sources: &'a Sources) -> Vec<Self> {
        let scenarios = sources.scenarios.as_ref().map_or(&[][..], Node::entries);
        let decisions = sources.decisions.as_ref().map_or(&[][..], Node::entries);
        let mut uses = BTreeMap::<_, u32>::new();
        for (name, _) in scenarios
            .iter()
            .chain(decisions.iter().flat_map(|(_, it)| options(it)))
        {
            *uses.entry(&name.text).or_default() += 1;
        }
        let mut all = Vec::from_iter(scenarios.iter().map(|(name, node)| Self {
            name: name.text.clone(),
            scenario: Some(node),
            option: None,
        }));
        for (of, decision) in decisions {
            all.extend(options(decision).iter().map(|(name, option)| Self {
                name: match uses[&name.text] {
                    1 => name.text.clone(),
                    _ => format!("{}.{}", of.text, name.text),
                },
                scenario: scenario_with_events(scenarios, decision, option),
                option: Some(option),
            }));
        }
        all
    }
}

/// The first scenario of a decision that sets the deployments of which an option changes a part.
pub(super) fn scenario_with_events<'a>(
    scenarios: &'a [(Key, Node)],
    decision: &Node,
    option: &Node,
) -> Option<&'a Node> {
    option
        .entries()
        .iter()
        .find(|(path, _)| path.text.starts_with("deployments."))?;
    let named = scenario_names(decision);
    let mut own = scenarios
        .iter()
        .filter(|(name, _)| named.is_none_or(|all| all.iter().any(|it| it.text() == name.text)));
    let (_, scenario) = own.find(|(_, node)| {
        node.get("set")
            .is_some_and(|set| set.get("deployments").is_some())
    })?;
    Some(scenario)
}

/// The scenarios of a model and then its options, in their order. `files` has the files that they name.
///
/// # Errors
/// All mistakes of all scenarios.
pub fn read_scenarios(
    loaded: &Loaded,
    files: &dyn Files,
    registry: &Registry,
) -> Result<Vec<Scenario>, Report> {
    let (mut scenarios, mut problems) = (Vec::new(), Vec::new());
    for (_, read) in read_each(loaded, files, registry) {
        match read {
            Ok(scenario) => scenarios.push(scenario),
            Err(own) => problems.extend(own),
        }
    }
    if problems.is_empty() {
        return Ok(scenarios);
    }
    Err(loaded.sources.report(problems))
}

/// The name of each scenario and option, and its model or its problems.
pub(super) fn read_each(
    loaded: &Loaded,
    files: &dyn Files,
    registry: &Registry,
) -> Vec<(String, Result<Scenario, Vec<Problem>>)> {
    let read = |written: Written<'_>| {
        let mut cx = root::reader(files, registry);
        let scenario = read_one(loaded, &written, &mut cx).filter(|_| cx.problems.is_empty());
        let problems = cx.problems.into_iter().map(|it| placed(it, &written));
        let read = scenario.ok_or_else(|| problems.collect());
        (written.name, read)
    };
    Written::all(&loaded.sources)
        .into_iter()
        .map(read)
        .collect()
}

fn read_one(loaded: &Loaded, written: &Written<'_>, cx: &mut Reader<'_>) -> Option<Scenario> {
    let (mut tree, mut sets) = changed(&loaded.sources, written, cx)?;
    let assumed = settle(&mut tree, cx);
    let mut model = root::read(&tree, &loaded.model.name, cx)?;
    if cx.problems.is_empty() {
        check_ends(&tree, &assumed, cx);
    }
    model.name = format!("{}, {}", model.name, written.name);
    sets.push(Set::new(
        "name",
        Json::from(model.name.as_str()).to_string(),
    ));
    Some(Scenario {
        name: written.name.clone(),
        model,
        sets,
        frequency: (written.scenario)
            .and_then(|it| Frequency::per_second(it.get("frequency")?.text())),
        option_sets: written.option.map(decisions::sets),
    })
}

/// Names the scenario in a problem that is reported outside of it.
fn placed(mut problem: Problem, written: &Written<'_>) -> Problem {
    if !written
        .option
        .or(written.scenario)
        .is_some_and(|own| own.extent.holds(problem.span))
    {
        let (name, noun) = (
            truncated(&written.name),
            written.option.map_or("scenario", |_| "option"),
        );
        problem.message = format!("with the {noun} `{name}`: {}", problem.message);
    }
    problem
}

/// The tree of the model with a scenario's changes, then those of the command line; and the scenario's
/// changes as sets.
fn changed(
    sources: &Sources,
    written: &Written<'_>,
    cx: &mut Reader<'_>,
) -> Option<(Node, Vec<Set>)> {
    let mut tree = sources.texts[0].tree.clone()?;
    tree.remove_keys(is_of_variants);
    drop_extensions(&mut tree);
    let mut sets = Vec::new();
    let values = written
        .scenario
        .and_then(|it| it.get("set"))
        .into_iter()
        .chain(written.option);
    for (path, value) in values.flat_map(Node::entries) {
        sets.push(Set::new(&*path.text, flow_yaml(value)));
        insert(&mut tree, &path.text, value.clone(), path.span, cx);
    }
    if let Some(added) = written.scenario.and_then(|it| it.get("faults")) {
        let faults = joined(tree.get("faults"), added);
        sets.push(Set::new("faults", flow_yaml(&faults)));
        insert(&mut tree, "faults", faults, added.span, cx);
    }
    for text in &sources.texts[1..] {
        let end = text.base.len() as u32;
        let span = Span { end, ..Span::START };
        if let Some(value) = &text.tree
            && !text.base.split('.').next().is_some_and(is_of_variants)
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
