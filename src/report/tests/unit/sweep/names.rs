//! Tests of `sweep::names`.

use stormglass_report::sweep::names::*;

#[test]
fn a_path_is_named_by_as_much_as_tells_it_apart() {
    let all = [
        "policies.a.timeout",
        "policies.b.timeout",
        "run.duration",
        "timeout",
    ];
    let shorts = all.map(|path| ending(path, &all));
    assert_eq!(shorts, ["a.timeout", "b.timeout", "duration", "timeout"]);
}
