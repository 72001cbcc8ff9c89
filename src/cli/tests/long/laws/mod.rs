//! Nine laws that the commands must obey together, checked on random models and on model files.
//!
//! | variable | meaning | default |
//! | --- | --- | --- |
//! | `LAWS_SEEDS` | the random models, such as `0..300,412` | [`USUAL_SEEDS`], or none with `LAWS_MODELS` |
//! | `LAWS_MODELS` | files or folders, joined as in `PATH`, from the repository's root: `models` | `closed_users.yaml`, or none with `LAWS_SEEDS` |
//! | `LAWS_PROGRAM` | the absolute path of the program to test | the one that Cargo built |
//! | `LAWS_KEEP` | the folder for the models that violate a law | `target/tmp/laws` |
//!
//! With `--nocapture`, each violation is printed as soon as it is found.

mod checks;
mod generator;
mod ranks;
mod readings;
mod subject;

use checks::{Findings, LAWS};
use rayon::prelude::*;
use std::path::{Path, PathBuf};
use std::{env, fs};
use subject::Subject;

/// A few random models, and those that have violated a law before.
const USUAL_SEEDS: &str = "0..6,27";

/// This law allows a share of its cases to go wrong.
const LAW_OF_A_RATE: usize = 8;

#[test]
fn the_commands_obey_the_laws() {
    let default = Path::new(env!("CARGO_TARGET_TMPDIR")).join("laws");
    let kept = env::var_os("LAWS_KEEP").map_or(default, PathBuf::from);
    let random = seeds()
        .into_par_iter()
        .map(|seed| examine(&Subject::random(seed), &kept));
    let written = files()
        .into_par_iter()
        .map(|file| examine(&Subject::from_file(file), &kept));
    let all: Vec<_> = random.chain(written).with_max_len(1).collect();
    let mut broken = Vec::new();
    for law in 1..=LAWS.len() {
        let own = || all.iter().map(|findings| &findings[law - 1]);
        let checked = own().filter(|findings| findings.checks > 0).count();
        let violated = own()
            .filter(|findings| !findings.violations.is_empty())
            .count();
        let cases = own().map(|findings| findings.checks).sum();
        let violations: usize = own().map(|findings| findings.violations.len()).sum();
        println!(
            "law {law}: checked on {checked} models, violated by {violated}, in {violations} of {cases} cases"
        );
        let allowed = if law == LAW_OF_A_RATE {
            ranks::allowed_by_chance(cases)
        } else {
            0
        };
        broken.extend((violations > allowed).then_some(law));
    }
    assert!(broken.is_empty(), "laws {broken:?}; see {}", kept.display());
}

/// What each law finds. A model that violates one is `kept` in this folder.
fn examine(subject: &Subject, kept: &Path) -> [Findings; LAWS.len()] {
    std::array::from_fn(|index| {
        let (mut findings, name) = (Findings::default(), &subject.name);
        LAWS[index](subject, &mut findings);
        for violation in &findings.violations {
            println!("{name}, law {}: {violation}", index + 1);
            fs::create_dir_all(kept).unwrap();
            fs::write(kept.join(format!("{name}.yaml")), &subject.yaml).unwrap();
        }
        findings
    })
}

fn seeds() -> Vec<u64> {
    let default = env::var_os("LAWS_MODELS").map_or(USUAL_SEEDS, |_| "0..0");
    let list = env::var("LAWS_SEEDS").unwrap_or(default.into());
    let mut seeds = Vec::new();
    for part in list.split(',') {
        match part.split_once("..") {
            Some((start, end)) => seeds.extend(seed(start)..seed(end)),
            None => seeds.push(seed(part)),
        }
    }
    seeds
}

fn seed(text: &str) -> u64 {
    text.parse().expect("seeds and ranges, such as 0..300,412")
}

fn files() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let usual = "src/cli/tests/long/laws/closed_users.yaml";
    let default = env::var_os("LAWS_SEEDS").is_none().then(|| usual.into());
    let mut files = Vec::new();
    for path in env::var_os("LAWS_MODELS")
        .or(default)
        .iter()
        .flat_map(env::split_paths)
    {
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
