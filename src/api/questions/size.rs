//! The fewest instances with which a model meets its objectives.

use crate::question::request;
use crate::values::values;
use crate::{Answer, Destination, Error, Job, Project, Question, Set, Written, limits};
use study::advice::ModelFile;
use study::size::{Size, SizePlan, Survive, Varied};

request! {
    /// Finds the fewest instances, or with prices the cheapest, with which the model meets its objectives.
    SizeRequest {
        /// The objectives must also hold while any one such place is lost.
        survive: Option<Survive>,
        /// Numbers to size instead of the instances of all services: `PATH`, or `PATH=LOWEST..HIGHEST`.
        vary: Vec<Written<Varied>>,
        /// The random seed; by default the model's.
        seed: Option<u64>,
        /// Leaves out the model's own faults.
        calm: bool,
        /// Runs a long load that varies as it is, and does not hold it at its peak.
        whole_run: bool,
        /// The maximum number of replications of each case.
        max_replications: u32 = 32,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
    }
}

impl Question for SizeRequest {
    type Result = Size;

    fn prepare(self, project: &Project) -> Result<Job<Size>, Error> {
        let enough = limits::REPLICATIONS_FOR_INTERVAL;
        limits::check("max_replications", self.max_replications, enough)?;
        let input = project.input()?;
        let sets = project.sets_and(self.calm.then(|| Set::new("faults", "[]")));
        let loaded = input.model(&sets)?;
        // The model says what is wrong with a path or a range.
        for Varied { path, range } in values(&self.vary) {
            let values = match range {
                Some((low, high)) => vec![low, high],
                None if loaded.sources.value(&path).is_some() => Vec::new(),
                None => vec!["1".to_owned()],
            };
            for value in values {
                input.model(&[&sets[..], &[Set::new(&path, value)]].concat())?;
            }
        }
        let mut plan = SizePlan::default();
        plan.vary = values(&self.vary);
        plan.survive = self.survive;
        plan.seed = self.seed;
        plan.max_replications = self.max_replications;
        plan.whole_run = self.whole_run;
        plan.as_assumed = self.as_assumed;
        let destination = Destination::new(format!("{}-size", loaded.model.name), &input.file);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let name = input.file.display().to_string();
            let file = ModelFile::new(&name, &loaded, &sets);
            let mut record = study::size::size(&input.template, &loaded, file, &plan, progress)
                .map_err(|error| Error::located(error, &input.file, &loaded))?;
            if !loaded.model.faults.is_empty() {
                record.warnings.push(super::capacity::OWN_FAULTS.to_owned());
            }
            record.warnings.splice(..0, model::doubts([&loaded]));
            Ok(Answer::new(record.violations, true, record))
        }))
    }
}
