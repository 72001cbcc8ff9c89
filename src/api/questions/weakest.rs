//! The smallest sets of faults that hurt.

use super::scenarios;
use crate::question::request;
use crate::{Answer, Destination, Error, Job, Project, Question, limits};
use study::advice::ModelFile;
use study::weakest::{Kind, Scope, Weakest, WeakestPlan};

request! {
    /// Finds the smallest sets of faults that break an objective, and ranks them by bad minutes a year.
    WeakestRequest {
        /// Only these kinds of faults; by default all.
        kinds: Vec<Kind>,
        /// Only these kinds of places; by default all.
        places: Vec<Scope>,
        /// The largest number of faults in a set.
        max_faults: u32 = WeakestPlan::default().max_faults,
        /// Multiplies the work that the search may do.
        effort: f64 = WeakestPlan::default().effort,
        /// One of the model's `scenarios`.
        scenario: Option<String>,
        /// The random seed; by default the model's.
        seed: Option<u64>,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
    }
}

impl Question for WeakestRequest {
    type Result = Weakest;

    fn prepare(self, project: &Project) -> Result<Job<Weakest>, Error> {
        limits::check("max_faults", self.max_faults, limits::FAULTS_IN_A_SET)?;
        if !(self.effort > 0.0 && self.effort.is_finite()) {
            let why = format!("must be a number above 0, not {}", self.effort);
            return Err(Error::input(why).of_key("effort"));
        }
        let input = project.input()?;
        let mut sets = project.sets_and(None);
        if let Some(name) = &self.scenario {
            sets = scenarios::sets_of(name, &input, &sets)?;
        }
        let loaded = input.model(&sets)?;
        let mut plan = WeakestPlan::default();
        plan.kinds = self.kinds;
        plan.places = self.places;
        plan.max_faults = self.max_faults;
        plan.effort = self.effort;
        plan.seed = self.seed;
        plan.as_assumed = self.as_assumed;
        let destination = Destination::new(format!("{}-weakest", loaded.model.name), &input.file);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let name = input.file.display().to_string();
            let file = ModelFile::new(&name, &loaded, &sets);
            let mut record =
                study::weakest::weakest(&input.template, &loaded, file, &plan, progress)
                    .map_err(|error| Error::located(error, &input.file, &loaded))?;
            record.warnings.splice(..0, model::doubts([&loaded]));
            Ok(Answer::new(record.violations, true, record))
        }))
    }
}
