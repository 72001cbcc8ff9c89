//! The numbers in the lines of a file, and how others are written in their places.

use model::Dimension;
use std::ops::Range;
use system::notation::units;

/// Units, each with the next smaller one and its number in it.
const STEPS: [(&str, &str, f64); 6] = [
    ("d", "h", 24.0),
    ("h", "m", 60.0),
    ("min", "s", 60.0),
    ("m", "s", 60.0),
    ("s", "ms", 1e3),
    ("", "ms", 1e3),
];

/// A number in a line.
#[derive(Clone, Debug)]
pub(super) struct Number {
    /// With its unit.
    pub(super) range: Range<usize>,
    pub(super) value: f64,
    unit: String,
    has_point: bool,
    /// Whether it is `hh:mm:ss`, counted in seconds.
    is_clock: bool,
}

/// What a file takes for a time that is no whole number of its unit.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Fractions {
    /// `1500ms`, where the old time has a unit.
    SmallerUnit,
    /// That also where it has none.
    AnyUnit,
    /// `1.5s`.
    Point,
    /// It takes none, as nginx's `fail_timeout`.
    Refused,
}

/// The numbers of a line that are no part of a name, an address or a comment.
pub(super) fn find(line: &str) -> Vec<Number> {
    let code = line.split(" #").next().unwrap_or_default();
    let is_comment = ["#", "//", ";"]
        .iter()
        .any(|it| code.trim_start().starts_with(it));
    let (mut found, mut end) = (Vec::new(), 0);
    while let Some(start) = code[end..]
        .find(|c: char| c.is_ascii_digit())
        .filter(|_| !is_comment)
    {
        let (before, rest) = code.split_at(end + start);
        let is_clock = rest.get(..8).is_some_and(|it| {
            it.split(':').all(|it| it.len() == 2) && units::nanos(it, 0.0).is_some()
        });
        let is_part = |c: char| c.is_ascii_alphanumeric() || c == '.' || is_clock && c == ':';
        let word = &rest[..rest.find(|c| !is_part(c)).unwrap_or(rest.len())];
        end = before.len() + word.len();
        let name = before
            .rsplit([' ', '"', '\'', '=', ':', ','])
            .next()
            .unwrap_or_default();
        let is_option = name.len() == 2 && name.starts_with('-');
        let is_range = name
            .trim_end_matches('-')
            .bytes()
            .all(|b| b.is_ascii_digit());
        let is_glued = name.ends_with(|c: char| c.is_alphanumeric() || "_-./".contains(c));
        if is_glued && !is_option && !is_range && !name.eq_ignore_ascii_case("pt") {
            continue;
        }
        let unit = word.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        let (value, unit) = match word[..word.len() - unit.len()].parse() {
            // `1m30s`
            _ if unit.contains(|c: char| c.is_ascii_digit()) => {
                (units::nanos(word, 0.0).map(|it| it / 1e9), "s")
            }
            value => (value.ok(), unit),
        };
        // `5xx` is a class of statuses.
        let is_unit = unit.len() <= 3 && !unit.ends_with(['x', 'X']);
        found.extend(value.filter(|_| is_unit).map(|value| Number {
            range: before.len()..end,
            value,
            unit: unit.to_owned(),
            has_point: word.contains('.') || name.eq_ignore_ascii_case("pt"),
            is_clock,
        }));
    }
    found
}

impl Number {
    /// What one of its unit is in a model's, if it may be this value of a model. That has three digits.
    pub(super) fn scale(&self, (kind, value): (Dimension, f64), is_percent: bool) -> Option<f64> {
        const K: f64 = 1024.0;
        let own = units::nanos(&format!("1{}", self.unit), 0.0).map(|it| it / 1e6);
        let scales = match (kind, &*self.unit) {
            (Dimension::Duration, "") => vec![1.0, 1e3, 6e4, 1e-3],
            (Dimension::Duration, _) => vec![own?],
            (Dimension::Memory, _) => vec![1.0, 1e3, K, 1e6, K * K, 1e9, K * K * K],
            (Dimension::Rate, _) => vec![1.0, 1.0 / 60.0],
            (_, "m") => vec![1e-3],
            (_, "") if is_percent => vec![1e-2, 1.0],
            (_, "") => vec![1.0],
            _ => return None,
        };
        let is_it = |scale: &f64| (self.value * scale - value).abs() <= 0.005 * value;
        scales.into_iter().find(is_it)
    }

    /// Another number in its unit, as the file would have it; `None` if that takes only whole ones there. `scale` is
    /// known if the number is the value of the model itself.
    pub(super) fn spelled(
        &self,
        number: f64,
        kind: Dimension,
        scale: Option<f64>,
        fractions: Fractions,
    ) -> Option<String> {
        let (text, unit) = (plain(number), &*self.unit);
        if self.is_clock {
            return clock(number);
        }
        let is_time = kind == Dimension::Duration && fractions != Fractions::Refused;
        let takes_point = match kind {
            Dimension::Duration => unit == "s" && fractions == Fractions::Point,
            Dimension::Memory => {
                !unit.is_empty() && plain(number * 100.0).is_some_and(|it| !it.contains('.'))
            }
            _ => unit.is_empty() && scale == Some(1.0),
        };
        if let Some(text) = text.filter(|it| !it.contains('.') || self.has_point || takes_point) {
            return Some(format!("{text}{unit}"));
        }
        let (smaller, count) = if kind == Dimension::Memory && unit.starts_with(['G', 'g']) {
            let count = if scale? == 1e9 { 1e3 } else { 1024.0 };
            (unit.replace('G', "M").replace('g', "m"), count)
        } else {
            let may_step =
                !unit.is_empty() || fractions == Fractions::AnyUnit && scale == Some(1e3);
            let step = STEPS
                .iter()
                .find(|(own, ..)| *own == unit && is_time && may_step)?;
            (step.1.to_owned(), step.2)
        };
        let smaller = Self {
            unit: smaller,
            ..self.clone()
        };
        smaller.spelled(number * count, kind, None, fractions)
    }
}

/// Seconds as .NET writes a time below a day: `00:01:30.5`.
fn clock(seconds: f64) -> Option<String> {
    let text = plain(seconds)?;
    let (whole, rest) = text.split_at(text.find('.').unwrap_or(text.len()));
    let whole: u64 = whole.parse().ok().filter(|whole| *whole < 86_400)?;
    Some(format!(
        "{:02}:{:02}:{:02}{rest}",
        whole / 3600,
        whole / 60 % 60,
        whole % 60
    ))
}

/// A number with at most six decimals; `None` if it needs more, or is negative.
fn plain(number: f64) -> Option<String> {
    let text = format!("{number:.6}");
    let is_exact = text
        .parse()
        .is_ok_and(|it: f64| (it - number).abs() <= 1e-9 * number);
    is_exact.then(|| text.trim_end_matches('0').trim_end_matches('.').to_owned())
}

/// The text of a site with a value of a model: a number, milliseconds or bytes. `None` if its unit cannot have it.
///
/// | in the text | for 1500 ms, 0.5, or 512 MiB |
/// | --- | --- |
/// | `{}`, `{s}`, `{%}`, `{MiB}` | a whole number: `1500`, none, `50`, `512` |
/// | `{time}`, `{seconds}`, `{clock}`, `{fraction}` | `1500ms`, `1.5s`, `00:00:01.5`, `0.5` |
pub(super) fn filled(text: &str, value: f64) -> Option<String> {
    let whole = |number: f64| plain(number).filter(|it| !it.contains('.'));
    let seconds = |number: Option<String>| number.map(|it| it + "s");
    let forms = [
        ("{}", whole(value)),
        ("{s}", whole(value / 1e3)),
        ("{%}", whole(value * 100.0)),
        ("{MiB}", whole(value / 1024.0 / 1024.0)),
        (
            "{time}",
            seconds(whole(value / 1e3)).or(whole(value).map(|it| it + "ms")),
        ),
        ("{seconds}", seconds(plain(value / 1e3))),
        ("{clock}", clock(value / 1e3)),
        ("{fraction}", plain(value)),
    ];
    let (mark, number) = forms.into_iter().find(|(mark, _)| text.contains(mark))?;
    Some(text.replace(mark, &number?))
}
