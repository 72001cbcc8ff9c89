//! Tests of `diagnosis::causes`.

use diagnosis::causes::*;
use record::mechanism::Mechanism as M;

#[test]
fn each_mechanism_has_one_rule() {
    let schema = serde_json::to_value(schemars::schema_for!(M)).unwrap();
    let names = schema["oneOf"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| one["const"].as_str().unwrap());
    let mut all = Vec::from_iter(names.map(|name| M::of_word(name).unwrap()));
    let mut ruled = Vec::from_iter(RULES.into_iter().flatten().map(|rule| rule.mechanism));
    all.sort();
    ruled.sort();
    assert_eq!(ruled, all);
}
