use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use store::output::contents::Contents;
use store::output::out_dir::*;
use store::output::ownership::ResultKind;
use store::output::signature::CommentSyntax;
use stormglass_study::ResultKind::{Capacity, Comparison, Run, Sweep};
use stormglass_study::StudyError;

type Files = BTreeMap<String, String>;

fn files(folder: &Path) -> Files {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap());
    let read = |entry: fs::DirEntry| {
        let name = entry.file_name().into_string().unwrap();
        (name, fs::read_to_string(entry.path()).unwrap_or_default())
    };
    entries.map(read).collect()
}

fn planned(kind: ResultKind, from: &Path) -> PlannedOutput {
    PlannedOutput {
        kind,
        from: vec![from.display().to_string()],
        model: (kind == Run).then(|| "the model".to_owned()),
    }
}

/// The files of a command: those that it always writes, and more.
fn result(kind: ResultKind, says: &str, more: &[&str]) -> Vec<(String, Contents<'static>)> {
    let names = kind.always().iter().chain(more);
    let file = |name: &&str| {
        let text = match *name {
            "model.yaml" => "the model".to_owned(),
            name if name == kind.file() => format!("{{\n  \"says\": \"{says}\"\n}}\n"),
            _ => says.to_owned(),
        };
        ((*name).to_owned(), text.into())
    };
    names.map(file).collect()
}

fn names(files: &Files) -> Vec<&str> {
    files.keys().map(String::as_str).collect()
}

fn sorted(kind: ResultKind, more: &[&'static str]) -> Vec<&'static str> {
    let mut names = [kind.always(), more].concat();
    names.sort_unstable();
    names
}

#[test]
fn a_second_run_takes_the_place_of_the_first() {
    let dir = tempfile::tempdir().unwrap();
    let folder = dir.path().join("out");
    let out_dir = OutDir::named(&folder, planned(Run, Path::new("m.yaml"))).unwrap();
    assert!(!folder.exists(), "nothing is left before the run");
    out_dir.save(result(Run, "1", &["cascade.svg"])).unwrap();
    assert_eq!(names(&files(&folder)), sorted(Run, &["cascade.svg"]));
    fs::write(folder.join("notes.txt"), "mine").unwrap();
    fs::write(
        folder.join("report.html"),
        CommentSyntax::Html.sign(b"of 1".to_vec()),
    )
    .unwrap();
    let saved = out_dir.save(result(Run, "2", &["queues.csv"])).unwrap();
    assert_eq!((&saved.folder, &saved.moved), (&folder, &None));
    let there = files(&folder);
    assert_eq!(names(&there), sorted(Run, &["notes.txt", "queues.csv"]));
    assert_eq!(
        (&*there["summary.csv"], &*there["notes.txt"]),
        ("2", "mine")
    );
}

#[test]
fn files_of_the_user_are_never_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let folder = dir.path().join("out");
    let run = planned(Run, Path::new("m.yaml"));
    let out_dir = OutDir::named(&folder, run.clone()).unwrap();
    out_dir.save(result(Run, "1", &[])).unwrap();
    for name in ["summary.csv", "result.json", "model.yaml", "latency.png"] {
        let path = folder.join(name);
        let before = fs::read_to_string(&path).unwrap();
        let changed = if name.ends_with(".json") {
            before.replacen('{', "{\"note\": \"mine\",", 1)
        } else {
            format!("{before}, mine")
        };
        fs::write(&path, changed).unwrap();
        let mine = files(&folder);
        let error = OutDir::named(&folder, run.clone()).unwrap_err().to_string();
        assert!(error.contains(name) && error.contains("--out"), "{error}");
        // The file was created in the meantime: the results are kept all the same.
        let saved = out_dir.save(result(Run, "2", &[])).unwrap();
        assert_eq!(saved.folder, dir.path().join("out-2"));
        assert!(saved.moved.unwrap().contains(name));
        assert_eq!(files(&folder), mine);
        // With the default folder, the results go to another one, with a message.
        let usual = OutDir::default_or_next(&folder, run.clone()).unwrap();
        assert_eq!(usual.folder(), dir.path().join("out-2"));
        assert!(usual.note.unwrap().contains(name));
        fs::write(&path, before).unwrap();
        assert_eq!(
            OutDir::default_or_next(&folder, run.clone())
                .unwrap()
                .folder(),
            folder
        );
    }
}

/// `run model.yaml --out .`: the user's model is never overwritten, even by the next run.
#[test]
fn a_model_in_the_output_folder_is_not_removed() {
    let dir = tempfile::tempdir().unwrap();
    let model = dir.path().join("model.yaml");
    fs::write(&model, "the model").unwrap();
    let out_dir = OutDir::named(dir.path(), planned(Run, &model)).unwrap();
    out_dir.save(result(Run, "1", &[])).unwrap();
    out_dir.save(result(Run, "2", &[])).unwrap();
    let other = PlannedOutput {
        model: Some("another".to_owned()),
        ..planned(Run, Path::new("v2.yaml"))
    };
    let error = OutDir::named(dir.path(), other).unwrap_err().to_string();
    assert!(error.contains("model.yaml"), "{error}");
    assert_eq!(fs::read_to_string(&model).unwrap(), "the model");
}

#[test]
fn models_of_one_name_have_a_folder_each() {
    let dir = tempfile::tempdir().unwrap();
    let [a, b] = ["a.yaml", "b.yaml"].map(|name| dir.path().join(name));
    for file in [&a, &b] {
        fs::write(file, "").unwrap();
    }
    let folder = dir.path().join("shop");
    for _ in 0..2 {
        for (file, name) in [(&a, "shop"), (&b, "shop-2")] {
            for kind in [Run, Capacity] {
                let out_dir = OutDir::default_or_next(&folder, planned(kind, file)).unwrap();
                assert_eq!(out_dir.folder(), dir.path().join(name));
                assert_eq!(out_dir.note.is_some(), name != "shop", "{:?}", out_dir.note);
                out_dir.save(result(kind, name, &[])).unwrap();
            }
        }
    }
    // A model that was deleted or renamed needs no folder any more.
    fs::remove_file(&a).unwrap();
    let out_dir = OutDir::default_or_next(&folder, planned(Run, &b)).unwrap();
    assert_eq!(out_dir.folder(), folder);
}

#[test]
fn results_of_other_kinds_stay_unless_names_are_the_same() {
    let dir = tempfile::tempdir().unwrap();
    let from = Path::new("m.yaml");
    let save = |kind: ResultKind| {
        let out_dir = OutDir::named(dir.path(), planned(kind, from)).unwrap();
        out_dir.save(result(kind, "1", &[])).unwrap();
        out_dir.note
    };
    assert_eq!((save(Run), save(Capacity)), (None, None));
    let both = [Run.always(), Capacity.always()].concat();
    assert_eq!(files(dir.path()).len(), both.len());
    // Both have a manifest.json.
    assert!(save(Sweep).unwrap().contains("`stormglass run`"));
    let there = files(dir.path());
    assert_eq!(there.len(), Sweep.always().len() + Capacity.always().len());
    let usual = OutDir::default_or_next(dir.path(), planned(Comparison, from)).unwrap();
    assert_ne!(usual.folder(), dir.path());
}

#[test]
fn an_unwritable_folder_is_detected_before_the_run() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("file"), "").unwrap();
    for name in ["file", "file/below", &format!("new/{}", "long".repeat(100))] {
        let folder = dir.path().join(name);
        for out_dir in [OutDir::named, OutDir::default_or_next] {
            let error = out_dir(&folder, planned(Run, Path::new("m"))).unwrap_err();
            assert!(matches!(error, StudyError::Output { .. }), "{error}");
        }
        assert_eq!(names(&files(dir.path())), ["file"]);
    }
}

/// The folder then has a table without the main file, which alone shows that stormglass wrote it.
#[test]
fn a_kill_while_files_are_moved_leaves_the_folder_to_the_same_command() {
    let plan = || planned(Sweep, Path::new("e.yaml"));
    let killed = || {
        let dir = tempfile::tempdir().unwrap();
        let work = dir.path().join("out/.stormglass");
        let coming = OutDir::named(&work.join("new"), plan()).unwrap();
        let new = coming.save(result(Sweep, "1", &[])).unwrap().names;
        let journal = serde_json::json!({"gone": [], "new": new});
        fs::write(work.join("plan.json"), journal.to_string()).unwrap();
        fs::rename(work.join("new/sweep.csv"), dir.path().join("out/sweep.csv")).unwrap();
        dir
    };
    for open in [OutDir::named, OutDir::default_or_next] {
        let dir = killed();
        let folder = dir.path().join("out");
        let out_dir = open(&folder, plan()).unwrap();
        assert_eq!(out_dir.folder(), folder);
        assert_eq!(names(&files(&folder)), sorted(Sweep, &[]));
    }
}
