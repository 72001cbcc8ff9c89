//! Merges the shards of several machines into the same result that one machine would give.

use super::cells::{CellStore, ShardRecord};
use itertools::Itertools;
use search::shell::shell_line;
use search::sweep::{CellResult, Outline};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Why shards cannot be merged.
#[derive(Debug, thiserror::Error)]
pub enum MergeError {
    /// A folder without shards.
    #[error("`{}` has no finished shard; run `stormglass sweep FILE --shard I/N --out DIR` first", .0.display())]
    NoShard(PathBuf),
    /// A file that is no sound description of a shard.
    #[error("`{}` cannot be read; run that shard again", .0.display())]
    Unreadable(PathBuf),
    /// Shards of two studies.
    #[error("`{}` is not from the same study as `{}`: {what}", this.display(), first.display())]
    OtherStudy {
        /// The file.
        this: PathBuf,
        /// The file of the first shard.
        first: PathBuf,
        /// The difference.
        what: String,
    },
    /// Two files for the same shard.
    #[error("shard {shard} of {of} appears twice: `{}` and `{}`", one.display(), other.display())]
    Double {
        /// Its number, from 1.
        shard: u32,
        /// The number of shards.
        of: u32,
        /// A file.
        one: PathBuf,
        /// The other file.
        other: PathBuf,
    },
    /// Missing shards.
    #[error("of {of} shards, {} missing; start with `stormglass sweep {experiment} --shard {}/{of}`", listed(shards), shards[0])]
    Missing {
        /// Their numbers, from 1.
        shards: Vec<u32>,
        /// The number of shards.
        of: u32,
        /// The experiment file and its flags, quoted for a shell.
        experiment: String,
    },
    /// A shard without the result of one of its cells.
    #[error("shard {shard} of {of} in `{}` has no result of cell {cell}, or an incomplete one; run that shard again to \
             complete it", folder.display())]
    NoCell {
        /// The cell.
        cell: usize,
        /// The shard's number, from 1.
        shard: u32,
        /// The number of shards.
        of: u32,
        /// The folder in which it was searched.
        folder: PathBuf,
    },
}

/// Merges all shards in the folders: returns the sweep, and the results of all its cells.
///
/// # Errors
///
/// [`MergeError`] unless every shard of one study is there exactly once, and complete.
#[inline]
pub fn merge(folders: &[PathBuf]) -> Result<(Outline, Vec<CellResult>), MergeError> {
    let mut shards: BTreeMap<u32, (PathBuf, ShardRecord, CellStore)> = BTreeMap::new();
    let mut first = None;
    for folder in folders {
        let store = CellStore::new(folder);
        let found = store.shards();
        if found.is_empty() {
            return Err(MergeError::NoShard(folder.clone()));
        }
        for (path, record) in found {
            let record = record.filter(ShardRecord::is_sound);
            let record = record.ok_or_else(|| MergeError::Unreadable(path.clone()))?;
            let (first, known) = first.get_or_insert_with(|| (path.clone(), record.clone()));
            same_study(first, known, &path, &record)?;
            if let Some((one, ..)) = shards.get(&record.shard) {
                return Err(MergeError::Double {
                    shard: record.shard,
                    of: record.of,
                    one: one.clone(),
                    other: path,
                });
            }
            shards.insert(record.shard, (path, record, store.clone()));
        }
    }
    // The reported paths must not depend on the order of the folders.
    let Some((_, lowest, store)) = shards.values().next() else {
        return Err(MergeError::NoShard(PathBuf::new()));
    };
    let (outline, of) = (lowest.sweep.clone(), lowest.of);
    let missing: Vec<u32> = (1..=of).filter(|n| !shards.contains_key(n)).collect();
    if !missing.is_empty() {
        return Err(MergeError::Missing {
            shards: missing,
            of,
            experiment: format!(
                "{} {}{}",
                outline.arguments(),
                shell_line(["--out", &*store.folder().to_string_lossy()]),
                outline.design.flags
            ),
        });
    }
    let mut results: Vec<Option<CellResult>> = vec![None; outline.cells.len()];
    for (path, record, store) in shards.values() {
        for cell in outline.cells_of(record.shard, of) {
            let result = store.get(&cell.key).ok_or_else(|| MergeError::NoCell {
                cell: cell.index,
                shard: record.shard,
                of,
                folder: path.parent().map_or_else(PathBuf::new, Path::to_path_buf),
            })?;
            results[cell.index] = Some(result);
        }
    }
    Ok((outline, results.into_iter().flatten().collect()))
}

fn same_study(
    first: &Path,
    known: &ShardRecord,
    path: &Path,
    record: &ShardRecord,
) -> Result<(), MergeError> {
    let (sweep, of, other) = (&known.sweep, known.of, &record.sweep);
    let what = if other.program != sweep.program {
        format!(
            "it was run by another program ({} {}, not {} {})",
            other.program.version, other.program.hash, sweep.program.version, sweep.program.hash
        )
    } else if other.model.sha256 != sweep.model.sha256 {
        "the model file differs".to_owned()
    } else if other.experiment.sha256 != sweep.experiment.sha256 {
        "the experiment file differs".to_owned()
    } else if other.set != sweep.set {
        "it was run with another `--seed`, `--set` or `--load`".to_owned()
    } else if other.plan != sweep.plan {
        "a file that the model reads differs".to_owned()
    } else if record.of != of {
        format!("it is one of {} shards, not of {of}", record.of)
    } else {
        return Ok(());
    };
    Err(MergeError::OtherStudy {
        this: path.to_owned(),
        first: first.to_owned(),
        what,
    })
}

fn listed(shards: &[u32]) -> String {
    const MAX_SHOWN: usize = 8;
    let shown = shards.iter().take(MAX_SHOWN).join(", ");
    match shards.len() {
        1 => format!("{shown} is"),
        ..=MAX_SHOWN => format!("{shown} are"),
        all => format!("{shown} and {} more are", all - MAX_SHOWN),
    }
}
