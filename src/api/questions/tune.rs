//! The best setting of a model's policies, or of an experiment's space, that meets the SLOs.

use crate::request::request;
use crate::{Answer, Destination, Error, Job, Project, Question, Written, limits};
use study::advice::ModelFile;
use study::tune::{Tune, TunePlan};
use study::{StudyError, TimeLimit};

request! {
    /// Finds the best setting of a model's policies, or of what an experiment varies.
    ///
    /// The project's main file is the model or the experiment. For a model, the default goal is to meet its SLOs.
    TuneRequest with flags {
        /// Make this small: a metric, a varied path, or `cost`. `*.latency.p99` is the mean of all workloads. Two goals
        /// give their Pareto front.
        #[arg(value_name = "GOAL")]
        minimize: Vec<String>,
        /// Make this large.
        #[arg(value_name = "GOAL")]
        maximize: Vec<String>,
        /// Number of settings to try; for a model, after each value was tried alone.
        #[range(limits::SETTINGS)]
        settings: u32 = 60,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Maximum number of replications of a setting in each case.
        #[range(limits::REPLICATIONS_FOR_INTERVAL)]
        max_replications: u32 = 64,
        /// Use the assumed values as they are, and skip the sensitivity check of their ranges.
        as_assumed: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
    }
}

impl Question for TuneRequest {
    type Result = Tune;

    fn prepare(self, project: &Project) -> Result<Job<Tune>, Error> {
        self.check_ranges()?;
        let mut plan = TunePlan::default();
        let small = self.minimize.into_iter().map(|name| (name, false));
        let large = self.maximize.into_iter().map(|name| (name, true));
        plan.goals = small.chain(large).collect();
        let (input, experiment) = project.model_or_experiment()?;
        if plan.goals.len() > 2 {
            let why = format!(
                "there must be one or two goals to minimize or maximize, not {}",
                plan.goals.len()
            );
            return Err(Error::input(why).help("limit further metrics with SLOs under `slo`"));
        }
        if plan.goals.is_empty() && experiment.is_some() {
            let help =
                "name a metric with `--minimize` or `--maximize`, such as `users.availability`";
            return Err(Error::input("an experiment needs one or two goals").help(help));
        }
        plan.settings = self.settings;
        plan.seed = self.seed;
        plan.max_replications = self.max_replications;
        plan.as_assumed = self.as_assumed;
        let sets = (experiment.as_ref())
            .map_or(&project.sets, |experiment| &experiment.set)
            .clone();
        let loaded = input.model(&sets)?;
        let (name, main) = (project.source(&input.file).file, project.file.clone());
        let folder =
            (experiment.as_ref()).map_or(&loaded.model.name, |experiment| &experiment.name);
        let destination = Destination::new(format!("{folder}-tune"), &main);
        let project = project.clone();
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of([&loaded.model]);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let (template, file) = (&input.template, ModelFile::new(&name, &loaded, &sets));
            let record = match &experiment {
                Some(experiment) => {
                    study::tune::tune(template, &loaded, file, experiment, &plan, progress)
                }
                None => study::tune_policies(template, &loaded, file, &plan, progress),
            };
            let mut record = record.map_err(|error| match error {
                StudyError::InvalidModel(report) => report.into(),
                StudyError::Stopped => error.into(),
                error => Error::from(error).in_file(&main),
            })?;
            let advice = record.nearest.iter_mut().chain([&mut record.advice]);
            super::export::add_to(advice, &project, &input, &sets);
            record.warnings.splice(..0, crate::range::doubts([&loaded]));
            Ok(Answer::new(record.violations, true, record))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
