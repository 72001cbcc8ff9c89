//! A test that holds the Python methods fresh. They follow from the command line and from the schema of the requests.

mod python;

use crate::help;
use std::fs;
use std::path::Path;

/// Writes them anew.
const REFRESH: &str = "INSTA_UPDATE=always cargo test --workspace --lib generated";

#[test]
fn the_python_methods_are_fresh() {
    let module = python::module(&help::command());
    assert_fresh("src/python/stormglass/_searches.py", &module);
}

fn assert_fresh(file: &str, text: &str) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    if std::env::var("INSTA_UPDATE").as_deref() == Ok("always") {
        fs::write(root.join(file), text).unwrap();
    }
    let is_fresh = fs::read_to_string(root.join(file)).is_ok_and(|found| found == text);
    assert!(is_fresh, "{file} is stale; refresh it with `{REFRESH}`");
}
