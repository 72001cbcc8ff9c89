//! The parts of an address that are never a part of its name: the login, the query and the parameters.

use super::pieces;
use std::borrow::Cow;

/// A name that a file declares. Only if it is an address or a connection string is anything left out.
pub fn declared(text: &str) -> String {
    let text = without_logins(host_of_connection(text).unwrap_or(text));
    before_parameters(&text).to_owned()
}

/// A sentence of ours that may quote users' files. Each word is taken as [`declared`] unless it `is_kept`, and a URL also loses
/// its path.
pub fn sentence(text: &str, is_kept: &dyn Fn(&str) -> bool) -> String {
    const AFTER: [char; 7] = [')', ',', '.', ':', ';', '?', '!'];
    let mut kept = String::with_capacity(text.len());
    for (piece, separator) in pieces(text, |c| c.is_whitespace() || matches!(c, '`' | '"' | '\'')) {
        let (word, end) = piece.split_at(piece.trim_end_matches(AFTER).len());
        let (start, word) = word.split_at(word.len() - word.trim_start_matches('(').len());
        let word = if is_kept(word) {
            word.to_owned()
        } else {
            without_path(&declared(word)).to_owned()
        };
        kept.extend([start, &word, end, separator]);
    }
    kept
}

/// Traefik's `web@docker` and Erlang's `rabbit@mq` are none.
pub fn is_mail_address(word: &str) -> bool {
    let parts = word.split_once('@');
    parts.is_some_and(|(user, domain)| !user.is_empty() && domain.contains('.'))
}

/// The text without the user and the password of its addresses, with or without a scheme.
pub(super) fn without_logins(text: &str) -> Cow<'_, str> {
    let Some(first_at) = text.find('@') else {
        return text.into();
    };
    // After a scheme, a password may even have spaces.
    let start = match text[..first_at].find("://") {
        Some(scheme) => scheme + "://".len(),
        None => text[..first_at].rfind(' ').map_or(0, |space| space + 1),
    };
    let (before, address) = text.split_at(start);
    let authority = address.split(['/', '?', '#']).next().unwrap_or_default();
    let is_port = |end: &str| end.len() <= 5 && end.bytes().all(|byte| byte.is_ascii_digit());
    // A password with a slash ends the authority early, but is no port.
    let has_password = (authority.rsplit_once(':')).is_some_and(|(_, end)| !is_port(end))
        || authority
            .split_once('@')
            .is_some_and(|(login, _)| login.contains(':'));
    let has_user = authority.contains('@') && before.ends_with("://");
    if !has_password && !has_user {
        return text.into();
    }
    let last_at = text.rfind('@').unwrap_or(first_at);
    // The last `@` may also be in a query. Then the host cannot be told from a part of a secret.
    let is_unclear = text[first_at..last_at].contains(['?', '#']);
    let rest = if is_unclear { "" } else { &text[last_at + 1..] };
    format!("{before}{rest}").into()
}

/// The host in a connection string such as `Server=db;Password=…`.
fn host_of_connection(text: &str) -> Option<&str> {
    let (key, value) = text.split_once('=')?;
    let is_host = ["server", "host", "data source"]
        .iter()
        .any(|it| key.eq_ignore_ascii_case(it));
    value.split([';', ',', ' ']).next().filter(|_| is_host)
}

/// The text before its query, its fragment or its matrix parameters. Outside of a URL, these need a `key=`: routes have the
/// same signs, as in `/tags/{id?}`, `(?P<pk>…)` and `Orders#show`.
fn before_parameters(text: &str) -> &str {
    let is_url = text.contains("://");
    for (at, sign) in text.match_indices(['?', '#', ';']) {
        let rest = &text[at + 1..];
        let after_key =
            rest.trim_start_matches(|c: char| c.is_alphanumeric() || "_-.[]%&".contains(c));
        let has_key = after_key.len() < rest.len() && after_key.starts_with('=');
        if has_key || is_url && sign != ";" {
            return &text[..at];
        }
    }
    text
}

fn without_path(word: &str) -> &str {
    let Some((_, rest)) = word.split_once("://") else {
        return word;
    };
    let path = rest.find('/').map_or("", |slash| &rest[slash..]);
    &word[..word.len() - path.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_loses_only_parts_of_addresses() {
        let own = "With HTTP/2, `{see: \"it\"}`. Is it 1000000000/s? Pass `--set zones.vm.cores=1` (a?b=c.json).";
        assert_eq!(sentence(own, &|word| word.contains(".json")), own);
        let quoting = "`https://bob:pw@pay/hooks/word?key=1` and /a?key=1 are left out";
        let expected = "`https://pay` and /a are left out";
        assert_eq!(sentence(quoting, &|_| false), expected);
    }
}
