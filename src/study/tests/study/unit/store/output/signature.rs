//! Tests of `store::output::signature`.

use std::fs;
use store::output::signature::*;
use stormglass_study::StudyError;

#[test]
fn only_unchanged_files_are_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("a.html");
    let write = |text: &str| {
        let files = [("a.html".to_owned(), CommentSyntax::Html.sign(text.into()))];
        write_signed(dir.path(), &files, CommentSyntax::Html)
    };
    write("one").unwrap();
    write("two").unwrap();
    let text = fs::read_to_string(&path).unwrap();
    assert!(
        text.starts_with("two\n<!-- written by stormglass"),
        "{text}"
    );
    for changed in [
        text.replace("two", "2"),
        format!("{text} "),
        "mine".to_owned(),
    ] {
        fs::write(&path, &changed).unwrap();
        let error = write("three").unwrap_err();
        assert!(matches!(error, StudyError::NotOurs { .. }), "{changed}");
        assert_eq!(fs::read_to_string(&path).unwrap(), changed);
    }
}

#[test]
fn files_from_before_there_were_signatures_are_known() {
    let old = "<!DOCTYPE html><head><meta name=\"generator\" content=\"stormglass 0.1.0\">";
    assert!(CommentSyntax::Html.is_unchanged(old.as_bytes()));
    assert!(CommentSyntax::Roff.is_unchanged(b".ie 1\n.TH stormglass-run 1\n"));
    assert!(!CommentSyntax::Roff.is_unchanged(b".TH ls 1\n"));
}
