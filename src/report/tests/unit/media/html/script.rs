//! Tests of `media::html::script`.

use media::html::script::*;
use proptest::prelude::*;
use serde::{Serialize, Serializer};

#[derive(Serialize)]
struct Numbers(#[serde(serialize_with = "values")] Vec<f64>);

fn values<S: Serializer>(values: &[f64], to: S) -> Result<S::Ok, S::Error> {
    short(values, to)
}

#[test]
fn numbers_are_short_and_gaps_are_null() {
    let numbers = Numbers(vec![0.1234567, 3.0, f64::NAN, 1234567.0, 0.0]);
    assert_eq!(json(&numbers), "[0.12346,3,null,1234600,0]");
}

proptest! {
    #[test]
    fn no_text_ends_the_script_and_every_text_comes_back(
        text in prop_oneof![
            "\\PC{0,40}",
            "[<>/!&\"'\\\\\u{2028}\u{2029}\u{0}-\u{1f}a-z-]{0,40}",
            Just("</script><script>alert(1)</script><!--".to_owned()),
        ],
    ) {
        let safe = json(&text);
        let ends = ['<', '>', '&', '\u{2028}', '\u{2029}'];
        prop_assert!(!safe.contains(ends));
        let back: String = serde_json::from_str(&safe).unwrap();
        prop_assert_eq!(back, text);
    }
}
