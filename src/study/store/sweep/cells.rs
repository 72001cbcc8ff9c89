//! Stores the results of finished cells: one file for each, named by its key.
//!
//! A file is written as a whole or not at all, so that a kill loses only the cells that were running. A cell
//! that cannot be read is run again.

use crate::output::{read_json, write_files};
use measure::json::to_json;
use record::error::StudyError;
use search::sweep::design::SweepDesign;
use search::sweep::{CellResult, Cells, Outline};
use serde::{Deserialize, Serialize};
use sorted::Ordered;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The format of shard files; a change that breaks `merge` increases it.
const SHARD_FORMAT: u32 = 1;

/// A folder of results.
#[derive(Clone, Debug)]
pub struct CellStore {
    folder: PathBuf,
}

/// The description of a finished shard.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct ShardRecord {
    /// The format of this file: 1.
    pub(crate) shard_format: u32,
    /// Its number, from 1.
    pub(crate) shard: u32,
    /// The number of shards.
    pub(crate) of: u32,
    /// The whole sweep, of which this shard has [`Outline::cells_of`].
    pub(crate) sweep: Outline,
    /// That of the sweep, on its way to or from the file.
    #[serde(default, skip_serializing_if = "SweepDesign::is_default")]
    design: SweepDesign,
}

impl ShardRecord {
    fn read(path: &Path) -> Option<Self> {
        let mut record: Self = read_json(path)?;
        record.sweep.design = std::mem::take(&mut record.design);
        Some(record)
    }

    /// Whether it has this format and is unchanged.
    pub(crate) fn is_sound(&self) -> bool {
        let there = (1..=self.of).contains(&self.shard);
        self.shard_format == SHARD_FORMAT && there && self.sweep.is_sound()
    }
}

impl CellStore {
    /// The results in a folder.
    pub fn new(folder: &Path) -> Self {
        Self {
            folder: folder.to_owned(),
        }
    }

    /// The folder.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// The result of a cell, if it exists and is complete.
    pub fn get(&self, key: &str) -> Option<CellResult> {
        let result: CellResult = read_json(&self.folder.join(file_of_cell(key)))?;
        let is_complete = result
            .values
            .iter()
            .all(|it| it.len() == result.figures.len());
        (result.key == key && is_complete).then_some(result)
    }

    /// Stores a result.
    ///
    /// # Errors
    ///
    /// [`StudyError::Output`] if the file cannot be written.
    pub fn put(&self, result: &CellResult) -> Result<(), StudyError> {
        let text = serde_json::to_string(result).expect("plain data can be serialised");
        write_files(&self.folder, &[(file_of_cell(&result.key), text + "\n")])?;
        Ok(())
    }

    /// Marks a shard, numbered from 1, as finished.
    ///
    /// # Errors
    ///
    /// [`StudyError::Output`] if the file cannot be written.
    #[inline]
    pub fn put_shard(&self, shard: u32, of: u32, sweep: &Outline) -> Result<(), StudyError> {
        let record = ShardRecord {
            shard_format: SHARD_FORMAT,
            shard,
            of,
            sweep: sweep.clone(),
            design: sweep.design.clone(),
        };
        let file = (file_of_shard(shard, of), to_json(&record) + "\n");
        write_files(&self.folder, &[file]).map(drop)
    }

    /// The finished shard in this folder.
    #[inline]
    pub(crate) fn shard(&self, shard: u32, of: u32) -> Option<ShardRecord> {
        ShardRecord::read(&self.folder.join(file_of_shard(shard, of)))
    }

    /// The finished shards in this folder, by the names of their files; `None` for a file that cannot be read.
    #[inline]
    pub(crate) fn shards(&self) -> Vec<(PathBuf, Option<ShardRecord>)> {
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let is_shard = |path: &PathBuf| {
            let name = path.file_name().and_then(|name| name.to_str());
            name.is_some_and(|name| name.starts_with("shard-") && name.ends_with(".json"))
        };
        let paths = entries.map(|entry| entry.path()).filter(is_shard).ordered();
        paths
            .map(|path| (path.clone(), ShardRecord::read(&path)))
            .collect()
    }
}

impl Cells for CellStore {
    fn get(&self, key: &str) -> Option<CellResult> {
        self.get(key)
    }

    fn put(&self, result: &CellResult) -> Result<(), StudyError> {
        self.put(result)
    }

    /// Removes half-written files that a kill has left for these cells, now that they are complete. Files that
    /// cannot be removed do no harm.
    fn clean_up(&self, keys: &[&str]) {
        let keys: BTreeSet<&str> = keys.iter().copied().collect();
        let entries = fs::read_dir(self.folder.join("cells"));
        for entry in entries.into_iter().flatten().flatten() {
            let name = entry.file_name();
            let key = name.to_str().and_then(|name| {
                let (key, rest) = name.split_once('.')?;
                rest.ends_with(".part").then_some(key)
            });
            if key.is_some_and(|key| keys.contains(key)) {
                let _ = fs::remove_file(entry.path());
            }
        }
    }
}

/// The name of the file of a cell, below the folder.
pub(crate) fn file_of_cell(key: &str) -> String {
    format!("cells/{key}.json")
}

/// The name of the file of a shard.
pub(crate) fn file_of_shard(shard: u32, of: u32) -> String {
    format!("shard-{shard}-of-{of}.json")
}
