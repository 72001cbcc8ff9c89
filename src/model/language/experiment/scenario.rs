//! `vary: {scenario: […]}`: the scenarios of a model as a factor.

use crate::syntax::problem::{Problem, Span};
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::truncated;
use crate::syntax::yaml::parse;
use crate::{Loaded, Report, Set, Template};

/// The varied path whose values are scenarios.
pub const SCENARIO: &str = "scenario";

/// The scenario that the sets of a cell name, and the other sets. `null` names none.
pub fn split_scenario(sets: &[Set]) -> (Option<String>, Vec<Set>) {
    let (own, others): (Vec<_>, Vec<_>) =
        sets.iter().cloned().partition(|set| set.path == SCENARIO);
    let name = own.last().filter(|set| set.value != "null").map(|set| {
        let value = parse(&set.value, 0, &mut Vec::new());
        let name = value.as_ref().and_then(|value| value.scalar());
        name.map_or(&*set.value, |(name, _)| name).to_owned()
    });
    (name, others)
}

/// The model of a cell: its scenario, if it has one, and then its other sets.
///
/// # Errors
/// All errors of the file and of the sets, or an unknown scenario.
pub fn model_of_cell(template: &Template, sets: &[Set]) -> Result<Loaded, Report> {
    let (name, sets) = split_scenario(sets);
    let Some(name) = name else {
        return template.loaded(&sets);
    };
    let plain = template.loaded(&[])?;
    let all = template.scenarios(&plain)?;
    let Some(scenario) = all.iter().find(|own| own.name == name) else {
        let known = Vec::from_iter(all.iter().map(|own| &*own.name));
        let mut problem = Problem::new(
            Span::START,
            format!("the model has no scenario `{}`", truncated(&name)),
        );
        problem.help(did_you_mean(
            &name,
            &known,
            "it has",
            "it has no `scenarios`",
        ));
        return Err(plain.sources.report(vec![problem]));
    };
    template.loaded(&[&scenario.sets[..], &sets].concat())
}
