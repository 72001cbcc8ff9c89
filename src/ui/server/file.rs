//! The file of a model, which is written whole or not at all.

use crate::Error;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

/// The largest model, in bytes.
const MAX_FILE: u64 = 8 << 20;

pub(super) struct ModelFile {
    /// As the page knows it.
    pub(super) name: String,
    /// Without symbolic links, so that saving keeps them.
    path: PathBuf,
}

/// What came of saving.
pub(super) enum Saved {
    Yes,
    /// Nothing was written, since the file now has this text.
    Conflict(String),
}

impl ModelFile {
    /// A YAML file need not be there yet, but its folder must.
    pub(super) fn open(path: &Path) -> Result<Self, Error> {
        let name = crate::model::file_name(path);
        let open = || {
            if is_yaml(&name)
                && path
                    .symlink_metadata()
                    .is_err_and(|it| it.kind() == io::ErrorKind::NotFound)
            {
                let path = path.with_file_name(".").canonicalize()?.join(&name);
                return Ok(Self { name, path });
            }
            let file = Self {
                name,
                path: path.canonicalize()?,
            };
            file.text().map(|_| file)
        };
        let unreadable = |error: io::Error| format!("cannot read `{}`: {error}", path.display());
        open().map_err(|error| Error::Input(unreadable(error)))
    }

    /// The text as it is now, with the line ends of a text area.
    pub(super) fn text(&self) -> io::Result<String> {
        Ok(self.read()?.replace("\r\n", "\n"))
    }

    fn read(&self) -> io::Result<String> {
        if !self.path.symlink_metadata()?.is_file() {
            return Err(io::Error::other("it is not a plain file"));
        }
        let (mut file, mut bytes) = (File::open(&self.path)?.take(MAX_FILE + 1), Vec::new());
        if file.read_to_end(&mut bytes)? as u64 > MAX_FILE {
            let why = format!("it is larger than {} MiB", MAX_FILE >> 20);
            return Err(io::Error::other(why));
        }
        api::model::decode(&bytes).map_err(io::Error::other)
    }

    /// Writes the whole text or nothing, unless the file no longer has the text `expected`. Its line ends and
    /// permissions stay. A file that was removed is written again.
    pub(super) fn save(&self, text: &str, expected: Option<&str>) -> io::Result<Saved> {
        let old = match self.read() {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            found => Some(found?),
        };
        if let Some((now, expected)) = old
            .as_ref()
            .map(|old| old.replace("\r\n", "\n"))
            .zip(expected)
            && now != expected
            && now != text
        {
            return Ok(Saved::Conflict(now));
        }
        if old.is_some_and(|old| old.contains("\r\n")) {
            self.replace(&text.replace("\r\n", "\n").replace('\n', "\r\n"))?;
        } else {
            self.replace(text)?;
        }
        Ok(Saved::Yes)
    }

    fn replace(&self, text: &str) -> io::Result<()> {
        let permissions = self.path.metadata().ok().map(|old| old.permissions());
        if permissions.as_ref().is_some_and(fs::Permissions::readonly) {
            return Err(io::Error::other("it is read-only"));
        }
        let part = format!(".stormglass-{}.part", std::process::id());
        let part = self.path.with_file_name(part);
        let mut file = File::create_new(&part)?;
        let written = permissions
            .map_or(Ok(()), |old| file.set_permissions(old))
            .and_then(|()| file.write_all(text.as_bytes()))
            .and_then(|()| file.sync_all())
            .and_then(|()| fs::rename(&part, &self.path));
        // An error while cleaning up would hide the cause.
        written.inspect_err(|_| drop(fs::remove_file(&part)))
    }
}

pub(super) fn is_yaml(name: &str) -> bool {
    name.ends_with(".yaml") || name.ends_with(".yml")
}
