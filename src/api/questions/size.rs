//! The fewest instances with which a model meets its objectives.

use crate::range::{self, CapacityRange};
use crate::request::request;
use crate::values::values;
use crate::{Answer, Destination, Error, Job, Project, Question, Set, Written, limits};
use study::TimeLimit;
use study::advice::ModelFile;
use study::assumptions::Assumed;
use study::assumptions::untried_ranges;
use study::size::{Size, SizePlan, Survive, Varied};

request! {
    /// Finds the fewest instances, or the cheapest if they have a `price`, with which the model meets its SLOs.
    SizeRequest with flags {
        /// The SLOs must also be met while any one `instance`, `node` or `zone` is down.
        #[arg(value_name = "PLACE")]
        survive: Option<Survive>,
        /// Size this number instead of the instances of all services, such as `services.db.workers` or
        /// `services.db.workers=4..200`.
        #[arg(value_name = "PATH")]
        vary: Vec<Written<Varied>>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// Leave out the model's own faults, deployments and config changes.
        calm: bool,
        /// Simulate the whole load profile, instead of a steady load at its peak.
        whole_run: bool,
        /// Maximum number of replications of each case.
        #[range(limits::REPLICATIONS_FOR_INTERVAL)]
        max_replications: u32 = 32,
        /// Use the assumed values as they are, and skip the sensitivity check of their ranges.
        as_assumed: bool,
        /// Stop after this time, such as `30s`, and show the results so far.
        #[arg(value_name = "TIME")]
        time: Option<Written<TimeLimit>>,
    }
}

impl Question for SizeRequest {
    type Result = Size;

    fn prepare(self, project: &Project) -> Result<Job<Size>, Error> {
        self.check_ranges()?;
        let input = project.input()?;
        let sets = super::capacity::calm_if(self.calm, &input, project.sets_and(None))?;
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
        let plan = SizePlan {
            vary: values(&self.vary),
            survive: self.survive,
            seed: self.seed,
            max_replications: self.max_replications,
            whole_run: self.whole_run,
            as_assumed: self.as_assumed,
        };
        let destination = Destination::new(format!("{}-size", loaded.model.name), &input.file);
        let project = project.clone();
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of([&loaded.model]);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let range = (!plan.as_assumed)
                .then(|| CapacityRange::of(&input, &sets, &loaded, progress))
                .flatten();
            let name = input.file.display().to_string();
            let file = ModelFile::new(&name, &loaded, &sets);
            let mut record = study::size::size(&input.template, &loaded, file, &plan, progress)
                .map_err(|error| Error::located(error, &input.file, &loaded))?;
            let remedy = record.remedy.iter_mut().map(|it| &mut it.fix.advice);
            super::export::add_to(remedy.chain([&mut record.advice]), &project, &input, &sets);
            if let Some(range) = &range {
                let mut ranges = untried_ranges(&[Assumed::new(&input.template, &sets, &loaded)]);
                range.add_to(&mut ranges, None, &loaded);
                record.assumptions = ranges;
            }
            if model::has_disturbances(&loaded.model) {
                record.warnings.push(super::capacity::OWN_FAULTS.to_owned());
            }
            record
                .warnings
                .splice(..0, range::warnings(range.as_ref(), &input, &loaded));
            Ok(Answer::new(record.violations, true, record))
        })
        .with_real_code(real_code)
        .within(time))
    }
}
