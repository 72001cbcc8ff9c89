//! A large synthetic model.

mod alibaba;
mod yaml;

use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Style, limits};
use schemars::JsonSchema;
use serde::Serialize;

request! {
    /// Creates a model with a call graph like those of Alibaba's microservices. It reads nothing of the project.
    SyntheticRequest {
        /// The number of services.
        services: u32 = 100,
        /// The seed of the call graph: the same number gives the same model on every machine.
        seed: u64 = 1,
    }
}

/// A synthetic model.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SyntheticModel {
    /// Its text.
    pub model: String,
}

impl Question for SyntheticRequest {
    type Result = SyntheticModel;

    fn prepare(self, _: &Project) -> Result<Job<SyntheticModel>, Error> {
        limits::check("services", self.services, limits::SERVICES)?;
        Ok(Job::unsaved(Vec::new(), move |_| {
            let model = yaml::model(self.services, self.seed);
            Ok(Answer::plain(SyntheticModel { model }))
        }))
    }
}

impl Render for SyntheticModel {
    fn page(&self, _: &Style) -> String {
        self.model.clone()
    }
}
