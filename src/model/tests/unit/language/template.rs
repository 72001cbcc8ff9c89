//! Tests of `language::template`.

use policy::custom::Registry;
use std::fs;
use stormglass_model::language::template::*;
use stormglass_model::syntax::report::Report;
use stormglass_model::syntax::set::Set;

const MODEL: &str = "
services: {s: {workers: 2, endpoints: {e: [{compute: 1ms}]}}}
workloads: {users: {target: s.e, arrivals: {trace: {file: times.csv, column: 1, unit: s}}}}
";

#[test]
fn models_are_those_of_the_first_read() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("shop.yaml");
    fs::write(&path, MODEL).unwrap();
    fs::write(dir.path().join("times.csv"), "0.5\n1.5\n").unwrap();
    let registry = Registry::new();
    let template = Template::load(&path, &registry).unwrap();
    let sets = [&[][..], &[Set::new("services.s.workers", "5")]];
    let expected = sets.map(|sets| stormglass_model::load(&path, sets).unwrap().model);
    assert_eq!(sets.map(|sets| template.with(sets).unwrap()), expected);
    // Later changes of the files have no effect.
    fs::remove_file(dir.path().join("times.csv")).unwrap();
    fs::remove_file(&path).unwrap();
    assert_eq!(sets.map(|sets| template.with(sets).unwrap()), expected);
}

#[test]
fn mistakes_are_reported_with_their_places() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("shop.yaml");
    let load = || Template::load(&path, &Registry::new());
    let text = |report: Report| report.render(80, false);
    assert!(text(load().unwrap_err()).contains("cannot be read"));
    fs::write(&path, "services: [").unwrap();
    assert!(text(load().unwrap_err()).contains("shop.yaml:1"));
    fs::write(&path, MODEL).unwrap();
    let wrong = load().unwrap().with(&[Set::new("services.s.wrkers", "5")]);
    assert!(text(wrong.unwrap_err()).contains("wrkers"));
}
