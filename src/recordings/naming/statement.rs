//! The verb and the table of a statement or a command, without any of its arguments.

use crate::{Words, effects};

/// Verbs of SQL and CQL, with the word that their table follows.
const VERBS: [(Words, Option<&str>); 4] = [
    (Words("select delete with"), Some("from")),
    (Words("insert replace merge upsert"), Some("into")),
    (Words("create alter drop truncate"), Some("table")),
    (Words("update call exec execute"), None),
];
/// Statements of SQL that have no table.
const TRANSACTIONS: Words = Words("begin commit rollback");
/// Stores whose keys have no quotes, so that `delete KEY` reads like a statement.
const KEY_VALUE_STORES: Words = Words("redis valkey memcached etcd consul");
/// Commands of Redis whose effect is unknown, and whose arguments may be secrets.
const FURTHER_COMMANDS: Words = Words("auth hello acl config eval evalsha getset getex zadd");

/// `SELECT users` of `SELECT * FROM users WHERE id = 7`, and `HGET` of `HGET cart:7 total`. `store` is the kind of the store, or
/// empty if that is unknown.
pub fn summary(text: &str, store: &str) -> String {
    let mut tokens = Tokens(text);
    let Some(Token::Word(first)) = tokens.next() else {
        return String::new();
    };
    // Drivers put their own name before the verb, as in `pg.query:SELECT` and `query SELECT`.
    let start = text.len() - tokens.0.len() - first.len();
    tokens.0 = tokens
        .0
        .trim_start_matches(|c: char| is_of_word(c) || ".:-".contains(c));
    let mut verb = text[start..text.len() - tokens.0.len()].to_owned();
    if !is_verb(last_word(&verb))
        && let Some(Token::Word(second)) = tokens.clone().next()
        && is_verb(second)
    {
        tokens.next();
        verb = format!("{verb} {second}");
    }
    if KEY_VALUE_STORES.has(store) {
        return verb;
    }
    let own = last_word(&verb);
    // By OpenTelemetry's conventions, a span is called after the verb and its target.
    let is_of_transaction = TRANSACTIONS.has(&own.to_ascii_lowercase());
    let has_target = is_sql(own) || is_of_transaction || store.starts_with("mongo");
    let target = only_name(tokens.clone()).filter(|_| has_target);
    match target.or_else(|| table(own, tokens)) {
        Some(table) => format!("{verb} {table}"),
        None => verb,
    }
}

/// Whether a text of unknown origin is a statement or a command. `Select items from cart` and `GET home page` are labels.
pub fn is_statement(text: &str) -> bool {
    let Some((verb, rest)) = text.trim_start().split_once(char::is_whitespace) else {
        return false;
    };
    let is_in_capitals = !verb.contains(char::is_lowercase);
    if is_sql(verb) {
        let has_signs = rest.contains(['*', '(', '=', '<', '>', '\'', '"']);
        table(verb, Tokens(rest)).is_some()
            && (is_in_capitals || has_signs)
            && !rest.starts_with('/')
    } else {
        is_in_capitals && verb != "GET" && is_verb(verb) && !rest.starts_with('/')
    }
}

fn is_sql(verb: &str) -> bool {
    let verb = verb.to_ascii_lowercase();
    VERBS.iter().any(|(verbs, _)| verbs.has(&verb))
}

fn is_verb(word: &str) -> bool {
    let word = word.to_ascii_lowercase();
    is_sql(&word) || effects::of_command(&word).is_some() || FURTHER_COMMANDS.has(&word)
}

fn last_word(text: &str) -> &str {
    text.rsplit([' ', ':']).next().unwrap_or(text)
}

/// The name that is all of these tokens, unless it is in quotes.
fn only_name(mut tokens: Tokens<'_>) -> Option<String> {
    if tokens.0.contains('"') {
        return None;
    }
    name(&mut tokens).filter(|_| tokens.0.trim().is_empty())
}

/// The table in the tokens that follow a verb of SQL.
fn table(verb: &str, mut tokens: Tokens<'_>) -> Option<String> {
    let verb = verb.to_ascii_lowercase();
    let (_, keyword) = VERBS.iter().find(|(verbs, _)| verbs.has(&verb))?;
    let Some(keyword) = keyword else {
        return name(&mut tokens);
    };
    // A value may follow the `FROM` of `substring(a FROM …)` and of `IS DISTINCT FROM`.
    let mut depth = 0;
    let mut follows_distinct = false;
    loop {
        match tokens.next()? {
            Token::Sign('(' | '{') => depth += 1,
            Token::Sign(')' | '}') => depth -= 1,
            Token::Word(word) => {
                if depth == 0 && !follows_distinct && word.eq_ignore_ascii_case(keyword) {
                    return name(&mut tokens);
                }
                follows_distinct = word.eq_ignore_ascii_case("distinct");
            }
            _ => follows_distinct = false,
        }
    }
}

/// Takes a name such as `shop.users` or `"shop"."users"`.
fn name(tokens: &mut Tokens<'_>) -> Option<String> {
    let mut parts = Vec::new();
    loop {
        let (Token::Word(part) | Token::Quoted(part)) = tokens.next()? else {
            return None;
        };
        parts.push(part);
        match tokens.0.strip_prefix('.') {
            Some(rest) => tokens.0 = rest,
            None => return Some(parts.join(".")),
        }
    }
}

enum Token<'a> {
    /// A keyword, or a name without quotes.
    Word(&'a str),
    /// A name or, in MySQL, a string.
    Quoted(&'a str),
    Number,
    Sign(char),
}

/// The tokens in the rest of a text, without its comments. They end at the first string, and at all else whose end depends on
/// the dialect: a wrong guess would turn the inside of a literal into words.
#[derive(Clone)]
struct Tokens<'a>(&'a str);

impl<'a> Iterator for Tokens<'a> {
    type Item = Token<'a>;

    fn next(&mut self) -> Option<Token<'a>> {
        let text = after_comments(self.0)?;
        let first = text.chars().next()?;
        let after_first = &text[first.len_utf8()..];
        let (token, rest) = match first {
            '\'' | '#' => return None,
            // PostgreSQL has strings between `$tag$`, and parameters such as `$1`.
            '$' if !after_first.starts_with(|c: char| c.is_ascii_digit()) => return None,
            '"' | '`' | '[' => {
                let close = if first == '[' { ']' } else { first };
                let (inside, rest) = after_first.split_once(close)?;
                if inside.contains(['\\', '\'', '"']) {
                    return None;
                }
                (Token::Quoted(inside), rest)
            }
            _ if is_of_word(first) => {
                let rest = text.trim_start_matches(is_of_word);
                if first.is_numeric() {
                    (Token::Number, rest)
                } else {
                    (Token::Word(&text[..text.len() - rest.len()]), rest)
                }
            }
            _ => (Token::Sign(first), after_first),
        };
        self.0 = rest;
        Some(token)
    }
}

/// The text from its first token on. `None` if a comment does not end, or has another in it.
fn after_comments(mut text: &str) -> Option<&str> {
    loop {
        text = text.trim_start();
        if let Some(comment) = text.strip_prefix("--") {
            (_, text) = comment.split_once('\n')?;
        } else if let Some(comment) = text.strip_prefix("/*") {
            let (inside, rest) = comment.split_once("*/")?;
            if inside.contains("/*") {
                return None;
            }
            text = rest;
        } else {
            return Some(text);
        }
    }
}

fn is_of_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}
