//! The folders of results: choosing one, saving to it, and reading it.

use crate::{Answer, AnyResult, Destination, Error, File, PlannedSweep, Progress, Render, Set};
use crate::{CapacityResult, CompareResult, ExplainResult, RankedComparison, RunResult};
use crate::{SweepResult, WeakestResult};
use report::About;
use serde::Serialize;
use std::path::{Path, PathBuf};
use study::folder::{migrated, newest, read_record, read_sweep, results};
use study::sweep::{Cell, CellStore, Outline};
use study::{Contents, OutDir, PlannedOutput, ResultKind, WrittenFiles};

/// The most tasks of a plan for schedulers, unless their number is given. Every task first checks all cells,
/// so thousands of cells need few, large tasks.
const MAX_TASKS: usize = 1000;

/// A result that has a folder.
pub trait Saved: Render + Serialize + Sized {
    /// Its usual kind.
    const KIND: ResultKind;

    /// The kind of the result that a job with this destination will have.
    fn kind(_destination: &Destination) -> ResultKind {
        Self::KIND
    }

    /// The files from which it is read again.
    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        json_record(Self::KIND, self)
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

/// The record of a result that is one JSON file.
fn json_record(
    kind: ResultKind,
    result: &impl Serialize,
) -> Vec<(&'static str, Contents<'static>)> {
    vec![(kind.file(), (study::to_json(result) + "\n").into())]
}

/// The results of searches by their kinds. Each is one JSON file, from which its report can be made again.
macro_rules! searches {
    ($($kind:ident: $result:ty,)*) => {
        $(impl Saved for $result {
            const KIND: ResultKind = ResultKind::$kind;
        })*

        /// `None` if the kind is not that of a search.
        fn read_search(folder: &Path, kind: ResultKind) -> Result<Option<Box<dyn Render>>, Error> {
            Ok(match kind {
                $(ResultKind::$kind => Some(Box::new(read_record::<$result>(folder, kind)?)),)*
                _ => None,
            })
        }
    };
}

searches! {
    Comparison: RankedComparison,
    Change: study::change::Change,
    Capacity: CapacityResult,
    Size: study::size::Size,
    Tune: study::tune::Tune,
    Weakest: WeakestResult,
    Review: study::review::Review,
    Stability: study::stability::Stability,
}

impl<R> Answer<R> {
    /// The folder for its result, if `planned` is that for a finished one. A result that was stopped, or that has broken an
    /// invariant, never replaces a finished one.
    pub fn folder(&self, planned: &OutDir) -> OutDir {
        if self.stopped || self.violations > 0 {
            return planned.for_partial();
        }
        let mut finished = planned.clone();
        finished.note = None;
        finished
    }
}

impl Answer<AnyResult> {
    /// Writes its folder as the command does, and gives its path: `out`, or a free one in `output`.
    ///
    /// # Errors
    /// This kind of result has no folder, or it cannot be written.
    pub fn save(&self, destination: &Destination, out: Option<&Path>) -> Result<PathBuf, Error> {
        let to = Place {
            answer: self,
            destination,
            out,
        };
        match &self.result {
            AnyResult::Run(run) => to.save(&**run),
            AnyResult::Explain(result) => to.save(&**result),
            AnyResult::Compare(result) => to.save(&**result),
            AnyResult::Capacity(result) => to.save(&**result),
            AnyResult::Size(result) => to.save(&**result),
            AnyResult::Tune(result) => to.save(&**result),
            AnyResult::Weakest(result) => to.save(&**result),
            AnyResult::Review(result) => to.save(&**result),
            AnyResult::Stability(result) => to.save(&**result),
            AnyResult::Trace(traces) => to.save(&**traces),
            AnyResult::Sweep(sweep) => {
                let folder = to.save(&**sweep)?;
                sweep.keep_cells(&folder).map(|()| folder)
            }
            _ => Err(Error::input("this kind of result has no folder")),
        }
    }
}

/// Where the result of an answer is to be saved.
#[derive(Clone, Copy)]
struct Place<'a> {
    answer: &'a Answer<AnyResult>,
    destination: &'a Destination,
    out: Option<&'a Path>,
}

impl Place<'_> {
    fn save<R: Saved>(self, result: &R) -> Result<PathBuf, Error> {
        let out_dir = self.answer.folder(&self.destination.open::<R>(self.out)?);
        Ok(result.save(result.files()?, &out_dir)?.folder)
    }
}

impl Saved for CompareResult {
    const KIND: ResultKind = ResultKind::Comparison;

    fn kind(destination: &Destination) -> ResultKind {
        if destination.is_under_faults {
            ResultKind::Change
        } else {
            Self::KIND
        }
    }

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        match self {
            Self::UnderFaults(change) => change.records(),
            Self::Ranked(_) | Self::Pairs(_) => json_record(Self::KIND, self),
        }
    }
}

impl Saved for ExplainResult {
    const KIND: ResultKind = ResultKind::Explanation;
}

impl Saved for study::trace::record::Traces {
    const KIND: ResultKind = ResultKind::Traces;

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        Vec::new()
    }
}

impl Saved for RunResult {
    const KIND: ResultKind = ResultKind::Run;

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        study::folder::run_files(&self.folder).into()
    }
}

/// Its cells are not among these: see [`SweepResult::keep_cells`].
impl Saved for SweepResult {
    const KIND: ResultKind = ResultKind::Sweep;

    fn records(&self) -> Vec<(&'static str, Contents<'_>)> {
        let outline = study::folder::sweep_file(self.outline());
        vec![
            (Self::KIND.file(), outline.into()),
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
            Some(folder) => OutDir::named(folder, self.planned(R::kind(self))),
            None => OutDir::default_or_next(&self.default_folder(), self.planned(R::kind(self))),
        }?)
    }

    /// The path of that folder, without creating it.
    pub fn path<R: Saved>(&self, out: Option<&Path>) -> PathBuf {
        let free = || OutDir::choose(&self.default_folder(), self.planned(R::kind(self)));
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
    let kind = newest(folder)?;
    if kind == ResultKind::Explanation {
        let why = "an explanation has no report; name the model, or the folder of its run";
        return Err(Error::input(why));
    }
    if let Some(search) = read_search(folder, kind)? {
        let report = search.report(title);
        return report.ok_or_else(|| Error::bug("this result has no report"));
    }
    let manifest = std::fs::read_to_string(folder.join("manifest.json"));
    let about = About {
        manifest: manifest.ok().map(migrated),
        ..About::titled(title)
    };
    if kind == ResultKind::Sweep {
        let sweep = read_sweep(folder)?;
        return Ok(report::sweep_html(&sweep.outline, &sweep.record, &about));
    }
    Ok(report::run_html(&study::folder::read_run(folder)?, &about))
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
    Ok(RunResult {
        folder: study::folder::read_run(folder)?,
        verbose: false,
    })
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
