//! The settings files of servers, and Dockerfiles. Each is recognised by its content, and becomes a flat map.

use super::command;
use crate::document::unread::harmless;
use crate::document::{Node, Value};
use crate::files::{Caller, Format, Program};
use system::notation::Words;

pub(super) const DOCKERFILE: &str = "Dockerfile";
pub(super) const PYTHON: &str = "gunicorn";
pub(super) const UWSGI: &str = "uWSGI";
pub(super) const PUMA: &str = "Puma";
pub(super) const UNICORN: &str = "Unicorn";
pub(super) const FPM: &str = "PHP-FPM";
pub(super) const PGBOUNCER: &str = "PgBouncer";
pub(super) const MYSQL: &str = "MySQL";
pub(super) const POSTGRESQL: &str = "PostgreSQL";
/// The INI files of Pyramid and other applications in Python.
pub(super) const PASTE: &str = "PasteDeploy";
pub(super) const SPRING: &str = "Spring";

/// Whether a line shows the format.
type Sign = fn(&str) -> bool;
type Entries = Vec<(String, Node)>;
type Parse = fn(&str) -> Entries;

static FORMATS: [(Format, Sign, Parse); 10] = [
    (Format::server(DOCKERFILE), is_from, dockerfile),
    (
        Format::server(UWSGI).dismissing(harmless::UWSGI),
        |line| line == "[uwsgi]",
        ini,
    ),
    (Format::server(PASTE), |line| line.starts_with("[app:"), ini),
    (Format::server(PGBOUNCER), |line| line == "[pgbouncer]", ini),
    (
        Format::server(MYSQL),
        |line| matches!(line, "[mysqld]" | "[mariadb]" | "[mariadbd]"),
        ini,
    ),
    (
        Format::server(FPM),
        |line| sets(line, "pm pm.max_children"),
        ini,
    ),
    (
        Format::server(POSTGRESQL),
        |line| sets(line, "max_connections shared_buffers listen_addresses"),
        ini,
    ),
    (
        Format::server(PYTHON),
        |line| sets(line, "workers worker_class threads"),
        code,
    ),
    (
        Format::server(UNICORN),
        |line| calls(line, "worker_processes"),
        code,
    ),
    (
        Format::server(PUMA),
        |line| calls(line, "threads workers"),
        code,
    ),
];

/// The content of a server's settings file, if it is one.
pub(crate) fn parse(text: &str) -> Option<(Node, &'static Format)> {
    let has = |sign: &Sign| text.lines().map(str::trim_end).any(sign);
    let (format, _, parse) = FORMATS.iter().find(|(_, sign, _)| has(sign))?;
    Some((Node::new(1, Value::Map(parse(text))), format))
}

pub(super) fn is_of_server(format: &Format) -> bool {
    FORMATS.iter().any(|(known, ..)| known.name == format.name)
}

/// A program with what its Dockerfile adds.
pub(super) fn with_dockerfile(program: &Program, own: &[&Caller]) -> Program {
    let mut program = program.clone();
    let mut files = own.iter();
    let Some(file) = files.find(|file| file.format.name == DOCKERFILE) else {
        return program;
    };
    let document = &file.document;
    document.children().for_each(Node::dismiss_all);
    // An entry point of its own discards the command of the image.
    if program.entrypoint.is_empty() {
        program.entrypoint = document.get("ENTRYPOINT").items().to_vec();
        if program.arguments.is_empty() {
            program.arguments = document.get("CMD").items().to_vec();
        }
    }
    program.image = document.get("FROM").str().to_owned();
    for (name, value) in document.get("ENV").entries().iter().rev() {
        if !program.variables.iter().any(|(known, _)| known == name) {
            let value = value.with(value.value.clone());
            program.variables.push((name.clone(), value));
        }
    }
    program
}

fn is_from(line: &str) -> bool {
    line.starts_with("FROM ") && line.split_whitespace().count() <= 5 && !line.ends_with(';')
}

fn sets(line: &str, keys: &'static str) -> bool {
    let key = line.split_once('=').map(|(key, _)| key.trim_end());
    key.is_some_and(|key| Words(keys).has(key))
}

/// Whether a line calls one of these methods of Ruby. nginx has such lines, with a semicolon.
fn calls(line: &str, methods: &'static str) -> bool {
    let call = line.split_once([' ', '(']);
    call.is_some_and(|(method, _)| Words(methods).has(method)) && !line.contains(';')
}

fn entry(key: &str, line: usize, value: &str) -> (String, Node) {
    (
        key.to_owned(),
        Node::new(line, Value::Text(value.to_owned())),
    )
}

fn ini(text: &str) -> Vec<(String, Node)> {
    let mut entries = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let line = line.split(['#', ';']).next().unwrap_or_default();
        if let Some((key, value)) = line.split_once('=') {
            entries.push(entry(
                key.trim(),
                number,
                value.trim().trim_matches(['"', '\'']),
            ));
        }
    }
    entries
}

/// Assignments in Python and Ruby, and calls of Ruby's methods. What reads a variable becomes `${NAME:-default}`.
fn code(text: &str) -> Vec<(String, Node)> {
    let mut entries: Vec<(String, Node)> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let line = line.split('#').next().unwrap_or_default().trim();
        let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let (key, rest) = line.split_at(line.find(|c| !is_name(c)).unwrap_or(line.len()));
        let is_set = rest.trim_start().starts_with('=');
        if key.is_empty()
            || !is_set && !matches!(key, "threads" | "workers" | "worker_processes" | "timeout")
        {
            continue;
        }
        let rest = rest.trim_start().trim_start_matches('=');
        let rest = rest.split(" if ").next().unwrap_or_default().trim();
        let rest = if is_set { rest } else { last_argument(rest) };
        let value = evaluated(rest, &entries);
        entries.push(entry(key, number, &value));
    }
    entries
}

/// Puma's `threads` takes the least and the most.
fn last_argument(arguments: &str) -> &str {
    let inside = arguments
        .strip_prefix('(')
        .and_then(|rest| rest.strip_suffix(')'));
    let arguments = inside.unwrap_or(arguments);
    let mut depth = 0_i32;
    let is_between = |c: char| {
        depth += i32::from(matches!(c, ')' | ']' | '}')) - i32::from(matches!(c, '(' | '[' | '{'));
        c == ',' && depth == 0
    };
    arguments
        .rsplit(is_between)
        .next()
        .unwrap_or_default()
        .trim()
}

/// The value of an expression that is a literal, an earlier name or a variable with a default; any other stays.
fn evaluated(expression: &str, earlier: &[(String, Node)]) -> String {
    const CONVERSIONS: Words = Words("int Integer to_i str os environ getenv get ENV fetch or");
    let known = |word: &str| match earlier.iter().rfind(|(name, _)| name == word) {
        Some((_, value)) => value.str().to_owned(),
        None => word.to_owned(),
    };
    let words = expression.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let words: Vec<&str> = words
        .filter(|word| !word.is_empty() && !CONVERSIONS.has(word))
        .collect();
    let reads = Words("ENV environ getenv").occur_in(expression);
    let computes = expression.contains(['*', '+', '/', '-']);
    match (&*words, reads, computes) {
        ([word], false, false) => known(word),
        ([name], true, false) => format!("${{{name}}}"),
        ([name, default], true, false) => format!("${{{name}:-{}}}", known(default)),
        // A default that is computed is unknown.
        ([name, ..], true, _)
            if !expression
                .trim_end()
                .ends_with(|c: char| c.is_ascii_digit()) =>
        {
            format!("${{{name}}}")
        }
        _ => expression.trim_matches(['"', '\'']).to_owned(),
    }
}

/// The image, the command and the variables of the last stage.
fn dockerfile(text: &str) -> Vec<(String, Node)> {
    // The name of each, its instructions and its variables.
    let mut stages: Vec<(String, Entries, Entries)> = Vec::new();
    let mut lines = (1..).zip(text.lines().map(str::trim));
    while let Some((number, first)) = lines.next() {
        let mut line = first.to_owned();
        while line.ends_with('\\') && !first.starts_with('#') {
            line.pop();
            let next = lines.find(|(_, next)| !next.starts_with('#'));
            line = format!("{line} {}", next.map_or("", |(_, next)| next));
        }
        let (instruction, rest) = line.split_once(char::is_whitespace).unwrap_or_default();
        let mut words = command::words(rest);
        match (&*instruction.to_ascii_uppercase(), stages.last_mut()) {
            ("FROM", _) => {
                words.retain(|word| !word.starts_with("--"));
                let image = words.first().cloned().unwrap_or_default();
                let base = stages.iter().find(|(name, ..)| *name == image).cloned();
                let fresh = || {
                    (
                        String::new(),
                        vec![entry("FROM", number, &image)],
                        Vec::new(),
                    )
                };
                let (_, keys, variables) = base.unwrap_or_else(fresh);
                stages.push((words.get(2).cloned().unwrap_or_default(), keys, variables));
            }
            (key @ ("CMD" | "ENTRYPOINT"), Some((_, keys, _))) => {
                let list = serde_json::from_str::<Vec<String>>(rest);
                let command = list.map_or_else(|_| rest.to_owned(), |list| list.join(" "));
                keys.retain(|(known, _)| known != key);
                keys.push(entry(key, number, &command));
            }
            ("ENV", Some((_, _, variables))) => {
                // `ENV A=1 B="2 3"`, or `ENV A 1`.
                for (at, word) in words.iter().enumerate() {
                    let pair = word
                        .split_once('=')
                        .filter(|(name, _)| !name.starts_with('-'));
                    match (pair, variables.last_mut().map(|(_, node)| &mut node.value)) {
                        (Some((name, value)), _) => variables.push(entry(name, number, value)),
                        (None, Some(Value::Text(value))) if at > 0 => *value += &format!(" {word}"),
                        _ => variables.push(entry(word, number, "")),
                    }
                }
            }
            _ => {}
        }
    }
    let (_, mut keys, variables) = stages.pop().unwrap_or_default();
    keys.push(("ENV".into(), Node::new(1, Value::Map(variables))));
    keys
}
