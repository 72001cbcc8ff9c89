//! The key `design` of `sweep.json` and of shards. Their released types cannot get a field for it.

use super::cells::{CellStore, file_of_shard};
use crate::StudyError;
use crate::measure::json::to_json;
use crate::search::sweep::Outline;
use crate::search::sweep::design::SweepDesign;
use crate::store::output::{read_json, write_files};
use serde::{Deserialize, Serialize};

#[derive(Serialize)]
struct WithDesign<'a, T> {
    #[serde(flatten)]
    record: &'a T,
    #[serde(skip_serializing_if = "Option::is_none")]
    design: Option<&'a SweepDesign>,
}

/// Only that key of a file.
#[derive(Deserialize)]
pub(crate) struct StoredDesign {
    #[serde(default)]
    pub(crate) design: SweepDesign,
}

impl SweepDesign {
    /// The text of a file with a record, and with this design unless it is the default.
    pub fn beside(&self, record: &impl Serialize) -> String {
        let design = Some(self).filter(|design| **design != Self::default());
        to_json(&WithDesign { record, design }) + "\n"
    }

    /// [`CellStore::put_shard`] with this design.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn put_shard(
        &self,
        store: &CellStore,
        shard: u32,
        of: u32,
        sweep: &Outline,
    ) -> Result<(), StudyError> {
        let record = super::ShardRecord {
            shard_format: super::cells::SHARD_FORMAT,
            shard,
            of,
            sweep: sweep.clone(),
        };
        write_files(
            store.folder(),
            &[(file_of_shard(shard, of), self.beside(&record))],
        )?;
        Ok(())
    }

    /// That of the first shard, if this store has it. All shards of a sweep have the same experiment.
    pub fn of_first_shard(store: &CellStore) -> Option<Self> {
        let mut shards = store.shards().into_iter();
        let (path, _) =
            shards.find(|(_, record)| record.as_ref().is_some_and(|record| record.shard == 1))?;
        Some(read_json::<StoredDesign>(&path)?.design)
    }
}
