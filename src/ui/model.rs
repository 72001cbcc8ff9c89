//! The model with which a page starts.

use crate::Error;
use api::{Change, EditRequest, Progress, Project};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

/// A model with all that it needs, for a page.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Model {
    /// The name of its file, without a folder.
    pub(crate) name: String,
    pub(crate) text: String,
    /// The texts of the files that it names.
    #[serde(default)]
    pub(crate) files: BTreeMap<String, String>,
    pub(crate) title: Option<String>,
}

impl Model {
    pub(crate) fn new(name: &str, text: String) -> Self {
        Self {
            name: name.to_owned(),
            text,
            files: BTreeMap::new(),
            title: None,
        }
    }

    /// Reads a model and the files that it names.
    ///
    /// # Errors
    /// One cannot be read, or the model has mistakes.
    pub fn open(path: &Path) -> Result<Self, Error> {
        Self::changed(Project::open(path), path, Vec::new())
    }

    /// The model of the run in a result folder, with the changes of that run in its text.
    ///
    /// # Errors
    /// The folder has no run, or a file that the model names is no longer where it was.
    pub fn of_run(folder: &Path) -> Result<Self, Error> {
        let kinds = api::study::folder::results(folder);
        if let Some(kind) = kinds.first()
            && !kinds.contains(&api::study::ResultKind::Run)
        {
            return Err(Error::Input(format!(
                "`{}` has the result of `stormglass {}`; a live report needs that of `stormglass run`, or a model file",
                folder.display(),
                kind.command()
            )));
        }
        let run = api::disk::read_run(folder)?;
        let path = Path::new(&run.manifest().model.file);
        let sets = run.manifest().set.iter();
        let sets = sets.filter_map(|set| set.split_once('='));
        let changes = sets.map(|(path, value)| Change::new(path, value));
        let project = Project::open(path).with_file(path, run.model_text());
        Self::changed(project, path, changes.collect())
    }

    /// With this title in place of the model's name.
    #[must_use]
    pub fn titled(self, title: Option<String>) -> Self {
        Self { title, ..self }
    }

    fn changed(project: Project, path: &Path, changes: Vec<Change>) -> Result<Self, Error> {
        let mut request = EditRequest::default();
        request.changes = changes;
        let text = project.ask(request, &Progress::new())?.result.text;
        Ok(Self {
            files: project.with_file(path, &*text).data_files()?,
            ..Self::new(&file_name(path), text.replace("\r\n", "\n"))
        })
    }
}

pub(crate) fn file_name(path: &Path) -> String {
    let name = path.file_name().unwrap_or_default();
    name.to_string_lossy().into_owned()
}
