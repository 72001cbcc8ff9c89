//! Formats figures for readers: three digits, a unit, and separators for thousands. All digits are in the CSV
//! and JSON files.
//!
//! Use [`figure`] for a figure beside an objective: it has enough digits to see on which side of the objective
//! it is.

pub mod amount;
pub mod column;
pub mod interval;

use itertools::Itertools;
use std::fmt::Display;
use study::objectives::Objective;
use study::{Figure, MetricKey, Unit};

/// Shown in place of a figure that was not measured.
pub const NOTHING: &str = "–";

/// The largest number of decimals.
const MAX_DECIMALS: i32 = 9;

/// A figure with its unit: three digits, or more if they are needed to see on which side of the reference (for
/// example, an objective) it is. Beside 99.9 %, 0.9987 is `99.87 %` and 0.99958 is `99.958 %`. A share is `100
/// %` or `0 %` only if it is exactly that.
pub fn figure(value: f64, unit: Unit, reference: Option<f64>) -> String {
    figure_in(scale(value, unit), value, unit, reference)
}

/// The same in a [`scale`] that other figures have, too.
fn figure_in((scale, sign): Scale, value: f64, unit: Unit, reference: Option<f64>) -> String {
    if !value.is_finite() {
        return NOTHING.into();
    }
    if unit == Unit::Count && value > 0.0 && value < MIN_COUNT && reference.is_none() {
        return format!("<{MIN_COUNT}");
    }
    let (shown, decimals) = rounded(value, unit, scale, reference);
    format!("{}{sign}", fixed(shown, decimals))
}

/// An objective as it was written: `99.875 %`, `299.999 ms`.
pub fn target(value: f64, unit: Unit) -> String {
    /// Enough for any decimal fraction that people write; digits behind them are rounding errors.
    const DIGITS: i32 = 12;
    if !value.is_finite() {
        return NOTHING.into();
    }
    let (scale, sign) = scale(value, unit);
    let shown = value * scale;
    let decimals = decimals_of(shown, DIGITS).max(0);
    format!("{}{sign}", fixed(round_to(shown, decimals), decimals))
}

/// A period over which something is promised: `30 days`, `12 h`.
pub fn period(s: f64) -> String {
    match s / 86_400.0 {
        days if days >= 2.0 => format!("{} days", three_digits(days)),
        _ => seconds(s),
    }
}

/// A mean count: `2.86`, `<0.001`.
pub fn amount(value: f64) -> String {
    figure(value, Unit::Count, None)
}

/// Smaller mean counts are shown as `<0.001`.
const MIN_COUNT: f64 = 0.001;
const MIN_SHARE: f64 = 0.0001;

/// The factor by which a value is multiplied to be shown, and its unit.
type Scale = (f64, &'static str);

fn scale(value: f64, unit: Unit) -> Scale {
    match unit {
        Unit::Ratio => (100.0, " %"),
        Unit::Milliseconds => time_scale(value),
        Unit::PerSecond => (1.0, "/s"),
        Unit::Count => (1.0, ""),
    }
}

/// A value times its [`scale`], rounded for display, and its number of decimals.
fn rounded(value: f64, unit: Unit, scale: f64, reference: Option<f64>) -> (f64, i32) {
    let shown = value * scale;
    let mut marks: Vec<f64> = reference.iter().map(|mark| mark * scale).collect();
    let mut decimals = decimals_of(shown, 3);
    if unit == Unit::Count {
        decimals = decimals.max(0);
    }
    if unit == Unit::Ratio {
        marks.extend([0.0, 100.0]);
        // Close to 100 %, digits are counted on the missing share.
        if shown > 99.0 && shown < 100.0 {
            decimals = decimals.max(decimals_of(100.0 - shown, 2).clamp(2, 6));
        }
    }
    on_its_side(shown, &marks, decimals)
}

/// Rounds to this number of decimals, or to more if they are needed to keep the value on its side of all marks.
fn on_its_side(value: f64, marks: &[f64], decimals: i32) -> (f64, i32) {
    // Smaller differences are rounding errors of the same number.
    let side = |value: f64, mark: f64| match value - mark {
        apart if apart.abs() <= mark.abs() * 1e-13 => 0,
        apart if apart > 0.0 => 1,
        _ => -1,
    };
    let same = |rounded: f64| marks.iter().all(|m| side(rounded, *m) == side(value, *m));
    let most = decimals.max(MAX_DECIMALS);
    for more in decimals..=most {
        let rounded = round_to(value, more);
        if same(rounded) {
            return (rounded, more);
        }
    }
    // Too close for the largest number of decimals: the last digit is moved, so that it stays on its side.
    let step = 10f64.powi(most);
    let down = (value * step).floor() / step;
    let up = (value * step).ceil() / step;
    (if same(down) { down } else { up }, most)
}

/// The number of decimals that gives a value this many digits; negative if they end before the point.
fn decimals_of(value: f64, digits: i32) -> i32 {
    match value.abs() {
        0.0 => 0,
        size => digits - 1 - size.log10().floor() as i32,
    }
}

fn round_to(value: f64, decimals: i32) -> f64 {
    if decimals >= 0 {
        let step = 10f64.powi(decimals);
        (value * step).round() / step
    } else {
        let step = 10f64.powi(-decimals);
        (value / step).round() * step
    }
}

/// Milliseconds as `850 ns`, `4.2 ms`, `1.3 s`, `12 min`.
pub fn milliseconds(ms: f64) -> String {
    if !ms.is_finite() {
        return NOTHING.into();
    }
    let (scale, unit) = time_scale(ms);
    format!("{}{unit}", three_digits(ms * scale))
}

/// The factor for milliseconds, and the unit that it leads to. What rounds to 1,000 of a unit is 1 of the next.
fn time_scale(ms: f64) -> (f64, &'static str) {
    match ms.abs() {
        0.0 => (1.0, " ms"),
        ..0.000_999_5 => (1e6, " ns"),
        ..0.999_5 => (1e3, " µs"),
        ..999.5 => (1.0, " ms"),
        ..120e3 => (1.0 / 1e3, " s"),
        ..7200e3 => (1.0 / 60e3, " min"),
        _ => (1.0 / 3600e3, " h"),
    }
}

/// Seconds of simulated or wall time as `30 s`, `10 min`, `1.5 h`.
pub fn seconds(s: f64) -> String {
    milliseconds(s * 1e3)
}

/// A time to recover, given the share of replications that do: `12 s`, `12 s in 70 % of runs`, `did not recover`.
pub fn recovery_time(time: Option<String>, recovered: Option<f64>) -> String {
    match (time, recovered) {
        (None, None) => NOTHING.into(),
        (None, Some(_)) => "did not recover".into(),
        (Some(time), Some(share)) if share < 1.0 => format!("{time} in {} of runs", percent(share)),
        (Some(time), _) => time,
    }
}

/// The name of the share that recovers, if a metric is a time to recover.
pub fn recovered_of(metric: &str) -> Option<String> {
    let key = MetricKey::parse(metric).filter(|key| key.figure == Figure::TimeToRecover)?;
    Some(key.with(Figure::Recovered).to_string())
}

/// A ratio near 1 in percent, with enough digits to distinguish it from 100 %: `99.93 %`, `99.9992 %`. Only 1
/// itself is `100 %`.
pub fn availability(ratio: f64) -> String {
    if !ratio.is_finite() {
        return NOTHING.into();
    }
    if ratio >= 1.0 {
        return "100 %".into();
    }
    // Two digits of the missing share; at least two decimals, at most six.
    let missing = (1.0 - ratio) * 100.0;
    let decimals = (1.0 - missing.log10().floor()).clamp(2.0, 6.0) as i32;
    let step = 10f64.powi(decimals);
    // Rounding must not hide a failed request.
    let shown = (ratio * 100.0 * step).round().min(100.0 * step - 1.0) / step;
    format!("{} %", trimmed(shown, decimals as usize))
}

/// A ratio in percent: `63.1 %`, `0.02 %`; `100 %` only for 1 and above.
pub fn percent(ratio: f64) -> String {
    if !ratio.is_finite() {
        return NOTHING.into();
    }
    let shown = ratio * 100.0;
    if shown > 99.0 && shown < 100.0 {
        let (shown, decimals) = on_its_side(shown, &[100.0], 1);
        return format!("{} %", fixed(shown, decimals));
    }
    format!("{} %", three_digits(shown))
}

/// `<0.01 %` for a share that is above 0, but has no digits that matter.
pub fn negligible(ratio: f64) -> Option<String> {
    (ratio > 0.0 && ratio < MIN_SHARE).then(|| format!("<{}", percent(MIN_SHARE)))
}

/// A [`percent`], unless it is [`negligible`].
pub fn share(ratio: f64) -> String {
    negligible(ratio).unwrap_or_else(|| percent(ratio))
}

/// `63 %`.
pub fn rounded_percent(ratio: f64) -> String {
    format!("{:.0} %", ratio * 100.0)
}

/// Per second: `205/s`, `0.52/s`, `12,300/s`.
pub fn rate(per_second: f64) -> String {
    if !per_second.is_finite() {
        return NOTHING.into();
    }
    format!("{}/s", three_digits(per_second))
}

/// `192 req/s`.
pub fn request_rate(per_second: f64) -> String {
    rate(per_second).replace("/s", " req/s")
}

/// A whole number with separators for thousands: `1,234,567`.
pub fn count(n: u64) -> String {
    grouped(&n.to_string())
}

/// Three significant digits, no trailing zeros: `4.2`, `0.052`, `12,300`. Values close to 0 are `<0.000001`.
pub fn three_digits(value: f64) -> String {
    significant(value, 3)
}

/// The same with this many digits.
pub fn significant(value: f64, digits: i32) -> String {
    if !value.is_finite() {
        return NOTHING.into();
    }
    if value != 0.0 && value.abs() < 1e-6 {
        return if value > 0.0 { "<0.000001" } else { "0" }.into();
    }
    let decimals = decimals_of(value, digits);
    // 9.996 is shown as 10.0: rounding may add a digit, which trimming removes.
    fixed(round_to(value, decimals), decimals)
}

/// A value with this many decimals (none if negative), without trailing zeros, with separators for thousands.
fn fixed(value: f64, decimals: i32) -> String {
    let digits = trimmed(value, decimals.max(0) as usize);
    let (sign, digits) = match digits.strip_prefix('-') {
        Some("0") => ("", "0"),
        Some(digits) => ("-", digits),
        None => ("", &*digits),
    };
    let (whole, rest) = digits.split_at(digits.find('.').unwrap_or(digits.len()));
    format!("{sign}{}{rest}", grouped(whole))
}

pub(crate) fn trimmed(value: f64, decimals: usize) -> String {
    let digits = format!("{value:.decimals$}");
    if digits.contains('.') {
        digits
            .trim_end_matches('0')
            .trim_end_matches('.')
            .to_owned()
    } else {
        digits
    }
}

fn grouped(digits: &str) -> String {
    let mut out = String::with_capacity(digits.len() * 4 / 3);
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

/// A load as it was tested, with four digits.
pub fn load(per_second: f64) -> String {
    if per_second >= 1e4 {
        return rate(per_second);
    }
    let decimals = decimals_of(per_second.max(1e-6), 4) as usize;
    format!("{}/s", trimmed(per_second, decimals))
}

/// A load with its interval: `771/s (between 759/s and 785/s)`.
pub fn load_between(value: f64, low: f64, high: f64) -> String {
    format!("{} (between {} and {})", load(value), load(low), load(high))
}

/// What is known of a load whose search was stopped.
pub fn load_so_far(low: Option<f64>, high: Option<f64>) -> String {
    match (low, high) {
        (Some(low), _) => format!("not known yet: at least {}", load(low)),
        (None, Some(high)) => format!("not known yet: less than {}", load(high)),
        (None, None) => "not known yet".to_owned(),
    }
}

/// `1 replication`, `1,024 replications`.
pub fn plural(n: u64, noun: &str) -> String {
    format!("{} {noun}{}", count(n), if n == 1 { "" } else { "s" })
}

/// A time of the run: `2:05`, `1:02:05`, `0:01.25`.
pub fn clock(s: f64) -> String {
    let millis = (s * 1e3).round() as u64;
    let (hours, minutes, seconds) = (millis / 3_600_000, millis / 60_000 % 60, millis / 1000 % 60);
    let rest = &trimmed((millis % 1000) as f64 / 1e3, 3)[1..];
    match hours {
        0 => format!("{minutes}:{seconds:02}{rest}"),
        _ => format!("{hours}:{minutes:02}:{seconds:02}{rest}"),
    }
}

/// What an objective is about: `availability`, `p99.9`, `delay p99`.
pub fn objective_name(key: &str) -> String {
    let name = key.replace("latency.", "").replace('.', " ");
    name.replace('_', ".").replace("growth", "backlog growth")
}

/// What an objective requires: `≥ 99.9 % over 30 days`, `≤ 400 ms`.
pub fn bound(is_least: bool, value: f64, unit: Unit, period_s: Option<f64>) -> String {
    let sign = if is_least { "≥" } else { "≤" };
    let over = period_s.map(|s| format!(" over {}", period(s)));
    format!("{sign} {}{}", target(value, unit), over.unwrap_or_default())
}

/// The [`bound`] of an objective.
pub fn required(of: &Objective) -> String {
    bound(of.is_least(), of.target, of.unit, of.period_s)
}

/// A part of a sentence, which is empty unless it applies.
pub fn only_if<T: Default>(applies: bool, text: T) -> T {
    if applies { text } else { T::default() }
}

/// The texts that are not empty, with a separator between them.
pub fn joined(texts: &[impl AsRef<str>], separator: &str) -> String {
    let texts = texts.iter().map(AsRef::as_ref);
    texts.filter(|text| !text.is_empty()).join(separator)
}

/// `a, b and c`, with this word before the last.
pub fn series(texts: &[impl AsRef<str>], word: &str) -> String {
    let (others, last) = texts.split_at(texts.len().saturating_sub(1));
    joined(
        &[joined(others, ", "), joined(last, "")],
        &format!(" {word} "),
    )
}

/// The first `most` texts and the number of the others: `a, b and 3 more`. `None` if there are none.
pub fn listed(
    texts: impl IntoIterator<Item = impl Display>,
    most: usize,
    separator: &str,
) -> Option<String> {
    let mut texts = texts.into_iter();
    let named = texts.by_ref().take(most).join(separator);
    match texts.count() {
        0 => (!named.is_empty()).then_some(named),
        more => Some(format!("{named} and {more} more")),
    }
}

/// The first `most` names as code, and the number of the others. `None` if there are none.
pub fn quoted(names: impl IntoIterator<Item = impl Display>, most: usize) -> Option<String> {
    listed(
        names.into_iter().map(|name| format!("`{name}`")),
        most,
        ", ",
    )
}
