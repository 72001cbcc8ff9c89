//! Tests of `syntax::text`.

use stormglass_model::syntax::text::*;

#[test]
fn terminal_control_characters_are_replaced() {
    let text = "a\u{1b}[31mb\u{9b}2Jc\u{202e}d\te\n";
    let shown = sanitized(text);
    assert_eq!(shown, "a?[31mb¿2Jc\u{fffd}d\te\n");
    assert_eq!(shown.len(), text.len());
}
