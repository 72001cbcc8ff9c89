//! Tests of `language::assumptions`.

use stormglass_model::schema_definitions;
use stormglass_model::syntax::assumption::KEYS;

#[test]
fn paths_know_all_keys_of_an_assumption() {
    let declared = schema_definitions()["AssumedShape"]["properties"].as_object();
    assert_eq!(Vec::from_iter(declared.unwrap().keys()), KEYS);
}
