//! The load above which a system does not recover from a fault.

use crate::request::request;
use crate::{Answer, Destination, Error, Job, Project, Question, Set, limits};
use crate::{PositiveDuration, Share, StabilityLoad, Vary, Written};
use study::stability::{Stability, StabilityPlan};
use study::{Load, TimeLimit};

request! {
    /// Runs the faults of the model at increasing loads, and finds the load above which it does not recover.
    StabilityRequest with flags {
        /// The one workload whose load is varied and whose recovery is measured; by default all that have a rate.
        #[arg(value_name = "NAME")]
        workload: Option<String>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// The loads to try, such as `100/s` or `2x`; by default evenly up to the capacity.
        #[arg(long = "load", visible_alias = "loads", value_name = "LOAD,…", value_delimiter = ',')]
        loads: Vec<Written<StabilityLoad>>,
        /// Number of loads to try, unless the loads are given.
        #[arg(conflicts_with = "loads")]
        #[range(limits::STABILITY_POINTS)]
        points: u32 = 10,
        /// How long the faults last, such as `10s`; by default as in the model.
        #[arg(long = "trigger", value_name = "DURATION,…", value_delimiter = ',')]
        triggers: Vec<Written<PositiveDuration>>,
        /// Repeat everything for each value of a setting, such as `services.db.workers=4,8`.
        #[arg(visible_alias = "for-each", value_name = "PATH=VALUE,…")]
        vary: Option<Written<Vary>>,
        /// Number of replications for each load and trigger.
        #[range(limits::REPLICATIONS)]
        replications: u32 = 4,
        /// Minimum success rate at which the system counts as recovered.
        #[arg(value_name = "SHARE")]
        healthy: Written<Share> = Written::known("90%"),
        /// Width of the interval around the boundary, as a share of the load.
        #[arg(value_name = "SHARE")]
        within: Written<Share> = Written::known("5%"),
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
    }
}

impl Question for StabilityRequest {
    type Result = Stability;

    fn prepare(self, project: &Project) -> Result<Job<Stability>, Error> {
        self.check_ranges()?;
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
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of(settings.iter().map(|(_, model)| model));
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
            let others = Load::of(&first.model, None).map_or(0.0, |all| all.own() - load.own());
            let totals = record.loads.iter().map(|varied| varied + others);
            record
                .warnings
                .splice(..0, crate::range::doubts_at(&first, totals));
            Ok(Answer::new(record.violations, true, record))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
