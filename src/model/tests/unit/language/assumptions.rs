//! Tests of `language::assumptions`.

use stormglass_model::schema;
use stormglass_model::syntax::assumption::KEYS;

#[test]
fn paths_know_all_keys_of_an_assumption() {
    let schema: serde_json::Value = serde_json::from_str(&schema()).unwrap();
    let declared = schema["$defs"]["AssumedShape"]["properties"].as_object();
    assert_eq!(Vec::from_iter(declared.unwrap().keys()), KEYS);
}
