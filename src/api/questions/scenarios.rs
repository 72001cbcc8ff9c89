//! The scenarios of a model: one by its name, or all of them.

use super::decision::ALL;
use crate::project::Input;
use crate::{Error, ErrorKind, Set, Variant};
use itertools::Itertools;
use model::Scenario;

/// Each scenario as a changed copy of the model, in which `sets` win over its own changes.
pub(super) fn as_variants(input: &Input, sets: &[Set]) -> Result<Vec<Variant>, Error> {
    let variant = |scenario: Scenario| Variant {
        sets: [without_name(&scenario), sets].concat(),
        name: Some(scenario.name),
    };
    Ok(all(input, sets, ALL)?.into_iter().map(variant).collect())
}

/// The changes of the scenario of this name, then `sets`, which win over them.
pub(super) fn sets_of(name: &str, input: &Input, sets: &[Set]) -> Result<Vec<Set>, Error> {
    Ok([&find(&all(input, sets, name)?, name)?.sets, sets].concat())
}

/// The own changes of a scenario or an option.
pub(super) fn changes(scenario: &Scenario) -> &[Set] {
    scenario
        .option_sets
        .as_deref()
        .unwrap_or_else(|| without_name(scenario))
}

/// The last change is the name of the model, and a comparison has names of its own.
fn without_name(scenario: &Scenario) -> &[Set] {
    &scenario.sets[..scenario.sets.len() - 1]
}

pub(super) fn find<'a>(scenarios: &'a [Scenario], name: &str) -> Result<&'a Scenario, Error> {
    if let Some(scenario) = scenarios.iter().find(|scenario| scenario.name == name) {
        return Ok(scenario);
    }
    let known = scenarios.iter().map(|it| &it.name).join("`, `");
    let why = format!("there is no scenario `{name}`; there are `{known}`");
    Err(Error::new(ErrorKind::NoScenario, why))
}

/// At least one; `wanted` is for the error.
pub(super) fn all(input: &Input, sets: &[Set], wanted: &str) -> Result<Vec<Scenario>, Error> {
    let scenarios = input.template.scenarios(&input.model(sets)?)?;
    if scenarios.is_empty() {
        return Err(Error::input(format!(
            "there is no scenario `{wanted}`: the model has no `scenarios`"
        )));
    }
    Ok(scenarios)
}
