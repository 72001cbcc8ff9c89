//! Tells values, such as IDs, tokens and mail addresses, from the words that programmers choose.
//!
//! Paths are full of values, so little is enough there. The names of services and methods often have numbers and hashes of their
//! own, such as `web-7d9f8b6c5d-x2x4z`, and need more.

use super::randomness::randomness;
use crate::Words;

/// One-time codes have six digits, and ports at most five.
pub(super) const MIN_DIGITS_IN_OPERATION: usize = 6;
/// Numbers of phones, accounts and cards have nine or more, and dates eight.
pub(super) const MIN_DIGITS_IN_NAME: usize = 9;

/// About one in a thousand identifiers in source code reaches this, and three in four random texts of eight letters and digits do.
const MIN_RANDOMNESS_IN_PATH: i32 = 8;
/// Hardly any identifier reaches this, and nine in ten random texts of twelve letters and digits do.
const MIN_RANDOMNESS_IN_WORD: i32 = 10;
/// The hashes in the names of pods and containers are shorter.
const MIN_LOWER_CASE_TOKEN: usize = 13;
/// A shorter word is too weak for a password, and is more likely a term such as `2fa` or `oauth2`.
const MIN_PASSWORD: usize = 7;
/// As many as the longest numbers of standards have.
const MAX_DIGITS_OF_TERM: usize = 5;

const SECRETS: Words = Words(
    "password passwd pwd secret token key apikey authorization credential cookie session sid jsessionid signature otp pin",
);
/// Other words that a value often follows.
const OWNERS: Words = Words(
    "user customer account member profile people person patient employee u email phone code coupon reset invite invitation \
     verify confirm activate unsubscribe share hook webhook auth basic",
);
/// Words whose number is a part of them, as in `v2`, `oauth2` and `sha256`. `anon` is our own mask.
const NUMBERED: Words = Words(
    "v alpha beta oauth saml s ec sha md aes rsa base utf http ipv h x iso erc top error anon",
);

/// Whether a segment of a path is a value.
pub(super) fn is_in_path(segment: &str, previous: &str) -> bool {
    if is_version(segment) {
        return false;
    }
    let digits = digits_of_values(segment);
    if segment.contains(['@', '%', '=', '&', '!']) || randomness(segment) >= MIN_RANDOMNESS_IN_PATH
    {
        return true;
    }
    if is_placeholder(segment) {
        return digits >= MIN_DIGITS_IN_OPERATION;
    }
    let is_number = digits > 0 && !segment.contains(char::is_alphabetic);
    // `SAVE20`, `item-123`.
    let is_code =
        segment.len() >= 6 && (digits >= 3 || digits > 0 && !segment.contains(char::is_lowercase));
    is_number
        || is_code && !is_numbered_term(segment)
        || is_slug(segment)
        || is_uuid(segment)
        || !is_ordinary(segment) && announces_value(previous)
}

/// `form1099` and `pain.001` name a route, but `user123` does not.
fn is_numbered_term(segment: &str) -> bool {
    const RECORDS: Words =
        Words("order item sku product cart ref inv invoice txn usr cust acct admin");
    let word = segment.trim_end_matches(|c: char| c.is_ascii_digit());
    let word = word.strip_suffix('.').unwrap_or(word);
    let is_of_record = announces_value(word) || ends_with_one_of(word, RECORDS);
    let is_hexadecimal = word.bytes().all(|byte| byte.is_ascii_hexdigit());
    word.len() >= 3
        && segment.len() - word.len() <= MAX_DIGITS_OF_TERM
        && word.bytes().all(|byte| byte.is_ascii_lowercase())
        && !is_of_record
        && !is_hexadecimal
}

/// A number with the words of its record, as in `42-my-first-post`, or a street address. `2-factor` is none.
fn is_slug(segment: &str) -> bool {
    let (number, _) = segment.split_once(['-', '_', '+']).unwrap_or_default();
    number.len() > 1 && number.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether a piece of a word is a value.
pub(super) fn is_in_word(piece: &str, min_digits: usize) -> bool {
    // The groups of `ip-192-168-100-123` are short.
    let mut groups = piece.split(|c: char| !c.is_ascii_digit());
    let is_number = groups.any(|it| it.len() > 3) && digits_of_values(piece) >= min_digits;
    let is_random = |text: &str| randomness(text) >= MIN_RANDOMNESS_IN_WORD;
    let is_token = |run: &str| run.len() >= MIN_LOWER_CASE_TOKEN && is_random(run);
    is_number
        || is_uuid(piece)
        || piece.contains(char::is_uppercase) && is_random(piece)
        || piece.split(['-', '_']).any(is_token)
}

/// Traefik's `web@docker` and Erlang's `rabbit@mq` are none.
pub(super) fn is_mail_address(word: &str) -> bool {
    let parts = word.split_once('@').or_else(|| word.split_once("%40"));
    parts.is_some_and(|(user, domain)| !user.is_empty() && domain.contains('.'))
}

/// Whether a word has all that rules for passwords demand. Names in code have other signs, such as `$` and `#`.
pub(super) fn is_password(word: &str) -> bool {
    let kinds = [char::is_uppercase, char::is_lowercase, char::is_numeric];
    word.len() >= MIN_PASSWORD
        && word.contains(['!', '%', '&', '^'])
        && kinds.iter().all(|is_kind| word.contains(is_kind))
}

/// Whether a secret follows this word for certain.
pub(super) fn introduces_secret(word: &str) -> bool {
    let key = word.strip_suffix(':').or(word.strip_prefix("--"));
    key.is_some_and(names_secret) || word == "Bearer"
}

/// Whether a setting with this name is a secret.
pub(super) fn names_secret(key: &str) -> bool {
    ends_with_one_of(key, SECRETS)
}

/// Whether what follows this word is a value, unless it [`is_ordinary`].
pub(super) fn announces_value(word: &str) -> bool {
    names_secret(word) || ends_with_one_of(word, OWNERS)
}

/// Whether a text is short or only words, as `refresh` and `forgotPassword` are, and `hunter22` and `anna.smith` are not.
pub(super) fn is_ordinary(text: &str) -> bool {
    let is_of_words = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_');
    let mut capitals = text.split(|c: char| !c.is_uppercase());
    text.len() < MIN_PASSWORD
        || text.chars().all(is_of_words)
            && digits_of_values(text) == 0
            && capitals.all(|run| run.len() < 4)
}

/// Whether a text is only letters, and reads like words.
pub(super) fn is_plain_word(text: &str) -> bool {
    text.chars().all(char::is_alphabetic) && randomness(text) <= MIN_RANDOMNESS_IN_PATH / 2
}

/// Separates the words before a value, by which a user recognises the name: `reply-` of `reply-UUID`.
pub(super) fn split_label(piece: &str) -> (&str, &str) {
    let parts = piece.split_inclusive(['-', '_']);
    let labels = parts.take_while(|part| part.strip_suffix(['-', '_']).is_some_and(is_label));
    piece.split_at(labels.map(str::len).sum())
}

fn is_label(part: &str) -> bool {
    let word = part.trim_end_matches(|c: char| c.is_ascii_digit());
    let is_usual = match part.len() - word.len() {
        0 => !word.chars().skip(1).any(char::is_uppercase),
        // Testers number their labels, as in `TC01_Login`.
        2 => !word.contains(char::is_lowercase),
        _ => false,
    };
    let is_hexadecimal = part.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_usual && is_plain_word(word) && !is_hexadecimal
}

/// Whether the last word of `api_keys` or `resetToken` is one of these, in the singular or the plural.
fn ends_with_one_of(text: &str, words: Words) -> bool {
    let last = last_word(text);
    let singular = last.strip_suffix(['s', 'S']).unwrap_or(last);
    !last.is_empty() && words.iter().any(|it| it.eq_ignore_ascii_case(singular))
}

/// The letters with which a text ends, from the capital of the last word on.
fn last_word(text: &str) -> &str {
    let before = match text.trim_end_matches(|c: char| c.is_ascii_lowercase()) {
        same if same == text => text.trim_end_matches(|c: char| c.is_ascii_uppercase()),
        rest => (rest.strip_suffix(|c: char| c.is_ascii_uppercase())).unwrap_or(rest),
    };
    &text[before.len()..]
}

/// The number of digits that are no part of a [`NUMBERED`] word.
fn digits_of_values(text: &str) -> usize {
    let (mut digits, mut rest) = (0, text);
    while let Some(start) = rest.find(|c: char| c.is_ascii_digit()) {
        let word = last_word(&rest[..start]);
        let after = rest[start..].trim_start_matches(|c: char| c.is_ascii_digit());
        let count = rest.len() - start - after.len();
        if count > MAX_DIGITS_OF_TERM || !NUMBERED.iter().any(|it| it.eq_ignore_ascii_case(word)) {
            digits += count;
        }
        rest = after;
    }
    digits
}

/// `{id}`, `:id`, `<int:id>` and the like stand for a value, and are none.
fn is_placeholder(segment: &str) -> bool {
    segment.starts_with([':', '{', '<', '[', '(', '^', '$', '*', '#'])
}

/// `v1.20.3`, `v1p1beta1`
fn is_version(segment: &str) -> bool {
    let is_number = |part: &str| part.len() <= 4 && part.parse::<u16>().is_ok();
    segment.strip_prefix('v').is_some_and(|rest| {
        let stages = rest.split("alpha").flat_map(|part| part.split("beta"));
        stages
            .flat_map(|part| part.split(['.', 'p']))
            .all(is_number)
    })
}

/// Whether a text has a UUID in it.
fn is_uuid(text: &str) -> bool {
    const FORM: &[u8] = b"00000000-0000-0000-0000-000000000000";
    let fits = |(byte, form): (&u8, &u8)| (*byte == b'-') == (*form == b'-');
    let mut windows = text.as_bytes().windows(FORM.len());
    windows.any(|window| window.iter().zip(FORM).all(fits))
}
