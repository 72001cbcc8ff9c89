//! The program can be installed from elsewhere: its packages, and a clone of its repository, have all
//! that they need.
//!
//! Nothing is compiled here a second time: cargo packs everything and finds all dependencies, every
//! file that goes into the binary is there, and the binary needs nothing beside itself.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Runs a program that has to succeed.
fn done(command: &mut Command) -> String {
    let output = loop {
        match command.output() {
            // A process that another test starts has a fresh copy open for writing, until it runs its own program.
            Err(error) if error.kind() == ErrorKind::ExecutableFileBusy => std::thread::yield_now(),
            output => break output.unwrap(),
        }
    };
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}\n{errors}");
    String::from_utf8(output.stdout).unwrap()
}

fn cargo(dir: &Path) -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    // The tests have been built: whatever is needed was downloaded.
    cargo.current_dir(dir).arg("--offline");
    cargo
}

/// All files below a folder, but for those that cargo and git keep there.
fn files(dir: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap();
        if !path.is_dir() {
            files.push(path);
        } else if name != "target" && name != ".git" {
            files.extend(self::files(&path));
        }
    }
    files
}

/// How many files the code below a folder takes in when it is compiled; all of them are there.
fn taken_in(dir: &Path) -> usize {
    let mut count = 0;
    for source in files(dir) {
        if source.extension().is_none_or(|ending| ending != "rs") {
            continue;
        }
        let text = fs::read_to_string(&source).unwrap();
        for taker in ["include_str!(\"", "include_bytes!(\""] {
            for rest in text.split(taker).skip(1) {
                let name = rest.split('"').next().unwrap();
                let file = source.parent().unwrap().join(name);
                assert!(file.is_file(), "{} wants {name}", source.display());
                count += 1;
            }
        }
    }
    count
}

#[test]
fn packages_are_whole_and_find_each_other() {
    let dir = tempfile::tempdir().unwrap();
    let target = dir.path().join("target");
    done(
        cargo(&root())
            .args(["package", "--workspace", "--no-verify", "--allow-dirty"])
            .arg("--target-dir")
            .arg(&target),
    );
    let mut names = Vec::new();
    for file in fs::read_dir(target.join("package")).unwrap() {
        let file = file.unwrap().path();
        if file.extension().is_some_and(|ending| ending == "crate") {
            let unpack = ["-xzf", file.to_str().unwrap()];
            done(Command::new("tar").args(unpack).current_dir(&dir));
            names.push(file.file_stem().unwrap().to_str().unwrap().to_owned());
        }
    }
    names.sort();
    assert!(names.len() >= 13, "{names:?}");

    // The starter model and experiment, the script for k6, the models of `validate` and their table.
    let library = names.iter().find(|name| name.starts_with("stormglass-api"));
    let validation = fs::read_dir(root().join("src/api/validation")).unwrap();
    let but_its_readme = validation.count() - 1;
    assert_eq!(
        taken_in(&dir.path().join(library.unwrap())),
        3 + but_its_readme
    );
    // The style and the script of pages, the two weights of the font.
    assert!(
        names
            .iter()
            .map(|name| taken_in(&dir.path().join(name)))
            .sum::<usize>()
            >= 19
    );

    // Packages name each other by version only. Without a registry, cargo needs their folders.
    let mut workspace =
        format!("[workspace]\nresolver = \"3\"\nmembers = {names:?}\n\n[patch.crates-io]\n");
    for name in &names {
        let crate_name = name.rsplit_once('-').unwrap().0;
        workspace += &format!("{crate_name} = {{ path = {name:?} }}\n");
    }
    fs::write(dir.path().join("Cargo.toml"), workspace).unwrap();
    fs::copy(root().join("Cargo.lock"), dir.path().join("Cargo.lock")).unwrap();
    let tree =
        done(cargo(dir.path()).args(["tree", "--package", "stormglass", "--prefix", "none"]));
    for part in [
        "stormglass-api",
        "stormglass-cluster",
        "stormglass-report",
        "raft",
        "omnipaxos",
    ] {
        assert!(
            tree.lines()
                .any(|line| line.split(' ').next() == Some(part)),
            "{part}"
        );
    }
}

/// Cargo would neither compile nor run a test in the sources of a library with `test = false`.
#[test]
fn no_test_is_where_it_never_runs() {
    for source in files(&root().join("src").canonicalize().unwrap()) {
        if source.extension().is_none_or(|ending| ending != "rs") {
            continue;
        }
        let mut folders = source.ancestors();
        let package = folders.find(|it| it.join("Cargo.toml").is_file()).unwrap();
        let manifest = fs::read_to_string(package.join("Cargo.toml")).unwrap();
        let is_untested = manifest.contains("path = \"lib.rs\"\ntest = false");
        if is_untested && !source.starts_with(package.join("tests")) {
            let text = fs::read_to_string(&source).unwrap();
            assert!(!text.contains("#[test]"), "{}", source.display());
        }
    }
}

#[test]
fn a_clone_is_whole() {
    if !root().join(".git").exists() {
        return; // an unpacked archive: there is nothing to clone
    }
    let dir = tempfile::tempdir().unwrap();
    let clone = dir.path().join("clone");
    let source = format!("file://{}", root().canonicalize().unwrap().display());
    done(
        Command::new("git")
            .args(["clone", "--quiet", "--depth", "1", &source])
            .arg(&clone),
    );
    assert!(taken_in(&clone.join("src")) >= 6);
    // As `cargo install --locked` begins.
    done(cargo(&clone).args(["tree", "--locked"]));
}

#[test]
fn the_program_needs_nothing_beside_itself() {
    let dir = tempfile::tempdir().unwrap();
    let program = dir.path().join("stormglass");
    fs::copy(env!("CARGO_BIN_EXE_stormglass"), &program).unwrap();
    let run = |args: &[&str]| {
        let mut command = Command::new(&program);
        done(command.args(args).current_dir(&dir).env_clear())
    };
    run(&["new", "shop"]);
    let page = run(&["run", "shop/model.yaml", "--verbose"]);
    assert!(page.contains("fingerprint"), "{page}");
    assert!(dir.path().join("output").is_dir());
}
