//! The cures of a model as an interactive page offers them.

use super::outline::check_size;
use crate::request::request;
use crate::{Answer, Error, ExplainRequest, ExplainResult, Job, Project, Question, Render, Style};
use report::view::Offers;
use schemars::JsonSchema;
use serde::Serialize;

request! {
    /// Searches for fixes as `explain` does, and words them for an interactive page.
    CuresRequest {}
}

/// Each fix in words, and with its changes.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct CuresResult {
    #[serde(flatten)]
    #[schemars(with = "std::collections::BTreeMap<String, serde_json::Value>")]
    offers: Offers,
    #[serde(skip)]
    explained: ExplainResult,
}

impl Question for CuresRequest {
    type Result = CuresResult;

    fn prepare(self, project: &Project) -> Result<Job<CuresResult>, Error> {
        let input = project.input()?;
        check_size(&input.model(&project.sets)?.model)?;
        let job = ExplainRequest::default().prepare(project)?;
        let asked = project.sets.clone();
        Ok(Job::unsaved(input.warnings(), move |progress| {
            let explained = job.answer(progress)?.result;
            let explanation = &explained.explanation;
            let search = explanation.search.clone().unwrap_or_default();
            let offers = Offers::new(&explanation.cures, &search, &asked);
            Ok(Answer::new(
                search.violations,
                true,
                CuresResult { offers, explained },
            ))
        }))
    }
}

impl Render for CuresResult {
    fn page(&self, style: &Style) -> String {
        self.explained.page(style)
    }
}
