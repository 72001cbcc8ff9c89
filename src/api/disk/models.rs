//! The common mistakes in the path of a model or an experiment.

use crate::Error;
use sorted::Ordered;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// Refuses a missing file or a folder, and names the file that may have been meant. `key` is one that such a file has.
pub(crate) fn check_path(file: &Path, key: &str) -> Result<(), Error> {
    let shown = file.display();
    let hint = |before: &str, other: Option<PathBuf>, after: &str| {
        other.map_or(String::new(), |it| {
            format!("{before} `{}`{after}", it.display())
        })
    };
    let why = match fs::metadata(file) {
        Ok(found) if found.is_dir() => {
            let inside = yaml_files(file).into_iter().find(|file| has_key(file, key));
            let hint = hint(", such as", inside, "");
            format!("`{shown}` is a folder; name a file{hint}")
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let hint = hint("; did you mean", similar(file), "?");
            format!("there is no file `{shown}`{hint}")
        }
        _ => return Ok(()),
    };
    Err(Error::input(why))
}

/// Whether a file has this key at the top.
fn has_key(file: &Path, key: &str) -> bool {
    let text = fs::read_to_string(file).unwrap_or_default();
    let mut keys = text.lines().filter_map(|line| line.split_once(':'));
    keys.any(|(found, _)| found == key)
}

/// The YAML files of a folder, sorted.
fn yaml_files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(Path::new(".").join(folder));
    let is_yaml = |path: &PathBuf| {
        let extension = path.extension().and_then(|extension| extension.to_str());
        matches!(extension, Some("yaml" | "yml")) && path.is_file()
    };
    let entries = entries.into_iter().flatten().flatten();
    let paths = entries.map(|entry| folder.join(entry.file_name()));
    paths.filter(is_yaml).ordered().collect()
}

/// The file beside a missing one whose name is nearly the same.
fn similar(file: &Path) -> Option<PathBuf> {
    let stem = |path: &Path| Some(path.file_stem()?.to_string_lossy().into_owned());
    let wanted = stem(file)?;
    let most = wanted.chars().count().div_ceil(3);
    let near = yaml_files(file.parent()?).into_iter().filter_map(|path| {
        let distance = strsim::damerau_levenshtein(&wanted, &stem(&path)?);
        (distance <= most).then_some((distance, path))
    });
    near.min().map(|(_, path)| path)
}
