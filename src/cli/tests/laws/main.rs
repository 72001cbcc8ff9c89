//! Six laws that the commands must obey together, checked on random models and on model files.
//!
//! | variable | meaning | default |
//! | --- | --- | --- |
//! | `LAWS_SEEDS` | the random models, such as `0..300` | `0..4`, or none with `LAWS_MODELS` |
//! | `LAWS_MODELS` | files or folders, joined as in `PATH`, from the repository's root: `models` | none |
//! | `LAWS_PROGRAM` | the absolute path of the program to test | the one that Cargo built |
//! | `LAWS_KEEP` | the folder for the models that violate a law | `target/tmp/laws` |
//!
//! With `--nocapture`, each violation is printed as soon as it is found.

mod generator;
mod laws;
mod readings;
mod subject;

use laws::{Findings, LAWS};
use std::path::{Path, PathBuf};
use std::{env, fs, ops::Range};
use subject::Subject;

#[test]
fn the_commands_obey_the_laws() {
    let default = Path::new(env!("CARGO_TARGET_TMPDIR")).join("laws");
    let kept = env::var_os("LAWS_KEEP").map_or(default, PathBuf::from);
    let files = files().into_iter().map(Subject::from_file);
    let (mut checked, mut violated) = ([0; LAWS.len()], [0; LAWS.len()]);
    for subject in seeds().map(Subject::random).chain(files) {
        let name = &subject.name;
        for (index, law) in LAWS.iter().enumerate() {
            let mut findings = Findings::default();
            law(&subject, &mut findings);
            checked[index] += usize::from(findings.checks > 0);
            violated[index] += usize::from(!findings.violations.is_empty());
            for violation in findings.violations {
                println!("{name}, law {}: {violation}", index + 1);
                fs::create_dir_all(&kept).unwrap();
                fs::write(kept.join(format!("{name}.yaml")), &subject.yaml).unwrap();
            }
        }
    }
    for (law, (checked, violated)) in (1..).zip(checked.iter().zip(violated)) {
        println!("law {law}: checked on {checked} models, violated by {violated}");
    }
    assert_eq!(violated, [0; LAWS.len()], "see {}", kept.display());
}

fn seeds() -> Range<u64> {
    let default = env::var_os("LAWS_MODELS").map_or("0..4", |_| "0..0");
    let range = env::var("LAWS_SEEDS").unwrap_or(default.into());
    let (start, end) = range.split_once("..").expect("a range, such as 0..300");
    start.parse().unwrap()..end.parse().unwrap()
}

fn files() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut files = Vec::new();
    for path in env::var_os("LAWS_MODELS").iter().flat_map(env::split_paths) {
        let path = root.join(path).canonicalize().expect("a file or a folder");
        match fs::read_dir(&path) {
            Ok(entries) => files.extend(entries.map(|entry| entry.unwrap().path())),
            Err(_) => files.push(path),
        }
    }
    files.retain(|file| file.extension() == Some("yaml".as_ref()));
    files.sort();
    files
}
