//! Tests of `store::output::atomic_swap`.

use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::path::Path;
use std::{fs, io};
use store::output::atomic_swap::*;

fn exchange(lock: &FolderLock, gone: Vec<String>, new: &[(String, String)]) -> io::Result<()> {
    let files = new.iter().cloned().map(|(name, text)| (name, text.into()));
    lock.prepare(&files.collect::<Vec<_>>())?;
    lock.commit(gone, new.iter().map(|(name, _)| name.clone()).collect())
}

type Files = BTreeMap<String, String>;

fn files(folder: &Path) -> Files {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap());
    let files = entries.filter(|entry| entry.path().is_file());
    let read = |entry: fs::DirEntry| {
        let name = entry.file_name().into_string().unwrap();
        (name, fs::read_to_string(entry.path()).unwrap())
    };
    files.map(read).collect()
}

fn set(run: &str, names: &[&str]) -> Vec<(String, String)> {
    let file = |name: &&str| ((*name).to_owned(), run.to_owned());
    names.iter().map(file).collect()
}

/// A folder with the first run and a file of the user.
fn first() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("notes"), "mine").unwrap();
    let held = FolderLock::take(dir.path()).unwrap();
    exchange(&held, vec![], &set("1", &["a", "b", "c"])).unwrap();
    dir
}

fn gone() -> Vec<String> {
    ["a", "b", "c"].map(str::to_owned).to_vec()
}

/// Stops before each step, as a kill would. The folder must have files of one run only, and all files of the
/// second run as soon as another process has opened it.
#[test]
fn a_kill_at_any_step_leaves_one_run() {
    let second = set("2", &["b", "c", "d"]);
    let mut decided = 0;
    // Four files are written, the journal is renamed, three files go and three come.
    for steps in 0..=11 {
        let dir = first();
        let held = FolderLock::take(dir.path()).unwrap();
        let work = |name: &str| dir.path().join(WORK).join(name);
        fs::create_dir_all(work("new")).unwrap();
        fs::create_dir_all(work("old")).unwrap();
        let journal = Journal {
            gone: gone(),
            new: second.iter().map(|(name, _)| name.clone()).collect(),
        };
        let here = |name: &str| dir.path().join(name);
        // Files that are written, then files that are renamed.
        let plan_text = serde_json::to_string(&journal).unwrap();
        let new = |(name, _): &(String, String)| (work("new").join(name), "2");
        let mut written = Vec::from_iter(second.iter().map(new));
        written.push((work("plan.part"), &plan_text));
        let mut renamed = vec![(work("plan.part"), work(JOURNAL))];
        let gone = journal.gone.iter();
        renamed.extend(gone.map(|name| (here(name), work("old").join(name))));
        let new = journal.new.iter();
        renamed.extend(new.map(|name| (work("new").join(name), here(name))));
        for (path, text) in written.iter().take(steps) {
            fs::write(path, text).unwrap();
        }
        for (from, to) in renamed.iter().take(steps.saturating_sub(written.len())) {
            fs::rename(from, to).unwrap();
        }
        // The process is gone, and its lock with it, but no file was cleaned up.
        held._lock.unlock().unwrap();
        std::mem::forget(held);

        // Beside the file of the user.
        let seen = files(dir.path());
        let runs = BTreeSet::from_iter(seen.values());
        assert!(runs.len() <= 2, "{steps}: {seen:?}");
        drop(FolderLock::take(dir.path()).unwrap());
        let settled = files(dir.path());
        let mut expected: Files = if steps >= 5 {
            decided += 1;
            second.iter().cloned().collect()
        } else {
            set("1", &["a", "b", "c"]).into_iter().collect()
        };
        expected.insert("notes".into(), "mine".into());
        assert_eq!(settled, expected, "{steps}");
        assert!(!dir.path().join(WORK).exists());
    }
    assert_eq!(decided, 7);
}

#[test]
fn a_failed_swap_changes_nothing() {
    let dir = first();
    let before = files(dir.path());
    let held = FolderLock::take(dir.path()).unwrap();
    // A file that must stay.
    let error = exchange(&held, gone(), &set("2", &["a", "notes"]));
    assert_eq!(error.unwrap_err().kind(), ErrorKind::AlreadyExists);
    assert_eq!(files(dir.path()), before);
    // One that cannot be written.
    let unwritable = set("2", &["a", "no/where"]);
    assert!(exchange(&held, gone(), &unwritable).is_err());
    drop(held);
    assert_eq!(files(dir.path()), before);
    assert!(!dir.path().join(WORK).exists());
}

#[test]
fn a_foreign_journal_cannot_touch_files_outside_the_folder() {
    let dir = first();
    let folder = dir.path().join("folder");
    fs::create_dir_all(folder.join(WORK)).unwrap();
    let journal = r#"{"gone": ["../notes"], "new": []}"#;
    fs::write(folder.join(WORK).join(JOURNAL), journal).unwrap();
    let error = FolderLock::take(&folder).err().expect("it is refused");
    assert_eq!(error.kind(), ErrorKind::InvalidData);
    assert!(dir.path().join("notes").exists());
}

#[test]
#[allow(
    clippy::disallowed_methods,
    reason = "two processes are played by threads"
)]
fn two_at_once_wait_for_each_other() {
    let dir = tempfile::tempdir().unwrap();
    let names = ["a", "b", "c", "d"];
    std::thread::scope(|scope| {
        for run in ["1", "2", "3"] {
            let dir = dir.path();
            scope.spawn(move || {
                for _ in 0..30 {
                    let held = FolderLock::take(dir).unwrap();
                    let there = files(dir);
                    let mut runs: Vec<&String> = there.values().collect();
                    runs.dedup();
                    assert!(runs.len() <= 1, "{there:?}");
                    let gone = there.keys().cloned().collect();
                    exchange(&held, gone, &set(run, &names)).unwrap();
                }
            });
        }
    });
    assert_eq!(files(dir.path()).len(), 4);
    assert!(!dir.path().join(WORK).exists());
}
