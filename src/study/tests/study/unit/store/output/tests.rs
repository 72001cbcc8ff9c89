//! Tests of `store::output`.

use std::fs;
use store::output::*;

#[test]
fn files_are_written_whole_and_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path().join("runs/checkout");
    let paths = write_files(&dir, &[("a.json", "{}"), ("charts/b.svg", "<svg/>")]).unwrap();
    assert_eq!(paths, [dir.join("a.json"), dir.join("charts/b.svg")]);
    write_files(&dir, &[("a.json", b"[1]")]).unwrap();
    assert_eq!(fs::read(&paths[0]).unwrap(), b"[1]");
    assert_eq!(fs::read(&paths[1]).unwrap(), b"<svg/>");
    // Nothing else is left.
    assert_eq!(fs::read_dir(&dir).unwrap().count(), 2);
}

#[test]
fn names_stay_in_the_folder() {
    let dir = tempfile::tempdir().unwrap();
    for name in ["../a", "/a", "b/../../a", ""] {
        let error = write_files(dir.path(), &[(name, "")]).unwrap_err();
        assert!(
            error.to_string().contains("not a file name"),
            "{name}: {error}"
        );
    }
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
}

#[test]
fn an_error_names_the_path_and_a_fix() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("taken");
    fs::write(&file, "").unwrap();
    let error = write_files(&file, &[("a.json", "{}")])
        .unwrap_err()
        .to_string();
    assert!(error.contains(&file.display().to_string()), "{error}");
    assert!(error.contains("--out"), "{error}");
    // A folder cannot be replaced by a file, and no temporary file is left.
    fs::create_dir(dir.path().join("b.json")).unwrap();
    assert!(write_files(dir.path(), &[("b.json", "{}")]).is_err());
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 2);
}
