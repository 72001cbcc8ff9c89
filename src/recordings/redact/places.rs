//! The places in a text at which any word may be a secret: logins, queries, literals and the arguments of commands.

use super::values;
use crate::Words;
use std::borrow::Cow;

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
pub(super) fn host_of_connection(text: &str) -> Option<&str> {
    let (key, value) = text.split_once('=')?;
    let is_host = ["server", "host", "data source"]
        .iter()
        .any(|it| key.eq_ignore_ascii_case(it));
    value.split([';', ',', ' ']).next().filter(|_| is_host)
}

/// The text up to where its values begin. All that follows is dropped, because the end of a value cannot be trusted: quotes
/// are escaped in many ways, and tracers cut long texts off.
pub(super) fn before_values(text: &str) -> &str {
    let text = before_arguments(text, false);
    let is_sql = (text.trim_start().split_once(char::is_whitespace))
        .is_some_and(|(verb, _)| is_one_of(verb, SQL_VERBS));
    let ends = [
        end_of_statement(text).filter(|_| is_sql),
        // SQL quotes the names of tables in this way.
        text.find('"').filter(|_| !is_sql),
        first_single_quote(text),
        first_parameter(text),
    ];
    match ends.into_iter().flatten().min() {
        Some(end) => text[..end].trim_end(),
        None => text,
    }
}

const SQL_VERBS: Words =
    Words("select insert update delete replace merge with call exec execute create alter grant");

fn is_one_of(word: &str, words: Words) -> bool {
    words.iter().any(|it| it.eq_ignore_ascii_case(word))
}

/// Where a statement of SQL may go on with a value or a comment that single quotes and `=` do not show.
fn end_of_statement(text: &str) -> Option<usize> {
    const SIGNS: [&str; 9] = [
        " values",
        " like ",
        " identified ",
        "(\"",
        "$$",
        " < ",
        " > ",
        " /* ",
        " --",
    ];
    let lower = text.to_ascii_lowercase();
    SIGNS.iter().filter_map(|sign| lower.find(sign)).min()
}

/// A command of Redis or memcached without its arguments. The prefix of its key stays: `HGET cart` of `HGET cart:7 total`.
pub(super) fn before_arguments(text: &str, is_of_store: bool) -> &str {
    const COMMANDS: Words = Words(
        "get set setex psetex setnx getset getex getdel mget mset append del unlink exists expire ttl incr incrby decr \
         hget hgetall hmget hset hmset hsetnx hdel hincrby lpush rpush lrem sadd srem sismember smembers zadd zrem zscore \
         xadd publish eval evalsha hello acl config",
    );
    let Some((verb, arguments)) = text.split_once(' ') else {
        return text;
    };
    // `GET home page` and `Set up account` are labels of load tests.
    let is_command = is_of_store || verb != "GET" && !verb.contains(char::is_lowercase);
    if is_command && verb.eq_ignore_ascii_case("auth") {
        return verb;
    }
    let (key, more) = arguments.split_once(' ').unwrap_or((arguments, ""));
    if key.contains('/') || !is_one_of(verb, COMMANDS) {
        return text;
    }
    match key.find(':') {
        Some(colon) => &text[..verb.len() + 1 + colon],
        None if is_command && !more.is_empty() => verb,
        None => text,
    }
}

/// One alone within a word is an apostrophe.
fn first_single_quote(text: &str) -> Option<usize> {
    let (before, after) = text.split_once('\'')?;
    let is_apostrophe = before.ends_with(char::is_alphabetic)
        && after.starts_with(char::is_alphabetic)
        && !after.contains('\'');
    (!is_apostrophe).then_some(before.len())
}

/// Where a query, a fragment or the value of `key=value` or of `password: value` begins.
fn first_parameter(text: &str) -> Option<usize> {
    let (mut word_start, mut is_in_path) = (0, false);
    for (at, byte) in text.bytes().enumerate() {
        let begins = match byte {
            b'?' => true,
            // Rails has `Orders#show`, and `/a/#val` is a template of express-prom-bundle.
            b'#' => is_in_path && !text[..at].ends_with('/'),
            // In a path, only its segment is a value.
            b'=' => !is_in_path,
            b' ' => values::introduces_secret(&text[word_start..at]),
            _ => false,
        };
        if begins {
            return Some(at);
        }
        match byte {
            b'/' => is_in_path = true,
            b' ' => (word_start, is_in_path) = (at + 1, false),
            _ => {}
        }
    }
    None
}
