//! Runs the import on files given as texts.

use std::sync::atomic::{AtomicUsize, Ordering};
use stormglass_import::{Imported, Options, Source, Unreadable, import};

/// The model of these files, and the notes about it.
pub(crate) fn imported(files: &[(&str, &str)]) -> (String, String) {
    let files: Vec<(&str, &[u8])> = files
        .iter()
        .map(|(name, text)| (*name, text.as_bytes()))
        .collect();
    let imported = run(&files).unwrap_or_else(|error| panic!("{error}"));
    if let Err(report) = model::read(&imported.model, "imported.yaml", &(), &[]) {
        panic!("{}\n{}", report.render(100, false), imported.model);
    }
    let notes = imported
        .notes
        .iter()
        .map(|note| format!("{}: {}\n", note.about, note.text));
    (imported.model, notes.collect())
}

/// The model of one file.
pub(crate) fn imported_bytes(name: &str, bytes: &[u8]) -> String {
    let imported = run(&[(name, bytes)]);
    imported.unwrap_or_else(|error| panic!("{error}")).model
}

/// The message with which these files are refused.
pub(crate) fn refused(files: &[(&str, &str)]) -> String {
    let files: Vec<(&str, &[u8])> = files
        .iter()
        .map(|(name, text)| (*name, text.as_bytes()))
        .collect();
    match run(&files) {
        Ok(imported) => panic!("it is read:\n{}", imported.model),
        Err(error) => error.to_string(),
    }
}

/// The result of importing these files.
pub(crate) fn run(files: &[(&str, &[u8])]) -> Result<Imported, Unreadable> {
    keep_as_seed(files);
    let mut contents: Vec<&[u8]> = files.iter().map(|(_, bytes)| *bytes).collect();
    let mut sources = Vec::new();
    for ((name, _), content) in files.iter().zip(&mut contents) {
        sources.push(Source {
            name: (*name).to_owned(),
            content,
            found: false,
        });
    }
    let options = Options {
        name: "test".into(),
        ..Options::default()
    };
    import(sources, &options).imported
}

/// Writes the files as one input of the fuzzer into the folder that `STORMGLASS_FUZZ_SEEDS` names, if it is set.
fn keep_as_seed(files: &[(&str, &[u8])]) {
    static COUNT: AtomicUsize = AtomicUsize::new(0);
    if let Ok(folder) = std::env::var("STORMGLASS_FUZZ_SEEDS") {
        let file =
            |(name, bytes): &(&str, &[u8])| [b"\n==> ", name.as_bytes(), b" <==\n", bytes].concat();
        let path = format!("{folder}/test-{}", COUNT.fetch_add(1, Ordering::Relaxed));
        std::fs::write(path, Vec::from_iter(files.iter().flat_map(file))).unwrap();
    }
}

/// The seeds of a random test: so many, or those of `STORMGLASS_RANDOM_SEEDS`.
pub(crate) fn seeds(few: u64) -> Vec<u64> {
    const USAGE: &str =
        "STORMGLASS_RANDOM_SEEDS is a range such as 0..10000, or a list such as 3,17";
    let number = |text: &str| text.parse::<u64>().expect(USAGE);
    let Ok(text) = std::env::var("STORMGLASS_RANDOM_SEEDS") else {
        return (0..few).collect();
    };
    match text.split_once("..") {
        Some((first, end)) => (number(first)..number(end)).collect(),
        None => text.split(',').map(number).collect(),
    }
}

/// The `http.route` of a span with a name such as `GET /page`; empty for other names.
pub(crate) fn route_in(name: &str) -> &str {
    name.split_once(" /")
        .map_or("", |(method, _)| &name[method.len() + 1..])
}

/// Fails unless each of these parts is in a text.
#[track_caller]
pub(crate) fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
}

#[track_caller]
pub(crate) fn lacks(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(!text.contains(part), "{part} is there:\n{text}");
    }
}
