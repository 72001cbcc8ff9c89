//! A commented model to start from, or a large synthetic one.

pub mod alibaba;
mod yaml;

use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, STARTER, Style, limits};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

request! {
    /// Creates a commented model and an experiment to start from, or a synthetic model. It reads nothing of the project.
    NewRequest with flags {
        /// Create a synthetic model instead, with a call graph like that of a real system.
        #[arg(value_enum, value_name = "SYSTEM")]
        like: Option<KnownSystem>,
        /// Number of services of the synthetic model, from 1 to 10000.
        #[arg(requires = "like")]
        #[range(limits::SERVICES)]
        services: u32 = 100,
        /// Seed of the call graph: the same number gives the same model on every machine.
        #[arg(value_name = "N", requires = "like")]
        seed: u64 = 1,
    }
}

/// A real system with published statistics.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[cfg_attr(feature = "flags", derive(clap::ValueEnum))]
#[serde(rename_all = "snake_case")]
pub enum KnownSystem {
    /// Alibaba's microservices, from the traces of 2021 and 2022.
    Alibaba,
}

/// The texts of new files.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct NewResult {
    /// The text of `model.yaml`.
    pub model: String,
    /// The text of `experiment.yaml`; a synthetic model has none.
    pub experiment: Option<String>,
}

impl Question for NewRequest {
    type Result = NewResult;

    fn prepare(self, _: &Project) -> Result<Job<NewResult>, Error> {
        self.check_ranges()?;
        Ok(Job::unsaved(Vec::new(), move |_| {
            let [(_, model), (_, experiment)] = STARTER;
            let (model, experiment) = match self.like {
                Some(KnownSystem::Alibaba) => (yaml::model(self.services, self.seed), None),
                None => (model.to_owned(), Some(experiment.to_owned())),
            };
            Ok(Answer::plain(NewResult { model, experiment }))
        }))
    }
}

impl Render for NewResult {
    fn page(&self, _: &Style) -> String {
        self.model.clone()
    }
}
