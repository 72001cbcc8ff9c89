//! Writes files into the output folder; no code outside of this module does.
//!
//! A file appears as a whole or not at all: it is written under another name and then renamed. So a reader
//! never sees half a table, and a killed run leaves none.

pub mod atomic_swap;
pub mod checksums;
pub mod contents;
pub mod out_dir;
pub mod ownership;
pub mod signature;

use crate::migration::migrated;
use record::error::StudyError;
use std::fs;
use std::io::{self, Write};
use std::path::{Component, Path, PathBuf};

/// Writes the files into the folder, which is created if necessary, and returns their paths in the same order.
/// Files with the same name are replaced; others are left alone. A name may contain folders
/// (`charts/latency.svg`), but cannot leave the folder.
///
/// # Errors
///
/// [`StudyError::Output`] names the path that could not be written, and says what to do.
pub fn write_files<N, B>(dir: &Path, files: &[(N, B)]) -> Result<Vec<PathBuf>, StudyError>
where
    N: AsRef<str>,
    B: AsRef<[u8]>,
{
    files
        .iter()
        .map(|(name, bytes)| write_file(dir, name.as_ref(), bytes.as_ref()))
        .collect()
}

/// `None` if the file is missing, or has something else.
pub(crate) fn read_json<T: serde::de::DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_str(&migrated(fs::read_to_string(path).ok()?)).ok()
}

pub(crate) fn output_error(path: &Path, source: io::Error) -> StudyError {
    StudyError::Output {
        path: path.to_owned(),
        source,
    }
}

fn write_file(dir: &Path, name: &str, bytes: &[u8]) -> Result<PathBuf, StudyError> {
    let path = dir.join(name);
    let mut parts = Path::new(name).components();
    let inside = parts.all(|part| matches!(part, Component::Normal(_)));
    let (Some(folder), Some(file), true) = (path.parent(), Path::new(name).file_name(), inside)
    else {
        let why = "not a file name inside the folder";
        let error = io::Error::new(io::ErrorKind::InvalidInput, why);
        return Err(output_error(&path, error));
    };
    fs::create_dir_all(folder).map_err(|error| output_error(folder, error))?;
    // With the process id, two runs into one folder do not write the same file.
    let mut beside = file.to_owned();
    beside.push(format!(".{}.part", std::process::id()));
    let beside = folder.join(beside);
    let written = fs::File::create(&beside)
        .and_then(|mut file| file.write_all(bytes))
        .and_then(|()| fs::rename(&beside, &path));
    if let Err(error) = written {
        // An error while removing the rest would not help the user.
        let _ = fs::remove_file(&beside);
        return Err(output_error(&path, error));
    }
    Ok(path)
}
