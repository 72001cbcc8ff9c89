//! Quantities as text: `5ms`, `2m30s`, `200/s`, `20%`, `3x`. A number that leaves out its unit is refused, with the
//! unit spelled out.

use clock::Duration;
use std::fmt;

/// The highest rate per second, one a nanosecond.
pub(crate) const MAX_RATE: f64 = 1e9;

/// The longest duration that a model may name, a century: sums of a few of them do not overflow.
const MAX_DURATION: Duration = Duration::from_secs(100 * 365 * 86_400);

const UNITS: [(&str, u64); 7] = [
    ("ns", 1),
    ("us", 1_000),
    ("ms", 1_000_000),
    ("s", 1_000_000_000),
    ("m", 60_000_000_000),
    ("h", 3_600_000_000_000),
    ("d", 86_400_000_000_000),
];
pub const UNIT_LIST: &str = "the units are `ns`, `us`, `ms`, `s`, `m`, `h` and `d`";

/// What a quantity measures.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dimension {
    /// A count, a number or a ratio: `3`, `0.2`, `20%`.
    Number,
    /// `1m30s`, in milliseconds.
    Duration,
    /// `30/min`, per second.
    Rate,
    /// `3x`, of a load.
    Factor,
    /// `512MiB`, in bytes.
    Memory,
}

/// With its article.
impl fmt::Display for Dimension {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Number => "a number",
            Self::Duration => "a duration",
            Self::Rate => "a rate",
            Self::Factor => "a factor",
            Self::Memory => "an amount of memory",
        })
    }
}

/// Reads any quantity as models write it; `None` for other text.
pub fn parse_quantity(text: &str) -> Option<(Dimension, f64)> {
    let number = parse_number(text).or_else(|| parse_percent(text));
    let ms = || Some(parse_duration(text).ok()?.as_nanos() as f64 / 1e6);
    (number.map(|number| (Dimension::Number, number)))
        .or_else(|| Some((Dimension::Duration, ms()?)))
        .or_else(|| Some((Dimension::Rate, parse_rate(text).ok()?)))
        .or_else(|| Some((Dimension::Factor, parse_factor(text)?)))
        .or_else(|| Some((Dimension::Memory, parse_bytes(text)? as f64)))
}

/// Reads an amount of memory, such as `512MiB` or `2G`.
pub fn parse_bytes(text: &str) -> Option<u64> {
    // Each is a thousand times the one before, or 1024 times with an `i`.
    const PREFIXES: [&str; 4] = ["K", "M", "G", "T"];
    const MAX_BYTES: f64 = 1e18;

    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.')?);
    let size = match unit.strip_suffix('B').unwrap_or(unit) {
        "" => 1,
        "k" => 1000,
        unit => {
            let (prefix, step) = unit
                .strip_suffix('i')
                .map_or((unit, 1000u64), |it| (it, 1024));
            step.pow(PREFIXES.iter().position(|known| *known == prefix)? as u32 + 1)
        }
    };
    let bytes = (parse_number(number)? * size as f64).round();
    (bytes <= MAX_BYTES).then_some(bytes as u64)
}

/// `1.5x` is 1.5.
pub(crate) fn parse_factor(text: &str) -> Option<f64> {
    parse_number(text.strip_suffix('x').filter(|text| is_decimal(text))?)
}

/// A finite number as YAML's core schema writes it.
pub(crate) fn parse_number(text: &str) -> Option<f64> {
    let number = |c: char| c.is_ascii_digit() || matches!(c, '.' | '-' | '+' | 'e' | 'E');
    let starts = text.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '.' | '-' | '+'));
    if !starts || !text.chars().all(number) {
        return None;
    }
    text.parse::<f64>().ok().filter(|n| n.is_finite())
}

/// `150%` is 1.5.
pub(crate) fn parse_percent(text: &str) -> Option<f64> {
    let percent = text.strip_suffix('%').filter(|text| is_decimal(text))?;
    // By its exponent, not by a division: 99.9% is the number 0.999.
    format!("{percent}e-2").parse().ok()
}

/// Reads a duration as models write it, such as `5ms`, `1.5s` or `2m30s`.
///
/// # Errors
/// Says what to write instead.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    parse_or_advise(text, UNIT_LIST, duration)
}

fn duration(text: &str) -> Result<Duration, String> {
    const HOW: &str = "write it like `5ms`, `1.5s` or `2m30s`";
    if text.starts_with('-') {
        return Err("a duration cannot be negative".to_owned());
    }
    let (mut rest, mut sum, mut before) = (text, Some(0u64), u64::MAX);
    loop {
        let (number, after) = split_number(rest).ok_or(HOW)?;
        let end = after.find(|c: char| c.is_ascii_digit());
        let (unit, next) = after.split_at(end.unwrap_or(after.len()));
        let size = unit_size(number, unit)?;
        if size >= before {
            return Err("write the longer unit first, and each once, such as `1h30m`".to_owned());
        }
        if !next.is_empty() && number.contains('.') {
            return Err("only the last number may have a fraction, such as `1m2.5s`".to_owned());
        }
        sum = sum.and_then(|sum| sum.checked_add(scaled(number, size)?));
        if next.is_empty() {
            break;
        }
        (rest, before) = (next, size);
    }
    sum.map(Duration::from_nanos)
        .filter(|d| *d <= MAX_DURATION)
        .ok_or_else(|| "the longest duration is 876000h, a century".to_owned())
}

/// How many nanoseconds the unit behind a number has.
fn unit_size(number: &str, unit: &str) -> Result<u64, String> {
    if unit.is_empty() {
        return Err(format!("write `{number}ms` or `{number}s`"));
    }
    if let Some((_, size)) = UNITS.iter().find(|(name, _)| *name == unit) {
        return Ok(*size);
    }
    let meant = match unit {
        "µs" | "μs" | "usec" => "us",
        "msec" | "millis" => "ms",
        "sec" | "second" | "seconds" => "s",
        "min" | "minute" | "minutes" => "m",
        "hour" | "hours" | "hr" => "h",
        "day" | "days" => "d",
        _ => return Err(UNIT_LIST.to_owned()),
    };
    Err(format!("write `{number}{meant}`: {UNIT_LIST}"))
}

/// A regular expression for what [`parse_duration`] reads: units fall, and only the last number has a
/// fraction.
pub fn duration_pattern() -> String {
    let names = UNITS.map(|(name, _)| name);
    let mut forms = Vec::new();
    let mut longer = String::new();
    for name in names.iter().rev() {
        forms.push(format!(r"{longer}[0-9]+(\.[0-9]+)?{name}"));
        longer += &format!("([0-9]+{name})?");
    }
    format!("^({})$", forms.join("|"))
}

const RATE_FORM: &str = "a rate is a number and `/s`, `/min` or `/h`";

/// Reads a rate per second.
///
/// # Errors
/// Says what to write instead.
pub fn parse_rate(text: &str) -> Result<f64, String> {
    parse_or_advise(text, RATE_FORM, rate)
}

fn rate(text: &str) -> Result<f64, String> {
    if text.starts_with('-') {
        return Err("a rate cannot be negative".to_owned());
    }
    let Some((number, unit)) = split_number(text) else {
        return Err(RATE_FORM.to_owned());
    };
    let seconds = match unit {
        "/s" => 1.0,
        "/min" => 60.0,
        "/h" => 3600.0,
        "" => {
            let forms = format!("write `{number}/s`, `{number}/min` or `{number}/h`");
            return Err(forms);
        }
        "/m" => return Err(format!("write `{number}/min`: {RATE_FORM}")),
        "/sec" | "/second" | "rps" | "qps" => {
            return Err(format!("write `{number}/s`: {RATE_FORM}"));
        }
        _ => return Err(RATE_FORM.to_owned()),
    };
    let rate = number.parse::<f64>().map_or(f64::INFINITY, |n| n / seconds);
    if rate > MAX_RATE {
        return Err("the highest rate is 1000000000/s".to_owned());
    }
    Ok(rate)
}

/// Help for a number with a comma.
pub(crate) const COMMAS: &str = "use a decimal point, as in `1.5`, and no thousands separator";

/// Parses a text. Its advice for `300 MS` is to write `300ms`, followed by what is allowed.
pub(crate) fn parse_or_advise<T>(
    text: &str,
    allowed: &str,
    parse: impl Fn(&str) -> Result<T, String>,
) -> Result<T, String> {
    parse(text).map_err(|advice| {
        if text.contains(',') {
            return COMMAS.to_owned();
        }
        let meant = text.split_whitespace().collect::<String>().to_lowercase();
        if meant == text {
            return advice;
        }
        match parse(&meant) {
            Ok(_) => format!("write `{meant}`: {allowed}"),
            Err(advice) => advice,
        }
    })
}

/// Splits `1.5ms` into its number and its unit; the number has a digit on each side of its point.
fn split_number(text: &str) -> Option<(&str, &str)> {
    let end = text
        .find(|c: char| !c.is_ascii_digit() && c != '.')
        .unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    is_decimal(number).then_some((number, unit))
}

fn is_decimal(text: &str) -> bool {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    digits(whole) && digits(fraction)
}

/// `text` times `unit`, rounded to the nearest whole number; `None` where it is out of range.
pub(crate) fn scaled(text: &str, unit: u64) -> Option<u64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let mut total = u128::from(whole.parse::<u64>().ok()?) * u128::from(unit);
    // 18 digits are finer than a nanosecond of an hour.
    let fraction = &fraction[..fraction.len().min(18)];
    if !fraction.is_empty() {
        let scale = 10u128.pow(fraction.len() as u32);
        total += (fraction.parse::<u128>().ok()? * u128::from(unit) + scale / 2) / scale;
    }
    u64::try_from(total).ok()
}
