//! The files of a result with their hashes: the last key, `folder`, of its main JSON file.
//!
//! Files are read in pieces, as those of a large model have tens of megabytes.

use search::hash::sha256_of;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

/// The format of the list; 1 stands for folders without one.
const FORMAT: u32 = 2;
const KEY: &str = "\"folder\": ";
/// Replaces the hash of the main file itself while that is computed.
const BLANK: &str = "0000000000000000000000000000000000000000000000000000000000000000";
/// A list is within this many bytes from the end of its file: enough for thousands of files.
pub const TAIL: u64 = 1 << 20;

#[derive(Serialize, Deserialize)]
pub struct Checksums {
    folder_format: u32,
    /// The model files, or the experiment.
    pub(crate) from: Vec<String>,
    /// Whether the command was stopped or has failed. A result from before 0.5.0 counts as finished.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) partial: bool,
    /// SHA-256 by name.
    pub files: BTreeMap<String, String>,
}

impl Checksums {
    /// Adds the list of these files of a folder to the `main` one, if that is among them.
    pub fn write(
        folder: &Path,
        main: &str,
        names: &[String],
        from: &[String],
        partial: bool,
    ) -> io::Result<()> {
        let mut files = BTreeMap::new();
        for name in names {
            let hash = if name == main {
                BLANK.to_owned()
            } else {
                sha256_of(&mut File::open(folder.join(name))?)?
            };
            files.insert(name.clone(), hash);
        }
        if !files.contains_key(main) {
            return Ok(());
        }
        let checksums = serde_json::to_string(&Self {
            folder_format: FORMAT,
            from: from.to_vec(),
            partial,
            files,
        })?;
        let path = folder.join(main);
        let mut end = Tail::of(File::options().read(true).write(true).open(path)?)?;
        let Some(before) = end.bytes.trim_ascii_end().strip_suffix(b"}") else {
            return Ok(());
        };
        let added = if before.ends_with(b"\n") {
            format!(",\n  {KEY}{checksums}\n}}\n")
        } else {
            format!(",{KEY}{checksums}}}\n")
        };
        end.bytes = [before.trim_ascii_end(), added.as_bytes()].concat();
        let hash = end.hash_of_file()?;
        end.replace_hash(BLANK, &hash);
        end.file.seek(SeekFrom::Start(end.start))?;
        end.file.write_all(&end.bytes)?;
        end.file.sync_data()
    }

    /// The list in a main file, if it is where it was written.
    pub fn at_the_end(main: &Path) -> Option<Self> {
        let end = Tail::of(File::open(main).ok()?).ok()?;
        let checksums = str::from_utf8(&end.bytes[end.find(KEY)? + KEY.len()..]).ok()?;
        serde_json::from_str(checksums.trim_end().strip_suffix('}')?).ok()
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &String> {
        self.files.keys()
    }

    /// Whether a file of the list is as it was written.
    pub fn is_intact(&self, folder: &Path, name: &str, main: &str) -> bool {
        let (path, known) = (folder.join(name), &self.files[name]);
        let hash = || {
            let mut end = Tail::of(File::open(&path)?)?;
            if name == main {
                end.replace_hash(known, BLANK);
            }
            end.hash_of_file()
        };
        path.symlink_metadata().is_ok_and(|meta| meta.is_file())
            && hash().is_ok_and(|hash| hash == *known)
    }
}

/// The end of a file, in memory.
struct Tail {
    file: File,
    start: u64,
    bytes: Vec<u8>,
}

impl Tail {
    fn of(mut file: File) -> io::Result<Self> {
        let start = file.metadata()?.len().saturating_sub(TAIL);
        let mut bytes = Vec::new();
        file.seek(SeekFrom::Start(start))?;
        file.read_to_end(&mut bytes)?;
        Ok(Self { file, start, bytes })
    }

    /// The last place of a word, which is not empty.
    fn find(&self, word: &str) -> Option<usize> {
        let mut places = self.bytes.windows(word.len());
        places.rposition(|bytes| bytes == word.as_bytes())
    }

    fn replace_hash(&mut self, old: &str, new: &str) {
        if old.len() == new.len()
            && let Some(at) = self.find(old)
        {
            self.bytes[at..at + new.len()].copy_from_slice(new.as_bytes());
        }
    }

    /// The hash that the file has with this end.
    fn hash_of_file(&mut self) -> io::Result<String> {
        self.file.rewind()?;
        sha256_of(&mut (&self.file).take(self.start).chain(&self.bytes[..]))
    }
}
