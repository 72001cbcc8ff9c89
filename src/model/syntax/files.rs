//! The files that a model is read from: its own, and those that it names.

use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};
use table::UsedColumn;

/// The largest model file, in bytes.
pub(crate) const MAX_FILE: u64 = 8 << 20;
/// The largest CSV file, in bytes.
pub(crate) const MAX_CSV: usize = 64 << 20;

/// Gives the text of the files that a model names.
pub trait Files {
    /// The text of a file; `path` is as written in the model, relative to the model file.
    ///
    /// # Errors
    /// When the file cannot be read, or is not a text.
    fn read(&self, path: &str) -> io::Result<String>;

    /// Whether an error may quote the file. A model may come from anyone, so it must not show a file outside of its folder.
    fn may_quote(&self, _path: &str) -> bool {
        true
    }

    /// Is told of each column that the model reads.
    fn note_column(&self, _path: &str, _column: UsedColumn) {}
}

/// No files: every one is missing.
impl Files for () {
    fn read(&self, _: &str) -> io::Result<String> {
        Err(io::ErrorKind::NotFound.into())
    }
}

/// The folder of a model file.
#[derive(Debug)]
pub(crate) struct Folder(PathBuf);

impl Folder {
    /// The folder in which a file is. Standard input and pipes have none: paths are relative to the current one.
    pub(crate) fn containing(file: &Path) -> Self {
        let folder = file.parent().filter(|folder| !folder.starts_with("/dev"));
        Self(folder.map_or_else(PathBuf::new, Path::to_path_buf))
    }

    /// The path of a file that the model names.
    pub(crate) fn join(&self, path: &str) -> PathBuf {
        self.0.join(path)
    }
}

impl Files for Folder {
    fn read(&self, path: &str) -> io::Result<String> {
        read_limited(&self.join(path), MAX_CSV as u64)
    }

    fn may_quote(&self, path: &str) -> bool {
        is_within(&self.join(path), &self.0)
    }
}

/// Whether a file is in a folder or below it, after all symbolic links. One that is not on disk is judged by its path.
pub fn is_within(file: &Path, folder: &Path) -> bool {
    let real = |path: &Path| Path::new(".").join(path).canonicalize();
    if let (Ok(file), Ok(folder)) = (real(file), real(folder)) {
        return file.starts_with(folder);
    }
    let is_plain = |part| matches!(part, Component::Normal(_) | Component::CurDir);
    (file.strip_prefix(folder)).is_ok_and(|rest| rest.components().all(is_plain))
}

/// Reads a text file of at most this many bytes.
pub(crate) fn read_limited(path: &Path, most: u64) -> io::Result<String> {
    // One byte more, so that a growing file or a device is noticed.
    let mut bytes = Vec::new();
    std::fs::File::open(path)?
        .take(most + 1)
        .read_to_end(&mut bytes)?;
    if bytes.len() as u64 > most {
        let message = format!("it is larger than {} MiB", most >> 20);
        return Err(io::Error::other(message));
    }
    table::decode(&bytes).map_err(io::Error::other)
}
