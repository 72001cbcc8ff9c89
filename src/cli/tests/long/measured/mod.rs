//! The program's answers against what real servers and applications did.

mod clients;
mod pairs;
mod podinfo;
mod prediction;
mod proxies;
mod quickpizza;
mod spring;

use crate::support::{folder, stormglass};

#[test]
fn the_suite_of_validate_misses_only_what_it_is_known_to() {
    let (out, _) = stormglass(folder(&[]).path(), "validate --format json", 0);
    let found: serde_json::Value = serde_json::from_str(&out).unwrap();
    let figures = found["figures"].as_array().unwrap();
    let missed = (0..figures.len()).filter(|at| figures[*at]["agrees"] == false);
    assert_eq!(found["known_misses"], serde_json::Value::from_iter(missed));
    assert!(found["repeated_inputs"][0].is_u64());
    for figure in figures.iter().filter(|it| it["group"] == "server") {
        let is_share = figure["metric"].as_str().unwrap().ends_with("availability");
        assert!(!is_share || figure["expected"].as_f64().unwrap() <= 0.5);
    }
}
