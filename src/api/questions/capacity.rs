//! The highest load at which a model meets its objectives.

use crate::project::ranges;
use crate::question::request;
use crate::values::values;
use crate::{Answer, Destination, Error, Job, Project, Question, Set, Share, Written, limits};
use study::Loss;
use study::assumptions::Assumed;
use study::capacity::{Capacity, CapacityPlan};

/// The width of the interval around a capacity, unless the request has one.
pub const DEFAULT_WITHIN: &str = "2%";

/// The warning of a search whose model has faults.
pub(super) const OWN_FAULTS: &str =
    "the model's own faults are part of every run; `--calm` leaves them out";

request! {
    /// Finds the highest load at which the model meets its objectives; without objectives, where it saturates.
    CapacityRequest {
        /// The one workload whose load grows; by default all that have a rate, in proportion.
        workload: Option<String>,
        /// The random seed; by default the model's.
        seed: Option<u64>,
        /// Places without which the capacity is found, too: `node:a-1`, `zone:a`, or several joined by commas.
        without: Vec<Written<Loss>>,
        /// Leaves out the model's own faults.
        calm: bool,
        /// The width of the interval around the capacity, as a share of it. Only a width that is given here can make
        /// the answer imprecise.
        within: Option<Written<Share>>,
        /// The initial number of replications per load.
        replications: u32 = 8,
        /// The maximum number of replications per load.
        max_replications: u32 = 64,
        /// The number of extra loads for the latency curve.
        points: u32 = 12,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
    }
}

impl Question for CapacityRequest {
    type Result = Capacity;

    fn prepare(self, project: &Project) -> Result<Job<Capacity>, Error> {
        let enough = limits::REPLICATIONS_FOR_INTERVAL;
        limits::check("replications", self.replications, enough.clone())?;
        limits::check("max_replications", self.max_replications, enough)?;
        limits::check("points", self.points, limits::CURVE_POINTS)?;
        let input = project.input()?;
        let sets = project.sets_and(self.calm.then(|| Set::new("faults", "[]")));
        let loaded = input.model(&sets)?;
        let needs_precision = self.within.is_some();
        let within = self.within.unwrap_or(Written::known(DEFAULT_WITHIN));
        let plan = CapacityPlan {
            workload: self.workload,
            without: values(&self.without),
            seed: self.seed,
            replications: self.replications,
            most: self.max_replications.max(self.replications),
            within: within.0,
            points: self.points,
        };
        let destination = Destination::new(format!("{}-capacity", loaded.model.name), &input.file);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let located = |error| Error::located(error, &input.file, &loaded);
            let mut record =
                study::capacity::capacity(&loaded.model, &plan, progress).map_err(located)?;
            study::capacity::relieve(&mut record, &input.template, &sets, progress)
                .map_err(located)?;
            let assumed = [Assumed::new(&input.template, &sets, &loaded)];
            let search = || study::capacity::ranges(&assumed[0], &plan, &record, progress);
            record.assumptions = ranges(&assumed, self.as_assumed, progress, search);
            if !loaded.model.faults.is_empty() {
                record.warnings.push(OWN_FAULTS.to_owned());
            }
            let is_precise = record.precise || !needs_precision;
            record.warnings.splice(..0, model::doubts([&loaded]));
            Ok(Answer::new(record.violations, is_precise, record))
        }))
    }
}
