//! The files of an experiment, as a sweep records them.

use search::sweep::Source;
use std::fs;
use std::path::{Component, Path, PathBuf};

/// The file at a path.
pub fn source_of(path: &Path) -> Source {
    // It was read before; if it is gone since, this is the hash of an empty file.
    let bytes = fs::read(path).unwrap_or_default();
    Source::new(&path.display().to_string(), &bytes)
}

/// A path without detours: `experiments/../models/m.yaml` becomes `models/m.yaml`, unless a link makes that
/// another file.
pub fn plain_path(path: &Path) -> PathBuf {
    let mut plain = PathBuf::new();
    for part in path.components() {
        match (part, plain.components().next_back()) {
            (Component::CurDir, _) => {}
            (Component::ParentDir, Some(Component::Normal(_))) => drop(plain.pop()),
            _ => plain.push(part),
        }
    }
    match (fs::canonicalize(path), fs::canonicalize(&plain)) {
        (Ok(one), Ok(other)) if one == other => plain,
        _ => path.to_owned(),
    }
}
