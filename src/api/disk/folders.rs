//! The files in folders that an import reads.

use crate::Error;
use crate::project::unreadable;
use sorted::Order;
use std::fs;
use std::path::{Path, PathBuf};

/// Files in folders are read if they end like one of these.
const ENDINGS: [&str; 18] = [
    "prom",
    "gz",
    "jtl",
    "pb",
    "binpb",
    "ini",
    "cnf",
    "csv",
    "env",
    "yaml",
    "yml",
    "json",
    "jsonl",
    "ndjson",
    "conf",
    "cfg",
    "properties",
    "config",
];
/// Or if they have one of these names.
const NAMES: [&str; 11] = [
    ".env",
    ".env.example",
    ".env.sample",
    ".env.template",
    ".env.dist",
    "Dockerfile",
    "gunicorn.conf.py",
    "gunicorn_conf.py",
    "gunicorn_config.py",
    "puma.rb",
    "unicorn.rb",
];
/// Folders with the code of others, or what was built: no configuration of the system.
const SKIPPED: [&str; 4] = ["node_modules", "obj", "target", "vendor"];
/// The maximum number of files in folders.
const MAX_FILES: usize = 10_000;

/// The files in a folder and below it, sorted; at least one.
pub(crate) fn importable(folder: &Path) -> Result<Vec<PathBuf>, Error> {
    let mut found = Vec::new();
    find(folder, &mut found)?;
    if found.is_empty() {
        let endings = ENDINGS.join(", .");
        let why = format!("no file in `{}` ends with .{endings}", folder.display());
        return Err(Error::input(why));
    }
    found.order();
    Ok(found)
}

/// Whether a folder in `parent` has the sources and settings of tests. Maven and Gradle keep those beside `src/main`, as
/// in `src/it` or `src/integrationTest`. Elsewhere, such a name may be that of a service or a language.
fn is_of_tests(parent: &Path, name: &str) -> bool {
    const WITHOUT_TEST_IN_NAME: [&str; 4] = ["it", "e2e", "gatling", "jmh"];
    let is_named_so =
        name.to_ascii_lowercase().contains("test") || WITHOUT_TEST_IN_NAME.contains(&name);
    parent.ends_with("src") && (name == "test" || is_named_so && parent.join("main").is_dir())
}

/// Adds the files in a folder and in those inside it. Hidden ones are left out, and links to folders, which could
/// lead in a circle.
fn find(folder: &Path, found: &mut Vec<PathBuf>) -> Result<(), Error> {
    for entry in fs::read_dir(folder).map_err(|error| unreadable(folder, &error))? {
        let entry = entry.map_err(|error| unreadable(folder, &error))?;
        let (path, name) = (entry.path(), entry.file_name());
        let name = name.to_string_lossy();
        let is_skipped = SKIPPED.contains(&&*name) || is_of_tests(folder, &name);
        // .NET copies the settings into its output.
        let is_built = path.ends_with("bin/Debug") || path.ends_with("bin/Release");
        if name.starts_with('.') && !NAMES.contains(&&*name) || is_skipped || is_built {
            continue;
        }
        // The image of nginx fills in the variables of `*.conf.template`.
        let name = name
            .strip_suffix(".template")
            .filter(|rest| rest.ends_with(".conf"))
            .unwrap_or(&name);
        let ending = name.rsplit_once('.').map(|(_, ending)| ending);
        let is_known =
            ending.is_some_and(|ending| ENDINGS.contains(&ending)) || NAMES.contains(&name);
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            find(&path, found)?;
        } else if path.is_file() && is_known {
            found.push(path);
        }
        if found.len() > MAX_FILES {
            return Err(Error::input(format!(
                "`{}` has more than {MAX_FILES} files that could be read; name the folders that describe the system",
                folder.display()
            )));
        }
    }
    Ok(())
}
