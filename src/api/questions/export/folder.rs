//! The folder of an import. A model may come from anyone, so its paths lead to no file outside of that.

use crate::{Error, Project};
use import::Exporter;
use std::io::ErrorKind;
use std::path::{Component, Path, PathBuf};

pub(super) struct ImportFolder {
    /// Reads only what is in the folder.
    project: Project,
    /// Where it is, with and without symbolic links; an import may have had whole paths.
    roots: Vec<PathBuf>,
    /// What the import read from standard input.
    pub(super) rendered: Option<String>,
    /// Says where the diff applies, unless that is where the user expects it.
    pub(super) note: Option<String>,
}

impl ImportFolder {
    /// The folder that is named; otherwise the current one or, if it has none of the files, that of the model.
    pub(super) fn new(
        project: &Project,
        named: Option<&Path>,
        exporter: &Exporter,
    ) -> Result<Self, Error> {
        let of = |project: Project, roots| Self {
            project,
            roots,
            rendered: None,
            note: None,
        };
        #[cfg(feature = "files")]
        if project.is_on_disk(Path::new("")) || project.is_fenced() {
            let at = |path: &Path| {
                if !project.is_on_disk(path) {
                    let why = format!("`{}` is outside of the model's folder", path.display());
                    return Err(Error::input(why).of_key("folder"));
                }
                let roots = [std::path::absolute(path), path.canonicalize()];
                Ok::<_, Error>(of(
                    Project::in_folder(path)?,
                    roots.into_iter().flatten().collect(),
                ))
            };
            let current = Some(Path::new(".")).filter(|it| project.is_on_disk(it));
            let first = at(named.or(current).unwrap_or(project.folder_of_main()))?;
            let beside = project
                .file
                .parent()
                .filter(|_| named.is_none() && !first.has_any(exporter));
            let other = beside.and_then(|path| {
                let note = Some(format!("the diff applies in `{}`", path.display()));
                Some(Self {
                    note,
                    ..at(path).ok()?
                })
            });
            return Ok(other.filter(|it| it.has_any(exporter)).unwrap_or(first));
        }
        if named.is_some() {
            return Err(
                Error::input("this project is not on disk: give it the files").of_key("folder"),
            );
        }
        let _ = exporter;
        Ok(of(project.clone(), Vec::new()))
    }

    pub(super) fn has_any(&self, exporter: &Exporter) -> bool {
        exporter.files().any(|name| self.read(name).is_ok())
    }

    /// The path of a file within the folder, and its bytes; or why it is not read, and what to do.
    pub(super) fn read(&self, name: &str) -> Result<(String, Vec<u8>), String> {
        const OUTSIDE: &str = "it is outside of the folder of the import. Import from a folder that has all files, or name that with `--folder`";
        if name == "-" {
            let why = "it was standard input. Give the same text with `--rendered`, to get the objects, their fields and a kustomize patch";
            return Ok((
                name.to_owned(),
                self.rendered.clone().ok_or(why)?.into_bytes(),
            ));
        }
        let whole = crate::project::normalized(Path::new(name));
        let within = self
            .roots
            .iter()
            .find_map(|root| whole.strip_prefix(root).ok());
        let path = within.unwrap_or(&whole);
        let part = |part| match part {
            Component::Normal(part) => Ok(part.to_string_lossy()),
            _ => Err(OUTSIDE),
        };
        let parts = path.components().map(part).collect::<Result<Vec<_>, _>>()?;
        let bytes = self
            .project
            .bytes(path)
            .map_err(|error| match error.kind() {
                ErrorKind::NotFound => {
                    "it is not there. Name the folder of the import with `--folder`".to_owned()
                }
                ErrorKind::PermissionDenied if error.raw_os_error().is_none() => OUTSIDE.to_owned(),
                _ => error.to_string(),
            })?;
        Ok((parts.join("/"), bytes))
    }
}
