//! Tests of `questions::edit::layout`.

use stormglass_api::questions::edit::layout::*;

#[test]
fn new_steps_are_unfolded_and_keep_their_comment_and_quotes() {
    let new = "a: {note: 'x, {y}: #', get: [{wait: 1s}, {parallel: [[{call: b}], []]}]}  # why\n";
    let expected = "\
a:  # why
  note: 'x, {y}: #'
  get:
    - wait: 1s
    - parallel:
        - - call: b
        - []
";
    assert_eq!(unfolded("", new), expected);
}

#[test]
fn a_new_value_and_a_line_within_brackets_keep_their_layout() {
    let new = "a: {get: [{wait: 20s}]}\n";
    assert_eq!(unfolded("a: {get: [{wait: 1s}]}\n", new), new);
    let new = "a: {\n  get: [{wait: 1s}]\n  }\n";
    assert_eq!(unfolded("", new), new);
}
