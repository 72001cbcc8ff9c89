//! The verdict on a change of a model, in calm and under faults.

use super::compare::{CompareRequest, check_names, destination, inputs, wanted};
use crate::project::Input;
use crate::values::values;
use crate::{Answer, Error, Job, Project};
use study::change::{Change, ChangePlan, Version};

/// The most pairs of replications of each case, unless the request gives a number.
const MAX_REPLICATIONS: u32 = 32;

impl CompareRequest {
    /// Tells whether the one change is better, worse or the same: without faults, at twice the load, in the model's
    /// scenarios, and while single services fail.
    pub(super) fn verdict(self, project: &Project) -> Result<Job<Change>, Error> {
        self.check_ranges()?;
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
            max_replications: self.max_replications.unwrap_or(MAX_REPLICATIONS),
            tolerance: self.tolerance,
            as_assumed: self.as_assumed,
        };
        let mut destination = destination(&inputs, &wanted);
        destination.name += "-under-faults";
        destination.is_under_faults = true;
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
