//! Tests of `values::variant`.

use model::Set;
use stormglass_api::values::variant::*;

fn read(text: &str) -> Result<(Option<String>, Vec<String>), String> {
    let variant: Variant = text.parse()?;
    let sets = variant.sets.iter().map(Set::to_string).collect();
    Ok((variant.name, sets))
}

#[test]
fn names_and_several_changes() {
    let one = |set: &str| vec![set.to_owned()];
    assert_eq!(read("a.b=3"), Ok((None, one("a.b=3"))));
    let (name, sets) = read("no retries: a.b=1 ; c=2s").unwrap();
    assert_eq!(
        (name.unwrap(), sets),
        ("no retries".into(), vec!["a.b=1".into(), "c=2s".into()])
    );
    assert_eq!(read("n=8: a.n=8"), Ok((Some("n=8".into()), one("a.n=8"))));
    assert_eq!(read("a.b=c: 1"), Ok((None, one("a.b=c: 1"))));
    let layers = "p=[{fallback: {}}, {timeout: 1s}]";
    assert_eq!(read(layers), Ok((None, one(layers))));
    let quoted = "p={a: 'x;y', b: [1; 2]}";
    assert_eq!(read(quoted), Ok((None, one(quoted))));
}

#[test]
fn a_comma_does_not_separate_changes() {
    assert!(read("a.b=1, c.d=2s").is_err_and(|hint| hint.contains("`;`")));
    assert!(read("a.b={c: 1, d: 'e.f=2'}").is_ok());
}

#[test]
fn a_variant_without_changes_is_refused() {
    for text in ["", "name:", ": a=1", "name: a", "a=", "a=1; b"] {
        assert!(read(text).is_err(), "{text}");
    }
}
