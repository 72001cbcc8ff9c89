//! Tests of `search::shell`.

use search::shell::*;

#[test]
fn quoted_words_survive_a_shell() {
    let line = shell_line(["stormglass", "--set", "a.b={c: [1, 2]}", "it's", ""]);
    assert_eq!(line, r"stormglass --set 'a.b={c: [1, 2]}' 'it'\''s' ''");
    let line = shell_line(["a\u{1b}[31m'\\\n$(id)", "\u{9b}"]);
    assert_eq!(line, r"$'a\033[31m\'\\\012$(id)' $'\302\233'");
}
