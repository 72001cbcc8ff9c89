//! The folders of results: choosing one, saving to it, and reading it.

use crate::{Answer, Destination, Error, File, PlannedSweep};
use crate::{Progress, Render, RunResult, Set, SweepResult};
use serde::Serialize;
use std::path::{Path, PathBuf};
use study::capacity::Capacity;
use study::change::Change;
use study::compare::Comparison;
use study::explain::Explanation;
use study::folder::{SavedResult, read, read_record, read_result, results};
use study::review::Review;
use study::size::Size;
use study::stability::Stability;
use study::sweep::{Cell, CellStore, Outline};
use study::tune::Tune;
use study::weakest::Weakest;
use study::{Contents, OutDir, PlannedOutput, ResultKind, WrittenFiles};

/// The most tasks of a plan for schedulers, unless their number is given.
const MAX_TASKS: usize = 1000;

/// A result that has a folder.
pub trait Saved: Render + Serialize + Sized {
    /// Its kind.
    const KIND: ResultKind;

    /// The files from which it is read again.
    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        vec![(Self::KIND.file(), (study::to_json(self) + "\n").into())]
    }

    /// Writes `files`, usually those of [`Render::files`], and its records: all or nothing.
    ///
    /// # Errors
    /// They cannot be written.
    fn save(&self, files: Vec<File>, to: &OutDir) -> Result<WrittenFiles, Error> {
        let made = files
            .into_iter()
            .map(|file| (file.name, Contents::Bytes(file.bytes)));
        let records = self.records().into_iter();
        let records = records.map(|(name, contents)| (name.to_owned(), contents));
        Ok(to.save(made.chain(records).collect())?)
    }
}

/// The results that are one JSON file, and whose kind has the name of their type.
macro_rules! saved_as_json {
    ($($result:ident),*) => {$(
        impl Saved for $result {
            const KIND: ResultKind = ResultKind::$result;
        }
    )*};
}

saved_as_json!(
    Comparison,
    Change,
    Capacity,
    Stability,
    Size,
    Tune,
    Review,
    Weakest,
    Explanation
);

impl Saved for study::trace::record::Traces {
    const KIND: ResultKind = ResultKind::Traces;

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        Vec::new()
    }
}

impl Saved for RunResult {
    const KIND: ResultKind = ResultKind::Run;

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        study::folder::run_files(&self.0).into()
    }
}

/// Its cells are not among these: see [`SweepResult::keep_cells`].
impl Saved for SweepResult {
    const KIND: ResultKind = ResultKind::Sweep;

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        let (name, outline) = study::folder::sweep_file(self.outline());
        vec![
            (name, outline.into()),
            ("manifest.json", self.manifest().into()),
        ]
    }
}

impl Destination {
    /// The folder `out`, or a free one in `output`, for a result of type `R`. Try it before the work is done.
    ///
    /// # Errors
    /// Nothing can be written there, or only in the place of files that stormglass did not write.
    pub fn open<R: Saved>(&self, out: Option<&Path>) -> Result<OutDir, Error> {
        Ok(match out {
            Some(folder) => OutDir::named(folder, self.planned(R::KIND)),
            None => OutDir::default_or_next(&self.default_folder(), self.planned(R::KIND)),
        }?)
    }

    /// The path of that folder, without creating it.
    pub fn path<R: Saved>(&self, out: Option<&Path>) -> PathBuf {
        let free = || OutDir::choose(&self.default_folder(), self.planned(R::KIND));
        out.map_or_else(|| free().folder().to_owned(), Path::to_owned)
    }

    fn planned(&self, kind: ResultKind) -> PlannedOutput {
        let (from, model) = (self.from.clone(), self.model.clone());
        PlannedOutput { kind, from, model }
    }

    /// Has only those characters of the name that are safe in the name of a folder.
    fn default_folder(&self) -> PathBuf {
        let safe = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.');
        let name = self.name.replace(|c| !safe(c), "-");
        let name = name.trim_start_matches('.');
        Path::new("output").join(if name.is_empty() { "model" } else { name })
    }
}

/// The HTML report of the newest result in a folder.
///
/// # Errors
/// It has none, or a broken one.
pub fn report(folder: &Path, title: Option<&str>) -> Result<String, Error> {
    let report = match results(folder).first() {
        Some(&Change::KIND) => read_record::<Change>(folder, Change::KIND)?.report(title),
        Some(&Size::KIND) => read_record::<Size>(folder, Size::KIND)?.report(title),
        Some(&Tune::KIND) => read_record::<Tune>(folder, Tune::KIND)?.report(title),
        Some(&Weakest::KIND) => read_record::<Weakest>(folder, Weakest::KIND)?.report(title),
        Some(&Explanation::KIND) => {
            let why = "an explanation has no report; name the model, or the folder of its run";
            return Err(Error::input(why));
        }
        Some(&Review::KIND) => read_record::<Review>(folder, Review::KIND)?.report(title),
        _ => {
            let manifest = std::fs::read_to_string(folder.join("manifest.json")).ok();
            Some(crate::render::html(&read(folder)?, title, manifest))
        }
    };
    report.ok_or_else(|| Error::bug("this result has no report"))
}

/// Reads the run in a folder.
///
/// # Errors
/// It has none, or a broken one.
pub fn read_run(folder: &Path) -> Result<RunResult, Error> {
    let kinds = results(folder);
    if let Some(kind) = kinds.first()
        && !kinds.contains(&ResultKind::Run)
    {
        return Err(Error::input(format!(
            "`{}` has the result of `stormglass {}`; only a result of `stormglass run` can be explained",
            folder.display(),
            kind.command()
        )));
    }
    match read_result(folder, ResultKind::Run)? {
        SavedResult::Run(run) => Ok(RunResult(*run)),
        _ => Err(Error::bug("this is not the result of a run")),
    }
}

/// Combines the shards in these folders into what one machine would have found.
///
/// # Errors
/// Shards are missing, or belong to different sweeps.
pub fn merge(
    folders: &[PathBuf],
) -> Result<(Answer<SweepResult>, Destination), study::sweep::MergeError> {
    let (outline, results) = study::sweep::merge(folders)?;
    let destination = Destination::of_sweep(&outline);
    Ok((SweepResult::answer(outline, results), destination))
}

impl SweepResult {
    /// Writes the cells that a folder lacks.
    ///
    /// # Errors
    /// They cannot be written.
    pub fn keep_cells(&self, folder: &Path) -> Result<(), Error> {
        let store = CellStore::new(folder);
        for result in &self.record().results {
            if store.get(&result.key).as_ref() != Some(result) {
                store.put(result)?;
            }
        }
        Ok(())
    }
}

impl PlannedSweep {
    /// Runs one of several shards, counted from 1, into a folder, and marks it as finished there.
    ///
    /// # Errors
    /// Those of [`run`](Self::run), or the folder cannot take it.
    pub fn run_shard(
        &self,
        folder: &Path,
        shard: u32,
        of: u32,
        progress: &Progress,
    ) -> Result<Answer<SweepResult>, Error> {
        crate::limits::check("shard", shard, 1..=of.into())?;
        study::check_shard_folder(folder, shard, of)?;
        let store = CellStore::new(folder);
        let is_wanted = |cell: &Cell| Outline::shard_of(cell.index, of) == shard;
        let answer = self.run(is_wanted, &store, progress)?;
        if !answer.stopped && answer.violations == 0 {
            store.put_shard(shard, of, self.outline())?;
        }
        Ok(answer)
    }

    /// A plan for schedulers as JSON: by default one task for each cell, at most 1000. `sets` are the project's.
    pub fn tasks(&self, folder: &Path, shards: Option<u32>, sets: &[Set]) -> String {
        let shards = shards.unwrap_or(self.outline().cells.len().min(MAX_TASKS) as u32);
        study::sweep::tasks(self.outline(), &CellStore::new(folder), shards.max(1), sets)
    }
}
