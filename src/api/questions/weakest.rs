//! The smallest sets of faults that hurt.

use super::scenarios;
use crate::request::request;
use crate::{
    Answer, Destination, Error, File, Job, Project, Question, Render, Style, Written, limits,
};
use report::{About, Document};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use study::TimeLimit;
use study::advice::ModelFile;
use study::weakest::{Kind, Scope, Weakest, WeakestPlan};

request! {
    /// Finds the tipping points of a model, and the smallest sets of faults that break an SLO.
    WeakestRequest with flags {
        /// Only these kinds of faults: `refusing` (a crash), `silent`, `paused`, `slow`, `failing`, `surge`, `failover`,
        /// `restart`, `bad_push`, or the model's `own`; by default all.
        #[arg(value_name = "KIND,…", value_delimiter = ',')]
        kinds: Vec<Kind>,
        /// Only these places: `instance`, `node`, `zone`, `dependency` (a whole service), `part` (a service in one zone);
        /// by default all.
        #[arg(value_name = "PLACE,…", value_delimiter = ',')]
        places: Vec<Scope>,
        /// The largest number of faults in a set.
        #[range(limits::FAULTS_IN_A_SET)]
        max_faults: u32 = WeakestPlan::default().max_faults,
        /// Scales the search's budget of simulation runs.
        #[arg(value_name = "FACTOR", value_parser = factor)]
        effort: f64 = WeakestPlan::default().effort,
        /// Search one of the model's `scenarios`.
        #[arg(value_name = "NAME")]
        scenario: Option<String>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Use the assumed values as they are, and skip the sensitivity check of their ranges.
        as_assumed: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
        /// Print every tipping point with its command, and the ranking by downtime.
        verbose: bool,
    }
}

/// The tipping points, and the sets of faults that break an SLO.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct WeakestResult {
    /// What was found.
    pub record: Weakest,
    #[serde(skip)]
    verbose: bool,
}

impl WeakestResult {
    fn document(&self) -> Document {
        if self.verbose {
            report::verbose_weakest_document(&self.record)
        } else {
            report::weakest_document(&self.record)
        }
    }
}

impl Render for WeakestResult {
    fn page(&self, style: &Style) -> String {
        self.document().page(style)
    }

    fn markdown(&self) -> String {
        self.document().markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::weakest_files(&self.record)?)
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        Some(report::verbose_weakest_document(&self.record).html(&About::titled(title)))
    }
}

fn factor(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(factor) if factor > 0.0 && factor.is_finite() => Ok(factor),
        _ => Err(format!("must be a number above 0, not {text}")),
    }
}

impl Question for WeakestRequest {
    type Result = WeakestResult;

    fn prepare(self, project: &Project) -> Result<Job<WeakestResult>, Error> {
        self.check_ranges()?;
        factor(&self.effort.to_string()).map_err(|why| Error::input(why).of_key("effort"))?;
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
        plan.finds_tipping_points = true;
        plan.as_assumed = self.as_assumed;
        let destination = Destination::new(format!("{}-weakest", loaded.model.name), &input.file);
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of([&loaded.model]);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let name = input.file.display().to_string();
            let file = ModelFile::new(&name, &loaded, &sets);
            let mut record =
                study::weakest::weakest(&input.template, &loaded, file, &plan, progress)
                    .map_err(|error| Error::located(error, &input.file, &loaded))?;
            record.warnings.splice(..0, crate::range::doubts([&loaded]));
            let (violations, verbose) = (record.violations, self.verbose);
            Ok(Answer::new(
                violations,
                true,
                WeakestResult { record, verbose },
            ))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
