//! The lines that a diff must not show.

use super::file::Line;
use recordings::naming::{self, path};
use system::notation::Words;

/// Parts of names that are only those of secrets.
const SURE: Words = Words("passw passphrase secret credential private apikey authorization bearer");
/// Other words by which such names end.
const ENDINGS: Words = Words(
    "pass pwd pw token key auth salt pepper pin otp sk sas dsn cookie cred jwt sig signature hmac",
);

/// For each line: whether it has a secret, so that it cannot be changed.
pub(super) fn held(lines: &[Line]) -> Vec<bool> {
    marked(lines, |name| {
        const HARMLESS: Words =
            Words("auth proxy_pass grpc_pass uwsgi_pass fastcgi_pass scgi_pass");
        let mut words = words(name);
        let last = words.pop().unwrap_or_default();
        // Such as `maxTokens`.
        let is_count = last.ends_with('s') && words.last().is_some_and(|word| word == "max");
        SURE.occur_in(&name.to_lowercase()) || is_ending(&last) && !HARMLESS.has(name) && !is_count
    })
}

/// For each line: whether it may have one, so that it is no context of a change.
pub(super) fn doubtful(lines: &[Line]) -> Vec<bool> {
    let marks = marked(lines, |name| {
        let is_pass = name.ends_with("_pass") && !name.contains(char::is_uppercase);
        let is_pass = is_pass && Words("proxy grpc uwsgi fastcgi scgi").occur_in(name);
        SURE.occur_in(&name.to_lowercase())
            || !is_pass && words(name).iter().any(|it| is_ending(it))
    });
    let marks = marks.into_iter().zip(lines);
    marks
        .map(|(is_marked, line)| is_marked || has_opaque_value(&line.text))
        .collect()
}

/// Whether a value may be shown: it is one line, and not [`doubtful`].
pub(super) fn is_harmless(text: &str) -> bool {
    let line = Line {
        text: text.to_owned(),
        number: 1,
        is_added: false,
    };
    !text.contains('\n') && !doubtful(&[line])[0]
}

/// Also for `requirepass`, `accesstoken` and `keys`.
fn is_ending(word: &str) -> bool {
    let mut forms = [word].into_iter().chain(word.strip_suffix('s'));
    forms.any(|word| ENDINGS.has(word) || Words("pass pwd token key auth").end(word))
}

/// The words of `DB_PASS`, `db.pass` and `dbPass`, in lower case.
fn words(name: &str) -> Vec<String> {
    let (mut spaced, mut before) = (String::new(), ' ');
    for c in name.chars() {
        if c.is_uppercase() && before.is_lowercase() || !c.is_alphabetic() {
            spaced.push(' ');
        }
        spaced.extend(c.to_lowercase().filter(|c| c.is_alphabetic()));
        before = c;
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

/// The lines with such a name, with a password in an address or with a random word; the lines that have the value of
/// such a name; and all of a Secret of Kubernetes.
fn marked(lines: &[Line], is_name: impl Fn(&str) -> bool) -> Vec<bool> {
    let mut marks = Vec::new();
    for document in lines.split_inclusive(|line| line.text.starts_with("---")) {
        let is_kind = |line: &Line| {
            let plain = line.text.replace([' ', '"', '\''], "");
            plain.contains("kind:Secret")
        };
        let is_secret = document.iter().any(is_kind);
        // The indentation of the last name, while its value may go on.
        let mut open = None;
        let start = marks.len();
        for (at, line) in document.iter().enumerate() {
            let (text, indent) = (
                line.text.trim(),
                line.text.len() - line.text.trim_start().len(),
            );
            let names = text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | '-' | '.'));
            let is_named = names.into_iter().any(&is_name);
            let is_value = |text: &str| {
                text.trim_start_matches(['-', ' ', '"'])
                    .starts_with("value")
            };
            let follows = open.is_some_and(|(depth, is_item)| {
                text.is_empty() || indent > depth || is_value(text) || is_item && indent == depth
            });
            // `value` may come before `name`.
            if is_named
                && at > 0
                && !text.starts_with('-')
                && is_value(document[at - 1].text.trim())
            {
                marks[start + at - 1] = true;
            }
            marks.push(
                is_secret
                    || is_named
                    || follows
                    || has_login(text)
                    || has_secret_in_address(text)
                    || has_random_word(text)
                    || has_uuid(text),
            );
            let bare = text.trim_matches(['-', ' ', '"', '\'', ',']);
            let is_option =
                text.contains("--") && !bare.contains(['=', ' ']) || text.ends_with('\\');
            // A map below a name, such as a service called `auth`, is no value of it.
            let next = document.get(at + 1).map_or("", |next| next.text.trim());
            let has_map = text.ends_with(':') && (next.contains(": ") || next.ends_with(':'));
            let has_map = has_map && !SURE.occur_in(&text.to_lowercase());
            open = match open {
                Some((depth, _)) if follows && (indent > depth || text.is_empty()) => {
                    Some((depth, false))
                }
                _ => (is_named && !has_map).then_some((indent, is_option)),
            };
        }
    }
    marks
}

/// `scheme://user:password@host`, or the same without a scheme.
fn has_login(text: &str) -> bool {
    let logins = text
        .split_whitespace()
        .filter_map(|word| word.rsplit_once('@'));
    logins.into_iter().any(|(login, host)| {
        let login = login.split_once("://").map_or(login, |(_, login)| login);
        (login.contains(':') || login.len() > 16) && !host.starts_with("sha256")
    })
}

/// Whether an address or a path in a line has a login, a query or a key, or is a mail address.
fn has_secret_in_address(text: &str) -> bool {
    let words = text.split([' ', '\t', '"', '\'', ',', ';']);
    // The name of a variable or of a flag may come first.
    let values = words.map(|word| match word.split_once('=') {
        Some((name, value)) if !name.contains('/') => value,
        _ => word,
    });
    let mut addresses =
        values.filter(|it| it.starts_with('/') || it.contains("://") || it.contains('@'));
    addresses.any(|address| {
        let has_secret = naming::declared(address) != address
            || naming::is_mail_address(address)
            || path::has_key(address);
        has_secret && !address.contains("@sha256:")
    })
}

/// Whether a word is long, and has letters and digits mixed as keys have them.
fn has_random_word(text: &str) -> bool {
    let mut words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '+');
    words.any(|word| {
        let pairs = word.as_bytes().windows(2);
        let turns = pairs.filter(|it| {
            it[0].is_ascii_digit() != it[1].is_ascii_digit()
                || it[0].is_ascii_lowercase() && it[1].is_ascii_uppercase()
        });
        word.len() >= 16 && turns.count() * 4 >= word.len()
    }) && !text.contains("@sha256:")
}

fn has_uuid(text: &str) -> bool {
    let mut words = text.split(|c: char| !c.is_ascii_hexdigit() && c != '-');
    words.any(|word| {
        let lengths = Vec::from_iter(word.split('-').map(str::len));
        lengths
            .windows(5)
            .any(|five| five[0] >= 8 && five[1..4] == [4; 3] && five[4] >= 12)
    })
}

/// Whether a value could be a password, since any name may be that of a secret. That of a variable could be unless it is
/// short, a number or an address. The keys of a format have words as values, so there it needs digits among its letters.
fn has_opaque_value(text: &str) -> bool {
    /// Shorter words are names such as `http2` and `db01`.
    const MIN_LENGTH: usize = 7;
    let Some((name, value)) = text.split_once([':', '=']) else {
        return false;
    };
    let name = name.trim_matches(['-', ' ', '\t', '{', '"', '\'']);
    let is_variable = name == "value" || !name.contains(char::is_lowercase);
    let port = value
        .rsplit_once(':')
        .map(|(_, end)| end.trim_matches(['"', '\'', ',']));
    let is_address = value.contains("://") || port.is_some_and(|it| it.parse::<u16>().is_ok());
    let is_any_word_opaque = is_variable && !is_address && !name.ends_with("HOST");
    let mut words = value.split(|c: char| !c.is_ascii_alphanumeric());
    words.any(|word| {
        let unit = word.trim_start_matches(|c: char| c.is_ascii_digit());
        word.len() >= MIN_LENGTH && unit.contains(|c: char| c.is_ascii_digit())
            || is_any_word_opaque && unit.len() >= MIN_LENGTH
    })
}
