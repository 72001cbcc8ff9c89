//! Adds the text of a site to the lines of a file, in the style of those around it.

use super::file::Line;
use system::Addition;

/// The texts that the line at this position may get; further lines in them are added. A line of YAML may begin several
/// maps, so there is one text for each.
pub(super) fn candidates(
    lines: &[Line],
    at: usize,
    addition: Addition,
    text: &str,
) -> Vec<(usize, String)> {
    let Some(line) = lines.get(at).map(|line| &*line.text) else {
        return Vec::new();
    };
    let one = match addition {
        Addition::Key | Addition::Switch => return keys(lines, at, text),
        Addition::Directive => directive(lines, at, text),
        Addition::Words => {
            let end = code(line).trim_end_matches([';', '}', ' ']).len();
            (line.matches(';').count() < 2).then(|| inserted(line, end, &format!(" {text}")))
        }
        Addition::Option(word) => return Vec::from_iter(option(lines, at, word, text)),
        Addition::Document => {
            let (end, new) = (lines.len() - 1, text.lines().map(str::to_owned));
            let is_json = lines[0].text.trim_start().starts_with('{');
            return Vec::from_iter((!is_json).then(|| (end, followed(lines, end, new))));
        }
        Addition::Refused => None,
    };
    Vec::from_iter(one.map(|text| (at, text)))
}

/// A line without its comment and its end.
fn code(line: &str) -> &str {
    let code = line.split(" #").next().unwrap_or_default().trim_end();
    if code.starts_with('#') { "" } else { code }
}

fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
}

fn inserted(line: &str, at: usize, text: &str) -> String {
    format!("{}{text}{}", &line[..at], &line[at..])
}

/// The line at this position, and new ones with the same end.
fn followed(lines: &[Line], at: usize, new: impl IntoIterator<Item = String>) -> String {
    let end = if lines[0].text.ends_with("\r\n") {
        "\r\n"
    } else {
        "\n"
    };
    let (old, new) = (&lines[at].text, Vec::from_iter(new).join(end));
    if old.ends_with('\n') {
        format!("{old}{new}{end}")
    } else {
        format!("{old}{end}{new}")
    }
}

/// The positions of the lines with code behind one.
fn behind(lines: &[Line], at: usize) -> impl Iterator<Item = usize> {
    (at + 1..lines.len()).filter(|at| !code(&lines[*at].text).is_empty())
}

/// On a line of its own, unless the whole block is on one. nginx refuses a directive that its block has already.
fn directive(lines: &[Line], at: usize, text: &str) -> Option<String> {
    let (line, name) = (&lines[at].text, text.split(' ').next()?);
    let indent = indentation(line);
    if code(line).ends_with('}') {
        let end = line.rfind(';')? + 1;
        return (!line.contains(name)).then(|| inserted(line, end, &format!(" {text}")));
    }
    let is_inside = |it: &&Line| code(&it.text).is_empty() || it.text.starts_with(indent);
    let before = lines[..at].iter().rev().take_while(is_inside);
    let mut block = before.chain(lines[at..].iter().take_while(is_inside));
    let is_there = |it: &Line| it.text.trim_start().starts_with(&format!("{name} "));
    let is_there = text.ends_with(';') && block.any(is_there);
    (!is_there).then(|| followed(lines, at, [format!("{indent}{text}")]))
}

/// Behind a word of a command that is one text, a list in brackets, or a list of lines. A text may begin on the next line.
fn option(lines: &[Line], at: usize, word: &str, text: &str) -> Option<(usize, String)> {
    let find = |at: usize| {
        let line = code(&lines.get(at)?.text);
        let is_whole = |(start, _): &(usize, &str)| {
            let (before, after) = (&line[..*start], &line[start + word.len()..]);
            before.ends_with([' ', '/', '"', '\'', '['])
                && after.chars().take(1).all(|c| " \"',]".contains(c))
        };
        Some((at, line.rmatch_indices(word).find(is_whole)?.0))
    };
    let (at, start) = (at..at + 4).find_map(find)?;
    let (line, end) = (&*lines[at].text, start + word.len());
    let quote = line[end..]
        .get(..1)
        .filter(|it| ["\"", "'"].contains(it))
        .unwrap_or_default();
    let before = line[..start].trim_end_matches(|c: char| !" [,".contains(c));
    let (is_alone, rest) = (before.trim_end(), &code(line)[end + quote.len()..]);
    let item = format!("{quote}{}{quote}", text.replace(' ', "="));
    Some(if is_alone.trim() == "-" && rest.is_empty() {
        (at, followed(lines, at, [format!("{before}{item}")]))
    } else if rest.starts_with([',', ']']) {
        (at, inserted(line, end + quote.len(), &format!(", {item}")))
    } else {
        (at, inserted(line, end, &format!(" {text}")))
    })
}

/// `a.b: value` in a map in brackets, in a block, or beside keys with dots.
fn keys(lines: &[Line], at: usize, text: &str) -> Vec<(usize, String)> {
    let (path, value) = text.split_once(": ").unwrap_or_default();
    let line = &*lines[at].text;
    let mut found = Vec::new();
    for (start, _) in code(line)
        .match_indices('{')
        .filter(|(at, _)| !line[..*at].ends_with('$'))
    {
        let next = behind(lines, at).next().map_or("", |at| &lines[at].text);
        let rest = code(line)[start + 1..].trim_start();
        let first = if rest.is_empty() {
            next.trim_start()
        } else {
            rest
        };
        let entry = in_brackets(path, value, first.starts_with('"'));
        let comma = if first.starts_with('}') { "" } else { "," };
        found.push(if rest.is_empty() {
            (
                at,
                followed(lines, at, [format!("{}{entry}{comma}", indentation(next))]),
            )
        } else {
            let space = if comma.is_empty() { "" } else { " " };
            (
                at,
                inserted(
                    line,
                    code(line).len() - rest.len(),
                    &format!("{entry}{comma}{space}"),
                ),
            )
        });
    }
    let key = line.trim_start_matches([' ', '-']);
    let indent = " ".repeat(line.len() - key.len());
    let (key, rest) = key.split_at(key.find([':', '=']).unwrap_or(0));
    // The first entry ends before the next key of its map, or of one further out.
    let is_inside = |at: &usize| {
        let rest = lines[*at].text.strip_prefix(&indent).unwrap_or_default();
        rest.starts_with([' ', '\t']) || rest.starts_with("- ")
    };
    let end = behind(lines, at).take_while(is_inside).last().unwrap_or(at);
    if rest.starts_with(':') && !key.contains('{') {
        found.push((
            end,
            followed(lines, end, in_block(path, value, &indent, lines)),
        ));
    }
    let sign = if rest.starts_with('=') { "=" } else { ": " };
    let dots = key.rmatch_indices('.').map(|(at, _)| at + 1);
    for length in dots.chain((sign == "=").then_some(0)) {
        let new = format!("{indent}{}{path}{sign}{value}", &key[..length]);
        found.push((end, followed(lines, end, [new])));
    }
    found
}

fn in_brackets(path: &str, value: &str, is_json: bool) -> String {
    let quote = if is_json { "\"" } else { "" };
    let (key, value) = match path.split_once('.') {
        Some((key, rest)) if key.ends_with("[]") => {
            (key, format!("[{{{}}}]", in_brackets(rest, value, is_json)))
        }
        Some((key, rest)) => (key, format!("{{{}}}", in_brackets(rest, value, is_json))),
        None if value.parse::<f64>().is_ok()
            || value.parse::<bool>().is_ok()
            || value.starts_with(['"', '[']) =>
        {
            (path, value.to_owned())
        }
        None => (path, format!("{quote}{value}{quote}")),
    };
    format!("{quote}{}{quote}: {value}", key.trim_end_matches("[]"))
}

/// A line for each key, each as much deeper as the first indented line of the file.
fn in_block(path: &str, value: &str, indent: &str, lines: &[Line]) -> Vec<String> {
    let mut indents = lines.iter().map(|line| indentation(code(&line.text)));
    let step = indents.find(|it| !it.is_empty()).unwrap_or("  ");
    let (mut new, mut start) = (Vec::new(), indent.to_owned());
    for key in path.split('.') {
        new.push(format!("{start}{}:", key.trim_end_matches("[]")));
        start = " ".repeat(start.len()) + step + if key.ends_with("[]") { "- " } else { "" };
    }
    if let Some(last) = new.last_mut() {
        *last += &format!(" {value}");
    }
    new
}
