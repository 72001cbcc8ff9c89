//! Reads an output folder.
//!
//! Each command writes one file that determines the kind of result in the folder (`ResultKind::file`). An error names the
//! missing or broken file, and the command that creates it.

use crate::details::{DETAILS_FORMAT, Details};
use crate::migration::{drop_degraded_of_warm_up, migrated};
use crate::output::atomic_swap::FolderLock;
use crate::output::contents::Contents;
use crate::output::ownership::ResultKind;
use crate::sweep::cells::{CellStore, file_of_cell};
use measure::json::{to_json, write_json};
use record::RunRecord;
use record::error::StudyError;
use search::saved::{RunFolder, SweepFolder};
use search::sweep::design::SweepDesign;
use search::sweep::{Outline, SweepRecord};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sorted::Ordered;
use std::cmp::Reverse;
use std::path::Path;
use std::{fs, io};

/// The files that a run writes for [`read_run`], with their names.
pub fn run_files(run: &RunFolder) -> [(&'static str, Contents<'_>); 4] {
    let details = Details::of(&run.record);
    let details = move |to: &mut dyn io::Write| {
        serde_json::to_writer(&mut *to, &details)?;
        writeln!(to)
    };
    let result = |to: &mut dyn io::Write| {
        write_json(&run.record, to)?;
        writeln!(to)
    };
    let manifest = to_json(&run.manifest);
    [
        ("model.yaml", run.model.clone().into()),
        ("details.json", Contents::Streamed(Box::new(details))),
        ("manifest.json", (manifest + "\n").into()),
        ("result.json", Contents::Streamed(Box::new(result))),
    ]
}

/// `sweep.json`: the keys of an outline, and then its design.
#[derive(Serialize, Deserialize)]
struct SweepFile {
    #[serde(flatten)]
    outline: Outline,
    #[serde(default, skip_serializing_if = "SweepDesign::is_default")]
    design: SweepDesign,
}

/// The text of the file that a sweep writes for [`read_sweep`] in addition to its cells.
pub fn sweep_file(outline: &Outline) -> String {
    let (outline, design) = (outline.clone(), outline.design.clone());
    to_json(&SweepFile { outline, design }) + "\n"
}

/// The results in a folder that can be read, the newest first.
pub fn results(folder: &Path) -> Vec<ResultKind> {
    let time =
        |kind: &ResultKind| fs::metadata(folder.join(kind.file())).and_then(|meta| meta.modified());
    let readable = ResultKind::ALL.into_iter();
    let readable = readable.filter(|kind| *kind != ResultKind::Traces);
    let there = readable.filter_map(|kind| Some((time(&kind).ok()?, kind)));
    let there = there.ordered_by_key(|(time, _)| Reverse(*time));
    there.map(|(_, kind)| kind).collect()
}

/// The kind of the newest result in a folder.
///
/// # Errors
///
/// [`StudyError::Folder`] says that there is none, and which commands create one.
pub fn newest(folder: &Path) -> Result<ResultKind, StudyError> {
    consistently(folder, || {
        let kind = results(folder).first().copied();
        kind.ok_or_else(|| unknown(folder))
    })
}

/// Reads a run, even if another command has written to the folder since.
///
/// # Errors
///
/// [`StudyError::Folder`] says what is missing or broken, and which command creates it.
pub fn read_run(folder: &Path) -> Result<RunFolder, StudyError> {
    let kind = ResultKind::Run;
    consistently(folder, || {
        if !results(folder).contains(&kind) {
            return Err(unknown(folder));
        }
        Reader { folder, kind }.run()
    })
}

/// Reads a sweep with its cells.
///
/// # Errors
///
/// As [`read_run`].
pub fn read_sweep(folder: &Path) -> Result<SweepFolder, StudyError> {
    let kind = ResultKind::Sweep;
    consistently(folder, || Reader { folder, kind }.sweep())
}

/// Reads a result that is one JSON file.
///
/// # Errors
///
/// As [`read_run`].
pub fn read_record<T: DeserializeOwned>(folder: &Path, kind: ResultKind) -> Result<T, StudyError> {
    consistently(folder, || Reader { folder, kind }.json(kind.file()))
}

/// Reads files of one run only: waits while another process replaces them, completes the swap of a killed
/// process, and reads again if the folder has changed in the meantime.
fn consistently<T>(
    folder: &Path,
    read: impl Fn() -> Result<T, StudyError>,
) -> Result<T, StudyError> {
    const TRIES: u32 = 5;
    let changed = || fs::metadata(folder).and_then(|meta| meta.modified()).ok();
    for _ in 1..TRIES {
        if FolderLock::is_in_use(folder)
            && let Err(error) = FolderLock::take(folder)
            && FolderLock::is_half_done(folder)
        {
            return Err(StudyError::Folder {
                path: folder.to_owned(),
                why: format!("a command was interrupted while moving its files there ({error})"),
                way_out: "open it once with write permission to finish the move".to_owned(),
            });
        }
        let before = changed();
        let result = read();
        if changed() == before {
            return result;
        }
    }
    read()
}

/// Reads the files of one result.
struct Reader<'a> {
    folder: &'a Path,
    kind: ResultKind,
}

impl Reader<'_> {
    fn run(&self) -> Result<RunFolder, StudyError> {
        let mut record: RunRecord = self.json("result.json")?;
        let details: Details<'_> = self.json("details.json")?;
        if details.details_format != DETAILS_FORMAT {
            let why = "it was written by another version of stormglass";
            return Err(self.broken("details.json", why));
        }
        details.add_to(&mut record);
        drop_degraded_of_warm_up(&mut record);
        Ok(RunFolder {
            record,
            manifest: self.json("manifest.json")?,
            model: self.text("model.yaml")?,
        })
    }

    fn sweep(&self) -> Result<SweepFolder, StudyError> {
        let SweepFile { outline, design } = self.json("sweep.json")?;
        let outline = Outline { design, ..outline };
        let store = CellStore::new(self.folder);
        let results = outline.cells.iter().map(|cell| {
            store.get(&cell.key).ok_or_else(|| {
                let why = format!("the result of cell {} is missing or incomplete", cell.index);
                self.broken(&file_of_cell(&cell.key), why)
            })
        });
        let record = SweepRecord::new(&outline, results.collect::<Result<_, _>>()?);
        Ok(SweepFolder { outline, record })
    }

    fn text(&self, name: &str) -> Result<String, StudyError> {
        fs::read_to_string(self.folder.join(name)).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => self.broken(name, "it does not exist"),
            _ => self.broken(name, error),
        })
    }

    fn json<T: DeserializeOwned>(&self, name: &str) -> Result<T, StudyError> {
        serde_json::from_str(&migrated(self.text(name)?)).map_err(|error| self.broken(name, error))
    }

    fn broken(&self, name: &str, why: impl ToString) -> StudyError {
        let command = self.kind.command();
        StudyError::Folder {
            path: self.folder.join(name),
            why: why.to_string(),
            way_out: format!("run `stormglass {command}` again with this folder as `--out`"),
        }
    }
}

fn unknown(folder: &Path) -> StudyError {
    let why = if folder.join(ResultKind::Traces.file()).is_file() {
        "it contains only request traces; open them with Perfetto or Jaeger"
    } else if folder.is_dir() {
        "it contains no result.json, sweep.json or other result"
    } else if folder.exists() {
        "it is not a folder"
    } else {
        "there is no such folder"
    };
    StudyError::Folder {
        path: folder.to_owned(),
        why: why.to_owned(),
        way_out: "`stormglass run FILE` writes a folder and prints its path; `sweep`, `compare` and the searches do, too"
            .to_owned(),
    }
}
