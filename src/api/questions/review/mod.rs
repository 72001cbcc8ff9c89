//! A capacity review of a model.

mod demand;

use crate::measured::measurements;
use crate::range::{self, CapacityRange};
use crate::request::request;
use crate::{Agreement, Answer, Destination, Error, Job, Project, Question, Set, Written};
use std::path::PathBuf;
use study::TimeLimit;
use study::advice::ModelFile;
use study::review::{Growth, Measurements, Month, Review, ReviewOutcome, ReviewPlan};
use study::size::Survive;

const MAX_EFFORT: f64 = 100.0;

request! {
    /// Reviews a model: whether it meets its SLOs, until when, what runs out first, and what to buy.
    ReviewRequest with flags {
        /// How fast the load grows: a share per `week`, `month`, `quarter` or `year`, such as `5%/month` or `-2%/month`. Give a workload its own by `buyers=8%/month`; several rates are separated by commas.
        #[arg(value_name = "SHARE/PERIOD", allow_hyphen_values = true, action = clap::ArgAction::Append)]
        growth: Option<Written<Growth>>,
        /// A month whose demand is multiplied, such as `2028-02=3x`.
        #[arg(value_name = "MONTH=FACTOR")]
        peak: Vec<String>,
        /// Your own forecast: a CSV or `.xlsx` file with the peak requests per second, minute or hour of each month or quarter, in all or by workload.
        #[arg(value_name = "FILE")]
        demand: Option<PathBuf>,
        /// The name of the workbook's sheet with the forecast, if several may be it.
        #[arg(value_name = "SHEET")]
        demand_sheet: Option<String>,
        /// The heading or the number of the forecast's column with the demand, if several may be it.
        #[arg(value_name = "COLUMN")]
        demand_column: Option<String>,
        /// The reserve that the plan keeps above the demand; by default `5%`.
        #[arg(value_name = "SHARE", allow_hyphen_values = true)]
        margin: Option<String>,
        /// Plan for the SLOs to be met while any one `instance`, `node` or `zone` is down.
        #[arg(value_name = "PLACE")]
        survive: Option<Survive>,
        /// The month from which the load grows, such as `2027-03`; by default the current one, or the first of a forecast that begins later.
        #[arg(value_name = "MONTH")]
        start: Option<Written<Month>>,
        /// Traces of the real system, to show how well the model agrees with it.
        #[arg(value_name = "TRACES", num_args = 1..)]
        against: Vec<PathBuf>,
        /// Multiplies the length of the runs; by default 1.
        #[arg(value_name = "FACTOR")]
        effort: Option<f64>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Only run the model with its assumed values, and do not try their ranges.
        as_assumed: bool,
        /// Skip the study of resilience: deployments, dependencies, surges, downtime and their fixes.
        no_risks: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
    }
}

impl Question for ReviewRequest {
    type Result = Review;

    fn prepare(self, project: &Project) -> Result<Job<Review>, Error> {
        self.check_ranges()?;
        if let Some(effort) = self.effort.filter(|it| !(*it > 0.0 && *it <= MAX_EFFORT)) {
            let why = format!("must be above 0 and at most {MAX_EFFORT}, not {effort}");
            return Err(Error::input(why).of_key("effort"));
        }
        let input = project.input()?;
        let sets = project.sets_and(self.seed.map(|seed| Set::new("run.seed", seed.to_string())));
        let loaded = input.model(&sets)?;
        if self.survive == Some(Survive::Zone) && loaded.model.zones.len() < 2 {
            let why = "the model has only one zone; add `zones`, as in `zones: {a: {nodes: 3}, b: {nodes: 3}}`, or plan for the loss of an `instance`";
            return Err(Error::input(why).of_key("survive"));
        }
        let mut measured = None;
        if !self.against.is_empty() {
            // The traces are of the model's own load.
            let own = Vec::from_iter(sets.iter().filter(|set| set.path != "run.load").cloned());
            let model = input.model(&own)?.model;
            let (traced, steps) = measurements(&model, project, &self.against)?;
            if traced.is_empty() {
                let why = "a review takes traces; compare the model with a load test by `validate`";
                return Err(Error::input(why).of_key("against"));
            }
            let unused = steps.all.first().map(|step| step.measured.source.clone());
            measured = Some((traced, model, unused));
        }
        let mut plan = ReviewPlan::default();
        let warnings = self.add_demand(&mut plan, project, &loaded.model)?;
        plan.against = Vec::from_iter(self.against.iter().map(|it| it.display().to_string()));
        plan.survive = self.survive;
        plan.effort = self.effort;
        plan.as_assumed = self.as_assumed;
        plan.skips_risks = self.no_risks;
        let destination = Destination::new(format!("{}-review", loaded.model.name), &input.file);
        let project = project.clone();
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of([&loaded.model]);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let range = (!plan.as_assumed)
                .then(|| CapacityRange::of(&input, &sets, &loaded, progress))
                .flatten();
            let located = |error| Error::located(error, &input.file, &loaded);
            let agreement = measured.map(|(traced, model, unused)| {
                let mut found = Agreement::of(model, &traced, progress)?;
                let unused =
                    unused.map(|file| format!("{file}: only `validate` compares steps of load"));
                found.undecided.extend(unused);
                Ok(found)
            });
            let agreement = agreement.transpose().map_err(located)?;
            let name = input.file.display().to_string();
            let file = ModelFile::new(&name, &loaded, &sets);
            let mut record = study::review::review(&input.template, &loaded, file, &plan, progress)
                .map_err(located)?;
            super::export::add_to(record.all_advice(), &project, &input, &sets);
            if let Some(range) = &range {
                let found = record.headroom.as_ref().map(|headroom| &headroom.capacity);
                range.add_to(&mut record.assumptions, found, &loaded);
                let peak = record.peak().and_then(|row| row.load);
                let is_met = matches!(record.outcome, ReviewOutcome::Holds | ReviewOutcome::AtRisk);
                if is_met && peak.is_some_and(|peak| range.contains(peak)) {
                    record.outcome = ReviewOutcome::Unclear;
                }
            }
            record.measurements = agreement.map(|it| Measurements::new(&it.figures, it.undecided));
            record.warnings.splice(
                ..0,
                warnings
                    .into_iter()
                    .chain(range::warnings(range.as_ref(), &input, &loaded)),
            );
            Ok(Answer::new(record.violations, true, record))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
