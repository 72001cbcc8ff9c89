//! Tests of `language::quantity::bytes`.

use stormglass_model::syntax::quantity::parse_bytes as parse;

#[test]
fn units_are_decimal_or_binary() {
    let read = ["0B", "2kB", "2KiB", "512Mi", "1.5GiB", "2G"].map(parse);
    let right = [0, 2_000, 2_048, 512 << 20, 3 << 29, 2_000_000_000];
    assert_eq!(read, right.map(Some));
    for wrong in ["512", "512m", "MiB", "-1MiB", "1iB", "9999999TB", ""] {
        assert_eq!(parse(wrong), None, "{wrong}");
    }
}
