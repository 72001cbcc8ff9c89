//! Numbers in the notations of other tools.

use super::numbers;

/// CPU quantities of Kubernetes: `250m` is a quarter of a core (`resource.Quantity`).
pub fn cores(text: &str) -> Option<f64> {
    let text = text.trim();
    let (number, scale) = match text.strip_suffix('m') {
        Some(thousandths) => (thousandths, 1e-3),
        None => (text, 1.0),
    };
    number.parse::<f64>().ok().map(|number| number * scale)
}

/// Memory in Kubernetes, in bytes: `512Mi`, `1G`, `129e6` (`resource.Quantity`).
pub fn bytes(text: &str) -> Option<f64> {
    let text = text.trim();
    let (rest, step) = text
        .strip_suffix('i')
        .map_or((text, 1e3), |rest| (rest, 1024.0));
    let prefixes = [&['k', 'K'][..], &['M'], &['G'], &['T']];
    let mut found = (1..)
        .zip(prefixes)
        .filter_map(|(power, it)| Some((rest.strip_suffix(it)?, power)));
    let (number, scale) = match found.next() {
        Some((number, power)) => (number, f64::powi(step, power)),
        None => text
            .strip_suffix('m')
            .map_or((text, 1.0), |number| (number, 1e-3)),
    };
    let bytes = number.parse::<f64>().ok()? * scale;
    (bytes == 0.0 || (1.0..1e18).contains(&bytes)).then_some(bytes)
}

/// Memory in Docker, whose units are all powers of 1024: `512m`, `1gb`, `1.5GiB`.
pub fn docker_bytes(text: &str) -> Option<f64> {
    let text = text.to_ascii_uppercase().replace(' ', "");
    let short = text.trim_end_matches('B').trim_end_matches('I');
    let has_unit = short.ends_with(|c: char| c.is_ascii_alphabetic());
    bytes(&format!("{short}{}", if has_unit { "i" } else { "" }))
}

/// A duration in the notations of Go, protobuf, Java and Docker: `5s`, `1m30s`, `0.25s`, `500ms`, `PT5S`. A
/// number without a unit is in units of `bare` nanoseconds.
pub fn nanos(text: &str, bare: f64) -> Option<f64> {
    const UNITS: [(&str, f64); 10] = [
        ("ms", 1e6),
        ("us", 1e3),
        ("µs", 1e3),
        ("ns", 1.0),
        ("min", 60e9),
        ("d", 86_400e9),
        ("h", 3_600e9),
        ("m", 60e9),
        ("s", 1e9),
        ("", 0.0),
    ];
    let lower = text.trim().to_ascii_lowercase();
    if let Some(clock) = clock(&lower) {
        return Some(clock);
    }
    let mut rest = lower.trim_start_matches('p').trim_start_matches('t');
    let mut sum = 0.0;
    if rest.is_empty() {
        return None;
    }
    while !rest.is_empty() {
        let digits = rest
            .find(|c: char| !c.is_ascii_digit() && c != '.')
            .unwrap_or(rest.len());
        let number: f64 = rest[..digits].parse().ok()?;
        rest = rest[digits..].trim_start();
        let (unit, scale) = UNITS.iter().find(|(unit, _)| rest.starts_with(unit))?;
        let scale = if unit.is_empty() { bare } else { *scale };
        if unit.is_empty() && !rest.is_empty() {
            return None;
        }
        sum += number * scale;
        rest = rest[unit.len()..].trim_start();
    }
    Some(sum)
}

/// A time like .NET's `TimeSpan`: `hh:mm:ss`, with days before a point and fractions after one.
fn clock(text: &str) -> Option<f64> {
    let mut parts = text.rsplitn(3, ':');
    let (seconds, minutes, hours) = (parts.next()?, parts.next()?, parts.next()?);
    let (days, hours) = hours.split_once('.').unwrap_or(("0", hours));
    let [days, hours, minutes, seconds] =
        [days, hours, minutes, seconds].map(|part| part.parse::<f64>().ok());
    Some((((days? * 24.0 + hours?) * 60.0 + minutes?) * 60.0 + seconds?) * 1e9)
}

/// A boolean of YAML 1.1.
pub fn flag(text: &str) -> Option<bool> {
    match &*text.to_ascii_lowercase() {
        "true" | "yes" | "on" => Some(true),
        "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

/// A name in lower case and without punctuation, so that all its spellings are the same.
pub fn letters(name: &str) -> String {
    let letters = name.chars().filter(|c| c.is_alphanumeric());
    letters.map(|c| c.to_ascii_lowercase()).collect()
}

/// Whether two names are the same but for case, `-` and `_`.
pub fn is_same_name(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|name| {
        let letters = name.bytes().filter(|b| !matches!(b, b'-' | b'_'));
        letters.map(|b| b.to_ascii_lowercase())
    });
    one.eq(other)
}

/// The text behind base64, as in Kubernetes' secrets.
pub fn decoded(text: &str) -> Option<String> {
    let digits = text.replace(|sign: char| sign.is_ascii_whitespace() || sign == '=', "");
    String::from_utf8(
        base64::Engine::decode(&base64::prelude::BASE64_STANDARD_NO_PAD, digits).ok()?,
    )
    .ok()
}

/// A duration as the model language writes it.
pub fn duration(text: &str, bare: f64) -> Option<String> {
    nanos(text, bare).map(numbers::duration)
}

/// The same for times that are only limits when they are above 0, such as timeouts and the pauses between probes.
pub fn positive(text: &str, bare: f64) -> Option<String> {
    duration(text, bare).filter(|span| span != "0s")
}
