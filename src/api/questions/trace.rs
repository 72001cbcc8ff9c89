//! Single requests of one replication, step by step.

use crate::request::request;
use crate::{Answer, Destination, Error, Job, Project, Question, Set, limits};
use study::trace::TraceOptions;
use study::trace::record::Traces;

request! {
    /// Follows single requests: the slowest, and some that failed.
    TraceRequest with flags {
        /// Number of slowest successful requests to show, at most 1,000.
        #[range(limits::TRACES)]
        slowest: u32 = 5,
        /// Number of failed requests to show, at most 1,000; they are sampled across kinds of failure and time.
        #[range(limits::TRACES)]
        failed: u32 = 5,
        /// Only requests of this workload.
        #[arg(value_name = "NAME")]
        workload: Option<String>,
        /// Random seed; by default the model's.
        #[arg(value_name = "N")]
        seed: Option<u64>,
        /// The replication to follow, counted from 0.
        #[arg(value_name = "N")]
        replication: u32 = 0,
    }
}

impl Question for TraceRequest {
    type Result = Traces;

    fn prepare(self, project: &Project) -> Result<Job<Traces>, Error> {
        self.check_ranges()?;
        let input = project.input()?;
        let seed = self.seed.map(|n| Set::new("run.seed", n.to_string()));
        let loaded = input.model(&project.sets_and(seed))?;
        let options = TraceOptions {
            slowest: self.slowest,
            failed: self.failed,
            replication: self.replication,
            workload: self.workload,
        };
        let destination = Destination::new(format!("{}-trace", loaded.model.name), &input.file);
        let real_code = crate::real_code::of([&loaded.model]);
        Ok(Job::new(input.warnings(), destination, move |progress| {
            let traces = study::trace::trace(&loaded.model, &options, progress);
            let traces = traces.map_err(|error| Error::located(error, &input.file, &loaded))?;
            Ok(Answer::plain(traces))
        })
        .with_real_code(real_code))
    }
}
