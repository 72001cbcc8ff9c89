//! Tests of `config::document::yaml`.

use config::document::yaml::*;

#[test]
fn documents_anchors_and_merge_keys_are_read_with_their_lines() {
    let text = "a: &x {n: 1, m: 2}\n---\nb:\n  c: 3\n";
    let documents = parse(text).expect("YAML");
    assert_eq!(documents.len(), 2);
    assert_eq!(documents[1].at("b.c").number(), Some(3.0));
    assert_eq!(documents[1].at("b.c").line, 4);
    let merged = parse("a: &x {n: 1, m: 2}\nb: {<<: *x, n: 5}\n").expect("YAML");
    let numbers = ["b.n", "b.m", "b.none"].map(|path| merged[0].at(path).integer());
    assert_eq!(numbers, [Some(5), Some(2), None]);
    let pointed = parse("{a: 4.0, b: 4.5}").expect("YAML");
    assert_eq!(
        ["a", "b"].map(|key| pointed[0].get(key).integer()),
        [Some(4), None]
    );
}

#[test]
fn json_may_have_comments_and_addresses() {
    let text = "{ // the first\n  \"url\": \"http://x/\", /* two\n lines */ \"n\": 4, \"q\": \"a\\\"//b\" }";
    let documents = parse(text).expect("JSON");
    assert_eq!(documents[0].get("url").text(), Some("http://x/"));
    assert_eq!(documents[0].get("n").line, 3);
    assert_eq!(documents[0].get("q").text(), Some("a\"//b"));
}

#[test]
fn syntax_errors_have_their_line() {
    let broken = parse("a: 1\nb: [1, 2\nc: 3\n").expect_err("a list without an end");
    assert!(broken.line >= 2, "{broken:?}");
}
