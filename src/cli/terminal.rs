//! Writing to the terminal, and what it can show.

use report::Style;
use std::borrow::Cow;
use std::io::{self, ErrorKind, IsTerminal, Write};
use std::sync::Mutex;

/// The width without a terminal.
const DEFAULT_WIDTH: usize = 80;
/// Longer lines are hard to read.
const MAX_WIDTH: usize = 120;

/// The first error of writing to standard output.
static WRITE_ERROR: Mutex<Option<io::Error>> = Mutex::new(None);

/// What standard output can show. `NO_COLOR`, `CLICOLOR_FORCE` and `TERM` are respected.
pub(crate) fn style() -> Style {
    let out = io::stdout();
    let is_terminal = out.is_terminal();
    Style {
        color: anstream::AutoStream::choice(&out) != anstream::ColorChoice::Never,
        width: width(is_terminal),
        unicode: !is_terminal || is_unicode_locale(),
    }
}

/// The width of the terminal, and whether standard error shows colours: for errors in a model.
pub(crate) fn error_style() -> (usize, bool) {
    let err = io::stderr();
    let color = anstream::AutoStream::choice(&err) != anstream::ColorChoice::Never;
    (width(err.is_terminal()), color)
}

/// Writes a page or a message to standard output. A closed pipe (`stormglass … | head`) is no error: the files and the
/// exit code are still wanted. Other errors are reported [at the end](write_error).
pub(crate) fn print(text: &str) {
    if io::stdout().is_terminal() {
        write(&sanitized(&crate::plugins::with_commands(text)));
    } else {
        write(&sanitized(text));
    }
}

/// Writes data for programs, unchanged.
pub(crate) fn print_data(text: &str) {
    write(text);
}

/// Writes JSON. Control characters can only be in its strings, where they are escaped.
pub(crate) fn print_json(json: &str) {
    stream_json(|to| to.write_all(json.as_bytes()));
}

/// The same for JSON that is written in pieces of whole characters.
pub(crate) fn stream_json(json: impl FnOnce(&mut dyn Write) -> io::Result<()>) {
    let mut out = io::BufWriter::with_capacity(1 << 16, JsonOutput);
    json(&mut out)
        .and_then(|()| out.flush())
        .expect("errors of writing are kept for the end");
    write("\n");
}

struct JsonOutput;

impl Write for JsonOutput {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let json = String::from_utf8_lossy(bytes);
        // What makes JSON escapes all others of ASCII.
        if json.is_ascii() && !json.contains('\x7f') {
            write(&json);
        } else {
            write(&escaped(&json));
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn escaped(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for letter in json.chars() {
        match letter {
            letter if letter.is_control() && letter != '\n' => {
                text.push_str(&format!("\\u{:04x}", u32::from(letter)));
            }
            letter => text.push(letter),
        }
    }
    text
}

/// Writes to standard error. An error of that cannot be reported anywhere.
pub(crate) fn eprint(text: &str) {
    let _ = io::stderr().lock().write_all(sanitized(text).as_bytes());
}

/// Why not everything could be written to standard output.
pub(crate) fn write_error() -> Option<io::Error> {
    WRITE_ERROR.lock().map_or(None, |mut error| error.take())
}

fn write(text: &str) {
    let mut out = io::stdout().lock();
    let written = out.write_all(text.as_bytes()).and_then(|()| out.flush());
    if let Err(error) = written
        && error.kind() != ErrorKind::BrokenPipe
        && let Ok(mut first) = WRITE_ERROR.lock()
    {
        first.get_or_insert(error);
    }
}

/// Replaces the control characters of a text, except those of new lines and colours: names and texts in a page come
/// from users' files, and must not command the terminal.
fn sanitized(text: &str) -> Cow<'_, str> {
    let is_control = |c: char| c.is_control() && !matches!(c, '\n' | '\t');
    if !text.contains(is_control) {
        return Cow::Borrowed(text);
    }
    let mut shown = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(is_control) {
        shown.push_str(&rest[..at]);
        rest = &rest[at..];
        let length = color(rest).unwrap_or(0);
        shown.push_str(&rest[..length]);
        if length == 0 {
            shown.push('\u{fffd}');
        }
        let letter = rest.chars().next().map_or(0, char::len_utf8);
        rest = &rest[length.max(letter)..];
    }
    shown.push_str(rest);
    Cow::Owned(shown)
}

/// The length of the escape sequence at the start of a text, if it only changes how letters look.
fn color(text: &str) -> Option<usize> {
    let codes = text.strip_prefix("\u{1b}[")?;
    let end = codes.find(|c: char| !c.is_ascii_digit() && c != ';')?;
    // 8 hides the letters.
    let is_visible = codes[..end].split(';').all(|code| code != "8");
    (codes[end..].starts_with('m') && is_visible).then_some("\u{1b}[".len() + end + 1)
}

/// The width of the terminal. Where there is none, or its width is unknown, that of `COLUMNS`.
fn width(is_terminal: bool) -> usize {
    let from_environment = || {
        let columns = std::env::var("COLUMNS").ok()?.parse().ok()?;
        (columns > 0).then_some(columns)
    };
    let own = is_terminal.then(terminal_size::terminal_size).flatten();
    own.map(|(width, _)| usize::from(width.0))
        .filter(|width| *width > 0)
        .or_else(from_environment)
        .map_or(DEFAULT_WIDTH, |width: usize| width.min(MAX_WIDTH))
}

/// Whether the locale uses Unicode. Without a locale it is assumed: containers have none, but the terminals around
/// them have.
fn is_unicode_locale() -> bool {
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
        .iter()
        .filter_map(|name| std::env::var(name).ok())
        .find(|value| !value.is_empty());
    locale.is_none_or(|locale| {
        let locale = locale.to_ascii_lowercase();
        locale.contains("utf-8") || locale.contains("utf8")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_colours_and_new_lines_reach_the_terminal() {
        let painted = "\u{1b}[1;31mbad\u{1b}[0m\n\tgood";
        assert_eq!(sanitized(painted), painted);
        for (text, shown) in [
            // The title of the window, a cleared screen, hidden letters, a line written over.
            ("a\u{1b}]0;x\u{7}b", "a\u{fffd}]0;x\u{fffd}b"),
            ("\u{1b}[2J", "\u{fffd}[2J"),
            ("\u{1b}[8mx", "\u{fffd}[8mx"),
            ("met\rno", "met\u{fffd}no"),
            ("\u{9b}2J\u{1b}", "\u{fffd}2J\u{fffd}"),
        ] {
            assert_eq!(sanitized(text), shown);
        }
    }
}
