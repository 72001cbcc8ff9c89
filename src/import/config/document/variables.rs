//! Variables in configuration, and the files that set them: `.env` of Compose, and those that a service names.

/// Names and values, in the order of the file.
pub(crate) type Variables = Vec<(String, String)>;

/// Finds the value of a variable.
pub(crate) type Lookup<'a> = &'a dyn Fn(&str) -> Option<String>;

/// No variable is put into a text that has grown to this many bytes: values that refer to each other double in each line.
pub(crate) const MAX_LENGTH: usize = 64 << 10;

/// Reads lines of `NAME=value` as Compose does. Values may refer to variables outside of the file, and to earlier ones.
pub fn read(text: &str, outside: Lookup<'_>) -> Variables {
    let mut variables = Variables::new();
    let mut rest = text;
    while !rest.is_empty() {
        let (line, next) = rest.split_once('\n').unwrap_or((rest, ""));
        let sign = line.find(['=', ':']).unwrap_or(line.len());
        let name = line[..sign].trim().trim_start_matches("export ").trim();
        let start = std::mem::replace(&mut rest, next);
        let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '.' | '-');
        if name.is_empty() || !name.chars().all(is_plain) {
            continue;
        }
        if sign == line.len() {
            variables.extend(outside(name).map(|value| (name.to_owned(), value)));
            continue;
        }
        let lookup = |name: &str| outside(name).or_else(|| known(&variables, name));
        let value = match quoted(start[sign + 1..].trim_start_matches([' ', '\t'])) {
            Some((quote, inside, after)) => {
                rest = after.split_once('\n').map_or("", |(_, next)| next);
                let inside = inside.replace(&format!("\\{quote}"), &quote.to_string());
                if quote == '"' {
                    interpolated(&inside.replace("\\$", "$$"), &lookup).0
                } else {
                    inside
                }
            }
            None => {
                let value = line[sign + 1..].split(" #").next().unwrap_or_default();
                interpolated(value.trim(), &lookup).0
            }
        };
        variables.push((name.to_owned(), value));
    }
    variables
}

/// The same for `format: raw`, which takes values as they are.
pub(crate) fn read_raw(text: &str) -> Variables {
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let pairs = lines.filter_map(|line| line.split_once('='));
    pairs
        .map(|(name, value)| (name.trim().to_owned(), value.to_owned()))
        .collect()
}

/// The quotation mark with which a text begins, what is inside, which may be several lines, and what follows.
fn quoted(text: &str) -> Option<(char, &str, &str)> {
    let quote = text.chars().next().filter(|c| matches!(c, '"' | '\''))?;
    let mut is_escaped = false;
    let (inside, after) = text[1..].split_once(|c: char| {
        let ends = c == quote && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        ends
    })?;
    Some((quote, inside, after))
}

pub(crate) fn known(variables: &[(String, String)], name: &str) -> Option<String> {
    let found = variables.iter().rfind(|(known, _)| known == name);
    found.map(|(_, value)| value.clone())
}

/// Puts variables into a text by the rules of Compose: `$A`, `${A}`, `${A:-default}`, `${A:?error}`, `${A:+other}`, the same
/// without the colon, and `$$`. Also returns whether all had a value or a default.
pub(crate) fn interpolated(text: &str, lookup: Lookup<'_>) -> (String, bool) {
    interpolated_at(0, text, lookup)
}

fn interpolated_at(depth: usize, text: &str, lookup: Lookup<'_>) -> (String, bool) {
    const MAX_DEPTH: usize = 20;
    let name_length = |text: &str| {
        let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let is_name = !text.starts_with(|c: char| c.is_ascii_digit());
        usize::from(is_name) * end.unwrap_or(text.len())
    };
    let (mut made, mut is_whole, mut rest) = (String::new(), true, text);
    while let Some((before, after)) = rest.split_once('$')
        && depth < MAX_DEPTH
        && made.len() < MAX_LENGTH
    {
        made += before;
        let inside;
        (inside, rest) = match after.strip_prefix('{') {
            Some(inside) => {
                let mut open = 1;
                let halves = inside.split_once(|c: char| {
                    open += i32::from(c == '{') - i32::from(c == '}');
                    open == 0
                });
                halves.unwrap_or((inside, ""))
            }
            None => after.split_at(name_length(after)),
        };
        if inside.is_empty() {
            made.push('$');
            rest = rest.strip_prefix('$').unwrap_or(rest);
            continue;
        }
        let (name, rule) = inside.split_at(name_length(inside));
        let value = lookup(name).filter(|value| !value.is_empty() || !rule.starts_with(':'));
        let rule = rule.strip_prefix(':').unwrap_or(rule);
        let other = || interpolated_at(depth + 1, &rule[1..], lookup);
        let (value, is_known) = match (rule.chars().next(), value) {
            (Some('+'), Some(_)) | (Some('-'), None) => other(),
            (Some('+'), None) => (String::new(), true),
            (_, Some(value)) => (value, true),
            (_, None) => (String::new(), false),
        };
        made += &value;
        is_whole &= is_known;
    }
    (made + rest, is_whole)
}
