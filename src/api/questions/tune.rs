//! The best setting of an experiment's space that meets the objectives.

use crate::question::request;
use crate::{Answer, Destination, Error, Job, Project, Question, limits};
use study::StudyError;
use study::advice::ModelFile;
use study::tune::{Tune, TunePlan};

request! {
    /// Finds the best setting that meets the objectives, of the experiment that is the project's main file. Two goals give
    /// the front.
    TuneRequest {
        /// Goals to make small: metrics, varied paths, or `cost`.
        minimize: Vec<String>,
        /// Goals to make large.
        maximize: Vec<String>,
        /// The number of settings to try.
        settings: u32 = 60,
        /// The random seed; by default the model's.
        seed: Option<u64>,
        /// The maximum number of replications of a setting in each case.
        max_replications: u32 = 64,
        /// Does not try the ranges of assumed values.
        as_assumed: bool,
    }
}

impl Question for TuneRequest {
    type Result = Tune;

    fn prepare(self, project: &Project) -> Result<Job<Tune>, Error> {
        limits::check("settings", self.settings, limits::SETTINGS)?;
        let enough = limits::REPLICATIONS_FOR_INTERVAL;
        limits::check("max_replications", self.max_replications, enough)?;
        let mut plan = TunePlan::default();
        let small = self.minimize.into_iter().map(|name| (name, false));
        let large = self.maximize.into_iter().map(|name| (name, true));
        plan.goals = small.chain(large).collect();
        if let count @ (0 | 3..) = plan.goals.len() {
            let why =
                format!("there must be one or two goals to minimize or maximize, not {count}");
            return Err(Error::input(why).help("limit further figures with objectives under `slo`"));
        }
        plan.settings = self.settings;
        plan.seed = self.seed;
        plan.max_replications = self.max_replications;
        plan.as_assumed = self.as_assumed;
        let (experiment, _) = project.experiment()?;
        let input = project.input_of(&experiment.model)?;
        let loaded = input.model(&experiment.set)?;
        let (name, main) = (project.source(&experiment.model).file, project.file.clone());
        let destination = Destination::new(format!("{}-tune", experiment.name), &main);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let file = ModelFile::new(&name, &loaded, &experiment.set);
            let record =
                study::tune::tune(&input.template, &loaded, file, &experiment, &plan, progress);
            let mut record = record.map_err(|error| match error {
                StudyError::InvalidModel(report) => report.into(),
                StudyError::Stopped => error.into(),
                error => Error::from(error).in_file(&main),
            })?;
            record.warnings.splice(..0, model::doubts([&loaded]));
            Ok(Answer::new(record.violations, true, record))
        }))
    }
}
