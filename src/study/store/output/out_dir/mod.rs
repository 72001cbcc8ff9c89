//! The folder into which a command writes. It is determined before anything is run, and files that stormglass
//! did not write are never replaced.
//!
//! If the user names a folder, the command uses it or fails. Otherwise it uses the default folder, or the next
//! free one (`NAME-2`, …) if the default one has the results of another model. A partial result goes to `NAME-partial`
//! if the folder has a finished one.

use crate::output::atomic_swap::{FolderLock, exists};
use crate::output::checksums::Checksums;
use crate::output::contents::Contents;
use crate::output::output_error;
use crate::output::ownership::{ResultFiles, ResultKind, conflicting_file, results_in};
use crate::output::signature::CommentSyntax;
use crate::sweep::cells::file_of_shard;
use record::error::StudyError;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// What a command will write into a folder.
#[derive(Clone, Debug)]
pub struct PlannedOutput {
    /// The kind of result.
    pub kind: ResultKind,
    /// The model files, or the experiment, by the paths that the user gave.
    pub from: Vec<String>,
    /// The content of `model.yaml`, if there is one.
    pub model: Option<String>,
}

/// The folder into which a command writes.
#[derive(Clone, Debug)]
pub struct OutDir {
    folder: PathBuf,
    planned: PlannedOutput,
    /// Whether the result is that of a command that was stopped or has failed.
    is_partial: bool,
    /// Whether the user has named this folder.
    pub is_named: bool,
    /// A message for the user about the choice of this folder.
    pub note: Option<String>,
}

/// What was written, and where.
#[derive(Clone, PartialEq, Debug)]
pub struct WrittenFiles {
    /// The folder.
    pub folder: PathBuf,
    /// The names of the files.
    pub names: Vec<String>,
    /// Why another folder than planned was used: a file of the user has appeared there in the meantime.
    pub moved: Option<String>,
}

impl OutDir {
    /// The folder that the user named.
    ///
    /// # Errors
    /// [`StudyError::NotOurs`] where a file of the user would be replaced, [`StudyError::Output`] where
    /// nothing can be written.
    pub fn named(folder: &Path, planned: PlannedOutput) -> Result<Self, StudyError> {
        let held = FolderLock::if_in_use(folder);
        let there = results_in(folder);
        if let Some(name) = blocked(folder, &there, &planned) {
            let path = folder.join(name);
            return Err(StudyError::NotOurs { path });
        }
        drop(held);
        check_writable(folder)?;
        let note = displaced(&there, planned.kind).map(|command| {
            let shown = folder.display();
            format!("replacing the results of `stormglass {command}` in `{shown}`")
        });
        Ok(Self {
            folder: folder.to_owned(),
            planned,
            is_partial: false,
            is_named: true,
            note,
        })
    }

    /// The default folder, or the first of `NAME-2`, `NAME-3`, … that is free.
    ///
    /// # Errors
    /// [`StudyError::Output`] where nothing can be written.
    pub fn default_or_next(folder: &Path, planned: PlannedOutput) -> Result<Self, StudyError> {
        let out_dir = Self::choose(folder, planned);
        check_writable(&out_dir.folder)?;
        Ok(out_dir)
    }

    /// [`default_or_next`](Self::default_or_next), without checking whether it can be written.
    pub fn choose(folder: &Path, planned: PlannedOutput) -> Self {
        let mut why = None;
        let mut number = 1;
        loop {
            let folder = numbered(folder, number);
            let Some(reason) = why_taken(&folder, &planned) else {
                let note = why.map(|why| format!("{why}; writing to `{}`", folder.display()));
                return Self {
                    folder,
                    planned,
                    is_partial: false,
                    is_named: false,
                    note,
                };
            };
            why.get_or_insert(reason);
            number += 1;
        }
    }

    /// The folder for what a command has found before it was stopped or failed: this one, unless it has a finished result.
    #[must_use]
    pub fn for_partial(&self) -> Self {
        let mut partial = Self {
            is_partial: true,
            note: None,
            ..self.clone()
        };
        let has_finished = |folder: &Path| {
            let _held = FolderLock::if_in_use(folder);
            results_in(folder).iter().any(|it| it.is_finished)
        };
        if has_finished(&self.folder) {
            let beside = with_suffix(&self.folder, "partial");
            let mut candidates = (1..).map(|number| numbered(&beside, number));
            partial.folder =
                (candidates.find(|it| !has_finished(it))).expect("there is no last number");
            partial.is_named = false;
            partial.note = Some(format!(
                "`{}` keeps its finished result; the partial one goes to `{}`",
                self.folder.display(),
                partial.folder.display()
            ));
        }
        partial
    }

    /// The folder.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Writes these files and removes those of an earlier result of the same kind: all or nothing. Where a file of the
    /// user would be replaced, they go to the next folder of this name.
    ///
    /// # Errors
    /// [`StudyError::Output`] where they cannot be written. The folder is then unchanged.
    pub fn save(&self, mut files: Vec<(String, Contents<'_>)>) -> Result<WrittenFiles, StudyError> {
        let names = files.iter().map(|(name, _)| name.clone()).collect();
        let mut moved = None;
        let mut number = 1;
        loop {
            let folder = numbered(&self.folder, number);
            let Some(name) = self.save_in(&folder, &mut files)? else {
                return Ok(WrittenFiles {
                    folder,
                    names,
                    moved,
                });
            };
            let path = folder.join(name);
            moved.get_or_insert(StudyError::NotOurs { path }.to_string());
            number += 1;
        }
    }

    /// Returns the name of a file that would be replaced.
    fn save_in(
        &self,
        folder: &Path,
        files: &mut Vec<(String, Contents<'_>)>,
    ) -> Result<Option<String>, StudyError> {
        let failed = |error| output_error(folder, error);
        fs::create_dir_all(folder).map_err(failed)?;
        let held = FolderLock::take(folder).map_err(failed)?;
        let there = results_in(folder);
        // Another process may have finished since the folder was chosen.
        if let Some(finished) = there.iter().find(|it| it.is_finished && self.is_partial) {
            return Ok(Some(finished.kind.file().to_owned()));
        }
        let coming = files.iter().map(|(name, it)| (&**name, it.bytes()));
        if let Some(name) = conflicting_file(folder, &there, coming) {
            return Ok(Some(name));
        }
        let is_coming = |name: &String| files.iter().any(|(new, _)| new == name);
        let goes = |existing: &&ResultFiles| {
            existing.kind == self.planned.kind || existing.names.iter().any(is_coming)
        };
        let gone = there.iter().filter(goes);
        let mut gone = Vec::from_iter(gone.flat_map(|existing| existing.intact.clone()));
        let report = fs::read(folder.join("report.html"));
        if report.is_ok_and(|text| CommentSyntax::Html.is_unchanged(&text)) {
            gone.push("report.html".to_owned());
        }
        // A model that is run into its own folder is not a copy, and stays.
        files.retain(|(name, _)| gone.contains(name) || !exists(&folder.join(name)));
        let names: Vec<String> = files.iter().map(|(name, _)| name.clone()).collect();
        let prepared = held.prepare(files).map_err(failed)?;
        let (main, from) = (self.planned.kind.file(), &self.planned.from);
        Checksums::write(&prepared, main, &names, from, self.is_partial).map_err(failed)?;
        held.commit(gone, names).map_err(failed)?;
        Ok(None)
    }
}

/// Checks that a shard of a sweep can write its files into the folder.
///
/// # Errors
/// [`StudyError::NotOurs`] where a file of the user has the name of the shard's, [`StudyError::Output`]
/// where nothing can be written.
pub fn check_shard_folder(folder: &Path, shard: u32, of: u32) -> Result<(), StudyError> {
    let path = folder.join(file_of_shard(shard, of));
    let ours = || fs::read_to_string(&path).is_ok_and(|text| text.contains("\"shard_format\""));
    if exists(&path) && !ours() {
        return Err(StudyError::NotOurs { path });
    }
    check_writable(folder)
}

/// The folder itself, or its neighbour with a number.
fn numbered(folder: &Path, number: u32) -> PathBuf {
    if number == 1 {
        return folder.to_owned();
    }
    with_suffix(folder, &number.to_string())
}

/// `NAME-SUFFIX` beside a folder; inside of one that has no name, such as `.`.
fn with_suffix(folder: &Path, suffix: &str) -> PathBuf {
    match folder.file_name() {
        Some(name) => {
            let mut name = name.to_owned();
            name.push(format!("-{suffix}"));
            folder.with_file_name(name)
        }
        None => folder.join(format!("results-{suffix}")),
    }
}

/// A file of the user that would be replaced by one that is always written.
fn blocked(folder: &Path, there: &[ResultFiles], planned: &PlannedOutput) -> Option<String> {
    let coming = planned.kind.always().iter().map(|name| {
        let model = planned.model.as_ref().filter(|_| *name == "model.yaml");
        (*name, model.map(|text| text.as_bytes()))
    });
    conflicting_file(folder, there, coming)
}

/// The command of a result of another kind that must be removed because both have files of the same name.
fn displaced(there: &[ResultFiles], by: ResultKind) -> Option<&'static str> {
    let is_always = |name: &String| by.always().contains(&name.as_str());
    let mut others = there.iter().filter(|existing| existing.kind != by);
    let other = others.find(|existing| existing.names.iter().any(is_always))?;
    Some(other.kind.command())
}

/// Why the default folder is not used.
fn why_taken(folder: &Path, planned: &PlannedOutput) -> Option<String> {
    let _held = FolderLock::if_in_use(folder);
    let there = results_in(folder);
    let shown = folder.display();
    if let Some(name) = blocked(folder, &there, planned) {
        let path = folder.join(name);
        return Some(StudyError::NotOurs { path }.to_string());
    }
    // A sweep that was stopped continues with the cells in its folder.
    let unfinished = planned.kind == ResultKind::Run && folder.join("cells").is_dir();
    if let Some(command) = displaced(&there, planned.kind).or(unfinished.then_some("sweep")) {
        return Some(format!(
            "`{shown}` has the results of `stormglass {command}`"
        ));
    }
    let same = there.iter().find(|it| it.kind == planned.kind)?;
    let others = same.from.iter().find(|file| {
        let is_file = Path::new(file).is_file();
        is_file && !planned.from.iter().any(|own| is_same_file(own, file))
    });
    others.map(|file| format!("`{shown}` has the results of `{file}`"))
}

fn is_same_file(one: &str, other: &str) -> bool {
    let real = |path| fs::canonicalize(path).ok();
    one == other || real(one).is_some_and(|path| Some(path) == real(other))
}

/// Checks that the folder can be written, and removes everything that was created for the check. What remains
/// after a kill is removed by the next command that opens the folder.
fn check_writable(folder: &Path) -> Result<(), StudyError> {
    let mut tries = 3;
    loop {
        let missing = folder
            .ancestors()
            .take_while(|path| !path.as_os_str().is_empty() && path.symlink_metadata().is_err());
        let missing: Vec<&Path> = missing.collect();
        let written = fs::create_dir_all(folder).and_then(|()| FolderLock::take(folder).map(drop));
        for made in missing {
            // It stays if another process has written into it.
            let _ = fs::remove_dir(made);
        }
        match written {
            // Another process has removed the folder that it had created.
            Err(error) if error.kind() == ErrorKind::NotFound && tries > 0 => tries -= 1,
            Err(error) => return Err(output_error(folder, error)),
            Ok(()) => return Ok(()),
        }
    }
}
