//! The files of an experiment, as a sweep records them.

use crate::search::sweep::Source;
use std::fs;
use std::path::{Component, Path, PathBuf};

impl Source {
    /// The file at a path.
    pub fn of(path: &Path) -> Self {
        // It was read before; if it is gone since, this is the hash of an empty file.
        let bytes = fs::read(path).unwrap_or_default();
        Self::new(&path.display().to_string(), &bytes)
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_normalised_unless_a_link_changes_them() {
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir(dir.path().join("experiments")).unwrap();
        fs::write(dir.path().join("m.yaml"), "").unwrap();
        let detour = dir.path().join("experiments/.././m.yaml");
        assert_eq!(plain_path(&detour), dir.path().join("m.yaml"));
        let above = Path::new("../not-there/../m.yaml");
        assert_eq!(plain_path(above), above);
    }

    #[test]
    #[cfg(unix)]
    fn a_link_on_the_way_is_kept() {
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir_all(dir.path().join("far/away")).unwrap();
        fs::write(dir.path().join("far/m.yaml"), "far").unwrap();
        fs::write(dir.path().join("m.yaml"), "near").unwrap();
        std::os::unix::fs::symlink(dir.path().join("far/away"), dir.path().join("link")).unwrap();
        let through = dir.path().join("link/../m.yaml");
        assert_eq!(fs::read(plain_path(&through)).unwrap(), b"far");
    }
}
