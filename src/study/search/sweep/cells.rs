//! Where a sweep keeps its finished cells.

use super::cell::CellResult;
use record::error::StudyError;
use sorted::SortedMap;
use std::sync::{Mutex, PoisonError};

/// The results of finished cells, by their keys. A sweep runs only those that are not there.
pub trait Cells: Sync {
    /// The result of a cell, if it is there and complete.
    fn get(&self, key: &str) -> Option<CellResult>;

    /// Keeps a result.
    ///
    /// # Errors
    /// If that fails, and so does the sweep.
    fn put(&self, result: &CellResult) -> Result<(), StudyError>;

    /// Removes what an interrupted `put` has left of these cells. A sweep calls it at its end.
    fn clean_up(&self, _keys: &[&str]) {}
}

/// Cells in memory.
#[derive(Debug, Default)]
pub struct MemoryCells(Mutex<SortedMap<String, CellResult>>);

impl Cells for MemoryCells {
    fn get(&self, key: &str) -> Option<CellResult> {
        let cells = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        cells.get(key).cloned()
    }

    fn put(&self, result: &CellResult) -> Result<(), StudyError> {
        let mut cells = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        cells.insert(result.key.clone(), result.clone());
        Ok(())
    }
}
