//! A folder outside of which nothing is read.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::path::{Component, Path, PathBuf};

/// The largest file, in bytes.
const MAX_FILE: u64 = 64 << 20;

/// Its path has no symbolic links.
#[derive(Clone)]
pub(super) struct Folder(PathBuf);

impl Folder {
    pub(super) fn new(path: &Path) -> io::Result<Self> {
        Path::new(".").join(path).canonicalize().map(Self)
    }

    /// Opens a plain file. The error does not tell whether a file outside exists.
    pub(super) fn open(&self, name: &Path) -> io::Result<File> {
        let mut path = self.0.clone();
        for part in name.components() {
            let Component::Normal(part) = part else {
                return Err(outside());
            };
            path.push(part);
            if path.symlink_metadata()?.is_symlink() {
                let target = path.canonicalize().ok();
                let inside = target.filter(|target| target.starts_with(&self.0));
                path = inside.ok_or_else(outside)?;
            }
        }
        let found = path.metadata()?;
        // A pipe or a device might never end.
        if !found.is_file() {
            return Err(io::Error::other("it is not a plain file"));
        }
        if found.len() > MAX_FILE {
            let why = format!("it is larger than {} MiB", MAX_FILE >> 20);
            return Err(io::Error::other(why));
        }
        File::open(path)
    }
}

/// The error for a file that may not be read.
pub(super) fn outside() -> io::Error {
    let why = "it is outside of the model's folder; copy it into that folder";
    io::Error::new(ErrorKind::PermissionDenied, why)
}
