//! The only files that the server writes: the model that it was started with, and new ones beside it.

use super::failure;
use super::file::{ModelFile, Saved};
use crate::{Error, Model};
use serde::Deserialize;
use serde_json::{Value as Json, json};
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

pub(super) struct ModelFiles {
    /// The folder of the first model, or else the working directory.
    folder: PathBuf,
    /// The name of the model that the server was started with.
    first: Option<String>,
    open: Mutex<Vec<ModelFile>>,
}

/// The body of `/save`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Save {
    name: Option<String>,
    text: String,
    /// The text that the page has last read or saved; `null` overwrites any.
    #[serde(deserialize_with = "Option::deserialize")]
    expected: Option<String>,
}

/// The body of `/read`.
#[derive(Deserialize)]
pub(super) struct Named {
    name: String,
}

impl ModelFiles {
    pub(super) fn new(model: Option<&Path>) -> Result<Self, Error> {
        let file = model.map(ModelFile::open).transpose()?;
        Ok(Self {
            folder: model
                .and_then(Path::parent)
                .map(Path::to_owned)
                .unwrap_or_default(),
            first: file.as_ref().map(|file| file.name.clone()),
            open: Mutex::new(Vec::from_iter(file)),
        })
    }

    /// As it is now; its text is empty if its file is not there.
    pub(super) fn first(&self) -> Result<Option<Model>, String> {
        let model = |name: &String| match self.open()[0].text() {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                Err(format!("cannot read `{name}`: {error}"))
            }
            text => Ok(Model::new(name, text.unwrap_or_default())),
        };
        self.first.as_ref().map(model).transpose()
    }

    pub(super) fn read(&self, Named { name }: &Named) -> Json {
        self.with(Some(name), |file| match file.text() {
            Ok(text) => json!({"text": text}),
            Err(error) => failure("system", format!("cannot read `{name}`: {error}")),
        })
    }

    pub(super) fn save(&self, save: &Save) -> Json {
        self.with(save.name.as_ref().or(self.first.as_ref()), |file| {
            let name = &file.name;
            match file.save(&save.text, save.expected.as_deref()) {
                Ok(Saved::Yes) => json!({"saved": name}),
                Ok(Saved::Conflict(text)) => {
                    let why =
                        format!("`{name}` was changed by another program; nothing was written");
                    let mut reply = failure("conflict", why);
                    reply["error"]["text"] = text.into();
                    reply
                }
                Err(error) => failure("system", format!("cannot write `{name}`: {error}")),
            }
        })
    }

    /// Replaces no file, and makes none that is hidden, in another folder, or not YAML.
    pub(super) fn create(&self, Model { name, text, .. }: &Model) -> Json {
        let is_plain = name
            .chars()
            .all(|letter| letter.is_alphanumeric() || " -_.".contains(letter));
        if !is_plain || name.starts_with('.') || !super::file::is_yaml(name) {
            let allowed = "use letters, digits, spaces, `-` and `_`, and the ending `.yaml`";
            return failure(
                "input",
                format!("`{name}` is not a name for a model: {allowed}"),
            );
        }
        let path = self.folder.join(name);
        let written = File::create_new(&path).map(drop).and_then(|()| {
            let file = ModelFile::open(&path).map_err(std::io::Error::other);
            let file = file.and_then(|file| file.save(text, None).map(|_| file));
            file.inspect_err(|_| drop(fs::remove_file(&path)))
        });
        match written {
            Ok(file) => {
                self.open().push(file);
                json!({"saved": std::path::absolute(&path).unwrap_or(path).display().to_string()})
            }
            Err(error) if error.kind() == ErrorKind::AlreadyExists => failure(
                "input",
                format!("`{name}` is already there; choose another name"),
            ),
            Err(error) => failure("system", format!("cannot write `{name}`: {error}")),
        }
    }

    fn with(&self, name: Option<&String>, reply: impl FnOnce(&ModelFile) -> Json) -> Json {
        let open = self.open();
        let file = open.iter().find(|file| Some(&file.name) == name);
        file.map_or_else(
            || failure("input", "this page was not opened with that file"),
            reply,
        )
    }

    fn open(&self) -> MutexGuard<'_, Vec<ModelFile>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
