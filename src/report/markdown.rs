//! Markdown in which users' names stay text.

use crate::shorten::clean;

/// A text that is shown as it is, also in a table.
pub(crate) fn text(text: &str) -> String {
    let letters = Vec::from_iter(clean(text).chars());
    let is_letter = |at: usize| letters.get(at).is_some_and(|it| it.is_alphanumeric());
    let mut escaped = String::new();
    for (at, letter) in letters.iter().enumerate() {
        let is_in_word = is_letter(at.wrapping_sub(1)) && is_letter(at + 1);
        if "\\`*[]<>|&~#$".contains(*letter) || *letter == '_' && !is_in_word {
            escaped.push('\\');
        }
        escaped.push(*letter);
    }
    escaped
}

/// A command as a block of code.
pub(crate) fn command(line: &str) -> String {
    format!("    {}", clean(line))
}

#[cfg(test)]
mod tests {
    #[test]
    fn markup_in_a_name_is_escaped() {
        let escaped = super::text("add_to_cart _a_ |[x](y) <b>");
        assert_eq!(escaped, r"add_to_cart \_a\_ \|\[x\](y) \<b\>");
    }
}
