//! A run as an interactive page shows it.

use super::outline::check_size;
use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Style, limits};
use report::view::{Snapshot, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value as Json;
use study::Options;
use study::assumptions::Assumed;
use study::assumptions::set_assumptions;
use study::assumptions::untried_ranges;
use study::record::RunRecord;

request! {
    /// Runs the model as it is assumed, and draws the result for an interactive page.
    ViewRequest {
        /// The number of replications, whatever the model says.
        replications: u32 = 1,
        /// The `snapshot` of an earlier view, which is then shown beside this one.
        before: Option<Json>,
    }
}

/// The verdict, the charts and the causes of failures as HTML, and the state of each part over time.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ViewResult {
    #[serde(flatten)]
    #[schemars(with = "std::collections::BTreeMap<String, Json>")]
    view: View,
    #[serde(skip)]
    record: RunRecord,
}

impl Question for ViewRequest {
    type Result = ViewResult;

    fn prepare(self, project: &Project) -> Result<Job<ViewResult>, Error> {
        limits::check("replications", self.replications, limits::REPLICATIONS)?;
        let invalid =
            |error| Error::input(format!("this is not a snapshot: {error}")).of_key("before");
        let before = self.before.map(serde_json::from_value::<Snapshot>);
        let before = before.transpose().map_err(invalid)?.unwrap_or_default();
        let input = project.input()?;
        let loaded = input.model(&project.sets)?;
        check_size(&loaded.model)?;
        let assumed = untried_ranges(&[Assumed::new(&input.template, &project.sets, &loaded)]);
        let options = Options {
            replications: Some(self.replications),
            ..Options::default()
        };
        Ok(Job::unsaved(input.warnings(), move |progress| {
            let mut record = study::run(&loaded.model, &options, progress)?;
            set_assumptions(&mut record, assumed);
            record.warnings.splice(..0, crate::range::doubts([&loaded]));
            let (view, violations) = (View::new(&record, &before), record.violations.len() as u64);
            Ok(Answer::new(violations, true, ViewResult { view, record }))
        }))
    }
}

impl Render for ViewResult {
    fn page(&self, style: &Style) -> String {
        report::run_page(&self.record, None, style)
    }
}
