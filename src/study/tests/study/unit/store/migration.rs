//! Tests of `store::migration`.

use serde_json::{Value, json};
use store::migration::*;

#[test]
fn the_commands_of_plugins_become_variables() {
    let old = r"run m.yaml '--plugin=a=TOKEN='\''x y'\'' a.py' --plugin=b=./b --seed 1";
    let new = r#"run m.yaml --plugin=a="${PLUGIN_A:?}" --plugin=b="${PLUGIN_B:?}" --seed 1"#;
    let [old, new] = [old, new].map(|command| json!({"command": command}).to_string());
    assert_eq!(migrated(old), new);
    assert_eq!(migrated(new.clone()), new);
}

#[test]
fn an_slo_without_a_verdict_gets_one() {
    for (met, confidence, verdict) in [
        (true, "yes", "met"),
        (false, "unknown", "missed"),
        (true, "unclear", "unclear"),
    ] {
        let old = format!(r#"{{"value": null, "met": {met}, "confidence": "{confidence}"}}"#);
        let new = migrated(old);
        assert_eq!(new.parse::<Value>().unwrap()["verdict"], verdict);
        assert_eq!(migrated(new.clone()), new);
    }
}
