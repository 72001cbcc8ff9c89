//! Tests of `search::cure::amount`.

use search::cure::amount::*;
use serde_json::json;

#[test]
fn multiples_are_round_and_keep_their_unit() {
    for (value, factor, expected) in [
        (json!(3), 0.1, "1"),
        (json!(32), 2.0, "64"),
        (json!(200), 1.12, "250"),
        (json!(0.5), 1.5, "0.8"),
        (json!("80%"), 2.0, "100%"),
        (json!("50%"), 1.5, "75%"),
        (json!("300ms"), 1.25, "400ms"),
        (json!("2m"), 1.5, "3m"),
        (json!("512MiB"), 2.0, "1024MiB"),
        (json!("20/s"), 8.0, "150/s"),
    ] {
        let amount = Amount::read(&value).unwrap();
        assert_eq!(amount.times(factor).to_string(), expected);
    }
}
