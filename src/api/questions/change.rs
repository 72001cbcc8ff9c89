//! The verdict on a change of a model, in calm and under faults.

use super::compare::{OwnSetting, check_names, destination, inputs, wanted};
use crate::project::Input;
use crate::request::request;
use crate::values::values;
use crate::{Answer, Error, Job, Project, Question, Variant, Written, limits};
use std::path::PathBuf;
use study::change::{Change, ChangePlan, Version};

request! {
    /// Tells whether a change of the model is better, worse or the same: without faults, at twice the load, in its
    /// scenarios, and while single services fail.
    ChangeRequest {
        /// The file of the changed model, as the only element. The project's changes apply to it, too.
        others: Vec<PathBuf>,
        /// Or the change itself, as the only element: `[NAME:] PATH=VALUE; PATH=VALUE`.
        with: Vec<Written<Variant>>,
        /// Or a model with changes of its own, as the only element.
        settings: Vec<OwnSetting>,
        /// The random seed of both models; by default the first one's.
        seed: Option<u64>,
        /// The maximum number of pairs of replications of each case.
        max_replications: u32 = 32,
        /// Multiplies the differences that count as the same.
        tolerance: f64 = 1.0,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        time: Option<Written<study::TimeLimit>>,
    }
}

impl Question for ChangeRequest {
    type Result = Change;

    fn prepare(self, project: &Project) -> Result<Job<Change>, Error> {
        let enough = limits::REPLICATIONS_FOR_INTERVAL;
        limits::check("max_replications", self.max_replications, enough)?;
        if !(0.01..=100.0).contains(&self.tolerance) {
            let why = format!("{} is not from 0.01 to 100", self.tolerance);
            return Err(Error::input(why).of_key("tolerance"));
        }
        let inputs = inputs(project, &self.others, &self.settings)?;
        let wanted = wanted(&inputs, &project.sets, values(&self.with), &self.settings);
        if wanted.len() > 2 {
            return Err(Error::input(format!(
                "a verdict is about one change, but there are {}; judge them one by one",
                wanted.len() - 1
            )));
        }
        let loaded = Error::collect(wanted.iter().map(|one| inputs[one.input].model(&one.sets)))?;
        check_names(&wanted)?;
        let scenarios = inputs[wanted[1].input].template.scenarios(&loaded[1])?;
        let plan = ChangePlan {
            seed: self.seed,
            max_replications: self.max_replications,
            tolerance: self.tolerance,
            as_assumed: self.as_assumed,
        };
        let mut destination = destination(&inputs, &wanted);
        destination.name += "-under-faults";
        let warnings = inputs.iter().flat_map(Input::warnings).collect();
        let files = destination.from.clone();
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of(loaded.iter().map(|it| &it.model));
        Ok(Job::new(warnings, destination, move |progress| {
            let versions = [0, 1].map(|side| {
                let (one, input) = (&wanted[side], wanted[side].input);
                let template = &inputs[input].template;
                Version::new(&one.name, &files[input], template, &one.sets, &loaded[side])
            });
            let mut record = study::change::change(versions, &scenarios, &plan, progress)?;
            record.warnings.splice(..0, crate::range::doubts(&loaded));
            Ok(Answer::new(record.violations, true, record))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
