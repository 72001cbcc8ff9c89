use super::*;
use crate::owned_files::Kind::{Capacity, Comparison, Run, Sweep};
use std::collections::BTreeMap;

type Files = BTreeMap<String, String>;

fn files(folder: &Path) -> Files {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap());
    let read = |entry: fs::DirEntry| {
        let name = entry.file_name().into_string().unwrap();
        (name, fs::read_to_string(entry.path()).unwrap_or_default())
    };
    entries.map(read).collect()
}

fn leaving(kind: Kind, from: &Path) -> PlannedOutput {
    PlannedOutput {
        kind,
        from: vec![from.display().to_string()],
        model: (kind == Run).then(|| "the model".to_owned()),
    }
}

/// The files of a command: those that it always writes, and more.
fn result(kind: Kind, says: &str, more: &[&str]) -> Vec<(String, Contents<'static>)> {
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

fn sorted(kind: Kind, more: &[&'static str]) -> Vec<&'static str> {
    let mut names = [kind.always(), more].concat();
    names.sort_unstable();
    names
}

#[test]
fn a_second_run_takes_the_place_of_the_first() {
    let dir = tempfile::tempdir().unwrap();
    let folder = dir.path().join("out");
    let place = Place::named(&folder, leaving(Run, Path::new("m.yaml"))).unwrap();
    assert!(!folder.exists(), "nothing is left before the run");
    place.keep(result(Run, "1", &["cascade.svg"])).unwrap();
    assert_eq!(names(&files(&folder)), sorted(Run, &["cascade.svg"]));
    fs::write(folder.join("notes.txt"), "mine").unwrap();
    fs::write(
        folder.join("report.html"),
        CommentSyntax::Html.sign(b"of 1".to_vec()),
    )
    .unwrap();
    let kept = place.keep(result(Run, "2", &["queues.csv"])).unwrap();
    assert_eq!((&kept.folder, &kept.moved), (&folder, &None));
    let there = files(&folder);
    assert_eq!(names(&there), sorted(Run, &["notes.txt", "queues.csv"]));
    assert_eq!(
        (&*there["summary.csv"], &*there["notes.txt"]),
        ("2", "mine")
    );
}

#[test]
fn nothing_of_others_is_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let folder = dir.path().join("out");
    let run = leaving(Run, Path::new("m.yaml"));
    let place = Place::named(&folder, run.clone()).unwrap();
    place.keep(result(Run, "1", &[])).unwrap();
    for name in ["summary.csv", "result.json", "model.yaml", "latency.png"] {
        let path = folder.join(name);
        let before = fs::read_to_string(&path).unwrap();
        let changed = match name.ends_with(".json") {
            true => before.replacen('{', "{\"note\": \"mine\",", 1),
            false => format!("{before}, mine"),
        };
        fs::write(&path, changed).unwrap();
        let mine = files(&folder);
        let error = Place::named(&folder, run.clone()).unwrap_err().to_string();
        assert!(error.contains(name) && error.contains("--out"), "{error}");
        // The file was created in the meantime: the results are kept all the same.
        let kept = place.keep(result(Run, "2", &[])).unwrap();
        assert_eq!(kept.folder, dir.path().join("out-2"));
        assert!(kept.moved.unwrap().contains(name));
        assert_eq!(files(&folder), mine);
        // With the default folder, the results go to another one, with a message.
        let usual = Place::usual(&folder, run.clone()).unwrap();
        assert_eq!(usual.folder(), dir.path().join("out-2"));
        assert!(usual.note.unwrap().contains(name));
        fs::write(&path, before).unwrap();
        assert_eq!(Place::usual(&folder, run.clone()).unwrap().folder(), folder);
    }
}

/// `run model.yaml --out .`: the user's model is never overwritten, even by the next run.
#[test]
fn a_model_in_its_own_folder_stays_the_users() {
    let dir = tempfile::tempdir().unwrap();
    let model = dir.path().join("model.yaml");
    fs::write(&model, "the model").unwrap();
    let place = Place::named(dir.path(), leaving(Run, &model)).unwrap();
    place.keep(result(Run, "1", &[])).unwrap();
    place.keep(result(Run, "2", &[])).unwrap();
    let other = PlannedOutput {
        model: Some("another".to_owned()),
        ..leaving(Run, Path::new("v2.yaml"))
    };
    let error = Place::named(dir.path(), other).unwrap_err().to_string();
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
                let place = Place::usual(&folder, leaving(kind, file)).unwrap();
                assert_eq!(place.folder(), dir.path().join(name));
                assert_eq!(place.note.is_some(), name != "shop", "{:?}", place.note);
                place.keep(result(kind, name, &[])).unwrap();
            }
        }
    }
    // A model that was deleted or renamed needs no folder any more.
    fs::remove_file(&a).unwrap();
    let place = Place::usual(&folder, leaving(Run, &b)).unwrap();
    assert_eq!(place.folder(), folder);
}

#[test]
fn results_of_other_kinds_stay_unless_names_are_the_same() {
    let dir = tempfile::tempdir().unwrap();
    let from = Path::new("m.yaml");
    let keep = |kind: Kind| {
        let place = Place::named(dir.path(), leaving(kind, from)).unwrap();
        place.keep(result(kind, "1", &[])).unwrap();
        place.note
    };
    assert_eq!((keep(Run), keep(Capacity)), (None, None));
    let both = [Run.always(), Capacity.always()].concat();
    assert_eq!(files(dir.path()).len(), both.len());
    // Both have a manifest.json.
    assert!(keep(Sweep).unwrap().contains("`stormglass run`"));
    let there = files(dir.path());
    assert_eq!(there.len(), Sweep.always().len() + Capacity.always().len());
    let usual = Place::usual(dir.path(), leaving(Comparison, from)).unwrap();
    assert_ne!(usual.folder(), dir.path());
}

#[test]
fn a_folder_that_can_not_be_written_is_found_before() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("file"), "").unwrap();
    for name in ["file", "file/below", &format!("new/{}", "long".repeat(100))] {
        let folder = dir.path().join(name);
        for place in [Place::named, Place::usual] {
            let error = place(&folder, leaving(Run, Path::new("m"))).unwrap_err();
            assert!(matches!(error, StudyError::Output { .. }), "{error}");
        }
        assert_eq!(names(&files(dir.path())), ["file"]);
    }
}
