//! Tests of `store::output::checksums`.

use std::fs;
use store::output::checksums::*;

#[test]
fn a_change_is_noticed_anywhere_in_a_long_file() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, main) = (folder.path(), folder.path().join("main.json"));
    let long = "é".repeat(TAIL as usize);
    fs::write(&main, format!("{{\"first\": \"{long}\", \"last\": 1}}\n")).unwrap();
    fs::write(folder.join("other"), "abc").unwrap();
    let names = ["main.json".into(), "other".into()];
    Checksums::write(folder, "main.json", &names, &[], false).unwrap();

    let text = fs::read_to_string(&main).unwrap();
    let value: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert!(value["first"] == long);
    let checksums = Checksums::at_the_end(&main).unwrap();
    // FIPS 180-2, appendix B.1.
    assert!(checksums.files["other"].starts_with("ba7816bf8f01cfea"));
    assert!(checksums.is_intact(folder, "main.json", "main.json"));
    for key in ["first", "last"] {
        fs::write(&main, text.replace(key, &key.to_uppercase())).unwrap();
        assert!(!checksums.is_intact(folder, "main.json", "main.json"));
    }
}
