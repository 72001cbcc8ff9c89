//! Replaces a set of files by another, so that a folder never has some of each.
//!
//! All new files are written into a subfolder first. Then a journal is written there that lists the files to remove and
//! to add. From then on the swap is certain: if this process is killed, the next one that opens the folder
//! completes it. Old files are removed before new ones are added. A lock keeps two processes apart; where the file
//! system has no locks, they must not write into one folder at the same time. A file that the journal does not name is
//! never overwritten.

use crate::output::contents::Contents;
use serde::{Deserialize, Serialize};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufWriter, ErrorKind};
use std::path::{Path, PathBuf};

/// The subfolder; it exists only during a swap, or after a kill.
pub const WORK: &str = ".stormglass";
pub const JOURNAL: &str = "plan.json";

/// A folder that is locked against other processes.
pub struct FolderLock {
    folder: PathBuf,
    /// Released when it is closed.
    pub _lock: File,
}

/// The journal, by names of files.
#[derive(Serialize, Deserialize)]
pub struct Journal {
    pub gone: Vec<String>,
    pub new: Vec<String>,
}

impl FolderLock {
    /// Waits for the lock of the folder, which must exist, and completes the swap of a killed process.
    pub fn take(folder: &Path) -> io::Result<Self> {
        let work = folder.join(WORK);
        let path = work.join("lock");
        loop {
            match fs::create_dir(&work) {
                Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
                _ => {}
            }
            let lock = match open(&path) {
                Ok(lock) => lock,
                // The process that had the lock before has removed its file.
                Err(error) if error.kind() == ErrorKind::NotFound => continue,
                Err(error) => return Err(error),
            };
            // Some network file systems have no locks.
            let _ = lock.lock();
            if is_at(&lock, &path) {
                let held = Self {
                    folder: folder.to_owned(),
                    _lock: lock,
                };
                held.recover()?;
                return Ok(held);
            }
        }
    }

    /// Whether a swap is under way, or was interrupted by a kill.
    pub(crate) fn is_in_use(folder: &Path) -> bool {
        folder.join(WORK).exists()
    }

    /// The lock of a folder that is in use, so that its files can be judged as those of one run. An error shows when the
    /// folder is written.
    pub(crate) fn if_in_use(folder: &Path) -> Option<Self> {
        Self::is_in_use(folder).then(|| Self::take(folder).ok())?
    }

    /// Whether the folder has files of two runs, or not all of one, until the swap is completed.
    pub(crate) fn is_half_done(folder: &Path) -> bool {
        folder.join(WORK).join(JOURNAL).exists()
    }

    /// Writes new files into a subfolder, which it returns.
    pub fn prepare(&self, new: &[(String, Contents<'_>)]) -> io::Result<PathBuf> {
        let coming = self.work("new");
        fs::create_dir_all(&coming)?;
        for (name, contents) in new {
            write(&coming.join(name), contents)?;
        }
        Ok(coming)
    }

    /// Removes the files `gone` from the folder and adds the `new` ones, which were prepared: all or nothing. It fails
    /// where a new file exists already and is not in `gone`.
    pub fn commit(&self, gone: Vec<String>, new: Vec<String>) -> io::Result<()> {
        let journal = Journal { gone, new };
        let text = serde_json::to_vec(&journal)?;
        write(&self.work("plan.part"), &Contents::Bytes(text))?;
        fs::rename(self.work("plan.part"), self.work(JOURNAL))?;
        if let Err(error) = self.apply(&journal) {
            // If this fails, too, the journal stays and is carried out later.
            if self.undo(&journal).is_ok() {
                fs::remove_file(self.work(JOURNAL))?;
            }
            return Err(error);
        }
        fs::remove_file(self.work(JOURNAL))
    }

    fn work(&self, name: &str) -> PathBuf {
        self.folder.join(WORK).join(name)
    }

    /// Completes a swap that has a journal, and discards one that has none.
    fn recover(&self) -> io::Result<()> {
        match fs::read(self.work(JOURNAL)) {
            Ok(text) => {
                let journal: Journal = serde_json::from_slice(&text)?;
                // The folder may come from anywhere.
                let mut names = journal.gone.iter().chain(&journal.new);
                if !names.all(|name| is_plain(name)) {
                    let why = "its plan names files outside of the folder";
                    return Err(io::Error::new(ErrorKind::InvalidData, why));
                }
                self.apply(&journal)?;
                fs::remove_file(self.work(JOURNAL))?;
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
        self.clear()
    }

    /// Can start in the middle: steps that were done are skipped.
    fn apply(&self, journal: &Journal) -> io::Result<()> {
        let (going, coming) = (self.work("old"), self.work("new"));
        fs::create_dir_all(&going)?;
        for name in &journal.gone {
            let (here, there) = (self.folder.join(name), going.join(name));
            if !exists(&there) && exists(&here) {
                fs::rename(here, there)?;
            }
        }
        for name in &journal.new {
            let (here, there) = (self.folder.join(name), coming.join(name));
            if exists(&there) {
                if exists(&here) {
                    let why = format!("`{name}` was created in the meantime");
                    return Err(io::Error::new(ErrorKind::AlreadyExists, why));
                }
                fs::rename(there, here)?;
            }
        }
        Ok(())
    }

    fn undo(&self, journal: &Journal) -> io::Result<()> {
        for name in &journal.new {
            let (here, there) = (self.folder.join(name), self.work("new").join(name));
            if !exists(&there) && exists(&here) {
                fs::rename(here, there)?;
            }
        }
        for name in &journal.gone {
            let (here, there) = (self.folder.join(name), self.work("old").join(name));
            if exists(&there) {
                fs::rename(there, here)?;
            }
        }
        Ok(())
    }

    fn clear(&self) -> io::Result<()> {
        for name in ["old", "new"] {
            match fs::remove_dir_all(self.work(name)) {
                Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        Ok(())
    }
}

impl Drop for FolderLock {
    /// What cannot be removed now is removed by the next swap.
    fn drop(&mut self) {
        if self.work(JOURNAL).exists() || self.clear().is_err() {
            return;
        }
        let _ = fs::remove_file(self.work("plan.part"));
        // The lock file is removed last: a process that waits for it checks whether it still exists, and starts anew.
        let _ = fs::remove_file(self.work("lock"));
        let _ = fs::remove_dir(self.folder.join(WORK));
    }
}

/// Whether it is the name of a file in the folder itself.
pub(crate) fn is_plain(name: &str) -> bool {
    Path::new(name).file_name().is_some_and(|file| file == name)
}

/// A broken link exists, too.
pub(crate) fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// Writes a new file and syncs it: some file systems report a full disk only then.
fn write(path: &Path, contents: &Contents<'_>) -> io::Result<()> {
    let mut file = BufWriter::with_capacity(1 << 16, File::create(path)?);
    contents.write_to(&mut file)?;
    file.into_inner()?.sync_data()
}

fn open(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.read(true).write(true).create(true).truncate(false);
    options.open(path)
}

/// Whether the file is still the one at the path.
#[cfg(unix)]
fn is_at(file: &File, path: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    let id = |meta: io::Result<fs::Metadata>| meta.ok().map(|meta| (meta.dev(), meta.ino()));
    id(file.metadata()) == id(fs::metadata(path))
}

/// Whether the file is still the one at the path: an earlier one was written earlier.
#[cfg(not(unix))]
fn is_at(file: &File, path: &Path) -> bool {
    let time = |meta: io::Result<fs::Metadata>| meta.and_then(|meta| meta.modified()).ok();
    time(file.metadata()) == time(fs::metadata(path))
}
