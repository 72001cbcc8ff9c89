//! The load above which a system does not recover from a fault.

use crate::question::request;
use crate::{Answer, Destination, Error, Job, Project, Question, Set, limits};
use crate::{PositiveDuration, Share, StabilityLoad, Vary, Written};
use study::Load;
use study::stability::{Stability, StabilityPlan};

request! {
    /// Runs the faults of the model at increasing loads, and finds the load above which it does not recover.
    StabilityRequest {
        /// The one workload whose load is varied and whose recovery is measured; by default all that have a rate.
        workload: Option<String>,
        /// The random seed; by default the model's.
        seed: Option<u64>,
        /// The loads to try, such as `100/s` or `2x`; by default evenly up to the capacity.
        loads: Vec<Written<StabilityLoad>>,
        /// The number of loads to try, without `loads`.
        points: u32 = 10,
        /// How long the faults last, such as `10s`; by default as in the model.
        triggers: Vec<Written<PositiveDuration>>,
        /// Repeats everything for each value of a setting: `PATH=VALUE,VALUE`.
        vary: Option<Written<Vary>>,
        /// The number of replications for each load and trigger.
        replications: u32 = 4,
        /// The minimum share of requests that a healthy system answers.
        healthy: Written<Share> = Written::known("90%"),
        /// The width of the interval around the boundary, as a share of the load.
        within: Written<Share> = Written::known("5%"),
    }
}

impl Question for StabilityRequest {
    type Result = Stability;

    fn prepare(self, project: &Project) -> Result<Job<Stability>, Error> {
        limits::check("points", self.points, limits::STABILITY_POINTS)?;
        limits::check("replications", self.replications, limits::REPLICATIONS)?;
        let input = project.input()?;
        let changes = match self.vary.as_deref() {
            Some(Vary { path, values }) => {
                values.iter().map(|it| Some(Set::new(path, it))).collect()
            }
            None => vec![None],
        };
        let first = input.model(&project.sets_and(changes[0].clone()))?;
        let mut settings = Vec::new();
        for change in changes {
            let model = input.model(&project.sets_and(change.clone()))?.model;
            settings.push((change.map(|set| set.value).unwrap_or_default(), model));
        }
        let destination = Destination::new(format!("{}-stability", first.model.name), &input.file);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let located = |error| Error::located(error, &input.file, &first);
            let load = Load::of(&first.model, self.workload.as_deref()).map_err(located)?;
            let plan = StabilityPlan {
                workload: self.workload,
                loads: self.loads.iter().map(|it| it.0.rate(load.own())).collect(),
                points: self.points,
                triggers: self.triggers.iter().map(|length| length.0).collect(),
                vary: self.vary.map(|vary| vary.path.clone()),
                replications: self.replications,
                seed: self.seed,
                healthy: self.healthy.0,
                within: self.within.0,
            };
            let mut record =
                study::stability::stability(&settings, &plan, progress).map_err(located)?;
            record.warnings.splice(..0, model::doubts([&first]));
            Ok(Answer::new(record.violations, true, record))
        }))
    }
}
