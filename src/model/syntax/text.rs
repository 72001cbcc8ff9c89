//! The characters of a text that a terminal or a reader would not show as they are.

use std::borrow::Cow;

/// A text that is safe to print: characters that control a terminal or change the direction of writing are
/// replaced by others of the same number of bytes, so that places in it stay.
pub fn sanitized(text: &str) -> Cow<'_, str> {
    if !text.chars().any(is_unsafe_to_print) {
        return Cow::Borrowed(text);
    }
    let replaced = |ch: char| match (is_unsafe_to_print(ch), ch.len_utf8()) {
        (false, _) => ch,
        (true, 1) => '?',
        (true, 2) => '¿',
        (true, _) => '\u{fffd}',
    };
    Cow::Owned(text.chars().map(replaced).collect())
}

/// Control characters other than tabs and line ends, and those that change the direction of writing.
fn is_unsafe_to_print(ch: char) -> bool {
    let turns =
        matches!(ch, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    turns || ch.is_control() && !matches!(ch, '\t' | '\n' | '\r')
}

/// Whether this looks like a space, but is none in YAML.
pub(crate) fn is_odd_space(ch: char) -> bool {
    let unseen = matches!(ch, '\u{200b}' | '\u{2060}' | '\u{feff}');
    unseen || ch.is_whitespace() && !ch.is_ascii()
}
