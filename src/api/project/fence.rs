//! What a JSON message may read of a project on disk.

use super::Project;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// The folder of a project's main file, and the files that this names.
pub(super) struct Fence {
    /// As its host has opened it, before a message has changed anything.
    project: Project,
    /// Without symbolic links. They are listed only when a message asks for a file outside of the folder.
    named: OnceLock<BTreeSet<PathBuf>>,
}

impl Fence {
    pub(super) fn around(project: Project) -> Self {
        let named = OnceLock::new();
        Self { project, named }
    }

    /// The answer does not tell whether a file outside exists.
    pub(super) fn allows(&self, name: &Path) -> bool {
        let Some(folder) = real(self.project.folder_of_main()) else {
            return false;
        };
        if let Some(file) = real(name) {
            return file.starts_with(folder) || self.named().contains(&file);
        }
        // A file that is missing in the folder gets the usual message, unlike a link that leads nowhere.
        let mut existing = name
            .ancestors()
            .filter(|it| Path::new(".").join(it).symlink_metadata().is_ok());
        (existing.next().and_then(real)).is_some_and(|it| it.starts_with(folder))
    }

    fn named(&self) -> &BTreeSet<PathBuf> {
        self.named.get_or_init(|| {
            let files = self.project.named_files();
            files.iter().filter_map(|file| real(file)).collect()
        })
    }
}

fn real(path: &Path) -> Option<PathBuf> {
    Path::new(".").join(path).canonicalize().ok()
}
