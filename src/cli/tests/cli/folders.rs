//! Where commands write their files, and that they never replace files of others.

use crate::shop::{COMMANDS, MODEL, files, shop};
use crate::support::stormglass;
use serde_json::Value;
use std::fs;
use std::path::Path;

#[test]
fn no_command_replaces_files_of_others() {
    for (args, own) in COMMANDS {
        let dir = shop();
        fs::write(dir.path().join(own), "mine").unwrap();
        let before = files(dir.path());
        let (page, error) = stormglass(dir.path(), &format!("{args} --out ."), 2);
        assert_eq!(page, "", "{args}: nothing was run");
        assert!(error.contains(own) && error.contains("--out"), "{error}");
        assert_eq!(files(dir.path()), before, "{args}");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), before.len());
    }
    let dir = shop();
    // A run of one model does not replace the file of another.
    fs::rename(dir.path().join("shop.yaml"), dir.path().join("model.yaml")).unwrap();
    fs::write(dir.path().join("v2.yaml"), MODEL.replace("30/s", "31/s")).unwrap();
    let before = files(dir.path());
    let (_, error) = stormglass(dir.path(), "run v2.yaml --out .", 2);
    assert!(error.contains("model.yaml"), "{error}");
    assert_eq!(files(dir.path()), before);
    // A run of that file itself may write there; the file stays the user's.
    stormglass(dir.path(), "run model.yaml --out .", 0);
    stormglass(dir.path(), "run v2.yaml --out .", 2);
    assert_eq!(
        fs::read_to_string(dir.path().join("model.yaml")).unwrap(),
        MODEL
    );
}

#[test]
fn report_and_man_replace_only_their_own_files() {
    let dir = shop();
    stormglass(dir.path(), "run shop.yaml --out out", 0);
    for args in ["report out --out my.html", "man --out man"] {
        stormglass(dir.path(), args, 0);
        stormglass(dir.path(), args, 0);
    }
    for (name, args) in [
        ("my.html", "report out --out my.html"),
        ("man/stormglass-run.1", "man --out man"),
        ("out/report.html", "report out"),
        ("shop.yaml", "report out --out shop.yaml"),
    ] {
        let path = dir.path().join(name);
        fs::write(&path, "mine").unwrap();
        let (_, error) = stormglass(dir.path(), args, 2);
        assert!(error.contains(name), "{error}");
        assert_eq!(fs::read_to_string(&path).unwrap(), "mine");
    }
}

#[test]
fn shards_and_merge_replace_only_their_own_files() {
    let dir = shop();
    let shards = "sweep tills.yaml --shard 1/1 --out out";
    fs::create_dir(dir.path().join("out")).unwrap();
    fs::write(dir.path().join("out/shard-1-of-1.json"), "mine").unwrap();
    let (_, error) = stormglass(dir.path(), shards, 2);
    assert!(error.contains("shard-1-of-1.json"), "{error}");
    fs::remove_file(dir.path().join("out/shard-1-of-1.json")).unwrap();
    stormglass(dir.path(), shards, 0);
    fs::write(dir.path().join("sweep.csv"), "mine").unwrap();
    let (_, error) = stormglass(dir.path(), "merge out --out .", 2);
    assert!(error.contains("sweep.csv"), "{error}");
    assert!(!dir.path().join("cells").exists());
    stormglass(dir.path(), "merge out --out out", 0);
}

/// Folders of format 1 do not list their files; here the list is removed again.
#[test]
fn folders_without_a_list_of_files_still_work() {
    for (args, marker) in COMMANDS {
        let dir = shop();
        let args = format!("{args} --out out");
        stormglass(dir.path(), &args, 0);
        let out = dir.path().join("out");
        let names: Vec<String> = files(&out).into_keys().collect();
        let marker = marker.replace("otlp", "chrome");
        let text = fs::read_to_string(out.join(&marker)).unwrap();
        let at = text.rfind("\"folder\":").expect("the list is there");
        let before = text[..at].trim_end().trim_end_matches(',');
        fs::write(out.join(&marker), format!("{before}\n}}\n")).unwrap();
        let old: Value = serde_json::from_slice(&fs::read(out.join(&marker)).unwrap()).unwrap();
        assert!(old.get("folder").is_none());
        // No version that wrote format 1 drew figures for papers, ranked settings, or wrote the differences of a sweep.
        for name in names.iter().filter(|name| {
            [
                "figure-",
                "ranking.",
                "settings.",
                "criteria.",
                "consequences.",
            ]
            .iter()
            .any(|new| name.starts_with(new))
                || args.starts_with("sweep") && name.starts_with("differences.")
        }) {
            fs::remove_file(out.join(name)).unwrap();
        }
        if !args.starts_with("trace") {
            stormglass(dir.path(), "report out", 0);
        }
        let (_, errors) = stormglass(dir.path(), &args, 0);
        assert_eq!(errors, "", "{args}");
        assert_eq!(files(&out).into_keys().collect::<Vec<_>>(), names);
        let list: Value = serde_json::from_slice(&fs::read(out.join(&marker)).unwrap()).unwrap();
        let listed = list["folder"]["files"].as_object().unwrap();
        assert_eq!(
            listed.keys().collect::<Vec<_>>(),
            names.iter().collect::<Vec<_>>()
        );
    }
}

#[test]
fn an_unwritable_folder_is_refused_before_the_run() {
    // Each would run for hours.
    for (args, _) in COMMANDS {
        let dir = shop();
        let long = MODEL.replace("20s", "20000000s");
        fs::write(dir.path().join("shop.yaml"), long).unwrap();
        for out in ["shop.yaml", "tills.yaml/below"] {
            let before = files(dir.path());
            let (page, error) = stormglass(dir.path(), &format!("{args} --out {out}"), 2);
            assert!(
                page.is_empty() && error.contains("--out"),
                "{args}: {error}"
            );
            assert_eq!(files(dir.path()), before);
        }
        fs::write(dir.path().join("output"), "").unwrap();
        let (_, error) = stormglass(dir.path(), args, 1);
        assert!(
            error.contains("output") && error.contains("--out"),
            "{error}"
        );
    }
}

#[test]
fn two_models_of_one_name_get_a_folder_each() {
    for (args, own) in COMMANDS {
        let dir = shop();
        let twin = dir.path().join("twin");
        fs::create_dir(&twin).unwrap();
        for name in ["shop.yaml", "tills.yaml"] {
            fs::copy(dir.path().join(name), twin.join(name)).unwrap();
        }
        let (_, errors) = stormglass(dir.path(), args, 0);
        assert_eq!(errors, "");
        let only = |folder: &Path| {
            let mut entries = fs::read_dir(folder).unwrap();
            entries.next().unwrap().unwrap().path()
        };
        let first = only(&dir.path().join("output"));
        let before = files(&first);
        let args = args.replacen(' ', " twin/", 1);
        for _ in 0..2 {
            let (page, errors) = stormglass(dir.path(), &args, 0);
            let second = format!("{}-2", first.file_name().unwrap().to_str().unwrap());
            assert!(errors.contains(&second), "{args}: {errors}");
            assert!(page.contains(&second), "{args}: {page}");
            assert!(dir.path().join("output").join(&second).join(own).exists());
        }
        assert_eq!(files(&first), before, "{args}");
        assert_eq!(fs::read_dir(dir.path().join("output")).unwrap().count(), 2);
    }
}

#[test]
fn report_shows_the_newest_result() {
    let dir = shop();
    stormglass(dir.path(), "run shop.yaml --out out", 0);
    stormglass(
        dir.path(),
        "capacity shop.yaml --calm --replications 2 --max-replications 2 --points 2 --out out",
        0,
    );
    let (_, note) = stormglass(dir.path(), "report out", 0);
    for part in [
        "newest result, from `stormglass capacity`",
        "one from `run`",
    ] {
        assert!(note.contains(part), "{note}");
    }
    let page = || fs::read_to_string(dir.path().join("out/report.html")).unwrap();
    assert!(page().contains("Capacity"));
    // The run is still there.
    stormglass(dir.path(), "explain out --no-fixes", 0);
    let (_, note) = stormglass(dir.path(), "sweep tills.yaml --out out", 0);
    assert!(note.contains("`stormglass run`"), "{note}");
    assert!(
        !dir.path().join("out/report.html").exists(),
        "it was of something older"
    );
    stormglass(dir.path(), "report out", 0);
    assert!(page().contains("tills"));
    let (_, error) = stormglass(dir.path(), "explain out", 2);
    assert!(error.contains("`stormglass sweep`"), "{error}");
    stormglass(dir.path(), "trace shop.yaml --out traces", 0);
    let (_, error) = stormglass(dir.path(), "report traces", 2);
    assert!(error.contains("only request traces"), "{error}");
}
