//! The one filter between the texts in users' files and the names in a model. It leaves out what may be a secret or personal.
//!
//! Some secrets are known by their place, such as the login in an address or a literal in a statement (`places`). Others are
//! known by their letters, such as a token in a path (`values`, `people`). Filtering a text again changes nothing.

mod people;
mod places;
mod randomness;
mod values;

use crate::Words;
use values::{MIN_DIGITS_IN_NAME, MIN_DIGITS_IN_OPERATION};

/// A route, a statement or the name of a span, with `mask` in the place of each value. Requests for different things
/// thus have one name: `GET /orders/*` of `GET /orders/17?token=1`.
pub fn operation(text: &str, mask: &str) -> String {
    let filter = Filter {
        mask: &|_| mask.to_owned(),
        min_digits: MIN_DIGITS_IN_OPERATION,
        min_segment: 1,
    };
    filter.apply(text)
}

/// The same for an operation of a data store. All its arguments are values, whereas `set up account` may be a label.
pub fn store_operation(text: &str, mask: &str) -> String {
    operation(places::before_arguments(text, true), mask)
}

/// The name of a service, a host or a queue. Each value becomes a short checksum, so that different names stay different:
/// `reply-anon48213` of `reply-UUID`. Passwords are gone before that, so no checksum is of one.
pub fn name(text: &str) -> String {
    let filter = Filter {
        mask: &|value| format!("anon{:05}", checksum(value)),
        min_digits: MIN_DIGITS_IN_NAME,
        // `HTTP/2` and `shards/12` hide nothing, and need not be joined with others.
        min_segment: 4,
    };
    filter.apply(places::host_of_connection(text).unwrap_or(text))
}

/// A sentence of ours that may quote users' files: each word is filtered as a [`name`], unless it `is_kept`.
pub fn sentence(text: &str, is_kept: &dyn Fn(&str) -> bool) -> String {
    const AROUND: [char; 8] = ['(', ')', ',', '.', ':', ';', '?', '!'];
    let mut kept = String::with_capacity(text.len());
    for (piece, separator) in pieces(text, |c| c.is_whitespace() || matches!(c, '`' | '"' | '\'')) {
        let (word, end) = piece.split_at(piece.trim_end_matches(AROUND).len());
        let (start, word) = word.split_at(word.len() - word.trim_start_matches('(').len());
        // Our own figures, such as `1000000000` and `2/3`.
        let is_figure = !word.trim_end_matches("/s").contains(char::is_alphabetic);
        let word = match word
            .split_once('=')
            .filter(|(key, _)| !key.contains(['?', ';', '#']))
        {
            _ if is_figure || is_kept(word) => word.to_owned(),
            Some((key, value)) if values::names_secret(key) && !is_kept(value) => {
                format!("{}=*", name(key))
            }
            Some((key, value)) => format!("{}={}", name(key), sentence(value, is_kept)),
            None => name(word),
        };
        kept.extend([start, &word, end, separator]);
    }
    kept
}

/// Enough to tell a few values apart, and far too little to tell what they were.
fn checksum(value: &str) -> u16 {
    crc32fast::hash(value.as_bytes()) as u16
}

struct Filter<'a> {
    mask: &'a dyn Fn(&str) -> String,
    /// Outside of a path, a word with this many digits is a value.
    min_digits: usize,
    /// A shorter segment of a path is none.
    min_segment: usize,
}

impl Filter<'_> {
    fn apply(&self, text: &str) -> String {
        // Most of the names that a span may have are absent.
        if text.is_empty() {
            return String::new();
        }
        let text = places::without_logins(text);
        let text = people::without_people(places::before_values(&text), self.mask);
        let mut kept = String::with_capacity(text.len());
        let mut previous = "";
        for (word, space) in pieces(&text, char::is_whitespace) {
            match word.find('/') {
                Some(slash) => {
                    self.add_word(&word[..slash], previous, &mut kept);
                    self.add_path(&word[slash..], &word[..slash], &mut kept);
                }
                None => self.add_word(word, previous, &mut kept),
            }
            kept += space;
            previous = word;
        }
        kept
    }

    /// Adds a word that is no path, such as a host or the name of a method.
    fn add_word(&self, word: &str, previous: &str, kept: &mut String) {
        if values::is_mail_address(word) || values::is_password(word) {
            return *kept += &(self.mask)(word);
        }
        let mut before = previous;
        let is_sign = |c: char| c.is_ascii_punctuation() && !matches!(c, '-' | '_' | '+' | '&');
        for (piece, sign) in pieces(word, is_sign) {
            let is_value = values::is_in_word(piece, self.min_digits)
                || !values::is_ordinary(piece) && values::announces_value(before);
            if is_value {
                let (label, value) = values::split_label(piece);
                *kept += label;
                *kept += &(self.mask)(value);
            } else {
                *kept += piece;
            }
            *kept += sign;
            // `session:ID` is a key, but `session.create` is a method.
            before = if sign == ":" { piece } else { "" };
        }
    }

    /// Adds a path that begins with a slash, after the `head` of its word.
    fn add_path(&self, path: &str, head: &str, kept: &mut String) {
        let mut segments = path.split('/').skip(1);
        if path.starts_with("//") && head.ends_with(':') {
            *kept += "//";
            self.add_word(segments.nth(1).unwrap_or_default(), "", kept);
        }
        let mut previous = head;
        for segment in segments {
            // Matrix parameters follow a semicolon, as in `/cart;jsessionid=…`.
            let segment = segment.split(';').next().unwrap_or_default();
            let (stem, ending) = split_ending(segment);
            kept.push('/');
            if stem.len() >= self.min_segment && values::is_in_path(stem, previous) {
                *kept += &(self.mask)(stem);
            } else {
                *kept += stem;
            }
            *kept += ending;
            previous = segment;
        }
    }
}

/// The parts of a text, each with the separator that follows it.
fn pieces(text: &str, is_separator: fn(char) -> bool) -> impl Iterator<Item = (&str, &str)> {
    text.split_inclusive(is_separator).map(move |piece| {
        let own = piece.strip_suffix(is_separator).unwrap_or(piece);
        piece.split_at(own.len())
    })
}

/// Separates what tells routes apart even after an ID: the format in `17.pdf`, or the custom method in `17:cancel`.
fn split_ending(segment: &str) -> (&str, &str) {
    const FORMATS: Words = Words(
        "json xml yaml html htm csv txt pdf zip gz js css map png jpg jpeg gif svg webp ico woff2 mp3 mp4 m3u8 ts php aspx \
         jsp do action",
    );
    let Some(at) = segment.rfind(['.', ':']).filter(|at| *at > 0) else {
        return (segment, "");
    };
    let (stem, ending) = segment.split_at(at);
    let is_ending = match ending.split_at(1) {
        (".", format) => FORMATS.has(format),
        (_, method) => method.starts_with(char::is_lowercase) && values::is_plain_word(method),
    };
    if is_ending {
        (stem, ending)
    } else {
        (segment, "")
    }
}

#[cfg(test)]
mod tests;
