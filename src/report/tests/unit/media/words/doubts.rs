//! Tests of `media::words::doubts`.

use media::words::doubts::*;

#[test]
fn doubts_of_one_kind_are_counted_and_other_warnings_stay() {
    let warnings = [
        "doubt about m: a/x.yaml, a/y.yaml:3: left out: a template. Render it",
        "the run is short. Make it longer",
        "doubt about m: b/z.yaml: left out: a template. Render it",
        "doubt about m: c.yaml:1: `one` is not used",
        "doubt about m: d.yaml:1: `two` is not used",
        "doubt about m: the rate is a guess. Enter it: here",
    ];
    let expected = [
        "doubt about 3 places: left out: a template",
        "the run is short. Make it longer",
        "doubt about 2 places, such as c.yaml:1: `one` is not used",
        "doubt about m: the rate is a guess",
    ];
    assert_eq!(by_kind(&warnings.map(str::to_owned)), expected);
}
