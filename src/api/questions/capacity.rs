//! The highest load at which a model meets its objectives.

use super::{CapacityResult, OwnSetting};
use crate::project::{Input, ranges};
use crate::range::{self, CapacityRange};
use crate::request::request;
use crate::values::values;
use crate::{
    Answer, Destination, Error, Job, Project, Question, Set, Share, Variant, Written, limits,
};
use std::path::PathBuf;
use study::assumptions::Assumed;
use study::capacity::{Capacity, CapacityPlan};
use study::{CapacityQuestion, Loss, TimeLimit};

/// The width of the interval around a capacity, unless the request has one.
const DEFAULT_WITHIN: &str = "2%";

/// The warning of a search whose model has faults.
pub(super) const OWN_FAULTS: &str =
    "the model's own faults are part of every run; `--calm` leaves them out";

/// Adds the sets that leave out a model's faults, in the sense of `weakest` and `review`.
pub(super) fn calm_if(is_calm: bool, input: &Input, mut sets: Vec<Set>) -> Result<Vec<Set>, Error> {
    if is_calm {
        // These go first, since they may name an instance that other sets have taken away.
        sets.push(Set::new("faults", "[]"));
        sets.extend(model::without_faults(&input.model(&sets)?.model));
    }
    Ok(sets)
}

request! {
    /// Finds the highest load at which the model meets its SLOs; without SLOs, where it saturates.
    CapacityRequest with flags {
        /// The one workload whose load grows; by default all that have a rate, in proportion.
        #[arg(value_name = "NAME")]
        workload: Option<String>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Also find the capacity without this part: `node:a-1`, `zone:a`, `instance:pay-1`, `service:mail`, or several
        /// joined by commas.
        #[arg(value_name = "PLACE")]
        without: Vec<Written<Loss>>,
        /// Leave out the model's own faults, deployments and config changes.
        calm: bool,
        /// Width of the interval around the capacity, as a share of it, such as `1%`. If that is not reached, the result is
        /// imprecise (exit code 4); by default 2%, and never imprecise.
        #[arg(value_name = "SHARE")]
        within: Option<Written<Share>>,
        /// Initial number of replications per load.
        #[range(limits::REPLICATIONS_FOR_INTERVAL)]
        replications: u32 = 8,
        /// Maximum number of replications per load.
        #[range(limits::REPLICATIONS_FOR_INTERVAL)]
        max_replications: u32 = 64,
        /// Number of extra loads for the latency curve.
        #[range(limits::CURVE_POINTS)]
        points: u32 = 12,
        /// Only run the model with its assumed values, and do not try their ranges.
        as_assumed: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
        /// Simulate the whole load profile and the autoscalers, instead of a steady peak with autoscalers at their maximum.
        whole_run: bool,
        /// Compare the capacity with that of a changed copy of the model; `;` separates several changes.
        #[arg(value_name = "[NAME:] PATH=VALUE")]
        with: Vec<Written<Variant>>,
    } and without flags {
        /// The files of other models, whose capacities are compared. The project's changes apply to them, too.
        others: Vec<PathBuf>,
        /// Further models, each with changes of its own instead of the project's.
        settings: Vec<OwnSetting>,
    }
}

impl Question for CapacityRequest {
    type Result = CapacityResult;

    fn prepare(self, project: &Project) -> Result<Job<CapacityResult>, Error> {
        if self.others.is_empty() && self.with.is_empty() && self.settings.is_empty() {
            return Ok(self.of_main_model(project)?.map(CapacityResult::of_one));
        }
        self.of_designs(project)
    }
}

impl CapacityRequest {
    /// Searches only the model of the project.
    pub(super) fn of_main_model(self, project: &Project) -> Result<Job<Capacity>, Error> {
        self.check_ranges()?;
        let input = project.input()?;
        let sets = calm_if(self.calm, &input, project.sets_and(None))?;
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
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of([&loaded.model]);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let range = (!self.as_assumed)
                .then(|| CapacityRange::of(&input, &sets, &loaded, progress))
                .flatten();
            let located = |error| Error::located(error, &input.file, &loaded);
            let question = CapacityQuestion::new(&loaded.model, &plan, !self.whole_run, progress)
                .map_err(located)?;
            let mut record = question.search().map_err(located)?;
            if !range
                .as_ref()
                .is_some_and(CapacityRange::has_open_bottleneck)
            {
                question
                    .relieve(&mut record, &input.template, &sets)
                    .map_err(located)?;
            }
            let assumed = [Assumed::new(&input.template, &sets, &loaded)];
            let search = || question.ranges(&assumed[0], &record);
            record.assumptions = ranges(&assumed, self.as_assumed, progress, search);
            // The range is that of all workloads together.
            if let Some(range) = &range
                && (plan.workload.is_none() || loaded.model.workloads.len() == 1)
            {
                let mut ranges = record.assumptions.take();
                range.add_to(&mut ranges, Some(&record), &loaded);
                record.assumptions = ranges;
            }
            if model::has_disturbances(&loaded.model) {
                record.warnings.push(OWN_FAULTS.to_owned());
            }
            let is_precise = record.precise || !needs_precision;
            record
                .warnings
                .splice(..0, range::warnings(range.as_ref(), &input, &loaded));
            Ok(Answer::new(record.violations, is_precise, record))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
