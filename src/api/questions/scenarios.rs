//! The scenarios of a model: one by its name, or a comparison with all of them.

use super::{CompareRequest, RunRequest};
use crate::project::Input;
use crate::request::request;
use crate::{Error, ErrorKind, Job, Project, Question, Set, Variant};
use itertools::Itertools;
use model::Scenario;
use study::compare::Comparison;

request! {
    /// Compares the model with each of its `scenarios`.
    ScenariosRequest {
        /// How each is run; without `scenario` and `split`.
        run: RunRequest,
    }
}

impl Question for ScenariosRequest {
    type Result = Comparison;

    fn prepare(self, project: &Project) -> Result<Job<Comparison>, Error> {
        let run = self.run;
        if run.scenario.is_some() || run.split.is_some() {
            let why = "`scenario` and `split` are for a single run; leave them out";
            return Err(Error::input(why).of_key("run"));
        }
        let (input, sets) = (project.input()?, run.sets(project));
        let variant = |scenario: Scenario| Variant {
            sets: [changes(&scenario), &sets].concat(),
            name: Some(scenario.name),
        };
        let variants = Vec::from_iter(all(&input, &sets, "all")?.into_iter().map(variant));
        let compare = CompareRequest {
            seed: run.seed,
            replications: run.replications,
            as_assumed: run.as_assumed,
            ..CompareRequest::default()
        };
        Ok(compare
            .job(vec![input], &sets, variants)?
            .map(|ranked| ranked.comparison))
    }
}

/// The changes of the scenario of this name, then `sets`, which win over them.
pub(super) fn sets_of(name: &str, input: &Input, sets: &[Set]) -> Result<Vec<Set>, Error> {
    Ok([&find(&all(input, sets, name)?, name)?.sets, sets].concat())
}

/// The changes of a scenario without the last, which is the name of the model: a comparison has names of its own.
pub(super) fn changes(scenario: &Scenario) -> &[Set] {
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
