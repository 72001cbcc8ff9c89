//! Tests of `store::sweep::source`.

use std::fs;
use std::path::Path;
use store::sweep::source::*;

#[test]
fn paths_are_normalised_unless_a_link_changes_them() {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("experiments")).unwrap();
    fs::write(dir.path().join("m.yaml"), "").unwrap();
    let detour = dir.path().join("experiments/.././m.yaml");
    assert_eq!(plain_path(&detour), dir.path().join("m.yaml"));
    let above = Path::new("../not-there/../m.yaml");
    assert_eq!(plain_path(above), above);
}

#[test]
#[cfg(unix)]
fn a_link_on_the_way_is_kept() {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir_all(dir.path().join("far/away")).unwrap();
    fs::write(dir.path().join("far/m.yaml"), "far").unwrap();
    fs::write(dir.path().join("m.yaml"), "near").unwrap();
    std::os::unix::fs::symlink(dir.path().join("far/away"), dir.path().join("link")).unwrap();
    let through = dir.path().join("link/../m.yaml");
    assert_eq!(fs::read(plain_path(&through)).unwrap(), b"far");
}
