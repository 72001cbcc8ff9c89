//! The words of a text, and those that mean the same in every table. A list has its words in lower case, with spaces between.

use itertools::Itertools;

pub const TOTALS: &str =
    "total totals sum overall gesamt summe somme suma totale totaal 合计 总计 合計";
const OTHER_SUMMARIES: &str = "subtotal average avg mean median mittelwert moyenne media 平均";
/// What people and programs write where they have no number.
const PLACEHOLDERS: &str = "- -- – ? tbd n/a na nan null none nil";

/// In lower case. A slash is the word `per`, and each Chinese or Japanese sign of a unit is a word.
pub fn words(text: &str) -> Vec<String> {
    let spaced = String::from_iter(text.to_lowercase().chars().map(|sign| match sign {
        '/' => " per ".to_owned(),
        '×' => "x".to_owned(),
        _ if "每毎秒分时時天千万".contains(sign) => format!(" {sign} "),
        _ => sign.to_string(),
    }));
    // These scripts have no spaces, also before a Latin word.
    let runs = spaced
        .chars()
        .chunk_by(|sign| (sign.is_alphanumeric(), *sign >= '\u{2e80}'));
    let words = runs.into_iter().filter(|((is_word, _), _)| *is_word);
    words.map(|(_, signs)| signs.collect()).collect()
}

/// Whether a list with spaces has a word.
pub fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|own| own == word)
}

/// Whether a word labels the total or the average of other rows.
pub fn sums_up(word: &str) -> bool {
    is_in(TOTALS, word) || is_in(OTHER_SUMMARIES, word)
}

pub fn is_placeholder(cell: &str) -> bool {
    is_in(PLACEHOLDERS, &cell.to_lowercase())
}

/// What a spreadsheet shows for a formula that has failed: `#REF!`, `#NAME?` or `#N/A`.
pub fn is_formula_error(cell: &str) -> bool {
    cell.starts_with('#') && cell.ends_with(['!', '?', 'A'])
}
