//! The data that has to go with a model when it is passed on.

use crate::project::normalized;
use crate::request::request;
use crate::{Answer, Error, Job, Project, Question, Render, Style};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;

request! {
    /// Copies the tables that the model names, with only the columns that it reads.
    TablesRequest {
        /// An earlier text of the model, whose columns are kept as well.
        before: Option<String>,
    }
}

/// Tables that have only what a model reads.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Tables {
    /// Their texts, by their names in the project.
    pub files: BTreeMap<String, String>,
}

impl Question for TablesRequest {
    type Result = Tables;

    fn prepare(self, project: &Project) -> Result<Job<Tables>, Error> {
        let mut columns = project.used_columns(&project.input()?.template)?;
        // An earlier text with errors is not run, and so needs nothing.
        let before = self
            .before
            .and_then(|text| project.template_of(text, &project.file).ok());
        columns.extend(
            before
                .iter()
                .flat_map(|it| project.used_columns(it))
                .flatten(),
        );
        let files = project.tables(columns)?.into_iter().map(|(path, text)| {
            let name = normalized(&project.folder_of_main().join(path));
            (name.display().to_string(), text)
        });
        let files = files.collect();
        Ok(Job::unsaved(Vec::new(), |_| {
            Ok(Answer::plain(Tables { files }))
        }))
    }
}

impl Render for Tables {
    fn page(&self, _: &Style) -> String {
        self.files.keys().map(|name| format!("{name}\n")).collect()
    }
}
