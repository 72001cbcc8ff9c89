//! Intervals as every command writes them: `99.87 ± 0.01 %`, or with both ends if `±` would mislead.

use super::{
    MAX_DECIMALS, Scale, decimals_of, figure, figure_in, fixed, round_to, rounded, scale,
    three_digits,
};
use study::Unit;
use study::record::{Estimate, RunRecord};

/// `±` gives the longer half of an interval, so that it covers all of it. Beyond this ratio of the halves, it would
/// overstate the shorter one by more than rounding to one digit does.
const MAX_RATIO_OF_HALVES: f64 = 1.25;

/// Halves that differ by less than this share differ only by the rounding of their ends.
const ROUNDING: f64 = 1e-6;

/// A [`figure`] with its interval, if it has one: `99.87 ± 0.01 %`, `493 ms (369 to 1,170)`.
pub fn figure_within(of: Estimate, unit: Unit, reference: Option<f64>) -> String {
    let scale = scale(of.mean.unwrap_or(f64::NAN), unit);
    if is_lopsided(of, unit, reference) {
        return with_ends(scale, of, unit, reference);
    }
    with_half_width(scale, of, unit, reference)
}

/// `493 ms (369 to 1,170)`.
pub(super) fn with_ends(scale: Scale, of: Estimate, unit: Unit, reference: Option<f64>) -> String {
    let mean = of.mean.unwrap_or(f64::NAN);
    match ends(scale.0, of, unit, reference) {
        Some(ends) => format!(
            "{}{} {ends}",
            apart(mean, scale.0, of, unit, reference),
            scale.1
        ),
        None => figure_in(scale, mean, unit, reference),
    }
}

/// `99.87 ± 0.01 %`.
pub(super) fn with_half_width(
    scale: Scale,
    of: Estimate,
    unit: Unit,
    reference: Option<f64>,
) -> String {
    let mean = of.mean.unwrap_or(f64::NAN);
    let Some(half) = half_width(of) else {
        return figure_in(scale, mean, unit, reference);
    };
    let (scale, sign) = scale;
    let (shown, decimals) = rounded(mean, unit, scale, reference);
    // Both end at the same digit: the last of the mean, or the first or second of the half-width.
    let places = decimals
        .clamp(decimals_of(half * scale, 1), decimals_of(half * scale, 2))
        .min(MAX_DECIMALS);
    // Only the digits that tell a mean from a reference, 0 % or 100 % may go beyond that.
    let mean = if places > decimals || reference.is_none() && unit != Unit::Ratio {
        padded(round_to(mean * scale, places.max(decimals.min(0))), places)
    } else {
        padded(shown, decimals)
    };
    let half = padded(round_to(half * scale, places), places);
    format!("{mean} ± {half}{sign}")
}

/// Only the interval, for small print beside its figure: `± 0.01 pts`, `(369 to 1,170)`.
pub fn interval(of: Estimate, unit: Unit, reference: Option<f64>) -> Option<String> {
    let half = match unit {
        Unit::Ratio => three_digits(half_width(of)? * 100.0) + " pts",
        _ => figure(half_width(of)?, unit, None),
    };
    if is_lopsided(of, unit, reference) {
        return ends(scale(of.mean?, unit).0, of, unit, reference);
    }
    Some(format!("± {half}"))
}

fn ends(scale: f64, of: Estimate, unit: Unit, reference: Option<f64>) -> Option<String> {
    half_width(of)?;
    let [low, high] = [of.low?, of.high?].map(|end| apart(end, scale, of, unit, reference));
    Some(format!("({low} to {high})"))
}

/// A value of an estimate, with enough digits to show the width of the interval.
fn apart(value: f64, scale: f64, of: Estimate, unit: Unit, reference: Option<f64>) -> String {
    let (shown, decimals) = rounded(value, unit, scale, reference);
    let needed = decimals_of(half_width(of).unwrap_or(0.0) * scale, 1).min(MAX_DECIMALS);
    if needed > decimals {
        return fixed(round_to(value * scale, needed), needed);
    }
    fixed(shown, decimals)
}

/// Whether the halves differ much, or `±` would reach beyond the reference or beyond what is possible.
pub(super) fn is_lopsided(of: Estimate, unit: Unit, reference: Option<f64>) -> bool {
    let (Some(mean), Some(low), Some(high), Some(half)) =
        (of.mean, of.low, of.high, half_width(of))
    else {
        return false;
    };
    let half = half * (1.0 - ROUNDING);
    let (least, most) = unit.bounds();
    // The interval of a time may end at a timeout.
    let most = if unit == Unit::Milliseconds {
        high
    } else {
        most
    };
    let mut marks = reference.into_iter().chain([least, most]);
    let is_overreached =
        |mark| (mean - half..=low).contains(&mark) || (high..=mean + half).contains(&mark);
    half > MAX_RATIO_OF_HALVES * (mean - low).min(high - mean) || marks.any(is_overreached)
}

/// The longer half of an interval; `None` if it has no width.
pub fn half_width(of: Estimate) -> Option<f64> {
    let longer = (of.high? - of.mean?).max(of.mean? - of.low?);
    Some(longer).filter(|half| half.is_finite() && *half > 0.0)
}

/// As [`fixed`], with its trailing zeros.
fn padded(value: f64, decimals: i32) -> String {
    let text = fixed(value, decimals);
    let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
    match usize::try_from(decimals) {
        Ok(places @ 1..) => format!("{whole}.{fraction:0<places$}"),
        _ => text,
    }
}

/// The figure with its interval: from the replications or, if there is only one, from within it if that
/// interval is reliable.
pub fn with_interval(record: &RunRecord, metric: &str, over_replications: &Estimate) -> Estimate {
    let within = record.within_run.as_ref();
    match within.and_then(|within| within.metrics.get(metric)?.interval()) {
        Some([low, high]) => Estimate {
            mean: over_replications.mean,
            low: Some(low),
            high: Some(high),
        },
        None => *over_replications,
    }
}

/// How the intervals of a run were computed, by the name that tables use.
pub fn method(record: &RunRecord) -> &str {
    match &record.within_run {
        Some(within) if record.replications == 1 => &within.method,
        _ => "replications",
    }
}
