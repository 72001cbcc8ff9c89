//! `decisions`: questions with named options. Each option is also read as a [`Scenario`](crate::Scenario).

use crate::language::reader::{List, NamedMap};
use crate::language::scenarios::{Labelled, ScenarioSets};
use crate::language::shape::record;
use crate::syntax::problem::Problem;
use crate::syntax::report::Report;
use crate::syntax::set::Set;
use crate::syntax::sources::Sources;
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use crate::syntax::yaml::flow_yaml;

record! {
    /// A question, and the options that answer it.
    DecisionShape {
        /// What is to be decided, as the title of its record.
        required question: String,
        /// The name of the unchanged model among the options; `no change` when absent.
        optional today: String,
        /// By name: the new values of each option, as PATH: VALUE.
        required options: Labelled<ScenarioSets>,
        /// The scenarios that all options must face; all when absent.
        optional scenarios: List<String, 0>,
    }
}

/// The name of the unchanged model in a decision without `today`.
pub const NO_CHANGE: &str = "no change";

pub(super) type Decisions = NamedMap<DecisionShape>;

/// A choice between the unchanged model and some options.
#[derive(Clone, Debug)]
pub struct Decision {
    /// Its name in the file.
    pub name: String,
    /// What is to be decided.
    pub question: String,
    /// The name of the unchanged model.
    pub today: Option<String>,
    /// The name and the changes of each option.
    pub options: Vec<(String, Vec<Set>)>,
    /// The names of its scenarios; `None` stands for all.
    pub scenarios: Option<Vec<String>>,
}

/// The decisions of a model that was read without errors, in their order.
///
/// # Errors
/// One has no option, names an unknown scenario, or has the same name twice.
pub fn decisions(sources: &Sources) -> Result<Vec<Decision>, Report> {
    let all = sources.decisions.iter().flat_map(Node::entries);
    let known = sources.scenarios.iter().flat_map(Node::entries);
    let known = Vec::from_iter(known.map(|(name, _)| &*name.text));
    let problems = Vec::from_iter(all.clone().flat_map(|(_, node)| mistakes(node, &known)));
    if !problems.is_empty() {
        return Err(sources.report(problems));
    }
    Ok(Vec::from_iter(all.map(|(name, node)| {
        Decision {
            name: name.text.clone(),
            question: node.get("question").map_or("", Node::text).to_owned(),
            today: node.get("today").map(|today| today.text().to_owned()),
            options: Vec::from_iter(
                options(node)
                    .iter()
                    .map(|(name, set)| (name.text.clone(), sets(set))),
            ),
            scenarios: scenario_names(node)
                .map(|all| all.iter().map(|it| it.text().to_owned()).collect()),
        }
    })))
}

fn mistakes(decision: &Node, scenarios: &[&str]) -> Vec<Problem> {
    let mut problems = Vec::new();
    if let Some(empty) = decision.get("options").filter(|it| it.entries().is_empty()) {
        let mut problem = Problem::new(empty.span, "a decision needs an option");
        problem.help("add one, such as `more workers: {services.api.workers: 16}`");
        problems.push(problem);
    }
    let today = decision.get("today").map_or(NO_CHANGE, Node::text);
    if let Some((name, _)) = options(decision)
        .iter()
        .find(|(name, _)| name.text == today)
    {
        let mut problem = Problem::new(
            name.span,
            format!("`{}` is the name of the unchanged model", truncated(today)),
        );
        problem.help("that needs no entry in `options`, and `today` gives it another name");
        problems.push(problem);
    }
    for name in scenario_names(decision).into_iter().flatten() {
        if !scenarios.contains(&name.text()) {
            let message = format!("the model has no scenario `{}`", truncated(name.text()));
            let mut problem = Problem::new(name.span, message);
            problem.help(did_you_mean(
                name.text(),
                scenarios,
                "it has",
                "add it under `scenarios`",
            ));
            problems.push(problem);
        }
    }
    problems
}

pub(crate) fn options(decision: &Node) -> &[(Key, Node)] {
    decision.get("options").map_or(&[], Node::entries)
}

pub(super) fn scenario_names(decision: &Node) -> Option<&[Node]> {
    match &decision.get("scenarios")?.kind {
        NodeKind::List(names) => Some(names),
        _ => None,
    }
}

/// The entries of a map of paths and values.
pub(super) fn sets(values: &Node) -> Vec<Set> {
    let all = values.entries().iter();
    Vec::from_iter(all.map(|(path, value)| Set::new(&*path.text, flow_yaml(value))))
}
